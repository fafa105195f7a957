# SPDX-License-Identifier: GPL-3.0-or-later
"""A cache of the verified part of a log, so that a process reads only new entries.

Spec: REF-4, REF-5
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator
from threading import Lock
from typing import Final

from evote._core.crypto.merkle import HASH_BYTES
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import BallotsHead
from evote.errors import BoardInconsistency
from evote.storage.election.log_reader import LogPrefix, LogReader

_REPLACED_LOG_CHECKS: Final = ("BRD-3", "BRD-15")


class LogCache:
    """A thread-safe cache of a log's leaf hashes and non-ballot entries, and of its closing.

    It takes 32 bytes per entry, and 7 more after a search by code. On a damaged log, methods raise as
    `LogReader.entries`.
    """

    def __init__(self) -> None:
        self._lock = Lock()
        self._closing: tuple[bytes, tuple[BallotsHead, bool]] | None = None
        self._clear()

    def _clear(self) -> None:
        self._prefix = LogPrefix()
        self._leaves, self._codes = bytearray(), bytearray()
        self._acts: list[Entry] = []

    def find(self, log: LogReader, leaf: bytes) -> int:
        """Return the log index of the entry with this leaf hash, or -1."""
        with self._lock:
            self._catch_up(log)
            return next(indices_of(leaf, self._leaves), -1)

    def find_code(
        self, log: LogReader, code: bytes, code_of: Callable[[bytes], bytes]
    ) -> list[tuple[int, bytes]]:
        """Return the index and leaf hash of every entry with this tracking code; `code_of` must never change."""
        with self._lock:
            self._catch_up(log)
            for index in range(len(self._codes) // len(code), self._prefix.size):
                self._codes += code_of(self._leaf(index))
            return [(index, self._leaf(index)) for index in indices_of(code, self._codes)]

    def _leaf(self, index: int) -> bytes:
        return bytes(self._leaves[index * HASH_BYTES : (index + 1) * HASH_BYTES])

    def acts(self, log: LogReader) -> list[Entry]:
        """Return every entry of a log that is not a ballot."""
        with self._lock:
            self._catch_up(log)
            return list(self._acts)

    def closing(
        self, election: bytes, data: bytes, verify: Callable[[bytes], tuple[BallotsHead, bool]]
    ) -> tuple[BallotsHead, bool]:
        """Return what `verify` makes of an election's `close.json`; it is called again only if the bytes change."""
        key = election + hashlib.sha256(data).digest()
        with self._lock:
            if self._closing is None or self._closing[0] != key:
                self._closing = key, verify(data)
            return self._closing[1]

    def _catch_up(self, log: LogReader) -> None:
        """Verify and cache the log's new entries, or all of them if the log was replaced."""
        if (log.checkpoint.size, log.checkpoint.root) == (self._prefix.size, self._prefix.root):
            return
        try:
            self._read_new_entries(log)
        except BoardInconsistency as error:
            if not self._prefix.size or error.check not in _REPLACED_LOG_CHECKS:
                raise
            self._clear()
            self._read_new_entries(log)

    def _read_new_entries(self, log: LogReader) -> None:
        leaves, acts, prefix = bytearray(), list[Entry](), self._prefix
        for bundle in log.bundles(prefix):
            leaves += b"".join(bundle.leaves)
            acts += [entry for entry in bundle.entries if entry.kind != Kind.BALLOT]
            prefix = LogPrefix(bundle.end, bundle.root, bundle.phase)
        self._leaves += leaves  # verified only once the loop has finished
        self._acts += acts
        self._prefix = prefix


def indices_of(item: bytes, items: bytes | bytearray) -> Iterator[int]:
    """Yield every index of an item in a concatenation of items of the same length."""
    offset = items.find(item)
    while offset >= 0:
        if offset % len(item) == 0:
            yield offset // len(item)
        offset = items.find(item, offset + 1)
