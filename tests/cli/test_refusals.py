# SPDX-License-Identifier: GPL-3.0-or-later
"""A rejected command prints one sentence on standard error, exits non-zero and changes no file."""

from __future__ import annotations

import contextlib
import json
import os
import re
import sqlite3
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
import time_machine

from evote.box import BallotBox, Phase
from evote.cli.terminal.console import format_time
from evote.storage.election.restore_marker import RESTORED_FILE, RESTRICTIONS, Restored
from support.honest_server import copy

from .conftest import contents, run, succeed


def vote(folder: Path, voter: str = "cyd", contest: str = "one", choice: str = "a") -> list[object]:
    return ["vote", folder, "--voter", voter, "--contest", contest, "--choice", choice]


def with_share(
    command: str, sub: str, folder: Path, name: str = "moreau", code: str = "moreau"
) -> list[object]:
    shares = folder / "shares"
    return [command, sub, folder, "--share", shares / f"{name}.share", "--code-file", shares / f"{code}.code"]


def truncated(folder: Path) -> Path:
    path = folder / "shares" / "moreau.share"
    path.write_bytes(path.read_bytes()[:-100])
    return folder


def edited(folder: Path, **changes: object) -> Path:
    path = folder / "manifest.json"
    path.write_text(json.dumps({**json.loads(path.read_text()), **changes}, indent=2))
    return folder


def written(folder: Path, name: str, text: str) -> Path:
    path = folder / name
    path.write_text(text)
    return path


def removed(folder: Path, name: str) -> Path:
    (folder / name).unlink()
    return folder


HEAD = "voter_id,name,contests\n"
CASES = {
    # voters
    "a choice that is not on the list": ("opened", lambda f: vote(f, choice="z"), "MAN-1"),
    "an unknown contest": ("opened", lambda f: vote(f, contest="three"), "MAN-1"),
    "an unknown voter": ("opened", lambda f: vote(f, voter="zoe"), "BOX-7"),
    "a voter of another contest": ("opened", lambda f: vote(f, voter="dan"), "BOX-7"),
    "a second vote": ("voted", lambda f: vote(f, voter="ada", choice="b"), "BOX-7"),
    "a vote before opening": ("sealed", vote, "BOX-8"),
    "a vote before sealing": ("ready", vote, "ACT-1"),
    "a vote after closing": ("closed", vote, "BOX-8"),
    "a vote after the count": ("ended", vote, "BOX-8"),
    # set-up
    "new over an election": ("ready", lambda f: ["new", f], "BOX-12"),
    "a manifest with an unknown key": ("ready", lambda f: ["seal", edited(f, surprise=1)], "ENC-5"),
    "a drill for a manifest with an unknown key": (
        "undrilled",
        lambda f: ["ceremony", "drill", edited(f, surprise=1)],
        "ENC-5",
    ),
    "a manifest that is no JSON": (
        "ready",
        lambda f: [
            "roll",
            "import",
            written(f, "manifest.json", "{").parent,
            written(f, "r.csv", HEAD + "e,E,one\n"),
        ],
        "ENC-5",
    ),
    "a roll with a bad line": (
        "ready",
        lambda f: ["roll", "import", f, written(f, "r.csv", HEAD + "eve,Eve,one\nfay,Fay,three\n")],
        "BOX-1",
    ),
    "a roll without its head": (
        "ready",
        lambda f: ["roll", "import", f, written(f, "r.csv", "eve,Eve,one\n")],
        "BOX-1",
    ),
    "a roll that is not there": ("ready", lambda f: ["roll", "import", f, f / "none.csv"], ""),
    "a roll after the opening": (
        "opened",
        lambda f: ["roll", "import", f, written(f, "r.csv", HEAD + "e,E,one\n")],
        "ACT-1",
    ),
    "deal twice": ("ready", lambda f: ["ceremony", "deal", f, "--out", f / "new"], "KEY-8"),
    "deal after sealing": ("sealed", lambda f: ["ceremony", "deal", f, "--out", f / "new"], "KEY-8"),
    "deal with a code missing": (
        "ready",
        lambda f: [
            "ceremony",
            "deal",
            f,
            "--again",
            "--out",
            f / "new",
            "--codes",
            written(f, "c", "moreau\tlong enough\n"),
        ],
        "KEY-9",
    ),
    "deal with codes of another shape": (
        "ready",
        lambda f: [
            "ceremony",
            "deal",
            f,
            "--again",
            "--out",
            f / "new",
            "--codes",
            written(f, "c", "moreau long\n"),
        ],
        "KEY-9",
    ),
    "a truncated share in the ceremony": (
        "ready",
        lambda f: with_share("ceremony", "check", truncated(f)),
        "KEY-9",
    ),
    "a wrong code in the ceremony": (
        "ready",
        lambda f: with_share("ceremony", "check", f, code="petit"),
        "KEY-9",
    ),
    "a share that is not there": ("ready", lambda f: with_share("ceremony", "check", f, name="nobody"), ""),
    "a code file that is not there": (
        "ready",
        lambda f: with_share("ceremony", "check", f, code="nobody"),
        "",
    ),
    "drill without contributions": ("undrilled", lambda f: ["ceremony", "drill", f], "DRL-1"),
    "seal without drill": ("undrilled", lambda f: ["seal", f], "ACT-1"),
    "seal without keys": ("ready", lambda f: ["seal", removed(f, "ceremony/keys.json")], "ACT-1"),
    "seal without a profession de foi": ("ready", lambda f: ["seal", removed(f, "professions/a.txt")], ""),
    "seal again with changes and no reason": (
        "sealed",
        lambda f: ["seal", edited(f, title="Changed")],
        "ACT-1",
    ),
    "seal after opening": ("opened", lambda f: ["seal", f, "--reason", "I want to"], "ACT-1"),
    "a toy key for a real election": ("ready", lambda f: ["seal", edited(f, mode="REAL")], "MAN-11"),
    # the vote
    "open before sealing": ("ready", lambda f: ["open", f], "ACT-1"),
    "open twice": ("opened", lambda f: ["open", f], "ACT-2"),
    "open after closing": ("closed", lambda f: ["open", f], "ACT-2"),
    "publish --now in a real election": ("real", lambda f: ["publish", f, "--now"], "BOX-9"),
    "close a real election early": ("real", lambda f: ["close", f], "ACT-3"),
    "close before opening": ("sealed", lambda f: ["close", f], "ACT-3"),
    "no election folder": ("ready", lambda f: ["open", f / "shares"], "BOX-12"),
    "status of no election folder": ("ready", lambda f: ["status", f / "shares"], ""),
    # the tally
    "tally before closing": ("voted", lambda f: ["tally", "start", f], "END-1"),
    "decrypt before closing": ("voted", lambda f: with_share("tally", "decrypt", f), "END-1"),
    "decrypt in no record": (
        "closed",
        lambda f: [
            "tally",
            "decrypt",
            f / "shares",
            "--share",
            f / "shares/moreau.share",
            "--code-file",
            f / "x",
        ],
        "ACT-1",
    ),
    "a truncated share in the tally": (
        "closed",
        lambda f: with_share("tally", "decrypt", truncated(f)),
        "KEY-9",
    ),
    "a wrong code in the tally": (
        "closed",
        lambda f: with_share("tally", "decrypt", f, code="petit"),
        "KEY-9",
    ),
    "a record for a share": (
        "closed",
        lambda f: [
            "tally",
            "decrypt",
            f,
            "--share",
            f / "record/seal.json",
            "--code-file",
            f / "shares/moreau.code",
        ],
        "KEY-9",
    ),
    "finish before closing": ("voted", lambda f: ["tally", "finish", f], "END-1"),
}


def assert_is_one_sentence(stderr: str, check: str) -> None:
    lines = stderr.splitlines()
    assert len(lines) == 1, stderr
    assert lines[0].startswith("evote: ")
    assert len(lines[0]) > 20
    assert "Traceback" not in stderr
    found = re.search(r"\[([A-Z]+-\d+)\]$", lines[0])
    assert (found.group(1) if found else "") == check, stderr


@pytest.mark.parametrize("name", CASES)
def test_rejected_command_prints_one_sentence_and_changes_nothing(at, name, request) -> None:
    stage, arguments_of, check = CASES[name]
    if stage == "real":
        request.getfixturevalue("toy_key_in_real_mode")
    folder = at(stage)
    arguments = arguments_of(folder)
    before = contents(folder)
    result = run(*arguments)
    assert result.exit_code == 1, result.output
    assert isinstance(result.exception, SystemExit)
    assert_is_one_sentence(result.stderr, check)
    assert contents(folder) == before


@pytest.mark.parametrize("missing", ["garnier", "moreau"])
def test_tally_finish_without_quorum_fails_without_changes(at, missing) -> None:
    folder = at("quorum")
    for path in (folder / "inbox" / missing).iterdir():
        path.unlink()
    before = contents(folder)
    result = run("tally", "finish", folder)
    assert result.exit_code == 1
    assert_is_one_sentence(result.stderr, "RES-3")
    assert "Still needed: 1 more of " in result.stderr
    assert contents(folder) == before


def test_sealing_twice_changes_nothing(at) -> None:
    folder = at("sealed")
    before = contents(folder)
    succeed("seal", folder)
    assert contents(folder) == before


def test_closing_vote_twice_changes_nothing(at) -> None:
    folder = at("closed")
    before = contents(folder)
    succeed("close", folder)
    assert contents(folder) == before


def test_publish_says_how_many_ballots_wait_why_and_until_when(at) -> None:
    folder = at("voted")
    with BallotBox.open(folder) as box:
        due = box.public.publication_times[0]
    said = succeed("publish", folder)
    assert "Ballots published: 0.\nBallots still waiting: 3. They are published together, to hide" in said
    assert f"Next publication: {format_time(due)}," in said
    assert "--now" in said
    with time_machine.travel(due, tick=False):
        assert succeed("publish", folder) == "Ballots published: 3.\n"


def test_publish_promises_no_publication_after_a_handover(at) -> None:
    folder = at("voted")
    (folder / "private" / "handed-over").touch()
    said = succeed("publish", folder)
    assert "handed over to another machine" in said
    assert "Next publication" not in said


@pytest.mark.parametrize("outcome", RESTRICTIONS)
def test_publish_after_a_restore_promises_a_publication_only_if_the_vote_can_go_on(at, outcome: str) -> None:
    folder = at("voted")
    restored = Restored(outcome=outcome, backup_time=0, ballots=3, amendments=0)
    (folder / "private" / RESTORED_FILE).write_bytes(restored.to_bytes())
    said = succeed("publish", folder)
    can_go_on = outcome == "halted"
    assert ("Next publication" in said) == can_go_on
    assert (f"Nothing can be published here: {RESTRICTIONS[outcome]}" in said) != can_go_on


def test_publish_now_publishes_ballots_immediately_in_test_election(at) -> None:
    folder = at("voted")
    for count in (3, 0):
        assert re.search(rf"\b{count}\b", succeed("publish", folder, "--now"))
    result = run("publish", folder, "--now", "--watch")
    assert result.exit_code == 2
    assert "Traceback" not in result.stderr


def test_decrypt_rejects_key_share_already_used_on_a_different_closed_log(at, tmp_path) -> None:
    folder = at("closed")
    succeed(*with_share("tally", "decrypt", folder))
    served = next((folder / "shares").glob("moreau.share*.served"))
    value = json.loads(served.read_text())
    value["closing_root"] = "E" * 43  # all zeros would stand for a cancellation
    served.write_text(json.dumps(value, separators=(",", ":"), sort_keys=True))
    before = contents(folder)
    result = run(*with_share("tally", "decrypt", folder))
    assert result.exit_code == 1
    assert_is_one_sentence(result.stderr, "SHR-5")
    assert contents(folder) == before


@pytest.mark.parametrize(
    "arguments", [["vote"], ["nonsense"], ["verify", "x", "--until", "noon"], ["tally"], []]
)
def test_invalid_command_line_exits_with_2_without_traceback(arguments) -> None:
    result = run(*arguments)
    assert result.exit_code == 2
    assert "Traceback" not in result.output


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["an unknown voter", "open twice", "a wrong code in the tally"])
def test_rejected_command_in_subprocess_prints_one_sentence_and_exits_with_1(at, tmp_path, name) -> None:
    stage, arguments_of, check = CASES[name]
    folder = at(stage)
    before = contents(folder)
    done = subprocess.run(
        [sys.executable, "-m", "evote", *(str(one) for one in arguments_of(folder))],
        capture_output=True,
        text=True,
        check=False,
        env={**os.environ, "EVOTE_STATE_HOME": str(tmp_path / "state")},
    )
    assert done.returncode == 1
    assert_is_one_sentence(done.stderr, check)
    assert contents(folder) == before


@pytest.mark.parametrize(
    "command", [("vote",), ("close",), ("open",), ("attendance", "export"), ("tally", "start"), ("publish",)]
)
def test_commands_before_sealing_report_election_not_sealed_or_open(at, command) -> None:
    folder = at("ready")
    options = {"vote": vote(folder)[2:], "attendance": ["--out", folder / "x", "--reason", "why"]}
    result = run(*command, folder, *options.get(command[0], []))
    assert result.exit_code == 1
    assert ("not open yet" if command == ("publish",) else "not sealed yet") in result.stderr


def test_status_of_open_vote_shows_turnout_and_next_publication(at, stages, tmp_path) -> None:
    folder = at("voted")
    state = json.loads(succeed("status", folder, "--json"))
    assert state["next publication"] < state["closes"]
    assert state["turnout"] == {"one": 2, "two": 1}
    assert "no votes yet" not in succeed("status", folder)
    said = succeed("status", copy(stages["opened"], tmp_path / "silent"))
    assert "2 contests" in said
    assert "turnout" not in said


def test_close_after_tally_suggests_verify(at) -> None:
    said = succeed("close", at("ended"))
    assert "evote verify" in said
    assert "tally start" not in said


def test_publish_watch_retries_until_database_is_available(at, tmp_path, monkeypatch) -> None:
    folder = at("opened")
    store = folder / "private" / "register.db"
    store.rename(tmp_path / "away.db")
    assert run("publish", folder).exit_code == 1

    def rename_table(old: str, new: str) -> None:
        with contextlib.closing(sqlite3.connect(folder / "private" / "box.db")) as database:
            database.execute(f"ALTER TABLE {old} RENAME TO {new}")

    def close() -> None:
        with BallotBox.open(folder) as box:
            box.close_vote()

    pauses = [
        lambda: (tmp_path / "away.db").rename(store),
        lambda: rename_table("state", "away"),
        lambda: rename_table("away", "state"),
        close,
    ]
    monkeypatch.setattr("evote.cli.operator_commands.time", SimpleNamespace(sleep=lambda _: pauses.pop(0)()))
    lines = succeed("publish", folder, "--watch").splitlines()
    assert [line.partition(";")[0] for line in lines] == [
        "Not published", "Ballots published: 0.", "Not published", "Publication is working again.",
    ]  # fmt: skip
    assert not pauses


def test_publish_watch_keeps_running_during_grace_period(at, monkeypatch) -> None:
    folder, phases = at("opened"), []
    with BallotBox.open(folder) as box, time_machine.travel(box.public.timetable.closes + 1, tick=False):

        def pause(_: float) -> None:
            phases.append(box.phase)
            box.close_vote()

        monkeypatch.setattr("evote.cli.operator_commands.time", SimpleNamespace(sleep=pause))
        succeed("publish", folder, "--watch")
    assert phases == [Phase.GRACE]
