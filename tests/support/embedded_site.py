# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's test elections inside another site, through `Elections`, so that one browser test runs on both hosts.

A test that uses `serve_site` or `served` asks for that with one of the two marks below, and gets its voters from
`site.person`. It names pages by the site's paths.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from html import escape
from pathlib import Path
from typing import Any

import pytest
import time_machine
from playwright.sync_api import BrowserContext
from starlette.applications import Starlette
from starlette.requests import Request
from starlette.responses import HTMLResponse, RedirectResponse, Response
from starlette.routing import Mount, Route
from starlette.types import ASGIApp, Message, Receive, Scope, Send

from evote.storage.election.record_folder import RecordFolder
from evote.web import Elections, Notification
from evote.web._hosting.result_publishing import publish
from evote.web._hosting.screens.assets import FONT, library_files
from support import site_stages
from support.site_browser import Person

on_both_hosts = pytest.mark.parametrize("serve_site", ["site", "embedded"], indirect=True)
on_both_hosts_if_exhaustive = pytest.mark.parametrize(
    "serve_site", ["site", pytest.param("embedded", marks=pytest.mark.exhaustive)], indirect=True
)
VOTE = "/votes/agm"
_SITE_PATHS = {r"^/scrutins/\w+/": "/ballot/", "^/scrutins/": "/", r"^/lists/\w+/": "/lists/"}


class Member(Person):
    """A voter who signs in at the host."""

    def visit(self, path: str = "/") -> None:
        for on_site, embedded in _SITE_PATHS.items():
            path = re.sub(on_site, embedded, path)
        super().visit(VOTE + path)

    def prefer(self, size: str) -> None:
        self.visit(f"/results/?lang={self.language}")
        self.open_menu()
        self.follow(f".text-size [value='{size}']")

    def sign_in(self, identifier: str = "") -> None:
        self.page.context.clear_cookies(name="member")
        self.visit("/")
        self.page.get_by_label("Member").fill(identifier or self.identity["voter"])
        self.page.get_by_role("button", name="Enter").click()
        self.heading("Hello")


@dataclass
class EmbeddedSite:
    """What `LocalSite` is to the voting site. `folder/election` is a link to the vote's folder."""

    url: str
    folder: Path
    clock: time_machine.Traveller
    votes: Elections
    told: list[Notification]
    static = "/votes/_static"
    is_embedded = True

    @property
    def election(self) -> Path:
        return self.folder / "elections" / "agm"

    @property
    def place(self) -> str:
        return RecordFolder(self.election / "record").election().id.hex()[:12]

    @property
    def application(self) -> ASGIApp:
        votes = self.votes.asgi(authenticate=lambda request: request.cookies.get("member"))
        routes = [
            Route("/login", _login),
            Route("/logout", _logout),
            Route("/font.woff2", _font),
            Mount("/votes", votes),
        ]
        return _with_site_wide_policy(Starlette(routes=routes))

    def person(self, context: BrowserContext, name: str, language: str) -> Person:
        return Member(context, self, name, language)

    def count(self) -> None:
        site_stages.count(self.folder)
        assert publish(self.election)


def _with_site_wide_policy(app: ASGIApp) -> ASGIApp:
    """Add a policy to every response, as a proxy does."""

    async def proxy(scope: Scope, receive: Receive, send: Send) -> None:
        async def add_policy(message: Message) -> None:
            if message["type"] == "http.response.start":
                policy = (b"content-security-policy", b"default-src 'self'")
                message = {**message, "headers": [*message["headers"], policy]}
            await send(message)

        await app(scope, receive, add_policy)

    return proxy


def _font(_request: Request) -> Response:
    return Response(library_files()[FONT].read_bytes(), media_type="font/woff2")


def _login(request: Request) -> Response:
    asked = request.query_params
    if "member" not in asked:
        return HTMLResponse(
            f'<form><input type="hidden" name="next" value="{escape(asked["next"])}">'
            '<label>Member <input name="member"></label><button>Enter</button></form>'
        )
    response = RedirectResponse(asked["next"], 303)
    response.set_cookie("member", asked["member"], httponly=True)
    return response


def _logout(_request: Request) -> Response:
    response = HTMLResponse("Goodbye")
    response.delete_cookie("member")
    return response


@contextmanager
def embedded_site(folder: Path, url: str, moment: int, **settings: Any) -> Iterator[EmbeddedSite]:
    """Make a stage's folder that of `Elections`. Of the site's settings, it takes the languages and the colour."""
    (folder / "elections").mkdir()
    (folder / "election").symlink_to((folder / "election").rename(folder / "elections" / "agm"))
    told: list[Notification] = []
    votes = Elections(
        folder,
        url=f"{url}/votes",
        sign_in="/login?next={next}",
        contact="votes@club.example.org",
        languages=["fr", "en", *filter(None, settings.pop("VOTER_LANGUAGES", "").split(","))],
        zone="Europe/Paris",
        notify=told.append,
        look=settings.pop("LOOK", None),
        **({"accent": settings.pop("ACCENT")} if "ACCENT" in settings else {}),
    )
    assert not settings, "only the site has these settings"
    with time_machine.travel(moment, tick=False) as clock:
        try:
            yield EmbeddedSite(url, folder, clock, votes, told)
        finally:
            votes._votes.sealed_votes.close("agm")
