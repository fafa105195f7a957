# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.review` and `Vote.review_change` tell what `create` and `change` would, and store nothing."""

from __future__ import annotations

import logging
from datetime import datetime
from pathlib import Path

import pytest

from evote import Contest, KeyPolicy
from evote.errors import REFUSALS, ParameterError, StateError
from evote.manifest import Question, QuestionContest, real_draft
from evote.notices import collect_notices
from evote.web import FieldMessage, Review
from support.embedded import Host
from support.embedded_database import SERVER_HELD, DatabaseHost, draw_lists, dump
from support.hosted import CLOSES, OPENS, START, hosted_draft

ROLL = {str(number): f"Member {number}" for number in range(1, 13)}
TRUSTEES = {"1": "Ada Roy", "2": "Bo Duc", "3": "Cy Lam"}
TWO_TRUSTEES = KeyPolicy.of({"1": "Ada Roy", "2": "Bo Duc"}, threshold=2)
LISTS = Contest.of_lists("Council", {"Blue": ["Ann", "Ben"], "Green": ["Cat", "Dan"]}, seats=2)
PAST = {"opens": START - 7200, "closes": START - 3600}
WEIGHTS = [{"voter_id": one, "name": name, "weight": 7 if one == "1" else 1} for one, name in ROLL.items()]


def board(names=("Ann", "Ben", "Cat"), seats: int = 1, title: str = "Meeting") -> QuestionContest:
    return QuestionContest.of_questions(title, [Question.of_candidates("Board", names, seats=seats)])


def draft(*contests, **given):
    usual = {
        "title": "Meeting",
        "origin": "club.example.org/agm",
        "opens": OPENS,
        "closes": CLOSES,
        "minimum": 5,
    }
    return real_draft(
        *contests or [board()], **usual | {"policy": KeyPolicy.of(TRUSTEES, threshold=2)} | given
    )


def fields(messages: tuple[FieldMessage, ...]) -> list[str]:
    return sorted(message.field for message in messages)


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db", languages=["en", "fr"])


CASES = {  # the arguments that differ from the usual, and the fields of the errors
    "usual": ({}, []),
    "server-held": ({"draft": draft(policy=SERVER_HELD)}, []),
    "test": ({"draft": hosted_draft()}, []),
    "vacant seats": ({"draft": draft(board(seats=5))}, []),
    "lots drawn": ({"draft": draft(LISTS), "prepare": draw_lists}, []),
    "no lots": ({"draft": draft(LISTS)}, ["prepare"]),
    "prepare refused": ({"prepare": lambda vote: vote.add_proxy("1", "nobody")}, ["prepare"]),
    "bad name": ({"name": "A B"}, ["name"]),
    "no name": ({"name": None}, ["name"]),
    "taken name": ({"name": "other"}, ["name"]),
    "taken origin": ({"draft": draft(origin="club.example.org/other")}, ["origin"]),
    "no draft": ({"draft": None}, ["draft"]),
    "toy key": ({"draft": draft().replace(parameters="toy-512")}, ["draft"]),
    "two trustees": ({"draft": draft(policy=TWO_TRUSTEES)}, ["policy"]),
    "past": ({"draft": draft(**PAST)}, ["closes"]),
    "past test": ({"draft": hosted_draft(opens=1000)}, ["closes"]),
    "yes as a name": ({"draft": draft(board(["Yes", "Ben"]))}, ["contests"]),
    "no roll": ({"voters": None}, ["voters"]),
    "empty roll": ({"voters": {}}, ["voters"]),
    "small roll": ({"voters": {"1": "Ada Roy"}}, ["voters"]),
    "untidy id": ({"voters": ROLL | {" 13": "Ed Oh"}}, ["voters"]),
    "text as roll": ({"voters": "1,2,3"}, ["voters"]),
    "rare weight": ({"voters": WEIGHTS}, ["voters"]),
    "bad attachments": ({"attachments": [b""]}, ["attachments"]),
    "two small contests": (
        {
            "draft": draft(board(title="North"), board(["Di", "Ed"], title="South")),
            "voters": [{"voter_id": "1", "name": "Ada Roy", "contests": ["north", "south"]}],
        },
        ["voters", "voters"],
    ),
    "all at once": (
        {
            "name": "A B",
            "draft": draft(board(["Yes", "Ben"]), policy=TWO_TRUSTEES, **PAST),
            "voters": {"1": "A"},
        },
        ["closes", "contests", "name", "policy", "voters"],
    ),
    "refused roll and more": ({"draft": draft(LISTS, **PAST), "voters": {}}, ["closes", "prepare", "voters"]),
}


@pytest.mark.parametrize("case", CASES)
def test_review_passes_just_what_create_accepts_and_leaves_no_trace(host, case, caplog, capfd) -> None:
    host.create("other", draft(origin="club.example.org/other", policy=SERVER_HELD), ROLL)
    given, expected = CASES[case]
    given = {"name": "agm", "draft": draft(), "voters": ROLL} | given
    before = dump(host.address)
    caplog.clear()
    with caplog.at_level(logging.WARNING, "evote"):
        review = host.votes.review(**given)
    assert (dump(host.address), caplog.text, capfd.readouterr()) == (before, "", ("", ""))
    assert fields(review.errors) == expected
    if expected:
        with pytest.raises(REFUSALS):
            host.votes.create(**given)
        return
    with collect_notices() as notices:
        host.votes.create(**given)
    assert {warning.text for warning in review.warnings} == set(notices.sentences)


def test_warning_has_its_field_and_the_language_asked_for(host, tmp_path) -> None:
    english, french = (
        host.votes.review("agm", draft(board(seats=5)), voters=ROLL, language=code) for code in ("", "fr")
    )
    assert (english.errors, fields(english.warnings)) == ((), ["contests", "contests"])
    assert "5 seats and only 3 candidates" in english.warnings[0].text
    assert "5 sièges" in french.warnings[0].text.replace("\N{NO-BREAK SPACE}", " ")
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize(
    ("options", "field"),
    [
        ({"backups": True}, "backups"),
        ({"url": "http://club.example.org/votes"}, "url"),
        ({"key": None}, "key"),
    ],
)
def test_site_that_is_not_ready_is_one_error_beside_the_others(host, options, field, monkeypatch) -> None:
    monkeypatch.delenv("EVOTE_KEY")
    site = host.another(**options)
    assert fields(site.votes.review("agm", draft(**PAST), voters=ROLL).errors) == sorted([field, "closes"])
    with pytest.raises(StateError):
        site.create(draft=draft(), members=ROLL)


def test_sqlite_file_that_could_not_be_made_is_an_error(tmp_path) -> None:
    host = DatabaseHost(f"sqlite:///{tmp_path}/missing/votes.db")
    assert host.votes.review("agm", draft(), voters=ROLL).errors
    with pytest.raises(REFUSALS):
        host.create(draft=draft(), members=ROLL)


@pytest.mark.parametrize("is_sealed", [False, True])
@pytest.mark.parametrize(
    ("given", "expected"),
    [
        ({"voters": ROLL}, []),
        ({"draft": hosted_draft(SERVER_HELD, title="Another title")}, []),
        ({"draft": hosted_draft()}, ["policy"]),
        (
            {"draft": hosted_draft(SERVER_HELD, opens=1000), "voters": {}, "reason": ""},
            ["closes", "reason", "voters"],
        ),
    ],
)
def test_review_of_a_change_passes_just_what_change_accepts(host, is_sealed, given, expected) -> None:
    vote, given = host.create(), {"reason": "A mistake."} | given
    if is_sealed:
        host.at(START)
    before = dump(host.address)
    assert (fields(vote.review_change(**given).errors), dump(host.address)) == (expected, before)
    if expected:
        with pytest.raises(REFUSALS):
            vote.change(**given)
    else:
        vote.change(**given)


def test_change_of_an_open_vote_is_an_error_of_the_whole_draft(host) -> None:
    review = host.open().review_change(voters=ROLL, reason="Joined.")
    assert isinstance(review, Review)
    assert fields(review.errors) == ["draft"]


def test_folder_refuses_both_in_a_sentence(tmp_path) -> None:
    host = Host(tmp_path)
    vote = host.create()
    for call in (lambda: host.votes.review("next", draft()), lambda: vote.review_change(reason="A mistake.")):
        with pytest.raises(StateError, match="only for votes in a database"):
            call()


@pytest.mark.parametrize(
    ("argument", "build"),
    [
        ("names", lambda: board(["Ann", "Ann"])),
        ("seats", lambda: board(seats=0)),
        ("title", lambda: board(title="")),
        ("trustees", lambda: KeyPolicy.of({}, threshold=1)),
        ("threshold", lambda: KeyPolicy.of(TRUSTEES, threshold=4)),
        ("policy", lambda: draft(policy=KeyPolicy.of(TRUSTEES, threshold=1))),
        ("opens", lambda: draft(opens=datetime(2030, 1, 1))),
        ("closes", lambda: draft(closes=OPENS)),
        ("origin", lambda: draft(origin="a b")),
        ("minimum", lambda: draft(minimum=None)),
    ],
)
def test_error_in_building_a_draft_names_its_argument(argument, build) -> None:
    with pytest.raises(ParameterError) as refusal:
        build()
    assert refusal.value.argument == argument
