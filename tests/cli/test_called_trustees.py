# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided sessions call trustees by name, find their share files, and ask only for the code."""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest

from evote._core.record.signed_acts import MinutesAct
from evote.office.ceremony.share_locations import read_share_locations, remember_share_locations
from evote.office.setup.election_folder_creation import create_election_folder
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.bureau_at_terminal import DESTROY_SHARES, KEEP_SHARES, BureauAtTerminal
from support.honest_server import ROLL
from support.simulator import PROFESSION, dealt

from .conftest import TRUSTEES, code_of, present_draft, run, succeed


def signers(folder: Path) -> set[str]:
    return set(RecordFolder(folder / "record").read("minutes.json", MinutesAct).signers)


@pytest.fixture
def known(at, tmp_path: Path):
    """Return a function that copies a stage, with every share on a stick that the folder remembers."""

    def copied(stage: str) -> Path:
        folder = at(stage)
        files = {trustee: tmp_path / trustee / f"{trustee}.share" for trustee in TRUSTEES}
        for file in files.values():
            file.parent.mkdir()
            (folder / "shares" / file.name).rename(file)
        remember_share_locations(folder, read_keys(folder), files)
        return folder

    return copied


@pytest.mark.e2e
def test_whole_election_asks_one_prompt_a_turn_across_processes(terminal, tmp_path: Path) -> None:
    folder, draft = tmp_path / "election", present_draft()
    create_election_folder(folder, draft)
    (folder / "professions" / "a.txt").write_bytes(PROFESSION)
    (tmp_path / "roll.csv").write_text(ROLL)
    succeed("roll", "import", folder, tmp_path / "roll.csv")
    bureau = BureauAtTerminal(tmp_path / "sticks", [member.name for _, member in draft.policy.members])

    def start(command: str):
        return terminal(tmp_path, command, "election", environment={"EVOTE_STATE_HOME": str(tmp_path / "s")})

    bureau.sit(start("ceremony"))
    for voter, contest in (("ada", "one"), ("dan", "two")):
        succeed("vote", folder, "--voter", voter, "--contest", contest, "--choice", "a")
    bureau.sit(count := start("tally"))
    assert signers(folder) == set(TRUSTEES)
    assert "evote-site publish-results" in count.text
    assert "Warning:" not in count.text
    assert len(list(tmp_path.glob("sticks/*/*.share"))) == 6
    bureau.sit(start("tally"), DESTROY_SHARES)
    assert not list(tmp_path.glob("sticks/*/*.share"))
    assert run("share", "status", folder).stdout.count(": destroyed") == 6
    # Codes: 11 in the drill; 3 to seal and open; 3 to close and decrypt; 6 each for the minutes and to destroy.
    assert bureau.prompts == Counter(
        {"code": 29, "new code": 12, "file or folder": 6, "menu": 2, "yes or no": 19, "receipts": 1}
    )


def test_called_trustee_may_plug_in_late_be_absent_or_name_another_file(terminal, known, tmp_path) -> None:
    folder = known("voted")
    pocket = tmp_path / "pocket"
    for trustee in TRUSTEES:
        (tmp_path / trustee).rename(tmp_path / f"{trustee} unplugged")
    person = terminal(tmp_path, "tally", folder.name, environment={"EVOTE_STATE_HOME": str(tmp_path / "s")})
    person.answer("(yes/no)", "yes")
    person.see("Next to sign: Anne Lefèvre (president).")
    person.answer("to use this one? (yes/no)", "yes")
    person.see("Plug in your USB stick")
    for trustee in TRUSTEES:
        (tmp_path / f"{trustee} unplugged").rename(tmp_path / trustee)
    person.answer_hidden("Activation code for Anne Lefèvre (hidden):", code_of("lefevre"))
    person.see("Signed by Anne Lefèvre")

    person.answer_hidden("Activation code for Philippe Moreau (hidden):", "")
    person.choose("Samir Roux (")
    (tmp_path / "roux").rename(pocket)
    person.answer("Share file of Samir Roux:", "pocket")
    person.answer_hidden("(hidden):", code_of("roux"))
    assert read_share_locations(folder, read_keys(folder))["roux"] == pocket / "roux.share"

    person.see("Next to sign: Claire Petit (")  # and not the absent one again
    (tmp_path / "moreau" / "moreau.share").replace(tmp_path / "petit" / "petit.share")
    person.answer_hidden("(hidden):", code_of("moreau"))
    person.see("is the share file of Philippe Moreau, not of Claire Petit")
    person.choose("Try again")
    person.see("Share file of Claire Petit:")
    assert person.text.count("Signed by") == 2
    assert person.text.count("Plug in your USB stick") == 1


def test_others_may_sign_the_minutes_after_a_quorum_and_a_pause(terminal, at, tmp_path) -> None:
    folder = at("quorum")
    files = {trustee: folder / "shares" / f"{trustee}.share" for trustee in TRUSTEES}
    remember_share_locations(folder, read_keys(folder), files)
    environment = {"EVOTE_STATE_HOME": str(tmp_path / "s")}
    person = terminal(tmp_path, "tally", folder.name, environment=environment)
    person.answer("in the minutes? (yes/no)", "no")
    person.answer("to use this one? (yes/no)", "yes")
    for trustee in ("lefevre", "moreau", "petit"):
        person.answer_hidden("(hidden):", code_of(trustee))
    person.choose("Later")
    assert person.end() == 1
    assert person.text.count("Warning: election/shares holds the shares of") == 1

    person = terminal(tmp_path, "tally", folder.name, environment=environment)
    person.see("This is what the committee signs:")
    person.answer("to use this one? (yes/no)", "yes")
    person.answer_hidden("Activation code for Paul Garnier (hidden):", code_of("garnier"))
    person.choose("Nobody else signs")
    assert person.end() == 0
    assert "is to be destroyed" not in person.text
    assert (folder / "record" / "end.json").is_file()

    person = terminal(tmp_path, "tally", folder.name, environment=environment)
    person.choose(DESTROY_SHARES)
    person.answer("Destroy the share of Anne Lefèvre for good? (yes/no)", "no")
    person.choose(KEEP_SHARES)
    assert person.end() == 0
    assert signers(folder) == {"lefevre", "garnier", "moreau", "petit"}
    assert all(file.exists() for file in files.values())


def test_locations_of_another_key_or_in_a_damaged_note_are_ignored(known) -> None:
    folder = known("ready")
    assert set(read_share_locations(folder, read_keys(folder))) == set(TRUSTEES)
    assert not read_share_locations(folder, dealt(mode="REAL")[0].record)
    (folder / "ceremony" / "shares-locations").write_bytes(b"\xff\0")
    assert not read_share_locations(folder, read_keys(folder))
