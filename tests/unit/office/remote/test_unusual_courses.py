# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election reaches its end after events that a usual one does not have (RMT-18)."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from evote import KeyPolicy, verify_record
from evote.manifest import Timetable
from evote.office import Exchange
from support.hosted import CLOSES, OPENS, HostedElection, hosted_draft
from support.hosted_stages import HostedAt

pytestmark = pytest.mark.e2e


def test_vote_that_is_suspended_with_no_ballot_closes_and_ends(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    hosted.office.suspend(reason="A complaint.")
    hosted.play("alice", "bruno")
    hosted.office.resume(reason="Nobody signs this.")
    assert {"propose-closing", "withdraw-amendment"} <= set(hosted.at(CLOSES))
    verify_record(hosted.run_until("ended").office.record)


def test_withheld_count_ends_without_decryption(tmp_path: Path) -> None:
    draft = hosted_draft()
    hosted = HostedElection.create(tmp_path, draft.replace(counting=draft.counting.replace(minimum=5)))
    verify_record(hosted.run_until("ended").office.record)
    assert not (hosted.folder / "record/shares").exists()


def test_vote_held_past_its_closing_time_is_sealed_again_with_new_hours(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    exchange, office = hosted.exchange, hosted.office
    exchange.hold()
    hosted.at(CLOSES)
    exchange.hold(False)
    exchange.advance()
    assert [alert.check for alert in exchange.status().alerts] == ["ACT-2"]
    exchange.unfreeze()
    office.revise(office.draft.replace(timetable=Timetable.make(opens=CLOSES + 60, closes=CLOSES + 3600)))
    exchange.submit("The opening was held.")
    verify_record(hosted.run_until("ended").office.record)


def test_several_exchanges_advancing_at_once_take_each_step_once(tmp_path: Path) -> None:
    hosted = HostedElection.create(tmp_path, hosted_draft(KeyPolicy.server_held("The voting server")))
    hosted.exchange.submit()
    others = [Exchange(hosted.folder, clock=hosted.clock, used_keys=tmp_path / "used-keys") for _ in range(3)]

    def advance_all(now: int) -> list[str]:
        hosted.clock.now = now
        with ThreadPoolExecutor(len(others)) as pool:
            return [step for steps in pool.map(Exchange.advance, others) for step in steps]

    steps = advance_all(OPENS)
    hosted.cast()
    steps += advance_all(CLOSES)
    assert [steps.count(step) for step in ("deal-key", "seal", "open", "server-decrypt", "end")] == [1] * 5
    verify_record(hosted.office.record)
