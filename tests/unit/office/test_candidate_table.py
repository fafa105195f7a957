# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: which contest a line of candidates is for, and the cells that have a syntax."""

from __future__ import annotations

import pytest

from evote import Office
from evote._core.manifest.templates import works_council
from evote.errors import ParameterError
from evote.office.readers.candidates.cells import parse_rank, parse_unions
from evote.office.readers.candidates.table import read_candidates
from evote.office.readers.candidates.targets import CandidateTarget
from evote.office.review.checklist import check_set_up
from evote.storage import MemoryStorage
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults

TARGETS = [
    CandidateTarget(f"{title.lower()}{suffix}", (title,), college, kind)
    for suffix, college in (("", "1er collège (employés)"), ("-2", "Cadres"))
    for title, kind in (("Titulaires", "full"), ("Suppleants", "substitutes"))
]


def target_of(headings: str, cells: str, *, may_add: bool = True) -> str:
    faults, reader = (
        Faults("{reason}", "", ""),
        TableReader(f"{headings};Liste;Nom\n{cells};A;Roy\n".encode()),
    )
    table = read_candidates(reader, TARGETS, faults, may_add=may_add)
    faults.refuse_if_any()
    return next(
        target.name or f"new {target.kind}: {target.college}" for target in table if table[target].lists
    )


@pytest.mark.parametrize(
    ("headings", "cells", "target"),
    [
        ("contest", "titulaires", "titulaires"),
        ("Scrutin", "Membres suppléants – Cadres", "suppleants-2"),
        ("Scrutin;Collège", "titulaires;cadre", "titulaires-2"),
        ("Collège électoral;Titulaire / Suppléant", "1;S", "suppleants"),
        ("Scrutin;Collège", "Suppléant(e);Employés", "suppleants"),
        ("Scrutin", "Titulaires non cadres", "new full: Non cadres"),
        ("Scrutin", "CSE - Suppléants (agents de maîtrise)", "new substitutes: Agents de maîtrise"),
        ("Scrutin;Collège", "Titulaires;3", "new full: 3"),
    ],
)
def test_line_finds_its_contest(headings: str, cells: str, target: str) -> None:
    assert target_of(headings, cells) == target


@pytest.mark.parametrize(
    ("headings", "cells", "cause"),
    [
        ("Scrutin", "Titulaires", "no single question"),
        ("Collège", "Cadres", "no single question"),
        ("Scrutin", "Titulaires cadrse", "very like 'Cadres'"),
        ("Scrutin;Collège", "Titulaires;Emplyés", "very like"),
        ("Scrutin;Collège", "Titulares;Cadres", "no contest"),
        ("Scrutin;Collège", "Titulaires cadres;Employés", "Titulaires cadres"),
        ("Scrutin;T/S", "Titulaires cadres;S", "disagree"),
    ],
)
def test_unclear_contest_is_refused(headings: str, cells: str, cause: str) -> None:
    with pytest.raises(ParameterError, match=cause):
        target_of(headings, cells)


def test_second_round_gets_no_new_contest() -> None:
    with pytest.raises(ParameterError, match="no contest"):
        target_of("Scrutin", "Titulaires ouvriers", may_add=False)


def test_one_file_per_college_adds_up() -> None:
    office = Office.create(MemoryStorage(), works_council(1_900_000_800))
    for college, seats in (("Ouvriers", 3), ("Cadres", 1), ("Ouvriers", 2)):
        office.import_lists(f"college,seat,seats,list,candidate,age\n{college},T,{seats},A,Roy,1\n")
    assert {contest.id: contest.questions[0].seats for contest in office.draft.contests} == {
        "titulaires-ouvriers": 2,
        "suppleants-ouvriers": 3,
        "titulaires-cadres": 1,
        "suppleants-cadres": 1,
    }


@pytest.mark.parametrize(
    "cell", ["A 70 %, B 30 %", "A (70%) / B (30 %)", "A : 70 % et B : 30 %", "A 70;B 30"]
)
def test_percentages_split_a_joint_list(cell: str) -> None:
    assert parse_unions(cell) == [("A", 70), ("B", 30)]


def test_decimal_percentages_are_exact_and_numbers_in_names_are_no_shares() -> None:
    assert parse_unions("A 62,5 %;B 37,5 %") == [("A", 125), ("B", 75)]
    assert parse_unions("CGT 75;SUD 92") == [("CGT 75", 1), ("SUD 92", 1)]


@pytest.mark.parametrize(
    ("parse", "cell"),
    [
        (parse_unions, "A 70 %;B"),
        (parse_unions, "A 70 %;B 20 %"),
        (parse_rank, "1,5"),
        (parse_rank, "-1"),
        (parse_rank, "1 bis"),
    ],
)
def test_unclear_cell_is_refused(parse, cell: str) -> None:
    with pytest.raises(BadLine):
        parse(cell)


def test_single_union_is_an_affiliation_and_a_total_is_named() -> None:
    office = Office.create(MemoryStorage(), works_council(1_900_000_800))
    table = "Scrutin;Liste;Syndicats;Nom;Rang d'âge\nTitulaires;Avenir;CFE-CGC;Roy;1\n"
    (made,) = office.import_lists(table).contests["titulaires.listes"]
    assert (made.affiliation, made.unions) == ("CFE-CGC", ())
    with pytest.raises(ParameterError, match="line 3: it looks like a total"):
        office.import_lists(table + "Total;;;;1\n")


def test_roll_of_replaced_contests_fails_the_checklist() -> None:
    office = Office.create(MemoryStorage(), works_council(1_900_000_800))
    office.import_roll("id,name\n1,Roy\n")
    office.import_lists("contest,list,candidate,age\nTitulaires cadres,A,Roy,1\n", seats={"Cadres": 1})
    assert "Electoral roll" in [str(item.name) for item in check_set_up(office.folder) if not item]
