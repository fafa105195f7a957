# SPDX-License-Identifier: GPL-3.0-or-later
"""After a crash at any point of `advance`, the election goes on, and nothing is decrypted twice (RMT-18)."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

from evote import verify_record
from evote._core.record.log_entry import Kind
from evote.errors import CouldNotCheck
from evote.office import Exchange
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import file_names
from support import hosted_crashes
from support.hosted import OPENS, HostedElection
from support.hosted_stages import HostedAt
from support.second_verifier import second_report


def logged_kinds(hosted: HostedElection) -> Counter[Kind]:
    """Count the log's entries by kind, but for events: a key that is dealt again after a crash has two."""
    folder = ElectionFolder(hosted.folder)
    entries = folder.record.log(folder.election()).entries() if folder.is_sealed else ()
    return Counter(entry.kind for _, entry in entries if entry.kind != Kind.EVENT)


def describe(hosted: HostedElection) -> dict[str, object]:
    status = hosted.exchange.status()
    names = file_names(hosted.folder)
    return {
        "status": (status.stage, status.act, status.awaited, status.frozen, status.alerts),
        "log": logged_kinds(hosted),
        "proposals and posts": sorted(name for name in names if name.startswith(("acts/", "inbox/"))),
        "holds a key": any("server-key" in name for name in names),
        "boxes opened": len({hosted.read(name) for name in names if name.endswith(".served")}),
    }


def check_recovery(holder: str, work: Path, every: int) -> int:
    checked = 0
    for image in hosted_crashes.crash_images(holder, work, describe, every):
        os.environ["EVOTE_STATE_HOME"] = str(
            image.root / "state"
        )  # what the whole run has verified is another history
        hosted = HostedElection(image.root, image.now)
        hosted.exchange.advance()
        assert not (hosted.folder / "private/exchange/unfinished-step").exists(), image.where
        assert describe(hosted) == image.reached, image.where
        assert hosted.exchange.advance() == [], image.where
        if hosted.stage == "ended":
            verify_record(hosted.office.record)
        shutil.rmtree(image.root)
        checked += 1
    return checked


@pytest.mark.sample("29-server")
@pytest.mark.resilience
@pytest.mark.parametrize("holder", ["server", "trustees"])
@pytest.mark.parametrize("every", [29, 1])
def test_election_recovers_from_crash_at_durable_write(tmp_path: Path, holder: str, every: int) -> None:
    assert check_recovery(holder, tmp_path, every) >= 200 // every


@pytest.mark.exhaustive
@pytest.mark.parametrize("holder", ["server", "trustees"])
def test_election_ends_although_every_advance_is_killed_repeatedly(tmp_path: Path, holder: str) -> None:
    command = [sys.executable, hosted_crashes.__file__, str(tmp_path / "root"), holder, "23"]
    environment = {**os.environ, "PYTHONPATH": os.pathsep.join(filter(None, sys.path))}
    done = subprocess.run(command, capture_output=True, text=True, check=False, env=environment)
    assert done.returncode == 0, done.stderr
    assert len(done.stdout.splitlines()) >= 10

    hosted = HostedElection(tmp_path / "root")
    verify_record(hosted.office.record)
    assert second_report(hosted.office.record).findings == []
    kinds = logged_kinds(hosted)
    assert [kinds[kind] for kind in (Kind.OPEN, Kind.CLOSE, Kind.SUM, Kind.RESULT, Kind.END)] == [1] * 5
    assert kinds[Kind.SHARE] == (1 if holder == "server" else 2)  # a quorum's, each once


def test_failed_step_is_an_alert_and_is_retried_after_a_pause(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted, calls = hosted_at("scheduled"), []

    def failing(*_: object, **__: object) -> None:
        calls.append(hosted.clock.now)
        raise CouldNotCheck("The medium holding {path} is gone.", path="/srv/election", check="ANS-1")

    with monkeypatch.context() as patch:
        patch.setattr("evote.box.BallotBox.open_vote", failing)
        assert hosted.at(OPENS) == ["compare"]
        assert hosted.at(OPENS + 29) == []
    (alert,) = hosted.exchange.status().alerts
    assert (alert.kind, alert.check, calls) == ("failure", "ANS-1", [OPENS])
    assert "/srv/election" in alert.detail("fr")
    assert "/srv/election" not in str(hosted.seat("alice").state())

    assert "open" in hosted.at(OPENS + 30)
    assert hosted.exchange.status().alerts == ()


def test_unforeseen_error_is_an_alert_without_its_text_and_other_steps_go_on(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    def failing(*_: object, **__: object) -> None:
        raise MemoryError("a secret")

    hosted = hosted_at("scheduled")
    monkeypatch.setattr("evote.box.BallotBox.open_vote", failing)
    assert hosted.at(OPENS) == ["compare"]
    (alert,) = hosted.exchange.status().alerts
    assert "MemoryError" in alert.detail("fr")
    assert "a secret" not in alert.detail() + caplog.text


def test_second_process_does_not_advance_during_a_step(
    hosted_at: HostedAt, monkeypatch: pytest.MonkeyPatch
) -> None:
    hosted, seen = hosted_at("scheduled"), []
    other = Exchange(hosted.folder, clock=hosted.clock)
    monkeypatch.setattr(
        "evote.office.remote.submission.find_difference",
        lambda _: seen.append((other.advance(wait=False), other.status().stage)) or "",
    )
    hosted.at(OPENS)
    assert seen == [([], "voting")]
