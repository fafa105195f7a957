# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's electors page: importing the roll, correcting invalid rows and assigning contests."""

from __future__ import annotations

import re

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.storage.tables.reading import TableReader
from support.desk_client import NOW, Laptop
from support.desk_data import TITLES, electors_table
from support.form_client import text_of
from support.rolls import voter_ids
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import LICENCES, STAFF, VOTERS
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_spreadsheet_parsing import read_table
from voting_site.desk.roll.voter_table import VoterTable, apply_corrections
from voting_site.desk.roll.voter_table_warnings import table_warnings


def colleges(at: Laptop, name: str, *ballots: tuple[str, str]) -> Laptop:
    draft = small_list_election(NOW)
    contests = [
        draft.contests[0].replace(id="-".join(title.lower().split()), title=title, college=college)
        for title, college in ballots
    ]
    at.open(name, draft.replace(contests=contests, counting=draft.usual({"contests": contests})["counting"]))
    return at.step("electors/")


def faults(at: Laptop) -> list[str]:
    """Return the fields that are marked as wrong."""
    return [one["name"] for one in at.page.select(".faults [aria-invalid]")]


@pytest.mark.e2e
@pytest.mark.parametrize("kind", TITLES)
def test_roll_is_imported_only_after_invalid_rows_are_corrected(at: Laptop, kind: str) -> None:
    at.begin(kind).step("electors/").read(electors_table(kind))
    assert faults(at) == ["8-email", "14-voter_id"]
    assert "is already on line 5." in at.text
    at.fill({"8-email": "e1005@example.org"}).press("Save the corrections")
    assert (faults(at.step("electors/")), voter_ids(at.office.folder)) == (["14-voter_id"], [])
    at.fill({"14-voter_id": "1010"}).press("Save the corrections")
    assert sorted(voter_ids(at.office.folder)) == [str(one) for one in range(1001, 1013)]
    assert at.press("Continue").path.endswith("/ballots/")


@pytest.mark.e2e
def test_roll_import_marks_each_kind_of_invalid_cell(at: Laptop) -> None:
    rows = (
        "1;;;0612345678",
        ";B;b@example.org;",
        "3;C;;",
        "4;D;;12",
        "5;E;e@example.org;;x",
        "6;F;f@example.org;",
    )
    colleges(at, "cells", ("Conseil", "Tous")).read(
        "\n".join(("Matricule;Nom;Mail;Portable", *rows)).encode()
    )
    assert faults(at) == ["2-name", "3-voter_id", "5-phone", "6-name"]


def test_roll_gives_accounts_their_ordre_number_and_corrected_phone(at: Laptop) -> None:
    table = "RPPS;N° ordinal;Nom;Portable\n10000000001;75/12345;A;639980004\n10000000002;;B;0612345678\n"
    colleges(at, "doctors", ("Conseil", "Tous")).read(table.encode())
    accounts = voter_import.accounts_of(DeskElection(at.office.folder)).values()
    assert [(one["professional_number"], one["phone"]) for one in accounts] == [
        ("12345", "+33639980004"),
        ("", "0612345678"),
    ]
    assert "A (639980004 → +33639980004)" in at.text
    assert faults(at.read(table.replace("75/12345", "12").encode())) == ["2-ordre_number"]


def test_roll_import_marks_too_short_rpps_number(at: Laptop) -> None:
    table = b"RPPS;Nom;Mail\n10000000001;A;a@example.org\n10000000002;B;b@example.org\n1000000003;C;c@example.org\n"
    assert faults(colleges(at, "doctors", ("Conseil", "Tous")).read(table)) == ["4-voter_id"]
    assert "eleven digits" in at.text


@pytest.mark.e2e
def test_roll_import_rejects_ambiguous_or_unknown_college(at: Laptop) -> None:
    colleges(
        at,
        "guess",
        ("Cadres", "Cadres"),
        ("Cadres bis", "Cadres"),
        ("Autres", "Non cadre"),
        ("Trois", "Collège 3"),
    )
    at.read("Nom;Courriel;Collège\nA;a@example.org;cadre\nB;b@example.org;3\nC;c@example.org;non\n".encode())
    at.fill({"non (1)": "=Non cadre"}).press("Save the colleges")
    assert all(one in at.text for one in ("Cadres – 1", "Cadres bis – 1", "Autres – 1", "Trois – 1"))
    colleges(at, "forgotten", ("Titulaires cadres", "Tous"), ("Titulaires autres", "Tous"))
    at.read("Nom;Courriel;Collège\nA;a@example.org;Cadres\nB;b@example.org;Autres\n".encode())
    assert "In which college do these people vote?" in at.text
    assert not voter_ids(at.office.folder)


def test_roll_import_without_voter_numbers_detects_duplicate_voter(at: Laptop) -> None:
    assert "First choose a file." in colleges(at, "twice", ("Conseil", "Tous")).press("Read the file").alert
    for table, words in (
        (b"Nom\nA\n", "recognised as “Email”"),
        (b"PK\x03\x04", "not imported"),
        (b"", "names nobody"),
    ):
        assert words in at.read(table).text
    at.read(
        "Nom;Prénom;Mail\nRoy;Ada;r@example.org\nRoy;Bo;r@example.org\nROY;Ada;R@example.org\nTotal : 3;;\n".encode()
    )
    assert "Leave out line 4: Ada ROY, as on line 2" in at.text
    at.press("Use these lines")
    assert voter_ids(at.office.folder) == ["1001", "1002"]


def test_duplicate_voter_is_detected_when_only_one_row_has_a_phone_cell(english: None) -> None:
    """The form for a late elector always has that field, even if the spreadsheet had no such column."""
    row = {"voter_id": "1001", "name": "Roy", "email": "roy@example.org"}
    rows = {"2": row, "3": row | {"voter_id": "1002", "phone": ""}}
    table = VoterTable("", rows, numbered=True)
    _, errors = check_rows(table, small_list_election(NOW))
    assert [(error.line, error.text) for error in errors] == [("3", "This person is already on line 2.")]


@pytest.mark.e2e
def test_roll_import_warns_of_shared_email_and_phone_only_voters(at: Laptop) -> None:
    assert (
        at.begin("board", "Assemblée", organiser="Tennis club", trial=False).office.draft.title
        == "Tennis club"
    )
    rows = "N° de licence;Nom;Courriel;Tél.\n71;Ada;a@example.org;\n72;Bo;A@example.org;\n73;Cy;;0612345678\n;TOTAL;;\n"
    at.step("electors/").read(rows.encode()).press("Use these lines")
    assert sorted(voter_ids(at.office.folder)) == ["71", "72", "73"]
    assert "one could vote for another: Ada, Bo." in at.text
    assert "by letter: Cy." in at.text


@pytest.mark.e2e
def test_roll_template_has_one_voter_per_college(at: Laptop) -> None:
    colleges(at, "model", ("Cadres", "Cadres"), ("Autres", "Autres")).read(at.download("Download a model"))
    assert list(map(text_of, at.page.select(".notice.good li"))) == ["Cadres – 1", "Autres – 1"]


@pytest.mark.e2e
def test_roll_is_reimported_when_contests_change(at: Laptop) -> None:
    at.open("again", QUESTION_TEMPLATES["referendum"](NOW))
    at.step("electors/").read(b"Nom;Mail\nA;a@example.org\n").step("ballots/").press("Add another ballot")
    at.save({"b1-title": "Second", "b1-motions": "Question ?"})
    assert at.path.endswith("/review/")
    assert "Second – 1" in at.step("electors/").text
    assert at.step("ballots/").save({"b1-college": "Cadres"}).path.endswith("/electors/")
    assert "No college (1)" in at.text


def table_of(*rows: str) -> VoterTable:
    return read_table("table.csv", TableReader("\n".join(rows).encode()), small_list_election(NOW))


@pytest.mark.parametrize(
    ("rows", "wrong"),
    [
        ([f"1;{'n' * 150};a@example.org", f"2;{'n' * 151};b@example.org"], {"3": "name"}),
        (
            ["7;A;a@example.org", "007;B;b@example.org", "7a;C;c@example.org", "7A;D;d@example.org"],
            {"3": "voter_id", "5": "voter_id"},
        ),
        (["1;A;a@example.org", "2;A;a@example.org"], {}),
        (["1234567890;A;a@example.org", "12345678901;B;b@example.org"], {}),
    ],
    ids=["long name", "same number", "namesakes with numbers", "half are doctors"],
)
def test_roll_rows_are_invalid_only_beyond_each_limit(
    english, rows: list[str], wrong: dict[str, str]
) -> None:
    _roll, found = check_rows(table_of("Matricule;Nom;Mail", *rows), small_list_election(NOW))
    assert {one.line: one.column for one in found} == wrong


def test_roll_corrections_change_only_submitted_rows(english) -> None:
    table = table_of("Matricule;Nom;Mail", *(f"{one};N{one};{one}@example.org;x" for one in (1, 2, 3)))
    apply_corrections(table, {"2-name": " Roy ", "3-name": "N3", "3-remove": "on"})
    assert table.rows["2"] == {"voter_id": "1", "name": "Roy", "email": "1@example.org"}
    assert (
        list(table.rows),
        [one.line for one in check_rows(table, small_list_election(NOW))[1]],
    ) == (
        ["2", "4"],
        ["4"],
    )


@pytest.mark.parametrize(("number", "end"), [(10, "N9."), (12, "N9 (+2).")])
def test_roll_warning_names_ten_voters_and_counts_the_rest(english, number: int, end: str) -> None:
    table = table_of("Nom;Portable", *(f"N{one};061234567{one % 10}" for one in range(number)))
    (remark,) = table_warnings(table)
    assert remark.endswith(end)
    assert not list(table_warnings(table_of("Nom;Mail", "A;a@example.org", "B;b@example.org")))


@pytest.mark.e2e
def test_roll_page_shows_thirty_invalid_rows_and_total_count(at: Laptop) -> None:
    rows = ["Matricule;Nom;Mail", "99;A;a@example.org", *(f"{one};N;x{one}" for one in range(1, 32))]
    colleges(at, "many", ("Conseil", "Tous")).read("\n".join(rows).encode())
    assert faults(at) == [f"{line}-email" for line in range(3, 33)]
    assert all(
        one in at.text for one in ("31 lines to correct", "“table.csv”: 1.", "The first ones are shown.")
    )


@pytest.mark.e2e
def test_empty_roll_leaves_electors_step_unfinished(at: Laptop) -> None:
    at.begin("board").step("electors/")
    assert at.read(b"Nom;Mail\n").alert
    assert "First choose a file." in at.post("electors/").alert
    assert "electors" in DeskElection(at.office.folder).notes.to_do


@pytest.mark.e2e
def test_each_roll_row_yields_contests_and_voter_account(at: Laptop, english) -> None:
    dossier = DeskElection(colleges(at, "accounts", ("Un", "Cadres"), ("Deux", "Autres")).office.folder)

    def accounts(*rows: str) -> dict[str, dict[str, str]]:
        assert voter_import.import_table(
            dossier, table_of("Matricule,Nom,Prénom,Mail,Portable,Collège", *rows)
        )
        return voter_import.accounts_of(dossier)

    ada = "007,Roy,Ada,mailto:a@example.org,0612345678,Cadres;Autres"
    first = accounts(ada, "8,Duc,Bo,b@example.org,,Deux")
    assert [[slot.contest for slot in voter.slots] for voter in at.office.voters()] == [
        ["deux", "un"],
        ["deux"],
    ]
    assert voter_import.pending_table(dossier) is None
    (account, bo), (again, moved) = first.values(), accounts(ada, "8,Duc,Bo,c@example.org,,un").values()
    assert account == again
    assert bo["identifier"] != moved["identifier"]  # the first went to the wrong address
    assert re.fullmatch("[A-HJ-NP-Z2-9]{10}", account.pop("identifier"))
    assert {name: value for name, value in account.items() if value} == {
        "first_name": "Ada",
        "last_name": "Roy",
        "email": "a@example.org",
        "phone": "0612345678",
        "professional_number": "7",
    }


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("heading", "number", "name", "field"),
    [
        ("Matricule", "7", STAFF, "professional_number"),
        ("N° de licence", "7", LICENCES, "professional_number"),
        ("Number", "7", VOTERS, "professional_number"),
        ("Matricule", "10000000001", "", "rpps"),
    ],
)
def test_voter_number_label_follows_roll_column_heading(
    at: Laptop, heading: str, number: str, name: str, field: str
) -> None:
    colleges(at, "named", ("Conseil", "Tous")).read(f"{heading};Nom;Mail\n{number};A;a@example.org".encode())
    dossier = DeskElection(at.office.folder)
    assert (voter_import.number_name(dossier), voter_import.accounts_of(dossier)[number][field]) == (
        name,
        number,
    )
