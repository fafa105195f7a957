# SPDX-License-Identifier: GPL-3.0-or-later
"""What commands print when they are done: figures, hours and digests as stored, and the step that comes next."""

from __future__ import annotations

import json
import shutil
from datetime import UTC, datetime
from pathlib import Path

import pytest
import time_machine

from evote._core.record.sealed_election_data import PublicElection
from evote.cli import bench
from evote.cli.terminal.console import format_time
from evote.office.archive.purge import read_purge
from evote.office.ceremony.share_files import read_share_file
from evote.office.trustee.proposal import read_verified_closing
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import ROLL

from .conftest import contents, run, share_options, succeed

SECONDS = {"naive_prove": 8.0, "naive_verify": 4.0, "naive_sum": 6.0, "naive_share": 10.0}


def election_of(folder: Path) -> PublicElection:
    return RecordFolder(folder / "record").election()


def shows(said: str, label: str, digest: bytes) -> bool:
    return "".join(label.split()) + digest.hex() in "".join(said.split())


@pytest.mark.e2e
def test_seal_open_and_close_print_figures_and_times(at) -> None:
    folder = at("ready")
    said, election = succeed("seal", folder), election_of(folder)
    assert "2 contests, 7 ballots to cast at most." in said
    assert shows(said, "Election id, to compare aloud:", election.id)
    assert said.endswith(f"from {format_time(election.timetable.opens)}\n")
    said = succeed("open", folder)
    assert "before the sealed time" not in said
    assert f"The vote closes {format_time(election.timetable.closes)}." in said
    succeed("vote", folder, "--voter", "dan", "--contest", "two", "--choice", "a")  # one ballot of weight 3
    said = succeed("close", folder)
    assert "(before the sealed time, mode TEST): ballots 1, attendance marks 1." in said
    assert said.endswith(f"Next: evote tally start {folder}\n")


def test_roll_import_suggests_key_generation_or_sealing_checklist_as_next_step(at, tmp_path) -> None:
    folder, roll = at("ready"), tmp_path / "roll.csv"
    roll.write_text(ROLL)
    assert f"Next: evote seal {folder} --check" in succeed("roll", "import", folder, roll)
    shutil.rmtree(folder / "ceremony")
    assert "Next: evote ceremony deal" in succeed("roll", "import", folder, roll)


@pytest.mark.e2e
def test_tally_commands_show_the_box_fingerprint_and_missing_trustees(at) -> None:
    folder = at("closed")
    said = succeed("tally", "start", folder, "--workers", 1)
    fingerprint = bytes.fromhex(read_verified_closing(folder, 1, print).fingerprint)
    assert shows(said, "Fingerprint of the ballot box, to compare aloud:", fingerprint)
    assert "root" not in said
    assert "2 sums to open: one-all, two-" in said
    assert "Next: trustees run: evote tally decrypt" in said
    for trustee, last in (
        ("moreau", "Still needed: 1 more of the president"),
        ("garnier", "Still needed: 1 more of the delegates"),
        ("roux", "A quorum is reached. Next: evote tally finish"),
    ):
        said = succeed("tally", "decrypt", folder, *share_options(folder, trustee))
        assert "posted for 2 sums." in said
        assert said.splitlines()[-1].startswith(last)


def test_after_tally_close_command_suggests_verify_and_decrypt_command_is_rejected(at, terminal) -> None:
    folder = at("ended")
    for command in (["close"], ["tally", "start"]):
        assert succeed(*command, folder).endswith(f"Next: evote verify {folder / 'record'}\n")
    refused = run("tally", "decrypt", folder, *share_options(folder, "petit"))
    assert (refused.exit_code, "[END-1]" in refused.stderr) == (1, True)
    person = terminal(folder, "ceremony", ".")
    person.see("This election has been counted.")
    assert person.end() == 0


@pytest.mark.parametrize("stage", ["opened", "closed"])
def test_ceremony_wizard_after_opening_suggests_tally(at, terminal, stage: str) -> None:
    folder = at(stage)
    person, closes = terminal(folder, "ceremony", "."), format_time(election_of(folder).timetable.closes)
    person.see(f"Next, on {closes}, the committee closes" if stage == "opened" else "The vote is over.")
    person.see("evote tally .")
    assert person.end() == 0


def test_key_share_commands_print_share_index_key_fingerprint_and_last_check_time(at) -> None:
    folder = at("sealed")
    file, election = folder / "shares" / "roux.share", election_of(folder)
    header, said = read_share_file(file).header, succeed("share", "show", file)
    assert shows(said, f"Share 3 of group {header.group}, of the key:", election.keys.digest())
    checked = election.timetable.opens + 3600
    with time_machine.travel(checked, tick=False):
        succeed("share", "check", folder, *share_options(folder, "garnier"))
        said = succeed("share", "status", folder)
    assert f"Paul Garnier (secretary): {format_time(checked)}\n" in said
    assert "Samir Roux (delegate): in the drill before sealing\n" in said
    assert "Not checked since: 2 more of the delegates" in said


def test_interrupted_key_share_destruction_completes_on_rerun(at, monkeypatch) -> None:
    folder = at("ended")
    options = share_options(folder, "moreau")

    def interrupted(_: Path) -> None:
        raise KeyboardInterrupt

    with monkeypatch.context() as patch:
        patch.setattr("evote.office.ceremony.share_files._overwrite", interrupted)
        assert run("share", "destroy", folder, *options).exit_code == 3
    assert "now complete" in succeed("share", "destroy", folder, *options)
    assert not list((folder / "shares").glob("*moreau.share*"))
    assert "Philippe Moreau (delegate): destroyed\n" in succeed("share", "status", folder)


@pytest.mark.parametrize("unknown", [10, 11])
def test_purge_shows_due_date_and_at_most_ten_unknown_files(at, tmp_path, unknown: int) -> None:
    folder = at("ended")
    shutil.rmtree(folder / "shares")
    for name in json.loads(succeed("purge", folder, "--json"))["unknown"]:
        (folder / name).unlink()
    for number in range(unknown):
        (folder / f"stray-{number:02}.txt").write_text("x")
    (tmp_path / "empty").mkdir()
    said, due = succeed("purge", folder, "--look", tmp_path / "empty"), read_purge(folder).due
    assert f"on or after {datetime.fromtimestamp(due, UTC).date()}." in said
    assert (said.count("stray-"), "more\n" in said, "and 1 more" in said) == (10, unknown > 10, unknown > 10)
    assert "No ballot of this election in" in said


def test_purge_ballot_search_lists_files_containing_ballots(at) -> None:
    folder = at("ended")
    look = ("purge", folder, "--look", folder / "record")
    found, said = json.loads(succeed(*look, "--json")), succeed(*look)
    assert (bool(found["ballots"]), found["unread"]) == (True, [])
    assert f"Ballots of this election are in {found['ballots'][0]}" in said
    assert "No ballot of this election" not in said


def test_archiving_invalid_record_exits_with_1(at, tmp_path) -> None:
    folder, codes = at("ended"), tmp_path / "codes"
    codes.write_text("president\twhat the president keeps\nsecretary\tanother good code\n")
    (folder / "record" / "stray.json").write_text("{}")
    made = run("archive", folder, "--out", tmp_path / "bundle", "--codes", codes, "--workers", 1)
    assert (made.exit_code, "NOT fully verified" in made.stdout) == (1, True), made.output
    advised = run(*made.stdout.partition("run: evote ")[2].split(), "--workers", 1)
    assert (advised.exit_code, "stray.json" in advised.output) == (1, True)


@pytest.mark.parametrize(("answer", "order"), [("no", ["a", "b", "c"]), ("yes", ["c", "a", "b"])])
def test_manual_drawing_of_lots_is_recorded_only_after_confirmation(at, terminal, answer, order) -> None:
    folder = at("ready")
    before = contents(folder)
    person = terminal(
        folder, "draw", "by-hand", ".", "--contest", "one", "--order", "c, a,b", "--witness", "Ada"
    )
    person.answer("came out of the hat? (yes/no)", answer)
    assert person.end() == (answer == "no")
    assert [one.id for one in read_draft(folder).contest("one").lists] == order
    assert (
        "1. List c\n2. List a\n3. List b\nEverybody notes" in person.text,
        contents(folder) != before,
    ) == (answer == "yes",) * 2


@pytest.mark.parametrize("length", [6, 7])
def test_inspect_truncates_lists_to_six_items_without_all_flag(tmp_path, length: int) -> None:
    file = tmp_path / "some.json"
    file.write_text(json.dumps({"flat": list(range(length)), "deep": [{"n": one} for one in range(length)]}))
    said, whole = succeed("inspect", file), succeed("inspect", file, "--all")
    assert "flat: 0, 1, 2, 3, 4, 5\n" in said
    assert ("deep 6:\n  n: 5\n" in said, "deep 7" in said) == (True, False)
    assert said.count(" more (") == said.count("and 1 more (") == 2 * (length - 6)
    assert (f"deep {length}:" in whole, "more" in whole) == (True, False)


def test_bench_reports_time_per_ballot_and_speedup_over_naive(monkeypatch) -> None:
    monkeypatch.setattr(
        bench, "time_interleaved", lambda tasks, *_: {name: SECONDS.get(name, 2.0) for name in tasks}
    )
    found = json.loads(succeed("bench", "--parameters", "toy-512", "--lists", 2, "--ballots", 2, "--json"))
    assert found["naive"] == {"prove_ms": 8000, "verify_ms": 4000}
    assert {name: (one["ms"], one["times"]) for name, one in found["figures"].items()} == {
        "encrypt_table": (2000, 4), "encrypt_cold": (2000, 4), "verify_cast": (2000, 2), "verify_alone": (2000, 2),
        "verify_batch_2": (1000, 4), "sum": (1000, 3), "share": (2000, 5),
    }  # fmt: skip
