# SPDX-License-Identifier: GPL-3.0-or-later
"""Inclusion proofs for a voter's entry on the sealed roll and their mark in the closing.

The cached trees need no backup: missing or damaged ones are rebuilt from the register.

Spec: BOX-3, ATT-2, ATT-3
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Final, NamedTuple, TypeVar

from evote.box.context import Premises
from evote.box.merkle_cache import TREES, KeptTree, keep_only, keep_tree
from evote.box.phase import Phase
from evote.encoding import encode_base64url
from evote.errors import (
    BoardInconsistency,
    CouldNotCheck,
    EvoteError,
    StateError,
    VerificationError,
)
from evote.manifest import RollCommitment
from evote.record import layout
from evote.record.acts import Closing
from evote.record.attendance import UnitTrees, roll_entry, unit_trees
from evote.record.ballot import Slot
from evote.record.roll import voter_salt
from evote.storage.files import hold_lock

Found = TypeVar("Found")
_LOCK: Final = "trees.lock"
_ATTEMPTS: Final = 2


class RollPlace(NamedTuple):
    """A voter's index, 32-byte salt and inclusion proof on their unit's sealed roll; private to that voter."""

    place: int
    salt: bytes
    path: tuple[bytes, ...]


def roll_place(premises: Premises, contest: str, voter: str) -> RollPlace:
    """Return an authenticated voter's position on the roll, checked against the seal. Show it only to them.

    Raises:
        NotEligible: Not on the roll of this contest (BOX-7).
        StateError: Not sealed (ACT-1), or the voter's entry differs from the sealed roll (ATT-3).

    Spec: ATT-2, BOX-3
    """
    slot = premises.entitlement(voter, contest).slot
    unit = premises.manifest.unit_of(contest, slot.section).id
    salt = voter_salt(premises.register.roll_salt(), contest, voter)
    entry = roll_entry(unit, voter, slot.section, slot.weight, salt)

    def read(tree: KeptTree) -> RollPlace:
        place = tree.find(entry)
        return RollPlace(place, salt, tree.prove(place, entry))

    return _read(premises, _sealed_roll(premises, unit).root, unit, read, _other_roll(unit))


def shown_slot(premises: Premises, slot: Slot, voter: str) -> Slot:
    """Add an authenticated voter's `roll_place` (ATT-3) to their slot if weights are sealed. Show it only to them.

    Spec: WGT-4
    """
    if not premises.manifest.seals_weights:
        return slot
    place, salt, path = roll_place(premises, slot.contest, voter)
    return replace(
        slot,
        voter=voter,
        salt=encode_base64url(salt),
        place=place,
        roll_path=tuple(map(encode_base64url, path)),
    )


def mark_path(premises: Premises, unit: str, place: int, mark: bytes) -> tuple[bytes, ...]:
    """Return the inclusion proof of a voter's mark; raise `VerificationError` if the closing disagrees (ATT-6).

    Spec: ATT-3, BOX-3
    """
    return _read(premises, _marks(premises)[unit], unit, lambda tree: tree.prove(place, mark), _changed(unit))


def keep_trees(premises: Premises) -> None:
    """Write the missing trees: the roll's after sealing, the marks' after closing.

    One process builds them, without blocking casts.

    Raises:
        StateError: Not sealed (ACT-1), or the register's roll is not the sealed one (ATT-3).
        VerificationError: The register's marks differ from the closing (ATT-6).

    Spec: BOX-3
    """
    election, private = premises.election, premises.private
    with hold_lock(private / _LOCK):
        marks = _marks(premises)  # read under the lock: the vote may just have closed
        missing = keep_only(private, {*marks.values(), *(one.root for one in election.manifest.roll)})
        for unit, trees in sealed_trees(premises).items() if missing else ():
            if trees.roll_root in missing:
                keep_tree(private, trees.roll_root, trees.entries)
            if marks.get(unit) in missing:
                if trees.attendance_root(election.id) != marks[unit]:
                    raise _changed(unit)
                keep_tree(private, marks[unit], trees.marks(election.id))


def sealed_trees(premises: Premises) -> dict[str, UnitTrees]:
    """Build each unit's trees with the current marks; raise `StateError` if the roll is not the sealed one.

    Spec: ATT-2, ATT-3
    """
    register, manifest = premises.register, premises.manifest
    minutes = {
        (one.id, found.voter): found.minute
        for one in manifest.contests
        for found in register.attendance(one.id)
    }
    trees = unit_trees(manifest, premises.roll(manifest).lines(register.roll_salt(), minutes))
    for sealed in manifest.roll:
        if trees[sealed.unit].roll_root != sealed.root:
            raise _other_roll(sealed.unit)
    return trees


def is_closed(premises: Premises) -> bool:
    """Tell whether the vote is closed."""
    return premises.phase in (Phase.CLOSED, Phase.TALLIED)


def _read(
    premises: Premises, root: bytes, unit: str, read: Callable[[KeptTree], Found], refusal: EvoteError
) -> Found:
    """Read from a tree, rebuilding it if it is missing or damaged; raise `refusal` if it lacks the entry."""
    size = _sealed_roll(premises, unit).voters
    for _ in range(_ATTEMPTS):
        with KeptTree.open(premises.private, root, size) as tree:
            if tree is not None:
                try:
                    return read(tree)
                except BoardInconsistency:
                    if tree.is_whole():
                        raise refusal from None
                    tree.remove()
        keep_trees(premises)
    raise CouldNotCheck("The trees in private/{folder} keep changing after being written.", folder=TREES)


def _marks(premises: Premises) -> dict[str, bytes]:
    """Return the root of each unit's marks; nothing before the closing."""
    if not is_closed(premises):
        return {}
    return {one.unit: one.root for one in premises.record.read(layout.CLOSE, Closing).marks}


def _sealed_roll(premises: Premises, unit: str) -> RollCommitment:
    return next(one for one in premises.manifest.roll if one.unit == unit)


def _other_roll(unit: str) -> StateError:
    return StateError(
        "The register's roll is not the sealed one: was a backup restored, or the register changed?",
        check="ATT-3",
        subject=unit,
    )


def _changed(unit: str) -> VerificationError:
    return VerificationError("The closing does not confirm this voter's status.", check="ATT-6", subject=unit)
