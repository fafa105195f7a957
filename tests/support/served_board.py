# SPDX-License-Identifier: GPL-3.0-or-later
"""A toy election on a `Board` behind both web APIs, in this process, by a clock that the test sets."""

from __future__ import annotations

from collections.abc import Callable

import httpx
import pytest
from starlette.requests import Request
from time_machine import TimeMachineFixture

from evote import TrusteeDevice
from evote.web import create_app, create_trustee_app
from evote.web._board import background_passes
from support.asgi import AsgiTransport
from support.board_election import OPENS, BoardElection
from support.waiting import DEADLINE


class ServedBoard:
    """Both applications over the board of `vote`. The header `Member` signs a voter in, and `Committee` a member."""

    def __init__(self, vote: BoardElection, time_machine: TimeMachineFixture) -> None:
        self.vote = vote
        self.board = vote.board
        self.voter_app = create_app(self.board, authenticate=_member, bureau=_committee, host="vote.test")
        self.trustee_app = create_trustee_app(self.board)
        self._time_machine = time_machine
        self._tokens: dict[str, str] = {}

    def set_time(self, now: int) -> None:
        self._time_machine.move_to(now, tick=False)

    def visitor(self, member: str = "") -> httpx.Client:
        """Return a client of the voters' API."""
        headers = {"Member": member, "Content-Type": "application/json"}
        return httpx.Client(
            transport=AsgiTransport(self.voter_app), base_url="https://vote.test/v1", headers=headers
        )

    def token(self, trustee: str) -> str:
        if trustee not in self._tokens:
            self._tokens[trustee] = self.board.issue_token(trustee)
        return self._tokens[trustee]

    def bearer(self, token: str) -> httpx.Client:
        """Return a client of the trustees' API that sends this token."""
        headers = {"Authorization": f"Bearer {token}"}
        return httpx.Client(
            transport=AsgiTransport(self.trustee_app), base_url="https://vote.test/v1", headers=headers
        )

    def link(self, trustee: str) -> httpx.Client:
        return self.bearer(self.token(trustee))

    def state(self, trustee: str = "chair") -> dict:
        return self.link(trustee).get("state").raise_for_status().json()

    def files_of(self, trustee: str, now: int) -> dict[str, bytes]:
        """Return a trustee's answer to what is due, by the paths to which their link posts it."""
        device = TrusteeDevice(self.vote.shares[trustee])
        return device.answer(device.review(self.board.public, now))

    def post(self, trustee: str, files: dict[str, bytes]) -> list[int]:
        """Post files one at a time through a trustee's link, and return the statuses."""
        return [self.link(trustee).put(name, content=data).status_code for name, data in files.items()]


def _member(request: Request) -> str:
    return request.headers.get("Member", "")


def _committee(request: Request) -> str:
    return request.headers.get("Committee", "")


def refusal(response: httpx.Response) -> tuple[int, str]:
    """Return the status of an error, and the rule that it names."""
    return response.status_code, response.json()["check"]


@pytest.fixture
def serve_board(
    monkeypatch: pytest.MonkeyPatch, time_machine: TimeMachineFixture
) -> Callable[..., ServedBoard]:
    """Return a maker of `ServedBoard`. Every request starts a pass and awaits it, so nothing depends on timing."""
    monkeypatch.setattr(background_passes, "_MAX_PAUSE_SECONDS", 0)
    monkeypatch.setattr("evote.board.running.ARRIVAL_SECONDS", 0)
    monkeypatch.setattr(background_passes, "_WAIT_SECONDS", DEADLINE)
    monkeypatch.setattr("evote.web.route_dependencies._RETRY_SECONDS", 0)

    def serve(vote: BoardElection, now: int = OPENS) -> ServedBoard:
        served = ServedBoard(vote, time_machine)
        served.set_time(now)
        return served

    return serve
