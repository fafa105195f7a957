# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk asks the library's open questions on a table (BOX-24), and imports nothing before the answer."""

from __future__ import annotations

import io
import json
from collections.abc import Iterator
from pathlib import Path

import pytest
from openpyxl import Workbook

from desk.test_hosted_election import TWO_LISTS
from support.desk_client import Desk
from support.hosted_desk import hosting
from support.stored_questions import store_question

ANSWER = "Save the answers"
LISTS = b"List,List position,Last name,First name\nAvenir,3,Roy,Ada\nAvenir,1,Duc,Bo\nAvenir,2,Lys,Cy\nBase,2,Fay,Di\nBase,1,Gal,Ed\n"


@pytest.fixture
def desk(tmp_path: Path) -> Iterator[Desk]:
    with hosting(tmp_path / "site") as site:
        yield site.desk.begin("lists", "Conseil")


def roll(heading: str, *cells: object) -> bytes:
    people = zip(("Ada Roy", "Bo Duc", "Cy Lys"), cells, strict=True)
    lines = (f"{name},{name[0]}@example.org,{cell}\n" for name, cell in people)
    return f"Name,Email,{heading}\n{''.join(lines)}".encode()


@pytest.mark.parametrize(
    ("heading", "answer", "weights"),
    [("vote_weight", "weight=2", [12, 40, 7]), ("Nombre de mandats", "none", [1, 1, 1])],
)
def test_column_of_numbers_waits_for_an_answer(
    desk: Desk, heading: str, answer: str, weights: list[int]
) -> None:
    assert heading in desk.step("electors/").read(roll(heading, 12, 40, 7)).alert
    assert heading in desk.press(ANSWER).alert  # a menu that is left on "Ignore" is no answer
    assert not desk.office.voters()
    desk.fill({"answer-columns": answer}).press(ANSWER)
    assert [voter.slots[0].weight for voter in desk.office.voters()] == weights


def test_distinct_numbers_are_offered_as_the_voters_numbers(desk: Desk) -> None:
    desk.step("electors/").read(roll("Mitglied", 20231045, 20229917, 20240002))
    desk.fill({"answer-columns": "voter_id=2"}).press(ANSWER)
    assert {voter.id for voter in desk.office.voters()} == {"20231045", "20229917", "20240002"}


def test_places_on_a_list_are_asked_for(desk: Desk) -> None:
    assert "List position" in desk.read(LISTS).alert
    desk.fill({"answer-columns": "position=1"}).press(ANSWER)
    assert desk.page.select_one("textarea[name$=-people]").text.split() == [
        "Bo",
        "Duc",
        "Cy",
        "Lys",
        "Ada",
        "Roy",
    ]


def test_one_question_shows_the_values_and_offers_none_first_without_choosing_it(desk: Desk) -> None:
    desk.step("electors/").read(roll("Can vote,Age,Ref", "yes,52,17", "no,48,25", "yes,31,31"))
    assert all(
        words in desk.alert for words in ("Can vote (C) – yes (2), no (1)", "Age (D) – 52, 48, 31", "Ref")
    )
    radios = desk.page.select("[name=answer-columns]")
    assert (radios[0]["value"], [one for one in radios if one.has_attr("checked")]) == ("none", [])
    desk.fill({"answer-columns": "none"}).press(ANSWER)
    assert len(desk.office.voters()) == 3


def test_ticked_value_leaves_its_people_out(desk: Desk) -> None:
    desk.step("electors/").read(roll("Can vote", "yes", "no", "yes"))
    desk.fill({"skip-value-1": True}).press(ANSWER)
    assert sorted(voter.name for voter in desk.office.voters()) == ["Ada Roy", "Cy Lys"]


def test_recognised_column_of_votes_answers_nothing(desk: Desk) -> None:
    desk.step("electors/").read(roll("weight,Capital", "1,52", "1,48", "1,31"))
    assert "Capital" in desk.press(ANSWER).alert
    assert not desk.office.voters()


@pytest.mark.parametrize(
    ("answer", "electors"), [({"skip_hidden": True}, 2), ({"answer-columns": "none"}, 3)]
)
def test_hidden_rows_wait_for_an_answer(desk: Desk, answer: dict, electors: int) -> None:
    book, file = Workbook(), io.BytesIO()
    for line in roll("Town", "Nice", "Metz", "Pau").decode().splitlines():
        book.active.append(line.split(","))
    book.active.row_dimensions[3].hidden = True
    book.save(file)
    assert "1 hidden row" in desk.step("electors/").read(file.getvalue()).alert
    desk.fill(answer).press(ANSWER)
    assert len(desk.office.voters()) == electors


def test_withdrawn_candidate_is_left_out_by_a_value(desk: Desk) -> None:
    desk.read(b"List,Name,Status\nAvenir,Ada Roy,ok\nAvenir,Bo Duc,withdrawn\nBase,Di Fay,ok\n")
    desk.fill({"skip-value-1": True}).press(ANSWER)
    assert desk.page.select_one("textarea[name$=-people]").text.split() == ["Ada", "Roy"]


def test_review_shows_a_stored_question(desk: Desk) -> None:
    desk.save(TWO_LISTS).step("electors/").read(roll("Town", "Nice", "Metz", "Pau"))
    store_question(desk.office, "roll")
    text = desk.step("review/").text
    assert "Stimmen" in text
    assert "Answer on this page" in text
    assert "--column" not in text


def test_id_that_is_too_long_for_the_sign_in_is_corrected_first(desk: Desk) -> None:
    desk.step("electors/").read(roll("voter_id", "a" * 100, "b" * 101, "c"))
    assert "1 line to correct" in desk.alert
    assert "more than 100 characters" in desk.text


def test_question_that_an_earlier_release_stored_is_asked_again_whole(desk: Desk) -> None:
    desk.step("electors/").read(roll("Age,Can vote", "52,yes", "48,no", "31,yes"))
    (file,) = desk.office.folder.rglob("electors-preview.json")
    stored = json.loads(file.read_text())
    stored["preview"]["questions"] = [{"text": {"en": "Age?", "fr": "Âge ?"}, "columns": {"weight": [2]}}]
    file.write_text(json.dumps(stored))
    assert "Can vote" in desk.step("electors/").fill({"answer-columns": "none"}).press(ANSWER).alert
    assert not desk.office.voters()
