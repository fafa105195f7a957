# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading, writing, listing, copying and locking files in any storage.

Only "no such file" counts as absent: every function raises `CouldNotCheck` if the storage itself fails.

Spec: ANS-1, ANS-3, BRD-16
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from errno import EISDIR, EXDEV
from fnmatch import fnmatchcase
from hashlib import sha256
from io import SEEK_END
from itertools import islice
from pathlib import Path
from typing import BinaryIO, Final, Generic, LiteralString, NamedTuple, TypeVar, cast

from evote._core.encoding.canonical_document_base import Document
from evote.errors import EncodingError, StorageError, WrongFile, concerning, is_about_the_file, storage_error
from evote.notices import leave_alone
from evote.phrases import printable
from evote.storage.file_location_type import Location, LocationLike, as_location, locate, name_below
from evote.storage.interface import AcquireLock, FileInfo, FileKind, Storage
from evote.storage.mirror.lookup import FileSystem

_TEMPORARY: Final = re.compile(r"\.(?!_).*\.tmp")
_SMALL_FILE: Final = 8192  # bytes
AnyDocument = TypeVar("AnyDocument", bound=Document)
AnyLocation = TypeVar("AnyLocation", bound=Location)
_LEFTOVER: Final = re.compile(
    r"""\.(DS_Store|AppleDouble|Spotlight-V100|fseventsd|TemporaryItems|localized|directory|stfolder)
    | \.(_|Trash|nfs|~lock\.|dropbox).* | \..*\.(swp|tmp|icloud)
    | __MACOSX | Icon\r | (eh)?Thumbs\.db | desktop\.ini | \$RECYCLE\.BIN | System\ Volume\ Information
    | lost\+found | @eaDir | .*(~|:Zone\.Identifier) | ~\$.* | \#.*\# | .*\.sync-conflict-\d{8}-.*
    | .+(\([^()]+\)|\ (\d+|copy|copie))(\.\w+)*""",
    re.VERBOSE | re.IGNORECASE | re.ASCII,
)
_MAX_FILE_BYTES: Final = 1 << 30


class FolderEntry(NamedTuple, Generic[AnyLocation]):
    """The path, name and kind of one item in a folder. A symbolic link is not followed: its kind is "link"."""

    path: AnyLocation
    name: str
    kind: FileKind


def _refuse(path: Location | str, sentence: LiteralString, /, **values: object) -> StorageError:
    return WrongFile(sentence, path=printable(path), check="", subject=printable(path), **values)


def _failed(path: Location | str, error: OSError | ValueError, sentence: LiteralString, /) -> StorageError:
    if isinstance(error, OSError):
        return storage_error(error, sentence, path=printable(path), subject=printable(path))
    return _refuse(path, sentence, reason="bad name")


def unreadable(path: Location | str, error: OSError) -> StorageError:
    """Return the error for a path that could not be read."""
    return _failed(path, error, "{path}: cannot be read ({reason}).")


@contextmanager
def storing(path: Location | str) -> Iterator[None]:
    """Convert an `OSError` into a `StorageError` that names the path."""
    try:
        yield
    except OSError as error:
        raise _failed(path, error, "{path}: {reason}.") from None


def file_info(path: Location, *, follow_links: bool = True) -> FileInfo | None:
    """Return the kind and size of a file or folder, or None if it does not exist."""
    try:
        storage, name = locate(path)
        return storage.stat(name, follow_links=follow_links)
    except ValueError:  # a name that no file can have
        return None
    except OSError as error:
        if is_about_the_file(error):
            return None
        raise unreadable(path, error) from None


def change_stamp(path: Location) -> str:
    """Return a text that changes whenever a file's contents do; "" if it is missing. On a disk, nothing is read."""
    try:
        if not isinstance(path, Path):
            return sha256(read_bounded(path, _MAX_FILE_BYTES)).hexdigest()
        found = path.stat()
    except OSError as error:
        if is_about_the_file(error):
            return ""
        raise unreadable(path, error) from None
    # An atomic write makes a new inode, which tells apart two versions written within one tick of the clock.
    return f"{found.st_ino}-{found.st_mtime_ns}-{found.st_size}"


def exists(path: Location) -> bool:
    """Tell whether a path exists, even as a broken link."""
    return file_info(path, follow_links=False) is not None


def is_file(path: Location) -> bool:
    """Tell whether a path is a regular file."""
    return (info := file_info(path)) is not None and info.kind == "file"


def is_folder(path: Location) -> bool:
    """Tell whether a path is a folder."""
    return (info := file_info(path)) is not None and info.kind == "folder"


def is_link(path: Location) -> bool:
    """Tell whether a path is a symbolic link."""
    return (info := file_info(path, follow_links=False)) is not None and info.kind == "link"


def entries_of(
    folder: AnyLocation, *, leftovers: bool = False, most: int | None = None
) -> list[FolderEntry[AnyLocation]]:
    """Return up to `most` entries of an untrusted folder, sorted by name; none if it does not exist.

    Leftover files are skipped with a notice, unless `leftovers` is set.
    """
    storage, key = locate(folder)
    try:
        listing = sorted(islice(storage.list(key), most))
    except (FileNotFoundError, NotADirectoryError):
        return []
    except OSError as error:
        raise unreadable(folder, error) from None
    entries = [FolderEntry(cast("AnyLocation", folder / name), name, kind) for name, kind in listing]
    skipped = set() if leftovers else {entry.name for entry in entries if is_leftover(entry.name)}
    leave_alone(printable(folder / name) for name in skipped)
    return [entry for entry in entries if entry.name not in skipped]


def paths_in(folder: AnyLocation, pattern: str = "*", *, leftovers: bool = False) -> list[AnyLocation]:
    """Return the sorted paths in a folder whose names match a shell pattern; none if the folder is missing.

    Stray files of operating systems and editors are skipped with a notice, unless `leftovers` is set.
    """
    return [
        entry.path for entry in entries_of(folder, leftovers=leftovers) if fnmatchcase(entry.name, pattern)
    ]


def walk_files(folder: AnyLocation, *, leftovers: bool = False) -> Iterator[FolderEntry[AnyLocation]]:
    """Yield every file, link or special file under a folder, recursively, without following links.

    Stray files of operating systems and editors are skipped with a notice, unless `leftovers` is set.
    """
    waiting = [folder]
    while waiting:
        for entry in entries_of(waiting.pop(), leftovers=leftovers):
            if entry.kind == "folder":
                waiting.append(entry.path)
            else:
                yield entry


def open_plain(path: Location) -> BinaryIO:
    """Open a regular file for reading, or raise `WrongFile`; never blocks on a pipe or device."""
    try:
        storage, name = locate(path)
        return storage.read(name)
    except (OSError, ValueError) as error:
        if getattr(error, "errno", 0) == EISDIR:
            raise _refuse(path, "{path}: is not a regular file.") from None
        raise _failed(path, error, "{path}: cannot be read ({reason}).") from None


def read_bounded(path: Location | str, limit: int) -> bytes:
    """Read a whole file of at most `limit` bytes.

    Args:
        path: The file; its content is not trusted.
        limit: Maximum size in bytes; no more than this is ever held in memory.

    Raises:
        WrongFile: Missing, not a plain file, or longer than `limit`.
        CouldNotCheck: It cannot be read.
    """
    path = as_location(path)
    with open_plain(path) as file:
        try:
            data = _read_up_to(file, limit + 1)
        except OSError as error:
            raise unreadable(path, error) from None
    if len(data) > limit:
        raise _refuse(path, "{path}: exceeds the limit of {limit} bytes.", limit=limit)
    return data


def digest_bounded(path: Location, limit: int) -> bytes:
    """Return the SHA-256 of what `read_bounded` would return, without holding it in memory."""
    digest = sha256()
    length = 0
    with open_plain(path) as file:
        try:
            while length <= limit and (chunk := file.read(_SMALL_FILE)):
                digest.update(chunk)
                length += len(chunk)
        except OSError as error:
            raise unreadable(path, error) from None
    if length > limit:
        raise _refuse(path, "{path}: exceeds the limit of {limit} bytes.", limit=limit)
    return digest.digest()


def _read_up_to(file: BinaryIO, most: int) -> bytes:
    """Read at most `most` bytes from a file, avoiding the full-size buffer that `file.read(most)` would allocate."""
    # The files that a cast reads end here, without a call for their size.
    data = file.read(min(most, _SMALL_FILE))
    if len(data) < _SMALL_FILE:
        return data
    expected = _SMALL_FILE
    with suppress(OSError):  # only a hint: the files of /proc have no end to seek
        expected = min(file.seek(0, SEEK_END) + 1, most)
    file.seek(0)
    data = file.read(expected)
    return data + file.read(most - expected) if len(data) == expected else data


def read_document(path: Location, kind: type[AnyDocument]) -> AnyDocument:
    """Read and parse a JSON document of class `kind`; raise `EncodingError` if it is not canonical (ENC).

    The error has the file as its subject.
    """
    with concerning(printable(path), EncodingError):
        return kind.from_bytes(read_bounded(path, kind.max_bytes))


def holds(path: Location, data: bytes) -> bool:
    """Tell whether a file exists and contains exactly these bytes."""
    try:
        return read_bounded(path, len(data)) == data
    except WrongFile:
        return False


def write_durably(path: LocationLike, data: bytes, *, mode: int = 0o644) -> None:
    """Replace a file atomically: after a crash it contains either the old bytes or the new ones.

    Creates missing folders. On a disk, a crash can leave a temporary file next to `path`.

    Args:
        path: The file; overwritten if it exists.
        data: The new contents.
        mode: Permissions; use 0o600 for private files.

    Raises:
        StorageError: The file cannot be written; the old one is still there.

    Spec: BRD-16
    """
    path = as_location(path)
    try:
        storage, name = locate(path)
        storage.write(name, data, mode=mode)
    except (OSError, ValueError) as error:
        raise _failed(path, error, "{path}: cannot be written ({reason}).") from None


def append_durably(path: Path, data: bytes) -> None:
    """Add bytes to an existing private file on a disk. A crash can leave a part of them."""
    with storing(path):
        FileSystem().append(str(path), data)


def overwrite(path: Location, data: bytes, *, sync: bool) -> None:
    """Create or overwrite a secret file in place, leaving no old copy; with `sync`, durably.

    `Storage.overwrite` gives the conditions.
    """
    storage, name = locate(path)
    with storing(path):
        storage.overwrite(name, data, sync=sync)


def make_folder(folder: Location, *, mode: int = 0o755) -> None:
    """Create a folder and its parents durably if they are missing; raises a plain `OSError`."""
    storage, name = locate(folder)
    storage.make_folder(name, mode=mode)


def move(source: Location, target: Location) -> None:
    """Rename a file or folder within its storage, atomically and durably; raises a plain `OSError`."""
    (storage, name), (target_storage, target_name) = locate(source), locate(target)
    if target_storage is not storage:
        raise OSError(EXDEV, "Not in the same storage")
    storage.move(name, target_name)


@contextmanager
def _removing(path: Location) -> Iterator[tuple[Storage, str]]:
    """Yield a path's storage and its name there, turning an `OSError` while removing it into a `StorageError`."""
    try:
        yield locate(path)
    except OSError as error:
        raise _failed(path, error, "{path}: cannot be removed ({reason}).") from None


def remove_file(path: Location) -> None:
    """Remove a file if it exists; a folder is refused."""
    with _removing(path) as (storage, name), suppress(FileNotFoundError):
        storage.remove(name)


def remove_empty_folder(folder: Location) -> None:
    """Remove a folder if it exists; one that is not empty is refused."""
    with _removing(folder) as (storage, name), suppress(FileNotFoundError):
        storage.remove_folder(name)


def remove_tree(folder: Location) -> None:
    """Remove a folder and its contents if it exists; a symbolic link is left alone."""
    if (info := file_info(folder, follow_links=False)) and info.kind == "folder":
        with _removing(folder) as (storage, name):
            storage.remove_folder(name, recursive=True)


def remove_temporary_files(folder: Location) -> None:
    """Remove what interrupted calls of `write_durably` left under a folder.

    The caller holds the lock under which the folder is written.
    """
    waiting = [folder]
    while waiting:
        for entry in entries_of(waiting.pop(), leftovers=True):
            if entry.kind == "folder":
                waiting += [] if is_leftover(entry.name) else [entry.path]
            elif _TEMPORARY.fullmatch(entry.name):
                remove_file(entry.path)


@contextmanager
def lock_file(path: Location) -> Iterator[AcquireLock]:
    """Yield a function that acquires a shared or exclusive lock on a file; leaving the block releases the lock."""

    def acquire(*, shared: bool = False, wait: bool = True) -> bool:
        with storing(path):
            return acquire_in_storage(shared=shared, wait=wait)

    storage, name = locate(path)
    with ExitStack() as stack:
        try:
            acquire_in_storage = stack.enter_context(storage.lock(name))
        except OSError as error:
            raise _failed(path, error, "{path}: cannot be opened ({reason}).") from None
        yield acquire


@contextmanager
def hold_lock(path: Location) -> Iterator[None]:
    """Hold an exclusive lock, waiting for it if necessary."""
    with lock_file(path) as acquire:
        acquire()
        yield


@contextmanager
def try_lock(path: Location) -> Iterator[bool]:
    """Try to acquire an exclusive lock without waiting, and yield whether it was acquired."""
    with lock_file(path) as acquire:
        yield acquire(wait=False)


@contextmanager
def checkpoint_lock(private: Location) -> Iterator[None]:
    """Hold the lock for replacing the public log's checkpoint (its signed size and root), waiting if necessary.

    Args:
        private: The private folder next to the record. Without one nobody writes the log, so no lock is taken.

    Spec: WIT-8
    """
    if not is_folder(private):
        yield
        return
    with hold_lock(private / "checkpoint.lock"):
        yield


def is_leftover(name: str) -> bool:
    """Tell whether any part of a relative path names a stray file of an operating system or editor."""
    return any(map(_LEFTOVER.fullmatch, name.split("/")))


def _files_under(folder: LocationLike | Mapping[str, bytes]) -> Iterator[tuple[str, bytes]]:
    top = as_location(folder)
    if not is_folder(top):
        raise WrongFile("{folder} does not exist.", folder=printable(top))
    for entry in walk_files(top):
        if entry.kind != "file":  # a link in an untrusted record could lead to any secret on this machine
            raise WrongFile("{path}: is not a regular file.", path=printable(entry.path))
        yield name_below(top, entry.path), read_bounded(entry.path, _MAX_FILE_BYTES)


def file_names(folder: LocationLike) -> list[str]:
    """Return the relative names of all regular files under a folder, with slashes; links are left out."""
    top = as_location(folder)
    return [name_below(top, entry.path) for entry in walk_files(top) if entry.kind == "file"]


def read_files(folder: LocationLike) -> dict[str, bytes]:
    """Return the contents of every file under a folder, by relative name."""
    return dict(_files_under(folder))


def copy_files(source: LocationLike | Mapping[str, bytes], target: LocationLike) -> None:
    """Copy public files, such as a record, into a folder of any storage; files of the same name are replaced.

    It copies no database in memory, and no permissions: only what lies in a folder named `private` stays secret.
    """
    source, target = as_location(source), as_location(target)
    for name, data in _files_under(source):
        if is_secret := "private" in (source.name, *name.split("/")[:-1]):
            with storing(target):
                make_folder(target)
                make_folder((target / name).parent, mode=0o700)
        write_durably(target / name, data, mode=0o600 if is_secret else 0o644)
