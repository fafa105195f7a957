# SPDX-License-Identifier: GPL-3.0-or-later
"""Storage in this process's memory, for tests, notebooks and records that arrive as bytes.

STO-3: `MemoryStorage` keeps files, and by default the register and the box, for as long as the object lives. It is
never for a real vote.

Spec: STO-3
"""

from __future__ import annotations

import os
import re
import threading
from collections import defaultdict
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from errno import EINVAL, EISDIR, ENOENT, ENOTDIR, ENOTEMPTY
from io import BytesIO
from typing import BinaryIO, Final

from evote.errors import ParameterError, verify_type
from evote.phrases import printable
from evote.storage.interface import AcquireLock, FileInfo, FileKind, Storage

_Folder = dict[str, "bytes | _Folder"]
# One spelling per file, and none that would leave a folder if it were copied there, even on Windows.
_PART: Final = r"(?!\.\.?(/|\Z))[^/\\\0]{1,255}"
_NAME: Final = re.compile(rf"(?![A-Za-z]:)({_PART}/){{0,31}}{_PART}")


def _error(number: int) -> OSError:
    return OSError(number, os.strerror(number))


class MemoryStorage(Storage):
    """A `Storage` that keeps its files in memory, as long as it lives. Threads can share it; processes cannot.

    An election in it, or in a subclass, keeps its register and ballots in memory too, unless it is given databases.
    They are not among its files, so `copy_files` copies a record, and not a running election. Never use it for a real
    vote.
    """

    def __init__(self, files: Mapping[str, bytes] | None = None) -> None:
        """Create an in-memory storage, either empty or with a copy of `files` (name -> contents).

        Raises:
            ParameterError: A value is not bytes, or no folder could hold the names: one is not a plain relative path
                of at most 32 parts of 255 characters, or is both a file and a folder.
        """
        self._root: _Folder = {}
        self._holders: defaultdict[str, dict[object, bool]] = defaultdict(dict)  # lock -> holder -> shared
        self._guard = threading.Condition()
        for name, data in (files or {}).items():
            verify_type("name", name, str)
            verify_type(printable(name[:80]), data, bytes, bytearray, memoryview)
            if _NAME.fullmatch(name):
                with suppress(IsADirectoryError, NotADirectoryError):
                    self.write(name, data)
                    continue
            raise ParameterError(
                'The name "{name}" is not a plain relative path, or is both a file and a folder.',
                name=printable(name[:80]),
            )

    def __str__(self) -> str:
        return "<memory>"

    def _find(self, name: str) -> bytes | _Folder:
        if not name:
            return self._root
        folder, leaf = self._parent(name)
        if (found := folder.get(leaf)) is None:
            raise _error(ENOENT)
        return found

    def _folder(self, name: str, *, create: bool = False) -> _Folder:
        folder = self._root
        for part in name.split("/") if name else ():
            found = folder.setdefault(part, {}) if create else folder.get(part)
            if not isinstance(found, dict):
                raise _error(ENOENT if found is None else ENOTDIR)
            folder = found
        return folder

    def _parent(self, name: str, *, create: bool = False) -> tuple[_Folder, str]:
        parent, _, leaf = name.rpartition("/")
        return self._folder(parent, create=create), leaf

    def read(self, name: str) -> BinaryIO:
        """Open an in-memory file for reading."""
        with self._guard:
            if isinstance(found := self._find(name), dict):
                raise _error(EISDIR)
            return BytesIO(found)

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:  # noqa: ARG002 - nobody else can read
        """Create or replace a file."""
        with self._guard:
            folder, leaf = self._parent(name, create=True)
            if not leaf or isinstance(folder.get(leaf), dict):
                raise _error(EISDIR)
            folder[leaf] = bytes(data)

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:  # noqa: ARG002 - there are no links
        """Return the kind and size of a file or folder."""
        with self._guard:
            found = self._find(name)
        return FileInfo("folder") if isinstance(found, dict) else FileInfo("file", len(found))

    def list(self, name: str) -> Iterator[tuple[str, FileKind]]:
        """Yield a folder's entries as they were at the call."""
        with self._guard:
            entries = dict(self._folder(name))
        return ((leaf, "folder" if isinstance(found, dict) else "file") for leaf, found in entries.items())

    def make_folder(self, name: str, *, mode: int = 0o755) -> None:  # noqa: ARG002
        """Create a folder and its parents."""
        with self._guard:
            self._folder(name, create=True)

    def move(self, source: str, target: str) -> None:
        """Rename a file or folder."""
        with self._guard:
            moved = self._find(source)
            (old, old_leaf), (new, new_leaf) = self._parent(source), self._parent(target)
            replaced = new.get(new_leaf)
            if source == target:
                return
            if not source or not target or target.startswith(f"{source}/"):
                raise _error(EINVAL)
            if replaced is not None and isinstance(replaced, dict) != isinstance(moved, dict):
                raise _error(EISDIR if isinstance(replaced, dict) else ENOTDIR)
            if isinstance(replaced, dict) and replaced:
                raise _error(ENOTEMPTY)
            new[new_leaf] = old.pop(old_leaf)

    def remove(self, name: str) -> None:
        """Remove a file."""
        with self._guard:
            if isinstance(self._find(name), dict):
                raise _error(EISDIR)
            folder, leaf = self._parent(name)
            del folder[leaf]

    def remove_folder(self, name: str, *, recursive: bool = False) -> None:
        """Remove a folder; the root is only emptied."""
        with self._guard:
            if (removed := self._folder(name)) and not recursive:
                raise _error(ENOTEMPTY)
            removed.clear()
            folder, leaf = self._parent(name)
            folder.pop(leaf, None)

    @contextmanager
    def lock(self, name: str) -> Iterator[AcquireLock]:
        """Yield a function that locks a file name against the other threads of this process."""

        def acquire(*, shared: bool = False, wait: bool = True) -> bool:
            def is_free() -> bool:
                return all(holder is me or (shared and shares) for holder, shares in holders.items())

            with self._guard:
                if acquired := self._guard.wait_for(is_free, None if wait else 0):
                    holders[me] = shared
                return acquired

        with self._guard:
            self._parent(name)
            me, holders = object(), self._holders[name]
        try:
            yield acquire
        finally:
            with self._guard:
                holders.pop(me, None)
                self._guard.notify_all()
