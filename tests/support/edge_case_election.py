# SPDX-License-Identifier: GPL-3.0-or-later
"""An election whose ballots and results need explaining: a joint list, double candidacies, no candidates, motions."""

from __future__ import annotations

from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.candidate_checks import without_candidates
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.templates import (
    association,
    order,
    sample_key_policy,
    small_list_election,
    template_draft,
    works_council,
)
from evote.manifest import Draft, Option, Question, QuestionContest, Threshold
from evote.testing.demo.synthetic_voters import VotingPlan

TEXT = ("Le siège est transféré à Lyon.", "Les articles 2 et 7 sont modifiés <en conséquence>.")
_JOINT = {"affiliation": "Gamma", "unions": [Partner(name="Alpha", parts=70), Partner(name="Beta", parts=30)]}
_TWO_THIRDS = Threshold(numerator=2, denominator=3)


def _changed(contest, **first_list):
    question = contest.questions[0]
    first, *others = question.options
    return contest.with_question(question.replace(options=[first.replace(**first_list), *others]))


def _motion(name: str, title: str, answers: str, **rule: object) -> Question:
    options = [Option.make(id=one.lower(), name=one) for one in answers.split()]
    return Question.make(id=name, title=title, options=options, result=AnswerRule.make(**rule))


_FULL, _SUBSTITUTES = works_council(0, seats=2).contests
TWICE = _FULL.questions[0].options[0].candidates[0]
NEXT = _SUBSTITUTES.questions[0].options[0].candidates[1]
_MEETING = QuestionContest.make(
    id="assemblee",
    title="Assemblée générale",
    accept_small=True,
    questions=[
        _motion(
            "statuts", "Approuvez-vous les statuts ?", "Oui Non", majority=_TWO_THIRDS, quorum=_TWO_THIRDS
        ).replace(details=TEXT),
        _motion("budget", "Approuvez-vous le budget ?", "Oui Non Abstention"),
        _motion("accord", "Approuvez-vous l’accord ?", "Oui Non", majority=_TWO_THIRDS, of="registered"),
        association(0).contests[0].questions[2],
    ],
)
CONTESTS = (
    _changed(_FULL, **_JOINT),
    _changed(_SUBSTITUTES, candidates=[TWICE, NEXT]),
    without_candidates(_FULL.replace(id="cadres", college="Cadres")),
    _MEETING,
    _changed(small_list_election(0).contests[0], **_JOINT),
    *order(0).contests,
)


def _choices(voter: int) -> dict[str, str]:
    motions = f"statuts={'oui' if voter < 4 else 'non'} accord={'oui' if voter < 7 else 'non'}"
    budget = ("oui", "oui", "oui", "non")[voter] if voter < 4 else "abstention"
    return {
        "titulaires": f"listes=syndicat-{'a' if voter < 3 else 'b' if voter < 8 else 'c'}",
        "suppleants": f"listes=syndicat-{'a' if voter < 5 else 'b'}",
        "assemblee": f"{motions} budget={budget} comite={'faure' if voter < 6 else 'blank'}",
    } | ({} if voter else {"ordre": f"binomes={','.join(CONTESTS[-1].questions[0].ids[:2])}"})


CROWD = VotingPlan({f"v{voter}": _choices(voter) for voter in range(10)})


def draft(opens: int) -> Draft:
    return template_draft("Élections", "toy-512", opens, 1, CONTESTS, sample_key_policy())
