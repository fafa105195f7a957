# SPDX-License-Identifier: GPL-3.0-or-later
"""File ownership and permissions.

Spec: ANS-5
"""

from __future__ import annotations

import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from errno import EINVAL, ENOSYS, ENOTSUP, EPERM, EROFS
from itertools import takewhile
from pathlib import Path
from typing import Final

from evote.disk import entries_of, exists, is_link, mode_of, paths_in, printable
from evote.errors import storage_error
from evote.notices import notice

_OTHERS: Final = 0o077
_MARKS: Final = ("private/log.key", "private/place", "witness.key", "evote-spare")
_NOT_KEPT: Final = (EINVAL, ENOSYS, ENOTSUP, EPERM, EROFS)


@contextmanager
def _where_kept(path: Path) -> Iterator[None]:
    """Ignore a change of owner or permissions that is unsupported or not permitted."""
    try:
        yield
    except OSError as error:
        if error.errno not in _NOT_KEPT:
            raise storage_error(error, "{path}: {reason}.", path=printable(path)) from None


def other_owner(folder: Path) -> os.stat_result | None:
    """Return the folder's `stat` if root is working in another user's election, witness or spare folder."""
    if os.name != "posix" or os.geteuid():
        return None
    found = folder.stat()
    if not found.st_uid or found.st_mode & (stat.S_ISVTX | stat.S_IWOTH):
        return None
    homes = takewhile(lambda one: one.stat().st_uid == found.st_uid, (folder, *folder.resolve().parents))
    return found if any(exists(home / mark) for home in homes for mark in _MARKS) else None


def _hand_over(path: Path, descriptor: int, mode: int, owner: os.stat_result) -> None:
    with _where_kept(path):
        os.fchown(descriptor, owner.st_uid, owner.st_gid)
        os.fchmod(descriptor, mode & (owner.st_mode | 0o700))  # whatever root's umask is


def create_owned(path: Path, mode: int) -> int:
    """Create a new file with its folder's owner and return its descriptor; raises a plain `OSError`."""
    owner = other_owner(path.parent)
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL | getattr(os, "O_BINARY", 0), mode)
    if owner:
        _hand_over(path, descriptor, mode, owner)
    return descriptor


def open_owned(path: Path) -> int:
    """Open or create a private file for writing in place. An existing one keeps its owner, as it may be a link."""
    with suppress(FileNotFoundError):
        return os.open(path, os.O_RDWR)
    with suppress(FileExistsError):  # another process was quicker
        return create_owned(path, 0o600)
    return os.open(path, os.O_RDWR)


def make_owned_folder(path: Path, mode: int) -> None:
    """Create a new folder with its parent's owner; raises a plain `OSError`."""
    owner = other_owner(path.parent)
    path.mkdir(mode=mode)
    if owner:
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            _hand_over(path, descriptor, mode, owner)
        finally:
            os.close(descriptor)


def is_exposed(private: Path) -> bool:
    """Tell whether a private folder, or a key in it, is open to other users of this machine."""
    return os.name == "posix" and any(
        mode_of(one) & _OTHERS for one in (private, *paths_in(private, "*.key"))
    )


def _close(path: Path) -> None:
    """Remove other users' permissions by path: opening a database would drop this process's locks on it."""
    with _where_kept(path), suppress(FileNotFoundError):
        found = path.lstat()
        if found.st_mode & _OTHERS and (stat.S_ISDIR(found.st_mode) or found.st_nlink == 1):
            with suppress(NotImplementedError):  # it has become a link
                path.chmod(stat.S_IMODE(found.st_mode) & ~_OTHERS, follow_symlinks=False)


def protect(private: Path) -> None:
    """Restrict an exposed private folder to its owner, and tell the user."""
    if not is_exposed(private):
        return
    if not is_link(private):  # a link in an untrusted folder may point anywhere
        for entry in entries_of(private):
            if entry.is_file(follow_symlinks=False):
                _close(Path(entry.path))
        _close(private)
    if is_exposed(private):
        notice(
            "Others on this machine can read the secrets in {folder}, and that cannot be changed here; move "
            "the election to a disk that supports permissions.",
            folder=printable(private),
        )
    else:
        notice(
            "The secrets in {folder} were open to others on this machine; now only their owner can read them.",
            folder=printable(private),
        )
