# SPDX-License-Identifier: GPL-3.0-or-later
"""The wizards handle mistakes and concurrent changes without losing input or showing secrets."""

from __future__ import annotations

import json
import re
import shlex
import shutil
import sys
from pathlib import Path

import pytest

from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.terminal import BaseTerminal
from terminal_faults.shell_terminal import Window

from .conftest import code_of, on_a_real_terminal, on_both_terminals, run, share_options, succeed
from .test_draw import tied  # noqa: F401 - a fixture
from .test_tally_wizard import come

QUORUM = {"garnier": "Paul Garnier", "moreau": "Philippe Moreau", "roux": "Samir Roux"}


@pytest.fixture
def sit(terminal):
    """Return a function that starts a session for a folder."""
    return lambda folder, command="tally", **environment: terminal(
        folder.parent, command, folder.name, environment=environment
    )


def sign(folder: Path, *trustees: str) -> None:
    for one in trustees:
        succeed("sign", folder, *share_options(folder, one))


def remarks(folder: Path) -> list[str]:
    return json.loads((folder / "acts" / "minutes.json").read_text())["remarks"].split("\n")


def leave(person: BaseTerminal) -> None:
    person.choose("Later")
    assert person.end() == 1


def deal(folder: Path, out: str) -> str:
    codes = folder.parent / "codes"
    codes.write_text(
        "".join(f"{one.id}\t{one.id[::-1]} nuage cuivre\n" for one in read_keys(folder).trustees)
    )
    return succeed("ceremony", "deal", folder, "--out", folder.parent / out, "--codes", codes, "--again")


@pytest.mark.e2e
@pytest.mark.parametrize("late", [False, True])
def test_tally_wizard_shows_changed_minutes_again_before_signing(sit, at, late) -> None:
    folder = at("quorum")
    person = sit(folder)
    person.answer("enter in the minutes? (yes/no)", "no")
    person.see("Who is next?")
    if late:
        person.choose("Paul Garnier (")
        person.answer("to use this one? (yes/no)", "yes")
        person.answer("Share file of", str(folder / "shares"))
    run("tally", "finish", folder, "--remarks", "Added next door.")
    person.answer_hidden("(hidden):", code_of("garnier")) if late else person.choose("Paul Garnier (")
    assert person.see("Added next door.", "Signed by", "Share file of") == "Added next door."
    leave(person)
    assert not list(folder.glob("inbox/*/sign-minutes.json"))


@pytest.mark.e2e
def test_tie_drawn_by_hand_can_be_publicly_corrected_until_quorum_signs(terminal, tied) -> None:  # noqa: F811
    run("tally", "finish", tied)
    by_hand = ("draw", "by-hand", tied, "--contest", "one", "--witness", "Anne", "--order")
    person = terminal(tied.parent, *by_hand, "c,a")
    person.answer("came out of the hat? (yes/no)", "no")
    assert person.end() == 1
    succeed(*by_hand, "a,c")
    run("tally", "finish", tied, "--signed", "--remarks", "A complaint.")
    sign(tied, "garnier")
    assert "--correct" in run(*by_hand, "c,a").stderr
    succeed(*by_hand, "c,a", "--correct", "misread")
    run("tally", "finish", tied, "--signed")
    assert remarks(tied) == ["A complaint."]
    sign(tied, *QUORUM)
    assert "no longer be corrected" in run(*by_hand, "a,c", "--correct", "too late").stderr
    assert "entered before: List a, List c (misread)" in " ".join(succeed("tally", "finish", tied).split())
    outcome = json.loads((tied / "record" / "minutes" / "one.json").read_text())["outcome"]
    assert [one["list"] for one in outcome["lists"] if one["seats"]] == ["c"]


def test_drawn_list_order_can_be_corrected_until_vote_opens(at) -> None:
    folder = at("ready")
    by_hand = ("draw", "by-hand", folder, "--contest", "one", "--witness", "Anne", "--order")
    assert "[LOT-6]" in run(*by_hand, "c,b,a", "--correct", "nothing was drawn").stderr
    succeed(*by_hand, "c,a,b")
    succeed(*by_hand, "c,b,a", "--correct", "misread")
    assert [one.id for one in read_draft(folder).contest("one").lists] == ["c", "b", "a"]
    succeed("seal", folder)
    succeed("open", folder)
    assert "[BOX-3]" in run(*by_hand, "a,b,c", "--correct", "too late").stderr


def edit_in_this_process(editor: str, filename: str) -> None:
    """Do for a scripted terminal what the editor of the next test does at a real one."""
    assert editor.endswith("editor.py")
    with Path(filename).open("a") as file:
        file.write("\nedited")


@pytest.mark.sample("scripted")
@pytest.mark.e2e
@on_both_terminals(pytest.mark.resilience)
def test_tally_wizard_keeps_typed_remarks_across_kills(sit, at, tmp_path, monkeypatch) -> None:
    folder, long = at("quorum"), "word " * 1000 + "end"
    person = sit(folder)
    person.answer("enter in the minutes? (yes/no)", "yes")
    person.answer("> ", f"first\n\nsecond\x1b[A\n\uf0b7third\n{long}")
    person.see("word end")
    person.end_input()
    person.see("Line 3 held a character")
    person.see("What now?")
    person.kill()
    run("tally", "finish", folder, "--remarks", "from next door")
    (editor := tmp_path / "editor.py").write_text("import sys; open(sys.argv[1], 'a').write('\\nedited')")
    monkeypatch.setattr("click.edit", edit_in_this_process)
    person = sit(folder, VISUAL=f"{sys.executable} {editor}")
    person.choose("in an editor")
    person.choose("complete and correct")
    come(person, folder, "garnier", "Paul Garnier", is_first=True)
    person.choose("Add or correct observations")
    person.choose("Type or paste more")
    person.answer("> ", "last")
    person.see("last")
    person.kill()
    person = sit(folder)
    person.choose("complete and correct")
    person.answer("to use this one? (yes/no)", "yes")
    leave(person)
    assert remarks(folder) == ["first", "second", " third", long, "from next door", "edited", "last"]


def test_remark_entered_after_last_signature_is_saved_as_annex(sit, at) -> None:
    folder = at("quorum")
    person = sit(folder)
    person.answer("enter in the minutes? (yes/no)", "yes")
    person.answer("> ", "too late\n")
    person.see("What now?")
    assert "not yet in the minutes" in succeed("status", folder)
    assert "[MIN-2]" in run("sign", folder, "--share", folder / "shares" / "roux.share").stderr
    succeed("export", folder, stick := folder.parent / "stick")
    shutil.copytree(folder / "shares", stick / "shares")
    sign(stick, *QUORUM)
    succeed("collect", folder, stick)
    person.choose("complete and correct")
    person.see("attach them to the minutes")
    leave(person)
    assert (folder / "private" / "remarks" / "annex.txt").read_text() == "too late"


@pytest.mark.parametrize("command", ["ceremony check . --share", "share recode"])
@pytest.mark.e2e
def test_activation_code_prompt_stays_hidden_after_ctrl_z(at, command) -> None:
    window, asked = Window(at("undrilled"), "en", 0, "own"), ["Activation code for {name}:"]
    try:
        window.run(*command.split(), "shares/roux.share")
        window.question(asked)
        window.send("half\x1a")
        window.question(())
        window.send("fg\r")
        window.question(asked)
        window.send(code_of("roux") + "\r")
        window.question(["(hidden):"])
        assert "is valid" in window.text or "New activation code" in window.text
        assert "hidden words" not in window.text
    finally:
        window.close()


@pytest.mark.e2e
@on_a_real_terminal
def test_ctrl_c_delivered_to_another_thread_interrupts_prompt(terminal, at) -> None:
    """It may be handed to any thread, which does not wake the one that waits for a key."""
    program = (
        "import signal, threading, time; from evote.cli import main;"
        "threading.Thread(target=time.sleep, args=[600], daemon=True).start();"
        "signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGINT]); main()"
    )
    person = terminal(at("voted"), "tally", ".", program=("-c", program))
    person.see("(yes/no) ")
    person.press_control_c()
    assert person.end() == 1


@pytest.mark.parametrize("stage", ["ready", "sealed"])
def test_changing_trustee_in_manifest_requires_new_key(sit, at, stage) -> None:
    folder = at(stage)
    manifest = folder / "manifest.json"
    manifest.write_text(manifest.read_text().replace("Samir Roux", "Samira Roux"))
    for command in ("status", "seal"):
        said = run(command, folder).output
        assert "before: Samir Roux; now: Samira Roux" in said
        assert "--again" in said
    person = sit(folder, "ceremony")
    person.answer("Is all of this correct? (yes/no)", "yes")
    person.choose("Deal a new key")
    person.answer("the old one. (yes/no)", "no")
    leave(person)


@pytest.mark.e2e
@pytest.mark.parametrize("doing", ["dealing", "checking"])
def test_ceremony_wizard_detects_key_generated_in_another_window(sit, at, doing) -> None:
    folder = at("undrilled")
    person = sit(folder, "ceremony")
    if doing == "dealing":
        person.choose("deal a new key")
        person.see("the old one. (yes/no)")
    else:
        person.choose("Samir Roux (")
        person.answer("Share file of", str(folder / "shares"))
        person.see("(hidden):")
    deal(folder, "new")
    person.type("yes" if doing == "dealing" else code_of("roux"))
    assert (
        person.see("dealt in another window", "is valid", "Where do the share") == "dealt in another window"
    )
    leave(person)


@pytest.mark.e2e
def test_status_lists_key_shares_not_yet_handed_over(sit, at) -> None:
    folder = at("ready")
    deal(folder, "all")
    assert "are all in" in succeed("status", folder)
    (folder.parent / "stick").mkdir()
    share = (folder.parent / "all" / "roux.share").read_bytes()
    person = sit(folder, "ceremony")
    for place in ("all", "stick"):
        person.choose("Samir Roux (")
        person.see("Plug in the USB stick of")
        person.answer("Folder on that stick:", place)
        if place == "all":
            person.answer("(yes/no)", "yes")
            person.choose("Try again")
    leave(person)
    assert (folder.parent / "stick" / "roux.share").read_bytes() == share
    assert json.loads(succeed("status", folder, "--json"))["handover"] == [
        "fontaine",
        "garnier",
        "lefevre",
        "moreau",
        "petit",
    ]
    shutil.rmtree(folder.parent / "all")
    assert "are all in" not in succeed("status", folder)


@pytest.mark.parametrize(("stage", "then"), [("closed", "evote tally"), ("ended", "evote minutes")])
def test_ceremony_wizard_after_closing_suggests_tally_or_minutes(sit, at, stage, then) -> None:
    person = sit(at(stage), "ceremony")
    assert person.end() == 0
    assert then in person.text
    assert "closes the vote" not in person.text


def test_wizard_accepts_quoted_escaped_and_file_uri_paths(sit, at, tmp_path) -> None:
    (stick := tmp_path / "clé d'Anne (2)").mkdir()
    person = sit(at("undrilled"), "ceremony")
    escaped = re.sub(r"([ '()])", r"\\\1", str(stick))
    for pasted in (shlex.quote(str(stick)), f'"{stick}" ', f"«\xa0{stick}\xa0»", escaped, stick.as_uri()):
        person.choose("on a spare USB stick")
        person.choose("Write the files")
        person.answer("Folder on the stick:", pasted)
        assert person.see("None of them is secret", "Create it?") == "None of them is secret"
    person.answer("Your choice (number):")
    person.see("Type a number")
    leave(person)


def test_remarks_on_final_minutes_are_rejected_with_annex_hint(at) -> None:
    done = run("tally", "finish", at("ended"), "--remarks", "Too late.")
    assert (done.exit_code, "in an annex" in done.stderr) == (1, True)


def test_export_warns_when_usb_drive_holds_key_share(at) -> None:
    folder = at("closed")
    stick = shutil.copytree(folder / "shares", folder.parent / "stick")
    assert "do not give this stick to anyone else" in run("export", folder, stick).stderr


@pytest.mark.e2e
def test_tally_wizard_does_not_finalise_log_without_confirmation(sit, at) -> None:
    folder = at("quorum")
    run("tally", "finish", folder, "--signed")
    sign(folder, *QUORUM)
    leave(sit(folder))
    assert not (folder / "record" / "end.json").exists()


@pytest.mark.sample("scripted")
@on_both_terminals()
def test_signing_is_blocked_while_remarks_are_typed_in_another_window(sit, at) -> None:
    folder = at("quorum")
    person = sit(folder)
    person.answer("enter in the minutes? (yes/no)", "no")
    person.see("Who is next?")
    other = sit(folder)
    other.answer("enter in the minutes? (yes/no)", "yes")
    other.answer("> ", "I object.\n")
    other.see("What now?")
    person.choose("Paul Garnier (")
    assert person.see("being entered in another window", "Share file of") != "Share file of"
    leave(person)
    leave(other)
