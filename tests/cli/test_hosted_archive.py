# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-35: a hosted statutory election gives its minutes, list to sign, archive, hold and events by commands."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
from datetime import UTC, datetime
from pathlib import Path

from evote import Choice, Office, encrypt_ballot
from support.hosted import CLOSES, OPENS, START
from support.hosted_archives import FORGOTTEN_DOCTOR, KEEPERS, audited
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture

from .conftest import run, succeed

HOSPITAL = Path(__file__).parents[2] / "examples" / "hospital"


def test_forgotten_doctor_votes_and_the_archive_verifies(site, tmp_path) -> None:
    site.move_to(START)
    folder, roll = site.path, tmp_path / "personnel.csv"
    roll.write_text((HOSPITAL / "personnel.csv").read_text())
    opens, closes = (f"{datetime.fromtimestamp(one, UTC):%Y-%m-%d %H:%M}+00:00" for one in (OPENS, CLOSES))
    succeed(
        *("setup", folder, "--test", "--no-ballot-audit", "--accept-small", "--host", URL, "--roll", roll),
        *("--candidates", HOSPITAL / "candidats.csv", "--bureau", HOSPITAL / "bureau.csv"),
        *("--opens", opens, "--closes", closes),
    )
    Office(folder).revise(Office(folder).draft.replace(parameters="toy-512", languages=["en"]))
    succeed("host", folder)
    (codes := tmp_path / "codes").write_text("".join(f"{name}\t{code}\n" for name, code in KEEPERS.items()))
    make = ("--out", out := tmp_path / "archive.tar", "--codes", codes, "--actor", "hortense")
    assert "not sealed" in refused("archive", URL, *make)
    site.play()

    roll.write_text(roll.read_text() + FORGOTTEN_DOCTOR)
    succeed("setup", folder, "--roll", roll)
    succeed("host", folder, "--reason", "A doctor was forgotten.")
    site.open()
    board = site.votes._votes.stage("agm").board
    slot = board.slot("99900009990", "cspm-1", OPENS)
    board.cast(
        "99900009990", encrypt_ballot(board.election, slot, Choice.list("liste-chene")).to_bytes(), OPENS
    )
    assert "[ARC-4]" in refused("archive", URL, *make)
    assert "[BBD-35]" in refused("purge", URL, "--hold", "Case 12")
    site.move_to(board.election.timetable.grace_ends + 60)
    site.play(until=lambda status: status.can_end)
    succeed("tally", "finish", URL)

    assert f"evote archive {URL}" in succeed("status", URL)
    succeed("minutes", URL, "--out", tmp_path, "--html", "--contest", "cspm-1")
    assert site.vote.election_id[:4] in (tmp_path / "minutes-en.html").read_text()
    succeed("attendance", "print", URL, "--out", tmp_path / "list.html", "--reason", "To sign.")
    listed = (tmp_path / "list.html").read_text()
    assert listed.index("ABADIE") < listed.index("AUBRY")

    made = run("archive", folder, *make)
    assert (made.exit_code, f"is hosted at {URL}" in made.stderr) == (0, True), made.output
    assert "as they were archived" in succeed("archive", "verify", out)
    names, attendance = audited(out)
    assert any(name.startswith("superseded/record-") and name.endswith("/seal.json") for name in names)
    assert b"ABADIE" in attendance

    *_, last = events = json.loads(succeed("events", URL, "--json"))["events"]
    assert (last["operation"], last["actor"]) == ("attendance-exported", "hortense")
    assert {f"operations/{event['number']}.json" for event in events} <= names
    assert {"sealed", "opened", "closed"} <= {event["operation"] for event in events}

    assert f"evote purge {URL} --release" in succeed("purge", URL, "--hold", "Case 12")
    assert "--delete" not in succeed("status", URL)
    assert json.loads(succeed("status", URL, "--json"))["legal hold"] == "Case 12"
    assert "[ARC-5]" in refused("purge", URL, "--delete")
    succeed("purge", folder, "--release")
    assert "are erased" in succeed("purge", URL, "--delete", "--yes")
    assert "closed, " in succeed("events", URL)
    assert "[ARC-6]" in refused(
        "attendance", "print", URL, "--out", tmp_path / "list.html", "--reason", "Late."
    )


def test_results_and_lists_come_from_a_url_too(site, tmp_path, monkeypatch) -> None:
    succeed("host", site.folder(), URL)
    site.open()
    succeed("lists", "print", URL, "--out", tmp_path, "--html")
    assert "[DOC-4]" in refused("results", URL)
    monkeypatch.delenv("EVOTE_DATABASE")
    said = refused("minutes", site.path, "--out", tmp_path)
    assert (f"is hosted at {URL}" in said, "Set EVOTE_DATABASE" in said) == (True, True)
