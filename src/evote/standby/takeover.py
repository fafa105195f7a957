# SPDX-License-Identifier: GPL-3.0-or-later
"""What each server checks in an open vote after a takeover.

Spec: SRV-24, SRV-25
"""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path


def record_takeover(directory: Path, term: int, seconds: int, resumed: int) -> None:
    """Compare log, register and box while voting goes on, and publish the outage in the log. Safe to repeat.

    Args:
        directory: The election folder, on the server that has taken over.
        term: The number of the new term.
        seconds: How long the service may have been interrupted.
        resumed: When it resumed, in POSIX seconds.

    Raises:
        StateError: Ballots were lost (BOX-4). Nothing is logged.

    Spec: SRV-24
    """
    from evote.box import locks
    from evote.box.election_phase import log_phase
    from evote.box.shared_box_resources import BoxContext
    from evote.box.store_consistency import verify_stores
    from evote.record.log_entry import LogPhase

    until = f"{datetime.fromtimestamp(resumed, UTC):%Y-%m-%dT%H:%M:%SZ}"
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        if log_phase(context.private) != LogPhase.ENDED:
            context.settle()
            verify_stores(context, during_casts=True)
            detail = f"Takeover {term}: service interrupted for up to about {seconds} s, until {until}."
            context.record_operation("integrity-checked", detail=detail, once=True)
