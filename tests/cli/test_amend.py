# SPDX-License-Identifier: GPL-3.0-or-later
"""Replacing the reference key by amendment, and the log of operations, on the command line."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record.ballot_reference import current_reference_key
from evote.cli.terminal.options import _default_actor
from evote.errors import StateError
from evote.office.setup import election_folder_creation as setup
from evote.office.setup.sealing import seal_election
from evote.storage.election.record_folder import RecordFolder
from evote.storage.signing_key_files import load_key
from support.kills import SLOW, deaths

from .conftest import contents, run, succeed

LAWFUL = ("garnier", "moreau", "roux")


def propose(folder: Path, cause: str = "stolen", reason: str = "A laptop was stolen") -> str:
    """Propose a new key; return the name under which the act waits."""
    said = succeed("amend", "reference-key", folder, "--cause", cause, "--reason", reason)
    assert f"withdrawn as {cause}.\n" in said
    assert f"Reason: {reason}\n" in said
    return sorted((folder / "acts").iterdir())[-1].stem


def sign(folder: Path, name: str, trustee: str, *more: object, shares: Path | None = None) -> str:
    shares = shares or folder / "shares"
    return succeed(
        "sign", folder, "--act", name, "--share", shares / f"{trustee}.share", "--code-file", shares / f"{trustee}.code", *more
    )  # fmt: skip


def proposed(folder: Path, **options: str) -> str:
    """Propose a new key and let a lawful quorum sign it."""
    name = propose(folder, **options)
    for trustee in LAWFUL:
        said = sign(folder, name, trustee)
    assert "A quorum has signed." in said
    return name


def keys(folder: Path) -> tuple[bool, bool]:
    """Tell whether the service signs with the key in use, and whether another key waits."""
    private = folder / "private"
    current = current_reference_key(RecordFolder(folder / "record").election())
    return load_key(private / "reference.key", NoteSigner).note_key == current, (
        private / "reference.key.new"
    ).exists()


def reference(said: str) -> str:
    return next(line.split()[-1] for line in said.splitlines() if line.startswith("Reference: "))


def cast(folder: Path, voter: str, contest: str) -> str:
    return reference(succeed("vote", folder, "--voter", voter, "--contest", contest, "--choice", "a"))


def checked(folder: Path, text: str) -> dict[str, object]:
    return json.loads(run("check", text, "--record", folder / "record", "--json").stdout)


def test_stolen_receipt_signing_key_can_be_replaced_while_vote_is_open(at) -> None:
    """BOX-14"""
    folder = at("opened")
    before = cast(folder, "ada", "one")
    proposed(folder)
    thief = load_key(folder / "private" / "reference.key", NoteSigner)
    said = succeed("amend", "apply", folder, "--actor", "the secretary")
    assert "Amendment 1 is in force and in the log." in said
    assert keys(folder) == (True, False)
    assert checked(folder, before)["presence"] == "unknown"  # not published yet: no evidence any more
    after = cast(folder, "bea", "one")
    assert (checked(folder, after)["presence"], checked(folder, after)["withdrawn"]) == ("pending", False)
    succeed("close", folder)
    verdict = checked(folder, before)
    assert (verdict["signature"], verdict["presence"], verdict["withdrawn"]) == (True, "found", True)
    assert checked(folder, after)["presence"] == "found"
    assert json.loads(run("verify", folder / "record", "--until", "closed", "--json").stdout)["verified"]
    assert thief.note_key != load_key(folder / "private" / "reference.key", NoteSigner).note_key


def test_lost_receipt_signing_key_can_be_replaced_by_amendment(at) -> None:
    folder = at("opened")
    before = cast(folder, "ada", "one")
    (folder / "private" / "reference.key").unlink()
    proposed(folder, cause="lost")
    succeed("amend", "apply", folder)
    assert keys(folder) == (True, False)
    assert (checked(folder, before)["presence"], checked(folder, before)["withdrawn"]) == ("pending", True)


def test_amendment_signed_on_trustees_own_machines_is_applied(at, tmp_path) -> None:
    folder = at("voted")
    name = propose(folder)
    for place, trustee in enumerate(LAWFUL):
        home = tmp_path / trustee
        for part in ("record", "acts"):
            shutil.copytree(folder / part, home / part)
        said = sign(home, name, trustee, shares=folder / "shares")
        assert ("Still needed: " in said) == (place < 2)
        assert f"Give {home / 'inbox'} to the committee." in said
        shutil.copytree(home / "inbox", folder / "inbox", dirs_exist_ok=True)
        if place < 2:
            unfinished = run("amend", "apply", folder)
            assert (unfinished.exit_code, unfinished.stderr.count("\n")) == (1, 1)
            assert "Still needed: " in unfinished.stderr
            assert "[ACT-8]" in unfinished.stderr
    succeed("amend", "apply", folder)
    election = RecordFolder(folder / "record").election()
    assert [one.trustee for one in election.amendments[0].signatures] == list(LAWFUL)


@pytest.mark.e2e
def test_proposing_and_signing_amendment_twice_changes_nothing(at) -> None:
    folder = at("voted")
    name = propose(folder)
    file = folder / "acts" / f"{name}.json"
    once = file.read_bytes()
    sign(folder, name, "moreau")
    posted = (folder / "inbox" / "moreau" / f"sign-{name}.json").read_bytes()
    propose(folder)
    assert file.read_bytes() == once  # the same act keeps its signatures
    for trustee in LAWFUL:
        sign(folder, name, trustee)
    assert (folder / "inbox" / "moreau" / f"sign-{name}.json").read_bytes() == posted
    succeed("amend", "apply", folder)
    assert not file.exists()
    assert not list((folder / "inbox").rglob("*.json"))
    before = contents(folder)
    refused("ACT-7", "amend", "apply", folder)
    assert contents(folder) == before
    assert proposed(folder, cause="lost") == "amend-2"
    succeed("amend", "apply", folder)
    assert keys(folder) == (True, False)
    assert [one.withdrawn for one in RecordFolder(folder / "record").election().reference_keys] == [
        "stolen", "lost", "",
    ]  # fmt: skip


def refused(check: str, *arguments: object) -> None:
    result = run(*arguments)
    assert result.exit_code == 1, result.output
    assert f"[{check}]" in result.stderr, result.stderr


def test_amendment_commands_reject_missing_quorum_missing_key_and_replay(at, tmp_path) -> None:
    folder = at("voted")
    name = propose(folder)
    sign(folder, name, "garnier")
    before = contents(folder / "record")
    refused("ACT-8", "amend", "apply", folder)
    refused("ACT-7", "amend", "reference-key", folder, "--cause", "lost", "--reason", "another")
    refused("ENC-5", "amend", "reference-key", folder, "--cause", "lost", "--reason", "")
    for trustee in LAWFUL:
        sign(folder, name, trustee)
    key = (folder / "private" / "reference.key.new").rename(tmp_path / "key")
    refused("ACT-7", "amend", "apply", folder)  # the service could not sign
    assert contents(folder / "record") == before
    key.rename(folder / "private" / "reference.key.new")
    refused("ACT-8", "withdraw", folder, name)  # a quorum has signed
    kept = (folder / "acts" / f"{name}.json").read_bytes()
    succeed("amend", "apply", folder)
    refused("ACT-8", "sign", folder, "--share", folder / "shares" / "moreau.share")  # nothing waits
    (folder / "acts" / f"{name}.json").write_bytes(kept)
    refused("ACT-8", "sign", folder, "--share", folder / "shares" / "moreau.share", "--act", name)
    refused("ACT-8", "withdraw", folder, name)


def test_amendment_can_be_withdrawn_before_quorum_has_signed(at) -> None:
    folder = at("voted")
    name = propose(folder)
    sign(folder, name, "garnier")
    succeed("withdraw", folder, name)
    assert not list((folder / "inbox").rglob("*.json"))
    refused("ACT-7", "amend", "apply", folder)
    propose(folder, cause="lost", reason="another")
    succeed("amend", "apply", folder)
    refused("ACT-8", "withdraw", folder, "amend-2")
    refused("ACT-8", "withdraw", folder, "recount")


@pytest.mark.e2e
def test_signed_key_amendment_can_be_withdrawn_and_redone_when_new_key_is_lost(at) -> None:
    folder = at("voted")
    name = proposed(folder)
    (folder / "private" / "reference.key.new").unlink()
    refused("ACT-7", "amend", "apply", folder)
    refused("ACT-7", "amend", "reference-key", folder, "--cause", "stolen", "--reason", "A laptop was stolen")
    succeed("withdraw", folder, name)
    assert proposed(folder) == name
    succeed("amend", "apply", folder)
    assert keys(folder) == (True, False)


@pytest.mark.parametrize("stage", ["ready", "ended"])
def test_replacing_receipt_signing_key_is_rejected_before_sealing_and_after_tally(at, stage) -> None:
    refused("ACT-7", "amend", "reference-key", at(stage), "--cause", "lost", "--reason", "r")


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_unsigned_amendment_is_accepted_only_in_test_mode(at, stages, tmp_path) -> None:
    folder = at("voted")
    propose(folder)
    succeed("amend", "apply", folder)  # mode TEST
    shutil.copytree(stages["real"], tmp_path / "real")
    propose(tmp_path / "real")
    refused("ACT-8", "amend", "apply", tmp_path / "real")
    assert not (tmp_path / "real" / "record" / "amendments").exists()


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_signed_amendment_replaces_reference_key_of_real_election(stages, tmp_path) -> None:
    shutil.copytree(stages["real"], tmp_path / "real")
    proposed(tmp_path / "real")
    succeed("amend", "apply", tmp_path / "real")
    assert keys(tmp_path / "real") == (True, False)


@pytest.mark.e2e
def test_resealing_discards_proposed_replacement_of_receipt_signing_key(at) -> None:
    folder = at("sealed")
    propose(folder)
    manifest = folder / "manifest.json"
    manifest.write_text(manifest.read_text().replace("Election of the tests", "Another election"))
    old = RecordFolder(folder / "record").election()
    seal_election(folder, reason="title", actor="bea")
    assert not (folder / "private" / "reference.key.new").exists()
    refused("ACT-7", "amend", "apply", folder)
    propose(folder)
    succeed("amend", "apply", folder)
    new = RecordFolder(folder / "record").election()
    assert new.id != old.id
    assert json.loads(run("verify", folder / "record", "--until", "sealed", "--json").stdout)["verified"]


@pytest.mark.resilience
@pytest.mark.parametrize("every", [7, SLOW])
def test_receipt_signing_key_amendment_applies_once_after_kill_at_any_step(at, tmp_path, every) -> None:
    folder = at("voted")
    proposed(folder)
    found = deaths("amend", folder, tmp_path / "work", every)
    assert len(found) > 60 // every  # act, event twice, tiles, states and checkpoints of two appends, key
    for one in found:
        assert (one["failures"], one["temporary"], one["signs"], one["waits"]) == ([], [], True, False), one
        assert one["operations"].count("amended") == 1, one


# The log of operations


def test_events_command_lists_all_operations_of_finished_election(stages) -> None:
    for place in (stages["ended"], stages["ended"] / "record"):
        rows = json.loads(succeed("events", place, "--json"))["events"]
        noted = [row["operation"] for row in rows]
        assert noted == ["roll-imported", "sealed", "opened", "closed", "tally-started", "tally-finished"]
        assert [row["number"] for row in rows] == list(range(1, 7))
        assert all(row["time"] % 60 == 0 for row in rows)
        lines = succeed("events", place).splitlines()
        assert len(lines) == 6
        assert "sealed" in lines[1]


@pytest.mark.e2e
def test_actor_option_is_recorded_in_operations_log(at) -> None:
    folder = at("ready")
    succeed("seal", folder, "--actor", "Paul Garnier")
    succeed("open", folder, "--actor", "Paul Garnier")
    rows = json.loads(succeed("events", folder, "--json"))["events"]
    assert [row["actor"] for row in rows] == ["service", "Paul Garnier", "Paul Garnier"]
    assert run("seal", folder, "--actor", "").exit_code == 1


@pytest.mark.parametrize(("login", "actor"), [("root", "organiser"), ("anne", "anne")])
def test_default_actor_is_never_a_shared_account(login, actor, monkeypatch) -> None:
    monkeypatch.setenv("LOGNAME", login)
    assert _default_actor() == actor


def test_operations_log_contains_no_voter_id_or_counting_unit_id(stages) -> None:
    text = succeed("events", stages["ended"], "--json")
    for word in ("ada", "bea", "dan", "one-all", "two-x"):
        assert not re.search(rf"\b{word}\b", text)  # «ada» and «bea» also occur within digests


def test_resealing_preserves_operations_log(at) -> None:
    folder = at("sealed")
    manifest = folder / "manifest.json"
    manifest.write_text(manifest.read_text().replace("Election of the tests", "Another election"))
    assert succeed("seal", folder, "--reason", "the title was wrong").startswith("What has changed")
    succeed("seal", folder)  # nothing changed: nothing is noted
    rows = json.loads(succeed("events", folder / "record", "--json"))["events"]
    assert [(row["operation"], row["reason"]) for row in rows] == [
        ("roll-imported", ""), ("sealed", ""), ("sealed", "the title was wrong"),
    ]  # fmt: skip


@pytest.mark.parametrize("place", ["private", "record"])
def test_events_command_rejects_operations_log_with_missing_entry(at, place) -> None:
    """EVT-3"""
    folder = at("ended")
    (folder / place / "events" / "2.json").unlink()
    refused("EVT-1", "events", folder if place == "private" else folder / "record")
    refused("ACT-1", "events", folder / "shares")


@pytest.mark.e2e
def test_close_with_damaged_journal_fails_before_writing_closing(at) -> None:
    folder = at("opened")
    kept = (folder / "private" / "events" / "2.json").rename(folder / "kept.json")
    refused("EVT-1", "close", folder)
    assert not (folder / "record" / "close.json").exists()
    shutil.copy(folder / "record" / "events" / "2.json", kept.with_name("private") / "events" / "2.json")
    succeed("close", folder)
    with pytest.raises(StateError):
        setup.import_roll(folder, b"voter_id,name,contests\neve,Eve,one\n")
