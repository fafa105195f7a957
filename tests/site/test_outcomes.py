# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures and the order in which the page of results shows a question."""

from __future__ import annotations

from fractions import Fraction
from types import SimpleNamespace

import pytest

from support.every_kind import CONTESTS, OWN
from voting_site.asking import Asked
from voting_site.pages.outcomes import Shown

pytestmark = pytest.mark.usefixtures("django_alone")


def shown(question: object, *, registered: int = 0, **outcome: object) -> Shown:
    figures = SimpleNamespace(**{"winners": (), "median": (), "tied": ()} | outcome)
    reading = SimpleNamespace(question=question, outcome=figures, lists=(), registered=registered, needed=6)
    return Shown(Asked(OWN, question), reading)


def test_candidates_stand_in_the_order_of_their_votes_and_a_winner_before_who_tied() -> None:
    found = shown(OWN.questions[0], votes=(1, 3, 3, 5), winners=("d", "c"), tied=("b", "c"))
    assert [(row.option.id, row.votes, row.wins) for row in found.rows] == [
        ("d", 5, True),
        ("c", 3, True),
        ("b", 3, False),
        ("a", 1, False),
    ]
    assert (found.tied, found.decided, found.quorum, found.majority) == ("B, C", True, 0, 0)


def test_answers_stay_in_the_order_of_the_ballot() -> None:
    question = CONTESTS["referendum"].questions[0]
    found = shown(question, votes=tuple(range(len(question.options))))
    assert [row.option.id for row in found.rows] == list(question.ids)
    assert (found.decided, found.majority) == (False, 6)


def test_a_quorum_is_rounded_up() -> None:
    question = CONTESTS["titulaires"].questions[0]
    assert question.result.quorum.fraction == Fraction(1, 2)
    assert [shown(question, registered=one).quorum for one in (8, 9, 10)] == [4, 5, 5]
