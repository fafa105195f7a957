# SPDX-License-Identifier: GPL-3.0-or-later
"""Merkle trees of salted hashes, cached in files so that inclusion proofs need not be recomputed.

Each file is named after its root, and everything read from it is checked against that root.

Spec: BOX-3
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from itertools import accumulate
from typing import BinaryIO, Final, Self

from evote.crypto.merkle import (
    HASH_BYTES,
    fold_level,
    leaf_hash,
    tree_inclusion,
    tree_root,
    verify_inclusion,
)
from evote.errors import BoardInconsistency, WrongFile
from evote.record.log_tiles import split_hashes
from evote.storage.files import entries_of, make_folder, open_plain, remove_file, storing, write_durably
from evote.storage.location import Location

TREES: Final = "trees"


class CachedTree:
    """A Merkle tree in an open cache file: its 32-byte entries, then every level of complete subtrees above them."""

    def __init__(self, path: Location, file: BinaryIO, root: bytes, size: int) -> None:
        self._path, self._file = path, file
        self._root, self._size = root, size
        self._starts = list(accumulate((size >> height for height in range(size.bit_length())), initial=0))

    @classmethod
    @contextmanager
    def open(cls, private: Location, root: bytes, size: int) -> Iterator[Self | None]:
        """Open the tree whose root and size the seal or closing gives; yield None if it is not cached."""
        path = _path(private, root)
        try:
            file = open_plain(path)
        except WrongFile:
            yield None
            return
        with file:
            yield cls(path, file, root, size)

    def find(self, entry: bytes) -> int:
        """Bisect a sorted tree for an entry; raise `BoardInconsistency` if the file is truncated (BRD-2)."""
        return bisect_left(range(self._size), entry, key=self._entry)

    def prove(self, place: int, entry: bytes) -> tuple[bytes, ...]:
        """Return a verified inclusion proof; raise `BoardInconsistency` for a wrong entry or damaged file (BRD-2)."""
        if not 0 <= place < self._size:
            raise _missing()
        proof = tree_inclusion(place, self._size, self._node)
        verify_inclusion(place, self._size, leaf_hash(entry), proof, self._root)
        return tuple(proof)

    def is_intact(self) -> bool:
        """Read the whole cache file and tell whether it matches the tree's root."""
        data = self._read(2 * self._size + 1, 0)
        entries = split_hashes(data)[: self._size]
        return (
            len(entries) == self._size
            and data == _pack(entries)
            and tree_root(self._size, self._node) == self._root
        )

    def remove(self) -> None:
        """Remove the cache file so that the tree is rebuilt."""
        remove_file(self._path)

    def _node(self, height: int, index: int) -> bytes:
        """Return the hash of a complete subtree; at height 0, of a leaf."""
        return self._entry(self._starts[height] + index) if height else leaf_hash(self._entry(index))

    def _entry(self, index: int) -> bytes:
        data = self._read(1, index)
        if len(data) != HASH_BYTES:
            raise _missing()
        return data

    def _read(self, count: int, index: int) -> bytes:
        with storing(self._path):
            self._file.seek(index * HASH_BYTES)
            return self._file.read(count * HASH_BYTES)


def cache_tree(private: Location, root: bytes, entries: Sequence[bytes]) -> None:
    """Write the cache file of a Merkle tree of 32-byte entries, readable only by its owner."""
    path = _path(private, root)
    with storing(path):
        make_folder(path.parent, mode=0o700)
    write_durably(path, _pack(entries), mode=0o600)


def prune_cache(private: Location, roots: Collection[bytes]) -> set[bytes]:
    """Remove all cached files except the trees of these roots; return the roots that have no tree yet."""
    folder = private / TREES
    names = {entry.name for entry in entries_of(folder, leftovers=True) if entry.kind == "file"}
    for name in names - {root.hex() for root in roots}:
        remove_file(folder / name)
    return {root for root in roots if root.hex() not in names}


def _path(private: Location, root: bytes) -> Location:
    return private / TREES / root.hex()


def _pack(entries: Sequence[bytes]) -> bytes:
    """Return the contents of a cache file: the entries, then each level of hashes."""
    parts, level = list(entries), fold_level([leaf_hash(entry) for entry in entries])
    while level:
        parts += level
        level = fold_level(level)
    return b"".join(parts)


def _missing() -> BoardInconsistency:
    return BoardInconsistency("This entry is not in the tree.", check="BRD-2")
