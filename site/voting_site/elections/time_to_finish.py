# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects the voters who are signed in at the closing time, so that they can cast all their ballots afterwards.

Each page does that for its own voter. But the closing may be brought forward after their last page, even by another
process, so the sessions are read as well. They are in the database, and every step can be repeated by any worker.

Spec: BOX-8
"""

from __future__ import annotations

from pathlib import Path
from typing import Final
from weakref import WeakKeyDictionary

from django.conf import settings
from django.db import connection

from evote import BallotBox
from evote.box import Phase
from evote.web._hosting.screens.voter_contests import is_closing_near
from voting_site.accounts.signed_in_voters import signed_in_voters
from voting_site.elections.registry import SiteElection, log_failure, unfinished_elections
from voting_site.votes import using_vote, vote_of

WATCH_SECONDS: Final = 2


def connect_signed_in_voters(folder: Path, box: BallotBox) -> None:
    """Connect every voter of an election whose session spans its closing time."""
    if (vote := vote_of(folder)) is None:
        return
    try:
        with using_vote(vote):
            voters = signed_in_voters(until=box.public.timetable.closes)
    finally:
        connection.close()  # a background thread must give it back to the small pool
    for voter in sorted(voters):  # the order of the writes must not be that of the sign-ins
        box.connect(voter, signed_in_at=voters[voter])


class ClosingWatch:
    """Connects each election's signed-in voters when its closing comes near, and again once that has passed."""

    def __init__(self) -> None:
        self._done = WeakKeyDictionary[SiteElection, tuple[Phase, int]]()

    def look(self) -> None:
        """Do what is due in every election, including those that are run with commands."""
        for served in unfinished_elections():
            try:
                self._look_at(served)
            except Exception as error:  # noqa: BLE001 - it is tried again, and the other elections go on
                log_failure(served.vote, error)

    def _look_at(self, served: SiteElection) -> None:
        public = served.public
        if not is_closing_near(served, settings.SESSION_COOKIE_AGE):
            return
        phase = served.phase
        state = phase, len(public.amendments)  # an amendment may move the closing, or resume a contest
        if phase in (Phase.OPEN, Phase.GRACE) and self._done.get(served) != state:
            connect_signed_in_voters(served.folder, served.box)
            self._done[served] = state
