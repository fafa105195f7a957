# SPDX-License-Identifier: GPL-3.0-or-later
"""An audit hook that refuses to write a file, open a socket or a database file, or start a process."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager

_WRITING = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC | os.O_APPEND
_REFUSED = (
    "socket.", "subprocess.", "shutil.", "tempfile.", "fcntl.", "os.exec", "os.fork", "os.posix_spawn", "os.spawn",
    "os.system", "os.mkdir", "os.rename", "os.remove", "os.rmdir", "os.link", "os.symlink", "os.chmod", "os.chown",
    "os.truncate", "os.utime",
)  # fmt: skip
_attempts: list[list[str]] = []
_allowed: tuple[str, ...] = ()
_installed = False


def _is_allowed(path: object) -> bool:
    return isinstance(path, str | os.PathLike) and os.fspath(path).startswith(_allowed)


def _hook(event: str, arguments: tuple) -> None:
    if not _attempts:
        return
    if _allowed and (event == "fcntl.flock" or (arguments and _is_allowed(arguments[0]))):
        return
    if (
        (event == "open" and arguments[2] & _WRITING)
        or (event == "sqlite3.connect" and arguments[0] != ":memory:")
        or event.startswith(_REFUSED)
    ):
        _attempts[-1].append(f"{event} {arguments}")
        raise PermissionError(event)


@contextmanager
def without_io(*databases: str) -> Iterator[None]:
    """Fail if the block tries any of it, in any thread, even if it catches the refusal.

    `databases` are the paths of SQLite files that may be used, with their lock files.
    """
    global _installed, _allowed  # noqa: PLW0603 - a hook cannot be removed, and slows every test that follows
    if not _installed:
        sys.addaudithook(_hook)
        _installed = True
    wrote_bytecode, sys.dont_write_bytecode = sys.dont_write_bytecode, True
    _allowed = databases
    _attempts.append([])
    try:
        yield
    finally:
        sys.dont_write_bytecode = wrote_bytecode
        assert _attempts.pop() == []
