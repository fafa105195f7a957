# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: a roll is not imported while an unread column or a hidden row could decide a seat."""

from __future__ import annotations

import io
from contextlib import suppress
from pathlib import Path

import openpyxl
import pytest

from evote._core.manifest.templates import small_list_election
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.office import read_roll
from evote.office.organiser_api import Office
from evote.office.readers.roll.reading import parse_roll
from evote.storage.tables.open_questions import OpenQuestionError
from evote.storage.tables.people.unread_columns import DOCUMENTED_DETAILS
from evote.storage.tables.reading import TableReader
from support.small_election import OPENS

DRAFT = small_list_election(OPENS).replace(parameters="toy-512")
WEIGHTED = (
    b"member_number,first_name,last_name,vote_weight\nM1,Ada,Roy,9\nM2,Bo,Duc,9\nM3,Cy,Lys,1\nM4,Di,Fay,1\n"
)
TOWNS = "Arles|Brest|Caen|Dijon|Épinal|Foix|Gap|Hyères|Issy|Joigny|Kourou|Lille"
MONTHS = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
]


def name_of(number: int) -> str:
    letters = "".join(chr(ord("a") + int(digit)) for digit in str(number))
    return f"Ada{letters} Roy{letters}"


def roll_with(cells: str | list[object], heading: str = "Autre", *, ids: bool = True) -> bytes:
    cells = cells.split("|") if isinstance(cells, str) else cells
    rows = [f"{name_of(number)};{cell}" + f";M{number}" * ids for number, cell in enumerate(cells)]
    return "\n".join([f"name;{heading}" + ";voter_id" * ids, *rows]).encode()


def question_on(table: bytes, **options):
    """Return the one question on a roll, or None if it is read."""
    reader = TableReader(table, **options)
    with collect_notices(), suppress(OpenQuestionError):
        read_roll(reader, DRAFT, numbering=True)
        return None
    (question,) = reader.questions
    return question


def workbook_with_hidden_rows() -> bytes:
    book, file = openpyxl.Workbook(), io.BytesIO()
    for line in roll_with(["Paris"] * 6, "Ville").decode().splitlines():
        book.active.append(line.split(";"))
    book.active.row_dimensions[3].hidden = book.active.row_dimensions[4].hidden = True
    book.save(file)
    return file.getvalue()


@pytest.fixture
def office(tmp_path: Path):
    with collect_notices():
        yield Office.create(tmp_path / "vote", DRAFT)


@pytest.mark.parametrize(
    "heading", ["Voting power at record date", "Mobile homes", "Name count", "Salaire", "票数"]
)
@pytest.mark.parametrize(
    "cells",
    [
        "12|40|7|3",
        "1|1|1|2",
        "|2||",
        "1,5|1|1|2",
        "3 voix|1 voix|1 voix|n/a",
        "125/1000|375/1000|250/1000|250/1000",
        "1 250|830|2 400|5 520",
        "2000|2000|1950|2050",
        "0.333333333|0.166666667|0.500000000",
        "0120000000|0040000000|0700000000",
        "0000001200|0000003400|0000000050",
        "1200 ordinary shares|3400 ordinary shares|50 ordinary shares",
        range(1, 13),
        range(1000, 2500, 10),
    ],
)
def test_numbers_that_differ_are_asked_about_under_any_heading(heading: str, cells) -> None:
    assert list(question_on(roll_with(cells, heading)).samples) == [1]


@pytest.mark.parametrize("heading", ["Can vote", "Member name status", "Date de sortie", "Членство"])
@pytest.mark.parametrize(
    "cells",
    [
        "yes|yes|no|yes",
        "Active|Lapsed|Honorary",
        "Full Member|Lapsed Member|Junior Member",
        "Paid up|Not paid|Left the club",
        "да|нет|да",
        "x||x|x",
        "|2026-03-01||",
        "01/02/2020|03/04/2021|05/06/2027|07/08/2019",
        [f"{day} March {2020 + day}" for day in range(1, 13)],
        "01/2020-12/2025|01/2021-12/2027",
        *(
            [form.format(month) for month in MONTHS]
            for form in ("3 {} 2024 00:00", "{} 24", "2024. {} 3.", "3 {} 24")
        ),
        "Chair|Treasurer|Secretary|Member|Member|Member|Lapsed|Honorary|Guest|Student|Student|Expelled",
        "Ordentliches Mitglied|Kein Stimmrecht|Vorstand Aktiv",
        [*map(name_of, range(11)), f"{name_of(11)} (resigned)"],
        [*map(name_of, range(5000, 6400)), *["Has Resigned"] * 600],
        TOWNS.replace("Gap", ""),
        [*["Lapsed"] * 6, *TOWNS.split("|")],
        [f"Grade {name_of(number % 30)}" for number in range(300)],
        [*["yes"] * 2600, "no"],
        [*(f"Via {name_of(number + 5000)[::-1].title()}" for number in range(1500)), ""],
    ],
)
def test_groups_dates_and_gaps_are_asked_about_under_any_heading(heading: str, cells) -> None:
    assert list(question_on(roll_with(cells, heading)).samples) == [1]


@pytest.mark.parametrize(
    "cells",
    [
        "0612345678|06 98 76 54 32|+33 6 11 22 33 44||(555) 123-4567",
        "ada@work.example||bo@work.example",
        "12 rue Haute|3 place du Marché|7 Mill Lane|1 rue Basse|Am Markt 1",
        "Eva Blanc|Tom Vidal|Ida Marin|Lou Petit|Noam Colin",
        [name_of(number).upper() for number in range(3)],
        TOWNS,
        "Paid|PAID| paid ",
        "1|1|1|1",
        "|n/a|-|",
        range(1, 41),
    ],
)
def test_names_addresses_phones_line_numbers_and_equal_cells_meet_no_question(cells) -> None:
    assert question_on(roll_with(cells)) is None


def test_first_column_that_counts_a_few_lines_meets_no_question() -> None:
    assert question_on("N°;name\n1.;Ada Roy\n2.;Bo Duc\n3.;Cy Lys\n".encode()) is None
    assert question_on(b"Stimmen;name\n2;Ada Roy\n3;Bo Duc\n4;Cy Lys\n") is not None
    assert question_on(b"Autre;name\n1;Ada Roy\n2;Bo Duc\n4;Cy Lys\n3;Di Fay\n") is not None
    assert question_on(b"Autre;name\n1;Ada Roy\n2;Bo Duc\n3;Cy Lys\n4;Di Fay\n", skip_lines=[3]) is None


@pytest.mark.parametrize("heading", DOCUMENTED_DETAILS[2:])
def test_whole_documented_heading_counts_as_read(heading: str) -> None:
    pages = (Path(__file__).parents[3] / "docs" / name for name in ("files.md", "fr/fichiers.md"))
    assert any(f"`{heading}`" in page.read_text(encoding="utf-8") for page in pages)
    assert question_on(roll_with("1|2|2|", heading)) is None
    assert question_on(roll_with("1|2|2|", f"{heading} fee")) is not None


def test_column_beyond_those_that_are_judged_is_asked_about() -> None:
    headings = ";".join(f"c{number}" for number in range(300))
    assert question_on(roll_with([";" * 299 + "no", ";" * 299 + "yes"], headings)) is not None


@pytest.mark.parametrize(
    "cells", ["48213|10977|33020", "2001|2002|2003", "s1234|s2931|s0077", "aroy|bduc|clys"]
)
def test_distinct_values_of_a_roll_without_ids_are_offered_as_ids(cells: str) -> None:
    table = roll_with(cells, "Mitglied", ids=False)
    assert question_on(table).columns["voter_id"] == [1]
    assert question_on(table, choices={"voter_id": "B"}) is None
    assert question_on(table, ignore_other_columns=True) is None


def test_heading_that_may_be_the_ids_joins_the_one_question() -> None:
    question = question_on(b"Ref;name;Dues\n17;Ada Roy;paid\n25;Bo Duc;due\n31;Cy Lys;paid\n")
    assert (list(question.samples), question.columns["voter_id"]) == ([0, 2], [0])


@pytest.mark.parametrize(
    ("headings", "name"),
    [
        ("Identifiant PP,Nom d'exercice,Prénom d'exercice", "Maëlle AUBERT"),
        ("Student number,Name,Prénom", "Maëlle AUBERT"),
    ],
)
def test_ids_of_directories_and_schools_are_recognised(headings: str, name: str) -> None:
    with collect_notices():
        roll = read_roll(f"{headings}\n99900001000,AUBERT,Maëlle\n99900001037,GARNIER,Noé\n", DRAFT).roll
    assert (roll.entries[0].id, roll.entries[0].name) == ("99900001000", name)


def test_import_with_a_question_stores_nothing_and_its_error_has_no_cell(office: Office, caplog) -> None:
    office.import_roll(b"voter_id,name\nA,Ada Roy\n")
    reader = TableReader(roll_with("Lapsed|Active|Lapsed", "Dues"))
    with pytest.raises(ParameterError, match=r"\[B\] Dues.*ignore_other_columns=True") as caught:
        office.import_roll(reader)
    assert (caught.value.check, [voter.id for voter in office.voters()]) == ("BOX-24", ["A"])
    assert "Lapsed" not in f"{caught.value} {vars(caught.value)} {caught.value.for_commands} {caplog.text}"
    assert str(reader.questions[0].samples[1]) == "Lapsed (2), Active (1)"
    assert not list((office.folder / "private").glob("questions-*"))


@pytest.mark.parametrize(
    ("answer", "weights"),
    [
        ({"choices": {"weight": "D"}}, [9, 9, 1, 1]),
        ({"choices": {"weight": ""}}, [1, 1, 1, 1]),
        ({"ignore_other_columns": True}, [1, 1, 1, 1]),
        ({"skip_values": [("vote_weight", "9")]}, [1, 1]),  # all alike, once those are left out
    ],
)
def test_answer_lets_the_roll_in(office: Office, answer: dict, weights: list[int]) -> None:
    roll = office.import_roll(TableReader(WEIGHTED, **answer))
    assert [voter.slots[0].weight for voter in roll.entries] == weights


@pytest.mark.parametrize(
    ("other", "is_asked"),
    [
        ("52|48|31", False),
        ("1|0|1", True),
        ("1|2|1", True),
        ("yes|no|yes", True),
        ("1 - Active|9 - Resigned|2 - Honorary", True),
        ("2027|2024|2026", True),
        ("120,00|0,00|80,00", True),
        ("120|unpaid|80", True),
    ],
)
def test_column_of_votes_answers_for_other_quantities_only(other: str, *, is_asked: bool) -> None:
    cells = [f"{votes};{cell}" for votes, cell in zip((9, 4, 1), other.split("|"), strict=True)]
    question = question_on(roll_with(cells, "Stimmen;Autre"), choices={"weight": "Stimmen"})
    assert (question is not None) == is_asked


def test_hidden_rows_are_asked_about(office: Office) -> None:
    data = workbook_with_hidden_rows()
    with pytest.raises(ParameterError, match="2 hidden rows"):
        office.import_roll(data)
    assert office.import_roll(TableReader(data, skip_hidden=True)).voters == 4
    assert office.import_roll(TableReader(data, ignore_other_columns=True)).voters == 6


@pytest.mark.parametrize("values", [(9, 9, 1), (True, False, True), (None, "2026-03-01", None)])
def test_dictionaries_follow_the_same_rule(office: Office, values: tuple) -> None:
    rows = [{"voter_id": number, "email": f"m{number}@example.org", "club": "Tennis"} for number in range(3)]
    assert office.import_roll(rows).voters == 3
    with pytest.raises(ParameterError, match=r"not read: \[D\] other\.") as caught:
        office.import_roll(row | {"other": value} for row, value in zip(rows, values, strict=True))
    assert caught.value.check == "BOX-24"


@pytest.mark.parametrize("verbatim", [False, True])
def test_comparison_with_a_roll_asks_nothing(*, verbatim: bool) -> None:
    with collect_notices():
        assert parse_roll(roll_with("yes|no|yes"), DRAFT, verbatim=verbatim).voters == 3
        assert parse_roll(workbook_with_hidden_rows(), DRAFT, verbatim=verbatim).voters == 6


@pytest.mark.parametrize(
    ("cells", "is_asked"),
    [("s1234|s2931|s0077", False), ("20231045|20229917|20240002", False), ("1200|3400|50", True)],
)
def test_roll_that_is_said_to_have_no_ids_is_still_asked_about_numbers(cells: str, *, is_asked: bool) -> None:
    question = question_on(roll_with(cells, "No of shares", ids=False), choices={"voter_id": ""})
    assert (question is not None) == is_asked


@pytest.mark.parametrize(
    ("cells", "offered"), [("12|40|7", {"weight": [1]}), ("1|0|1", {}), ("1||1", {}), ("2100,50|2237,50", {})]
)
def test_only_what_can_be_votes_is_offered_as_votes(cells: str, offered: dict) -> None:
    assert question_on(roll_with(cells)).columns == offered


def test_advice_does_not_name_the_same_column_for_ids_and_votes() -> None:
    question = question_on(roll_with(["517;2", "702;2", "644;9"], "Mitglied;Stimmen", ids=False))
    assert "--column voter_id=B, --column weight=C" in str(question.for_commands)


def test_names_under_unknown_headings_are_offered_one_after_the_other() -> None:
    table = "Imię;Nazwisko;Mail\nAda;Roy;x1@x.org\nBo;Rey;x2@x.org\n".encode()
    assert question_on(table).columns["name"] == [0, 1]
    assert question_on(table, choices={"name": 1}).columns["first_name"] == [0]


def test_everybody_with_a_date_of_leaving_can_be_left_out(office: Office) -> None:
    reader = TableReader(roll_with([*(f"2026-03-{day}" for day in range(10, 20)), "", "n/a"], "Left"))
    with pytest.raises(OpenQuestionError):
        office.import_roll(reader)
    assert reader.lines.unread_values == [(1, "(filled)", 10), (1, "", 2)]
    assert office.import_roll(TableReader(reader.data, skip_values=[("Left", "(filled)")])).voters == 2


def test_reader_that_is_given_a_path_says_that_it_takes_bytes(office: Office) -> None:
    with pytest.raises(ParameterError, match="bytes"):
        office.import_roll(TableReader("roll.xlsx"))


def test_group_of_empty_cells_leaves_out_placeholders_too(office: Office) -> None:
    table = roll_with("yes|n/a|yes|-|yes", "Paid")
    assert str(question_on(table).samples[1]) == "yes (3), empty cell (2)"
    assert office.import_roll(TableReader(table, skip_values=[("Paid", "")])).voters == 3


@pytest.mark.parametrize(("cells", "value"), [("12|0|40", "0"), ("Active|Lapsed|Active", "Lapsd")])
def test_value_answers_neither_for_remaining_numbers_nor_if_it_is_mistyped(cells: str, value: str) -> None:
    assert question_on(roll_with(cells), skip_values=[("Autre", value)]) is not None


def test_address_under_the_sites_other_headings_meets_no_question() -> None:
    cells = ["1 Mill Lane;Leeds;10115", "2 Mill Lane;Leeds;80331"]
    assert question_on(roll_with(cells, "Street;City;Zip")) is None
    assert question_on(
        roll_with([f"{cell};{n}" for n, cell in zip((12, 40), cells, strict=True)], "Street;City;Zip;Land")
    )
