# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of electors: spreadsheets, their wrong lines, and who gets which ballot."""

from __future__ import annotations

import pytest

from evote.manifest.kinds import KINDS
from evote.manifest.template import small
from evote.office.setup import voter_ids
from support.desk_data import TITLES, electors_table
from support.desk_tab import NOW, Laptop
from support.forms import text_of


def colleges(at: Laptop, name: str, *ballots: tuple[str, str]) -> Laptop:
    draft = small(NOW)
    contests = [
        draft.contests[0].replace(id="-".join(title.lower().split()), title=title, college=college)
        for title, college in ballots
    ]
    at.open(name, draft.replace(contests=contests, counting=draft.usual({"contests": contests})["counting"]))
    return at.step("electors/")


def faults(at: Laptop) -> list[str]:
    """Return the fields that are marked as wrong."""
    return [one["name"] for one in at.page.select(".faults [aria-invalid]")]


@pytest.mark.parametrize("kind", TITLES)
def test_wrong_lines_are_corrected_on_the_page_before_anybody_is_on_the_roll(at: Laptop, kind: str) -> None:
    at.begin(kind).step("electors/").read(electors_table(kind))
    assert faults(at) == ["8-email", "14-voter_id"]
    assert "This number is already on line 5." in at.text
    at.fill({"8-email": "e1005@example.org"}).press("Save the corrections")
    assert (faults(at.step("electors/")), voter_ids(at.office.folder)) == (["14-voter_id"], [])
    at.fill({"14-voter_id": "1010"}).press("Save the corrections")
    assert sorted(voter_ids(at.office.folder)) == [str(one) for one in range(1001, 1013)]
    assert at.press("Continue").path.endswith("/ballots/")


def test_each_kind_of_wrong_cell_is_marked(at: Laptop) -> None:
    rows = (
        "1;;a@example.org;",
        ";B;b@example.org;",
        "3;C;;",
        "4;D;;12",
        "5;E;e@example.org;;x",
        "6;F;f@example.org;",
    )
    colleges(at, "cells", ("Conseil", "Tous")).read(
        "\n".join(("Matricule;Nom;Mail;Portable", *rows)).encode()
    )
    assert faults(at) == ["2-name", "3-voter_id", "4-email", "5-phone", "6-name"]


def test_a_short_number_among_doctors_is_marked(at: Laptop) -> None:
    table = b"RPPS;Nom;Mail\n10000000001;A;a@example.org\n10000000002;B;b@example.org\n1000000003;C;c@example.org\n"
    assert faults(colleges(at, "doctors", ("Conseil", "Tous")).read(table)) == ["4-voter_id"]
    assert "eleven digits" in at.text


def test_nobody_gets_a_ballot_by_a_guess(at: Laptop) -> None:
    colleges(
        at,
        "guess",
        ("Cadres", "Cadres"),
        ("Cadres bis", "Cadres"),
        ("Autres", "Non cadre"),
        ("Trois", "Collège 3"),
    )
    at.read("Nom;Courriel;Collège\nA;a@example.org;cadre\nB;b@example.org;3\nC;c@example.org;non\n".encode())
    assert "1 line to correct" in at.text
    at.fill({"4-contests": "NON CADRES"}).press("Save the corrections")
    assert all(one in at.text for one in ("Cadres – 1", "Cadres bis – 1", "Autres – 1", "Trois – 1"))
    colleges(at, "forgotten", ("Titulaires cadres", "Tous"), ("Titulaires autres", "Tous"))
    at.read("Nom;Courriel;Collège\nA;a@example.org;Cadres\nB;b@example.org;Autres\n".encode())
    assert "has no ballots of its own" in at.text
    assert not voter_ids(at.office.folder)


def test_a_table_without_numbers_gives_nobody_two_votes(at: Laptop) -> None:
    assert "First choose a file." in colleges(at, "twice", ("Conseil", "Tous")).press("Read the file").alert
    for table, words in (
        (b"Nom\nA\n", "no column called Email"),
        (b"PK\x03\x04", "not imported"),
        (b"", "no column"),
    ):
        assert words in at.read(table).alert
    at.read(
        "Nom;Prénom;Mail\nRoy;Ada;r@example.org\nRoy;Bo;r@example.org\nROY;Ada;R@example.org\nTotal : 3;;\n".encode()
    )
    assert "This person is already on line 2." in at.text
    at.fill({"4-remove": True, "5-remove": True}).press("Save the corrections")
    assert voter_ids(at.office.folder) == ["1001", "1002"]


def test_a_clubs_table_is_read_and_its_oddities_are_named(at: Laptop) -> None:
    assert (
        at.begin("board", "Assemblée", organiser="Tennis club", trial=False).office.draft.title
        == "Tennis club"
    )
    rows = "N° de licence;Nom;Courriel;Tél.\n71;Ada;a@example.org;\n72;Bo;A@example.org;\n73;Cy;;0612345678\n;TOTAL;;\n"
    at.step("electors/").read(rows.encode()).press("Save the corrections")
    assert sorted(voter_ids(at.office.folder)) == ["71", "72", "73"]
    assert "one could vote for another: Ada, Bo." in at.text
    assert "sends text messages: Cy." in at.text


def test_the_model_has_an_elector_for_each_college(at: Laptop) -> None:
    colleges(at, "model", ("Cadres", "Cadres"), ("Autres", "Autres")).read(at.download("Download a model"))
    assert list(map(text_of, at.page.select(".notice.good li"))) == ["Cadres – 1", "Autres – 1"]


def test_the_roll_is_read_again_when_the_ballots_change(at: Laptop) -> None:
    at.open("again", KINDS["referendum"](NOW))
    at.step("electors/").read(b"Nom;Mail\nA;a@example.org\n").step("ballots/").press("Add another ballot")
    at.fill({f"b1-{number}-title": f"Question {number}" for number in range(3)}).save({"b1-title": "Second"})
    assert at.path.endswith("/review/")
    assert "Second – 1" in at.step("electors/").text
    assert at.step("ballots/").save({"b1-college": "Cadres"}).path.endswith("/electors/")
    assert faults(at) == ["2-contests"]
