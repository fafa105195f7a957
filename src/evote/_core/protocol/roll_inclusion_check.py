# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking the unit and weight that a service assigns to a voter against the sealed roll.

Spec: WGT-4
"""

from __future__ import annotations

from evote._core.crypto.merkle import leaf_hash, verify_inclusion
from evote._core.encoding.base64url import decode_base64url
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.sealed_manifest import Manifest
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
    # WGT-4. The service names a sealed unit, and an entry of its roll.
    if roll is None or not slot.voter:
        raise VerificationError(
            "The voting service does not prove that this unit and weight are the voter's; nothing was encrypted.",
            check="WGT-4",
            subject=slot.contest,
        )
    # WGT-4. That entry was sealed.
    if not _is_on_roll(election.manifest, roll, slot):
        raise VerificationError(
            "The voting service names a unit or weight that is not the voter's on the sealed roll. Nothing was "
            "encrypted; report it.",
            check="WGT-4",
            subject=slot.contest,
        )


def _is_on_roll(manifest: Manifest, roll: RollCommitment, slot: Slot) -> bool:
    """Tell whether an untrusted slot proves its entry on this roll; a malformed one does not."""
    # An entry has the key of a voting code exactly if the election has such codes.
    if bool(slot.key) != bool(manifest.issuer):
        return False
    try:
        # The entry names no contest, so the unit must be the one that this contest has for the voter's section.
        if manifest.unit_of(slot.contest, slot.section).id != slot.unit:
            return False
        path = [decode_base64url(node) for node in slot.roll_path]
        verify_inclusion(slot.place, roll.voters, leaf_hash(slot_entry(slot)), path, roll.root)
    except (*REFUSALS, OverflowError):
        return False
    return True
