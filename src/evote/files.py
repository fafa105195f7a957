# SPDX-License-Identifier: GPL-3.0-or-later
"""Crash-safe writing, and reading that is safe against hostile files.

Spec: BRD-16
"""

from __future__ import annotations

import os
import re
import secrets
import shutil
import stat
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from errno import EINVAL, ENOTSUP, ENXIO
from pathlib import Path
from typing import BinaryIO, Final, LiteralString, TypeVar

from evote.disk import entries_of, is_folder, is_leftover, mode_of, printable
from evote.encoding import Document
from evote.errors import EncodingError, StorageError, WrongFile, concerning, storage_error
from evote.owner import create_owned, make_owned_folder, open_owned

_TEMPORARY_SUFFIX: Final = ".tmp"
_TEMPORARY: Final = re.compile(r"\.(?!_).*\.tmp")
AnyDocument = TypeVar("AnyDocument", bound=Document)


def _refuse(path: Path, sentence: LiteralString, /, **values: object) -> StorageError:
    return WrongFile(sentence, path=printable(path), check="", subject=printable(path), **values)


def _failed(path: Path, error: OSError | ValueError, sentence: LiteralString, /) -> StorageError:
    if isinstance(error, OSError):
        return storage_error(error, sentence, path=printable(path), subject=printable(path))
    return _refuse(path, sentence, reason="bad name")


def sync_folder(folder: Path) -> None:
    """Sync a folder's entries to disk; raises a plain `OSError`."""
    if os.name != "posix":  # only POSIX can open a folder
        return
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    except OSError as error:
        if error.errno not in (EINVAL, ENOTSUP):  # unsupported on some USB sticks
            raise
    finally:
        os.close(descriptor)


def make_folder(folder: Path, *, mode: int = 0o755) -> None:
    """Create a folder and its parents durably if they are missing; raises a plain `OSError`."""
    missing = []
    while not is_folder(folder):
        missing.append(folder)
        folder = folder.parent
    for step in reversed(missing):
        try:
            make_owned_folder(step, mode)
        except FileExistsError:
            if not is_folder(step):
                raise
        sync_folder(step.parent)


def write_durably(path: Path | str, data: bytes, *, mode: int = 0o644) -> None:
    """Replace a file atomically: after a crash it contains either the old bytes or the new ones.

    Writes and syncs a temporary file, renames it, then syncs the folder. Creates missing folders. A crash can leave a
    temporary file next to `path`; `remove_temporary_files` removes it.

    Args:
        path: The file; overwritten if it exists.
        data: The new contents.
        mode: Permissions; use 0o600 for private files.

    Raises:
        StorageError: The file cannot be written; the old one is still there.

    Spec: BRD-16
    """
    path = path if isinstance(path, Path) else Path(path)
    temporary = path.with_name(f".{path.name}.{secrets.token_hex(8)}{_TEMPORARY_SUFFIX}")
    try:
        make_folder(path.parent)
        try:
            create_file(temporary, data, mode=mode)
            temporary.replace(path)
        except BaseException:
            temporary.unlink(missing_ok=True)
            raise
        sync_folder(path.parent)
    except (OSError, ValueError) as error:
        raise _failed(path, error, "{path}: cannot be written ({reason}).") from None


@contextmanager
def hold_lock(path: Path) -> Iterator[None]:
    """Hold an exclusive lock across threads and processes, waiting for it if necessary.

    The system releases the lock when a process dies. POSIX only.
    """
    with lock_file(path) as take:
        take()
        yield


@contextmanager
def checkpoint_lock(private: Path) -> Iterator[None]:
    """Hold the lock for replacing a record's checkpoint, waiting for it if necessary. POSIX only.

    Args:
        private: The private folder next to the record. Without one nobody writes the log, so no lock is taken.

    Spec: WIT-8
    """
    if not is_folder(private):
        yield
        return
    with hold_lock(private / "checkpoint.lock"):
        yield


@contextmanager
def try_lock(path: Path) -> Iterator[bool]:
    """Try to take an exclusive lock without waiting, and yield whether it was taken. POSIX only."""
    with lock_file(path) as take:
        yield take(wait=False)


@contextmanager
def lock_file(path: Path) -> Iterator[Callable[..., bool]]:
    """Yield a function `take(shared=, wait=)` that locks the file and returns whether it succeeded."""
    import fcntl  # POSIX only, and not needed to read a record

    def take(*, shared: bool = False, wait: bool = True) -> bool:
        try:
            fcntl.flock(
                descriptor, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | (0 if wait else fcntl.LOCK_NB)
            )
        except BlockingIOError:
            return False
        except OSError as error:
            raise _failed(path, error, "{path}: {reason}.") from None
        return True

    try:
        descriptor = open_owned(path)
    except OSError as error:
        raise _failed(path, error, "{path}: cannot be opened ({reason}).") from None
    try:
        yield take
    finally:
        fcntl.flock(descriptor, fcntl.LOCK_UN)  # also for a child that was forked meanwhile
        os.close(descriptor)


def create_file(path: Path, data: bytes, *, mode: int) -> None:
    """Create a new file and sync it; raises a plain `OSError`, including when the file exists."""
    descriptor = create_owned(path, mode)
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
    except BaseException:
        path.unlink(missing_ok=True)  # a partial file would block the next attempt
        raise


def open_plain(path: Path) -> BinaryIO:
    """Open a regular file for reading, or raise `WrongFile`; never blocks on a pipe or device."""
    flags = os.O_RDONLY | getattr(os, "O_NONBLOCK", 0) | getattr(os, "O_BINARY", 0)
    try:
        descriptor = os.open(path, flags)
    except (OSError, ValueError) as error:
        if getattr(error, "errno", 0) in (ENXIO, ENOTSUP) and stat.S_ISSOCK(mode_of(path)):
            raise _refuse(path, "{path}: is not a regular file.") from None
        raise _failed(path, error, "{path}: cannot be read ({reason}).") from None
    if not stat.S_ISREG(os.fstat(descriptor).st_mode):
        os.close(descriptor)
        raise _refuse(path, "{path}: is not a regular file.")
    return os.fdopen(descriptor, "rb")


def read_bounded(path: Path | str, limit: int) -> bytes:
    """Read a whole file of at most `limit` bytes.

    Args:
        path: The file; its content is not trusted.
        limit: Maximum size in bytes; no more than this is ever held in memory.

    Raises:
        WrongFile: Missing, not a plain file, or longer than `limit`.
        CouldNotCheck: It cannot be read.
    """
    path = path if isinstance(path, Path) else Path(path)
    with open_plain(path) as file:
        try:
            expected = min(os.fstat(file.fileno()).st_size, limit)  # read() allocates the size requested
            data = file.read(expected + 1)
            if len(data) > expected:
                data += file.read(limit - expected)
        except OSError as error:
            raise _failed(path, error, "{path}: cannot be read ({reason}).") from None
    if len(data) > limit:
        raise _refuse(path, "{path}: exceeds the limit of {limit} bytes.", limit=limit)
    return data


def read_document(path: Path, kind: type[AnyDocument]) -> AnyDocument:
    """Read a document; raise `EncodingError`, with the file as subject, if it is not canonical (ENC)."""
    with concerning(printable(path), EncodingError):
        return kind.from_bytes(read_bounded(path, kind.max_bytes))


def holds(path: Path, data: bytes) -> bool:
    """Tell whether a file exists and contains exactly these bytes."""
    try:
        return read_bounded(path, len(data)) == data
    except WrongFile:
        return False


def remove_temporary_files(folder: Path) -> None:
    """Remove what interrupted calls of `write_durably` left under a folder.

    The caller holds the lock under which the folder is written.
    """
    waiting = [folder]
    while waiting:
        for entry in entries_of(waiting.pop(), leftovers=True):
            if entry.is_dir(follow_symlinks=False):
                waiting += [] if is_leftover(entry.name) else [Path(entry.path)]
            elif _TEMPORARY.fullmatch(entry.name):
                remove_file(Path(entry.path))


def remove_tree(folder: Path) -> None:
    """Remove a folder and its contents if it exists; a symbolic link is left alone."""
    try:
        if stat.S_ISDIR(mode_of(folder, follow=False)):
            shutil.rmtree(folder)
    except OSError as error:
        raise _failed(folder, error, "{path}: cannot be removed ({reason}).") from None


def remove_file(path: Path) -> None:
    """Remove a file if it exists."""
    try:
        path.unlink(missing_ok=True)
    except OSError as error:
        raise _failed(path, error, "{path}: cannot be removed ({reason}).") from None
