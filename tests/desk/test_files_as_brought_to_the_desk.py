# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk reads the files of `test_files_as_brought` as the library does, and asks where that gives a notice."""

from __future__ import annotations

import pytest

from cli.conftest import succeed
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.office.wizard import roll_reading
from support.desk_client import NOW, Laptop
from support.rolls import voter_ids
from support.spreadsheets import TABLES
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import, voter_upload


def read(at: Laptop, name: str, roll: str, rules: str = "") -> Laptop:
    at.open(name, QUESTION_TEMPLATES["referendum"](NOW))
    if rules:
        voter_upload.set_rules(DeskElection(at.office.folder), (TABLES / rules).read_bytes())
    at.step("electors/").read((TABLES / roll).read_bytes())
    return at.press("Use these columns")


def test_head_counts_are_offered_for_removal(at: Laptop) -> None:
    at.open("head-counts", QUESTION_TEMPLATES["referendum"](NOW))
    at.step("electors/").read((TABLES / "roll-with-head-counts.csv").read_bytes()).press("Use these columns")
    assert "These lines look like headings or counts" in at.text
    at.fill({"answer-columns": "none"}).press("Save the answers")
    assert sorted(voter_ids(at.office.folder)) == ["2041", "2042", "2043", "2044"]


@pytest.mark.parametrize(
    ("answer", "voter"),
    [("9 March: the day comes first", "2042"), ("3 September: the month comes first", "2043")],
)
def test_desk_session_and_command_agree_on_the_order_of_dates(
    at: Laptop, answer: str, voter: str, monkeypatch
) -> None:
    read(at, f"dates-{voter}", "roll-dates-either-way.csv", "rules-seniority.csv")
    assert "Benali (9/3/2026), Carrel (2/10/2026)" in at.text
    assert not voter_ids(at.office.folder)
    at.press(answer)
    assert sorted(voter_ids(at.office.folder)) == ["2041", voter, "2044"]
    folder, roll = at.office.folder, TABLES / "roll-dates-either-way.csv"
    (folder / "eligibility.csv").write_bytes((TABLES / "rules-seniority.csv").read_bytes())
    for name in ("tell", "tell_each"):
        monkeypatch.setattr(roll_reading, name, lambda _: None)
    monkeypatch.setattr(roll_reading, "choose", lambda _, entries: list(map(str, entries)).index(answer))
    assert roll_reading.read_roll_asking(at.office, roll).roll.entries[1].id == voter
    succeed("roll", "import", folder, roll, "--month-first" if "month" in answer else "--day-first")
    assert sorted(voter_ids(folder)) == ["2041", voter, "2044"]


@pytest.mark.e2e
def test_addresses_alone_give_voters_who_are_reached_at_them(at: Laptop) -> None:
    read(at, "addresses-only", "roll-emails-only.csv")
    account = voter_import.accounts_of(DeskElection(at.office.folder))["1001"]
    assert account["email"] == account["last_name"] == "maelle@example.org"
    assert "shown under their" in at.text


@pytest.mark.e2e
@pytest.mark.parametrize("rules", ["rules-by-birth-name", "rules-empty-catch-all"])
def test_rules_leave_the_names_alone(at: Laptop, rules: str) -> None:
    read(at, rules, "roll-birth-and-usual-names.csv", f"{rules}.csv")
    if rules == "rules-by-birth-name":  # these read no contract
        at.fill({"answer-columns": "none"}).press("Save the answers")
    assert [voter.name for voter in at.office.voters()] == ["Maëlle Aubert", "Yanis Benali", "Odile Carrel"]
