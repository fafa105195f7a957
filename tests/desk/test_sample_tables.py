# SPDX-License-Identifier: GPL-3.0-or-later
"""The sample exports give the same roll by command and on the desk, and both ask where a file is unclear."""

from __future__ import annotations

import pytest

from cli.conftest import run, succeed
from desk.test_electors import colleges, faults
from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER
from support.desk_client import NOW, Laptop
from support.spreadsheets import TABLES, as_xlsx
from voting_site.desk.election_folders import DeskElection, write_json
from voting_site.desk.roll import voter_import

IDS, NAMES = ["0012", "0013", "0250"], ["Alix ROUX", "Bao PETIT", "Cam BLANC"]
STAFF = (
    "Clé;Salarié;Mail pro;Mail perso;Catégorie;Contrat;Salaire\n"
    "1;Roy;a@example.org;a@home.example;Cadre;CDI;98765\n"
    "2;Duc;b@example.org;;Ouvrier;CDD;1\n"
    "3;Lee;none;;Stagiaire;Stage;1\n"
).encode()
MENUS = {"column-0": "voter_id", "column-1": "name", "column-2": "email"}


@pytest.fixture
def office(tmp_path) -> Office:
    return Office.create(tmp_path / "by-command", small_list_election(NOW))


def both(at: Laptop, office: Office, name: str):
    """Give a sample to the desk and to the command; return the command's result."""
    colleges(at, "sample", ("Conseil", "Tous")).read((name, (TABLES / name).read_bytes()))
    return run("roll", "import", office.folder, TABLES / name)


def ballots(office: Office) -> dict[str, list[str]]:
    return {voter.id: [slot.contest for slot in voter.slots] for voter in office.voters()}


def weights(office: Office) -> list[int]:
    return [voter.slots[0].weight for voter in office.voters()]


def emails(at: Laptop) -> list[str]:
    return [account["email"] for account in voter_import.accounts_of(DeskElection(at.office.folder)).values()]


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("name", "ids", "names", "said"),
    [
        ("email-professionnel.csv", IDS, NAMES, "E-mail professionnel"),
        ("firm-above-header.xlsx", IDS, NAMES, "Columns read"),
        ("no-matricule.csv", IDS, NAMES, "N° matricule"),
        ("nom-adherent.csv", [str(FIRST_VOTER_NUMBER + row) for row in range(3)], NAMES, "has no"),
        ("nom-prenom.csv", IDS, ["ROUX Alix", "PETIT Bao", "BLANC Cam"], "Nom Prénom"),
        ("nom-usage.csv", IDS, NAMES, "ignored: Nom de naissance"),
        ("row-number-and-licence.csv", [f"77{number}" for number in IDS], NAMES, "ignored: N°"),
        ("strict.xlsx", IDS, NAMES, "Columns read"),
        ("two-row-header.xlsx", IDS, NAMES, "Portable"),
    ],
)
def test_sample_gives_the_same_roll_by_command_and_on_the_desk(at, office, name, ids, names, said) -> None:
    done = both(at, office, name)
    for where, text in ((office, done.output), (at.office, at.text)):
        assert [(voter.id, voter.name) for voter in where.voters()] == list(zip(ids, names, strict=True))
        assert said in text
    assert emails(at) == [f"{person}@example.org" for person in ("alix", "bao", "cam")]


@pytest.mark.parametrize(
    ("name", "cause"),
    [("html.xls", "in HTML format"), ("xml-2003.xls", "in XML format"), ("garbled.csv", "garbled")],
)
def test_unreadable_sample_is_refused_with_its_cause(at, office, name, cause) -> None:
    assert cause in both(at, office, name).stderr
    assert cause in at.text
    assert office.voters() == at.office.voters() == []


@pytest.mark.e2e
def test_failed_lookup_of_an_address_is_corrected_on_the_desk_and_irrelevant_to_the_command(
    at, office
) -> None:
    assert both(at, office, "lookup-error.xlsx").exit_code == 0
    assert faults(at) == ["3-email"]
    assert "neither email nor phone: Bao PETIT" in at.fill({"3-email": ""}).press("Save the corrections").text
    assert list(ballots(at.office)) == list(ballots(office)) == IDS


def test_weights_are_reported_and_the_desk_asks_first(at, office) -> None:
    assert "[D] Ceinture" in both(at, office, "judo-club.csv").output
    importing = ("roll", "import", office.folder, TABLES / "judo-club.csv", "--ignore-other-columns")
    assert "Votes are weighted: 186 in all" in run(*importing).output
    assert (
        "Votes are weighted: 186 in all" in at.fill({"answer-columns": "none"}).press("Save the answers").text
    )
    assert (weights(office), weights(at.office)) == ([81, 48, 57], [])
    succeed(*importing, "--column", "poids=")
    assert weights(at.press("No, one vote each").office) == weights(office) == [1, 1, 1]
    office.import_roll("Matricule;Nom;Nombre de voix\n1;A;4\n")
    assert weights(office) == [4]


def test_weights_without_a_heading_are_asked_about_by_their_letter(at: Laptop) -> None:
    colleges(at, "belenios", ("Conseil", "Tous")).read(b"a@example.org,ada,3\nb@example.org,bo,2\n")
    assert "Is column C each elector’s number of votes?" in at.text
    assert "“B” as Number, “C” as Weight." in at.text


@pytest.mark.e2e
def test_empty_weight_is_not_taken_for_one(at, office) -> None:
    assert "line 3: Poids is empty" in both(at, office, "weight-missing.csv").stderr
    assert faults(at.press("Yes, weight the votes")) == ["3-weight"]
    assert "weighted: 9 in all" in at.fill({"3-weight": 4}).press("Save the corrections").text


def test_hidden_rows_can_be_left_out(at, office) -> None:
    for said in (both(at, office, "filtered.xlsx").output, at.alert):
        assert "1 hidden row was read." in " ".join(said.split())
    at.fill(skip_hidden=True).press("Save the answers")
    succeed("roll", "import", office.folder, TABLES / "filtered.xlsx", "--skip-hidden")
    assert list(ballots(at.office)) == list(ballots(office)) == IDS[::2]


@pytest.mark.e2e
def test_person_chooses_among_several_sheets(at, office, tmp_path) -> None:
    head = ["Matricule", "Nom", "Mail"]
    (file := tmp_path / "two.xlsx").write_bytes(as_xlsx([head, [1, "A"]], [head, [2, "B"], ["Total", 1]]))
    assert "Several sheets" in colleges(at, "sheets", ("Conseil", "Tous")).read(file.read_bytes()).text
    at.fill(sheet="Sheet2").press("Use these columns").press("Use these lines")
    command = ("roll", "import", office.folder, file)
    assert "--sheet NAME" in run(*command).stderr
    assert "line 3: it looks like a total" in run(*command, "--sheet", "Sheet2").stderr
    succeed(*command, "--sheet", "Sheet2", "--skip-line", "3", "--header-line", "1")
    assert list(ballots(at.office)) == list(ballots(office)) == ["2"]


def test_desk_asks_for_columns_and_colleges_and_then_deletes_the_export(at: Laptop) -> None:
    colleges(at, "menus", ("Un", "1er collège"), ("Deux", "Cadres")).read(STAFF)
    assert "Which column is “Email”? Perhaps: Mail pro (C), Mail perso (D)." in at.text
    assert "same meaning" in at.fill(MENUS | {"column-3": "email"}).press("Use these columns").text
    at.fill(MENUS | {"column-4": "college"}).press("Use these columns")
    at.fill({"answer-columns": "none"}).press("Save the answers")  # the salaries
    at.fill({"Ouvrier (1)": "=1er collège", "Stagiaire (1)": "none"}).press("Save the colleges")
    assert ballots(at.office) == {"1": ["deux"], "2": ["un"]}
    assert "1 person is not an elector: Stagiaire" in at.text
    assert b"2;Duc;un:france:1" in at.download("Download the roll")
    assert at.http.get(at.page.select_one("[data-progress-from]")["data-progress-from"]).json() == 0
    kept = DeskElection(at.press("Continue").office.folder).desk_path("").iterdir()
    assert not any(b"98765" in file.read_bytes() for file in kept if file.name.startswith("electors"))


def test_desk_applies_rules_and_gives_the_excluded_no_account(at: Laptop) -> None:
    def give_rules(rules: bytes) -> Laptop:
        return at.fill(rules=("rules.csv", rules)).press("Read the rules")

    colleges(at, "rules", ("Un", "1er collège"), ("Deux", "Cadres"))
    assert "This election has rules" in give_rules(at.download("Download an example of rules")).text
    assert "no contest 'Trois'" in give_rules(b"Contrat;Scrutins\nCDI;Trois\n").alert
    rules = "Statut,Contrat,Collège,Motif\nCadre,CDI;CDD,Cadres\nOuvrier,CDI;CDD,1\n".encode()
    give_rules(rules).read(STAFF).fill(MENUS).press("Use these columns")
    at.fill({"answer-columns": "none"}).press("Save the answers")
    assert "Catégorie = 'Stagiaire' (1 person, line 4): which known value" in at.text
    give_rules(rules + b",Stage,aucun,=Pas de contrat\n")
    assert (ballots(at.office), emails(at)) == (
        {"1": ["deux"], "2": ["un"]},
        ["a@example.org", "b@example.org"],
    )
    assert b"4;3;Lee;'=Pas de contrat;4" in at.download("Download all who are excluded")
    assert "The rules have changed" in at.press("Continue").step("electors/").press("Remove the rules").text
    assert "First choose a file." in at.press("Continue").alert
    at.step("ballots/").save({"b0-title": "Renamed"})
    assert "not finished" in at.step("review/").press("This is correct").alert
    assert "electors" in DeskElection(at.office.folder).notes.to_do


def test_template_ships_rules_that_the_command_applies(tmp_path) -> None:
    succeed("new", folder := tmp_path / "cspm")
    staff, excluded, saved = (tmp_path / name for name in ("staff.csv", "excluded.csv", "roll.csv"))
    staff.write_bytes(
        b"matricule;nom;statut;position;discipline\n1;Roy;PH;activite;Biologie\n2;Duc;PH;retraite;\n"
    )
    assert "line 3, Duc: Retraite" in succeed("roll", "import", folder, staff, "--dry-run")
    assert Office(folder).voters() == []
    assert run("roll", "import", folder, staff, "--save", staff).exit_code == 2
    succeed(
        "roll",
        "import",
        folder,
        staff,
        "--rules",
        folder / "eligibility.csv",
        "--excluded",
        excluded,
        "--save",
        saved,
    )
    assert b"3;2;Duc;Retraite;6" in excluded.read_bytes()
    by_rules = ballots(Office(folder))
    succeed("roll", "import", folder, saved)
    assert by_rules == ballots(Office(folder)) == {"1": ["cd-biologie", "csn-ph-biologie", "cspm-2"]}


def test_table_stored_by_an_earlier_release_gives_the_same_roll(at: Laptop, english) -> None:
    election = DeskElection(
        colleges(at, "old", ("Cadres", "Cadres"), ("Bis", "Cadres"), ("Un", "Autres")).office.folder
    )
    row = {"voter_id": "1", "name": "Roy", "email": "a@example.org", "contests": "Cadres", "weight": ""}
    write_json(
        election.desk_path(voter_import.IMPORTED_FILE), {"file": "", "rows": {"2": row}, "numbered": False}
    )
    assert voter_import.import_table(election, voter_import.imported_table(election))
    assert (ballots(at.office), weights(at.office)) == ({"1": ["bis", "cadres"]}, [1])


def test_unclear_replacement_can_be_dropped_for_the_present_electors(at: Laptop) -> None:
    colleges(at, "kept", ("Conseil", "Tous")).read(b"Matricule;Nom;Courriel\n7;Roy;a@example.org\n")
    assert "What do the columns" in at.read(STAFF).text
    assert "1 elector" in at.press("Keep the present electors").text
    assert list(ballots(at.office)) == ["7"]
