# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election's amendments need a quorum's signatures, whoever tries to put them into force (ACT-8)."""

from __future__ import annotations

from collections.abc import Callable

import pytest
import time_machine
from click.testing import CliRunner

from evote import KeyPolicy, Office, StateError
from evote.cli import main
from evote.software import software
from evote.storage import MemoryStorage, StoragePath
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from support.hosted import TRUSTEES
from support.hosted_real import real_election


def assert_needs_signatures(step: Callable[[], object], act: str) -> None:
    with pytest.raises(StateError) as refusal:
        step()
    assert (refusal.value.check, refusal.value.subject) == ("ACT-8", act)


def test_office_may_close_a_hosted_test_election_without_signatures_but_not_amend_it(hosted_at) -> None:
    hosted = hosted_at("voting")
    office = Office(hosted.folder, clock=hosted.clock)
    office.suspend(reason="An outage.")
    assert office.agenda().missing("signatures") == ("alice", "bruno", "chloe")
    assert_needs_signatures(office.amend, "amend-1")
    office.withdraw("amend-1")
    assert office.close_vote().signers == ()


@pytest.mark.exhaustive
def test_amend_command_does_not_ask_trustees_to_sign_when_server_holds_key(tmp_path, monkeypatch) -> None:
    hosted = real_election(tmp_path, KeyPolicy.server_held("The server"), monkeypatch).run_until("voting")
    newer = software().replace(digest=b"t" * 32)
    monkeypatch.setattr("evote.office.organiser_api.software", lambda: newer)
    with time_machine.travel(hosted.clock()):
        said = (
            CliRunner()
            .invoke(main, ["amend", "software", str(hosted.folder), "--reason", "An upgrade."])
            .output
        )
    assert "The server holds the key" in said
    assert "evote sign" not in said
    assert hosted.exchange.advance()[:2] == ["server-sign", "amend"]


@pytest.mark.parametrize("name", ["seal", "open", "amend-1", "close", "minutes"])
def test_real_election_needs_signatures_without_a_server_too(name: str) -> None:
    assert ActsFolder(StoragePath(MemoryStorage())).needs_signatures(name, "REAL", requested=False)


@pytest.mark.parametrize("mode", ["TEST", pytest.param("REAL", marks=pytest.mark.exhaustive)])
def test_amend_command_applies_hosted_amendment_only_with_quorum(
    mode, hosted_at, tmp_path, monkeypatch
) -> None:
    if mode == "REAL":
        hosted = real_election(tmp_path, KeyPolicy.of(TRUSTEES, threshold=2), monkeypatch).run_until("voting")
    else:
        hosted = hosted_at("voting")
    runner = CliRunner()
    hosted.office.suspend(reason="An outage.")
    apply = ["amend", "apply", str(hosted.folder)]
    for trustee in ("alice", "bruno"):
        refused = runner.invoke(main, apply)
        assert (refused.exit_code, hosted.office.election.amendments) == (1, ())
        assert "ACT-8" in refused.output
        hosted.do(trustee, *hosted.exchange.status().duties[trustee])
    assert runner.invoke(main, apply).exit_code == 0
    assert hosted.office.election.amendments[0].signers == ("alice", "bruno")
