# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-26, QST-14, BOX-21: one quorum for a whole meeting, from the draft to the minutes and the second call."""

from __future__ import annotations

import json
from collections import Counter
from fractions import Fraction

import pytest

from evote._core.manifest.candidate_ages import with_numbered_candidates
from evote._core.manifest.contest_quorum import voters_for_quorum
from evote.manifest import Question, QuestionContest, Threshold
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.question_text import describe_contest_quorum
from evote.office.documents.results_export import results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.seal_text import describe_questions
from evote.office.setup.second_round import second_draft
from support.document_text import minutes, words
from support.sample_question_results import Held, meeting, read, votes
from support.simulator import draft, sealed_manifest

QUARTER = Threshold(numerator=1, denominator=4)
MOTION = Question.of_motion("Accounts")
BOARD = Question.of_candidates("Board", ["Ada", "Bo"], seats=1, majority=Fraction(1, 2))
MISSED = "The quorum (a quarter) is not reached, so nothing is decided. Voters: 2 of 12, 3 needed."


def held(*asked, **fields):
    one = meeting(12, *asked)
    return read(one._replace(contest=one.contest.replace(quorum=QUARTER)), version=5, **fields)


@pytest.mark.parametrize("regime", ["own-rules", "fr-civil-service"], ids=["short", "full"])
def test_minutes_state_a_missed_quorum_once_and_decide_nothing(regime: str) -> None:
    lenient = Question.of_motion("Budget", quorum=Fraction(1, 12), quorum_of="people")
    reading = held(*((one, votes(2, 0)) for one in (MOTION, lenient, BOARD)), regime=regime)
    text = " ".join(words(minutes_printout(reading), "en").split())
    assert ("The annex is part of these minutes" in text) == (regime == "own-rules")
    assert (text.count(MISSED), text.count("quorum is not reached")) == (1, 0)
    assert "Not decided, for lack of a quorum. Nobody is elected." in text
    assert not [word for word in ("Adopted:", "Rejected", "Elected:", "Quorum reached") if word in text]


def test_exports_state_a_missed_quorum() -> None:
    reading = held((MOTION, votes(2, 0)), (BOARD, votes(2, 0)))
    (contest,) = json.loads(results_json(reading))["contests"]
    assert (contest["quorum_of"], contest["quorum_needed"], contest["quorum_reached"]) == ("people", 3, False)
    assert not any(option["wins"] for question in contest["questions"] for option in question["lists"])
    assert b"quorum_of,quorum_needed,quorum_reached" in results_csv(reading)
    assert results_table(reading, "en").decode().count(MISSED) == 1


def test_quorum_that_is_just_reached_leaves_a_motion_its_own() -> None:
    statutes = Question.of_motion("Statutes", quorum=Fraction(1, 2))
    reading = held(*((one, votes(2, 0, blank=1)) for one in (MOTION, statutes, BOARD)))
    text = minutes(reading)
    assert "The quorum (a quarter) is reached. Voters: 3 of 12, 3 needed." in text
    assert all(part in text for part in ("Adopted: 2 for", "Elected: Ada", "turnout of 3 votes, 6 needed"))
    (again,) = second_draft(reading.election.manifest, reading.outcomes).contests
    assert (again.questions, again.quorum) == ((statutes,), QUARTER)


def test_withheld_result_states_the_quorum_from_the_public_turnout() -> None:
    contest = QuestionContest.of_questions("Meeting", [BOARD]).replace(quorum=QUARTER)
    assert "Voters: 0 of 12, 3 needed." in minutes(read(Held(contest, 12), version=5))


def test_second_call_keeps_the_majority_of_an_election_that_was_void() -> None:
    reading = held((MOTION, votes(2, 0)), (BOARD, votes(1, 1)))
    again = second_draft(reading.election.manifest, reading.outcomes)
    assert again.round is None
    assert tuple(with_numbered_candidates(again.contests)) == reading.election.manifest.contests


def test_seal_states_the_quorum_once() -> None:
    contest = QuestionContest.of_questions("Meeting", [MOTION, BOARD]).replace(quorum=QUARTER)
    assert [str(line) for line in describe_questions(contest) if "uorum" in str(line)] == [
        "Quorum: nothing is decided unless at least a quarter of the electors vote, even blank."
    ]
    assert "votes" in str(*describe_contest_quorum(contest, weighted=True))
    assert "votes" not in str(*describe_contest_quorum(contest.replace(quorum_of="people"), weighted=True))


def motions(*quorums: Fraction | int) -> list[Question]:
    return [Question.of_motion(f"Motion {place}", quorum=part) for place, part in enumerate(quorums)]


@pytest.mark.parametrize(
    ("questions", "fields", "roll", "needed"),
    [
        ([BOARD], {"quorum": QUARTER}, {1: 12}, 3),
        ([BOARD], {"quorum": QUARTER}, {1: 13}, 4),
        ([BOARD], {"quorum": QUARTER}, {2: 12}, None),
        ([BOARD], {"quorum": QUARTER, "quorum_of": "people"}, {2: 12}, 3),
        ([BOARD, *motions(Fraction(1, 2), Fraction(1, 2))], {}, {1: 12}, 6),
        (motions(Fraction(1, 2), 0), {}, {1: 12}, None),
        (motions(0), {}, {1: 12}, None),
        ([BOARD], {}, {1: 12}, None),
    ],
)
def test_voters_needed_are_given_only_where_heads_settle_the_quorum(questions, fields, roll, needed) -> None:
    contest = QuestionContest.of_questions("One", questions).replace(**fields)
    manifest = sealed_manifest(draft([contest]), {"one-all": Counter(roll)})
    assert voters_for_quorum(manifest, "one") == needed
    assert (manifest.version == 5) == bool(fields)
