# SPDX-License-Identifier: GPL-3.0-or-later
"""Headings are recognised only where they are clear; otherwise they are left for the person to choose."""

from __future__ import annotations

import pytest

from evote.errors import ParameterError
from evote.storage.tables.common_columns import EMAIL, FIRST_NAME, LAST_NAME, PHONE, SEX, VOTER_ID, read_sex
from evote.storage.tables.header import Header, column_letter
from evote.storage.tables.reading import TableReader, read_rows
from evote.storage.tables.row_errors import Faults

COLUMNS = (VOTER_ID, LAST_NAME, FIRST_NAME, EMAIL, PHONE, SEX)


def rows(text: str, **options) -> list[dict[str, str]]:
    faults = Faults("{reason}", "", "")
    found = [row for _line, row in read_rows(TableReader(text.encode(), **options), COLUMNS, faults, 10_000)]
    faults.refuse_if_any()
    return found


@pytest.mark.parametrize(
    ("headings", "read", "doubts"),
    [
        ("Nom de naissance;Nom d’usage;Nom du responsable", {"name": 1}, {}),
        ("Téléphone;Téléphone portable;Téléphone d’urgence", {"phone": 1}, {}),
        ("E-mail pro;E-mail personnel", {}, {"email": [0, 1]}),
        ("Mail du responsable", {}, {"email": [0]}),
        ("N°;Matricule RH;Matricule du responsable", {"voter_id": 1}, {}),
        ("N°;Code postal;N° de sécurité sociale", {}, {"voter_id": [0]}),
        ("Téléphone;Tél;GSM", {"phone": 0}, {}),
        ("Téléphone professionnel", {}, {}),
        ("Civilité;Sexe", {"sex": 1}, {}),
    ],
)
def test_heading_is_read_only_if_it_is_clear(headings: str, read, doubts) -> None:
    header = Header(1, headings.split(";"), COLUMNS)
    assert (header.positions, header.doubts) == (read, doubts)


@pytest.mark.parametrize(
    "choices",
    [{"voter_id": "clé", "nom": "QUI"}, {"Matricule": "A", "name": "B"}, {"voter_id": 0, "name": 1}],
)
def test_column_is_chosen_by_heading_letter_or_index(choices) -> None:
    assert rows("Export\nClé;Qui\n1;Roy\n", choices=choices) == [{"voter_id": "1", "name": "Roy"}]


@pytest.mark.parametrize(
    ("choices", "cause"),
    [
        ({"email": "Courriel"}, r"no column 'Courriel' \(found: \[A\] Matricule, \[B\] Nom\)"),
        ({"age": "B"}, "'age' is none of the columns"),
        ({"name": "B", "email": "B"}, "email twice"),
        ({"name": ""}, "no column name"),
    ],
)
def test_impossible_choice_is_refused(choices, cause: str) -> None:
    with pytest.raises(ParameterError, match=cause):
        rows("Matricule;Nom\n1;Roy\n", choices=choices)


@pytest.mark.parametrize(
    "header",
    [
        "Matricule :;7;Nom :;Firme\n\nMatricule;Nom;Mail",
        "Identité;;Contact\nMatricule;Nom;Mail",
        "Matricule;Identité;\n;Nom;Mail",
    ],
)
def test_header_is_found_below_labels_and_across_two_rows(header: str) -> None:
    assert rows(f"{header}\n1;Roy;r@example.org\n") == [
        {"voter_id": "1", "name": "Roy", "email": "r@example.org"}
    ]


def test_header_line_and_skipped_lines_are_obeyed() -> None:
    found = rows("Matricule;Nom\n1;A\nNom;Matricule\nB;2\nC;3\n", header_line=3, skip_lines=[5])
    assert found == [{"voter_id": "2", "name": "B"}]


def test_progress_is_reported_for_a_long_table() -> None:
    calls = []
    rows("id;nom\n" + "1;A\n" * 2000, progress=lambda *call: calls.append(call))
    assert calls == [("lines", 1000, 2002), ("lines", 2000, 2002), ("lines", 2002, 2002)]


def test_column_letters_and_sexes_are_those_of_spreadsheets() -> None:
    assert list(map(column_letter, (0, 25, 26, 255))) == ["A", "Z", "AA", "IV"]
    assert list(map(read_sex, ("Mme", "2", "M.", "H", "Dr"))) == ["F", "F", "M", "M", ""]


def test_birth_name_fills_an_empty_usual_name() -> None:
    found = rows(
        "Trié par;Matricule;Nom\nMatricule;Nom de naissance;Nom d'usage;Prénom\n1;Roy;;Al\n2;Duc;Lee;Bo\n"
    )
    assert [row["name"] for row in found] == ["Roy", "Lee"]


def test_each_common_column_is_found_under_a_payroll_heading() -> None:
    columns = (VOTER_ID, LAST_NAME, EMAIL, PHONE, SEX)
    header = Header(1, ["Matricule paie", "Nom usuel", "Mél pro", "N° GSM", "Code sexe"], columns)
    assert [header.positions[column.name] for column in columns] == [0, 1, 2, 3, 4]
