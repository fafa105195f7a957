# SPDX-License-Identifier: GPL-3.0-or-later
"""An append-only Merkle log in memory, and the checks of its proofs.

The hashes, checkpoints and proofs are those of an election's published log (RFC 6962, C2SP).

Spec: BRD-1 to BRD-3, BRD-7
"""

from __future__ import annotations

from collections.abc import Sequence

from evote.crypto import merkle
from evote.errors import BoardInconsistency, ParameterError, verify_type
from evote.record.checkpoint import Checkpoint
from evote.record.log_entry import Entry


class MerkleLog:
    """The Merkle tree of an append-only log, held in memory as hashes.

    It keeps no entries, and does not check their order.

    Attributes:
        origin: The log's name, which is also that of the key that signs its checkpoints.
    """

    def __init__(self, origin: str) -> None:
        self.origin = origin
        self._levels: list[list[bytes]] = [[]]  # the leaves, then the complete subtrees of each height

    def append(self, entry: Entry) -> int:
        """Append an entry to the log, such as `Entry.of(Kind.BALLOT, data)`, and return its index."""
        verify_type("entry", entry, Entry)
        self._levels[0].append(merkle.leaf_hash(entry.to_bytes()))
        for height, level in enumerate(self._levels):
            if len(level) % 2:
                break
            if height + 1 == len(self._levels):
                self._levels.append([])
            self._levels[height + 1].append(merkle.node_hash(*level[-2:]))
        return len(self._levels[0]) - 1

    def checkpoint(self) -> Checkpoint:
        """Return the log's current size and Merkle root as a checkpoint, to be signed with `Checkpoint.sign`."""
        size = len(self._levels[0])
        return Checkpoint(self.origin, size, merkle.tree_root(size, self._node))

    def prove_inclusion(self, index: int, checkpoint: Checkpoint) -> list[bytes]:
        """Return the Merkle proof that the entry at an index is included in the log as of one of its checkpoints."""
        return merkle.tree_inclusion(index, self._size_at(checkpoint), self._node)

    def prove_consistency(self, old: Checkpoint, new: Checkpoint) -> list[bytes]:
        """Return the proof that this log only grew between two of its checkpoints."""
        return merkle.tree_consistency(self._size_at(old), self._size_at(new), self._node)

    def _size_at(self, checkpoint: Checkpoint) -> int:
        """Return the log's number of entries at a checkpoint; raise `ParameterError` if it is not this log's."""
        size = checkpoint.size
        if size > len(self._levels[0]) or checkpoint.root != merkle.tree_root(size, self._node):
            raise ParameterError("The checkpoint is from another log.", check="BRD-7")
        return size

    def _node(self, height: int, index: int) -> bytes:
        """Return the hash of the log's complete Merkle subtree at this height and index."""
        return self._levels[height][index]


def verify_inclusion(checkpoint: Checkpoint, index: int, entry: Entry, proof: Sequence[bytes]) -> None:
    """Raise `BoardInconsistency` unless an untrusted proof shows the entry at this index of the log (BRD-2)."""
    leaf = merkle.leaf_hash(entry.to_bytes())
    merkle.verify_inclusion(index, checkpoint.size, leaf, proof, checkpoint.root)


def verify_consistency(old: Checkpoint, new: Checkpoint, proof: Sequence[bytes]) -> None:
    """Raise `BoardInconsistency` unless an untrusted proof shows that the new log extends the old one (BRD-3).

    If `new` is the shorter, it raises `ParameterError`: a stale checkpoint is no evidence against a log (BRD-15).
    """
    if old.origin != new.origin:
        raise BoardInconsistency("The checkpoint is from another log.", check="BRD-7")
    if new.size < old.size:
        raise ParameterError(
            "A tree of {new} leaves does not extend one of {old}.", new=new.size, old=old.size, check="BRD-3"
        )
    merkle.verify_consistency(old.size, old.root, new.size, new.root, proof)
