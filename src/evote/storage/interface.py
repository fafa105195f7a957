# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface through which the workflows reach an election's files.

STO-1: A storage is a tree of named files, which it writes and moves atomically and durably. Its locks exclude every
other user of the same files, and are released when their process ends.

Spec: STO-1
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import AbstractContextManager
from typing import BinaryIO, Literal, NamedTuple, Protocol

FileKind = Literal["file", "folder", "link", "other"]
"""The kind of a stored item. Only a file system has symbolic links, and "other" items such as pipes."""


class FileInfo(NamedTuple):
    """The kind of a stored item, and its size in bytes if it is a file."""

    kind: FileKind
    size: int = 0


class AcquireLock(Protocol):
    """A function that acquires a shared or exclusive file lock and tells whether it did; `Storage.lock` yields it."""

    def __call__(self, *, shared: bool = False, wait: bool = True) -> bool:
        """Acquire the lock and return True; without `wait`, return False at once if another holder is in the way."""


class Storage(ABC):
    """A tree of named files. Subclass it to keep elections elsewhere, and run `evote.testing.StorageSuite`.

    A name is relative, has `/` between its parts, and is "" for the root. Methods are called from several threads.
    They fail with an `OSError` that has an `errno`: `ENOENT`, `ENOTDIR` and `EISDIR` are facts about a name, and can
    make a record invalid; any other means that nothing could be checked. `mode` gives POSIX permissions: what has
    0o600 or 0o700 is secret, and must be readable only by the service.

    The library passes no name that contains `..`. *Durably* means that the change survives whatever the storage is
    meant to survive, once the method returns. A storage of your own has no default register and box: give both, as
    URLs or engines. The suite cannot observe durability, secrecy, the erasure of old copies, or the release of a dead
    process's locks.
    """

    def __str__(self) -> str:
        """Return the storage's name for use in messages; it must hold no secret."""
        return f"<{type(self).__name__}>"

    @abstractmethod
    def read(self, name: str) -> BinaryIO:
        """Open a file as a buffered, seekable stream, which a later `write` does not affect."""

    @abstractmethod
    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Create or replace a file atomically and durably, and create the folders that lead to it."""

    @abstractmethod
    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:
        """Return the kind and size of a file or folder."""

    @abstractmethod
    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield the name and kind of everything directly in a folder, in any order."""

    @abstractmethod
    def make_folder(self, name: str, *, mode: int = 0o755) -> None:
        """Create a folder and its parents durably, unless they exist."""

    @abstractmethod
    def move(self, source: str, target: str) -> None:
        """Rename a file or folder atomically and durably. The target's folder exists; a file there is replaced."""

    @abstractmethod
    def remove(self, name: str) -> None:
        """Remove a file, never a folder."""

    @abstractmethod
    def remove_folder(self, name: str, *, recursive: bool = False) -> None:
        """Remove a folder, which must be empty unless `recursive` is set. Links in it are not followed."""

    @abstractmethod
    def lock(self, name: str) -> AbstractContextManager[AcquireLock]:
        """Yield a function that acquires a readers-writer lock, which is released when the block or the process ends.

        It must exclude every other user of the same files, in any thread, process or machine: recovery after a crash
        relies on that and on the release. `lock` itself acquires nothing. The function takes the lock, exclusively
        unless `shared` is set, and returns True; with `wait=False` it returns False if another holder is in the way.

        The lock is not reentrant, and its folder must exist. A file of the same name keeps its contents, and
        stays locked across `overwrite`; if there is none, an empty one may be left.
        """

    def overwrite(self, name: str, data: bytes, *, sync: bool) -> None:
        """Create a secret file, or replace it with data at least as long, leaving no old copy; with `sync`, durably.

        It erases keys and updates counters, and need not be atomic. The file's folder exists. By default this calls
        `write`; override it if that keeps old versions.
        """
        del sync
        self.write(name, data, mode=0o600)
