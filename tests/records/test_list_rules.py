# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-30 to SEA-32 in one signed record: the three verifiers, the minutes and the second round."""

from __future__ import annotations

from collections import Counter
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest

from evote.ballot import Choice
from evote.languages import translate
from evote.office.documents.minutes_act_text import _describe_seats
from evote.office.documents.record_reader import read_record
from evote.office.documents.seal_text import describe_seal
from evote.office.setup.second_round import _describe_bonuses, second_draft
from evote.verify import audit_record
from evote.web._hosting.screens.page_locale import FixedLocale, using_locale
from evote.web._hosting.screens.question_text import QuestionText
from evote.web._hosting.screens.result_view_models import DisplayedResult
from records import honest
from support.document_text import minutes
from support.list_rules import EXAMPLES
from support.list_seats import derive_seats
from support.offline_check import answers_to
from support.second_verifier import second_report

COUNTED = (
    "admitted-votes",
    "small-lists",
    "two-lead",
    "all-by-bonus",
    "short-leader",
    "youngest",
    "passed-to-admitted",
)


def voted(folder: Path, names: tuple[str, ...]):
    """One weighted ballot stands for all the votes of a list."""
    roll = {f"{name}-all": Counter(EXAMPLES[name].votes) for name in names}
    world = honest.sealed(
        folder, roll, tuple(EXAMPLES[name].contest(name).replace(title=name) for name in names)
    )
    world.open()
    world.publish(
        [
            world.encrypt(f"{name}-all", Choice.list(letter), votes)
            for name in names
            for letter, votes in zip("abcd", EXAMPLES[name].votes, strict=False)
        ]
    )
    return world


@pytest.fixture(scope="module")
def record(tmp_path_factory: pytest.TempPathFactory) -> Path:
    world = voted(tmp_path_factory.mktemp("list-rules"), COUNTED)
    world.finish()
    return world.record.path


@pytest.fixture(scope="module")
def reading(record: Path):
    return read_record(record, audit_record(record))


def test_examples_give_their_seats_in_both_verifiers(record: Path, reading) -> None:
    assert second_report(record).findings == reading.report.failures == []
    assert reading.election.manifest.version == 8
    for name in COUNTED:
        assert tuple(one.seats for one in reading.outcomes[name].lists) == EXAMPLES[name].filled


@pytest.mark.e2e
def test_page_accepts_the_record(record: Path) -> None:
    assert [found["answer"] for found in answers_to(record)] == ["adopted"]


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["admitted-votes", "small-lists", "two-lead", "youngest"])
def test_all_verifiers_refuse_seats_that_ignore_a_rule(tmp_path: Path, name: str) -> None:
    ignored = {
        "admitted-votes": {"threshold": None},
        "small-lists": {"method": "highest-average"},
        "two-lead": {"bonus_seats": None},
        "youngest": {"tie_rule": ["oldest-candidate"]},
    }
    world = voted(tmp_path, (name,))
    contest = world.election.manifest.contest(name)
    wrong = derive_seats(world.election, contest.replace(**ignored[name]), (0, *EXAMPLES[name].votes), None)
    world.finish(
        lambda path, made: (
            made.replace(lists=wrong.lists, steps=wrong.steps, vacant=wrong.vacant)
            if path == f"seats/{name}.json"
            else made
        )
    )
    record = world.record.path
    assert audit_record(record).failures[0].check == "SEA-9"
    assert second_report(record).findings[0][0] == "SEA-9"
    assert answers_to(record)[0]["check"] == "SEA-9"


def test_minutes_state_the_rules_and_what_follows_from_them(reading) -> None:
    text = " ".join(minutes(reading).split())
    for sentence in (
        "To win seats, a list needs at least 10% of the valid votes.",
        "Votes needed to reach the threshold: 10 of 100. This list does not reach the threshold: List C.",
        "The bonus goes to “List A”.",
        "not admitted",
        "divided by the seats that are shared: 91",
        "by 3 before its second",
        "Tied for the most votes: List A; List B.",
        "In line for seat 3: A3 (List A) / B1 (List B). Ranks by age, where 1 is the oldest: 6 / 3.",
        "List A has the votes for 3 seats by quotient, but only 1 candidate.",
    ):
        assert sentence in text
    assert text.count("The quotient is") == 4  # not under Sainte-Laguë, nor where no seat is shared


def test_trustees_read_the_rules_before_they_sign_the_seal(reading) -> None:
    lines = describe_seal(reading.election.seal, reading.election, None)
    text = " ".join(translate("en", line) for line in lines if not isinstance(line, bytes))
    for words in (
        "at least 10%",
        "a bonus of 2 seats",
        "Sainte-Laguë",
        "youngest candidate",
        "From oldest to youngest",
    ):
        assert words in text


def test_second_round_keeps_the_bonus_only_if_no_seat_was_filled(reading) -> None:
    sealed = reading.election.manifest
    draft = second_draft(sealed, reading.outcomes)
    assert {one.id: one.bonus_seats for one in draft.contests} == {
        "two-lead": 2,
        "short-leader": None,
        "passed-to-admitted": None,
    }
    assert draft.contest("passed-to-admitted").threshold
    kept, dropped = (translate("en", remark) for remark in _describe_bonuses(sealed, draft))
    assert "keeps the bonus" in kept
    assert "has no bonus" in dropped


def test_trustees_are_told_why_lists_have_no_seat(reading) -> None:
    def signed(name: str) -> str:
        counted = next(one for one in reading.contests if one.contest.id == name)
        return " ".join(translate("en", line) for line in _describe_seats(name, counted, counted.outcome))

    assert "Tied for the most votes: List A; List B." in signed("two-lead")
    assert "Nobody is elected." in signed("two-lead")
    assert "does not reach the threshold: List C." in signed("admitted-votes")


def test_results_page_explains_the_bonus_and_the_threshold(reading) -> None:
    counted = next(one for one in reading.contests if one.contest.id == "admitted-votes")
    (result,) = counted.questions
    with using_locale(FixedLocale("en", ZoneInfo("UTC"), "en")):
        sentences = DisplayedResult(QuestionText(counted.contest, result.question), result).ties
    assert any("bonus of 2 seats" in sentence for sentence in sentences)
    assert "This list does not reach the threshold: List C." in sentences
