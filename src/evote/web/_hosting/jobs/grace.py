# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that connects the voters who are signed in at the closing time, so that they can cast all their ballots.

Each page does that for its own voter. But the closing may be brought forward after their last page, even by a
command, which has no `before_closing`.

Spec: BOX-8
"""

from __future__ import annotations

import math
from collections.abc import Mapping
from weakref import WeakKeyDictionary

from evote.office.box.election_phase import Phase
from evote.office.box.service import BallotBox
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.screens.voter_contests import is_closing_near
from evote.web._hosting.served_election import ServedElection


def connect_voters(box: BallotBox, signed_in_at: Mapping[str, float]) -> None:
    """Connect the voters whose sessions span the closing time. It is also each host's `before_closing`."""
    for voter in sorted(signed_in_at):  # the order of the writes must not be that of the sign-ins
        box.connect(voter, signed_in_at=signed_in_at[voter])


class GraceJob(Job):
    """Connects a vote's signed-in voters when its closing comes near, and again once that has passed."""

    name = "grace"

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self._done = WeakKeyDictionary[ServedElection, tuple[Phase, int]]()

    def run(self, run: JobRun) -> float:
        """Connect whoever is due, and only then have the host erase the sessions that have ended."""
        now, is_over = self.host.clock(), False
        try:
            served = self.host.served(run.vote)
            if not served or served.is_finished or served.is_purged:
                is_over = True
                return math.inf
            closes = served.public.timetable.closes
            self._connect(served)
        finally:
            next_end = self.host.erase_sessions(run.vote, ended_by=math.inf if is_over else now)
        times = (closes - self.host.session_seconds + 1, closes)
        return min([next_end, *(time for time in times if time > now)])

    def _connect(self, served: ServedElection) -> None:
        amendments = len(served.public.amendments)  # one may move the closing, or resume a contest
        if not is_closing_near(served, self.host.session_seconds):
            return
        phase = served.phase
        if phase in (Phase.OPEN, Phase.GRACE) and self._done.get(served) != (phase, amendments):
            connect_voters(served.box, self.host.signed_in_at_closing(served))
            self._done[served] = phase, amendments
