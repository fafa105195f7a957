# SPDX-License-Identifier: GPL-3.0-or-later
"""Small votes with a polling station, for either engine."""

from __future__ import annotations

from typing import Any

from evote import Draft, KeyPolicy
from evote.manifest import Contest
from evote.record import PaperContest, PaperQuestion
from support.hosted import hosted_draft
from support.paper import PAPER


def station_draft(policy: KeyPolicy | None = None, **fields: Any) -> Draft:
    """Return a draft in which the lists A, B and C compete for one seat. It warns of fewer than three envelopes."""
    contest = Contest.of_lists("Council", {name: [f"{name}1"] for name in "ABC"}, seats=1)
    draft = hosted_draft(
        policy, **{"contests": [contest.replace(accept_small=True)], "paper": PAPER, **fields}
    )
    return draft.replace(counting=draft.counting.replace(minimum=5 if draft.mode == "REAL" else 3))


def sheet(*votes: int) -> list[PaperContest]:
    """Return the count of a station at which those lists have these votes."""
    figures = [PaperQuestion.make(votes=votes)]
    return [PaperContest.make(contest="council", station=sum(votes), envelopes=sum(votes), questions=figures)]
