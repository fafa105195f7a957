# SPDX-License-Identifier: GPL-3.0-or-later
"""Listing and hashing the files of an installed package.

There are nearly a thousand, so this uses plain strings: building a `Path` for each costs more than hashing it.
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Callable, Iterator
from typing import Final, NamedTuple

from evote.errors import StorageError, storage_error
from evote.phrases import printable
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
            raise _read_error(self.path, error) from None
        return digest.digest()


def list_installed(folder: str, prefix: str, is_wanted: Callable[[str], bool]) -> Iterator[InstalledFile]:
    """Yield the files below a folder, named by `prefix` and their relative path; none if the folder is missing.

    Files and subfolders whose name is not wanted are skipped.
    """
    try:
        with os.scandir(folder) as entries:
            wanted = [entry for entry in entries if is_wanted(prefix + entry.name)]
    except (FileNotFoundError, NotADirectoryError):
        return
    except OSError as error:
        raise _read_error(folder, error) from None
    for entry in wanted:
        if entry.is_dir(follow_symlinks=False):
            yield from list_installed(entry.path, f"{prefix}{entry.name}/", is_wanted)
        else:
            yield InstalledFile(prefix + entry.name, entry.path, _stamp(entry.path))


def _stamp(path: str) -> tuple[int, int, int, int]:
    try:
        status = os.stat(path)  # noqa: PTH116 - on Windows, a listing's own `stat` lacks the inode
    except OSError as error:
        raise _read_error(path, error) from None
    return status.st_ino, status.st_size, status.st_mtime_ns, status.st_ctime_ns


def _read_error(path: str, error: OSError) -> StorageError:
    return storage_error(error, "{path}: cannot be read ({reason}).", path=printable(path), subject=path)
