# SPDX-License-Identifier: GPL-3.0-or-later
"""The short constructors of questions give contests that can be sealed and answered."""

from __future__ import annotations

from fractions import Fraction

import pytest

from evote import Choice, Contest, Draft, KeyPolicy, ParameterError, toy_draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.validation import verify_election
from evote.manifest import Question, QuestionContest, Timetable
from evote.notices import collect_notices


def draft_of(*questions: Question) -> Draft:
    draft = Draft.make(
        title="Club",
        origin="vote.example.org/club",
        timetable=Timetable.make(opens=1_800_000_000, closes=1_800_003_600),
        contests=[QuestionContest.of_questions("General meeting", questions)],
        policy=KeyPolicy.of({"chair": "The chair", "clerk": "The clerk"}, threshold=2),
    )
    verify_election(draft)
    return complete_draft(draft)


def test_question_constructors_build_answerable_contest_from_names() -> None:
    (meeting,) = draft_of(
        Question.of_motion("New statutes"),
        Question.of_candidates("Board", ["First", "Second", "Third"], seats=2),
        Question.of_candidates("Auditors", ["Fourth"], seats=2),
        Question.of_grades("New roof", ["Good", "Fair", "Poor"]),
    ).contests
    given = {"new-statutes": "yes", "board": ["first", "third"], "auditors": "fourth", "new-roof": "fair"}
    answers = Choice.answers(given).answers_to(meeting)
    assert meeting.id == "general-meeting"
    assert [one.marked for one in answers] == [("yes",), ("first", "third"), ("fourth",), ("fair",)]
    assert [(one.seats, one.most, one.blank) for one in meeting.questions[1:3]] == [
        (2, 2, True),
        (2, 1, True),
    ]
    assert meeting.questions[3].result.grades


def test_motion_constructor_sets_majority_base_quorum_and_abstention() -> None:
    motion = Question.of_motion(
        "Statuts",
        ["Pour", "Contre", "Abstention"],
        majority=Fraction(2, 3),
        of="voters",
        quorum=Fraction(1, 4),
    )
    (sealed,) = draft_of(motion).questions.values()
    rule = sealed.result
    assert (rule.majority.fraction, rule.of, rule.quorum.fraction) == (
        Fraction(2, 3),
        "voters",
        Fraction(1, 4),
    )
    assert (motion_answers(sealed), rule.abstentions) == (
        ("pour", "contre", ("abstention",)),
        ("abstention",),
    )


def test_non_latin_question_and_option_names_get_fallback_ids() -> None:
    question = Question.of_grades("屋根", ["良", "可"])
    assert (question.id, question.ids) == ("question", ("option-1", "option-2"))


def test_question_constructors_reject_float_majority_and_bare_string() -> None:
    with pytest.raises(ParameterError, match="exact fraction"):
        Question.of_motion("New statutes", majority=2 / 3)
    with pytest.raises(ParameterError, match="list of names"):
        Question.of_candidates("Board", "First", seats=1)


def test_long_titles_are_truncated_to_valid_ids() -> None:
    motion = Question.of_motion(
        "Do you approve the accounts of the financial year, as the treasurer presented them?"
    )
    contest = QuestionContest.of_questions("Ordinary general meeting of the co-owners", [motion])
    draft = draft_of(motion)
    verify_election(
        Draft.make(**{name: value for name, value in draft if name != "counting"} | {"contests": [contest]})
    )
    assert contest.id == "ordinary-general-meeting-of-th"


@pytest.mark.parametrize("number", [0, 51])
def test_contest_of_no_or_too_many_questions_is_refused_with_the_limits(number: int) -> None:
    with pytest.raises(ParameterError, match="Ask from 1 to 50 questions"):
        QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")] * number)


def test_notice_gives_the_new_id_of_a_contest_or_question_that_was_numbered() -> None:
    """The caller's object keeps the id of the first, which would then get the second's ballots."""
    titles = ("Zarząd Główny", "Zarząd Oddziału")
    with collect_notices() as for_contests:
        draft = toy_draft(*(Contest.of_lists(title, {"Blue": ["Ann"]}, seats=1) for title in titles))
    with collect_notices() as for_questions:
        meeting = QuestionContest.of_questions("Meeting", [Question.of_motion(title) for title in titles])
    assert draft.contests[1].id == meeting.questions[1].id == "zarzad-2"
    for noticed in (for_contests, for_questions):
        (sentence,) = noticed.sentences
        assert sentence.startswith("“Zarząd Oddziału” now has the id zarzad-2")
