# SPDX-License-Identifier: GPL-3.0-or-later
"""A busy server: an early closing outlasts slow checks (RMT-21), and its own writes raise no alert (RMT-18)."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from evote import KeyPolicy, Trustee
from evote.errors import StateError
from evote.office.box import locks
from evote.office.box.channel_changes import record_channel_change
from evote.office.remote import lapsed_amendments, steps
from evote.verify import audit
from support.hosted import CLOSES, OPENS, HostedElection, hosted_draft
from support.shared import built_once

REASON = "Everybody has voted."


@pytest.fixture
def hosted(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> HostedElection:
    def build(root: Path) -> None:
        draft = hosted_draft(KeyPolicy.server_held("The club"), early_closing=True)
        HostedElection.create(root, draft).run_until("voting")

    return HostedElection(built_once(tmp_path_factory, "server-held-voting", build), OPENS).copy_to(
        tmp_path / "copy"
    )


def slow_down(
    monkeypatch: pytest.MonkeyPatch, hosted: HostedElection, owner: object, name: str, seconds: int
) -> None:
    real = getattr(owner, name)

    def slowly(*arguments: object, **named: object) -> object:
        hosted.clock.now += seconds
        return real(*arguments, **named)

    monkeypatch.setattr(owner, name, slowly)


@pytest.mark.parametrize(
    "slow",
    [(steps, "prepare_duty"), pytest.param((Trustee, "_sign"), marks=pytest.mark.e2e)],
    ids=["checks", "signing"],
)
def test_early_closing_takes_effect_though_the_server_needs_a_minute(
    hosted: HostedElection, monkeypatch: pytest.MonkeyPatch, slow: tuple
) -> None:
    slow_down(monkeypatch, hosted, *slow, 60)
    act = hosted.exchange.close_early(reason=REASON)
    status = hosted.exchange.status()
    assert (status.alerts, status.act, status.closing_lapsed) == ((), "", False)
    assert act.change.closes == hosted.office.election.timetable.closes == OPENS + 60 + 130
    hosted.at(act.change.closes)
    assert hosted.stage == "ended"
    assert b"RMT-24" not in hosted.read("record/minutes.json")


def test_early_closing_that_lapses_for_good_is_told_until_another_is_proposed(hosted: HostedElection) -> None:
    hosted.office.close_early(reason=REASON)  # by command, while the server is down
    assert hosted.at(OPENS + 300) == ["withdraw-amendment"]
    hosted.office.suspend(reason="A pause.")
    hosted.at(OPENS + 3000)
    assert (hosted.exchange.status().closing_lapsed, hosted.office.election.timetable.closes) == (
        True,
        CLOSES,
    )

    hosted.office.close_early(reason=REASON)
    assert not hosted.exchange.status().closing_lapsed
    hosted.at(OPENS + 3020)
    assert hosted.office.election.timetable.closes == OPENS + 3070
    assert not hosted.exchange.status().closing_lapsed


@pytest.mark.parametrize(
    "moment",
    [(lapsed_amendments, "propose_early_closing"), (steps, "prepare_duty")],
    ids=["before", "during"],
)
def test_closing_that_the_organiser_withdraws_is_not_tried_again(
    hosted: HostedElection, monkeypatch: pytest.MonkeyPatch, moment: tuple
) -> None:
    real = getattr(*moment)

    def after_a_withdrawal(*arguments: object, **named: object) -> object:
        hosted.office.withdraw("amend-1")
        return real(*arguments, **named)

    hosted.office.close_early(reason=REASON)
    monkeypatch.setattr(*moment, after_a_withdrawal)
    hosted.at(OPENS + 20)
    status = hosted.exchange.status()
    assert (status.act, status.alerts, status.closing_lapsed) == ("", (), False)
    assert hosted.office.election.timetable.closes == CLOSES


def test_server_that_is_always_too_slow_stops_trying(
    hosted: HostedElection, monkeypatch: pytest.MonkeyPatch
) -> None:
    slow_down(monkeypatch, hosted, steps, "prepare_duty", 299)
    slow_down(monkeypatch, hosted, Trustee, "perform", 1)
    with pytest.raises(StateError, match="did not take effect"):
        hosted.exchange.close_early(reason=REASON)
    status = hosted.exchange.status()
    assert (status.stage, status.act, status.alerts, status.closing_lapsed) == ("voting", "", (), True)


def test_early_closing_is_timed_after_the_wait_for_the_log(
    hosted: HostedElection, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = locks.sequencer_lock

    @contextmanager
    def after_an_integrity_check(private: Path) -> Iterator[None]:
        hosted.clock.now += 600
        with real(private):
            yield

    monkeypatch.setattr(locks, "sequencer_lock", after_an_integrity_check)
    assert hosted.office.close_early(reason=REASON).change.closes == OPENS + 610


def test_operation_logged_during_the_servers_verification_raises_no_alert(
    hosted: HostedElection, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = audit._audit_files

    def with_a_write(*arguments: object) -> None:
        monkeypatch.undo()
        record_channel_change(hosted.folder, "mail-server-changed", actor="operator")
        real(*arguments)

    monkeypatch.setattr(audit, "_audit_files", with_a_write)
    hosted.at(CLOSES)
    assert (hosted.stage, hosted.exchange.status().alerts) == ("ended", ())
