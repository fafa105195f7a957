# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-7: a caller's mistake is refused where it is made, by name; a printed report begins with its verdict."""

from __future__ import annotations

from fractions import Fraction

import pytest

from evote import Choice
from evote.errors import ParameterError, StateError, TooEarly, VerificationError
from evote.manifest import Question, QuestionContest
from evote.manifest.draft import read_draft
from evote.manifest.motions import motion_answers
from evote.verify.report import Report, raise_first


@pytest.mark.parametrize(
    "answers", [{"accord": True}, {"accord": None}, {"accord": [1]}, {1: "yes"}, ["yes"]]
)
def test_answers_of_another_type_are_refused(answers) -> None:
    with pytest.raises(ParameterError):
        Choice.answers(answers)


def test_strike_outs_of_another_type_are_refused() -> None:
    with pytest.raises(ParameterError, match="struck"):
        Choice.list("a", struck=2)


def test_mistyped_question_is_named() -> None:
    contest = QuestionContest.of_questions("Meeting", [Question.of_motion("Accord")])
    with pytest.raises(ParameterError, match="no question 'acord'; its questions are accord"):
        Choice.answers({"acord": "yes"}).answers_to(contest)


@pytest.mark.parametrize("value", [66, Fraction(3, 2), -1])
def test_threshold_is_a_fraction_of_the_whole(value) -> None:
    for name in ("majority", "quorum"):
        with pytest.raises(ParameterError, match=f"`{name}` as a fraction from 0 to 1"):
            Question.of_motion("Accord", **{name: value})
    with pytest.raises(ParameterError, match="from 0 to 1"):
        Question.of_candidates("Board", ["First", "Second"], seats=1, majority=value)
    assert Question.of_motion("Accord", majority=1).result.majority.fraction == 1


@pytest.mark.parametrize(
    "answers", [("J’approuve", "Je refuse"), ("D'accord", "Pas d'accord"), ("I agree", "I disagree")]
)
def test_ordinary_answers_make_a_motion(answers) -> None:
    question = Question.of_motion("Accord", answers)
    assert motion_answers(question) == (*question.ids, ())


def test_mistyped_folder_says_what_it_lacks(tmp_path) -> None:
    with pytest.raises(StateError, match=r"it has no manifest\.json\. Check the name"):
        read_draft(tmp_path / "electon")


def test_printed_report_begins_with_its_verdict() -> None:
    report = Report("closed", "closed")
    with report.step("Files", "REC-2") as step:
        assert str(report) == "VERIFIED up to the stage 'closed'"
        step.fail(VerificationError("It is damaged.", check="REC-2"), "seal.json")
    assert str(report) == "NOT VERIFIED\nFAILED REC-2  seal.json: It is damaged."
    assert repr(report).startswith("Report(until=")


def test_stage_that_is_not_reached_is_said_in_words() -> None:
    with pytest.raises(TooEarly, match="the vote is not closed yet"):
        raise_first(Report("closed", "open"))
