# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's clock leaps forward and back: who is refused meanwhile votes afterwards, and nothing is lost."""

from __future__ import annotations

import logging

import pytest

from evote.box.alerts import AlertKind
from evote.box.stores import troubles
from evote.box.stores.troubles import ClockWatch
from evote.errors import NotOpen
from evote.verify import audit_record
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, encrypt

YEAR = 365 * 86_400


def test_voting_goes_on_once_the_clock_is_right(world_of, opened) -> None:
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
def test_who_runs_the_service_reads_that_its_clock_was_set(monkeypatch, caplog, leap: float) -> None:
    monkeypatch.setattr(troubles, "_told", {})
    now = [1_800_000_000.0]
    monkeypatch.setattr(troubles.time, "time", lambda: now[0])
    watch = ClockWatch()
    with caplog.at_level(logging.ERROR):
        watch.look()
        assert caplog.text == ""
        now[0] += leap
        watch.look()
        watch.look()
    assert len(caplog.records) == 1
    assert "clock" in caplog.text
