# SPDX-License-Identifier: GPL-3.0-or-later
"""A cache of the verified part of a log, so that a process reads only new entries.

Spec: REF-4, REF-5
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from threading import Lock
from typing import Final

from evote.board.log_reader import LogPrefix, LogReader
from evote.crypto.merkle import HASH_BYTES
from evote.errors import BoardInconsistency
from evote.record.log_entry import Entry, Kind

_ANOTHER_LOG: Final = ("BRD-3", "BRD-15")


class LogCache:
    """A thread-safe cache of a log's leaf hashes and non-ballot entries.

    It takes 32 bytes per entry, and 7 more after a search by code. On a damaged log, methods raise as
    `LogReader.entries`.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._forget()

    def _forget(self) -> None:
        self._prefix = LogPrefix()
        self._leaves, self._codes = bytearray(), bytearray()
        self._acts: list[Entry] = []

    def find(self, log: LogReader, leaf: bytes) -> int:
        """Return the index of a leaf hash, or -1."""
        with self._lock:
            self._follow(log)
            return next(indices_of(leaf, self._leaves), -1)

    def find_code(
        self, log: LogReader, code: bytes, code_of: Callable[[bytes], bytes]
    ) -> list[tuple[int, bytes]]:
        """Return the index and leaf hash of every entry with this code; `code_of` must be the same on every call."""
        with self._lock:
            self._follow(log)
            for place in range(len(self._codes) // len(code), self._prefix.size):
                self._codes += code_of(self._leaf(place))
            return [(place, self._leaf(place)) for place in indices_of(code, self._codes)]

    def _leaf(self, place: int) -> bytes:
        return bytes(self._leaves[place * HASH_BYTES : (place + 1) * HASH_BYTES])

    def acts(self, log: LogReader) -> list[Entry]:
        """Return every entry of a log that is not a ballot."""
        with self._lock:
            self._follow(log)
            return list(self._acts)

    def _follow(self, log: LogReader) -> None:
        """Verify the new entries, or all of them if the log was replaced."""
        if (log.checkpoint.size, log.checkpoint.root) == (self._prefix.size, self._prefix.root):
            return
        try:
            self._read(log)
        except BoardInconsistency as error:
            if not self._prefix.size or error.check not in _ANOTHER_LOG:
                raise
            self._forget()
            self._read(log)

    def _read(self, log: LogReader) -> None:
        leaves, acts, prefix = bytearray(), list[Entry](), self._prefix
        for bundle in log.bundles(prefix):
            leaves += b"".join(bundle.leaves)
            acts += [entry for entry in bundle.entries if entry.kind != Kind.BALLOT]
            prefix = LogPrefix(bundle.end, bundle.root, bundle.phase)
        self._leaves += leaves  # verified only once the loop has finished
        self._acts += acts
        self._prefix = prefix


def indices_of(item: bytes, row: bytes | bytearray) -> Iterator[int]:
    """Yield every index of an item in a concatenation of items of the same length."""
    at = row.find(item)
    while at >= 0:
        if at % len(item) == 0:
            yield at // len(item)
        at = row.find(item, at + 1)
