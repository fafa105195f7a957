# SPDX-License-Identifier: GPL-3.0-or-later
"""Elections of questions by command: from a template to the minutes, the State's form and the second round."""

from __future__ import annotations

import csv
import io
import json
import re
import shutil
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote import Office
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.templates import QUESTION_TEMPLATES, sample_key_policy
from evote.office.count.pipeline import Outcome
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.storage.files import write_durably
from support.rolls import voter_ids
from support.second_verifier import SECOND
from support.shared import built_once
from support.simulator import LAWFUL, dealt

from .conftest import run, share_options, succeed, write_shares

LISTS = """scrutin;liste;candidat;naissance
titulaires;Nord;Ada;1960-01-01
titulaires;Nord;Bea;1961-01-01
titulaires;Nord;Cyd;1962-01-01
titulaires;=Sud;Dan;1963-01-01
"""
TITULAIRES = ["nord:1", "nord:1,3", "nord", "nord", "nord", "sud", "sud", "nord:1,2,3"]


def prepared(folder: Path, template: str, roll: str) -> Path:
    succeed("new", folder, "--template", template)
    write_draft(folder, read_draft(folder).replace(parameters="toy-512", policy=sample_key_policy()))
    (folder / "roll.csv").write_text(roll)
    succeed("roll", "import", folder, folder / "roll.csv")
    return folder


def vote(folder: Path, contest: str, choices: list[str]) -> None:
    for voter, choice in enumerate(choices):
        succeed("vote", folder, "--voter", f"v{voter}", "--contest", contest, "--choice", choice)


def hold_ceremony(folder: Path) -> None:
    """Give a folder the key that all tests share."""
    deal, _, drill = dealt()
    write_durably(folder / "ceremony" / "keys.json", deal.record.to_bytes())
    write_durably(folder / "ceremony" / "drill.json", drill.to_bytes())
    write_shares(folder)


def hold_tally(folder: Path) -> Outcome:
    succeed("tally", "start", folder)
    for trustee in LAWFUL:
        succeed("tally", "decrypt", folder, *share_options(folder, trustee))
    return Office.open(folder).count()


def opened(folder: Path) -> str:
    hold_ceremony(folder)
    said = succeed("seal", folder)
    succeed("open", folder)
    return said


def second_accepts(folder: Path) -> bool:
    return SECOND.Verifier(SECOND.Record(str(folder / "record")), "end", b"").verify()


def text_of(path: Path) -> str:
    return " ".join(re.sub(r"<[^>]+>", " ", path.read_text(encoding="utf-8")).split())


@pytest.fixture(scope="module")
def council(tmp_path_factory) -> Path:
    """A counted first round: the full members have their quorum, and the substitutes do not."""
    return built_once(tmp_path_factory, "cli-council", hold_council) / "first"


def hold_council(base: Path) -> None:
    roll = "voter_id,name,contests\n" + "".join(f"v{n},Voter {n},titulaires;suppleants\n" for n in range(14))
    folder = prepared(base / "first", "works-council", roll)
    (base / "lists.csv").write_text(LISTS)
    assert "titulaires.listes is not drawn yet" in succeed("lists", "import", folder, base / "lists.csv")
    succeed("lists", "profession", folder, "suppleants", "syndicat-a", base / "lists.csv")
    succeed(
        "draw",
        "by-hand",
        folder,
        "--contest",
        "titulaires",
        "--order",
        "sud,nord",
        "--witness",
        "Eve",
        "--yes",
    )
    opened(folder)
    assert run("new", base / "early", "--second-round", folder).exit_code == 1
    refusal = run("vote", folder, "--voter", "v0", "--contest", "titulaires", "--choice", "sud:2")
    assert (refusal.exit_code, "QST-8" in refusal.output) == (1, True)
    vote(folder, "titulaires", TITULAIRES)
    vote(folder, "suppleants", ["syndicat-a"] * 6 + ["blank"])
    succeed("close", folder)
    hold_tally(folder)


@pytest.mark.e2e
def test_works_council_results_export_strike_outs_and_quorum(council: Path) -> None:
    members, substitutes = (
        one["questions"][0] for one in json.loads(succeed("results", council))["contests"]
    )
    assert (members["blank"], members["votes_cast"], members["quorum"]) == (1, 7, True)
    assert [(one["list"], one["votes"], one["struck"], one["elected"]) for one in members["lists"]] == [
        ("sud", 2, [0], ["Dan"]),
        ("nord", 5, [2, 0, 1], ["Bea", "Cyd", "Ada"]),
    ]
    assert (substitutes["quorum"], substitutes["vacant"], substitutes["lists"][0]["votes"]) == (False, 4, 6)
    rows = list(csv.DictReader(io.StringIO(succeed("results", council, "--csv"))))
    assert [(row["name"], row["struck"], row["wins"]) for row in rows[:3]] == [
        ("'=Sud", "0", "yes"),
        ("Nord", "2 0 1", "yes"),
        ("Syndicat A", "0 0 0 0", "no"),
    ]


@pytest.mark.e2e
def test_verifier_accepts_works_council_record(council: Path) -> None:
    assert succeed("verify", council / "record").rstrip().endswith("VERIFIED")


@pytest.mark.e2e
def test_second_verifier_accepts_works_council_record(council: Path) -> None:
    assert second_accepts(council)


def test_results_command_prints_figures_for_official_french_works_council_form(council: Path) -> None:
    lines = succeed("results", council, "--cerfa").splitlines()
    assert lines[1].startswith("TEST;")
    for line in (
        "Électeurs inscrits (A);14",
        "Suffrages valablement exprimés (D = B − C);7",
        "Quorum atteint;oui",
        "Quotient électoral (G = D / P);1,75",
        "Dan;'=Sud;'=Sud;2;2;2;1;2,00;1;plus de candidat;élu(e);1",
        "Ada;Nord;Nord;5;3;12;3;4,00;2;1,33;élu(e);3",
        "Bea;;;;5;;;;;;élu(e);",
        "Quorum atteint;non",
    ):
        assert line in lines


@pytest.mark.e2e
def test_works_council_minutes_show_seat_allocation_in_both_languages(council: Path, tmp_path: Path) -> None:
    succeed("minutes", council, "--html", "--pdf", "--out", tmp_path)
    succeed("lists", "print", council, "--html", "--out", tmp_path)
    english, french = (text_of(tmp_path / f"minutes-{language}.html") for language in ("en", "fr"))
    for words in (
        "Needed for the quorum 7 Quorum reached yes",
        "1 Ada 2 3 yes 3",
        "Bea 2 2. Nord",
        "no seats are allocated",
    ):
        assert words in english
    for words in ("Moyenne des voix de chaque liste", "1 Ada 2 3 oui 3", "aucun siège n’est attribué"):
        assert words in french
    assert "You may strike out names" in text_of(tmp_path / "lists-en.html")


@pytest.mark.e2e
def test_second_round_fills_vacant_seats_with_same_roll(council: Path, tmp_path: Path) -> None:
    second = tmp_path / "second"
    assert "suppleants: 4 seats" in succeed("new", second, "--second-round", council)
    draft, before = read_draft(second), read_draft(council)
    assert (list(draft.questions), draft.origin) == (["suppleants.listes"], f"{before.origin}/2")
    assert abs(draft.timetable.opens - before.timetable.opens - 14 * 86_400) <= 3600
    assert sorted(voter_ids(second)) == sorted(voter_ids(council))
    opened(second)
    vote(second, "suppleants", ["syndicat-a:1", "syndicat-a"])
    succeed("close", second)
    (outcome,) = hold_tally(second).seats["suppleants"].questions
    assert (outcome.quorum, outcome.vacant) == (True, 0)
    refusal = run("new", tmp_path / "third", "--second-round", second)
    assert (refusal.exit_code, "BOX-21" in refusal.output, (tmp_path / "third").exists()) == (1, True, False)


@pytest.mark.e2e
def test_second_round_creation_uses_sealed_manifest_and_resumes_after_interrupt(
    council: Path, tmp_path: Path, monkeypatch
) -> None:
    first, second = shutil.copytree(council, tmp_path / "first"), tmp_path / "second"
    write_draft(first, read_draft(first).replace(title="Never sealed"))
    with monkeypatch.context() as patch:
        patch.setattr("evote.office.setup.second_round.import_roll", Mock(side_effect=KeyboardInterrupt))
        assert run("new", second, "--second-round", first).exit_code
    succeed("new", second, "--second-round", first)
    assert (read_draft(second).title, len(voter_ids(second))) == ("CSE", 14)
    assert "BOX-12" in run("new", second, "--second-round", first).output


@pytest.mark.e2e
def test_second_round_without_candidates_cannot_be_sealed(tmp_path: Path) -> None:
    """The contest is one of lists, whose only list has one name for three seats."""
    folder, second = prepared(tmp_path / "first", "small", "voter_id,name\nv0,Ada\n"), tmp_path / "second"
    (tmp_path / "lists.csv").write_text("contest,list,candidate,age\ncomite,a,Bea,1\n")
    succeed("lists", "import", folder, tmp_path / "lists.csv")
    opened(folder)
    vote(folder, "comite", ["a"])
    succeed("close", folder)
    hold_tally(folder)
    assert "comite: 2 seats\n    Nobody is left" in succeed("new", second, "--second-round", folder)
    hold_ceremony(second)
    assert "has no candidates yet" in run("seal", second).output
    (tmp_path / "lists.csv").write_text("contest,list,candidate,age\ncomite,a,Cyd,1\n")
    succeed("lists", "import", second, tmp_path / "lists.csv")
    succeed("seal", second)


@pytest.mark.parametrize(
    "change", [{"vacant": 1 << 52}, {"winners": ["nobody"]}, {"struck": []}, {"votes": [1]}]
)
def test_minutes_command_rejects_outcome_inconsistent_with_question(
    council: Path, tmp_path: Path, change: dict
) -> None:
    path = shutil.copytree(council / "record", tmp_path / "record") / "minutes" / "titulaires.json"
    fields = json.loads(path.read_bytes())
    fields["outcome"]["questions"][0] |= change
    path.write_bytes(canonical_json(fields))
    result = run("minutes", tmp_path / "record", "--html", "--out", tmp_path)
    assert (result.exit_code, "DOC-4" in result.output) == (1, True)


def test_lists_import_accepts_individual_candidates_without_list(tmp_path: Path) -> None:
    folder, table = tmp_path / "e", tmp_path / "names.csv"
    succeed("new", folder, "--template", "association")
    people = ("Émile;Zola", "Anaïs;Nin", "George;Sand", "Victor;Hugo", "Marie;Noël")
    lines = "scrutin;prénom;nom;age\n" + "".join(
        f"assemblée;{one};{age}\n" for age, one in enumerate(people, 1)
    )
    table.write_text(lines, encoding="cp1252")
    assert "write one of assemblee.comptes, " in run("lists", "import", folder, table).output
    table.write_text(lines.replace("assemblée", "Assemblée.Comité"), encoding="cp1252")
    succeed("lists", "import", folder, table)
    first = read_draft(folder).question("assemblee.comite")[1].options[0]
    assert (first.id, first.name, first.candidates[0].name) == ("emile-zola", "Émile Zola", "Émile Zola")


@pytest.mark.e2e
def test_candidate_tie_is_broken_by_lot_and_second_round_excludes_elected_candidates(tmp_path: Path) -> None:
    folder = prepared(
        tmp_path / "e", "association", "voter_id,name\n" + "".join(f"v{n},V {n}\n" for n in range(4))
    )
    name, committee = read_draft(folder).question("assemblee.comite")
    by_lot = committee.replace(result=committee.result.replace(seats=2, tie_rule=["lot"]))
    asked = read_draft(folder).with_question(name, by_lot)
    (contest,) = asked.contests
    extra = by_lot.replace(id="controle")
    write_draft(folder, asked.replace(contests=[contest.replace(questions=[*contest.questions, extra])]))
    opened(folder)
    rest = "comptes=oui statuts={} courts=bien vestiaires=passable ecole=blank controle=denis comite=faure,{}"
    vote(folder, "assemblee", [rest.format(*one) for one in (("oui", "klein"), ("non", "vidal"))])
    succeed("close", folder)
    with pytest.raises(Exception, match=r"klein, vidal in assemblee\.comite"):
        hold_tally(folder)
    succeed(
        "draw", "by-hand", folder, "--contest", name, "--order", "vidal,klein", "--witness", "Eve", "--yes"
    )
    said = succeed("tally", "finish", folder)
    for words in (
        "Adopted: 2 for, 0 against, 2 needed.",
        "Rejected: 1 for, 1 against, 2 needed.",
        "Elected: Hugo Faure, Farid Vidal.",
        "Median grade: Bien.",
    ):
        assert words in said
    succeed("minutes", folder, "--html", "--out", tmp_path)
    assert "Tied for the last seats: 2. Olivier Klein, 4. Farid Vidal. Lots were drawn" in text_of(
        tmp_path / "minutes-en.html"
    )
    assert second_accepts(folder)
    assert "DOC-9" in run("results", folder, "--cerfa").output
    succeed("new", tmp_path / "second", "--second-round", folder)
    (again,) = read_draft(tmp_path / "second").questions.values()
    assert (again.id, again.ids, again.most, again.seats) == (
        "controle",
        ("faure", "klein", "perrin", "vidal"),
        1,
        1,
    )


@pytest.mark.exhaustive
@pytest.mark.parametrize("template", sorted(QUESTION_TEMPLATES))
def test_demo_of_every_template_ends_verified(tmp_path: Path, template: str) -> None:
    said = succeed("demo", tmp_path / "e", "--template", template, "--parameters", "toy-512", "--voters", 8)
    assert re.search(r"counts? match(es)? what the synthetic voters chose", said)
    assert "\nVERIFIED\n" in said


@pytest.mark.exhaustive
def test_works_council_demo_with_300_voters_and_full_size_key_completes(tmp_path: Path) -> None:
    succeed("demo", tmp_path / "e", "--template", "works-council", "--voters", 300)
    succeed("minutes", tmp_path / "e", "--out", tmp_path)
    assert [len(one.candidates) for one in read_draft(tmp_path / "e").options] == [12] * 10
    assert len(list((tmp_path / "e" / "record" / "sums").iterdir())) == 2
    assert (tmp_path / "minutes-fr.pdf").exists()


def test_attachment_and_explanatory_paragraph_can_be_added_to_motion_by_command(tmp_path: Path) -> None:
    folder, file = tmp_path / "e", tmp_path / "accord.pdf"
    file.write_bytes(b"%PDF")
    succeed("new", folder, "--template", "referendum")
    said = succeed("lists", "text", folder, "referendum.horaires", file, "--paragraph", "37 heures.")
    asked = read_draft(folder).questions["referendum.horaires"]
    assert (asked.details, asked.attachment.file in said) == (("37 heures.",), True)
    assert run("lists", "text", folder, "referendum.horaires").exit_code == 2
