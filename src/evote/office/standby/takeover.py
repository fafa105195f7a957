# SPDX-License-Identifier: GPL-3.0-or-later
"""What each server checks in an open vote after a takeover.

Spec: SRV-24, SRV-25
"""

from __future__ import annotations

from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path
from typing import Final

from evote.storage.shared_folder import SharedFolder

_COUNT: Final = "SELECT (SELECT count(*) FROM sealed) + (SELECT count(*) FROM ballots)"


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
    from evote._core.record.log_entry import LogPhase
    from evote.office.box import locks
    from evote.office.box.election_phase import log_phase
    from evote.office.box.shared_box_resources import BoxContext
    from evote.office.box.store_consistency import verify_stores

    until = f"{datetime.fromtimestamp(resumed, UTC):%Y-%m-%dT%H:%M:%SZ}"
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        if log_phase(context.private) != LogPhase.ENDED:
            context.settle()
            verify_stores(context, during_casts=True)
            detail = f"Takeover {term}: service interrupted for up to about {seconds} s, until {until}."
            context.record_operation("integrity-checked", detail=detail, once=True)


def has_lost_ballots(directory: Path) -> bool:
    """Tell whether an open vote's box holds fewer ballots than this server saw in it. A standby may ask.

    Only the server that stored the ballots has counted them, and later ballots hide a loss; `LossWatch` sees more.

    Spec: SRV-25
    """
    from evote.office.box.rollback_detection import HighWaterMark

    folder = SharedFolder.find(directory)
    if not (folder and (most := HighWaterMark(directory / "private").read())):
        return False
    ballots = count_ballots(folder, directory, confirm_below=most)
    return ballots is not None and ballots < most


def count_ballots(folder: SharedFolder, directory: Path, *, confirm_below: int | None = None) -> int | None:
    """Count the ballots in an election's box, or return None if it has no box.

    A deposed primary still answers with old data. The active server's fence shuts it out. A standby gives
    `confirm_below`: a lower count is repeated after a commit, which that primary cannot finish.
    """
    from evote.office.box.stores.shared_locations import shared_schema
    from evote.storage.shared_connections import connect, database_errors, wait_for_standby

    if not (schema := shared_schema(directory / "private")):
        return None
    is_fenced = confirm_below is None
    with database_errors("box"), closing(connect(folder, "box", fenced=is_fenced, timeout=10)) as connection:
        connection.execute("SELECT set_config('search_path', %s, false)", (schema,))
        ((has_box,),) = connection.execute("SELECT to_regclass('sealed') IS NOT NULL")
        if not has_box:
            return None
        ((count,),) = connection.execute(_COUNT)
        if confirm_below and count < confirm_below:
            wait_for_standby(connection)
            ((count,),) = connection.execute(_COUNT)
    return int(count)
