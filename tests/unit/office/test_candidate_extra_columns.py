# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: a table that names its contests by id is not refused for the organiser's own columns."""

from __future__ import annotations

import pytest

from evote import Office
from evote._core.manifest.templates import works_council
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.storage import MemoryStorage
from evote.storage.tables.reading import TableReader
from support.spreadsheets import answered


def table(heading: str, first: str, second: str) -> str:
    return f"Scrutin;Liste;Nom;Age;{heading}\nTitulaires;A;Roy;1;{first}\nTitulaires;A;Sy;2;{second}\n"


def imported(data: str | TableReader, *, is_council: bool = True):
    draft = works_council(1_900_000_800)
    for name, asked in () if is_council else draft.questions.items():
        draft = draft.with_question(name, asked.replace(strike=False, result=asked.result.replace(struck="")))
    office = Office.create(MemoryStorage(), draft)
    office.import_lists(data)
    return office.draft.contests


@pytest.mark.parametrize(
    ("heading", "first", "second", "is_council"),
    [
        ("Collège", "Tous", "Tous", True),
        ("Collège", "Tous", "", True),
        ("T/S", "T", "", True),
        ("Sièges", "Paris", "Lyon", True),
        ("Sièges réservés", "non", "non", True),
        ("Syndicat", "CGT", "FO", True),
        ("Répartition", "60 %", "40 %", True),
        ("N° d'ordre", "A12", "", True),
        ("DDN", "01/02/1980", "01/02/1980", True),
        ("Sexe;Sexe", "F;F", "H;H", True),
        ("Collège", "Nord", "Sud", False),
        ("T/S", "T", "T", False),
        ("Sièges", "12", "12", False),
        ("Syndicat", "CGT", "", False),
    ],
)
def test_extra_column_is_ignored_and_named(
    heading: str, first: str, second: str, *, is_council: bool
) -> None:
    with collect_notices() as told:
        found = imported(answered(table(heading, first, second)), is_council=is_council)
    assert found == imported(table("Notes", "", ""), is_council=is_council)
    assert f"These columns were ignored: {heading.replace(';', ', ')}." in told.sentences


@pytest.mark.parametrize("cells", [("Collège", "Cadres", "Ouvriers"), ("T/S", "T", "S")])
def test_colleges_and_kinds_of_seat_are_never_merged(cells: tuple[str, str, str]) -> None:
    with pytest.raises(ParameterError, match=r"new contests|disagree"):
        imported(table(*cells))


def test_chosen_column_is_never_ignored() -> None:
    with pytest.raises(ParameterError, match="not a number of seats"):
        imported(TableReader(table("Sièges", "x", "x").encode(), {"sièges": "E"}))


def test_surname_total_and_percent_sign_in_a_name_are_accepted() -> None:
    full, _ = imported("contest,list,nom,prénom,age,unions\ntitulaires,A,Total,Ana,1,100% Libre:2;B:1\n")
    (made,) = full.questions[0].options
    assert (made.candidates[0].name, made.unions[0].name) == ("Ana Total", "100% Libre")
