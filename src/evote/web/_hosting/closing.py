# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaves the proposal of the closing, which publishes the last ballots, to the scheduler and its backups.

Spec: BAK-32
"""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from evote.errors import EvoteError
from evote.office.box.election_phase import Phase, phase_of
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.ballot_sealing_key import is_key_held
from evote.office.remote.exchange import Exchange
from evote.office.remote.seat import advance_lock
from evote.office.remote.stored_state import read_state
from evote.storage.election.spare_folder import configured_spare
from evote.web._hosting.backup.publication import between_backups
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import JobRun

_STEP = "propose-closing"


def may_close(folder: Path) -> bool:
    """Tell whether any process may take the closing's next step. The closing erases the key that a backup may need."""
    private, phase = folder / "private", phase_of(folder)
    if not configured_spare(private) or phase == Phase.CLOSED:
        return True
    return phase == Phase.CLOSING and not is_key_held(private)


def propose_closing(host: Host, run: JobRun, exchange: Exchange) -> None:
    """Propose the closing between two backups."""
    counter, hours = HighWaterMark(run.vote / "private"), exchange.office.election.timetable
    ballots = counter.read()

    def may_propose() -> bool:  # if a voter has finished during the first backup, the next run starts again
        return phase_of(run.vote) == Phase.OPEN and counter.read() == ballots

    is_retry = any(failure.step == _STEP for failure in read_state(run.vote).failures)
    cast_by = hours.closes if is_retry else min(host.clock(), hours.grace_ends)
    with between_backups(host, run, cast_by=cast_by), advance_lock(run.vote):
        exchange._advance_with(may_propose).run()  # noqa: SLF001 - only the scheduler may override `may_close`


def is_closing_due(folder: Path, exchange: Exchange) -> bool:
    """Tell whether only `may_close` keeps the closing from being proposed."""
    with suppress(EvoteError):  # `Exchange.advance` meets it too, and repairs or reports it
        if configured_spare(folder / "private") and phase_of(folder) == Phase.OPEN:
            is_time = exchange.office.clock() >= exchange.office.election.timetable.closes
            return is_time and exchange._advance_with(None).is_due(_STEP)  # noqa: SLF001 - as above
    return False
