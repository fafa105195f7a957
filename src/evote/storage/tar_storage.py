# SPDX-License-Identifier: GPL-3.0-or-later
"""The top folder of an untrusted tar file as a read-only storage. Nothing is unpacked.

Spec: RCV-2
"""

from __future__ import annotations

import io
import os
import re
import tarfile
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from errno import EIO, EISDIR, ENOENT, ENOTDIR, EROFS, ESTALE
from functools import lru_cache
from pathlib import Path
from typing import Any, BinaryIO, Final, LiteralString, NoReturn, cast

from evote._core.record.possible_names import could_be_in_archive, could_be_in_record
from evote.errors import VerificationError
from evote.phrases import printable
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.files import change_stamp, open_plain, unreadable
from evote.storage.interface import FileInfo, FileKind, Storage
from evote.storage.tar_headers import DamagedTar, Member, read_members

MAX_ENTRIES: Final = 1_100_000  # an archive lists up to a million files
_MAX_STRAYS: Final = 1000  # each is a fault anyway, and a report on more would only take time and memory
_MAX_NAME_LENGTH: Final = 1024
_MAX_DEPTH: Final = 16  # an archive needs nine
_MAX_SHOWN_LENGTH: Final = 200
_SEPARATORS: Final = re.compile(r"[/\\]")  # Windows has both
_DRIVE: Final = re.compile("[A-Za-z]:")
_Folder = dict[str, "Member | _Folder"]


@dataclass(frozen=True, slots=True)
class _Index:
    """Where the files of a tar file's top folder lie, and the file's `_stamp` when they were listed."""

    top: _Folder
    stamp: str


@dataclass(frozen=True)
class TarStorage(Storage):
    """A folder inside a tar file. It keeps no file open, and a worker process can be given one.

    Attributes:
        path: The tar file.
        folder: The storage's root, below the file's top folder; "" for that folder itself.
    """

    path: Location
    folder: str = ""
    _index: _Index | None = field(default=None, compare=False, repr=False)

    @classmethod
    def open(cls, path: Location, *, only_ustar: bool = False) -> TarStorage:
        """Read all headers of a tar file, and return its top folder.

        With `only_ustar`, the file must be as evote writes it: plain files, without extended headers.

        Raises:
            VerificationError: It holds something else than one folder of plain files (RCV-2).
            DamagedTar: It is cut short or malformed.
            StorageError: It cannot be read.
        """
        return cls(path, "", _read_index(path, only_ustar=only_ustar))

    def below(self, folder: str) -> TarStorage:
        """Return the storage of one of the top folder's subfolders."""
        return replace(self, folder=folder)

    def __str__(self) -> str:
        return str(self.path)

    def __reduce__(self) -> tuple[Any, ...]:
        """Leave the index out: a worker reads it once, rather than with every part."""
        return TarStorage, (self.path.absolute() if isinstance(self.path, Path) else self.path, self.folder)

    def _current_index(self) -> _Index:
        return self._index or _workers_index(self.path, _stamp(self.path))

    def _find(self, name: str) -> Member | _Folder:
        found: Member | _Folder = self._current_index().top
        for part in filter(None, (self.folder, *name.split("/"))):
            if isinstance(found, Member):
                raise _error(ENOTDIR)
            if part not in found:
                raise _error(ENOENT)
            found = found[part]
        return found

    def read(self, name: str) -> BinaryIO:
        """Open a member for reading."""
        if not isinstance(member := self._find(name), Member):
            raise _error(EISDIR)
        if _stamp(self.path) != self._current_index().stamp:  # the index would point at other bytes
            raise _error(ESTALE)
        return cast("BinaryIO", io.BufferedReader(_MemberReader(open_plain(self.path), member)))

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:  # noqa: ARG002 - it has no links
        """Return the kind and size of a file or folder."""
        found = self._find(name)
        return FileInfo("file", found.size) if isinstance(found, Member) else FileInfo("folder")

    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield a folder's entries."""
        if isinstance(folder := self._find(name), Member):
            raise _error(ENOTDIR)
        for entry, found in folder.items():
            yield entry, "file" if isinstance(found, Member) else "folder"

    def _refuse_change(self, *_: object, **__: object) -> NoReturn:
        raise _error(EROFS)

    write = make_folder = move = remove = remove_folder = lock = _refuse_change


def is_on_disk(folder: Location) -> bool:
    """Tell whether a folder is on a disk of this machine, by itself or in a tar file, where workers can read it."""
    if isinstance(folder, StoragePath):
        return isinstance(folder.storage, TarStorage) and isinstance(folder.storage.path, Path)
    return True


def refused_member(sentence: LiteralString, name: str) -> VerificationError:
    """Return the error for a member of a tar file; `sentence` names it as `{name}`."""
    shown = printable(name[:_MAX_SHOWN_LENGTH])
    return VerificationError(sentence, name=shown, check="RCV-2", subject=shown)


def is_plain_path(name: str) -> bool:
    """Tell whether a member's name is short enough, and leads nowhere but below the place of unpacking."""
    return not _is_too_long(name) and _stays_inside(name)


def _is_too_long(name: str) -> bool:
    return len(name) > _MAX_NAME_LENGTH or name.count("/") >= _MAX_DEPTH


def _stays_inside(name: str) -> bool:
    return not _DRIVE.match(name) and {"", ".", ".."}.isdisjoint(_SEPARATORS.split(name))


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


def _stamp(path: Location) -> str:
    return change_stamp(path) if isinstance(path, Path) else ""  # elsewhere it would read the whole file


@lru_cache(maxsize=1)
def _workers_index(path: Location, _stamp: str, /) -> _Index:
    return _read_index(path, only_ustar=False)


def _read_index(path: Location, *, only_ustar: bool) -> _Index:
    stamp, tree = _stamp(path), _Tree()
    with open_plain(path) as file:
        try:
            for member in read_members(file):
                if only_ustar and not member.is_ustar:
                    raise DamagedTar
                tree.add(member, may_be_packed_again=not only_ustar)
        except OSError as error:
            raise unreadable(path, error) from None
    return _Index(tree.top, stamp)


class _Tree:
    """The files and folders below a tar file's one top folder."""

    def __init__(self) -> None:
        self.top: _Folder = {}
        self._top_name = ""
        self._entries = 0
        self._strays = 0
        self._listed_folders: set[str] = set()

    def add(self, member: Member, *, may_be_packed_again: bool) -> None:
        """Add a member, unless another program could unpack it somewhere else, or as something else."""
        name = member.name.removeprefix("./") if may_be_packed_again else member.name
        if is_folder := member.type == tarfile.DIRTYPE:
            if not may_be_packed_again:
                raise refused_member(
                    "The tar file was packed again, since it lists the folder {name}; unpack it into a new, empty "
                    "folder, and check that.",
                    member.name,
                )
            if (name := name.removesuffix("/")) in (".", "") and member.name.startswith("."):
                return
        elif member.type not in (tarfile.REGTYPE, tarfile.AREGTYPE):
            raise refused_member("The tar file holds {name}, which is not a plain file.", member.name)
        if _is_too_long(name):
            raise refused_member("The tar file holds a name that is too long: {name}", member.name)
        if not _stays_inside(name):
            raise refused_member(
                "The tar file holds “{name}”, which is not a plain path inside one folder.", member.name
            )
        top_name, *parts = name.split("/")
        self._top_name = self._top_name or top_name
        if top_name != self._top_name or not (parts or is_folder):
            raise refused_member(
                "The tar file must hold one folder, but {name} lies outside it.", member.name
            )
        if name in self._listed_folders or not self._insert(parts, None if is_folder else member):
            raise refused_member("The tar file holds the name {name} twice.", member.name)
        if is_folder:
            self._listed_folders.add(name)
        below = "/".join(parts)
        is_known = could_be_in_record(below, is_folder=is_folder) or could_be_in_archive(
            below, is_folder=is_folder
        )
        if parts and not is_known:
            self._strays += 1
        if self._strays > _MAX_STRAYS:
            raise refused_member(
                "The tar file holds too many files that are no part of a record; reading stopped at {name}.",
                member.name,
            )
        if self._entries > MAX_ENTRIES:
            raise refused_member("The tar file holds too many files; reading stopped at {name}.", member.name)

    def _insert(self, parts: list[str], file: Member | None) -> bool:
        """Insert a file, or with None a folder; return False if a name is already taken."""
        folder = self.top
        for part in parts[:-1] if file else parts:
            self._entries += part not in folder
            if isinstance(found := folder.setdefault(part, {}), Member):
                return False
            folder = found
        if file is None:
            return True
        self._entries += 1
        return folder.setdefault(parts[-1], file) is file


class _MemberReader(io.RawIOBase):
    """The contents of one member, as a file of their own."""

    def __init__(self, tar: BinaryIO, member: Member) -> None:
        self._tar, self._member, self._position = tar, member, 0

    def readable(self) -> bool:
        return True

    def seekable(self) -> bool:
        return True

    def seek(self, offset: int, whence: int = io.SEEK_SET) -> int:
        origin = {io.SEEK_SET: 0, io.SEEK_CUR: self._position, io.SEEK_END: self._member.size}[whence]
        self._position = max(origin + offset, 0)
        return self._position

    def readinto(self, buffer: Any) -> int:
        length = max(min(len(buffer), self._member.size - self._position), 0)
        self._tar.seek(self._member.start + self._position)
        if len(data := self._tar.read(length)) < length:  # the file has shrunk since it was listed
            raise _error(EIO)
        buffer[:length] = data
        self._position += length
        return length

    def close(self) -> None:
        self._tar.close()
        super().close()
