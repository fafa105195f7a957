# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-23: which names are shuffled, and what the sealing refuses."""

from __future__ import annotations

import pytest

from evote import Office
from evote._core.manifest.explicit_rule_defaults import format_version
from evote._core.manifest.voting_options import describe_voting_options, verify_voting_options
from evote.errors import ParameterError
from evote.manifest import Draft, MostVotesRule, Question, toy_draft
from evote.storage import MemoryStorage
from support.questions import contest, judgment, named, question, ranking

BOARD = Question.of_candidates("Board", ["Ada", "None of the above", "Bo"], seats=1)


def shuffled(asked: Question) -> Draft:
    return toy_draft(contest(asked)).replace(shuffled_names=True)


@pytest.mark.parametrize(
    ("asked", "names"),
    [
        (BOARD, ("ada", "bo")),
        (question([2, 2], result=MostVotesRule.make(seats=1)), ("o1", "o2")),
        (ranking(2), ("o1", "o2")),
        (judgment(2), ("o1", "o2")),
    ],
)
def test_people_and_pairs_are_shuffled_in_version_5(asked: Question, names: tuple[str, ...]) -> None:
    draft = shuffled(asked)
    verify_voting_options(draft)
    assert (asked.names_to_shuffle, format_version(draft)) == (names, 5)
    assert "random order" in str(*describe_voting_options(draft))


@pytest.mark.parametrize(
    "asked",
    [
        question([1, 1], strike=True),
        question([3, 2], result=MostVotesRule.make(seats=1)),
        named("Yes", "No"),
        Question.of_grades("Canteen", ["Good", "Poor"]),
        Question.of_ranking("Venue", ["Lyon", "Brest"]),
    ],
)
def test_option_is_refused_for_lists_answers_grades_and_proposals(asked: Question) -> None:
    assert not shuffled(asked).permits("shuffled_names")
    with pytest.raises(ParameterError, match="individual candidates") as refusal:
        verify_voting_options(shuffled(asked))
    assert refusal.value.check == "MAN-23"


def test_names_whose_order_was_drawn_keep_it() -> None:
    office = Office.create(MemoryStorage(), shuffled(ranking(2)))
    office.draw_by_hand("one", ["o2", "o1"], witnesses=["Anne"])
    assert not office.draft.permits("shuffled_names")


def test_namesakes_are_refused() -> None:
    twins = BOARD.replace(
        options=[one.replace(name="Ada") if one.candidates else one for one in BOARD.options]
    )
    with pytest.raises(ParameterError, match="Several candidates are called Ada"):
        verify_voting_options(shuffled(twins))
