# SPDX-License-Identifier: GPL-3.0-or-later
"""The worked example of spec/paper.md, as a hosted toy election."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from evote import Choice, Draft, KeyPolicy
from evote._core.manifest.threshold import HALF
from evote.manifest import Option, PaperVoting, Question, QuestionContest, SeatsRule
from evote.record import PaperContest
from support.hosted import GRACE_ENDS, HostedElection, hosted_draft
from support.hosted_stages import HostedAt
from support.shared import built_once

PAPER = PaperVoting.make(channels=["station", "post"], opens=GRACE_ENDS + 3600, ends=GRACE_ENDS + 9 * 3600)
ONLINE = (
    *[Choice.list("a", struck=[1]), Choice.list("b", struck=[1]), Choice.blank()] * 2,
    *map(Choice.list, "a" * 24 + "b" * 13 + "c" * 9),
)
COUNT = PaperContest.make(
    contest="council",
    station=21,
    post=6,
    set_aside=2,
    envelopes=28,
    note="One envelope more than signatures.",
    questions=[{"blank": 1, "void": 2, "votes": [6, 11, 8], "struck": [[2, 0, 0, 0], [0] * 4, [0] * 4]}],
)
ONE_MORE = COUNT.replace(
    post=7, set_aside=1, envelopes=29, questions=[COUNT.questions[0].replace(votes=[6, 12, 8])]
)
"""`COUNT` once a postal vote for B is admitted."""
_STAGES = ("voting", "paper", "decryption", "minutes", "ended")


def paper_draft(policy: KeyPolicy | None = None, **fields: Any) -> Draft:
    """Return a works council with four seats, and three lists of four names."""
    lists = [
        Option.make(
            id=name.lower(),
            name=name,
            candidates=[{"name": f"{name}{place}", "age_rank": 4 * index + place} for place in range(1, 5)],
        )
        for index, name in enumerate("ABC")
    ]
    rule = SeatsRule.make(
        seats=4,
        method="highest-average",
        tie_rule=("most-votes", "oldest-candidate"),
        incomplete="second",
        quorum=HALF,
        struck="behind",
    )
    question = Question.make(id="lists", title="Council", options=lists, strike=True, result=rule)
    contest = QuestionContest.make(id="council", title="Council", questions=[question], accept_small=True)
    return hosted_draft(policy, **{"contests": [contest], "paper": PAPER, **fields})


def _built(factory: pytest.TempPathFactory, stage: str) -> HostedElection:
    def build(root: Path) -> None:
        if stage == "voting":
            draft = paper_draft()
            draft = draft.replace(counting=draft.counting.replace(minimum=2))
            hosted = HostedElection.create(root, draft, voters=120)
        else:
            hosted = _built(factory, _STAGES[_STAGES.index(stage) - 1]).copy_to(root)
        if stage == "decryption":
            hosted.at(PAPER.ends)
            hosted.exchange.enter_paper([COUNT])
        (root / "now").write_text(str(hosted.run_until(stage, votes=ONLINE).clock.now))

    root = built_once(factory, f"hosted-paper-{stage}", build)
    return HostedElection(root, float((root / "now").read_text()))


@pytest.fixture
def paper_at(tmp_path_factory: pytest.TempPathFactory) -> HostedAt:
    """Gives a new copy at a stage. In `paper`, the closing is proposed, and the station has yet to open."""
    return lambda stage: _built(tmp_path_factory, stage).copy_to(tmp_path_factory.mktemp("hosted"))
