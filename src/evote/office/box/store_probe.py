# SPDX-License-Identifier: GPL-3.0-or-later
"""Quick tests of a ballot box's stores, for a host that watches them between integrity checks."""

from __future__ import annotations

from collections import Counter

from evote._core.record.log_entry import LogPhase
from evote.office.box.election_phase import log_phase
from evote.office.box.scheduled_ballot_publishing import due_publication_time
from evote.office.box.service import BallotBox


def probe_stores(box: BallotBox, *, count: bool) -> None:
    """Read both stores, and raise `CouldNotCheck` if one does not answer. This raises no alert.

    With `count`, raise `StateError` if an open vote has fewer marks or ballots than it once had.

    Spec: BOX-4
    """
    context = box._context  # noqa: SLF001 - part of the box, but kept out of its public methods
    context.ballots.store.state()
    context.register.rights("-")
    if count and log_phase(context.private) == LogPhase.VOTING:
        context.high_water.verify(context.register.confirmed)
        context.high_water.verify(context.ballots.store.count)


def due_publication(box: BallotBox) -> int | None:
    """Return the time whose ballots `BallotBox.publish` would publish now, if any."""
    return due_publication_time(box._context)  # noqa: SLF001 - as above


def waiting_ballots(box: BallotBox) -> Counter[int]:
    """Count the accepted ballots that are not yet published, by their publication time.

    Spec: BOX-9
    """
    store = box._context.ballots.store  # noqa: SLF001 - as above
    return Counter(head.slot for head in store.sealed_heads())
