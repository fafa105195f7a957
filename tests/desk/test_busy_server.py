# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser reads after "Close and publish" on a slow or busy server."""

from __future__ import annotations

from unittest.mock import patch

import pytest

from desk.test_hosted_election import next_step
from desk.test_time_to_finish import voting  # noqa: F401
from evote._core.record.log_entry import LogPhase
from evote.office import Exchange
from evote.office.remote import steps
from evote.storage.election.log_writer import LogWriter
from evote.web._hosting.jobs.advance import advance_vote
from support.hosted_desk import HOUR, OPENS, Site

# ruff: noqa: F811


@pytest.mark.e2e
def test_close_now_works_when_the_checks_take_a_minute(voting: Site) -> None:
    real = steps.prepare_duty

    def slowly(*arguments: object, **named: object) -> object:
        voting.clock.shift(60)
        return real(*arguments, **named)

    with patch.object(steps, "prepare_duty", slowly):
        assert not voting.desk.press("Close and publish").alert
        voting.move_to(OPENS + 190)
    assert "are published" in next_step(voting.desk.step())


def test_closing_that_fails_says_that_the_vote_is_still_open(voting: Site) -> None:
    with patch.object(Exchange, "close_early", side_effect=OSError(28, "No space left on device")):
        assert "The vote is still open." in voting.desk.press("Close and publish").alert
    voting.desk.office.close_early(reason="It is late.")  # and the server stops
    assert "The vote is still open." in next_step(voting.desk.step())
    assert "did not take effect in time. The vote is still open" in voting.return_at(OPENS + HOUR).alert
    assert "The vote is still open" in voting.look().alert
    assert not voting.desk.press("Close and publish").alert


@pytest.mark.e2e
def test_results_wait_for_the_request_that_is_ending_the_log(voting: Site) -> None:
    """The writer's state says "ended" before the last checkpoint is published."""
    from voting_site.desk.election_folders import DeskElection
    from voting_site.desk.hosted.steps import SiteSteps

    desk_election, real_publish = DeskElection(voting.desk.office.folder), LogWriter._publish
    request, real_advance = desk_election.exchange, Exchange.advance

    class Paused(BaseException):
        pass

    def pause_at_the_end(writer: LogWriter) -> None:
        if writer.phase == LogPhase.ENDED:
            raise Paused
        real_publish(writer)

    def advance_beside_the_request(exchange: Exchange, *, wait: bool = True) -> list[str]:
        return real_advance(exchange) if wait else []  # whoever waits finds its step finished

    request.close_early(reason="It is late.")
    voting.clock.shift(10)
    with patch.object(LogWriter, "_publish", pause_at_the_end), pytest.raises(Paused):
        request.advance()
    with patch.object(Exchange, "advance", advance_beside_the_request):
        assert advance_vote(SiteSteps(desk_election)) == []
    assert "are published" in next_step(voting.desk.step())
