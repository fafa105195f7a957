# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk and the command read the same proxies from a file, and ask the same about it (PRX-2)."""

from __future__ import annotations

import pytest
from click.testing import CliRunner

from desk.test_hosted_election import HOURS
from evote.cli import main
from support.hosted_desk import hosting
from support.spreadsheets import TABLES

AUBERT_TO_BENALI = {"0041": "0042"}


@pytest.fixture(scope="module")
def desk(tmp_path_factory):
    with hosting(tmp_path_factory.mktemp("proxies") / "site") as site:
        desk = site.desk
        desk.begin("association", "Club")
        desk.save({"b0-motions": "Comptes ?", "b0-1-title": "Comité", "b0-1-lines": "A\nB", "b0-1-seats": 1})
        desk.save(HOURS).read((TABLES / "proxies-roll.csv").read_bytes())
        yield desk.step("proxies/").fill(limit=2).press("Save the limit")


def taken(desk):
    """Return the proxies in force, and revoke them."""
    proxies = dict(desk.office.proxies())
    for giver in proxies:
        desk.office.revoke_proxy(giver)
    return proxies


def command(desk, file, *flags):
    result = CliRunner().invoke(main, ["proxies", "import", str(desk.office.folder), str(file), *flags])
    return " ".join(result.output.split()), taken(desk)


@pytest.mark.parametrize(
    ("name", "said"),
    [
        ("with-forms-of-address", "1 line gives a proxy"),
        ("attendance-sheet", "This line gives no proxy: line 3: Benali Yanis x"),
        ("given-and-received", "This line repeats a proxy: line 3"),
        ("two-row-header", "Mandataire Prénom"),
        ("headed-pouvoir", "This line gives no proxy: line 3: Benali Yanis"),
        ("number-and-name-differ", "line 2: 0043 is Odile Carrel, not Yanis Benali"),
    ],
)
def test_sheet_gives_the_same_proxy_or_refusal(desk, name, said):
    file, expected = TABLES / f"proxies-{name}.csv", {} if "differ" in name else AUBERT_TO_BENALI
    output, proxies = command(desk, file)
    assert (said in output, proxies) == (True, expected), output
    page = desk.step("proxies/").read(file.read_bytes()).text
    assert (said in page, taken(desk), "has been added yet" in page) == (True, expected, not expected), page


def test_sheet_in_a_guessed_encoding_waits_for_its_spelling(desk):
    desk.step("proxies/").read("Mandant;Représenté par\nMaëlle Aubert;Yanis Benali\n".encode("cp850"))
    assert ("Which spelling is right?" in desk.text, taken(desk)) == (True, {})
    desk.fill(encoding="cp850").press("Add these proxies")
    assert taken(desk) == AUBERT_TO_BENALI


def test_sheet_without_headings_waits_for_the_menus_and_the_boxes(desk, tmp_path):
    (file := tmp_path / "proxies.csv").write_text(
        "0041;Maëlle Aubert;0042;Yanis Benali\n0043;Odile Carrel;;\n0044;Félix Dumont;0042;Yanis Benali\n",
        encoding="utf-8",
    )
    output, proxies = command(desk, file)
    assert ("--column giver=B" in output, proxies) == (True, {})
    output, proxies = command(desk, file, "--column", "giver=B")
    assert ("--skip-line 3" in output, proxies) == (True, AUBERT_TO_BENALI | {"0044": "0042"})
    assert command(desk, file, "--column", "giver=B", "--skip-line", "3")[1] == AUBERT_TO_BENALI

    assert "Which column is “Giver”?" in desk.step("proxies/").read(file.read_bytes()).text
    desk.fill({"column-0": "giver", "column-2": "holder"}).press("Add these proxies")
    assert ("only resembles" in desk.text, taken(desk)) == (True, {})
    assert "You chose to skip this line" in desk.press("Add these proxies").text
    assert taken(desk) == AUBERT_TO_BENALI
    assert not list(desk.office.folder.rglob("proxies-upload"))


def test_file_that_waits_can_be_discarded_and_is_then_not_imported(desk):
    upload = desk.step("proxies/").read(b"0041;0042\n").field("upload")["value"]
    assert "has been added yet" not in desk.press("Discard this file").text
    assert not list(desk.office.folder.rglob("proxies-upload"))
    assert "no longer possible" in desk.post("proxies/", columns="", upload=upload).alert
