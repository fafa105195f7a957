# SPDX-License-Identifier: GPL-3.0-or-later
"""Server clock jumps: voting resumes once the clock is corrected, and no ballot is lost."""

from __future__ import annotations

import logging

import pytest

from evote.errors import NotOpen
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.stores import throttled_problem_logging
from evote.office.box.stores.throttled_problem_logging import ClockJumpDetector
from evote.verify import audit_record
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, encrypt

YEAR = 365 * 86_400


@pytest.mark.on_disk
def test_server_clock_jumps_lose_no_ballot_and_voting_resumes(world_of, opened) -> None:
    world = world_of(opened)
    voters = iter(("ada-lovelace", "bea", "cyd", "dan", "eve"))
    references = []
    with world.enter() as box:
        for leap in (FIRST + 5, CLOSES + 5, GRACE_ENDS + YEAR, OPENS - YEAR):
            voter = next(voters)
            ballot = encrypt(box, voter, "council").to_bytes()
            world.clock.now = leap
            if leap > GRACE_ENDS:
                with pytest.raises(NotOpen):
                    box.cast(voter, ballot)
            box.publish()
            world.clock.now = OPENS + 60
            references.append(str(box.cast(voter, ballot).reference))
        assert [alert.kind for alert in box.check_integrity().alerts] == [AlertKind.CLOCK_WENT_BACK]
        world.clock.now = GRACE_ENDS + 1
        box.close_vote()
        assert {box.check_reference(text).presence for text in references} == {"found"}
    report = audit_record(world.record, until="closed")
    assert report.verified, report.failures


@pytest.mark.parametrize("leap", [3600.0, -3600.0])
def test_server_clock_jump_is_logged_once(monkeypatch, caplog, leap: float) -> None:
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    now = [1_800_000_000.0]
    monkeypatch.setattr(throttled_problem_logging.time, "time", lambda: now[0])
    watch = ClockJumpDetector()
    with caplog.at_level(logging.ERROR):
        watch.check()
        assert caplog.text == ""
        now[0] += leap
        watch.check()
        watch.check()
    assert len(caplog.records) == 1
    assert "clock" in caplog.text
