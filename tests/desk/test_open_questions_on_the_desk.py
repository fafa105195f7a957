# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk asks the library's open questions on a table (BOX-24), and imports nothing before the answer."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from desk.test_hosted_election import TWO_LISTS
from support.desk_client import Desk
from support.hosted_desk import hosting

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
    if heading in desk.alert:  # they may be the voters' numbers as well
        desk.fill({"answer-columns": "none"}).press(ANSWER)
    assert [voter.slots[0].weight for voter in desk.office.voters()] == weights


def test_student_numbers_are_offered_as_the_voters_numbers(desk: Desk) -> None:
    desk.step("electors/").read(roll("Student number", 20231045, 20229917, 20240002))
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


def test_review_shows_a_question_that_a_program_left_open(desk: Desk) -> None:
    desk.save(TWO_LISTS).step("electors/").read(roll("Town", "Nice", "Metz", "Pau"))
    desk.office.import_roll(b"voter_id,name,Mandats\nA,Ada Roy,12\nB,Bo Duc,40\nC,Cy Lys,7\n")
    text = desk.step("review/").text
    assert "Mandats" in text
    assert "Answer on this page" in text
    assert "--column" not in text
