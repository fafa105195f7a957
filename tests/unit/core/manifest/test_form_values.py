# SPDX-License-Identifier: GPL-3.0-or-later
"""A form's values are accepted, or refused with the argument's name (ANS-7). Files stay strict (ENC-5)."""

from __future__ import annotations

import json
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from fractions import Fraction
from functools import partial
from zoneinfo import ZoneInfo

import pytest

from evote.errors import EncodingError, ParameterError
from evote.manifest import Contest, Draft, KeyPolicy, Question, QuestionContest, Threshold, real_draft

OPENS, NAMES = datetime(2030, 11, 1, tzinfo=UTC), ["Ann", "Ben"]
motion = partial(
    Question.of_motion,
    title="Budget",
    answers=["Yes", "No"],
    majority=Fraction(1, 2),
    of="valid",
    quorum=0,
    quorum_of="votes",
    adopting=None,
    abstaining=None,
)
board = partial(Question.of_candidates, title="Board", names=NAMES, seats=1, majority=0, of="valid")
grades = partial(Question.of_grades, title="Roof", grades=["Good", "Poor"])
ranking = partial(Question.of_ranking, title="Board", names=NAMES, seats=1, method="borda")
judgment = partial(Question.of_judgment, title="Board", names=NAMES, grades=["Good", "Poor"], seats=1)
council = partial(Contest.of_lists, title="Council", lists={"Blue": NAMES}, seats=1)
meeting = partial(QuestionContest.of_questions, title="Meeting", questions=[board()])
policy = partial(KeyPolicy.of, trustees={"a": "Ann", "b": "Ben"}, threshold=2)
server = partial(KeyPolicy.server_held, name="The club")
draft = partial(
    real_draft,
    meeting(),
    title="Meeting",
    origin="club.example.org/agm",
    opens=OPENS,
    closes=OPENS + timedelta(days=7),
    grace=None,
    policy=policy(),
)
question_fields = partial(board().replace, details=None, most=1, blank=True)
contest_fields = partial(meeting().replace, quorum=None, quorum_of=None, accept_small=False)
draft_fields = partial(
    draft().replace,
    early_closing=None,
    shuffled_names=None,
    ballot_audit=None,
    proxy_limit=None,
    checking_minutes=None,
)
ODD = [
    None, "", " ", "x" * 1001, "a\0b", "\ud800", "{x}", "1/0", "1e999999999", b"x", True, 0, -1, 10**30, 2 / 3,
    float("nan"), Decimal("Infinity"), [], [""], [None], [[]], [1, 2], ["A", "A "], list(map(str, range(1001))),
    {}, {"": ""}, {"a": None}, {None: "A"}, OPENS.date(), OPENS.replace(tzinfo=None), timedelta(days=-1),
]  # fmt: skip


@pytest.mark.parametrize(
    "make",
    [
        motion,
        board,
        grades,
        ranking,
        judgment,
        council,
        meeting,
        policy,
        server,
        draft,
        question_fields,
        contest_fields,
        draft_fields,
    ],
)
def test_any_value_is_stored_readably_or_refused_by_its_argument(make) -> None:
    blamed = set()
    for argument in make.keywords:
        for value in ODD:
            try:
                made = make(**{argument: value})
            except ParameterError as error:
                blamed.add((argument, error.argument))
            else:
                assert type(made).from_edited_text(made.to_bytes()) == made
    assert blamed == {(argument, argument) for argument in make.keywords}


@pytest.mark.parametrize(
    ("make", "argument", "given", "meant"),
    [
        (board, "names", [" Ann\r", "Ben\n"], NAMES),
        (board, "title", "The\r\nboard ", "The board"),
        (board, "seats", "2", 2),
        (motion, "majority", "2/3", Fraction(2, 3)),
        (motion, "majority", 0.6, Fraction(3, 5)),
        (motion, "quorum", Decimal("0.25"), Fraction(1, 4)),
        (motion, "quorum", None, 0),
        (motion, "adopting", "", None),
        (question_fields, "details", "One.\r\n\r\nTwo.", ["One.", "Two."]),
        (question_fields, "details", "", None),
        (contest_fields, "quorum", Fraction(1, 4), Threshold(numerator=1, denominator=4)),
        (contest_fields, "quorum", 0, None),
        (contest_fields, "quorum_of", "votes", None),
        (draft_fields, "early_closing", False, None),
        (draft_fields, "shuffled_names", False, None),
        (draft_fields, "ballot_audit", True, None),
        (draft_fields, "proxy_limit", 0, None),
        (policy, "trustees", {"J.Smith": "Ann", 17: "Ben"}, {"j-smith": "Ann", "17": "Ben"}),
        (draft, "origin", "https://Club.example.org/agm_2", "club.example.org/agm.2"),
        (draft, "opens", OPENS.timestamp() + 0.5, OPENS),
    ],
)
def test_ordinary_value_is_accepted(make, argument, given, meant) -> None:
    assert make(**{argument: given}).to_bytes() == make(**{argument: meant}).to_bytes()


@pytest.mark.parametrize(
    ("make", "argument", "given", "sentence"),
    [
        (board, "names", ["Ann", " "], "^Entry 2 is empty"),
        (board, "names", ["Ann\nBen"], "several lines"),
        (board, "names", ["Ann", "Ann "], "^Ann appears twice"),
        (board, "names", ["A\u200bnn"], "“Ann” holds an invisible"),
        (board, "seats", 1.5, "whole number"),
        (motion, "majority", None, "exact fraction"),
        (ranking, "names", ["Ann"], "at least two"),
        (ranking, "seats", 3, "from 1 to 2"),
        (contest_fields, "quorum", 50, "from 0 to 1"),
        (policy, "threshold", 3, "from 1 to 2"),
        (policy, "trustees", {"j.smith": "Ann", "j-smith": "Ben"}, "Two trustees"),
        (policy, "trustees", {"良": "Ann", "b": "Ben"}, "Latin letter"),
        (draft, "policy", policy(threshold=1), "more than half"),
        (draft, "closes", OPENS, "close after it opens"),
        (draft, "opens", OPENS.replace(tzinfo=None), "time zone"),
        (draft, "grace", timedelta(minutes=31), "30 minutes"),
        (draft, "grace", 20, "timedelta"),
    ],
)
def test_mistake_gets_a_sentence_for_its_field(make, argument, given, sentence) -> None:
    with pytest.raises(ParameterError, match=sentence) as caught:
        make(**{argument: given})
    assert caught.value.argument == argument


def test_rule_about_several_questions_names_the_contests() -> None:
    with pytest.raises(ParameterError) as caught:
        draft(meeting(title="Other", questions=[board(), board()]))
    assert caught.value.argument == "contests"


def test_text_that_can_be_stored_is_sealed_as_given() -> None:
    for made in (draft(title=" A "), board(names=[" A "]), council(lists={"B": [" A "]}), server(name=" A ")):
        assert b'" A "' in made.to_bytes()


def test_rewritten_origin_or_trustee_id_is_shown(caplog) -> None:
    draft(policy=policy(trustees={17: "Ann", "b": "Ben"}))
    assert caplog.messages == []
    draft(origin="club.example.org/agm_2", policy=policy(trustees={"j.smith": "Ann", "b": "Ben"}))
    trustee, origin = caplog.messages
    assert ("j-smith" in trustee, "club.example.org/agm.2" in origin) == (True, True)


def test_grace_is_elapsed_time_when_the_clocks_go_back() -> None:
    closes = datetime(2030, 11, 3, 1, 50, tzinfo=ZoneInfo("America/Chicago"))
    hours = draft(closes=closes, grace=timedelta(minutes=20)).timetable
    assert (hours.closes, hours.grace_ends) == (closes.timestamp(), closes.timestamp() + 1200)


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("early_closing", False),
        ("ballot_audit", True),
        ("proxy_limit", 0),
        ("quorum", "1/2"),
        ("quorum_of", "votes"),
        ("details", "One."),
    ],
)
def test_file_cannot_hold_what_a_form_may_pass(key, value) -> None:
    stored = json.loads(draft().to_bytes())
    contest = stored["contests"][0]
    {"quorum": contest, "quorum_of": contest, "details": contest["questions"][0]}.get(key, stored)[key] = (
        value
    )
    for read in (Draft.from_bytes, Draft.from_edited_text):
        with pytest.raises(EncodingError, match=key):
            read(json.dumps(stored).encode())
