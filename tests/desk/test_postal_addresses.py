# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading postal addresses from the electors' spreadsheet."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import small_list_election
from evote.storage.tables.postal_columns import POSTAL_COLUMNS, POSTAL_NAMES, postal_address
from evote.storage.tables.reading import TableReader
from support.desk_client import NOW, Laptop
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_spreadsheet_parsing import read_table


@pytest.mark.parametrize(
    ("headings", "cells", "address"),
    [
        (
            "Adresse;Complément;Code postal;Ville;Pays",
            "3 rue A;Bât. B;1000;Bourg;France",
            "3 rue A|Bât. B|01000 Bourg|France",
        ),
        (
            "Adresse 1;Adresse2;Adresse ligne 3;CP;Commune",
            "3 rue A;;BP 4;1000;Bruxelles",
            "3 rue A|BP 4|1000 Bruxelles",
        ),
        ("Address line 1;City;ZIP code", "3 High St;York;YO1", "3 High St|YO1 York"),
        ("Adresse postale", '"3 rue A\n69001 Lyon"', "3 rue A|69001 Lyon"),
        ("Adresse;Ville;Adresse;Ville", "3 rue A;Lyon;4 rue B;Nice", "3 rue A|Lyon"),
        ("Adresse;CP;Ville de naissance;Ville", "3 rue A;#REF!;Nice;Lyon", "3 rue A|Lyon"),
        ("Adresse;Rue", "b@example.org;3 rue A", "3 rue A"),
        ("Adresse;Pays", ";France", ""),
        ("CP;Ville", "25;Lyon", ""),
    ],
)
def test_postal_columns_are_read_and_never_refuse_a_table(
    english, headings: str, cells: str, address: str
) -> None:
    election = small_list_election(NOW)
    data = f"Matricule;Nom;Adresse électronique;{headings}\n7;Total Immobilier;a@example.org;{cells}"
    table = read_table("", TableReader(data.encode()), election)
    (row,) = table.rows.values()
    assert (row["email"], postal_address(row)) == ("a@example.org", address.replace("|", "\n"))
    assert check_rows(table, election)[1] == []


@pytest.mark.e2e
def test_menus_choose_the_postal_address_and_the_voter_id_stays(at: Laptop) -> None:
    def account() -> dict[str, str]:
        return voter_import.accounts_of(DeskElection(at.office.folder))["7"]

    at.begin("board").step("electors/").read(
        b"Matricule;Nom;Mail;Adresse;Ville;Bureau\n7;Roy;;3 rue A;Lyon;Nice"
    )
    before = account()
    assert before["postal_address"] == "3 rue A\nLyon"
    at.fill({"column-5": "postal_town"}).press("Use these columns")
    assert account() == before | {"postal_address": "3 rue A\nNice"}
    at.fill({"column-3": ""}).press("Use these columns")
    assert account() == before | {"postal_address": ""}


def test_address_has_every_postal_column_in_order() -> None:
    assert postal_address({column.name: column.name for column in POSTAL_COLUMNS}).split() == list(
        POSTAL_NAMES
    )
