# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a file or folder is: a `Path` on this machine, or a name in another storage.

Spec: STO-1
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path, PurePosixPath
from typing import Final, TypeGuard, overload

from typing_extensions import TypeVar

from evote.errors import ParameterError, verify_type
from evote.storage.folder import FolderStorage
from evote.storage.folder_or_address import checked_path
from evote.storage.interface import Storage
from evote.storage.mapping import MappingStorage
from evote.storage.memory import MemoryStorage
from evote.storage.mirror.lookup import FileSystem, shared_name

_FILE_SYSTEM: Final = FileSystem()


@dataclass(frozen=True, slots=True, order=True)
class StoragePath:
    """The path of a file or folder inside a `Storage`; it joins with `/`, but the operating system cannot open it.

    Paths in the same storage sort as `Path` objects do.

    Attributes:
        storage: Where the file is kept.
        key: Its name there.
    """

    storage: Storage = field(hash=False)  # a storage need not be hashable
    key: PurePosixPath = field(default_factory=PurePosixPath)

    def __truediv__(self, name: str) -> StoragePath:
        return StoragePath(self.storage, self.key / name)

    def __str__(self) -> str:
        return "/".join((str(self.storage), *self.key.parts))

    def __repr__(self) -> str:
        return f"StoragePath({str(self)!r})"  # a storage's own repr could show a password

    @property
    def name(self) -> str:
        """The name of the file or folder, without its parents; "" for the root."""
        return self.key.name

    @property
    def parent(self) -> StoragePath:
        """The containing folder; the root is its own parent."""
        return StoragePath(self.storage, self.key.parent)

    def with_name(self, name: str) -> StoragePath:
        """Return the path of the file called `name` in the same folder as this one."""
        return self.parent / name


Location = Path | StoragePath
"""A file or folder in any storage."""
LocationLike = Location | Storage | str
"""A location as callers give it; a storage stands for its root."""
RecordSource = LocationLike | Mapping[str, bytes]
"""A folder that is only read, such as a record: a location, or a mapping of relative names to contents."""
LocationT_co = TypeVar("LocationT_co", bound=Location, default=Path, covariant=True)
"""The kind of location that an object was given, so that a caller who passes a `Path` gets `Path` objects back."""


@overload
def as_location(where: Path | str) -> Path: ...
@overload
def as_location(where: RecordSource) -> Location: ...
def as_location(where: RecordSource) -> Location:
    """Convert a string, path, storage or mapping to a `Path` or `StoragePath`.

    A dict of file names to contents is copied into memory. Of any other mapping, only the names are read now.
    An address raises `ParameterError`.
    """
    if isinstance(where, Path):
        return checked_path(where)
    if isinstance(where, StoragePath):
        return where
    if type(where) is FolderStorage:
        return where.root
    if isinstance(where, Mapping):
        return StoragePath(MemoryStorage(where) if type(where) is dict else MappingStorage(where))
    if isinstance(where, Storage):
        return StoragePath(where)
    verify_type("path", where, Path, str, os.PathLike)
    return checked_path(where)


def locate(path: Location) -> tuple[Storage, str]:
    """Return the `Storage` that holds a path, and the path's name in it; raise `ValueError` if it leads outside."""
    if not isinstance(path, StoragePath):
        return _FILE_SYSTEM, os.fspath(path)
    if path.key.is_absolute() or ".." in path.key.parts:
        raise ValueError(path.key)
    return path.storage, "/".join(path.key.parts)


def is_on_plain_disk(path: Location) -> TypeGuard[Path]:
    """Tell whether a path may be written directly: it is on this machine, and in no shared folder (SRV-1)."""
    return isinstance(path, Path) and not shared_name(os.fspath(path))


def name_below(folder: Location, file: Location) -> str:
    """Return a file's name relative to a folder that holds it, with slashes on every system."""
    inner, outer = (path.key if isinstance(path, StoragePath) else path for path in (file, folder))
    return inner.relative_to(outer).as_posix()


def suffix_of(path: Location) -> str:
    """Return a file's extension with its dot, or "" if it has none."""
    return PurePosixPath(path.name).suffix


def is_within(inner: Location, outer: Location) -> bool:
    """Tell whether `inner` is the folder `outer` or lies under it, whatever links or mounts lead there.

    On a disk, `outer` must exist.
    """
    if isinstance(inner, Path) and isinstance(outer, Path):
        resolved = inner.resolve()
        for folder in (resolved, *resolved.parents):
            with suppress(FileNotFoundError, NotADirectoryError):
                if folder.samefile(outer):
                    return True
    elif isinstance(inner, StoragePath) and isinstance(outer, StoragePath):
        return inner.storage is outer.storage and inner.key.is_relative_to(outer.key)
    return False


def local_path(where: LocationLike) -> Path:
    """Return a location as a `Path` on the local disk; raise `ParameterError` if it lies in another storage."""
    if not isinstance(path := as_location(where), Path):
        raise ParameterError("This needs a folder on a disk, and {path} is not one.", path=str(path))
    return path
