# SPDX-License-Identifier: GPL-3.0-or-later
"""The doubts of a reading reach the review and no log, and the values of an unread column can leave people out."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from desk.test_hosted_election import SUBMIT, site  # noqa: F401 - a fixture
from desk.test_simple_vote import MEETING, REVIEW, begin
from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES, small_list_election
from evote.cli import main
from evote.cli.setup_files import SetUpFiles
from evote.errors import ParameterError
from evote.languages import translate
from evote.manifest import Contest
from evote.storage.tables.reading import TableReader
from support.hosted import hosted_draft
from support.small_election import OPENS

# ruff: noqa: F811 - the fixture

DANISH = "Number;Name;Email\n1;Søren Bjørn;a@example.org\n2;Bjørg Møller;b@example.org\n"
ABOVE = "Ask bjørg@example.org\n"
"""A line that raises a doubt above any table."""
MEMBERS = b"""Number,Name,Email,Dues,Town
1,Ada Roy,a@example.org,Paid,Lyon
2,Bo Duc,b@example.org,paid,Lyon
3,Cy Lys,c@example.org,Lapsed,Nice
"""


@pytest.fixture
def office(tmp_path):
    return Office.create(tmp_path / "vote", small_list_election(OPENS))


def doubts(office, language="en"):
    return " ".join(translate(language, one.text) for one in office.review() if one.kind == "reading")


def test_doubts_are_translated_unlogged_and_replaced_by_the_next_import(office, caplog):
    office.import_roll((ABOVE + DANISH).encode())
    assert "above the table" in doubts(office)
    assert "La ligne 1" in doubts(office, "fr")
    assert "ø" not in caplog.text
    (office.folder / "private" / "doubts-roll.json").write_text("[1]")
    assert "damaged" in doubts(office)
    office.import_roll(DANISH)
    assert doubts(office) == ""


def test_candidates_doubts_outlast_an_import_of_the_roll(office):
    office.import_lists(
        ABOVE + "list;candidate;date of birth\nA;Søren Bjørn;1970-05-31\nB;Bjørg Møller;1980-05-31\n"
    )
    office.import_roll(DANISH)
    assert doubts(office).startswith("Table of candidates – Line 1 has an address")


def test_command_names_the_flag_that_leaves_a_value_out(office, tmp_path):
    (file := tmp_path / "members.csv").write_bytes(MEMBERS)
    command = ["roll", "import", str(office.folder), str(file)]
    assert "--skip-value HEADING=VALUE" in " ".join(CliRunner().invoke(main, command).output.split())
    CliRunner().invoke(main, [*command, "--skip-value", "D=Lapsed"])
    assert (len(office.voters()), doubts(office)) == (2, "")


def test_mistyped_value_is_a_doubt_and_a_mistyped_column_is_refused(office):
    office.import_roll(TableReader(MEMBERS, skip_values=[("dues", "Lapse")], ignore_other_columns=True))
    assert "No line has the value 'Lapse'" in doubts(office)
    with pytest.raises(ParameterError, match="no single column is called 'Fees'"):
        office.import_roll(TableReader(MEMBERS, skip_values=[("Fees", "Lapsed")]))


def test_simple_vote_shows_doubts_in_its_review(site):
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", (ABOVE + DANISH).encode())}).press(REVIEW)
    assert desk.path.endswith("/review/")
    assert "above the table" in desk.text


def test_simple_vote_leaves_out_a_ticked_value(site):
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", MEMBERS)}).press(REVIEW)
    assert "Paid (2), Lapsed (1)" in desk.alert
    assert "2 electors" in desk.fill({"skip-value-1": True}).press("Save the answers").text
    assert desk.press("Continue").path.endswith("/review/")
    assert (len(desk.office.voters()), doubts(desk.office)) == (2, "")


def test_roll_with_an_open_question_is_neither_counted_nor_submitted(site):
    desk = begin(site, MEETING).press(REVIEW).follow("Change").fill(table=("a.csv", MEMBERS)).press(REVIEW)
    assert "off the roll?" in desk.fill({"answer-columns": "none"}).press("Save the answers").text
    desk.go("elections/assemblee/simple/").press(REVIEW).go("elections/assemblee/review/")
    assert "not confirmed yet" in desk.text
    assert "must vote" not in desk.text
    assert "not finished" in desk.press(SUBMIT).alert


def test_remark_after_an_address_is_named(site):
    voters = "Ada Roy a@example.org\nBo Duc b@example.org (resigned)"
    assert "Remove “(resigned)”" in begin(site, MEETING | {"voters": voters}).press(REVIEW).text


def test_doubts_of_the_agenda_last_until_their_subject_changes(site):
    desk = begin(site, MEETING | {"candidates": "Ada Roy\nBo Duc\n\nTreasurer\nCy Lys"}).press(REVIEW)
    assert "“Treasurer” follows an empty line" in desk.text
    first = doubts(desk.office)
    desk.follow("Change").fill(motions="Comptes ?").press(REVIEW)
    assert doubts(desk.office) == first
    offices = {"office": "Chair", "office-2": "Treasurer", "seats-2": "1", "candidates-2": "Cy Lys"}
    desk.follow("Change").fill(offices, candidates="Ada Roy\nBo Duc").press(REVIEW)
    assert (desk.alert, doubts(desk.office)) == ("", "")


def test_simple_review_links_to_the_majority_of_a_special_resolution(site):
    motions = "4. Minutes\n5. Fees\n\n6. Special resolution: amend rule 14"
    desk = begin(site, MEETING | {"motions": motions}).press(REVIEW)
    assert doubts(desk.office) == ""
    page = desk.follow("Set the majority").page
    field = page.find(id=page.body["data-focus"])
    folds = field.find_parents("details")
    assert "amend rule 14" in folds[0].summary.text
    assert all(fold.has_attr("open") for fold in folds)
    desk.save({field["name"]: "2/3"})
    assert "special-majority" not in [finding.kind for finding in desk.office.review()]
    assert "Is everything correct?" in desk.text


def test_doubts_of_the_committee_and_the_proxies_reach_the_review(tmp_path):
    office = Office.create(tmp_path / "vote", QUESTION_TEMPLATES["referendum"](OPENS))
    office.import_roll(DANISH)
    office.allow_proxies(1)
    office.import_proxies(ABOVE + "giver;holder\nSøren Bjørn;Bjørg Møller\n")
    members = "name;role\nSøren Bjørn;president\nBjørg Møller;secretary\nAda Roy;delegate\n"
    members += "Bo Duc;delegate\nCy Lys;delegate\nDi Fox;delegate\n"
    (file := tmp_path / "committee.csv").write_bytes((ABOVE + members).encode())
    files = SetUpFiles(office.folder, office.draft, is_new=False)
    files.read_bureau(file)
    files.save(office)
    for source in ("proxies", "the committee"):
        assert f"Table of {source} – Line 1 has an address" in doubts(office)


def test_candidates_doubts_stay_until_their_own_table_is_replaced(tmp_path):
    contests = [
        Contest.of_lists(name, {"A": ["Cy"], "B": ["Di"]}, seats=1).replace(id=name)
        for name in ("one", "two")
    ]
    office = Office.create(tmp_path / "vote", hosted_draft(contests=contests))
    headings = "contest;list;candidate;date of birth\n"
    first = headings + "one;A;Søren Bjørn;1970-05-31\none;B;Bjørg Møller;1980-05-31\n"
    office.import_lists(ABOVE + first)
    office.import_lists(headings + "two;A;Ada Roy;1971-05-31\ntwo;B;Bo Duc;1981-05-31\n")
    assert "above the table" in doubts(office)
    office.import_lists(first)
    assert doubts(office) == ""


def test_proxies_doubts_stay_until_their_own_table_is_read_again(tmp_path):
    office = Office.create(tmp_path / "vote", QUESTION_TEMPLATES["referendum"](OPENS))
    office.import_roll(DANISH + "3;Ada Roy;c@example.org\n4;Bo Duc;d@example.org\n")
    office.allow_proxies(1)
    first = "giver;holder\nSøren Bjørn;Bjørg Møller\n"
    office.import_proxies(ABOVE + first)
    office.import_proxies("giver;holder\nAda Roy;Bo Duc\n", keep_others=True)
    assert "above the table" in doubts(office)
    office.import_proxies(first, keep_others=True)
    assert "above the table" not in doubts(office)


def test_values_ticked_one_after_the_other_all_stay_out(site):
    table = MEMBERS.replace(b"Town", b"Status").replace(b"Nice", b"Active").replace(b"Lyon", b"Active")
    table += b"4,Di Fox,d@example.org,Paid,Resigned\n"
    desk = begin(site, MEETING | {"voters": "", "table": ("a.csv", table)}).press(REVIEW)
    desk.fill({"skip-value-1": True}).press("Save the answers").fill({"skip-value-1": True}).press(
        "Save the answers"
    )
    assert [voter.name for voter in desk.office.voters()] == ["Ada Roy", "Bo Duc"]


def test_unread_column_of_the_proxies_is_noted(tmp_path):
    office = Office.create(tmp_path / "vote", QUESTION_TEMPLATES["referendum"](OPENS))
    office.import_roll("voter_id;name\n1;Ada Roy\n2;Bo Duc\n3;Cy Lys\n4;Di Fox\n")
    office.allow_proxies(3)
    office.import_proxies(b"giver;holder;Status\n1;4;Valid\n2;4;Valid\n3;4;Revoked\n")
    assert "not read, so they change nobody’s rights: [C] Status" in doubts(office)
