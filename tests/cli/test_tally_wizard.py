# SPDX-License-Identifier: GPL-3.0-or-later
"""The tally wizard handles wrong activation codes, missing key shares, a lost quorum and kills."""

from __future__ import annotations

import shutil
from pathlib import Path

import pytest

from evote.verify import audit_record
from support.terminal import BaseTerminal, Terminal

from .conftest import code_of, on_a_real_terminal, on_both_terminals, run, succeed


@pytest.fixture
def start(terminal):
    """Return a function that starts a session on the machine that has a state folder."""

    def started(
        folder: Path, state: Path, command: str = "tally", term: str = "dumb", **options
    ) -> BaseTerminal:
        environment = {"EVOTE_STATE_HOME": str(state)}
        return terminal(folder.parent, command, folder.name, term=term, environment=environment, **options)

    return started


def come(
    person: BaseTerminal, folder: Path, trustee: str, name: str, code: str = "", *, is_first: bool = False
) -> None:
    """Let a trustee come to the machine with share and code; before the first, the committee accepts the machine."""
    person.choose(f"{name} (")
    if is_first:
        person.answer("to use this one? (yes/no)", "yes")
    person.answer(f"Share file of {name}:", str(folder / "shares" / f"{trustee}.share"))
    person.answer_hidden("(hidden):", code or code_of(trustee))


@pytest.mark.exhaustive
@on_both_terminals(pytest.mark.resilience)
def test_tally_wizard_reaches_verified_result_despite_mistakes_and_kill(start, at, tmp_path) -> None:
    folder, state = at("voted"), tmp_path / "state"
    person = start(folder, state)
    person.see("Step 1 of 7")
    person.answer("Close the vote for good? (yes/no)", "yes")
    for trustee, name in (
        ("garnier", "Paul Garnier"),
        ("moreau", "Philippe Moreau"),
        ("fontaine", "Lucie Fontaine"),
    ):
        come(person, folder, trustee, name, is_first=trustee == "garnier")
        person.see("Signed by")
    person.see("3 ballots, 3 attendance marks")
    person.see("Fingerprint of the ballot box")
    person.answer("just press Enter. >", "")
    person.answer("Lucie Fontaine, your share is still open. Do you wish to decrypt", "no")
    come(person, folder, "moreau", "Philippe Moreau", "not the code")
    person.see("[KEY-9]")
    person.answer_hidden("Activation code for Philippe Moreau (hidden):", "nor is this")
    person.see("[KEY-9]")
    person.answer_hidden("Activation code for Philippe Moreau (hidden):", code_of("moreau"))
    person.see("has decrypted their part")

    share = folder / "shares" / "petit.share"
    share.rename(folder / "pulled")
    person.choose("Claire Petit (")
    person.answer("Share file of Claire Petit:", str(share))
    person.see("That did not work")
    person.see("Can act instead: Samir Roux, Lucie Fontaine.")
    person.choose("Another trustee first")
    person.choose("who can act instead")
    person.choose("Claire Petit")
    person.see("Can act instead: Samir Roux, Lucie Fontaine.")
    (folder / "pulled").rename(share)

    come(person, folder, "petit", "Claire Petit")
    person.see("Still missing: 1 more of the president and the secretary: Anne Lefèvre, Paul Garnier")
    come(person, folder, "roux", "Samir Roux")
    person.see("Still missing: 1 more of the president and the secretary")
    come(person, folder, "garnier", "Paul Garnier")
    person.see("Decrypting")
    person.kill()

    person = start(folder, state, term="xterm")
    assert person.see("Step 1 of", "Step 2 of") == "Step 2 of"
    was_killed_in_time = person.see("Step 3 of", "Step 4 of") == "Step 3 of"
    if was_killed_in_time:
        person.answer("just press Enter. >", "")
        person.choose("Trustees work at this machine")
        person.answer("to use this one? (yes/no)", "yes")
        come(person, folder, "garnier", "Paul Garnier")
    person.see("This is the result:")
    person.answer("enter in the minutes? (yes/no)", "yes")
    person.answer("> ", "A delegate of list b complains of the heta.")
    person.answer("> ", "")
    person.choose("complete and correct")
    if not was_killed_in_time:  # the session calls its first signer without a menu
        person.answer("to use this one? (yes/no)", "yes")
    come(person, folder, "garnier", "Paul Garnier")
    person.see("Signed by")
    for way in ("Add or correct observations", "Remove one", "heta"):
        person.choose(way)
    person.answer("(yes/no)", "yes")
    person.choose("Type or paste more")
    person.answer("> ", "A delegate of list b complains of the heat.")
    person.answer("> ", "")
    person.choose("complete and correct")
    person.see("This is what the committee signs:")
    for trustee, name in (
        ("lefevre", "Anne Lefèvre"),
        ("petit", "Claire Petit"),
        ("fontaine", "Lucie Fontaine"),
    ):
        come(person, folder, trustee, f"{name}")
        person.see("Signed by")
    person.choose("Nobody else signs")
    person.see("VERIFIED")
    assert person.end() == 0

    person = start(folder, state)
    person.choose("Samir Roux (")
    person.answer("for good? (yes/no)", "yes")
    person.answer("to use this one? (yes/no)", "yes")
    person.answer("Share file of Samir Roux:", str(folder / "shares" / "roux.share"))
    person.answer_hidden("(hidden):", code_of("roux"))
    person.see("overwritten and removed")
    person.choose("Keep the remaining shares")
    person.see("Shares not yet destroyed: Anne Lefèvre (president), Paul Garnier (secretary)")
    person.see("Done: the count is finished, and its record is VERIFIED.")
    assert person.end() == 0
    assert audit_record(folder / "record").verified
    assert "heat." in (minutes := (folder / "record" / "minutes.json").read_text())
    assert "heta" not in minutes
    assert not (folder / "shares" / "roux.share").exists()
    assert [path.parent.name for path in folder.glob("inbox/*/destroyed.json")] == ["roux"]
    assert not any(code_of(one) in person.text for one in ("moreau", "garnier"))


def test_common_machine_is_accepted_before_the_first_code(start, at, tmp_path) -> None:
    person = start(at("voted"), tmp_path / "state")
    person.answer("Close the vote for good? (yes/no)", "yes")
    for answer in ("no", "yes"):
        person.choose("Paul Garnier (")
        assert person.see("to use this one? (yes/no)", "Share file of") != "Share file of"
        person.type(answer)
    person.see("Share file of Paul Garnier:")


def test_receipts_are_asked_for_before_anybody_is_offered_to_decrypt(start, at, tmp_path) -> None:
    person = start(at("closed"), tmp_path / "state")
    assert person.see("Paste them", "Who is next?") == "Paste them"


def test_tally_wizard_warns_once_when_no_quorum_is_left(start, at, tmp_path) -> None:
    person = start(at("closed"), tmp_path / "state")
    person.answer("just press Enter. >", "")
    for name, said in (
        ("Claire Petit", "Can act instead: Philippe Moreau, Samir Roux, Lucie Fontaine."),
        ("Samir Roux", "Can act instead: Philippe Moreau, Lucie Fontaine."),
        ("Anne Lefèvre", "Can act instead: Paul Garnier."),
        ("Paul Garnier", "Nobody else among the president and the secretary is left."),
    ):
        person.choose("who can act instead")
        person.choose(f"{name} (")
        person.see(said)
    person.see("No lawful quorum is left")
    person.see("docs/trustee.md")
    person.see("1 more of the president and the secretary: nobody is left")
    person.choose("Later")
    assert person.end() == 1
    assert person.text.count("No lawful quorum is left") == 1


def test_wizard_creates_missing_usb_drive_folder_only_after_confirmation(start, at, tmp_path) -> None:
    folder, stick = at("closed"), tmp_path / "stick"
    person = start(folder, tmp_path / "state")
    person.answer("just press Enter. >", "")
    person.choose("on a spare USB stick")
    person.choose("Back")
    person.choose("on a spare USB stick")
    person.choose("Write the files")
    person.answer("Folder on the stick:", str(stick))
    person.answer("Create it? (yes/no)", "no")
    person.answer("Folder on the stick:", "0")
    assert not stick.exists()
    person.choose("on a spare USB stick")
    person.choose("Write the files")
    person.answer("Folder on the stick:", str(stick))
    person.answer("Create it? (yes/no)", "yes")
    person.see("None of them is secret.")
    person.choose("Later")
    assert person.end() == 1


@pytest.mark.e2e
@on_a_real_terminal
def test_wizard_discards_input_typed_while_busy(start, at, tmp_path) -> None:
    program = (  # the second step lasts until something is typed
        "import select; from evote.__main__ import main; from evote.cli.terminal.wizard_ui import TerminalUI;"
        "begin = TerminalUI.begin_step;"
        "TerminalUI.begin_step = lambda self, title, does, mode, steps:"
        " (begin(self, title, does, mode, steps), title == steps[1] and select.select([0], [], []));"
        "main()"
    )
    person = start(at("closed"), tmp_path / "state", program=("-c", program))
    person.see("Step 2 of")
    person.type("a code, typed too early")
    person.answer("just press Enter. >", "")
    person.choose("Later")
    assert person.end() == 1
    assert person.echoes
    assert "too early" not in person.text
    assert "Type a number" not in person.text


@pytest.mark.parametrize("leave", [Terminal.press_control_c, Terminal.quit])
@pytest.mark.e2e
@on_a_real_terminal
def test_wizard_restores_terminal_echo_on_interrupt_or_quit(start, at, tmp_path, leave) -> None:
    person = start(at("closed"), tmp_path / "state")
    person.see("Step 2 of")
    leave(person)
    person.see("Nothing is lost")
    assert person.end() == 1
    assert person.echoes


def test_activation_code_typed_at_menu_is_masked_and_ignored(start, at, tmp_path) -> None:
    person = start(at("closed"), tmp_path / "state")
    person.answer("just press Enter. >", "")
    for typed in ("hidden words", "0", "99"):
        person.answer("Your choice (number):", typed)
        person.see("Type a number from 1 to")
    person.press_control_c()
    person.see("Nothing is lost")
    assert person.end() == 1
    assert person.echoes
    assert "(number): ************\n" in person.text


@pytest.mark.e2e
def test_tally_wizard_lets_trustee_decrypt_on_own_machine(start, at, tmp_path) -> None:
    folder, stick = at("closed"), tmp_path / "stick"
    succeed("tally", "start", folder)
    for trustee in ("garnier", "moreau", "roux"):
        succeed("export", folder, stick)
        assert not (stick / "private").exists()
        own = start(stick, tmp_path / f"state of {trustee}")
        own.answer("Your share file:", str(folder / "shares" / f"{trustee}.share"))
        own.see("to decrypt your part of the counts")
        own.see("Fingerprint of the ballot box")
        own.answer("> ", "")  # no receipts
        own.answer("Do you agree? (yes/no)", "yes")
        own.answer_hidden("(hidden):", "not the code")
        own.see("[KEY-9]")
        own.answer_hidden("Activation code for", "")
        own.choose("Try again")
        own.answer(f"{trustee}.share]", "")
        own.answer("> ", "")
        own.answer("Do you agree? (yes/no)", "yes")
        own.answer_hidden("Activation code for", code_of(trustee))
        own.see("has decrypted their part of 2 counts")
        assert own.end() == 0
        succeed("collect", folder, stick)
    assert "VERIFIED" in succeed("tally", "finish", folder)


def test_ceremony_wizard_lets_trustee_contribute_to_key_drill_on_own_machine(start, at, tmp_path) -> None:
    folder, stick = at("undrilled"), tmp_path / "stick"
    shutil.rmtree(folder / "inbox", ignore_errors=True)
    succeed("export", folder, stick)
    for status in ("has contributed", "Nothing for"):
        own = start(stick, tmp_path / "own", "ceremony")
        own.answer("Your share file:", str(folder / "shares" / "petit.share"))
        if status == "has contributed":
            own.answer("Do you agree? (yes/no)", "yes")
            own.answer_hidden("(hidden):", code_of("petit"))
        own.see(status)
        assert own.end() == 0
    succeed("collect", folder, stick)
    assert (folder / "inbox" / "petit" / "drill-contribution.json").is_file()


def test_wizard_recovers_after_broken_manifest_is_fixed(start, at, tmp_path) -> None:
    folder = at("undrilled")
    manifest = folder / "manifest.json"
    good = manifest.read_text()
    person = start(folder, tmp_path, "ceremony")
    person.see("Who is next?")
    manifest.write_text(good.replace('"seats"', '"chairs"'))
    come(person, folder, "lefevre", "Anne Lefèvre")
    person.choose("Another trustee first")
    person.see("That did not work")
    person.choose("Help")
    person.see("fix the problem reported")
    manifest.write_text(good)
    person.choose("Try again")
    person.see("Still missing: Anne Lefèvre")
    person.see("(hidden):")
    person.end_input()
    assert person.end() == 1


@pytest.mark.parametrize("stage", ["ready", "sealed"])
def test_tally_wizard_exits_with_1_before_vote_opens(start, at, stage: str, tmp_path) -> None:
    person = start(at(stage), tmp_path)
    person.see("not sealed yet" if stage == "ready" else "[ACT-3]")
    assert person.end() == 1


def test_tally_wizard_without_terminal_suggests_batch_commands(at) -> None:
    refused = run("tally", at("closed"))
    assert refused.exit_code == 1
    assert "evote tally decrypt" in refused.stderr
