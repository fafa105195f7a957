# SPDX-License-Identifier: GPL-3.0-or-later
"""The turnout as an organiser sees it, and what would follow if the vote closed now."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from evote._core.manifest.contest_quorum import voters_for_quorum
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.voter_anonymity_check import FEW
from evote.phrases import Phrase
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.screens.page_locale import translated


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


def contest_turnout(election: Manifest, voted: Mapping[str, int]) -> list[ContestTurnout]:
    """Return the turnout of each contest that has candidates."""
    titles = titles_of(election)
    return [
        ContestTurnout(
            contest,
            titles[contest.id],
            voted[contest.id],
            election.voters_of(contest.id),
            voters_for_quorum(election, contest.id),
        )
        for contest in election.contests
        if contest.has_candidates
    ]


def closing_warnings(election: Election, rows: Sequence[ContestTurnout]) -> list[str]:
    """Return what to know before closing early: a missed quorum, and a count too small to open or to keep secret."""
    concerned: dict[str, list[str]] = {}
    for row in rows:
        for warning in _warnings(election, row):
            concerned.setdefault(translated(warning), []).append(row.title)
    if len(rows) == 1:
        return list(concerned)
    return [f"{', '.join(titles)} – {warning}" for warning, titles in concerned.items()]


def _warnings(election: Election, row: ContestTurnout) -> Iterator[Phrase]:
    if row.needed and row.voted < row.needed:
        if election.paper:
            yield Phrase("The online votes alone do not reach the quorum. Paper votes will count too.")
        else:
            yield Phrase("The quorum is not reached. If you close now, nothing that requires it is decided.")
    minimum = election.counting.minimum
    if 0 < row.voted < minimum and not row.contest.accept_small:
        yield Phrase(
            "If you close now, there is no result: it takes {minimum} ballots to keep the votes secret.",
            minimum=minimum,
        )
    elif 0 < row.voted < max(minimum, FEW):
        yield Phrase("Very few people have voted. If you close now, the result may show how they voted.")
