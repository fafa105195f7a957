# SPDX-License-Identifier: GPL-3.0-or-later
"""An election with every kind of question, and what its voters choose."""

from __future__ import annotations

from evote._core.manifest.contests import QuestionContest
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy, template_draft
from evote.manifest import Draft, MostVotesRule, Option, Question
from evote.testing.demo.synthetic_voters import VotingPlan

MARKUP = "<img src=x> & %(chosen)s"
DRAFTS = [kind(0) for kind in QUESTION_TEMPLATES.values()]
OWN = QuestionContest.make(
    id="delegues",
    title="Délégués",
    accept_small=True,
    questions=[
        Question.make(
            id="hidden",  # also a property of forms
            title="Qui ira au congrès ?",
            options=[Option.make(id=one, name=MARKUP if one == "a" else one.upper()) for one in "abcd"],
            least=2,
            most=3,
            blank=False,
            result=MostVotesRule.make(seats=2),
        )
    ],
)
WITHHELD = OWN.replace(id="secret", title="Trop peu de votants", accept_small=False)
CONTESTS = {one.id: one for one in (*(each for draft in DRAFTS for each in draft.contests), OWN)}
NAMES, PAIRS = CONTESTS["conseil"].questions[0], CONTESTS["ordre"].questions[0]
COMMITTEE = CONTESTS["assemblee"].questions[2]
LIST_B = [one.name for one in CONTESTS["titulaires"].questions[0].options[1].candidates]
MEETING = "comptes=oui statuts=non comite={} courts=bien vestiaires=passable ecole=blank"
CHOSEN = {
    "titulaires": "listes=syndicat-b:1,3",
    "suppleants": "listes=blank",
    "conseil": f"membres={','.join(NAMES.ids[1:4])}",
    "ordre": f"binomes={PAIRS.ids[6]}",
    "referendum": "horaires=oui teletravail=non mutuelle=blank",
    "assemblee": MEETING.format("blank"),
    "delegues": "hidden=a,c",
}
"""What the one voter chooses who is not of the crowd."""
OTHERS = {"titulaires": "listes=syndicat-b", "assemblee": MEETING.format(",".join(COMMITTEE.ids[1:]))}
CROWD = VotingPlan(
    {f"v{number}": OTHERS | {"secret": "hidden=a,b"} for number in range(3)},
    absent={f"w{number}": ["secret"] for number in range(3)},
)


def draft(opens: int) -> Draft:
    contests = (*CONTESTS.values(), WITHHELD)
    return template_draft("Tous les votes", "toy-512", opens, 1, contests, sample_key_policy())
