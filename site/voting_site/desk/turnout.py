# SPDX-License-Identifier: GPL-3.0-or-later
"""The turnout of a vote that is not counted yet."""

from __future__ import annotations

from evote.box import BallotBox
from evote.web._hosting.contest_turnout import ContestTurnout, contest_turnout
from voting_site.desk.election_folders import DeskElection


def turnout(desk_election: DeskElection) -> list[ContestTurnout]:
    """Return the turnout of each contest that has candidates."""
    if desk_election.is_purged:
        return []
    with BallotBox.open(desk_election.folder) as box:
        return contest_turnout(box.public.manifest, box.turnout())
