# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking the unit and weight that a service assigns to a voter against the sealed roll.

Spec: WGT-4
"""

from __future__ import annotations

from contextlib import suppress

from evote._core.crypto.merkle import leaf_hash, verify_inclusion
from evote._core.encoding.base64url import decode_base64url
from evote._core.record.attendance import roll_entry
from evote._core.record.ballot import Slot
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, VerificationError


def slot_entry(slot: Slot) -> bytes:
    """Return the entry of the roll that a slot claims (ATT-2)."""
    salt = decode_base64url(slot.salt)
    key = decode_base64url(slot.key)
    return roll_entry(slot.unit, slot.voter, slot.section, slot.weight, salt, key)


def verify_slot(election: PublicElection, slot: Slot) -> None:
    """Raise VerificationError unless a voter's counting unit and weight are proved to be those on the sealed roll.

    The slot that states them comes from the voting service, and is untrusted.

    This runs on the voter's device before encryption. The caller must pin the election by its id, and the contest
    and the voter with `Slot.from_answer`.

    Spec: WGT-4
    """
    roll = next((commitment for commitment in election.manifest.roll if commitment.unit == slot.unit), None)
    if roll is None or not slot.voter:
        raise VerificationError(
            "The voting service does not prove that this unit and weight are the voter's; nothing was encrypted.",
            check="WGT-4",
            subject=slot.contest,
        )
    with suppress(*REFUSALS, OverflowError):
        has_its_key = bool(slot.key) == bool(election.manifest.issuer)
        if has_its_key and election.manifest.unit_of(slot.contest, slot.section).id == slot.unit:
            path = [decode_base64url(node) for node in slot.roll_path]
            verify_inclusion(slot.place, roll.voters, leaf_hash(slot_entry(slot)), path, roll.root)
            return
    raise VerificationError(
        "The voting service names a unit or weight that is not the voter's on the sealed roll. Nothing was "
        "encrypted; report it.",
        check="WGT-4",
        subject=slot.contest,
    )
