# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-7: invalid arguments raise errors that name the mistake; a printed report begins with its verdict."""

from __future__ import annotations

from fractions import Fraction

import pytest

from evote import Choice
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote.errors import ParameterError, StateError, TooEarly, VerificationError
from evote.manifest import Question, QuestionContest
from evote.storage.election.manifest_draft_file import read_draft
from evote.verify.report import Report, raise_first_finding


@pytest.mark.parametrize(
    "answers", [{"accord": True}, {"accord": None}, {"accord": [1]}, {1: "yes"}, ["yes"]]
)
def test_choice_with_answers_of_wrong_type_raises_parameter_error(answers) -> None:
    with pytest.raises(ParameterError):
        Choice.answers(answers)


def test_choice_with_strike_outs_of_wrong_type_raises_parameter_error() -> None:
    with pytest.raises(ParameterError, match="struck"):
        Choice.list("a", struck=2)


def test_unknown_question_id_error_lists_valid_questions() -> None:
    contest = QuestionContest.of_questions("Meeting", [Question.of_motion("Accord")])
    with pytest.raises(ParameterError, match="no question 'acord'; its questions are accord"):
        Choice.answers({"acord": "yes"}).answers_to(contest)


def test_unhashable_question_id_is_refused_as_unknown() -> None:
    contest = QuestionContest.of_questions("Meeting", [Question.of_motion("Accord")])
    [(name, answer)] = Choice.answers({"accord": "yes"}).given
    with pytest.raises(ParameterError, match="has no question"):
        Choice("", given=(([name], answer),)).answers_to(contest)


@pytest.mark.parametrize("value", [66, Fraction(3, 2), -1])
def test_majority_or_quorum_outside_zero_to_one_is_rejected(value) -> None:
    for name in ("majority", "quorum"):
        with pytest.raises(ParameterError, match="fraction from 0 to 1"):
            Question.of_motion("Accord", **{name: value})
    with pytest.raises(ParameterError, match="from 0 to 1"):
        Question.of_candidates("Board", ["First", "Second"], seats=1, majority=value)
    assert Question.of_motion("Accord", majority=1).result.majority.fraction == 1


@pytest.mark.parametrize(
    "answers", [("J’approuve", "Je refuse"), ("D'accord", "Pas d'accord"), ("I agree", "I disagree")]
)
def test_motion_accepts_common_yes_and_no_wordings(answers) -> None:
    question = Question.of_motion("Accord", answers)
    assert motion_answers(question) == (*question.ids, ())


def test_reading_draft_from_wrong_folder_reports_missing_manifest(tmp_path) -> None:
    with pytest.raises(StateError, match=r"it has no manifest\.json\. Check the name"):
        read_draft(tmp_path / "electon")


def test_printed_verification_report_begins_with_verdict() -> None:
    report = Report("closed", "closed")
    with report.step("Files", "REC-2") as step:
        assert str(report) == "VERIFIED up to the stage 'closed'"
        step.fail(VerificationError("It is damaged.", check="REC-2"), "seal.json")
    assert str(report) == "NOT VERIFIED\nFAILED REC-2  seal.json: It is damaged."
    assert repr(report).startswith("Report(until=")


def test_verifying_closing_of_open_vote_raises_too_early() -> None:
    with pytest.raises(TooEarly, match="the vote is not closed yet"):
        raise_first_finding(Report("closed", "open"))
