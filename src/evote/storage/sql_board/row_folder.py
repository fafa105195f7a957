# SPDX-License-Identifier: GPL-3.0-or-later
"""The folder of a vote that is being prepared, on encrypted rows.

The row `index` has the folder's tree, with a keyed digest for each file. A call sees the folder as of one index, and
what it writes is committed only if that is still the index. So no lock is held while it computes.

Spec: BBD-22
"""

from __future__ import annotations

import hmac
import json
from collections.abc import Callable, Iterator
from io import BytesIO
from typing import Any, BinaryIO, Final, TypeVar

from evote.errors import CouldNotCheck, EvoteError
from evote.storage.interface import FileInfo
from evote.storage.memory import MemoryStorage
from evote.storage.sql_board.named_votes import VoteRows

_INDEX: Final = "index"
_FILE: Final = "file/"
_ATTEMPTS: Final = 50  # a post needs at most as many as there are trustees
_CACHED_BYTES: Final = 1 << 16  # the state, the draft and the invitation, which every poll reads
_CACHED_FILES: Final = 64
T = TypeVar("T")


class RowFolder(MemoryStorage):
    """A folder as of one index. A file is fetched when it is read, and writes wait for `store`.

    In the tree that it inherits, each file holds its size and its digest in place of its contents.
    """

    def __init__(self, rows: VoteRows, index: bytes = b"{}", cache: dict[str, bytes] | None = None) -> None:
        super().__init__()
        self._rows = rows
        self._index = index
        self._root = json.loads(index, object_hook=_with_bytes)
        self._cache = {} if cache is None else cache
        self._written: dict[str, bytes] = {}
        self._failure: EvoteError | None = None

    def run(self, step: Callable[[RowFolder], T]) -> T:
        """Run a step. If a file could not be fetched, raise why: the step may have taken that for a fact."""
        try:
            return step(self)
        finally:
            if self._failure:
                raise self._failure

    def write(self, name: str, data: bytes, *, mode: int = 0o644) -> None:
        """Create or replace a file."""
        # The name is stored in clear, and the cipher's key is the vote key's HMAC of a text that a file could hold.
        naming_key = hmac.digest(self._rows.key.secret, b"evote/file-names", "sha256")
        handle = f"{len(data)}-{hmac.digest(naming_key, data, 'sha256')[:16].hex()}"
        super().write(name, handle.encode(), mode=mode)
        self._written[handle] = bytes(data)

    def read(self, name: str) -> BinaryIO:
        """Open a file."""
        handle = super().read(name).read().decode()
        data = self._written.get(handle, self._cache.get(handle))
        return BytesIO(self._fetch(handle) if data is None else data)

    def _fetch(self, handle: str) -> bytes:
        try:
            data = self._rows.read(_FILE + handle)
        except EvoteError as error:
            self._failure = error
            raise
        if len(data) <= _CACHED_BYTES:
            if len(self._cache) >= _CACHED_FILES:
                self._cache.clear()
            self._cache[handle] = data
        return data

    def stat(self, name: str, *, follow_links: bool = True) -> FileInfo:
        """Return the kind and size of a file or folder, without fetching it."""
        info = super().stat(name, follow_links=follow_links)
        if info.kind == "folder":
            return info
        return FileInfo("file", int(super().read(name).read().partition(b"-")[0]))

    def _new_index(self) -> bytes:
        return json.dumps(self._root, default=bytes.decode, sort_keys=True).encode()

    @property
    def has_changed(self) -> bool:
        """Whether anything was written."""
        return self._new_index() != self._index

    def is_current(self) -> bool:
        """Tell whether nobody has committed since this folder's index."""
        return self._rows.read(_INDEX) == self._index

    def store(self) -> None:
        """Store the new files and the index, and delete the dropped files; the caller holds the lock."""
        before = set(_handles(json.loads(self._index, object_hook=_with_bytes)))
        after = set(_handles(self._root))
        self._rows.plain.delete_all([_FILE + handle for handle in before - after])
        for handle in sorted(after - before):
            self._rows.write(_FILE + handle, self._written[handle])
        self._rows.write(_INDEX, self._new_index())


def _with_bytes(tree: dict[str, Any]) -> dict[str, Any]:
    return {name: entry.encode() if isinstance(entry, str) else entry for name, entry in tree.items()}


def _handles(tree: dict[str, Any]) -> Iterator[str]:
    for entry in tree.values():
        if isinstance(entry, dict):
            yield from _handles(entry)
        else:
            yield entry.decode()


def erase_folder(rows: VoteRows) -> None:
    """Delete the index and all files; the caller holds the lock."""
    rows.plain.delete_all([_INDEX, *rows.plain.names(_FILE)])


class RowFolders:
    """One process's access to a vote's folder. Threads can share it."""

    def __init__(self, rows: VoteRows) -> None:
        self._rows = rows
        self._cache: dict[str, bytes] = {}

    def run(self, step: Callable[[RowFolder], T], commit: Callable[[RowFolder, T], None] | None = None) -> T:
        """Run a step, again and again until no other process has come in between. One that raises changes nothing.

        `commit` is called under the lock, in place of storing what the step has written.
        """
        for _ in range(_ATTEMPTS):
            folder = RowFolder(self._rows, self._rows.read(_INDEX), self._cache)
            try:
                result = folder.run(step)
            except Exception:
                if folder.is_current():
                    raise
                continue
            if not (commit or folder.has_changed):  # or a slow step would never find the index unchanged
                return result
            with self._rows.locked():
                if not folder.is_current():
                    continue
                if commit:
                    commit(folder, result)
                else:
                    folder.store()
            return result
        raise CouldNotCheck("Another process keeps changing this vote; try again.", check="BRD-17")
