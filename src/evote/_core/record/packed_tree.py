# SPDX-License-Identifier: GPL-3.0-or-later
"""A Merkle tree as one string of bytes: its 32-byte entries, then every level of complete subtrees above them.

Spec: ATT-2, ATT-3, BRD-2
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Sequence
from itertools import accumulate

from evote._core.crypto.merkle import (
    HASH_BYTES,
    fold_level,
    leaf_hash,
    tree_inclusion,
    tree_root,
    verify_inclusion,
)
from evote.errors import BoardInconsistency


def pack_tree(entries: Sequence[bytes]) -> bytes:
    """Return the bytes of the tree over these entries."""
    parts, level = list(entries), fold_level([leaf_hash(entry) for entry in entries])
    while level:
        parts += level
        level = fold_level(level)
    return b"".join(parts)


class PackedTree:
    """A tree of `size` entries, of whose bytes `read` returns a range. A truncated one raises `BoardInconsistency`."""

    def __init__(self, read: Callable[[slice], bytes], size: int) -> None:
        self._read, self._size = read, size
        self._starts = list(accumulate((size >> height for height in range(size.bit_length())), initial=0))

    def root(self) -> bytes:
        """Return the root that its top levels give."""
        return tree_root(self._size, self._node)

    def find(self, entry: bytes) -> int:
        """Return an entry's index in a tree of sorted entries, or where it would belong if it is absent."""
        return bisect_left(range(self._size), entry, key=self._hash)

    def path(self, place: int) -> tuple[bytes, ...]:
        """Return the inclusion proof of an index."""
        if not 0 <= place < self._size:
            raise _missing()
        return tuple(tree_inclusion(place, self._size, self._node))

    def verified_path(self, place: int, entry: bytes, root: bytes) -> tuple[bytes, ...]:
        """Return that proof; raise `BoardInconsistency` for a wrong entry or a damaged tree (BRD-2)."""
        path = self.path(place)
        verify_inclusion(place, self._size, leaf_hash(entry), path, root)
        return path

    def _node(self, height: int, index: int) -> bytes:
        """Return the hash of a complete subtree; at height 0, of a leaf."""
        return self._hash(self._starts[height] + index) if height else leaf_hash(self._hash(index))

    def _hash(self, index: int) -> bytes:
        data = self._read(slice(index * HASH_BYTES, (index + 1) * HASH_BYTES))
        if len(data) != HASH_BYTES:
            raise _missing()
        return data


def _missing() -> BoardInconsistency:
    return BoardInconsistency("This entry is not in the tree.", check="BRD-2")
