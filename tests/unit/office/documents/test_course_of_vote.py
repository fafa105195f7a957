# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes say who held the key and when voters could really vote (DOC-5, DOC-6, RMT-21)."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest

from evote import KeyPolicy
from evote.manifest import Question
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import RecordContents, read_record
from support.document_text import minutes, words
from support.hosted import CLOSES, GRACE_ENDS, OPENS, HostedElection, hosted_draft
from support.sample_question_results import meeting, motion, read, votes


@pytest.fixture(scope="module")
def eventful() -> RecordContents:
    """A server-held vote that is held for ten minutes, suspended, resumed, extended, and suspended for good."""
    hosted = HostedElection.create(draft=hosted_draft(KeyPolicy.server_held("vote.example.org")))
    hosted.exchange.submit()
    hosted.exchange.advance()
    hosted.exchange.hold(True)
    hosted.at(OPENS)
    hosted.exchange.hold(False)
    hosted.at(OPENS + 600)
    hosted.cast()
    office = hosted.office
    for hour, amend in enumerate((office.suspend, office.resume, office.suspend), 1):
        hosted.at(OPENS + 3600 * hour)
        amend(reason="A complaint.")
        hosted.exchange.advance()
    office.extend_vote(CLOSES + 3600, grace_ends=GRACE_ENDS + 3600, reason="A power cut.")
    hosted.exchange.advance()
    hosted.at(CLOSES + 3600)
    return read_record(office.record, office.verify())


@pytest.mark.e2e
@pytest.mark.parametrize("language", ["en", "fr"])
def test_server_held_minutes_name_no_bureau(eventful: RecordContents, language: str) -> None:
    for reading in (eventful, replace(eventful, act=None, destroyed=())):
        text = words(minutes_printout(reading), language)
        assert not re.findall("(?i)bureau|committee|technici|aloud|haute voix|trustees|détenteurs", text)


@pytest.mark.parametrize(
    "said",
    [
        "was open from 15 January 2027 at 9:10 to 15 January 2027 at 18:00",
        "Vote opened, box and attendance list empty 15 January 2027 at 9:10",
        "opened late: on 15 January 2027 at 9:10, instead of 15 January 2027 at 9:00",
        "at 10:00, and resumed by an act of 15 January 2027 at 11:00",
        "at 12:00, and was never resumed",
        "Contest suspended 15 January 2027 at 12:00 Council A complaint.",
        "'Council' was never resumed",
        "Sealed closing time 15 January 2027 at 17:00 Closing time as amended 15 January 2027 at 18:00",
        "18:20 at the latest; the vote was closed before then",
        "Amendment 1: suspended: Council.",
        "Amendment 1: suspended Council.",
        "No person has signed them.",
        "Closing act entered in the log",
        "The server has declared its key destroyed.",
    ],
)
def test_minutes_give_true_course_of_vote(eventful: RecordContents, said: str) -> None:
    assert said in words(minutes_printout(eventful))


def test_closing_after_grace_period_keeps_official_hour(eventful: RecordContents) -> None:
    late = replace(eventful, closing=eventful.closing.replace(time=GRACE_ENDS + 7200))
    text = minutes(late)
    assert "to 15 January 2027 at 18:00 (Paris time)" in text
    assert (
        "finish until 15 January 2027 at 18:20. The ballot box was frozen on 15 January 2027 at 19:20."
        in text
    )
    assert not re.findall("finish until|was frozen on", minutes(eventful))


def test_minutes_give_tie_rule_only_where_there_is_one() -> None:
    board = Question.of_candidates("Board", ["Ada", "Bea"], seats=1)
    assert "Rule in case of a tie: drawing of lots." in minutes(read(meeting(12, (board, votes(3, 2)))))
    assert "Rule in case of a tie" not in minutes(read(meeting(12, (motion("Statuts"), votes(3, 2)))))


@pytest.mark.parametrize("contests", [None, ["ag"]], ids=["short", "full"])
def test_question_keeps_its_own_number_alone(contests: list[str] | None) -> None:
    held = meeting(5, (motion("4. Accounts"), votes(3, 1)), (motion("5. Subscription"), votes(3, 1)))
    text = words(minutes_printout(read(held), contests))
    assert text.count("5. Subscription") == 2  # on the first page, and as a heading
    assert not re.search(r"\d\. [45]\. ", text)
