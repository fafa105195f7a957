# SPDX-License-Identifier: GPL-3.0-or-later
"""Inclusion proofs for a voter's entry on the sealed roll and their mark in the closing.

The Merkle trees are cached in files named after their roots, and everything read is checked against the root. The
cache needs no backup: missing or damaged trees are rebuilt from the register.

Spec: BOX-3, ATT-2, ATT-3
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import replace
from types import MappingProxyType
from typing import BinaryIO, Final, Self, TypeVar

from evote._core.crypto.merkle import (
    HASH_BYTES,
    root_of_entries,
)
from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.record import paths
from evote._core.record.attendance import UnitTrees, roll_entry, unit_trees
from evote._core.record.ballot import Slot
from evote._core.record.log_tiles import split_hashes
from evote._core.record.packed_tree import PackedTree, pack_tree
from evote._core.record.roll import voter_salt
from evote._core.record.signed_acts import Closing
from evote.board.roll_proofs import RollProof, changed_marks_error
from evote.errors import (
    BoardInconsistency,
    CouldNotCheck,
    EvoteError,
    WrongFile,
)
from evote.office.box.election_phase import Phase
from evote.office.box.register_rows import RegisterRows, wrong_roll_error
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.file_location_type import Location
from evote.storage.files import (
    entries_of,
    hold_lock,
    make_folder,
    open_plain,
    remove_file,
    storing,
    write_durably,
)

Found = TypeVar("Found")
_LOCK: Final = "trees.lock"
_ATTEMPTS: Final = 2
TREES: Final = "trees"


def prove_roll_entry(context: BoxContext, contest: str, voter: str) -> RollProof:
    """Return the inclusion proof of a voter's entry on the sealed roll. Show it only to that voter.

    Raises:
        NotEligible: Not on the roll of this contest (BOX-7).
        StateError: Not sealed (ACT-1), or the voter's entry differs from the sealed roll (ATT-3).

    Spec: ATT-2, BOX-3
    """
    return _prove_slot(context, context.entitlement(voter, contest).slot, voter)


def _prove_slot(context: BoxContext, slot: Slot, voter: str) -> RollProof:
    unit = context.manifest.unit_of(slot.contest, slot.section).id
    root = _sealed_roll(context, unit).root
    roll_salt = context.roll_salts.get(root) or context.register.roll_salt()
    salt = voter_salt(roll_salt, slot.contest, voter)
    entry = roll_entry(unit, voter, slot.section, slot.weight, salt, decode_base64url(slot.key))

    def read(tree: CachedTree) -> RollProof:
        place = tree.find(entry)
        return RollProof(place, salt, tree.prove(place, entry))

    proof = _read_tree(context, root, unit, read, wrong_roll_error(unit))
    context.roll_salts[root] = roll_salt  # only now is it known to be the one that the root commits to
    return proof


def slot_with_proof(context: BoxContext, slot: Slot, voter: str) -> Slot:
    """Add to a voter's slot (contest, counting unit, weight) the proof of their entry on the sealed roll (ATT-3).

    The proof is added only if weights are sealed. Show it only to that voter.

    Spec: WGT-4
    """
    if not context.manifest.seals_weights:
        return slot
    place, salt, path = _prove_slot(context, slot, voter)
    roll_path = tuple(map(encode_base64url, path))
    return replace(slot, voter=voter, salt=encode_base64url(salt), place=place, roll_path=roll_path)


def prove_mark(context: BoxContext, unit: str, place: int, mark: bytes) -> tuple[bytes, ...]:
    """Return the Merkle proof of a voter's attendance mark (voted or not) against the act that closed the vote.

    Raises `VerificationError` if that act disagrees (ATT-6).

    Spec: ATT-3, BOX-3
    """
    root = _mark_roots(context)[unit]
    return _read_tree(context, root, unit, lambda tree: tree.prove(place, mark), changed_marks_error(unit))


def cache_missing_trees(context: BoxContext, known: Mapping[bytes, bytes] = MappingProxyType({})) -> None:
    """Cache the Merkle trees that are missing: the roll's after sealing, the attendance marks' after closing.

    One process builds them, without blocking casts. `known` has the joined entries of trees just built, by root.

    Raises:
        StateError: Not sealed (ACT-1), or the register's roll is not the sealed one (ATT-3).
        VerificationError: The register's marks differ from the closing (ATT-6).

    Spec: BOX-3
    """
    election, private = context.election, context.private
    with hold_lock(private / _LOCK):
        marks = _mark_roots(context)  # read under the lock: the vote may just have closed
        missing = prune_cache(private, {*marks.values(), *(roll.root for roll in election.manifest.roll)})
        for root in missing & known.keys():
            cache_tree(private, root, split_hashes(known[root]))
            missing.remove(root)
        if not missing:
            return
        roots = {roll.unit: roll.root for roll in election.manifest.roll}
        for unit, hashes in RegisterRows(context).verified_hashes(marks=bool(marks)).items():
            if (root := roots[unit]) in missing:
                cache_tree(private, root, hashes.entries())
            if marks.get(unit) in missing:
                if root_of_entries(found := hashes.marks()) != marks[unit]:
                    raise changed_marks_error(unit)
                cache_tree(private, marks[unit], found)


def build_unit_trees(context: BoxContext) -> dict[str, UnitTrees]:
    """Build each counting unit's Merkle trees with the lines of the attendance list, for an export.

    Raises `StateError` if the roll is not the sealed one.

    Spec: ATT-2, ATT-3
    """
    register, manifest = context.register, context.manifest
    minutes, signatures = {}, {}
    for contest in manifest.contests:
        for found in register.attendance(contest.id):
            minutes[contest.id, found.voter] = found.minute
            if manifest.issuer:
                signatures[contest.id, found.voter] = found.signature
    trees = unit_trees(manifest, context.roll(manifest).lines(register.roll_salt(), minutes, signatures))
    for sealed in manifest.roll:
        if trees[sealed.unit].roll_root != sealed.root:
            raise wrong_roll_error(sealed.unit)
    return trees


def is_closed(context: BoxContext) -> bool:
    """Tell whether the vote is closed."""
    phase = context.phase
    return (
        context.record.has(paths.CLOSE)
        if phase == Phase.CANCELLED
        else phase in (Phase.CLOSED, Phase.TALLIED)
    )


def _read_tree(
    context: BoxContext, root: bytes, unit: str, read: Callable[[CachedTree], Found], refusal: EvoteError
) -> Found:
    """Apply `read` to a cached Merkle tree of roll entries or attendance marks, rebuilding it if missing or damaged.

    Raises `refusal` if the entry is absent.
    """
    size = _sealed_roll(context, unit).voters
    for _ in range(_ATTEMPTS):
        with CachedTree.open(context.private, root, size) as tree:
            if tree is not None:
                try:
                    return read(tree)
                except BoardInconsistency:
                    if tree.is_intact():
                        raise refusal from None
        # Under the lock, and read again: another reader may have rebuilt it since, and be about to open it.
        with hold_lock(context.private / _LOCK), CachedTree.open(context.private, root, size) as tree:
            if tree is not None and not tree.is_intact():
                tree.remove()
        cache_missing_trees(context)
    raise CouldNotCheck("The trees in private/{folder} keep changing after being written.", folder=TREES)


def _mark_roots(context: BoxContext) -> dict[str, bytes]:
    """Return the Merkle root of each counting unit's attendance marks; empty until the vote is closed."""
    if not is_closed(context):
        return {}
    return {marks.unit: marks.root for marks in context.record.read(paths.CLOSE, Closing).marks}


def _sealed_roll(context: BoxContext, unit: str) -> RollCommitment:
    return next(roll for roll in context.manifest.roll if roll.unit == unit)


class CachedTree(PackedTree):
    """A Merkle tree in an open cache file."""

    def __init__(self, path: Location, file: BinaryIO, root: bytes, size: int) -> None:
        super().__init__(self._read_file, size)
        self._path, self._file, self._root = path, file, root

    @classmethod
    @contextmanager
    def open(cls, private: Location, root: bytes, size: int) -> Iterator[Self | None]:
        """Open the cached Merkle tree with this root and size; yield None if it is not cached."""
        path = _path(private, root)
        try:
            file = open_plain(path)
        except WrongFile:
            yield None
            return
        with file:
            yield cls(path, file, root, size)

    def prove(self, place: int, entry: bytes) -> tuple[bytes, ...]:
        """Return the verified inclusion proof of the entry at an index."""
        return self.verified_path(place, entry, self._root)

    def is_intact(self) -> bool:
        """Read the whole cache file of a Merkle tree, and tell whether it matches the tree's root."""
        data = self._read_file(slice(0, (2 * self._size + 1) * HASH_BYTES))
        entries = split_hashes(data)[: self._size]
        is_whole = len(entries) == self._size and data == pack_tree(entries)
        return is_whole and self.root() == self._root

    def remove(self) -> None:
        """Remove the Merkle tree's cache file, so that the tree is rebuilt."""
        remove_file(self._path)

    def _read_file(self, part: slice) -> bytes:
        with storing(self._path):
            self._file.seek(part.start)
            return self._file.read(part.stop - part.start)


def cache_tree(private: Location, root: bytes, entries: Sequence[bytes]) -> None:
    """Write the cache file of a Merkle tree of 32-byte entries, readable only by its owner."""
    path = _path(private, root)
    with storing(path):
        make_folder(path.parent, mode=0o700)
    write_durably(path, pack_tree(entries), mode=0o600)


def prune_cache(private: Location, roots: Collection[bytes]) -> set[bytes]:
    """Remove all cached Merkle trees except those with these roots; return the roots that have no cached tree yet."""
    folder = private / TREES
    names = {entry.name for entry in entries_of(folder, leftovers=True) if entry.kind == "file"}
    for name in names - {root.hex() for root in roots}:
        remove_file(folder / name)
    return {root for root in roots if root.hex() not in names}


def _path(private: Location, root: bytes) -> Location:
    return private / TREES / root.hex()
