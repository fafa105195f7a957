# SPDX-License-Identifier: GPL-3.0-or-later
"""The Merkle tree of RFC 6962: roots, inclusion proofs and consistency proofs.

Proofs are made by the recursive definitions and verified by the iterative algorithms of RFC 9162, so that the two sides
cannot share a bug.

Spec: BRD-1, BRD-2, BRD-3
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterable, Sequence
from typing import Final

from evote.errors import BoardInconsistency, ParameterError
from evote.phrases import Phrase

HASH_BYTES: Final = 32
EMPTY_ROOT: Final = hashlib.sha256().digest()
NodeSource = Callable[[int, int], bytes]
"""(height, index) -> hash of the complete subtree over leaves [index * 2^height, (index + 1) * 2^height)."""


def leaf_hash(entry: bytes) -> bytes:
    """Return the Merkle leaf hash of a log entry: SHA-256(0x00 || entry), 32 bytes.

    Spec: BRD-1
    """
    return hashlib.sha256(b"\x00" + entry).digest()


def node_hash(left: bytes, right: bytes) -> bytes:
    """Return the hash of an inner Merkle node: SHA-256(0x01 || left || right). The prefix keeps it from being a leaf.

    Spec: BRD-1
    """
    return hashlib.sha256(b"\x01" + left + right).digest()


def fold_level(hashes: Sequence[bytes]) -> list[bytes]:
    """Compute the next level of a Merkle tree by hashing neighbours in pairs; an unpaired last hash is dropped."""
    return [node_hash(hashes[i], hashes[i + 1]) for i in range(0, len(hashes) - 1, 2)]


def list_nodes(hashes: Sequence[bytes]) -> NodeSource:
    """Build a Merkle tree in memory from leaf hashes, and return the function that looks up its nodes."""
    levels = [list(hashes)]
    while len(levels[-1]) > 1:
        levels.append(fold_level(levels[-1]))
    return lambda height, index: levels[height][index]


def _subtree_hash(start: int, end: int, nodes: NodeSource) -> bytes:
    """Return the Merkle hash of the subtree over leaves [start, end).

    The range must not be empty, and `start` must be a multiple of its length rounded up to a power of two.
    """
    count = end - start
    if count & (count - 1) == 0:
        height = count.bit_length() - 1
        return nodes(height, start >> height)
    split = start + _left_subtree_size(count)
    return node_hash(_subtree_hash(start, split, nodes), _subtree_hash(split, end, nodes))


def _left_subtree_size(count: int) -> int:
    """Return the size of a Merkle tree's left subtree: the largest power of two below `count` (2 or more) leaves."""
    return 1 << ((count - 1).bit_length() - 1)


def tree_root(size: int, nodes: NodeSource) -> bytes:
    """Return the root hash of the Merkle tree over the first `size` leaves.

    Spec: BRD-1
    """
    return _subtree_hash(0, size, nodes) if size else EMPTY_ROOT


def root_of(hashes: Sequence[bytes]) -> bytes:
    """Return the Merkle root of a list of leaf hashes.

    Spec: BRD-1
    """
    return tree_root(len(hashes), list_nodes(hashes))


def root_of_entries(entries: Iterable[bytes]) -> bytes:
    """Return `root_of` the entries' leaf hashes, keeping one level of the tree at a time.

    Spec: BRD-1
    """
    level = list(map(leaf_hash, entries))
    while len(level) > 1:
        unpaired = level[-1:] if len(level) % 2 else []
        level = fold_level(level) + unpaired
    return level[0] if level else EMPTY_ROOT


def tree_inclusion(index: int, size: int, nodes: NodeSource) -> list[bytes]:
    """Return the Merkle proof that leaf `index` is in the tree of the first `size` leaves, lowest hash first.

    Raises:
        ParameterError: Not 0 <= index < size (BRD-2).

    Spec: BRD-2
    """
    if not 0 <= index < size:
        raise ParameterError(
            "There is no leaf {index} in a tree of {size}.", index=index, size=size, check="BRD-2"
        )
    proof: list[bytes] = []
    start, end = 0, size
    while end - start > 1:
        split = start + _left_subtree_size(end - start)
        if index < split:
            proof.append(_subtree_hash(split, end, nodes))
            end = split
        else:
            proof.append(_subtree_hash(start, split, nodes))
            start = split
    return proof[::-1]


def inclusion_proof(hashes: Sequence[bytes], index: int) -> list[bytes]:
    """Return the Merkle proof that leaf `index` is in the tree built from a list of leaf hashes.

    Raises:
        ParameterError: No such leaf (BRD-2).

    Spec: BRD-2
    """
    return tree_inclusion(index, len(hashes), list_nodes(hashes))


def tree_consistency(old: int, new: int, nodes: NodeSource) -> list[bytes]:
    """Return the Merkle proof that the tree of `new` leaves extends the tree of its first `old` leaves.

    Raises:
        ParameterError: Not 0 <= old <= new (BRD-3).

    Spec: BRD-3
    """
    if not 0 <= old <= new:
        raise ParameterError(
            "A tree of {new} leaves does not extend one of {old}.", new=new, old=old, check="BRD-3"
        )
    if old in (0, new):
        return []
    proof: list[bytes] = []
    start, end = 0, new
    whole = True  # the old tree is a complete subtree whose hash the verifier knows: its root
    while end != old:
        split = start + _left_subtree_size(end - start)
        if old <= split:
            proof.append(_subtree_hash(split, end, nodes))
            end = split
        else:
            proof.append(_subtree_hash(start, split, nodes))
            start = split
            whole = False
    if not whole:
        proof.append(_subtree_hash(start, end, nodes))
    return proof[::-1]


def consistency_proof(hashes: Sequence[bytes], old: int) -> list[bytes]:
    """Return the Merkle proof that the tree over a list of leaf hashes extends the tree of its first `old` leaves.

    Raises:
        ParameterError: `old` is out of range (BRD-3).

    Spec: BRD-3
    """
    return tree_consistency(old, len(hashes), list_nodes(hashes))


def _invalid_proof(check: str, what: Phrase) -> BoardInconsistency:
    return BoardInconsistency("The proof of {what} is invalid.", what=what, check=check)


def _check_hashes(check: str, what: Phrase, hashes: Sequence[bytes]) -> None:
    """Raise `BoardInconsistency` unless every hash of a Merkle proof is 32 bytes long."""
    if any(len(value) != HASH_BYTES for value in hashes):
        raise _invalid_proof(check, what)


def verify_inclusion(index: int, size: int, leaf: bytes, proof: Sequence[bytes], root: bytes) -> None:
    """Verify that a leaf is at `index` of the Merkle tree with `size` leaves and this root (RFC 9162, 2.1.3.2).

    Args:
        index: Counted from 0.
        leaf: Leaf hash, 32 bytes.
        proof: Untrusted hashes, bottom first.
        root: From a checkpoint.

    Raises:
        BoardInconsistency: The proof does not lead from the leaf to the root (BRD-2).

    Spec: BRD-2
    """
    _check_hashes("BRD-2", Phrase("inclusion"), (leaf, root, *proof))
    if not 0 <= index < size:
        raise _invalid_proof("BRD-2", Phrase("inclusion"))
    node = index
    last = size - 1
    result = leaf
    for step in proof:
        if last == 0:
            raise _invalid_proof("BRD-2", Phrase("inclusion"))
        if node & 1 or node == last:
            result = node_hash(step, result)
            # A last node without a right sibling moves up unchanged, so the proof has no hash for those levels.
            while not node & 1 and node:
                node >>= 1
                last >>= 1
        else:
            result = node_hash(result, step)
        node >>= 1
        last >>= 1
    if last != 0 or result != root:
        raise _invalid_proof("BRD-2", Phrase("inclusion"))


def verify_consistency(
    old_size: int, old_root: bytes, new_size: int, new_root: bytes, proof: Sequence[bytes]
) -> None:
    """Verify a Merkle proof that a log was only appended to between two root hashes (RFC 9162, 2.1.4.2).

    Roots are 32 bytes. The untrusted proof is empty if the old tree is empty or the sizes are equal.

    Raises:
        BoardInconsistency: The second tree does not continue the first one (BRD-3).

    Spec: BRD-3
    """
    _check_hashes("BRD-3", Phrase("growth"), (old_root, new_root, *proof))
    if not 0 <= old_size <= new_size:
        raise _invalid_proof("BRD-3", Phrase("growth"))
    if old_size in (0, new_size):
        expected = EMPTY_ROOT if old_size == 0 else new_root
        if proof or old_root != expected or (new_size == 0 and new_root != EMPTY_ROOT):
            raise _invalid_proof("BRD-3", Phrase("growth"))
        return
    steps = list(proof)
    # An old tree whose size is a power of two is a complete subtree, and the proof omits its known root.
    if old_size & (old_size - 1) == 0:
        steps.insert(0, old_root)
    if not steps or _roots_from_consistency_proof(old_size - 1, new_size - 1, steps) != (old_root, new_root):
        raise _invalid_proof("BRD-3", Phrase("growth"))


def _roots_from_consistency_proof(old: int, new: int, steps: Sequence[bytes]) -> tuple[bytes, bytes] | None:
    """Recompute the old and the new Merkle root from a consistency proof; None if its length is wrong.

    `old` and `new` are the indices of the two trees' last leaves.
    """
    # The proof starts at the largest complete subtree that ends with the old tree's last leaf.
    while old & 1:
        old >>= 1
        new >>= 1
    old_result = new_result = steps[0]
    for step in steps[1:]:
        if new == 0:
            return None
        if old & 1 or old == new:
            old_result = node_hash(step, old_result)
            new_result = node_hash(step, new_result)
            while not old & 1 and old:
                old >>= 1
                new >>= 1
        else:
            new_result = node_hash(new_result, step)
        old >>= 1
        new >>= 1
    return (old_result, new_result) if new == 0 else None
