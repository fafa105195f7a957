# SPDX-License-Identifier: GPL-3.0-or-later
"""The office's plain commands: what each stores and prints, and that an interrupted one can be run again."""

from __future__ import annotations

import hashlib
import json
from collections import Counter
from itertools import count
from pathlib import Path

import pytest
import time_machine

from evote import BallotBox, Office
from evote._core.manifest.roll_commitment import roll_digest
from evote.storage import folder as folder_storage
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import ROLL
from support.simulator import OPENS

from .conftest import contents, run, succeed


def test_new_election_defaults_to_test_mode_opening_next_day(tmp_path) -> None:
    with time_machine.travel(OPENS + 1800, tick=False):
        succeed("new", tmp_path / "e", "--template", "small")
    draft = read_draft(tmp_path / "e")
    assert (draft.mode, draft.timetable.opens, len(draft.contests)) == ("TEST", OPENS + 86_400, 1)
    assert (
        run("new", tmp_path / "f", "--from", tmp_path / "e", "--second-round", tmp_path / "e").exit_code == 2
    )
    assert not (tmp_path / "f").exists()


def test_roll_import_writes_to_configured_register_database(tmp_path) -> None:
    folder, register, box = tmp_path / "e", tmp_path / "register.db", tmp_path / "box.db"
    succeed("new", folder, "--template", "small")
    same = run("stores", folder, "--register", f"sqlite:///{box}", "--box", f"sqlite:///{box}")
    assert (same.exit_code, "[BOX-2]" in same.stderr) == (1, True)
    said = succeed("stores", folder, "--register", f"sqlite:///{register}")
    assert "Register: a separate database.\nBox:      private/box.db.\n" in said
    (tmp_path / "roll.csv").write_text("voter_id,name\nv0,Ada Martin\n")
    succeed("roll", "import", folder, tmp_path / "roll.csv")
    assert "Ada Martin" in contents(tmp_path)["register.db"]
    assert not (folder / "private" / "register.db").exists()


def test_changing_databases_after_sealing_is_rejected(at, tmp_path) -> None:
    refused = run("stores", at("sealed"), "--box", f"sqlite:///{tmp_path / 'box.db'}")
    assert (refused.exit_code, "[ACT-1]" in refused.stderr) == (1, True)
    assert not (tmp_path / "box.db").exists()


def test_displayed_roll_digest_matches_sealed_one_until_roll_is_reimported(at, tmp_path) -> None:
    folder = at("sealed")
    sealed = roll_digest(RecordFolder(folder / "record").election().manifest.roll).hex()
    shown = json.loads(succeed("roll", "show", folder, "--json"))
    assert shown["digest"] == sealed
    assert [(one["unit"], one["voters"], one["weight"]) for one in shown["units"]] == [
        ("one-all", 3, 3), ("two-x", 2, 2), ("two-y", 2, 4),
    ]  # fmt: skip
    said = succeed("roll", "show", folder)
    assert "two-y: 2 voters, total weight 4\n" in said
    assert sealed in "".join(said.split())
    (tmp_path / "roll.csv").write_text(ROLL + "eve,Eve,one\n")
    said = succeed("roll", "import", folder, tmp_path / "roll.csv")
    assert "5 voters imported, 8 ballots to cast." in said
    assert "differs from the sealed one" in said
    assert json.loads(succeed("roll", "show", folder, "--json"))["digest"] != sealed


def test_attaching_campaign_statement_to_list_copies_file_and_stores_digest(at, tmp_path) -> None:
    folder, file = at("ready"), tmp_path / "statement.txt"
    file.write_bytes(b"Vote for us.")
    digest = hashlib.sha256(b"Vote for us.").digest()
    assert digest.hex() in "".join(succeed("lists", "profession", folder, "one", "b", file).split())
    (bound,) = read_draft(folder).contest("one").lists[1].professions
    assert (bound.digest, (folder / "professions" / bound.file).read_bytes()) == (digest, b"Vote for us.")
    assert run("lists", "profession", folder, "one", "z", file).exit_code == 1


def test_integrity_exits_with_1_once_the_record_is_damaged(at) -> None:
    folder = at("voted")
    assert succeed("integrity", folder, "--reason", "at noon") == "No problems found.\n"
    assert "at noon" in succeed("events", folder)
    (folder / "record" / "drill.json").write_bytes(b"{}")
    found = run("integrity", folder, "--json")
    assert found.exit_code == 1
    assert "record-wrong" in {one["kind"] for one in json.loads(found.stdout)["alerts"]}


def test_early_closing_requires_confirmation_at_terminal(at, terminal) -> None:
    folder = at("voted")
    for answer, status in (("no", 1), ("yes", 0)):
        person = terminal(folder, "close", ".")
        person.answer("Close the vote for good? (yes/no)", answer)
        assert person.end() == status
        assert (folder / "record" / "close.json").exists() == (answer == "yes")


@pytest.mark.usefixtures("toy_key_in_real_mode")
@pytest.mark.parametrize("command", ["close", "tally"])
def test_closing_within_the_grace_period_requires_confirmation(at, terminal, command: str) -> None:
    folder = at("real")
    with time_machine.travel(Office(folder).election.timetable.closes + 60):
        person = terminal(folder, command, ".")
        person.answer("Closing now turns them away. Close the vote for good? (yes/no)", "no")
        person.end()
        with BallotBox.open(folder) as box:
            assert box.phase == "grace"


@pytest.mark.resilience
@pytest.mark.parametrize(
    ("stage", "command", "until"),
    [
        ("ready", "seal", "sealed"),
        ("voted", "amend apply", "open"),
        ("voted", "close", "closed"),
        ("closed", "tally start", "closed"),
        ("quorum", "tally finish", "end"),
    ],
)
def test_office_command_interrupted_mid_write_succeeds_on_rerun(
    at, monkeypatch, stage, command, until
) -> None:
    """A sample in this process; the tiers `resilience` and `exhaustive` kill real processes."""
    folder, create, written = at(stage), folder_storage.create_file, count(1)
    if command == "amend apply":
        succeed("suspend", folder, "--reason", "alarm")

    def interrupted(path: Path, data: bytes, *, mode: int) -> None:
        if next(written) == 3:
            raise KeyboardInterrupt
        create(path, data, mode=mode)

    with monkeypatch.context() as patch:
        patch.setattr(folder_storage, "create_file", interrupted)
        assert run(*command.split(), folder).exit_code == 3
    succeed(*command.split(), folder)
    succeed("verify", folder / "record", "--until", until)
    noted = Counter(row["operation"] for row in json.loads(succeed("events", folder, "--json"))["events"])
    assert set(noted.values()) == {1}
