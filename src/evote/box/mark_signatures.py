# SPDX-License-Identifier: GPL-3.0-or-later
"""With voting codes, no mark is set, and the vote does not close, without the voter's signature.

Spec: ELG-8, ELG-10
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from evote.box.roll_proofs import wrong_roll_error
from evote.box.shared_box_resources import BoxContext
from evote.encoding import decode_base64url
from evote.errors import NotEligible, StateError, verify_type
from evote.record.attendance import UnitTrees, is_mark_signed, roll_entry
from evote.record.ballot import Slot
from evote.record.issuer_note import current_key, stored_note
from evote.record.roll import voter_salt


def verify_cast_signature(context: BoxContext, voter: str, slot: Slot, signature: bytes) -> None:
    """Raise `NotEligible` unless a cast has the signature that the election asks for (ELG-8)."""
    if context.manifest.issuer and not slot.key:  # the register's fault, not the voter's
        raise wrong_roll_error(slot.unit)
    if not (slot.key or signature):
        return
    verify_type("signature", signature, bytes)
    salt, sealed = voter_salt(context.final_roll_salt, slot.contest, voter), decode_base64url(slot.key)
    entry = roll_entry(slot.unit, voter, slot.section, slot.weight, salt, sealed)
    note = stored_note(slot.letter)
    if not is_mark_signed(context.election.id, entry, note.key if note else sealed, signature):
        raise NotEligible(
            "This vote is not signed with the voting code of the voter's newest letter; it was not recorded.",
            check="ELG-8",
        )


def verify_marks_signed(context: BoxContext, trees: Mapping[str, UnitTrees]) -> None:
    """Raise `StateError` if a mark in the register lacks its signature, as after a change by hand (ELG-10)."""
    if mark := next(unsigned_marks(context, trees), None):
        raise StateError(
            "{unit}: a mark is not signed with the voter's voting code; the vote stays open until "
            "this is explained. If the register was damaged, see: evote attendance repair --help",
            unit=mark.unit,
            check="ELG-10",
            subject=mark.unit,
        )


@dataclass(frozen=True, slots=True)
class UnsignedMark:
    """A mark without a valid signature, with the roll's entry that `key` should have signed."""

    unit: str
    voter: str
    contest: str
    entry: bytes
    key: bytes


def unsigned_marks(context: BoxContext, trees: Mapping[str, UnitTrees]) -> Iterator[UnsignedMark]:
    """Yield the marks whose signature is missing or wrong; none without voting codes."""
    election = context.election
    for unit, tree in trees.items() if election.manifest.issuer else ():
        for line, entry in zip(tree.lines, tree.entries, strict=True):
            if not line.voted:
                continue
            letter = context.entitlement(line.voter, line.contest).slot.letter if line.number > 1 else ""
            key = current_key(election.manifest, line.voter, line.key, letter.encode())
            if not is_mark_signed(election.id, entry, key, line.signature):
                yield UnsignedMark(unit, line.voter, line.contest, entry, key)
