# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: tables of candidates that are easy to misread give the same ballot by command and on the desk."""

from __future__ import annotations

import pytest

from cli.conftest import run, succeed
from evote import Office
from evote._core.manifest.templates import QUESTION_TEMPLATES, works_council
from support.desk_client import NOW
from support.spreadsheets import TABLES

FOUR = ["Maëlle Aubert", "Yanis Benali", "Odile Carrel", "Félix Dumas"]
SEATS = {"b0-0-seats": 2, "b1-0-seats": 2, "b1-0-nobody": True}


def ballot(office):
    asked = next(iter(office.draft.questions.values()))
    return [(option.name, [person.name for person in option.candidates]) for option in asked.options]


def alone(names):
    return [(name, [name]) for name in names]


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("name", "template", "expected"),
    [
        ("name-surname", "board", alone(["Marie Aubert", "Yanis Benali", "Marie Carrel"])),
        ("headed-name", "ranking", alone(FOUR[:3])),
        ("full-and-first-name", "ranking", alone(FOUR[:2])),
        ("none-in-german", "ranking", [*alone(FOUR[:2]), ("Keiner der Kandidaten", [])]),
    ],
)
def test_clean_table_gets_no_question(at, tmp_path, name, template, expected):
    office, file = (
        Office.create(tmp_path / "e", QUESTION_TEMPLATES[template](NOW)),
        TABLES / f"candidates-{name}.csv",
    )
    assert "-line" not in run("lists", "import", office.folder, file).output
    assert "were read. Check" in at.begin(template).read(file.read_bytes()).text
    at.save({"b0-0-seats": 1})
    assert ballot(office) == ballot(at.office) == expected


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("name", "hint", "flags", "ticks", "button", "number"),
    [
        ("no-header", "--header-line 1", [], {}, "Use these columns", 4),
        ("with-head-counts", "--skip-line 6-7", ["--skip-line", "6-7"], {}, "Use these lines", 3),
        (
            "with-group-headings",
            "--skip-line 2,5",
            ["--skip-line", "2,5"],
            {"2-remove": True, "5-remove": True},
            "Use these lines",
            4,
        ),
    ],
)
def test_doubtful_lines_are_named_and_asked_about(at, tmp_path, name, hint, flags, ticks, button, number):
    office, file = (
        Office.create(tmp_path / "e", QUESTION_TEMPLATES["ranking"](NOW)),
        TABLES / f"candidates-{name}.csv",
    )
    assert hint in run("lists", "import", office.folder, file).output
    said = succeed("lists", "import", office.folder, file, "--yes", *flags)
    assert f"{number} lines were read as people" in said
    assert "were read. Check" not in at.begin("ranking").read(file.read_bytes()).text
    at.fill(ticks).press(button).save()
    assert ballot(office) == ballot(at.office) == alone(FOUR[:number])


@pytest.mark.parametrize("are_together", [False, pytest.param(True, marks=pytest.mark.e2e)])
def test_independents_are_lists_of_one_unless_they_stand_together(at, tmp_path, are_together):
    office, file = Office.create(tmp_path / "e", works_council(NOW)), TABLES / "candidates-independents.csv"
    said = run("lists", "import", office.folder, file).output
    assert "read as standing alone: Maëlle Aubert, Yanis Benali." in said
    assert "stand together, add --independents together" in said
    assert (
        "independents: Maëlle Aubert, Yanis Benali" in at.begin("works-council").read(file.read_bytes()).alert
    )
    relais = ("Relais", ["Odile Carrel"])
    expected = [*alone(FOUR[:1]), relais, *alone(FOUR[1:2])]
    if are_together:
        succeed("lists", "import", office.folder, file, "--independents", "together")
        at.fill(independents="together")
        expected = [("Sans étiquette", FOUR[:2]), relais]
    at.press("Use these lines").save(SEATS)
    assert ballot(office) == ballot(at.office) == expected
    assert office.draft.options[0].affiliation == at.office.draft.options[0].affiliation == "Sans étiquette"
