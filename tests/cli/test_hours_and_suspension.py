# SPDX-License-Identifier: GPL-3.0-or-later
"""Election day by the command line: the vote closes later, a contest is suspended and resumed, other software is accepted."""

from __future__ import annotations

import json
import shutil
from datetime import UTC, datetime
from pathlib import Path

import pytest

from evote._core.record.sealed_election_data import PublicElection
from evote.languages import display_zone
from evote.office.documents.signed_act_text import local_and_utc_time
from evote.storage.election.record_folder import RecordFolder
from support.kills import SLOW, deaths
from support.machine_zone import machine_zone
from support.simulator import LAWFUL

from .conftest import contents, run, succeed

SUMMER, WINTER = "2086-10-27T02:30+02:00", "2086-10-27T02:30+01:00"


@pytest.fixture
def paris():
    with machine_zone("Europe/Paris"):
        yield


def election(folder: Path) -> PublicElection:
    return RecordFolder(folder / "record").election()


def local(seconds: int) -> str:
    """Write a time with its offset, without which it is ambiguous in the night when the clocks go back."""
    return datetime.fromtimestamp(seconds, display_zone()).isoformat(" ")


def state(folder: Path) -> dict[str, object]:
    return json.loads(succeed("status", folder, "--json"))


def refused(check: str, *arguments: object) -> str:
    result = run(*arguments)
    assert result.exit_code == 1, result.output
    assert f"[{check}]" in result.stderr, result.stderr
    assert result.stderr.count("\n") == 1
    return result.stderr


def vote(folder: Path, contest: str = "one", voter: str = "cyd") -> list[object]:
    return ["vote", folder, "--voter", voter, "--contest", contest, "--choice", "a"]


def verified(folder: Path, until: str) -> bool:
    return json.loads(succeed("verify", folder / "record", "--until", until, "--json"))["verified"]


# Hours


@pytest.mark.e2e
def test_amend_hours_postpones_closing_time(at) -> None:
    folder = at("voted")
    before = election(folder).timetable
    closes = before.closes + 3600
    said = succeed("amend", "hours", folder, "--closes", local(closes), "--reason", "no network")
    assert str(local_and_utc_time(closes)) in said
    assert str(local_and_utc_time(before.closes)) in said
    assert "UTC" in said
    assert election(folder).timetable == before  # proposed, not in force
    said = succeed("amend", "apply", folder)
    assert f"The vote closes {local_and_utc_time(closes)!s}" in said
    now = election(folder).timetable
    assert (now.closes, now.grace_ends) == (closes, before.grace_ends + 3600)
    found = state(folder)
    assert (found["closes"], found["opens"], found["sealed closing"]) == (closes, before.opens, before.closes)
    succeed(*vote(folder))
    succeed("close", folder)
    assert verified(folder, "closed")


def test_amend_hours_reads_time_without_offset_as_local(at) -> None:
    folder = at("opened")
    succeed("amend", "hours", folder, "--closes", "2086-06-18 18:00:30+02:00", "--reason", "r")
    succeed("amend", "apply", folder)
    assert election(folder).timetable.closes == datetime(2086, 6, 18, 16, 0, 30, tzinfo=UTC).timestamp()


def test_amend_hours_sets_end_of_grace_period(at) -> None:
    folder = at("opened")
    closes = election(folder).timetable.closes + 600
    until = datetime.fromtimestamp(closes + 1800, tz=UTC).isoformat()
    succeed("amend", "hours", folder, "--closes", local(closes), "--grace-ends", until, "--reason", "r")
    succeed("amend", "apply", folder)
    assert election(folder).timetable.grace_ends == closes + 1800


def test_new_amendment_is_rejected_while_another_is_pending(at) -> None:
    folder = at("opened")
    later = local(election(folder).timetable.closes + 600)
    succeed("amend", "hours", folder, "--closes", later, "--reason", "no network")
    refused("ACT-7", "suspend", folder, "--contest", "one", "--reason", "a wrong list")
    succeed("amend", "apply", folder)
    succeed("suspend", folder, "--contest", "one", "--reason", "a wrong list")


def test_amend_hours_rejects_invalid_times_empty_reason_and_closed_vote(at) -> None:
    folder = at("opened")
    hours = election(folder).timetable
    record = contents(folder / "record")
    for closes in (hours.closes, hours.opens + 60):
        refused("AMD-1", "amend", "hours", folder, "--closes", local(closes), "--reason", "r")
    later = ["amend", "hours", folder, "--closes", local(hours.closes + 600)]
    refused("AMD-1", *later, "--grace-ends", local(hours.closes + 599), "--reason", "r")
    refused("AMD-1", *later, "--grace-ends", local(hours.closes + 600 + 1801), "--reason", "r")
    refused("ENC-5", *later, "--reason", "")
    assert run(*later).exit_code == 2  # no reason
    refused("ACT-7", "amend", "apply", folder)  # nothing waits
    succeed("close", folder)
    refused("AMD-4", *later, "--reason", "r")
    assert "amendments" not in "".join(record)


@pytest.mark.parametrize(
    "text", ["", "tonight", "18:00", "2086-06-18", "2086-06-31 18:00", "2086-06-18 25:00"]
)
def test_amend_hours_rejects_incomplete_or_invalid_datetime(at, text) -> None:
    result = run("amend", "hours", at("opened"), "--closes", text, "--reason", "r")
    assert result.exit_code == 2
    assert "2024-06-18 18:00" in result.stderr


@pytest.mark.usefixtures("paris")
def test_amend_hours_requires_offset_during_daylight_saving_change(at) -> None:
    folder = at("opened")
    for doubtful in ("2086-10-27 02:30", "2086-03-31 02:30"):  # twice, and never
        result = run("amend", "hours", folder, "--closes", doubtful, "--reason", "r")
        assert result.exit_code == 2
        assert "offset" in result.stderr
    for clear in (SUMMER, WINTER):
        said = succeed("amend", "hours", folder, "--closes", clear, "--reason", "r")
        assert str(local_and_utc_time(int(datetime.fromisoformat(clear).timestamp()))) in said
    assert str(local_and_utc_time(1_718_726_400)) == "18 June 2024 18:00 CEST (2024-06-18 16:00 UTC)"


# Suspension


def test_suspended_contest_rejects_ballots_until_resumed(at) -> None:
    """AMD-5"""
    folder = at("voted")
    said = succeed("suspend", folder, "--contest", "one", "--reason", "a name is wrong")
    assert "  one\n" in said
    assert "  two\n" not in said
    assert state(folder)["session"] == f"evote amend apply {folder}"  # not the session that closes the vote
    succeed(*vote(folder))  # proposed, not in force
    assert "Now suspended:\n  one\n" in succeed("amend", "apply", folder)
    assert state(folder)["suspended"] == "one"
    assert "suspended  one" in succeed("status", folder)
    assert "a name is wrong" in refused("BOX-16", *vote(folder, voter="bea"))
    succeed(*vote(folder, "two", "bea"))
    succeed("publish", folder, "--now")
    succeed("resume", folder, "--reason", "put right")
    assert "No contest is suspended." in succeed("amend", "apply", folder)
    assert "suspended" not in state(folder)
    said = succeed("verify", folder / "record", "--until", "open")
    assert "Amendment 1: suspended one. Reason: a name is wrong" in said
    assert "Amendment 2: resumed one. Reason: put right" in said
    succeed("close", folder)
    assert verified(folder, "closed")


@pytest.mark.e2e
def test_fully_suspended_election_rejects_ballots_and_can_close(at) -> None:
    folder = at("voted")
    succeed("suspend", folder, "--reason", "alarm")
    succeed("amend", "apply", folder)
    assert state(folder)["suspended"] == "one, two"
    for contest in ("one", "two"):
        refused("BOX-16", *vote(folder, contest))
    succeed("close", folder)
    assert verified(folder, "closed")


def test_redundant_unknown_or_late_suspend_and_resume_are_rejected(at) -> None:
    folder = at("voted")
    refused("AMD-3", "resume", folder, "--reason", "r")
    refused("MAN-1", "suspend", folder, "--contest", "three", "--reason", "r")
    for _ in range(2):  # named twice, in another order, is the same act
        succeed(
            "suspend", folder, "--contest", "two", "--contest", "one", "--contest", "two", "--reason", "r"
        )
    succeed("amend", "apply", folder)
    refused("AMD-3", "suspend", folder, "--reason", "r")
    refused("AMD-3", "suspend", folder, "--contest", "one", "--reason", "r")
    succeed("close", folder)
    refused("AMD-4", "resume", folder, "--reason", "r")


@pytest.mark.parametrize("command", [["suspend"], ["amend", "hours", "--closes", "2099-01-01 00:00+01:00"]])
def test_amendments_are_rejected_while_closing_awaits_signatures(at, stages, command) -> None:
    folder = at("voted")
    waiting = folder / "acts" / "close.json"
    waiting.parent.mkdir()
    shutil.copy(stages["closed"] / "record" / "close.json", waiting)
    assert f"evote withdraw {folder} close" in refused("AMD-4", *command, folder, "--reason", "r")
    waiting.unlink()
    succeed(*command, folder, "--reason", "r")


def test_amendments_are_rejected_after_results_are_published(at, stages) -> None:
    folder = at("quorum")
    arguments = ["amend", "reference-key", folder, "--cause", "lost", "--reason", "r"]
    succeed(*arguments)
    shutil.copytree(stages["ended"] / "record" / "results", folder / "record" / "results")
    refused("AMD-4", *arguments)
    refused("AMD-4", "amend", "apply", folder)


def test_status_of_ended_election_ignores_amendment_that_never_came_into_force(at, stages) -> None:
    open_vote = at("voted")
    succeed("suspend", open_vote, "--reason", "a name is wrong")
    ended = shutil.copytree(stages["ended"], open_vote.parent / "ended")
    shutil.copytree(open_vote / "acts", ended / "acts", dirs_exist_ok=True)
    assert state(ended)["waits"] == []
    assert "evote verify" in succeed("status", ended)


# A real election


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_suspending_real_election_requires_quorum_of_signatures(stages, tmp_path) -> None:
    folder, stick = tmp_path / "real", tmp_path / "stick"
    shutil.copytree(stages["real"], folder)
    succeed("suspend", folder, "--contest", "one", "--reason", "a name is wrong")
    (folder / "manifest.json").write_text("{}")  # what status takes for an election folder
    for trustee in LAWFUL:
        (wait,) = state(folder)["waits"]
        assert wait["kind"] == "signatures"
        assert trustee in wait["missing"]
        assert "signatures of amendment 1" in succeed("status", folder)
        assert "Still needed" in refused("ACT-8", "amend", "apply", folder)
        succeed("export", folder, stick)
        share = [
            "--share",
            folder / "shares" / f"{trustee}.share",
            "--code-file",
            folder / "shares" / f"{trustee}.code",
        ]
        said = succeed("sign", stick, *share)
        assert "a name is wrong" in said
        assert "one" in said
        succeed("collect", folder, stick)
    assert [wait["kind"] for wait in state(folder)["waits"]] == ["act"]
    assert f"evote amend apply {folder}" in succeed("status", folder)
    succeed("amend", "apply", folder)
    assert state(folder)["waits"] == []
    assert election(folder).is_suspended("one")
    assert not election(folder).is_suspended("two")
    refused("BOX-16", *vote(folder))


# Software


def test_amendment_declaring_new_software_clears_software_changed_alert(at, monkeypatch) -> None:

    folder = at("voted")
    refused("AMD-2", "amend", "software", folder, "--reason", "the same")
    other = election(folder).software.replace(release="next", digest=b"t" * 32)
    for name in ("evote.office.box.election_integrity_check.software", "evote.office.organiser_api.software"):
        monkeypatch.setattr(name, lambda: other)
    assert "software-changed" in run("integrity", folder).stdout
    said = succeed("amend", "software", folder, "--reason", "a fault was mended")
    assert "7474  7474" in said
    assert "software-changed" in run("integrity", folder).stdout
    succeed("amend", "apply", folder)
    assert "software-changed" not in run("integrity", folder).stdout


# Crashes


@pytest.mark.resilience
@pytest.mark.parametrize("every", [11, SLOW])
@pytest.mark.parametrize(
    "change",
    [
        "hours",
        pytest.param("suspend", marks=pytest.mark.exhaustive),
        pytest.param("software", marks=pytest.mark.exhaustive),
    ],
)
def test_hours_suspension_or_software_amendment_applies_once_after_kill(
    at, tmp_path, monkeypatch, change, every
) -> None:

    folder = at("voted")
    closes = local(election(folder).timetable.closes + 600)
    other = election(folder).software.replace(release="next")
    monkeypatch.setattr("evote.office.organiser_api.software", lambda: other)
    command = {
        "hours": ["amend", "hours", folder, "--closes", closes],
        "suspend": ["suspend", folder],
        "software": ["amend", "software", folder],
    }
    succeed(*command[change], "--reason", "why")
    found = deaths("amend", folder, tmp_path / "work", every)
    assert len(found) > 50 // every
    for one in found:
        assert (one["failures"], one["temporary"], one["signs"], one["waits"]) == ([], [], True, False), one
        assert one["operations"].count("amended") == 1, one
