# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote status` reports what is pending in every state and suggests a next command that works."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import Any

import pytest

from evote._core.crypto.merkle import EMPTY_ROOT
from evote._core.record import paths
from evote.cli.terminal.console import format_time
from evote.storage.election.log_writer_state import LogState
from evote.storage.election.record_folder import RecordFolder

from .conftest import run, succeed


def state_of(folder: Path) -> dict[str, Any]:
    found = json.loads(succeed("status", folder, "--json"))
    assert isinstance(found, dict)
    return found


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("stage", "phase", "command", "session"),
    [
        ("ready", "draft", "seal {}", "ceremony {}"),
        ("undrilled", "draft", "ceremony check {} --share FILE", "ceremony {}"),
        ("sealed", "sealed", "open {}", "ceremony {}"),
        ("opened", "open", "publish {} --watch", "tally {}"),
        ("voted", "open", "publish {} --watch", "tally {}"),
        ("closed", "closed", "tally start {}", "tally {}"),
        ("quorum", "closed", "tally finish {}", "tally {}"),
        ("ended", "tallied", "verify {}/record", "verify {}/record"),
    ],
)
def test_status_suggests_next_command_at_every_stage(
    at, stage: str, phase: str, command: str, session: str
) -> None:
    folder = at(stage)
    state = state_of(folder)
    assert (state["phase"], state["mode"]) == (phase, "TEST")
    assert state["next"] == "evote " + command.format(folder)
    assert state["session"] == "evote " + session.format(folder)
    said = succeed("status", folder)
    assert said.startswith("*** REHEARSAL")
    assert f"    {state['next']}\n" in said


@pytest.mark.e2e
@pytest.mark.parametrize("stage", ["ready", "sealed", "closed", "quorum", "ended"])
def test_command_suggested_by_status_succeeds(at, stage: str) -> None:
    folder = at(stage)
    program, *arguments = state_of(folder)["next"].split(" ")
    assert program == "evote"
    before = state_of(folder)["next"]
    succeed(*arguments)
    if stage != "ended":
        assert state_of(folder)["next"] != before


def test_status_names_trustees_who_have_not_contributed_to_key_drill(at) -> None:
    folder = at("undrilled")
    shutil.rmtree(folder / "inbox", ignore_errors=True)
    everybody = ["lefevre", "garnier", "moreau", "petit", "roux", "fontaine"]
    assert state_of(folder)["waits"] == [{"kind": "drill", "missing": everybody}]
    share = folder / "shares" / "moreau"
    succeed("ceremony", "check", folder, "--share", f"{share}.share", "--code-file", f"{share}.code")
    assert state_of(folder)["waits"] == [
        {"kind": "drill", "missing": [one for one in everybody if one != "moreau"]}
    ]
    assert "contributions to the drill: Anne Lefèvre, Paul Garnier, Claire Petit" in succeed("status", folder)


def test_status_names_trustees_who_have_not_decrypted(at) -> None:
    folder = at("quorum")
    shutil.rmtree(folder / "inbox" / "roux")
    state = state_of(folder)
    assert state["waits"] == [{"kind": "decryption-shares", "missing": ["petit", "roux", "fontaine"]}]
    assert state["next"] == f"evote tally decrypt {folder} --share FILE"
    said = " ".join(succeed("status", folder).split())
    assert "1 more of the delegates: Claire Petit, Samir Roux, Lucie Fontaine" in said


def test_status_ignores_damaged_decryption_share(at) -> None:
    folder = at("quorum")
    path = next((folder / "inbox" / "roux").glob("one*.json"))
    path.write_bytes(path.read_bytes()[:-1])
    assert [one["kind"] for one in state_of(folder)["waits"]] == ["decryption-shares"]


def test_status_suggests_close_after_interrupted_closing(at) -> None:
    folder = at("closed")
    (folder / "record" / paths.CLOSING_CHECKPOINT).unlink()
    state = state_of(folder)
    assert state["waits"] == [{"kind": "closing", "missing": []}]
    assert state["next"] == f"evote close {folder}"
    succeed("close", folder)
    assert state_of(folder)["waits"] == []


@pytest.mark.parametrize(
    ("stage", "phase", "session"),
    [
        ("undrilled", "draft", "ceremony"),
        ("closed", "closed", "tally"),
        ("ended", "tallied", "verify"),
    ],
)
def test_status_on_exported_copy_suggests_wizard_or_verify_command_for_current_phase(
    at, tmp_path, stage: str, phase: str, session: str
) -> None:
    stick = tmp_path / "stick"
    succeed("export", at(stage), stick)
    state = state_of(stick)
    assert state["phase"] == phase
    assert state["session"] == f"evote {session} {stick}{'/record' if session == 'verify' else ''}"
    assert not (stick / "private").exists()


def test_status_reports_missing_roll_before_missing_key(at) -> None:
    folder = at("ready")
    shutil.rmtree(folder / "ceremony")
    assert [one["kind"] for one in state_of(folder)["waits"]] == ["key"]
    (folder / "private" / "register.db").unlink()
    assert [one["kind"] for one in state_of(folder)["waits"]] == ["roll"]


def test_status_rejects_non_election_folder(tmp_path: Path) -> None:
    assert run("status", tmp_path).exit_code == 1


def test_status_without_private_folder_derives_next_step_from_record(at) -> None:
    """The server is lost, or this is a trustee's copy: nothing is made anew, and the count goes on."""
    for stage, command in (
        ("opened", "verify {}/record --until open"),
        ("closed", "tally decrypt {} --share FILE"),
        ("quorum", "tally finish {}"),
        ("ended", "verify {}/record"),
    ):
        folder = at(stage)
        shutil.rmtree(folder / "private")
        state = state_of(folder)
        assert state["next"] == "evote " + command.format(folder)
        assert not (folder / "private").exists()
        if stage == "quorum":
            assert "log not ended" in succeed("tally", "finish", folder)
            assert state_of(folder)["next"] == f"evote minutes {folder} --out FOLDER"
        shutil.rmtree(folder)
    folder = at("closed")
    (folder / "private" / "log.json").unlink()
    state = state_of(folder)
    assert set(state["waits"][0]["missing"]) == {"lefevre", "garnier", "moreau", "petit", "roux", "fontaine"}


def test_status_suggests_seal_after_interrupted_sealing(at) -> None:
    """The seal is written, and the log is begun without it."""
    folder = at("sealed")
    state = LogState.from_bytes((folder / "private" / "log.json").read_bytes())
    empty = state.replace(size=0, root=EMPTY_ROOT, phase="empty")
    (folder / "private" / "log.json").write_bytes(empty.to_bytes())
    for name in ("tile", "ballots"):
        shutil.rmtree(folder / "record" / name)
    (folder / "record" / "checkpoint").unlink()
    assert state_of(folder)["next"] == f"evote seal {folder}"
    succeed("seal", folder)
    assert state_of(folder)["next"] == f"evote open {folder}"


@pytest.mark.e2e
@pytest.mark.parametrize("stage", ["opened", "closed", "ended"])
def test_status_removes_crash_leftovers_from_record(at, stage: str) -> None:
    """A tile of an earlier size, which is removed after the checkpoint is published."""
    folder = at(stage)
    tile = folder / "record" / "tile" / "0" / "000.p" / "1"
    assert not tile.exists()
    tile.parent.mkdir(parents=True, exist_ok=True)
    tile.write_bytes(bytes(32))
    (folder / "record" / ".seal.json.0123456789abcdef.tmp").write_bytes(b"")
    until = {"opened": "open", "closed": "closed", "ended": "end"}[stage]
    assert run("verify", folder / "record", "--until", until).exit_code == 3
    state_of(folder)
    succeed("verify", folder / "record", "--until", until)


def test_status_of_open_vote_suggests_publish_now_and_tally_at_closing(at) -> None:
    """BOX-18"""
    folder = at("voted")
    state, said = state_of(folder), succeed("status", folder)
    assert f"At the closing ({format_time(state['closes'])}):\n    evote tally {folder}\n" in said
    assert f"Until then:\n    evote publish {folder} --watch\n" in said
    assert "Next:" not in said


def test_status_shows_actual_times_of_opening_and_early_closing(at) -> None:
    folder = at("closed")
    state, said = state_of(folder), succeed("status", folder)
    assert state["closed"] < state["closes"]
    assert format_time(state["closed"]) in said
    assert format_time(state["closes"]) not in said
    assert state["opened"] != state["opens"]
    assert f"opened {format_time(state['opened'])}" in " ".join(said.split())
    assert " opens " not in said


def test_status_shows_hours_turnout_and_next_publication(at) -> None:
    folder = at("voted")
    manifest = RecordFolder(folder / "record").election().manifest
    state, hours = state_of(folder), manifest.timetable
    assert (state["opens"], state["closes"]) == (hours.opens, hours.closes)
    assert state["next publication"] == manifest.publication.times[0]
    assert state["turnout"] == {"one": 2, "two": 1}
    assert not {"suspended", "sealed closing", "closed", "witnesses"} & set(state)
    said = succeed("status", folder)
    assert ("turnout one  2\n" in said, "no votes yet" in said) == (True, False)


def test_status_shows_setup_progress_and_contests_without_votes(at) -> None:
    folder = at("undrilled")
    state = state_of(folder)
    facts = [state[name] for name in ("contests", "voters on the roll", "key", "drill")]
    assert facts == ["2", "4", "dealt", "not held"]
    shutil.rmtree(folder)
    assert "no votes yet  2 contests\n" in succeed("status", at("opened"))
