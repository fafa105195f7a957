# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` inside the smallest host: a WSGI site whose cookie `member` says who is signed in."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from http.cookies import SimpleCookie
from pathlib import Path
from typing import Any

import httpx
from bs4 import BeautifulSoup

from evote import Draft, KeyPolicy, Receipt
from evote.office import Exchange
from evote.web import Elections
from support.hosted import GRACE_ENDS, OPENS, START, HostedElection, hosted_draft
from support.small_election import Clock
from support.voter_client import Device

ORIGIN = "https://club.example.org"
URL = f"{ORIGIN}/votes"
MEMBERS = {"1": "Ada Roy", "2": "Bo Duc", "3": "", "4": "Di Li"}


def member_of(environ: dict) -> str | None:
    cookie = SimpleCookie(environ.get("HTTP_COOKIE", "")).get("member")
    return cookie and cookie.value


def host_site(environ: dict, start_response) -> list[bytes]:
    start_response("200 OK", [("Content-Type", "text/plain")])
    return [b"The host's own page"]


def page_of(response: httpx.Response) -> BeautifulSoup:
    return BeautifulSoup(response.text, "html.parser")


def sheet_of(browser: httpx.Client, response: httpx.Response) -> httpx.Response:
    return browser.get(response.url.join(page_of(response).select_one("[rel=stylesheet]")["href"]))


class Host:
    """The site, its votes and its clock.

    Attributes:
        reports: The name and stage of each call of `on_change`.
        asked: The paths for which the host was asked who is signed in.
    """

    def __init__(self, folder: Path, may_organise=None, **options: Any) -> None:
        self.folder, self.clock = folder, Clock(START)
        self.reports: list[tuple[str, str]] = []
        self.asked: list[str] = []
        options = {
            "sign_in": "/login?next={next}",
            "on_change": self._report,
            "zone": "Europe/Paris",
            "url": URL,
        } | options
        self.votes = Elections(folder, clock=self.clock, **options)
        self.url = options["url"]
        self._app = self.votes.wsgi(host_site, authenticate=self._authenticate, may_organise=may_organise)

    def app(self, environ: dict, start_response) -> Iterable[bytes]:
        """The site, on a server without threads."""
        return self._app(environ | {"wsgi.multithread": False}, start_response)

    def _report(self, name: str, status) -> None:
        self.reports.append((name, status.stage))

    def _authenticate(self, environ: dict) -> str | None:
        self.asked.append(environ["PATH_INFO"])
        return member_of(environ)

    def create(self, name: str = "agm", draft: Draft | None = None, members: dict = MEMBERS) -> Exchange:
        """Create a vote, by default with a server-held key, without submitting it."""
        vote = self.votes.create(name, draft or hosted_draft(KeyPolicy.server_held("The club")))
        vote.office.import_roll({"voter_id": voter, "name": full} for voter, full in members.items())
        return vote

    def at(self, now: float) -> None:
        self.clock.now = now
        self.votes.tick()

    def open(self, *given: Any, **named: Any) -> Exchange:
        """Create a vote, and open it."""
        self.clock.now = START
        vote = self.create(*given, **named)
        vote.submit()
        self.at(START)
        self.at(OPENS)
        assert vote.status().stage == "voting"
        return vote

    def count(self) -> None:
        self.at(GRACE_ENDS + 1)

    def trustees(self, name: str) -> HostedElection:
        """Return Python's trustees for a vote."""
        played = HostedElection(self.folder / "played")
        played.clock, played.exchange = self.clock, self.votes[name]
        played.office, played.folder = played.exchange.office, played.exchange.office.folder
        return played

    def browser(self, member: str = "", **headers: str) -> httpx.Client:
        cookies = {"member": member} if member else {}
        transport = httpx.WSGITransport(self.app)
        return httpx.Client(transport=transport, base_url=self.url, cookies=cookies, headers=headers)

    def cast(self, member: str, choice: str, name: str = "agm") -> Receipt:
        device = Device(
            f"{self.url}/{name}", cookies={"member": member}, transport=httpx.WSGITransport(self.app)
        )
        return device.cast(device.encrypt("council", choice))


@contextmanager
def hosting(folder: Path, **options: Any) -> Iterator[Host]:
    host = Host(folder, **options)
    try:
        yield host
    finally:
        host.votes._votes.sealed_votes._cache.close_idle(lambda _: False, idle_seconds=0)
