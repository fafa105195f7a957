# SPDX-License-Identifier: GPL-3.0-or-later
"""Unknown labels, repeats and bad addresses in a personnel export, and the roll to post (BOX-1)."""

from __future__ import annotations

from importlib import import_module
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import Office
from evote.cli import main
from evote.storage.tables.people.rpps import read_rpps

HEADINGS = "Matricule;N° RPPS;Nom;Prénom;Catégorie;Position;Discipline;Courriel;N° ordinal"
NO_ELECTOR = "Not an elector"
CATEGORIES = {
    "PH temps plein": "PH",
    "Attaché": "praticien contractuel",
    "Prof.": "PU-PH",
    "Interne": NO_ELECTOR,
}
POSITIONS = {
    "CLM": "congé de longue maladie",
    "Présent": "activité",
    "Admis à la retraite": "retraite",
    "Décédé": NO_ELECTOR,
}
SECTIONS = {
    "Cardiologie": "Médecine",
    "Urgences": "Médecine",
    "Virologie": "Biologie",
    "Officine": "Pharmacie",
}


@pytest.fixture(autouse=True)
def _election(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    run("new e")


def run(command: str) -> str:
    return CliRunner().invoke(main, command.split(), catch_exceptions=False).output


def export(*people: str, headings: str = HEADINGS) -> None:
    rows = (f"M{n};{19900000001 + n};Roy{n};Ada;{cells}" for n, cells in enumerate(people))
    Path("x.csv").write_text("\n".join([headings, *rows]), "utf-8")


def answering(monkeypatch, answers: dict[str, str]) -> dict[str, list[str]]:
    """Answer as at a terminal, and return the menus that were shown, by label."""
    menus = {}

    def choose(question, entries):
        label = str(question).split("'")[-2]
        assert label not in menus
        menus[label] = list(map(str, entries))
        return [answers[label] in entry.split(", ") for entry in menus[label]].index(True)

    monkeypatch.setattr("evote.office.wizard.label_questions.choose", choose)
    for module in ("roll", "setup_files"):
        monkeypatch.setattr(import_module(f"evote.cli.{module}"), "is_interactive", lambda: True)
    return menus


@pytest.mark.parametrize("command", ["roll import e x.csv", "setup e --roll x.csv"])
def test_twelve_unknown_labels_cost_twelve_questions_once(monkeypatch, command):
    people = [([*CATEGORIES][n % 4], [*POSITIONS][n // 4 % 4], [*SECTIONS][n // 16 % 4]) for n in range(300)]
    export(*map(";".join, people), headings=HEADINGS.replace("Catégorie", "Statut"))
    refusal = run(command)
    assert "Statut = 'Attaché' (75 people, such as line 3)\n" in refusal
    assert max(map(len, refusal.splitlines())) < 250

    menus = answering(monkeypatch, CATEGORIES | POSITIONS | SECTIONS)
    first, second = run(command), run(command)
    assert "following labels will be saved" in first
    assert all("114 voters imported" in said for said in (first, second))
    assert len(menus) == 12
    assert {"activité", "congé de longue maladie"} <= set(menus["CLM"][0].split(", "))
    assert menus["Admis à la retraite"] == ["retraite, retraitée", NO_ELECTOR, "I do not know yet"]
    ballots = {voter.id: {slot.contest for slot in voter.slots} for voter in Office("e").voters()}
    assert ballots.keys() == {f"M{n}" for n in range(300) if n % 4 < 3 and n // 4 % 4 < 2}
    assert ballots["M0"] == {"cspm-2", "csn-ph-medecine", "cd-medecine"}


def test_case_that_no_rule_covers_is_asked_and_a_trial_saves_nothing(monkeypatch):
    export("PADHUE;Disponibilité;Médecine", "PH;Activité;Médecine")
    before = Path("e/eligibility.csv").read_bytes()
    answering(monkeypatch, {"Disponibilité": NO_ELECTOR})
    assert "1 person is not an elector" in run("roll import e x.csv --dry-run")
    assert Path("e/eligibility.csv").read_bytes() == before


def test_exclusion_comes_before_rules_that_ignore_its_column_and_comments_are_kept(monkeypatch):
    rules = "Catégorie;Position;Scrutins;Note\n;Parti;aucun;Article 3\nPH;;cspm-2\n".encode()
    Path("e/eligibility.csv").write_bytes(rules)
    export("PH;Radié", "PH;Radié")
    answering(monkeypatch, {"Radié": NO_ELECTOR})
    assert "the rules exclude everybody" in run("roll import e x.csv")
    assert Path("e/eligibility-1.csv").read_bytes() == rules


def test_rule_added_by_hand_enrols_no_retired_doctor():
    with Path("e/eligibility.csv").open("a", encoding="utf-8") as rules:
        rules.write("Attaché;;;;cspm-3;;\n")
    export("Attaché;Activité", "Attaché;Retraité")
    run("roll import e x.csv")
    assert [voter.id for voter in Office("e").voters()] == ["M0"]


def test_other_repeats_and_bad_addresses_are_noted_and_the_posted_roll_has_names_only():
    export(
        "PADHUE;Activité;;a@ch.example;75/20001", "PADHUE;Activité;;b@ch,example;75-20001", "PH;Retraité;;c@"
    )
    Path("x.csv").write_bytes(Path("x.csv").read_bytes().replace(b"Roy1", b"<Duc"))
    said = run("roll import e x.csv --post roll.html")
    assert "2 voters imported" in said
    assert "'Courriel' is not valid on line 3." in said
    assert "same 'N° ordinal', so one person could vote twice: 2 = 3." in said
    page = Path("roll.html").read_text("utf-8")
    assert "<li>&lt;Duc Ada</li>\n<li>Roy0 Ada</li>\n</ul>" in page
    assert not any(word in page for word in ("M0", "199000", "cspm-3"))


def test_rpps_is_compared_in_any_format():
    forms = (
        "199 0000\xa00100",
        "199.000.001.00",
        "19900000100,00",
        "819900000100",
        '="19900000100"',
        "1,9900000100E+10",
    )
    assert set(map(read_rpps, forms)) == {"19900000100"}
    assert set(map(read_rpps, ("", "en cours", "00000000000", "99999999999", "1,99E+10"))) == {""}


def test_import_groups_the_thousands_of_every_count():
    export(*["PADHUE;Activité"] * 1001)
    said = run("roll import e x.csv")
    assert "1,001 voters imported, 1,001 ballots to cast." in said
    assert "1001 voters" not in said


def test_swapped_tables_get_a_hint_before_any_question():
    export("PH;Activité;Médecine")
    Path("c.csv").write_text("Instance;Section;Liste;Nom;Matricule\nCD;Médecine;Avenir;Ada Roy;7\n", "utf-8")
    assert "may be the table of electors" in run("lists import e x.csv")
    assert "may be the table of candidates" in run("roll import e c.csv")
    said = run("setup e --candidates x.csv")
    assert said.index("may be the table of electors") < said.index("Which column")
    assert "may be the table" not in run("lists import e c.csv") + run("roll import e x.csv")


def test_setup_asks_about_a_ranking_and_a_remark_that_were_not_read(monkeypatch):
    rows = (f"CD;Médecine;Avenir;{row}" for row in ("Ada Roy;3;", "Bo Duc;2;Retirée", "Cy Lys;1;"))
    Path("c.csv").write_text(
        "\n".join(["Instance;Section;Liste;Nom;Classement;Observations", *rows]), "utf-8"
    )
    answering(monkeypatch, {})
    said = (
        CliRunner()
        .invoke(main, ["setup", "e", "--candidates", "c.csv"], input="2\n1\n2\n1\nno\nyes\n")
        .output
    )
    (found,) = Office("e").draft.contest("cd-medecine").lists
    assert [person.name for person in found.candidates] == ["Cy Lys", "Ada Roy"], said
