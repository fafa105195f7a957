# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether unit and weight that a service names are the voter's own, by their entry on the sealed roll.

Spec: WGT-4
"""

from __future__ import annotations

from contextlib import suppress

from evote.crypto.merkle import leaf_hash, verify_inclusion
from evote.encoding import decode_base64url
from evote.errors import REFUSALS, VerificationError
from evote.record.attendance import roll_entry
from evote.record.ballot import Slot
from evote.record.election import PublicElection


def verify_place(election: PublicElection, slot: Slot) -> None:
    """Check on the voter's device that a slot is an entry of the sealed roll; nothing is encrypted before.

    The caller must check that `slot.voter` is the person voting.

    Args:
        election: Pinned by its id.
        slot: Untrusted, as the service answered.

    Raises:
        VerificationError: It is not, or the service does not show it (WGT-4).

    Spec: WGT-4
    """
    roll = next((one for one in election.manifest.roll if one.unit == slot.unit), None)
    if roll is None or not slot.voter:
        raise VerificationError(
            "The voting service does not prove that this unit and weight are the voter's; nothing was encrypted.",
            check="WGT-4",
            subject=slot.contest,
        )
    with suppress(*REFUSALS, OverflowError):
        if election.manifest.unit_of(slot.contest, slot.section).id == slot.unit:
            entry = roll_entry(slot.unit, slot.voter, slot.section, slot.weight, decode_base64url(slot.salt))
            path = [decode_base64url(one) for one in slot.roll_path]
            verify_inclusion(slot.place, roll.voters, leaf_hash(entry), path, roll.root)
            return
    raise VerificationError(
        "The voting service names a unit or weight that is not the voter's on the sealed roll. Nothing was "
        "encrypted; report it.",
        check="WGT-4",
        subject=slot.contest,
    )
