# SPDX-License-Identifier: GPL-3.0-or-later
"""A caller's mapping of names to contents as a storage. Its contents may lie in a database, so they are read late.

Spec: STO-3
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from contextlib import suppress
from errno import ENOENT
from io import BytesIO
from typing import BinaryIO, Protocol, runtime_checkable

from evote.errors import verify_type
from evote.phrases import printable
from evote.storage.interface import FileInfo
from evote.storage.memory import MemoryStorage


@runtime_checkable
class _Streamed(Protocol):
    """A board's views, whose files need not be fetched whole."""

    def open(self, name: str) -> BinaryIO: ...
    def sizes(self, prefix: str) -> dict[str, int]: ...


class MappingStorage(MemoryStorage):
    """The files that a mapping has now, each of which is read from it whenever it is needed.

    The mapping is never changed: what is written stays in memory.
    """

    def __init__(self, files: Mapping[str, bytes]) -> None:
        self._files, self._unwritten = files, set[str]()
        names = list(files)
        super().__init__(dict.fromkeys(names, b""))
        self._unwritten.update(names)

    def _fetch(self, name: str) -> bytes:
        if (data := self._files.get(name)) is None:  # it has been deleted since
            raise OSError(ENOENT, os.strerror(ENOENT))
        verify_type(printable(name[:80]), data, bytes, bytearray, memoryview)
        return bytes(data)

    def read(self, name: str) -> BinaryIO:
        """Open a file for reading."""
        found = super().read(name)
        if name not in self._unwritten:
            return found
        if isinstance(self._files, _Streamed):
            with suppress(KeyError):  # `_fetch` then says that it is gone
                return self._files.open(name)
        return BytesIO(self._fetch(name))

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:
        """Return the kind and size of a file or folder."""
        found = super().stat(name, follow_links=follow_links)
        if name not in self._unwritten:
            return found
        sizes = self._files.sizes(name) if isinstance(self._files, _Streamed) else {}
        return FileInfo("file", sizes[name] if name in sizes else len(self._fetch(name)))

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Create or replace a file, in memory."""
        super().write(name, data, mode=mode)
        self._unwritten.discard(name)

    def move(self, source: str, target: str) -> None:
        """Rename a file or folder, in memory."""
        for name in [name for name in self._unwritten if f"{name}/".startswith(f"{source}/")]:
            self.write(name, self._fetch(name))
        super().move(source, target)
        self._unwritten.discard(target)
