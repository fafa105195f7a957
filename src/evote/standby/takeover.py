# SPDX-License-Identifier: GPL-3.0-or-later
"""What each server checks in an open vote after a takeover.

Spec: SRV-24, SRV-25
"""

from __future__ import annotations

from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path

from evote.storage.shared_folder import SharedFolder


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


def has_lost_ballots(directory: Path) -> bool:
    """Tell whether an open vote's box holds fewer ballots than this server saw in it. A standby may ask.

    Only the server that stored the ballots has counted them, and later ballots hide a loss.

    Spec: SRV-25
    """
    from evote.box.rollback_detection import HighWaterMark
    from evote.box.stores.shared_locations import shared_schema

    folder, private = SharedFolder.find(directory), directory / "private"
    if not (folder and (schema := shared_schema(private)) and (most := HighWaterMark(private).read())):
        return False
    from evote.storage.shared_connections import connect, database_errors

    with database_errors("box"), closing(connect(folder, "box", fenced=False)) as connection:
        connection.execute("SELECT set_config('search_path', %s, false)", (schema,))
        ((count,),) = connection.execute(
            "SELECT (SELECT count(*) FROM sealed) + (SELECT count(*) FROM ballots)"
        )
    return bool(count < most)
