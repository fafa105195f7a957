# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter of the standby's tests finishes an interrupted sign-in as a person would, and still reports a refusal."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from desk.test_hosted_election import SUBMIT, prepare_meeting
from desk.test_sign_in_by_link import last_link
from support.asgi import AsgiTransport
from support.hosted_desk import OPENS, Site, hosting
from support.standby.checks import Observations
from support.standby.voter import Voter, VoterError

WAITING_PAGE = Path(__file__).parents[2] / "site/voting_site/deployment/standby/waiting.http"


@pytest.fixture
def site(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    monkeypatch.setattr("support.standby.voter._WAITING_PAGE_SECONDS", 0)
    with hosting(tmp_path / "site") as running:
        prepare_meeting(running.desk).choose(sign_in="link").step("review/").press(SUBMIT)
        running.return_at(OPENS)
        yield running


@pytest.mark.parametrize("lost", ["sign-in/link/", "scrutins/"])
def test_sign_in_goes_on_after_a_lost_answer(site: Site, monkeypatch: pytest.MonkeyPatch, lost: str) -> None:
    transport, seen = AsgiTransport(site.desk.application), Observations()

    def lose_one_answer(request: httpx.Request) -> httpx.Response:
        answer = transport.handle_request(request)
        if answer.is_redirect and request.url.path.endswith(lost) and not seen.repeats:
            return httpx.Response(503, text=WAITING_PAGE.read_text(encoding="utf-8"))
        return answer

    monkeypatch.setattr(Voter, "TRANSPORT", httpx.MockTransport(lose_one_answer))
    voter = Voter("1", last_link("m1"), site.look().office.election, seen)
    voter.sign_in()
    assert voter.api
    assert (seen.repeats, seen.errors) == (["waiting page"], [])


def test_refused_link_is_an_error(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Voter, "TRANSPORT", AsgiTransport(site.desk.application))
    voter = Voter("1", last_link("m1")[:-1], site.look().office.election, Observations())
    with pytest.raises(VoterError, match="Ce lien ne fonctionne pas"):
        voter.sign_in()
