# SPDX-License-Identifier: GPL-3.0-or-later
"""Listing and hashing the files of an installed package.

There are nearly a thousand, so this uses plain strings: building a `Path` for each costs more than hashing it.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

from evote.storage.files import unreadable
from evote.storage.folder import FolderStorage

_BLOCK_BYTES: Final = 1 << 16
_DISK: Final = FolderStorage("")


class InstalledFile(NamedTuple):
    """A file's name in its package, its path, and the inode, size, mtime and ctime that it had when it was listed."""

    name: str
    path: str
    stamp: tuple[int, int, int, int]

    def digest(self) -> bytes:
        """Read the file, and return its SHA-256; raise `StorageError` if it cannot be read."""
        digest = hashlib.sha256()
        try:
            with _DISK.read(self.path) as file:
                while block := file.read(_BLOCK_BYTES):
                    digest.update(block)
        except OSError as error:
            raise unreadable(self.path, error) from None
        return digest.digest()


def list_installed(folder: str, prefix: str, is_wanted: Callable[[str], bool]) -> Iterator[InstalledFile]:
    """Yield the files below a folder, named by `prefix` and their relative path; none if the folder is missing.

    Files and subfolders whose name is not wanted are skipped.
    """
    try:
        entries = [(name, kind) for name, kind in _DISK.list(folder) if is_wanted(prefix + name)]
    except (FileNotFoundError, NotADirectoryError):
        return
    except OSError as error:
        raise unreadable(folder, error) from None
    for name, kind in entries:
        path = folder + os.sep + name
        if kind == "folder":
            yield from list_installed(path, f"{prefix}{name}/", is_wanted)
        else:
            yield InstalledFile(prefix + name, path, _stamp(path))


def _stamp(path: str) -> tuple[int, int, int, int]:
    try:
        status = os.stat(path)  # noqa: PTH116 - see the module's docstring
    except OSError as error:
        raise unreadable(path, error) from None
    return status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns
