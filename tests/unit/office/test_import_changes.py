# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-1, MAN-16, PRX-2: what an import says of its changes, of roles, and of columns."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

import pytest

from evote import Office
from evote._core.manifest.hospital_election_drafts import hospital_draft
from evote._core.manifest.templates import board, small_list_election, works_council
from evote.errors import ParameterError
from evote.languages import translate
from evote.notices import collect_notices
from evote.office.setup.import_changes import report_changes
from evote.storage import MemoryStorage
from support.spreadsheets import answered


def office_of(template: Callable) -> Office:
    return Office.create(MemoryStorage(), template(1_900_000_800))


def told(action: Callable, *arguments: object) -> list[str]:
    with collect_notices() as noticed:
        action(*arguments)
    return list(noticed.sentences)


def test_large_change_is_reported_briefly() -> None:
    counts, names = told(report_changes, "Roll", dict.fromkeys(map(str, range(5000))), {"0": None})
    assert counts == "Roll: 0 added, 4,999 removed, 0 changed, 1 unchanged."
    assert names.endswith("9; 10; and 4,989 more.")


def test_roll_changes_are_named_but_never_logged(caplog: pytest.LogCaptureFixture) -> None:
    office, first = office_of(board), "voter_id,name\n1,Ada Roy\n2,Bo Duc\n3,Cy Fay\n"
    assert told(office.import_roll, first) == []
    assert told(office.import_roll, "voter_id,name\n1,Ada Roy\n2,Bo Lys\n4,Di Gil\n") == [
        "Electoral roll: 1 added, 1 removed, 1 changed, 1 unchanged.",
        "Added: Di Gil (4).",
        "Removed: Cy Fay (3).",
        "Changed: Bo Lys (2): formerly Bo Duc.",
    ]
    office.import_roll(first)
    assert caplog.messages == ["Electoral roll: 1 added, 1 removed, 1 changed, 1 unchanged."]


def test_omitted_proxy_is_named() -> None:
    office = office_of(board)
    office.import_roll("voter_id,name\n1,Ada Roy\n2,Bo Duc\n3,Cy Fay\n")
    office.allow_proxies(2)
    office.add_proxy("1", "2")
    with pytest.raises(ParameterError, match="in force: from Ada Roy to Bo Duc"):
        office.import_proxies("giver,holder\n3,2\n")
    assert told(partial(office.import_proxies, keep_others=True), "giver,holder\n3,2\n") == [
        "Proxies: 1 added, 0 removed, 0 changed, 1 unchanged.",
        "Added: from Cy Fay to Bo Duc.",
    ]
    assert told(partial(office.import_proxies, keep_others=False), "giver,holder\n1,3\n")[1:] == [
        "Removed: from Cy Fay to Bo Duc.",
        "Changed: from Ada Roy to Cy Fay.",
    ]
    assert office.proxies() == {"1": "3"}


def test_older_newcomer_changes_only_their_own_list() -> None:
    office, table = (
        office_of(small_list_election),
        "list,candidate,born\nA,Roy,1970-01-01\nB,Duc,1980-01-01\n",
    )
    office.import_lists(table)
    counts, changed = told(office.import_lists, table + "A,Fay,1960-01-01\n")
    assert counts == "Candidacies: 0 added, 0 removed, 1 changed, 1 unchanged."
    assert changed.endswith("now with Fay.")


def doctors(heading: str, first: str, second: str) -> str:
    return f"Instance;Section;Liste;Nom;Age;{heading}\nCD;Médecine;A;Roy;1;{first}\nCD;Médecine;A;Duc;2;{second}\n"


@pytest.mark.parametrize(
    "column",
    [
        ("Qualité", "Titulaire", "Suppléant"),
        ("Titulaire / Suppléant", "T", "S"),
        ("Fonction", "Membre titulaire", "SUPPLEANT(E)"),
        ("Statut", "Tit.", "Suppl."),
        ("Catégorie", "Titulaire", "Suppléante de M. Roy"),
        ("Rang", "Titulaire 1", "Suppléant 1"),
        ("Remarque", "", "1er suppléant"),
        ("Suppléant", "non", "oui"),
        ("Role", "Member", "Deputy"),
        ("Standing as", "Full member", "Alternate"),
    ],
)
def test_column_of_roles_is_refused(column: tuple[str, str, str]) -> None:
    with pytest.raises(ParameterError, match=f"the column '{column[0]}' marks substitutes, as on line 3"):
        office_of(hospital_draft).import_lists(doctors(*column))


@pytest.mark.parametrize(
    "column",
    [
        ("Statut", "Titulaire", "Contractuel"),
        ("T/S", "T", "T"),
        ("Mandat actuel", "Titulaire", "Suppléant"),
        ("Site", "N", "S"),
    ],
)
def test_column_that_marks_no_substitute_is_accepted(column: tuple[str, str, str]) -> None:
    assert len(office_of(hospital_draft).import_lists(answered(doctors(*column))).contests) == 1


@pytest.mark.parametrize(("cell", "is_name"), [("Jo Lys", True), ("non", False), ("2", False)])
def test_column_of_substitutes_names_is_pointed_out(cell: str, is_name: bool) -> None:
    notes = " ".join(told(office_of(hospital_draft).import_lists, answered(doctors("Suppléant", cell, ""))))
    assert ("'Suppléant' seems to name substitutes" in notes) == is_name


def test_roles_must_agree_with_a_councils_contests() -> None:
    office = office_of(works_council)
    table = "Scrutin;Liste;Nom;Age;Qualité\nTitulaires;A;Roy;1;Titulaire\nSuppléants;A;Duc;1;Suppléant\n"
    assert len(office.import_lists(answered(table)).contests) == 2
    with pytest.raises(ParameterError, match="a contest of their own"):
        office.import_lists(table.replace("Suppléants", "Titulaires"))


@pytest.mark.parametrize(
    ("table", "words"),
    [
        ("Liste syndicale;Nom;Age\nA;Roy;1\n;Duc;2\n", "la colonne Liste syndicale est vide"),
        ("Nom;Age\nRoy;1\n", "pas de colonne «\xa0liste\xa0»"),
    ],
)
def test_column_is_named_by_its_heading_or_in_french(table: str, words: str) -> None:
    with pytest.raises(ParameterError) as refusal:
        office_of(small_list_election).import_lists(table)
    assert words in translate("fr", refusal.value.phrase)
