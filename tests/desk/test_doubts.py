# SPDX-License-Identifier: GPL-3.0-or-later
"""The doubts of a reading reach the review and no log, and the values of an unread column can leave people out."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from desk.test_simple_vote import MEETING, REVIEW, begin
from evote import Office
from evote.cli import main
from evote.encoding.text_decoding import decode_text
from evote.errors import ParameterError
from evote.languages import translate
from evote.manifest import small_list_election
from evote.tables import TableReader
from support.small_election import OPENS

# ruff: noqa: F811 - the fixture

CZECH = "Number;Name;Email\n1;Jiří Dvořák;a@example.org\n2;Anna Černá;b@example.org\n"
MEMBERS = b"""Number,Name,Email,Dues,City
1,Ada Roy,a@example.org,Paid,Lyon
2,Bo Duc,b@example.org,paid,Lyon
3,Cy Lys,c@example.org,Lapsed,Nice
"""


@pytest.fixture
def office(tmp_path):
    return Office.create(tmp_path / "vote", small_list_election(OPENS))


def doubts(office, language="en"):
    return " ".join(translate(language, one.text) for one in office.review() if one.kind == "reading")


@pytest.mark.parametrize(
    ("text", "page"),
    [
        (CZECH, "cp1250"),
        ("Michał Wałęsa", "cp1250"),
        ("Søren Bjørn", "cp1252"),
        ("Hélène, Ève Lefèvre", "cp1252"),
        ("Niccolò Forlì", "cp1252"),
    ],
)
def test_code_page_follows_the_spelling(text, page):
    assert decode_text(text.encode(page)) == text


def test_doubts_are_translated_unlogged_and_replaced_by_the_next_import(office, caplog):
    office.import_roll(CZECH.encode("cp1250"))
    assert "was read as Windows-1250" in doubts(office)
    assert "Le fichier" in doubts(office, "fr")
    assert "ř" not in caplog.text
    (office.folder / "private" / "doubts-roll.json").write_text("[1]")
    assert "damaged" in doubts(office)
    office.import_roll(CZECH)
    assert doubts(office) == ""


def test_candidates_doubts_outlast_an_import_of_the_roll(office):
    office.import_lists(
        "list;candidate;date of birth\nA;Jiří Dvořák;1970-05-31\nB;Anna Černá;1980-05-31\n".encode("cp1250")
    )
    office.import_roll(CZECH)
    assert doubts(office).startswith("Table of candidates – The file was read as")


def test_command_names_the_flag_that_leaves_a_value_out(office, tmp_path):
    (file := tmp_path / "members.csv").write_bytes(MEMBERS)
    command = ["roll", "import", str(office.folder), str(file)]
    assert "--skip-value D=Lapsed" in CliRunner().invoke(main, command).output
    assert doubts(office).endswith("Paid (2), Lapsed (1).")
    CliRunner().invoke(main, [*command, "--skip-value", "D=Lapsed"])
    assert (len(office.voters()), doubts(office)) == (2, "")


def test_mistyped_value_is_a_doubt_and_a_mistyped_column_is_refused(office):
    office.import_roll(TableReader(MEMBERS, skip_values=[("dues", "Lapse")]))
    assert "No line has the value 'Lapse'" in doubts(office)
    with pytest.raises(ParameterError, match="no single column is called 'Fees'"):
        office.import_roll(TableReader(MEMBERS, skip_values=[("Fees", "Lapsed")]))


def test_simple_vote_shows_doubts_in_its_review(site):
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", CZECH.encode("cp1250"))}).press(REVIEW)
    assert desk.path.endswith("/review/")
    assert "was read as Windows-1250" in desk.text


def test_simple_vote_leaves_out_a_ticked_value(site):
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", MEMBERS)}).press(REVIEW)
    assert "Paid (2), Lapsed (1)" in doubts(desk.office)
    assert "Cy Lys" in desk.fill({"skip-value-1": True}).press("Continue").text
    assert desk.press("Take them off the roll").press("Continue").path.endswith("/review/")
    assert (len(desk.office.voters()), doubts(desk.office)) == (2, "")
