# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that checks the integrity of a vote in a database: before its opening, every hour, and at its closing.

Every minute in between, it tries the disk of an SQLite file, and counts an open vote's ballots. While they are in
doubt, it reads them all.

Spec: BBD-33, BOX-13, BAK-39
"""

from __future__ import annotations

import math
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final

from evote.board.api import context_of
from evote.board.endings import read_abandonment
from evote.board.integrity import check_integrity, may_be_damaged, update_cast_stop
from evote.errors import EvoteError
from evote.storage.sql_board.address import checked_address
from evote.web._hosting.integrity.examination import TIMEOUT_SECONDS
from evote.web._hosting.integrity.findings import finding_from_alert
from evote.web._hosting.integrity.problems import NOT_CHECKED, finding_problems
from evote.web._hosting.integrity.schedule import MARGIN_SECONDS, first_free_start
from evote.web._hosting.job_runner import RETRY_SECONDS
from evote.web._hosting.jobs.job import BaseJob, BusyError, Run
from evote.web._hosting.jobs.probe import PROBE_SECONDS
from evote.web._hosting.probes import disk_problems
from evote.web._hosting.served_election import CHECK_SECONDS
from evote.web.elections.database.board_election import BOX_ALERTS
from evote.web.elections.database.on_board import OnBoard

if TYPE_CHECKING:
    from evote.web.elections.database.jobs import DatabaseJobs

_CHECKED: Final = "checked"  # the row with the occasion and the time of the last check
_DISK: Final = "disk"  # the name under which its problems are saved
_STAGES: Final = ("open", "vote", "close")


class IntegrityJob(BaseJob[str]):
    """Its findings stand until the next check, or until the closing, which checks too."""

    name = "check"
    deadline = TIMEOUT_SECONDS
    failure = NOT_CHECKED

    def __init__(self, runner: DatabaseJobs) -> None:
        self._runner = runner

    def run(self, run: Run[str]) -> float:
        """Check the vote if that is due, and return when it next is."""
        try:
            stage = self._runner.stage(run.vote)
            if not (isinstance(stage, OnBoard) and _is_watched(stage)):
                run.report(())
                run.problems.report(run.vote, BOX_ALERTS, ())
                run.problems.report(run.vote, _DISK, ())
                return math.inf
            board = context_of(stage.board)
            state, due = board.tables.state(), self._next_check(run, stage)
            is_open = state.stage == "vote"
            # SQLite's log reuses old space, so a pass may succeed on a full disk.
            if stage.rows.database.is_sqlite:
                file = Path(checked_address(stage.votes.address).database or "")
                run.problems.report(run.vote, _DISK, disk_problems(file.parent))
            is_in_doubt = is_open and (state.is_interrupted or _reports_damage(run) or may_be_damaged(board))
        except EvoteError:  # the job `advance` reports it
            raise BusyError(self._runner.now() + RETRY_SECONDS) from None
        if due <= self._runner.now() or is_in_doubt:
            with self._runner.holding(run, stage):
                # The last holder may have made it.
                is_due = self._next_check(run, stage) <= self._runner.now()
                if is_due or (is_in_doubt and update_cast_stop(board) != _reports_damage(run)):
                    self._check(run, stage)
            due = self._next_check(run, stage)
        return min(due, self._runner.now() + PROBE_SECONDS) if is_open else due

    def _check(self, run: Run[str], stage: OnBoard) -> None:
        occasion, now = _occasion(stage), int(stage.votes.settings.clock())
        board = context_of(stage.board)
        alerts = check_integrity(board, now)
        run.report(finding_problems(map(finding_from_alert, alerts)))
        run.problems.report(run.vote, BOX_ALERTS, ())
        with stage.rows.locked(is_bookkeeping=True):
            stage.rows.plain[_CHECKED] = b"%s %d" % (occasion, now)
        if _reports_damage(run) != bool(board.tables.state().casts_stopped):
            update_cast_stop(board)

    def _next_check(self, run: Run[str], stage: OnBoard) -> float:
        board, now = context_of(stage.board), self._runner.now()
        occasion, _, time = stage.rows.plain.get(_CHECKED, b"").rpartition(b" ")
        if board.tables.state().stage != "vote":
            return math.inf if occasion == _occasion(stage) else now
        election = board.election
        since = election.timetable.opens
        with suppress(ValueError):  # there has been none
            since = max(since, int(time))
        clock_went_back = since > now + MARGIN_SECONDS
        # Its event is a step, which would make a publication or the closing start again.
        start = first_free_start(
            now if clock_went_back else max(now, since + CHECK_SECONDS),
            MARGIN_SECONDS,
            election.publication_times,
            election.timetable.closes,
            published_by=-math.inf if run.in_background else now,
        )
        return start or math.inf


def _reports_damage(run: Run[str]) -> bool:
    return any(problem.kind == "damaged" for problem in run.problems.of_job(run.vote, run.job).found)


def _is_watched(stage: OnBoard) -> bool:
    """Tell whether a vote is sealed, is this site's, and may yet be closed."""
    board = context_of(stage.board)
    state = board.tables.state()
    if state.stage not in _STAGES or state.is_cancel_only or board.tables.is_copy(state):
        return False
    return not read_abandonment(board, state)


def _occasion(stage: OnBoard) -> bytes:
    state = context_of(stage.board).tables.state()
    return f"{state.election.hex()} {state.stage}".encode()
