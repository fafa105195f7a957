# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council that votes online, at a polling station and by post; it reaches its quorum only with all three."""

from __future__ import annotations

from typing import Final

from evote._core.manifest.ballot_options import Candidate, Option
from evote._core.manifest.draft import Draft
from evote._core.manifest.templates import sample_key_policy, template_draft, works_council
from evote._core.manifest.timetable import PaperVoting
from evote._core.record.paper import PaperContest, PaperQuestion
from evote.testing.demo.synthetic_voters import FIRST_VOTER, VotingPlan

_CONTEST: Final = "titulaires"
_ELECTORS: Final = 120
_ONLINE: Final = {"a": 24, "a:1": 2, "b": 13, "b:1": 2, "c": 9, "blank": 2}
PAPER_COUNT: Final = PaperContest.make(
    contest=_CONTEST,
    station=21,
    post=6,
    set_aside=2,
    envelopes=28,
    note="L’urne contenait une enveloppe de plus que le nombre d’émargements.",
    questions=[
        PaperQuestion.make(blank=1, void=2, votes=[6, 11, 8], struck=[[2, 0, 0, 0], [0] * 4, [0] * 4])
    ],
)


def paper_draft(opens: int, parameters: str) -> Draft:
    """Return an election for four seats, with three lists of four names."""
    council = works_council(opens)
    lists = [
        Option.make(
            id=letter.lower(),
            name=f"Liste {letter}",
            candidates=[
                Candidate.make(name=f"{letter}{rank}", age_rank=4 * index + rank) for rank in range(1, 5)
            ],
        )
        for index, letter in enumerate("ABC")
    ]
    members = council.contest(_CONTEST)
    contest = members.with_question(members.questions[0].replace(options=lists))
    draft = template_draft(
        council.title,
        parameters,
        opens,
        8,
        (contest,),
        sample_key_policy(),
        origin=council.origin,
        event=council.event,
    )
    start = draft.timetable.grace_ends
    return draft.replace(
        paper=PaperVoting.make(channels=["station", "post"], opens=start, ends=start + 8 * 3600)
    )


def plan_online_votes(draft: Draft) -> VotingPlan:
    """Return the electors, who include the candidates, and the choices of those who vote online."""
    electors = [str(FIRST_VOTER + number) for number in range(_ELECTORS)]
    choices = [{_CONTEST: choice} for choice, times in _ONLINE.items() for _ in range(times)]
    candidates = [
        person.name for option in draft.question(_CONTEST)[1].options for person in option.candidates
    ]
    return VotingPlan(
        dict(zip(electors, choices, strict=False)),
        dict.fromkeys(electors[len(choices) :], (_CONTEST,)),
        dict(zip(electors, candidates, strict=False)),
    )
