# SPDX-License-Identifier: GPL-3.0-or-later
"""Contests of every kind of ballot, and random answers to them."""

from __future__ import annotations

import random
from collections.abc import Mapping, Sequence
from itertools import count

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.result_rules import AnswerRule
from evote.ballot import Choice
from evote.manifest import (
    Candidate,
    CountsRule,
    JudgmentRule,
    MostVotesRule,
    Option,
    Question,
    QuestionContest,
    RankingRule,
    SeatsRule,
)


def options(names: Sequence[int]) -> list[Option]:
    """Return options o1, o2, ... with this many candidates each."""
    ranks = count(1)
    return [
        Option.make(
            id=f"o{number}",
            name=f"Option {number}",
            candidates=[
                Candidate.make(name=f"Name {number}.{place + 1}", age_rank=next(ranks))
                for place in range(size)
            ],
        )
        for number, size in enumerate(names, 1)
    ]


def question(names: Sequence[int], id: str = "q", **fields: object) -> Question:
    """Return a question with an option for each number of names; by default its votes are only counted."""
    rule = {
        "method": "highest-average",
        "tie_rule": ["most-votes", "oldest-candidate"],
        "incomplete": "second",
    }
    result = (
        SeatsRule.make(seats=max(names), struck="behind", **rule)
        if fields.get("strike")
        else CountsRule.make()
    )
    return Question.make(
        **{"id": id, "title": f"Question {id}", "options": options(names), "result": result, **fields}
    )


def named(*names: str, **rule: object) -> Question:
    """Return a question under the rule `answer` whose options o1, o2, ... have these names."""
    answers = [Option.make(id=f"o{number}", name=name) for number, name in enumerate(names, 1)]
    return question([0], options=answers, result=AnswerRule.make(**rule))


def ranking(size: int, id: str = "q", **rule: object) -> Question:
    """Return a ranking of the candidates o1, o2, ..., of whom o1 is the oldest and wins ties."""
    return question([1] * size, id, result=RankingRule.make(**{"tie_rule": ["oldest-candidate"], **rule}))


def judgment(size: int, id: str = "q", **rule: object) -> Question:
    """Return a majority judgment of such candidates."""
    usual = {"tie_rule": ["oldest-candidate"], "grades": ["Good", "Fair", "Poor"]}
    return question([1] * size, id, result=JudgmentRule.make(**usual | rule))


def contest(*questions: Question, id: str = "one") -> QuestionContest:
    return QuestionContest.make(id=id, title="Contest", questions=questions, accept_small=True)


KINDS = {
    "strike-outs": contest(question([12] * 5, strike=True)),
    "names": contest(
        question([1] * 9, most=5, result=MostVotesRule.make(seats=5, tie_rule=["oldest-candidate"]))
    ),
    "approval": contest(question([1] * 6, least=0, most=6)),
    "referendum": contest(
        *(question([0, 0], f"q{number}", result=AnswerRule.make()) for number in (1, 2, 3))
    ),
    "grades": contest(
        *(question([0] * 5, f"q{number}", result=CountsRule.make(grades=True)) for number in (1, 2, 3))
    ),
    "one-of-many": contest(question([0] * 150)),
    "ranking": contest(ranking(4)),
    "judgment": contest(judgment(3)),
}
"""Each is a contest with the id `one`."""


def random_answers(asked: AnyContest, source: random.Random) -> dict[str, object]:
    """Return lawful answers by question id, as the browser client takes them."""
    answers: dict[str, object] = {}
    for one in asked.questions:
        marked = source.sample(one.options, source.randint(one.least, one.most))
        if one.blank and source.random() < 0.15:
            answers[one.id] = "blank"
        elif one.preferential:
            some = source.sample(one.ids, source.randint(1, len(one.ids)))
            values = {option: source.choice(one.scale or range(1, len(one.ids) + 2)) for option in some}
            answers[one.id] = {"grades" if one.scale else "ranks": values}
        elif one.strike:
            places = range(1, len(marked[0].candidates) + 1)
            answers[one.id] = {
                "list": marked[0].id,
                "struck": source.sample(places, source.randrange(len(places))),
            }
        else:
            answers[one.id] = [option.id for option in marked]
    return answers


def choice_of(answers: Mapping[str, object]) -> Choice:
    """Return such answers as the library takes them."""

    def chosen(one):
        match one:
            case {"ranks": ranks}:
                return Choice.ranking(ranks)
            case {"grades": grades}:
                return Choice.grades(grades)
            case {"list": marked, "struck": struck}:
                return Choice.list(marked, struck=struck)
        return one

    return Choice.answers({name: chosen(one) for name, one in answers.items()})
