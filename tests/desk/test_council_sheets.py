# SPDX-License-Identifier: GPL-3.0-or-later
"""DOC-10: from a personnel export to the sheets for the Cerfa forms."""

from __future__ import annotations

import shutil

import pytest
from bs4 import BeautifulSoup

from cli.conftest import run, succeed
from desk import general_meeting, works_council
from evote import BallotBox, Choice, encrypt_ballot
from evote.office.documents.works_council_details import EMPLOYER_FIELDS, DetailField
from evote.office.setup.works_council import WorksCouncil
from support.desk_client import Laptop, laptop, server
from support.desk_data import text_of_pdf
from support.second_verifier import second_report
from support.spreadsheets import as_xlsx

SIRET = "12345678200010"
HEADINGS = (
    "Société;Établissement;N° matricule;Civilité;Nom d'usage;Nom de naissance;Prénom;Date de naissance;Nationalité;Adresse;"
    "Code postal;Ville;E-mail professionnel;Téléphone portable;Contrat;Catégorie;Date d'entrée;Date de sortie;Emploi;"
    "Service;Responsable;Coefficient;Temps de travail;Salaire de base;Convention"
)
RULES = (
    "Catégorie;Contrat;Scrutins;Motif\n;Stage;aucun;Non salarié\nOuvrier;CDI;Employés;\nCadre;CDI;Cadres;\n"
)
CANDIDATES = """Collège;Titulaire / Suppléant;Sièges;Sièges réservés;Liste;Syndicats;Rang;Nom;Sexe;Date de naissance;Catégorie
Employés;Titulaire;3;;Ensemble;Alpha 70 %, Beta 30 %;1er;Roux;F;14/03/1970;
Employés;Titulaire;;;Ensemble;;2e;Petit;H;14/03/1971;
Employés;Titulaire;;;Ensemble;;3e;Blanc;F;14/03/1972;
Employés;Titulaire;;;Gamma;;1er;Vert;H;14/03/1973;
Employés;Suppléant;;;Ensemble;Alpha 70 %, Beta 30 %;1er;Roux;F;14/03/1970;
Employés;Suppléant;;;Ensemble;;2e;Gris;H;14/03/1974;
Cadres;Titulaire;2;Ingénieurs : 1;Gamma;;1er;Noir;H;14/03/1975;Cadre
Cadres;Titulaire;;;Gamma;;2e;Brun;F;14/03/1976;Cadre
"""
NEWCOMER = "Collège;Scrutin;Liste;Nom;Sexe;Rang d'âge;Catégorie\nCadres;Titulaires;Sans étiquette;Rose;F;3;Ingénieure\n"


def export() -> bytes:
    """Twelve workers, of whom eight are women; six managers, of whom two are; and a trainee."""
    rows = [
        f"Tilleul;Lyon;{number:04};{'Mme' if number <= 8 or number > 16 else 'M.'};Nom{number};Né{number};Alix;14/03/1980;FR;"
        f"1 rue Haute;69001;Lyon;s{number}@example.org;06 00 00 00 {number:02};{'Stage' if number == 19 else 'CDI'};"
        f"{'Ouvrier' if number <= 12 else 'Cadre'};01/09/2015;;Poste;Atelier;Martin;200;100 %;2100;Bois"
        for number in range(1, 20)
    ]
    assert len(HEADINGS.split(";")) == 25
    return as_xlsx([row.split(";") for row in ("Effectifs au 1er décembre", HEADINGS, *rows)])


def sheets(html: bytes) -> list[set[str]]:
    """Return the rows of each sheet, with `|` between cells."""
    chapters = BeautifulSoup(html, "html.parser").select("section.chapter")
    return [{row.get_text("|", strip=True) for row in chapter.select("tr")} for chapter in chapters]


def hold(at: Laptop, *ballots: list[str]) -> bytes:
    """Hold a round with these ballots in each contest, and return its sheets."""
    room = general_meeting.room_of(at)
    room.sit("Start the session")
    with BallotBox.open(at.office.folder) as box:
        for contest, choices in zip(box.public.manifest.contests, ballots, strict=False):
            for number, text in enumerate(choices, 13 if contest.college == "Cadres" else 1):
                slot = box.slot(voter := f"{number:04}", contest.id)
                box.cast(voter, encrypt_ballot(box.public, slot, Choice.from_text(text, contest)).to_bytes())
    room.counting = True
    room.sit("Close and count")
    assert second_report(at.office.record).findings == []
    return at.step().follow("Prepare the Cerfa forms").download("See the sheets")


@pytest.mark.exhaustive
def test_personnel_export_leads_to_the_sheets_of_both_rounds(at: Laptop) -> None:
    at.begin("works-council", "CSE 2027").read(CANDIDATES.encode()).save({"b3-0-nobody": True})
    at.save(general_meeting.hours_from_now())
    at.fill(rules=("rules.csv", RULES.encode())).press("Read the rules")
    assert "Non salarié" in at.read(("export.xlsx", export())).text
    at.press("Continue").name_the_bureau({"name-1": "Samir Roux", "name-3": "", "name-4": ""})
    assert "List Gamma (Full members, Employés) breaks the rule" in at.text
    assert "3 lists meet the rule" in at.text
    assert "has the category 'Ingénieurs'" in at.text
    at.press("This is correct").plug_in("ANNE", "SAMIR")
    first = hold(at, ["ensemble"] * 3 + ["gamma"] * 2 + ["blank"], ["ensemble"] * 5, ["gamma"] * 2)
    workers, _, managers, nobody = sheets(first)
    assert workers >= {
        "Électeurs inscrits (A)|12", "dont femmes|8", "dont hommes|4", "Votants (B)|6", "Bulletins blancs ou nuls (C)|1",
        "Suffrages valablement exprimés (D = B − C)|5", "Quorum (A × 1/2)|6,00", "Quorum atteint|non",
        "Ensemble|Alpha (70,00 %)\nBeta (30,00 %)|3|9|3|3,00", "Roux|Ensemble|F|3|non", "0|0|0|3",
    }  # fmt: skip
    assert managers >= {"dont femmes|2", "dont hommes|4", "Quorum atteint|non"}
    assert "Carence de candidatures|oui" in nobody

    at.fill(name="Ateliers Tilleul", siret=SIRET, idcc="158").press("Save the details")
    at.step().press("Prepare the second round").fill({"b3-0-nobody": True}).read(NEWCOMER.encode())
    assert "does not apply to a list without a union" in at.text
    at.save().save(general_meeting.hours_from_now()).press("This is correct")
    second = hold(
        at,
        ["ensemble"] * 3 + ["ensemble:2"] + ["gamma"] * 7,
        ["ensemble"] * 5,
        ["gamma"] * 4 + ["sans-etiquette"],
    )
    workers, substitutes, managers, _ = sheets(second)
    assert workers >= {
        f"Numéro SIRET|{SIRET}", "Convention collective (IDCC)|0158", "Nombre de collèges|2", "dont femmes|8",
        "Quotient électoral (G = D / P)|3,66", "Ensemble|Alpha (70,00 %)\nBeta (30,00 %)|4|11|3|3,66",
        "Ensemble|1|1|2", "Ensemble|1,83", "Gamma|1|0|1", "Petit|Ensemble|H|3|non", "Blanc|Ensemble|F|4|oui", "3|2|1|0",
    }  # fmt: skip
    assert substitutes >= {"Roux|Ensemble|F|5|non", "Gris|Ensemble|H|5|oui", "1|0|1|2"}
    assert managers >= {
        "Noir|Gamma|H|4|oui",
        "Brun|Gamma|F|4|non",
        "Rose (Ingénieurs)|Sans étiquette|F|1|oui",
    }
    assert at.download("Download the sheets").startswith(b"%PDF")
    assert "Brun (Gamma) is therefore not elected" in at.step().text
    assert "Brun (Gamma) is therefore not elected" in at.step("files/minutes-en.html").response.text
    assert "1 seat is reserved for the category" in at.response.text
    holding = [
        path.name
        for path in at.office.folder.rglob("*")
        if path.is_file() and SIRET.encode() in path.read_bytes()
    ]
    assert holding == ["works-council.json"]


def test_details_entered_after_the_count_reach_the_sheets_of_desk_and_command(stage, tmp_path) -> None:
    with laptop(stage("council")) as at:
        folder = at.go(works_council.PAGE).office.folder
        for detail, answer in {"women=40": "more women than electors", "share=0,53": "not valid"}.items():
            assert answer in run("council", "details", folder, detail, "--college", "employés").output
        assert "--college" in run("council", "details", folder, "women=1").output
        succeed(
            "council",
            "details",
            folder,
            "women=1",
            "idcc=16",
            "--college",
            "employés",
            "--sex",
            "ROY Ada=femme",
        )
        assert "does not apply to a single seat" in succeed("council", "balance", folder)
        second = at.press("Prepare the second round").office.folder
        at.go(works_council.PAGE).follow("Prepare the Cerfa forms")
        assert "14 digits" in at.fill(name="<b>A {x}", siret="123").press("Save the details").alert
        at.fill(siret=SIRET).press("Save the details")
        assert WorksCouncil(second).details().employer == {
            "idcc": "0016",
            "colleges": "2",
            "name": "<b>A {x}",
            "siret": SIRET,
        }
        succeed("council", "sheets", folder, "--out", tmp_path / "out", "--html", "--workers", "1")
        for html in (at.download("See the sheets"), (tmp_path / "out" / "cerfa-1.html").read_bytes()):
            assert sheets(html)[0] >= {"Raison sociale|<b>A {x}", "dont hommes|0", "Ada Roy|Avenir|F|1|oui"}
            assert sheets(html)[2] >= {"dont femmes|…………", "Quorum atteint|non"}


def test_server_desk_reads_candidates_and_keeps_details(tmp_path) -> None:
    with server(tmp_path) as at:
        at.begin("works-council").read(CANDIDATES.encode()).press("Use these columns").save(
            {"b3-0-nobody": True}
        )
        assert "4 lists could not be checked" in at.step().follow("Cerfa forms").text
        share = at.page.find("label", string="Share of women in the pre-election agreement")["for"]
        assert "breaks the rule" in at.fill({share: "66"}).press("Save the details").text
        assert at.step("council/cerfa.html").response.status_code == 404
        assert b"Not an elector" in at.step("electors/").download("Download an example of rules")
        assert at.step("electors/progress/").response.json() == 0


def test_details_are_normalised() -> None:
    term = EMPLOYER_FIELDS["term"]
    assert term.parse("4 ans") == "4"
    assert DetailField(term.label).parse(" 4  ans ") == "4 ans"


def test_laptop_prints_the_attendance_list_of_a_council_without_proxies(stage) -> None:
    with laptop(stage("council")) as at:
        assert "allows no proxies" in at.go(works_council.PAGE).step("proxies/").text
        names = [voter.name for voter in at.office.voters()]
        printed = text_of_pdf(
            at.go(works_council.PAGE).press("Download the attendance list").response.content
        )
        assert [name for name in names if name not in printed] == []


def test_server_desk_gives_the_sheets_of_a_counted_council(stage, tmp_path) -> None:
    with laptop(stage("council")) as at:
        folder = at.go(works_council.PAGE).office.folder
        expected = sheets(at.follow("Prepare the Cerfa forms").download("See the sheets"))
    shutil.copytree(folder, tmp_path / "site" / "elections" / folder.name)
    with server(tmp_path / "site") as at:
        found = sheets(at.go(f"{works_council.PAGE}council/").download("See the sheets"))
    assert found == expected
    assert "Quorum atteint|non" in found[2]
