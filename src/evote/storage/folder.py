# SPDX-License-Identifier: GPL-3.0-or-later
"""Storage in a folder of the file system, safe against crashes and hostile files.

STO-2: `FolderStorage` syncs what it writes, and opens only regular files. Its locks hold among the threads and
processes of one machine.

Spec: BRD-16, STO-2
"""

from __future__ import annotations

import errno
import os
import secrets
import shutil
import stat
import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager
from errno import EINVAL, EISDIR, ENOTSUP, ENOTTY, ENXIO
from io import DEFAULT_BUFFER_SIZE
from pathlib import Path
from typing import BinaryIO, Final

from evote.storage.file_lock import lock_path
from evote.storage.folder_or_address import checked_path
from evote.storage.inherit_folder_owner import create_owned, make_owned_folder, open_owned
from evote.storage.interface import AcquireLock, FileInfo, FileKind, Storage

_KINDS: Final[dict[int, FileKind]] = {stat.S_IFREG: "file", stat.S_IFDIR: "folder", stat.S_IFLNK: "link"}
# Without O_NONBLOCK, opening a pipe that was planted in a record would wait for ever.
_READING: Final = os.O_RDONLY | getattr(os, "O_NONBLOCK", 0) | getattr(os, "O_BINARY", 0)


class FolderStorage(Storage):
    """A `Storage` backed by a folder on a local disk. A plain path given in place of a storage stands for one.

    A subclass counts as a storage of your own: it needs database URLs, and its permissions are not checked (ANS-5).

    Attributes:
        root: The folder; it is created by the first write.
    """

    def __init__(self, root: Path | str) -> None:
        self.root = checked_path(root)
        self._prefix = os.fspath(root)

    def __str__(self) -> str:
        return str(self.root)

    def _path(self, name: str) -> str:
        return os.path.join(self._prefix, name)  # noqa: PTH118 - several times faster, and every cast comes here

    def read(self, name: str) -> BinaryIO:
        """Open a regular file for reading; a folder, pipe or device raises `OSError`."""
        try:
            descriptor = os.open(self._path(name), _READING)
        except OSError as error:  # sockets cannot be opened at all, nor can folders on Windows
            # On Windows, `stat` gives the better reason.
            is_special = os.name == "nt" or error.errno in (ENXIO, ENOTSUP)
            if not is_special or self.stat(name).kind == "file":
                raise
        else:
            if stat.S_ISREG(os.fstat(descriptor).st_mode):
                return os.fdopen(descriptor, "rb", DEFAULT_BUFFER_SIZE)  # a given size saves a system call
            os.close(descriptor)
        raise OSError(EISDIR, "Not a regular file")

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Replace a file atomically: write and sync a temporary file, rename it, then sync the folder.

        A crash can leave the temporary file.
        """
        path = Path(self._path(name))
        temporary = path.with_name(f".{path.name}.{secrets.token_hex(8)}.tmp")
        _make_folders(path.parent, 0o755)
        try:
            create_file(temporary, data, mode=mode)
            temporary.replace(path)
        except BaseException:
            temporary.unlink(missing_ok=True)
            raise
        sync_folder(path.parent)

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:
        """Return the kind and size of a file or folder."""
        found = os.stat(self._path(name), follow_symlinks=follow_links)  # noqa: PTH116
        return FileInfo(_KINDS.get(stat.S_IFMT(found.st_mode), "other"), found.st_size)

    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield a folder's entries without following links."""
        with os.scandir(self._path(name)) as entries:
            for entry in entries:
                if entry.is_file(follow_symlinks=False):
                    yield entry.name, "file"
                elif entry.is_dir(follow_symlinks=False):
                    yield entry.name, "folder"
                else:
                    yield entry.name, "link" if entry.is_symlink() else "other"

    def make_folder(self, name: str, *, mode: int = 0o755) -> None:
        """Create the missing folders one by one, syncing each parent."""
        _make_folders(Path(self._path(name)), mode)

    def move(self, source: str, target: str) -> None:
        """Rename a file or folder, then sync its old and new parent folders to disk."""
        old, new = Path(self._path(source)), Path(self._path(target))
        old.replace(new)
        for folder in {old.parent, new.parent}:
            sync_folder(folder)

    def remove(self, name: str) -> None:
        """Remove a file or a link."""
        Path(self._path(name)).unlink()

    def remove_folder(self, name: str, *, recursive: bool = False) -> None:
        """Remove a folder, with its contents if `recursive` is set.

        `rmtree` works by descriptors, so a link swapped in meanwhile cannot lead it elsewhere.
        """
        (shutil.rmtree if recursive else os.rmdir)(self._path(name))

    def lock(self, name: str) -> AbstractContextManager[AcquireLock]:
        """Return a context manager for locking a file against the other threads and processes of this machine."""
        return lock_path(Path(self._path(name)))

    def overwrite(self, name: str, data: bytes, *, sync: bool) -> None:
        """Overwrite a secret file in place, so that its old disk blocks are erased as far as the file system allows."""
        with os.fdopen(open_owned(Path(self._path(name))), "r+b", DEFAULT_BUFFER_SIZE) as file:
            file.write(data)
            file.flush()
            if sync:
                sync_descriptor(file.fileno())


def create_file(path: Path, data: bytes, *, mode: int) -> None:
    """Create a new file and sync it; raises a plain `OSError`, including when the file exists."""
    descriptor = create_owned(path, mode)
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(data)
            file.flush()
            sync_descriptor(file.fileno())
    except BaseException:
        path.unlink(missing_ok=True)  # a partial file would block the next attempt
        raise


def sync_descriptor(descriptor: int) -> None:
    """Make what was written to an open file or folder survive a power cut; raises a plain `OSError`."""
    os.fsync(descriptor)
    if sys.platform == "darwin":  # where fsync leaves the data in the drive's cache
        import fcntl

        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)
        except OSError as error:
            if error.errno not in (EINVAL, ENOTSUP, ENOTTY):  # how file systems say that they lack it
                raise


def sync_folder(folder: Path) -> None:
    """Sync a folder's entries to disk; raises a plain `OSError`."""
    if os.name != "posix":  # only POSIX can open a folder
        return
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        sync_descriptor(descriptor)
    except OSError as error:
        if error.errno not in (EINVAL, ENOTSUP):  # unsupported on some USB drives
            raise
    finally:
        os.close(descriptor)


def _is_folder(path: Path) -> bool:
    try:
        return stat.S_ISDIR(path.stat().st_mode)
    except (FileNotFoundError, NotADirectoryError):
        return False


def _make_folders(folder: Path, mode: int) -> None:
    if _is_folder(folder):
        return
    if folder.parent != folder:  # on Windows, the root of a drive can be missing
        _make_folders(folder.parent, mode)
    try:
        make_owned_folder(folder, mode)
    except FileExistsError:
        if not _is_folder(folder):  # "File exists" would not tell the user what is wrong
            raise NotADirectoryError(errno.ENOTDIR, os.strerror(errno.ENOTDIR), str(folder)) from None
    sync_folder(folder.parent)
