# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: in a box, one line is one item. Its shape can raise a doubt, which changes nothing."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from evote.notices import collect_notices
from evote.office.readers.agenda.items import read_items
from evote.office.readers.doubts import collect_doubts
from evote.storage.tables.row_errors import Faults
from support.properties import examples


def read(text: str, **options) -> tuple[list[str], list[str], list[int]]:
    """Return the items, the subjects of the doubts, and the refused lines."""
    faults = Faults("{reason}", "", "")
    with collect_notices(), collect_doubts() as doubts:
        items = read_items(text, faults, **options)
    return [item.text for item in items], [doubt["subject"] for doubt in doubts], sorted(faults.bad_lines)


@pytest.mark.parametrize(
    "markers",
    [
        "• |• ",
        "-|* ",
        "\uf0b7\t|o\t",
        "1.\t|2.\t",
        "(1) |(2) ",
        "1\t|2\t",
        "1° |2° ",
        "1 - |2 - ",
        "a) |b) ",
        "|",
    ],
)
def test_markers_are_dropped_if_every_line_has_its_own(markers: str) -> None:
    first, second = markers.split("|")
    assert read(f"\ufeff {first}New  fees\r\n\xa0\r\n{second}Roof\n") == (["New fees", "Roof"], [], [])


@pytest.mark.parametrize(
    "text",
    [
        "A. Roy\nB. Duc",
        "1 new court\n2 new nets",
        "-5 %\n-10 %",
        "1.5% more\n2.5% more",
        "1 - 2 days\n2 - 3 days",
        "1. Mai als Termin festlegen",
        "Agenda\nAny other business",
    ],
)
def test_what_only_looks_like_a_marker_or_a_heading_stays(text: str) -> None:
    assert read(text) == (text.splitlines(), [], [])


@pytest.mark.parametrize(
    ("text", "are_people", "subject"),
    [
        ("Chair: Ada Roy\nYes", True, "Chair: Ada Roy"),
        ("Roy\tAda\t31/05/1964\nBo Duc\t2", True, "Roy Ada"),
        ("Ada Roy\t31 mai 1964\nBo Duc + Chair: Cy Lys 31/05/1964", True, "Chair: Cy Lys"),
        ("Chair\nAda Roy\n\nTreasurer\nBo Duc", True, "Treasurer"),
        ("Amend as follows:\nDelete rule 9", False, "Amend as follows:"),
        ("Fees\n- Roof", False, "- Roof"),
        ("Fees\n3. Roof", False, "3. Roof"),
        ("2. Ada Roy\n3. Bo Duc", True, "2. Ada Roy"),
    ],
)
def test_shape_of_an_agenda_is_quoted(text: str, are_people: bool, subject: str) -> None:
    assert read(text, are_people=are_people) == (list(filter(None, text.splitlines())), [subject], [])


@pytest.mark.parametrize("space", ["", " "])
def test_dropped_numbers_that_may_be_ordinals_are_mentioned(space: str) -> None:
    assert read(f"1.{space}Vorsitz\n2.{space}Kassenwart") == (["Vorsitz", "Kassenwart"], ["Vorsitz"], [])
    assert read("- 1. Vorsitz\n- 2. Kassenwart") == (["1. Vorsitz", "2. Kassenwart"], [], [])
    assert read(f"1.{space}Ada Roy", are_people=True) == (["Ada Roy"], [], [])


def test_numbers_and_empty_lines_of_an_agenda_raise_no_doubt() -> None:
    assert read("4.\tMinutes\n5.\tFees\n\n6.\tRoof") == (["4. Minutes", "5. Fees", "6. Roof"], [], [])


def test_refusals_name_their_lines_and_spare_what_the_draft_has() -> None:
    people = "Chair :\nAda Roy\n\nBo <bo@example.org>\na\x07b\n" + "x" * 1001
    assert read(people, are_people=True)[2] == [1, 4, 5, 6]
    assert read("Chair :\nAda Roy", are_people=True, known={"Chair :"})[1:] == ([], [])
    assert read("Fees\nRoof\nFEES")[2] == [3]


PIECES = [
    "1. ",
    "2. ",
    "3) ",
    "a) ",
    "- ",
    "• ",
    "Chair",
    "Ada Roy",
    ", ",
    " and ",
    ":",
    "\t",
    " ",
    "(2 seats)",
    "é",
    "5",
]


@settings(max_examples=examples(300))
@given(st.lists(st.lists(st.sampled_from(PIECES), max_size=5).map("".join), max_size=5), st.booleans())
def test_each_line_is_one_item_and_reading_it_again_changes_nothing(
    lines: list[str], are_people: bool
) -> None:
    items, _subjects, refused = read("\n".join(lines), are_people=are_people)
    typed = [" ".join(line.split()) for line in lines if line.strip()]
    assert len(items) == len(typed)
    assert all(
        item and line.endswith(" ".join(item.split())) for item, line in zip(items, typed, strict=True)
    )
    if not refused:
        assert read("\n".join(items), are_people=are_people, known=items) == (items, [], [])
