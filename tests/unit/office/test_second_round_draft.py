# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-21: what the draft of a second round keeps of the first."""

from __future__ import annotations

import pytest

from evote.manifest import Draft, Question
from evote.office.setup.second_round import second_draft
from support.questions import question
from support.sample_question_results import meeting, read, votes

BOARD = Question.of_candidates("Board", ["Ada", "Bo"], seats=2), votes(5, 0)


def second(*questions, **sealed: object) -> Draft | None:
    reading = read(meeting(20, *questions), version=4)
    return second_draft(reading.election.manifest.replace(languages=["en"], **sealed), reading.outcomes)


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        ("Chess club", "Chess club"),
        ("AGM", "AGM, second round"),
        ("Board, first round", "Board, second round"),
    ],
)
def test_only_a_title_that_names_the_election_gets_the_suffix(title: str, expected: str) -> None:
    draft = second(BOARD, event="AGM", title=title)
    assert (draft.event, draft.title) == ("AGM, second round", expected)


def test_voting_options_are_kept() -> None:
    options = {"checking_minutes": 30, "early_closing": True, "sign_in": "link", "ballot_audit": False}
    assert options.items() <= dict(second(BOARD, **options)).items()


def test_motion_without_quorum_goes_with_the_vacant_seats_and_a_decided_one_does_not() -> None:
    decided, motion = Question.of_motion("Accounts"), Question.of_motion("Statutes")
    motion = motion.replace(result=motion.result.replace(quorum=motion.result.majority))
    asked = second((decided, votes(2, 3)), (motion, votes(5, 0)), BOARD).contests[0].questions
    assert ([one.title for one in asked], asked[0].result) == (["Statutes", "Board"], motion.result)
    assert second((motion, votes(5, 0))).contests[0].questions == (motion,)
    assert second((decided, votes(2, 3))) is None


def test_question_on_which_no_answer_won_is_asked_again() -> None:
    colour = Question.of_motion("Colour", ["Red", "Green", "Blue"])
    assert second((colour, votes(2, 2, 1))).contests[0].questions == (colour,)
    assert second((colour, votes(3, 1, 1))) is None


def test_shuffled_names_are_kept_only_if_people_are_still_to_be_elected() -> None:
    slates = question([3, 3], most=2, result=BOARD[0].result), votes(5, 0)
    filled = BOARD[0], votes(5, 4)
    assert second(slates, BOARD, version=5, shuffled_names=True).shuffled_names
    assert second(slates, filled, version=5, shuffled_names=True).shuffled_names is None
