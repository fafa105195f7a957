# SPDX-License-Identifier: GPL-3.0-or-later
"""`Exchange.idle_until`: nothing becomes due before the time that it gives (RMT-18)."""

from __future__ import annotations

import pytest

from evote.office.lifecycle import SHARE_CHECK_SECONDS
from support.hosted_stages import HostedAt, with_endings_at  # noqa: F401 - a fixture


def test_idle_time_ends_at_share_check_opening_comparison_and_closing(hosted_at: HostedAt) -> None:
    hosted = hosted_at("scheduled")
    hours = hosted.office.election.timetable
    for moment in (hours.opens - SHARE_CHECK_SECONDS, hours.opens):
        hosted.at(moment - 1)
        assert hosted.exchange.idle_until() == moment
    hosted.clock.now = hours.opens
    assert hosted.exchange.idle_until() == hours.opens  # the step is due, and not taken yet
    hosted.at(hours.opens)
    assert hosted.exchange.idle_until() == hours.opens - 1 + 3600
    hosted.at(hours.closes - 1)
    assert hosted.exchange.idle_until() == hours.closes


def test_election_is_never_idle_while_an_amendment_may_lapse(hosted_at: HostedAt) -> None:
    hosted = hosted_at("voting")
    hosted.office.suspend(reason="A doubt")
    hosted.exchange.advance()
    assert hosted.exchange.idle_until() == hosted.clock.now


@pytest.mark.e2e
def test_idle_time_ends_with_the_checking_period(with_endings_at: HostedAt) -> None:  # noqa: F811
    hosted = with_endings_at("decryption")
    end = hosted.exchange.status().checking_until
    hosted.at(end - 1)
    assert hosted.exchange.idle_until() <= end
