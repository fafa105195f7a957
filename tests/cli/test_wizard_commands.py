# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands and steps around the wizards: checklist, activation codes, `new --from`, drawing lots."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.manifest import Draft
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.setup.candidate_list_editing import lists_to_draw
from evote.office.setup.election_folder_creation import create_election_folder
from evote.office.wizard.lot_drawing_steps import run_drawings
from evote.storage.election.manifest_draft_file import read_draft
from evote.verify import audit_record
from support.honest_server import copy, set_up
from support.shared import built_once
from support.simulator import contest, draft
from support.terminal import BaseTerminal

from .conftest import code_of, on_both_terminals, present_draft, run, succeed, write_shares
from .test_tally_wizard import come


def test_seal_check_prints_checklist_without_sealing(at) -> None:
    """BOX-17"""
    folder = at("ready")
    said = succeed("seal", folder, "--check")
    assert said.count("[ok]") == 10
    (folder / "ceremony" / "drill.json").unlink()
    (folder / "professions" / "a.txt").write_text("another")
    refused = run("seal", folder, "--check")
    assert refused.exit_code == 1
    assert refused.stdout.count("[WRONG]") == 2
    assert not (folder / "record").exists()


def test_ceremony_codes_prints_one_random_activation_code_per_line() -> None:
    lines = succeed("ceremony", "codes", "--number", "4").splitlines()
    assert len(set(lines)) == 4
    assert all(len(line) == 19 for line in lines)


def test_real_election_created_from_rehearsal_inherits_no_key_or_record(at, tmp_path) -> None:
    rehearsal, real = at("ended"), tmp_path / "real"
    said = succeed("new", real, "--from", rehearsal)
    assert "REAL mode" in said
    assert "will now be withheld" in said
    assert read_draft(real).mode == "REAL"
    assert not (real / "ceremony").exists()
    assert not (real / "record").exists()
    assert (real / "professions" / "a.txt").read_bytes() == (rehearsal / "professions" / "a.txt").read_bytes()
    assert run("new", tmp_path / "other", "--from", real).exit_code == 1


@pytest.mark.parametrize("word", ["lefevre lefevre", "12345678", "azertyuiop12"])
def test_key_generation_command_rejects_weak_activation_code_from_file(at, tmp_path, word: str) -> None:
    codes = tmp_path / "codes.tsv"
    trustees = ("lefevre", "garnier", "moreau", "petit", "roux", "fontaine")
    codes.write_text("".join(f"{one}\t{word if one == 'roux' else code_of(one)}\n" for one in trustees))
    refused = run("ceremony", "deal", at("ready"), "--again", "--out", tmp_path / "out", "--codes", codes)
    assert refused.exit_code == 1
    assert "[KEY-13]" in refused.stderr
    assert word not in refused.stderr
    assert not (tmp_path / "out").exists()


def tied_draft() -> Draft:
    """Return a draft in which a tie is broken by lots alone."""
    plan, tied = present_draft(), contest("one", seats=1).replace(tie_rule=("lot",))
    return draft((tied, *plan.contests[1:]), timetable=plan.timetable, publication=plan.publication)


@pytest.fixture
def tied(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Path:
    """An election whose shares are all in, with a tie."""
    return copy(
        built_once(tmp_path_factory, "cli-tied-by-lot", make_tied) / "election", tmp_path / "election"
    )


def make_tied(base: Path) -> None:
    folder = set_up(base / "election", tied_draft())
    write_shares(folder)
    for command in ("seal", "open"):
        succeed(command, folder)
    for voter, choice in (("ada", "a"), ("bea", "b")):
        succeed("vote", folder, "--voter", voter, "--contest", "one", "--choice", choice)
    succeed("close", folder)
    succeed("tally", "start", folder)
    for trustee in ("garnier", "moreau", "roux"):
        share = folder / "shares" / trustee
        succeed("tally", "decrypt", folder, "--share", f"{share}.share", "--code-file", f"{share}.code")


def say_secret(person: BaseTerminal, words: str) -> None:
    person.answer_hidden("(hidden; may be empty):", words)
    person.answer_hidden("Type it again:", words)


@pytest.mark.exhaustive
@on_both_terminals(pytest.mark.resilience)
def test_tally_wizard_breaks_tie_by_commit_reveal_drawing(terminal, tied: Path) -> None:
    person = terminal(tied.parent, "tally", tied.name)
    person.see("Lots decide between: List a, List b, in ")
    person.choose("Each participant types")
    person.answer("separated by commas):", "Anne Lefèvre")
    say_secret(person, "words of Anne Lefèvre")
    person.choose("Somebody commits")
    person.answer("Participant's name:", "Samir Roux")
    say_secret(person, "words of Samir Roux")
    person.choose("Everyone has committed")
    person.see("All commitments together, to be read aloud:")
    person.choose("Samir Roux reveals")
    person.answer_hidden("(hidden):", "words of Samir Roux")
    person.see("Samir Roux has revealed")
    person.kill()

    person = terminal(tied.parent, "tally", tied.name)
    person.choose("Anne Lefèvre reveals")
    person.answer_hidden("(hidden):", "not the words")
    person.see("[LOT-3]")
    person.answer_hidden("(hidden):", "words of Anne Lefèvre")
    person.see("The order drawn by lot for ")
    person.answer("enter in the minutes? (yes/no)", "no")
    for trustee, name in (
        ("garnier", "Paul Garnier"),
        ("moreau", "Philippe Moreau"),
        ("petit", "Claire Petit"),
    ):
        come(person, tied, trustee, name, is_first=trustee == "garnier")
        person.see("Signed by")
    person.choose("Nobody else signs")
    person.see("VERIFIED")
    assert person.end() == 0
    assert audit_record(tied / "record").verified


def test_wizard_draws_list_order_of_all_contests_together(terminal, tmp_path, monkeypatch) -> None:
    folder = tmp_path / "election"
    create_election_folder(folder, draft((contest("one"), contest("two"))))
    tables = [DrawingTable(folder, one) for one in lists_to_draw(folder, ())]
    monkeypatch.setattr(
        "evote.cli.wizard.run_ceremony_wizard", lambda *_: run_drawings(folder, tables)
    )  # that step alone
    person = terminal(tmp_path, "ceremony", folder)
    person.choose("Each participant types")
    person.answer("separated by commas):", "Anne Lefèvre, Samir Roux")
    for name in ("Anne Lefèvre", "Samir Roux"):
        say_secret(person, f"words of {name}")
    person.see("All commitments together, to be read aloud:")
    for name in ("Anne Lefèvre", "Samir Roux"):
        person.answer_hidden("(hidden):", f"words of {name}")
    person.see("The order drawn by lot for ")
    assert person.end() == 0
    assert all(one.drawing for one in read_draft(folder).contests)


@pytest.mark.e2e
def test_tally_wizard_accepts_tie_drawn_by_hand(terminal, tied: Path) -> None:
    person = terminal(tied.parent, "tally", tied.name)
    person.choose("Lots were drawn by hand")
    person.answer("(names, separated by commas):", "Anne Lefèvre, Samir Roux")
    person.answer("How it was done (published):", "From the president's hat.")
    person.choose("(b)")
    person.answer("came out of the hat? (yes/no)", "yes")
    person.see("The order drawn by lot for ")
    person.see("1. List b")
    person.see("This is the result:")
    person.see("enter in the minutes? (yes/no)")
    person.end_input()
    assert person.end() == 1
