# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving new files their folder's owner, when root works in another user's election.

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

from evote.errors import storage_error
from evote.phrases import printable

_MARKS: Final = ("private/log.key", "private/place", "witness.key", "evote-spare", ".server/shared.json")
_READ_WRITE: Final = os.O_RDWR | getattr(os, "O_BINARY", 0)  # Windows opens files as text by default
_UNSUPPORTED: Final = (EINVAL, ENOSYS, ENOTSUP, EPERM, EROFS)


@contextmanager
def if_supported(path: Path) -> Iterator[None]:
    """Ignore the error if changing a file's owner or permissions in the block is unsupported or not permitted."""
    try:
        yield
    except OSError as error:
        if error.errno not in _UNSUPPORTED:
            raise storage_error(error, "{path}: {reason}.", path=printable(path)) from None


def other_owner(folder: Path) -> os.stat_result | None:
    """Return a folder's `stat` if root is writing there for another user, who should own new files; else None.

    This applies only within an election's folder, a witness's folder or the folder for a spare key.
    """
    if os.name != "posix" or os.geteuid():
        return None
    found = folder.stat()
    if not found.st_uid or found.st_mode & (stat.S_ISVTX | stat.S_IWOTH):
        return None
    homes = takewhile(lambda home: home.stat().st_uid == found.st_uid, (folder, *folder.resolve().parents))
    return found if any(_exists(home / mark) for home in homes for mark in _MARKS) else None


def _exists(path: Path) -> bool:
    try:
        path.lstat()
    except (FileNotFoundError, NotADirectoryError):
        return False
    return True


def _set_owner(path: Path, descriptor: int, mode: int, owner: os.stat_result) -> None:
    with if_supported(path):
        os.fchown(descriptor, owner.st_uid, owner.st_gid)
        os.fchmod(descriptor, mode & (owner.st_mode | 0o700))  # whatever root's umask is


def create_owned(path: Path, mode: int) -> int:
    """Create a new file with its folder's owner and return its descriptor; raises a plain `OSError`."""
    owner = other_owner(path.parent)
    descriptor = os.open(path, _READ_WRITE | os.O_CREAT | os.O_EXCL, mode)
    if owner:
        _set_owner(path, descriptor, mode, owner)
    return descriptor


def open_owned(path: Path) -> int:
    """Open or create a private file for writing in place, and return its descriptor.

    An existing file keeps its owner, as it may be a link.
    """
    with suppress(FileNotFoundError):
        return os.open(path, _READ_WRITE)
    with suppress(FileExistsError):  # another process was quicker
        return create_owned(path, 0o600)
    return os.open(path, _READ_WRITE)


def make_owned_folder(path: Path, mode: int) -> None:
    """Create a new folder with its parent's owner; raises a plain `OSError`."""
    owner = other_owner(path.parent)
    path.mkdir(mode=mode)
    if owner:
        descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
        try:
            _set_owner(path, descriptor, mode, owner)
        finally:
            os.close(descriptor)


def give_to_owner_of(model: Path, folder: Path) -> None:
    """Give a private folder that root made outside an election to the owner of `model`, which is inside it."""
    if owner := other_owner(model):
        with if_supported(folder):
            os.lchown(folder, owner.st_uid, owner.st_gid)
