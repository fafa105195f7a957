# SPDX-License-Identifier: GPL-3.0-or-later
"""With voting codes, no mark is set, and the vote does not close, without the voter's signature.

Spec: ELG-8, ELG-10
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from evote._core.encoding.base64url import decode_base64url
from evote._core.record.attendance import is_mark_signed, roll_entry, units_by_section
from evote._core.record.ballot import Slot
from evote._core.record.issuer_note import current_key, stored_note
from evote._core.record.roll import voter_salt
from evote._core.record.roll_hashing import RollRow, has_voted
from evote._internal.progress import with_progress
from evote.errors import NotEligible, StateError, verify_type
from evote.office.box.closing_marks import ClosingMarks
from evote.office.box.register_rows import RegisterRows, wrong_roll_error
from evote.office.box.shared_box_resources import BoxContext
from evote.phrases import Phrase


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


def verify_marks_signed(context: BoxContext, read: ClosingMarks | None = None) -> None:
    """Raise `StateError` if a mark in the register lacks its signature, as after a change by hand (ELG-10).

    A closing passes what it has `read`, so that it commits to the very signatures that were checked.
    """
    unsigned = _unsigned_among(context, read.voted, read.salt) if read else unsigned_marks(context)
    if mark := next(unsigned, None):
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


def unsigned_marks(context: BoxContext) -> Iterator[UnsignedMark]:
    """Check the register's roll (ATT-3), and return the marks whose signature is missing or wrong."""
    register = RegisterRows(context)
    register.verified_hashes(marks=False)
    return _unsigned_among(context, filter(has_voted, register.rows), register.salt)


def _unsigned_among(context: BoxContext, voted: Iterable[RollRow], salt: bytes) -> Iterator[UnsignedMark]:
    election = context.election
    if not election.manifest.issuer:
        return
    unit_of = units_by_section(election.manifest)
    counted = with_progress(Phrase("Checking the voting codes"), voted)
    for contest, section, weight, voter, key_text, letter, _, signature in counted:
        unit, sealed = unit_of[contest, section], decode_base64url(key_text or "")
        entry = roll_entry(unit, voter, section, weight, voter_salt(salt, contest, voter), sealed)
        in_force = letter if letter and (note := stored_note(letter)) and note.number > 1 else ""
        key = current_key(election.manifest, voter, sealed, in_force.encode())
        if not is_mark_signed(election.id, entry, key, signature or b""):
            yield UnsignedMark(unit, voter, contest, entry, key)
