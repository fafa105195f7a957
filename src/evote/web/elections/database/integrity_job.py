# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that checks the integrity of a vote in a database: before its opening, every hour, and at its closing.

Spec: BBD-33, BOX-13
"""

from __future__ import annotations

import math
from contextlib import suppress
from typing import TYPE_CHECKING, Final

from evote.board.api import context_of
from evote.board.endings import read_abandonment
from evote.board.integrity import check_integrity
from evote.errors import EvoteError
from evote.web._hosting.integrity.examination import TIMEOUT_SECONDS
from evote.web._hosting.integrity.findings import finding_from_alert
from evote.web._hosting.integrity.problems import NOT_CHECKED, finding_problems
from evote.web._hosting.integrity.schedule import MARGIN_SECONDS, first_free_start
from evote.web._hosting.job_runner import RETRY_SECONDS
from evote.web._hosting.jobs.job import BaseJob, BusyError, Run
from evote.web._hosting.served_election import CHECK_SECONDS
from evote.web.elections.database.on_board import BOX_ALERTS, OnBoard

if TYPE_CHECKING:
    from evote.web.elections.database.jobs import DatabaseJobs

_CHECKED: Final = "checked"  # the row with the occasion and the time of the last check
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
                return math.inf
            due = self._next_check(run, stage)
        except EvoteError:  # the job `advance` reports it
            raise BusyError(self._runner.now() + RETRY_SECONDS) from None
        if due <= self._runner.now():
            with self._runner.holding(run, stage):
                if self._next_check(run, stage) <= self._runner.now():  # the last holder may have made it
                    self._check(run, stage)
            due = self._next_check(run, stage)
        return due

    def _check(self, run: Run[str], stage: OnBoard) -> None:
        occasion, now = _occasion(stage), int(stage.votes.settings.clock())
        alerts = check_integrity(context_of(stage.board), now)
        run.report(finding_problems(map(finding_from_alert, alerts)))
        run.problems.report(run.vote, BOX_ALERTS, ())
        with stage.rows.locked(is_bookkeeping=True):
            stage.rows.plain[_CHECKED] = b"%s %d" % (occasion, now)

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
