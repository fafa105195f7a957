# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-16: the sample tables of candidates give the same ballots by command and on the desk."""

from __future__ import annotations

import pytest

from cli.conftest import run, succeed
from evote import Office
from evote._core.manifest.templates import small_list_election, works_council
from evote.office.setup.works_council import WorksCouncil
from support.desk_client import NOW, Laptop
from support.spreadsheets import TABLES
from voting_site.desk.prepare import candidates_upload

ODD = b"Scrutin;Groupe;Qui;Autre;Naissance\nTitulaires;Alpha;Roux;Blanc;31/05/1964\nTotal;1;1;1;\n"


@pytest.fixture
def office(tmp_path) -> Office:
    return Office.create(tmp_path / "by-command", works_council(NOW))


def names(office: Office) -> list[list[str]]:
    return [
        [person.name for option in asked.options for person in option.candidates]
        for asked in office.draft.questions.values()
    ]


def both(at: Laptop, office: Office, name: str, *options: str) -> str:
    at.begin("works-council").read((TABLES / name).read_bytes())
    done = run("lists", "import", office.folder, TABLES / name, *options)
    assert done.exit_code == 0, done.output
    return done.output


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["college-column.csv", "two-colleges.csv"])
def test_colleges_of_the_file_become_contests_once_their_seats_are_given(at, office, name) -> None:
    assert "new contests in Employés, Cadres" in run("lists", "import", office.folder, TABLES / name).output
    assert office.draft == works_council(NOW)
    said = both(at, office, name, "--seats", "employés=3", "--seats", "Cadres=1")
    assert "titulaires-cadres was made: Membres titulaires, Cadres, 1 seat" in said
    assert (
        "made from the file: Full members (Employés), Substitutes (Employés), Full members (Cadres)"
        in at.text
    )
    assert "Seats to fill" in at.save().alert
    at.save({f"b{number}-0-seats": seats for number, seats in enumerate((3, 3, 1, 1))})
    for where in (office, at.office):
        contests = where.draft.contests
        assert names(where) == [["Alix Roux"], ["Eden Vert"], ["Cam Blanc"], ["Dany Noir"]]
        assert [(each.college, each.questions[0].seats) for each in contests] == [("Employés", 3)] * 2 + [
            ("Cadres", 1)
        ] * 2
        assert [each.substitutes_of for each in contests] == [None, contests[0].id, None, contests[2].id]


@pytest.mark.e2e
@pytest.mark.parametrize("kind", ["works-council", "lists"])
def test_substitutes_never_join_the_full_members(at, tmp_path, kind) -> None:
    office = Office.create(tmp_path / "e", (small_list_election if kind == "lists" else works_council)(NOW))
    file = TABLES / "members-and-substitutes.csv"
    succeed("lists", "import", office.folder, file, "--seats", f"{office.draft.contests[0].college}=1")
    at.begin(kind).read(file.read_bytes()).save({"b0-0-seats": 1, "b1-0-seats": 1})
    for where in (office, at.office):
        assert names(where) == [["Alix Roux"], ["Eden Vert"]]
        assert where.draft.contests[1].substitutes_of == where.draft.contests[0].id


@pytest.mark.e2e
def test_file_without_substitutes_says_so(at, office) -> None:
    assert "nobody for suppleants" in both(at, office, "members-only.csv")
    assert "nobody for: Substitutes" in at.text
    office.declare_no_candidates("suppleants")
    at.save({"b0-0-seats": 1, "b1-0-seats": 1, "b1-0-nobody": True})
    assert names(office) == names(at.office) == [["Alix Roux"], []]


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["joint-list.csv", "joint-list-percent.csv"])
def test_joint_list_keeps_its_split_and_other_list_its_affiliation(at, office, name) -> None:
    assert "Alpha 70%, Beta 30%" in both(at, office, name)
    at.save({"b0-0-seats": 1, "b1-0-seats": 1})
    for where in (office, at.office):
        joint, other, _ = where.draft.options
        assert ([(union.name, union.parts) for union in joint.unions], other.affiliation) == (
            [("Alpha", 70), ("Beta", 30)],
            "Gamma",
        )


def test_ordinals_order_a_list_and_a_rank_given_twice_is_refused(at, tmp_path) -> None:
    draft = small_list_election(NOW)
    office = Office.create(
        tmp_path / "e", draft.replace(contests=[draft.contests[0].replace(tie_rule=["lot"])])
    )
    file, fault = TABLES / "ranks.csv", "line 5: list Beta already has a candidate in position 1, on line 4"
    assert fault in run("lists", "import", office.folder, file).output
    assert fault in at.begin("lists").read(file.read_bytes()).alert
    succeed("lists", "import", office.folder, file, "--skip-line", "5")
    at.fill(skip_lines="5").press("Use these columns").save({"b0-0-seats": 2})
    assert names(office) == names(at.office) == [["Roux", "Petit", "Vert"]]


@pytest.mark.e2e
def test_unknown_headings_are_chosen_and_reading_again_undoes_the_first_reading(at, office, tmp_path) -> None:
    (file := tmp_path / "odd.csv").write_bytes(ODD)
    assert "--column list=B" in run("lists", "import", office.folder, file).output
    succeed(
        "lists",
        "import",
        office.folder,
        file,
        "--column",
        "list=D",
        "--column",
        "nom=Qui",
        "--skip-line",
        "3",
    )
    assert "No column was recognised as “List”" in at.begin("works-council").read(ODD).alert
    assert (
        "same meaning" in at.fill({"column-1": "list", "column-2": "list"}).press("Use these columns").alert
    )
    assert (
        "looks like a total"
        in at.fill({"column-1": "list", "column-2": "candidate"}).press("Use these columns").text
    )
    assert "ignored: Autre" in at.press("Use these lines").text
    at.fill({"column-3": "list"}).press("Use these columns")
    at.save({"b0-0-seats": 1, "b1-0-seats": 1, "b1-0-nobody": True})
    for where in (office, at.office):
        assert (where.draft.options[0].name, names(where)[0]) == ("Blanc", ["Roux"])
        assert not any(b"05/1964" in path.read_bytes() for path in where.folder.rglob("*") if path.is_file())


@pytest.mark.e2e
def test_large_file_is_chosen_again_with_its_columns(at, monkeypatch) -> None:
    monkeypatch.setattr(candidates_upload, "_MAX_CARRIED_BYTES", 10)
    assert "choose the same file again" in at.begin("works-council").read(ODD).text
    assert (
        "1 candidate was read"
        in at.fill({"column-1": "list", "column-2": "candidate"}, skip_lines="3").read(ODD).text
    )


def test_only_a_reserved_category_is_published_and_sexes_stay_private(at, office, tmp_path) -> None:
    table = "Scrutin;Liste;Nom;Né le;Civilité;Catégorie\nT;A;Roux;31/05/1964;Mme;Ouvrier\nT;A;Vert;30/05/1965;M.;cadre\n"
    (file := tmp_path / "lists.csv").write_text(table)
    assert "1 seat is reserved" in succeed(
        "lists", "import", office.folder, file, "--reserve", "titulaires=Cadres:1"
    )
    at.begin("works-council").read(table.encode()).fill(
        {"b0-0-seats": 2, "b1-0-seats": 2, "b1-0-nobody": True}
    )
    assert "More seats are reserved" in at.save({"b0-0-reserved": "Cadres : 3"}).alert
    at.save({"b0-0-reserved": "Cadres : 1"}).step("ballots/").save()
    for where in (office, at.office):
        assert [person.category for person in where.draft.options[0].candidates] == [None, "Cadres"]
        assert list(WorksCouncil(where.folder).details().sexes.values()) == ["F", "M"]
    assert "Vert (Cadres)" in at.step("preview/").text
    assert "1 seat is reserved for the category" in at.text
