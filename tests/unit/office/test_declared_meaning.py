# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-20, SEA-28, QST-15, QST-16: motions in any language, quorums as statutes write them, and their review."""

from __future__ import annotations

from collections import Counter
from fractions import Fraction
from types import SimpleNamespace

import pytest

from evote._core.manifest.candidate_checks import with_options
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.motion_answer_recognition import motion_answers
from evote._core.manifest.result_rules import AnswerRule
from evote.errors import ParameterError
from evote.manifest import Question, QuestionContest, Threshold, real_draft, toy_draft
from evote.office.review.checks import CHECKS
from evote.office.review.consequences import describe_consequences
from evote.office.review.set_up import SetUp
from support.document_text import minutes
from support.sample_question_results import meeting, read, votes
from support.simulator import draft, sealed_manifest

MORE_THAN_HALF, SEVEN = Threshold.more_than(Fraction(1, 2)), Threshold.of_number(7)
MOTION = Question.of_motion("Budget")


def planned(*questions, **fields):
    return draft([QuestionContest.of_questions("One", questions).replace(**fields)])


def sealed(plan):
    return sealed_manifest(plan, {"one-all": Counter({1: 12})})


def roll(size: int, weight: int = 1):
    return [SimpleNamespace(slots=[SimpleNamespace(contest="one", weight=weight)])] * size


def stated(plan, voters=()) -> str:
    return " ".join(map(str, describe_consequences(plan, voters)))


def warns(kind: str, plan, voters=()) -> bool:
    (check,) = (check for check in CHECKS if check.kind == kind)
    return any(check.find(SetUp(None, plan, lambda: voters, 0)))


@pytest.mark.parametrize(
    ("answers", "declares", "version"),
    [
        ("Yes No Abstention", True, 3),
        ("Oui Non Abstention", False, 3),
        ("Ja Nein Enthaltung", False, 6),
        ("Sí No Abstención", False, 6),
        ("Sì No Astensione", False, 6),
        ("Voor Tegen Onthouding", False, 6),
        ("Sim Não Abstenção", False, 6),
        ("賛成 反対 棄権", True, 6),
        ("No Yes Pass", True, 6),
    ],
)
def test_same_votes_adopt_a_motion_in_every_language(answers: str, declares: bool, version: int) -> None:
    yes, _, neither = names = answers.split()
    meaning = {"adopting": yes, "abstaining": neither} if declares else {}
    plan = planned(Question.of_motion("Budget", names, **meaning))
    assert f"“{yes}” is a vote to adopt." in stated(plan)
    assert not warns("motion-answers", plan)
    manifest = sealed(complete_draft(plan))
    assert manifest.version == version
    reading = read(meeting(12, (manifest.questions["one.budget"], votes(2, 1, 2))), version=version)
    assert "Adopted: 2 for, 1 against, 2 abstentions" in minutes(reading)


def test_motion_that_was_sealed_without_a_meaning_gains_none() -> None:
    stored = Question.of_motion("Budget", ["Ja", "Nein", "Enthaltung"]).replace(result=AnswerRule.make())
    plan = planned(stored)
    assert motion_answers(stored) is None
    assert complete_draft(plan, sealed=plan) == plan
    assert complete_draft(plan).questions["one.budget"].adopting == "ja"


@pytest.mark.parametrize("answers", ["Tak Nie", "Tak Nie Pas", "Yes No Pass Abstention"])
def test_review_warns_of_answers_without_a_meaning(answers: str) -> None:
    assert warns("motion-answers", planned(Question.of_motion("Budget", answers.split())))


def test_meaning_does_not_pass_to_another_answer_with_the_same_id() -> None:
    motion = Question.of_motion("Budget", ["賛成", "反対"], adopting="賛成")
    assert with_options(motion, motion.options[::-1]).adopting == "option-1"
    assert with_options(motion, Question.of_motion("Budget", ["反対", "賛成"]).options).adopting is None


def test_declared_answer_must_be_on_the_ballot() -> None:
    with pytest.raises(ParameterError, match="write one of Yes, No"):
        Question.of_motion("Budget", adopting="Tak")


@pytest.mark.parametrize(("quorum", "words"), [(MORE_THAN_HALF, "more than half"), (SEVEN, "at least 7")])
def test_minutes_word_the_quorum(quorum: Threshold, words: str) -> None:
    for voters, verdict in ((6, "is not reached, so nothing is decided"), (7, "is reached")):
        one = meeting(12, (MOTION, votes(voters, 0)))
        reading = read(one._replace(contest=one.contest.replace(quorum=quorum)), version=6)
        assert f"The quorum ({words}) {verdict}. Voters: {voters} of 12, 7 needed." in minutes(reading)


def test_consequences_follow_the_roll() -> None:
    plan = planned(Question.of_candidates("Chair", ["Ada", "Bo"], seats=1), quorum=MORE_THAN_HALF)
    assert stated(plan) == "Chair: 2 candidates for 1 seat."
    for size, needed in ((1, 1), (12, 7), (13, 7), (5000, 2501)):
        assert f"For the quorum, {needed:,} of the {size:,} electors must vote." in stated(plan, roll(size))
    assert "must hold 13 of 24 votes." in stated(plan, roll(12, weight=2))
    fixed = planned(MOTION, quorum=SEVEN, quorum_of="people")
    assert "7 of the 30 electors must vote." in stated(fixed, roll(30, weight=2))
    assert [warns("high-quorum", fixed, roll(size)) for size in (0, 6, 7)] == [False, True, False]


def test_different_titles_get_different_ids() -> None:
    titles = [f"{'That the accounts be approved ' * 3}{year}" for year in (2025, 2026)] + ["予算", "決算"]
    assert len(sealed(planned(*map(Question.of_motion, titles))).questions) == 4


@pytest.mark.parametrize("titles", [("予算", "決算"), ("Accounts " * 9 + "2025", "Accounts " * 9 + "2026")])
def test_contests_with_different_titles_get_different_ids(titles: tuple[str, str]) -> None:
    first, second = (QuestionContest.of_questions(title, [MOTION]) for title in titles)
    toy = toy_draft(first, second)
    rest = {
        "title": "AGM",
        "origin": toy.origin,
        "opens": toy.timetable.opens,
        "closes": toy.timetable.closes,
        "policy": toy.policy,
    }
    assert len(real_draft(first, second, **rest).questions) == len(toy.questions) == 2
    for refused in ((first, first), (first.replace(id="own"), second.replace(id="own"))):
        with pytest.raises(ParameterError, match="twice"):
            real_draft(*refused, **rest)


def test_namesakes_must_be_told_apart() -> None:
    with pytest.raises(ParameterError, match="tells them apart"):
        Question.of_candidates("Chair", ["Ada Roy", "Ada Roy"], seats=1)
