# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that a dealt key still matches the bureau in the manifest.

Spec: KEY-8
"""

from __future__ import annotations

from evote.errors import VerificationError
from evote.manifest import Election
from evote.phrases import Phrase
from evote.protocol.keys import verify_made_for
from evote.record.keys import KeyRecord
from evote.storage.location import Location


def changed_holders(keys: KeyRecord, plan: Election) -> Phrase | None:
    """Return why a key no longer fits this election, or None if it still does."""
    before = {(one.id, one.name, one.role) for one in keys.trustees}
    now = {(one.id, one.name, one.role) for _, one in plan.policy.members}
    if before != now:
        gone, new = (
            ", ".join(sorted(name for _, name, _ in some)) or "–" for some in (before - now, now - before)
        )
        return Phrase(
            "The trustees have changed since the key was dealt (before: {gone}; now: {new}).",
            gone=gone,
            new=new,
        )
    try:
        verify_made_for(keys, plan)
    except VerificationError as error:
        return error.phrase
    return None


def verify_same_holders(directory: Location, keys: KeyRecord, plan: Election) -> None:
    """Raise `VerificationError` if a key of this mode was dealt for other trustees (KEY-8)."""
    if keys.mode == plan.mode and (change := changed_holders(keys, plan)):
        raise VerificationError(
            "{change} Restore manifest.json, or deal a new key: evote ceremony deal {directory} --out SHARES --again",
            change=change,
            directory=directory,
            check="KEY-8",
        )
