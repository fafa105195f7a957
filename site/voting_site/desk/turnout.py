# SPDX-License-Identifier: GPL-3.0-or-later
"""The turnout of a vote that is not counted yet, and what would follow if it closed now."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from django.utils.translation import gettext as _

from evote._core.manifest.contest_quorum import voters_for_quorum
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.voter_anonymity_check import FEW
from evote.box import BallotBox
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import titles_of


@dataclass(frozen=True)
class ContestTurnout:
    """A contest's turnout in people, never in votes: a sum of weights can tell who has voted.

    Attributes:
        needed: How many must vote to reach the quorum; None unless a number of people settles it.
    """

    contest: AnyContest
    title: str
    voted: int
    registered: int
    needed: int | None


def turnout(desk_election: DeskElection) -> list[ContestTurnout]:
    """Return the turnout of each contest that has candidates."""
    if desk_election.is_purged:
        return []
    with BallotBox.open(desk_election.folder) as box:
        voted, manifest = box.turnout(), box.public.manifest
    titles = titles_of(manifest)
    return [
        ContestTurnout(
            contest,
            titles[contest.id],
            voted[contest.id],
            manifest.voters_of(contest.id),
            voters_for_quorum(manifest, contest.id),
        )
        for contest in manifest.contests
        if contest.has_candidates
    ]


def closing_warnings(election: Election, rows: Sequence[ContestTurnout]) -> list[str]:
    """Return what to know before closing early: a missed quorum, and a count too small to open or to keep secret."""
    minimum = election.counting.minimum
    concerned: dict[str, list[str]] = {}
    for row in rows:
        warnings = []
        if row.needed and row.voted < row.needed:
            if election.paper:
                warnings.append(
                    _("The online votes alone do not reach the quorum. Paper votes will count too.")
                )
            else:
                warnings.append(
                    _("The quorum is not reached. If you close now, nothing that requires it is decided.")
                )
        if 0 < row.voted < minimum and not row.contest.accept_small:
            text = _(
                "If you close now, there is no result: it takes %(minimum)s ballots to keep the votes secret."
            )
            warnings.append(text % {"minimum": minimum})
        elif 0 < row.voted < max(minimum, FEW):
            warnings.append(
                _("Very few people have voted. If you close now, the result may show how they voted.")
            )
        for warning in warnings:
            concerned.setdefault(warning, []).append(row.title)
    if len(rows) == 1:
        return list(concerned)
    return [f"{', '.join(titles)} – {warning}" for warning, titles in concerned.items()]
