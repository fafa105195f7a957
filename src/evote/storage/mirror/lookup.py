# SPDX-License-Identifier: GPL-3.0-or-later
"""The local file system as a `Storage`, which hands every change in a shared folder to its mirror.

Spec: SRV-1
"""
# ruff: noqa: PTH109, PTH115, PTH117, PTH118 - strings are several times faster, and every write comes here

from __future__ import annotations

import os
from contextlib import AbstractContextManager, suppress
from errno import EXDEV
from typing import TYPE_CHECKING, Final

from evote.storage.folder import FolderStorage, sync_descriptor
from evote.storage.interface import AcquireLock
from evote.storage.mirror.lookup_cache import is_marked, remembered, storages

if TYPE_CHECKING:
    from evote.storage.mirror.storage import MirroredStorage

_PLAIN: Final = FolderStorage("")  # an empty root leaves paths as they are, relative or absolute


class FileSystem(FolderStorage):
    """All paths of this machine. Reading is the same in every folder, and so costs no lookup."""

    def __init__(self) -> None:
        super().__init__("")

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Replace a file atomically."""
        storage, name = _route(name)
        storage.write(name, data, mode=mode)

    def append(self, name: str, data: bytes) -> None:
        """Add bytes to an existing private file, durably."""
        if shared_name(name):  # a mirror holds whole files
            with self.read(name) as file:
                self.write(name, file.read() + data, mode=0o600)
            return
        with os.fdopen(
            os.open(name, os.O_WRONLY | os.O_APPEND | os.O_NOFOLLOW | os.O_NONBLOCK), "ab"
        ) as file:
            file.write(data)
            file.flush()
            sync_descriptor(file.fileno())

    def make_folder(self, name: str, *, mode: int = 0o755) -> None:
        """Create the missing folders."""
        storage, name = _route(name)
        storage.make_folder(name, mode=mode)

    def move(self, source: str, target: str) -> None:
        """Rename a file or folder, also into or out of a shared folder."""
        old, new = shared_name(source), shared_name(target)
        if old and new and old[0] != new[0]:
            raise OSError(EXDEV, "Not in the same shared folder")
        if found := old or new:
            _storage_of(found[0]).move(
                old[1] if old else _absolute(source), new[1] if new else _absolute(target)
            )
        else:
            _PLAIN.move(source, target)

    def remove(self, name: str) -> None:
        """Remove a file or a link."""
        storage, name = _route(name)
        storage.remove(name)

    def remove_folder(self, name: str, *, recursive: bool = False) -> None:
        """Remove a folder, with its contents if `recursive` is set."""
        storage, name = _route(name)
        storage.remove_folder(name, recursive=recursive)

    def lock(self, name: str) -> AbstractContextManager[AcquireLock]:
        """Return a context manager for locking a file against the other threads and processes of this machine."""
        found = remembered(shared_name, _absolute(name))  # a cast takes several locks
        return _storage_of(found[0]).lock(_absolute(name)) if found else _PLAIN.lock(name)

    def overwrite(self, name: str, data: bytes, *, sync: bool) -> None:
        """Overwrite a secret file in place."""
        # Every cast writes this counter, which is never mirrored.
        storage, name = (_PLAIN, name) if name.endswith("/ballots.most") else _route(name)
        storage.overwrite(name, data, sync=sync)


def shared_name(path: str) -> tuple[str, str] | None:
    """Return the shared folder in which a path lies, and its name there; None if there is none."""
    if os.name != "posix":
        return None
    parent, _, last = _absolute(path).rpartition("/")
    if last in ("", ".", ".."):
        parent, _, last = os.path.realpath(path).rpartition("/")
    if not _may_be_shared(parent):
        return None
    from evote.storage.shared_folder import SharedFolder

    if (folder := SharedFolder.find(parent := os.path.realpath(parent))) is None:
        return None
    return str(folder.root), os.path.relpath(f"{parent}/{last}", folder.root)


def _absolute(path: str) -> str:
    return path if os.path.isabs(path) else os.path.join(os.getcwd(), path)


def _may_be_shared(folder: str) -> bool:
    """Tell, more cheaply than by resolving it, whether a path leads through a shared folder or a link."""
    while folder:
        if is_marked(folder):
            return True
        with suppress(OSError):  # not a link
            return bool(os.readlink(folder))
        folder = folder.rpartition("/")[0]
    return False


def _route(path: str) -> tuple[FolderStorage, str]:
    found = shared_name(path)
    return (_storage_of(found[0]), found[1]) if found else (_PLAIN, path)


def _storage_of(root: str) -> MirroredStorage:
    from evote.storage.shared_folder import verify_trusted

    verify_trusted(root)
    if root not in storages:
        from evote.storage.mirror.storage import MirroredStorage

        storages.setdefault(root, MirroredStorage(root))
    return storages[root]
