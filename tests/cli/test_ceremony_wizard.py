# SPDX-License-Identifier: GPL-3.0-or-later
"""The ceremony wizard recovers from mistakes and resumes after interruptions."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.templates import sample_key_policy
from evote._core.record.keys import DrillShares
from evote._core.record.log_entry import LogPhase as Phase
from evote.manifest import KeyPolicy, Member
from evote.office.box.election_phase import log_phase
from evote.office.ceremony.quorum_decryption_drill import is_drilled
from evote.office.setup.election_folder_creation import create_election_folder
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from support.honest_server import ROLL
from support.simulator import PROFESSION
from support.terminal import BaseTerminal

from .conftest import (
    code_of,
    on_a_real_terminal,
    on_both_terminals,
    present_draft,
    run,
)

HOLDERS = ("lefevre", "garnier", "moreau", "noel", "petit", "roux", "fontaine")
SHARERS = tuple(one for one in HOLDERS if one != "noel")
BANNER = "*** REHEARSAL / TEST: THIS DOES NOT COUNT ***"


def code(trustee: str) -> str:
    """Return a trustee's activation code."""
    return f"{trustee} dauphin bleu cuivre"


def policy() -> KeyPolicy:
    """Return the bureau's policy with a substitute for the first delegate."""
    bureau, delegates = sample_key_policy().groups
    substitute = Member.make(index=1, id="noel", name="Jean Noël", role="substitute")
    members = (delegates.members[0], substitute, *delegates.members[1:])
    return sample_key_policy().replace(groups=(bureau, delegates.replace(members=members)))


@pytest.fixture
def place(tmp_path: Path) -> Path:
    """A folder with an election folder that is just made, and a roll."""
    create_election_folder(tmp_path / "election", present_draft().replace(policy=policy()))
    (tmp_path / "election" / "professions" / "a.txt").write_bytes(PROFESSION)
    (tmp_path / "voters.csv").write_text(ROLL)
    return tmp_path


@pytest.fixture
def start(terminal):
    """Return a function that starts the ceremony of the folder `election` in a place."""
    return lambda place, term="dumb", **environment: terminal(
        place, "ceremony", "election", term=term, environment=environment
    )


def look_and_read_roll(person: BaseTerminal) -> None:
    person.see("Step 1 of 8")
    person.answer("Is all of this correct? (yes/no)", "yes")
    person.see("Step 2 of 8")
    person.answer("Electoral roll file (CSV or .xlsx):", "voters.csv")
    person.see("4 voters, 7 ballots")


def deal(person: BaseTerminal, *, again: bool = False, holders: tuple[str, ...] = HOLDERS) -> None:
    person.choose("All into one folder")
    person.answer("Folder for all share files:", "shares")
    if not again:
        person.answer("Create it? (yes/no)", "yes")
    choose_codes(person, holders)
    if not again:
        person.choose("Not now")


def choose_codes(person: BaseTerminal, holders: tuple[str, ...] = HOLDERS) -> None:
    for trustee in holders:
        person.answer_hidden("(hidden):", code(trustee))
        person.answer_hidden("Type it again:", code(trustee))


def come(person: BaseTerminal, trustee: str, name: str, secret: str | None = None, path: str = "") -> None:
    """Let a trustee come to the machine with share and code."""
    person.choose(f"{name} (")
    person.answer("Share file of", path or f"shares/{trustee}.share")
    person.answer_hidden("(hidden):", secret or code(trustee))


def sign(person: BaseTerminal, trustee: str, name: str) -> None:
    """Let a trustee sign the act that waits."""
    come(person, trustee, name)
    person.see("Signed by")


def names(place: Path) -> dict[str, str]:
    return {member.id: member.name for _, member in read_draft(place / "election").policy.members}


@pytest.mark.smoke
@on_a_real_terminal
def test_ceremony_wizard_on_real_terminal_opens_vote(start, tmp_path: Path) -> None:
    folder, called = tmp_path / "election", {"lefevre": "Anne Lefèvre", "garnier": "Paul Garnier"}
    create_election_folder(folder, present_draft().replace(policy=KeyPolicy.of(called, threshold=2)))
    (folder / "professions" / "a.txt").write_bytes(PROFESSION)
    (tmp_path / "voters.csv").write_text(ROLL)
    person = start(tmp_path)
    look_and_read_roll(person)
    deal(person, holders=tuple(called))
    for trustee in (*called, "lefevre"):  # the last to contribute posts the drill shares at once
        come(person, trustee, called[trustee])
    person.answer("Does the committee agree to seal this? (yes/no)", "yes")
    for trustee, name in called.items():
        sign(person, trustee, name)
    person.answer("Open the vote now? (yes/no)", "yes")
    for name in reversed(called.values()):
        person.answer(f"{name}, your share is still open. Do you sign the opening? (yes/no)", "yes")
    person.see("Done: the vote has been opened.")
    assert person.end() == 0
    assert person.echoes
    assert log_phase(folder / "private") == Phase.VOTING
    assert "dauphin" not in person.text


@pytest.mark.exhaustive
@on_both_terminals(pytest.mark.resilience)
def test_ceremony_wizard_resumes_after_mistakes_and_kills(start, place: Path) -> None:
    folder, called = place / "election", names(place)
    person = start(place)
    look_and_read_roll(person)
    person.see("Step 3 of 8")
    person.choose("All into one folder")
    person.answer("Folder for all share files:", "shares")
    person.answer("Create it? (yes/no)", "yes")
    person.answer_hidden("New activation code for Anne Lefèvre", "motdepasse-lefevre")
    person.see("easy to guess")
    person.answer_hidden("New activation code for Anne Lefèvre", code("lefevre"))
    person.answer_hidden("Type it again:", code("lefevre") + "!")
    person.see("not match")
    person.see("(hidden):")
    person.press_control_c()
    person.see("There is no key yet: every trustee will choose a code again.")
    assert person.end() == 1
    assert person.echoes
    assert "Nothing is lost" not in person.text
    assert not is_key_dealt(folder)
    assert not list((place / "shares").iterdir())
    (place / "shares").rmdir()

    person = start(place)
    person.answer("Is all of this correct? (yes/no)", "yes")
    person.see("Already done: The electoral roll")
    assert person.see("Step 2 of 9", "Step 3 of 9") == "Step 3 of 9"
    deal(person)
    person.see("Step 5 of 9")
    come(person, "garnier", called["garnier"], "not the code of the secretary")
    person.see("[KEY-9]")
    person.answer_hidden("Activation code for Paul Garnier (hidden):", "")
    person.choose("Jean Noël (substitute), at this machine")
    person.answer("Share file of Jean Noël", "shares/petit.share")
    person.see("is the share file of Claire Petit, not of Jean Noël")
    person.choose("Help")
    person.choose("Later")
    assert person.end() == 1

    person = start(place)
    person.choose("Not now")
    assert person.see("Step 1 of 9", "Step 5 of 9") == "Step 5 of 9"
    for trustee in SHARERS:
        come(person, trustee, called[trustee])
        person.see("has contributed to the drill")
        if trustee == "moreau":
            person.kill()
            person = start(place)
            person.choose("Not now")
    person.see("Step 6 of 9")
    for trustee in SHARERS[:-1]:
        come(person, trustee, called[trustee])
        person.see("has completed the drill")
    person.see("opens with every required quorum")
    assert is_drilled(folder, read_keys(folder))
    person.see("Step 7 of 9")
    person.answer("Does the committee agree to seal this? (yes/no)", "yes")
    person.see("This is what the committee signs:")
    sign(person, "lefevre", called["lefevre"])
    person.see("Signatures still needed: 2 more of the delegates: Philippe Moreau (or Jean Noël)")
    sign(person, "noel", called["noel"])
    sign(person, "roux", called["roux"])
    person.see("Election id, to be read aloud:")
    person.answer("Open the vote now? (yes/no)", "yes")
    person.see("This is what the committee signs:")
    person.kill()

    person = start(place)
    person.choose("Not now")
    person.see("Step 9 of 9")
    person.answer("Open the vote now? (yes/no)", "yes")
    for trustee in ("garnier", "moreau", "petit"):
        sign(person, trustee, called[trustee])
    person.see("Done: the vote has been opened.")
    assert person.end() == 0
    assert log_phase(folder / "private") == Phase.VOTING
    assert "[WRONG]" not in person.text
    assert BANNER in person.text
    assert not any(code(trustee) in person.text for trustee in HOLDERS)


@pytest.mark.sample("scripted")
@pytest.mark.e2e
@on_both_terminals()
def test_ceremony_wizard_generates_new_key_after_key_share_is_lost(start, place: Path) -> None:
    folder, called = place / "election", names(place)
    person = start(place)
    look_and_read_roll(person)
    deal(person)
    first = read_keys(folder)
    (place / "shares" / "petit.share").unlink()
    come(person, "lefevre", called["lefevre"])
    person.choose("Claire Petit (")
    person.answer("Share file of Claire Petit", "shares/petit.share")
    person.see("That did not work")
    person.choose("Another trustee first")
    person.choose("deal a new key")
    person.answer("the old one. (yes/no)", "yes")
    deal(person, again=True)
    come(person, "lefevre", called["lefevre"], path="shares")  # two are there: that of this key is taken
    person.see("has contributed")
    person.see("Still missing: Paul Garnier")
    person.hang_up()
    assert read_keys(folder) != first
    person = start(place)  # nothing is locked, nothing is lost
    person.choose("Not now")
    person.see("Step 5 of 9")
    come(person, "petit", called["petit"])
    person.see("is not for this election's key", "belongs to another key", "has contributed")
    person.end_input()
    assert len(list((place / "shares").glob("*.share"))) == 2 * len(HOLDERS) - 1


@on_both_terminals()
def test_interrupted_key_generation_removes_key_shares_from_usb_drives(start, place: Path) -> None:
    sticks = [place / trustee for trustee in HOLDERS]
    for stick in sticks:
        stick.mkdir()
    person = start(place)
    look_and_read_roll(person)
    person.choose("To each trustee's USB stick")
    choose_codes(person)
    person.see("Plug in the USB stick of")
    person.answer("Folder on that stick: (0 = back) ", "lefebvre")
    person.answer(
        "If the stick is not plugged in, the folder will be created on this computer. Create it? (yes/no)",
        "no",
    )
    person.answer("Folder on that stick: (0 = back) ", "lefevre")
    person.see("Written for Anne Lefèvre")
    person.see("Plug in the USB stick of")
    person.answer("Folder on that stick: (0 = back) ", "lefevre")
    person.answer("holds the share of Anne Lefèvre.", "no")
    person.answer("Folder on that stick: (0 = back) ", "garnier")
    person.see("Written for Paul Garnier")
    person.see("Plug in the USB stick of")
    person.see("Folder on that stick: (0 = back) ")
    assert len(list(place.glob("*/*.share"))) == 2
    person.press_control_c()
    person.see("This deal is void.")
    person.see("There is no key yet: every trustee will choose a code again.")
    assert person.end() == 1
    assert "Nothing is lost" not in person.text
    assert not list(place.glob("*/*.share"))
    assert not (place / "lefebvre").exists()


@on_both_terminals()
def test_interrupted_key_regeneration_keeps_previous_key(start, at) -> None:
    folder = at("undrilled")
    before = read_keys(folder)
    person = start(folder.parent)
    person.choose("deal a new key")
    person.answer("the old one. (yes/no)", "yes")
    person.choose("All into one folder")
    person.see("Folder for all share files:")
    person.press_control_c()
    person.see("the previous key remains valid, with its share files and codes.")
    assert person.end() == 1
    assert read_keys(folder) == before


def test_wizard_shows_sample_roll_after_failed_import_and_lets_user_quit(start, place: Path) -> None:
    person = start(place)
    person.answer("Is all of this correct? (yes/no)", "yes")
    person.answer("Electoral roll file (CSV or .xlsx):", "voter.csv")
    person.see("That did not work")
    person.choose("Help")
    person.see("voter_id,name,contests 1001,Ada Martin,")
    person.choose("Try again")
    person.answer("Electoral roll file (CSV or .xlsx):", "0")
    person.choose("Later")
    person.see("Nothing is lost")
    assert person.end() == 1


def test_wizard_names_trustee_with_invalid_key_drill_share_and_accepts_new_one(start, drill_posted) -> None:
    folder = drill_posted
    path = folder / "inbox" / "roux" / "drill-shares.json"
    posted = DrillShares.from_bytes(path.read_bytes())
    values = (posted.values[1], posted.values[0], *posted.values[2:])
    path.write_bytes(posted.replace(values=values).to_bytes())
    person = start(folder.parent)
    person.see("Step 5 of 8")
    person.see("A drill share from Samir Roux is invalid")
    person.choose("redoes their drill shares")
    person.see("Still missing: Samir Roux")
    person.choose("Samir Roux (")
    person.answer("Share file of Samir Roux:", str(folder / "shares" / "roux.share"))
    person.answer_hidden("(hidden):", code_of("roux"))
    person.see("opens with every required quorum")
    person.end_input()


@pytest.mark.parametrize("environment", [{"NO_COLOR": "1"}, {}])
@on_both_terminals()
def test_ceremony_wizard_shows_test_banner_with_and_without_colour(
    start, place: Path, environment: dict[str, str]
) -> None:
    person = start(place, term="xterm-256color", **environment)
    person.see("Is all of this correct? (yes/no)")
    assert BANNER in person.text
    person.end_input()
    person.see("Nothing is lost")
    assert person.end() == 1


def test_ceremony_wizard_without_terminal_suggests_batch_commands(place: Path) -> None:
    refused = run("ceremony", place / "election")
    assert refused.exit_code == 1
    assert "needs a terminal" in refused.stderr
    assert "\\x0a" not in refused.stderr
    assert "evote ceremony deal" in refused.stderr


def test_ceremony_wizard_rejects_non_election_folder(tmp_path: Path) -> None:
    refused = run("ceremony", tmp_path / "elsewhere")
    assert refused.exit_code == 1
    assert "[BOX-12]" in refused.stderr
