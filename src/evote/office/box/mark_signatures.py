# SPDX-License-Identifier: GPL-3.0-or-later
"""With voting codes, no mark is set, and the vote does not close, without the voter's signature.

Spec: ELG-8, ELG-10
"""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.record.ballot import Slot
from evote._core.record.roll_hashing import has_voted
from evote.board.mark_signatures import UnsignedMark, unsigned_among, verify_signed
from evote.errors import StateError
from evote.office.box.closing_marks import ClosingMarks
from evote.office.box.register_rows import RegisterRows, wrong_roll_error
from evote.office.box.shared_box_resources import BoxContext


def verify_cast_signature(context: BoxContext, voter: str, slot: Slot, signature: bytes) -> None:
    """Raise `NotEligible` unless a cast has the signature that the election asks for (ELG-8)."""
    if context.manifest.issuer and not slot.key:  # the register's fault, not the voter's
        raise wrong_roll_error(slot.unit)
    if slot.key or signature:
        verify_signed(context.election.id, context.final_roll_salt, voter, slot, signature)


def verify_marks_signed(context: BoxContext, read: ClosingMarks | None = None) -> None:
    """Raise `StateError` if a mark in the register lacks its signature, as after a change by hand (ELG-10).

    A closing passes what it has `read`, so that it commits to the very signatures that were checked.
    """
    unsigned = unsigned_among(context.election, read.voted, read.salt) if read else unsigned_marks(context)
    if mark := next(unsigned, None):
        raise StateError(
            "{unit}: a mark is not signed with the voter's voting code; the vote stays open until "
            "this is explained. If the register was damaged, see: evote attendance repair --help",
            unit=mark.unit,
            check="ELG-10",
            subject=mark.unit,
        )


def unsigned_marks(context: BoxContext) -> Iterator[UnsignedMark]:
    """Check the register's roll (ATT-3), and return the marks whose signature is missing or wrong."""
    register = RegisterRows(context)
    register.verified_hashes(marks=False)
    return unsigned_among(context.election, filter(has_voted, register.rows), register.salt)
