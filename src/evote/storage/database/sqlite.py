# SPDX-License-Identifier: GPL-3.0-or-later
"""SQLite: durable commits that leave few traces, a file that is replaced, and forks.

Spec: BOX-2, BOX-10, BBD-11
"""

from __future__ import annotations

import os
import sqlite3
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.exc import DisconnectionError

from evote._internal.host_process import notice_fork, reset_after_fork

BEGIN: Final = "BEGIN IMMEDIATE"
"""A transaction that began by reading could not wait for another writer."""
_SESSION: Final = (
    "PRAGMA journal_mode=DELETE",
    "PRAGMA synchronous=EXTRA",  # or a power cut could bring the journal back, and undo a commit
    "PRAGMA fullfsync=ON",  # on macOS, fsync leaves the data in the drive's cache
    "PRAGMA secure_delete=ON",
    "PRAGMA temp_store=MEMORY",
    "PRAGMA trusted_schema=OFF",
)
_FILE: Final = "evote_file"
_FORK_SECONDS: Final = 30  # a transaction may itself be waiting for the thread that forks


def configure(engine: sa.Engine, path: Path | None, *, lock_seconds: float, cache_kib: int = 16384) -> None:
    """Configure an engine's new connections. Its user issues `BEGIN` itself."""

    @sa.event.listens_for(engine, "connect")
    def apply_settings(connection: Any, _: object) -> None:
        if isinstance(connection, sqlite3.Connection):
            connection.isolation_level = None
        try:
            cursor = connection.cursor()
            timeout = f"PRAGMA busy_timeout={lock_seconds * 1000:.0f}"
            for setting in (timeout, f"PRAGMA cache_size=-{cache_kib}", *_SESSION):
                cursor.execute(setting)
            cursor.close()
        except BaseException:
            connection.close()  # it is not in the pool yet
            raise

    if path is not None:
        _reconnect_on_replacement(engine, path)


def _reconnect_on_replacement(engine: sa.Engine, path: Path) -> None:
    """Reconnect when the database file is replaced; SQLite would keep using the unlinked one."""

    @sa.event.listens_for(engine, "do_connect")
    def remember(_: object, record: Any, __: object, ___: object) -> None:
        record.info[_FILE] = _inode(path)

    @sa.event.listens_for(engine, "checkout")
    def compare(_: object, record: Any, __: object) -> None:
        now = _inode(path)
        if record.info.setdefault(_FILE, now) != now:  # unset if the engine has a `creator`
            raise DisconnectionError


def _inode(path: Path) -> tuple[int, int]:
    found = path.stat()
    return found.st_dev, found.st_ino


class _ForkGate:
    """Keeps forks and the uses of SQLite apart.

    SQLite notes its locks in the process's memory too. A child would inherit the note, and wait for ever for a thread
    that it does not have.
    """

    def __init__(self) -> None:
        self.reset()

    def reset(self) -> None:
        self._changed = threading.Condition()
        self._users: dict[object, int] = {}
        self._forks = 0

    @contextmanager
    def using(self) -> Iterator[None]:
        notice_fork()
        use, thread = object(), threading.get_ident()
        try:
            with self._changed:
                self._changed.wait_for(
                    lambda: not self._forks or thread in self._users.values(), _FORK_SECONDS
                )
                self._users[use] = thread
            yield
        finally:
            with self._changed:
                self._users.pop(use, None)
                self._changed.notify_all()

    def close(self) -> None:
        notice_fork()
        thread = threading.get_ident()
        with self._changed:
            self._forks += 1
            self._changed.wait_for(lambda: set(self._users.values()) <= {thread}, _FORK_SECONDS)

    def open(self) -> None:
        with self._changed:
            self._forks -= 1
            self._changed.notify_all()


_GATE: Final = _ForkGate()
reset_after_fork(_GATE, _ForkGate.reset)
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_GATE.close, after_in_parent=_GATE.open)
delaying_forks: Final = _GATE.using
"""Returns a context, to be put around each use of a file, for whose end another thread's fork waits."""
