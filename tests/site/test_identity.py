# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing in to the voting site by an identity provider, on computers that people share, and with providers that err."""

from __future__ import annotations

import json
import re
import socket
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from html import unescape
from pathlib import Path
from types import MappingProxyType
from typing import Any

import httpx
import pytest
from playwright.sync_api import Browser, expect
from starlette.requests import Request
from starlette.responses import JSONResponse, Response
from starlette.routing import Route

from support.browsing import LARGE, PEOPLE, Person, VotingSite, voting_site
from support.stranger import Stranger, begin_an_hour
from support.website import serve
from voting_site.accounts.provider import Provider
from voting_site.demo import VOTERS, make_election

ANNA, HUGO, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "paul"))


class Crooked(Provider):
    """A provider that can be told to err.

    Attributes:
        remembers: It takes whoever signed in last, whatever it is told.
        changes: Claims that it makes otherwise; those that are None it leaves out.
        silent: It hands out no identity.
    """

    remembers, silent = False, False
    changes: Mapping[str, Any] = MappingProxyType({})

    def authorize(self, request: Request) -> Response:
        if self.remembers:
            request.scope["query_string"] = request.scope["query_string"].replace(b"prompt=login", b"")
        return super().authorize(request)

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        claims = super().claims(asked) | dict(self.changes)
        return {name: value for name, value in claims.items() if value is not None}

    async def token(self, request: Request) -> JSONResponse:
        answer = await super().token(request)
        return JSONResponse({"access_token": "x", "token_type": "Bearer"}) if self.silent else answer


@pytest.fixture(scope="module")
def served(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[VotingSite, Crooked]]:
    folder = tmp_path_factory.mktemp("site")
    (folder / "people.csv").write_text(VOTERS, encoding="utf-8")
    provider = Crooked("", folder / "people.csv")
    with (
        serve(provider.application()) as provider.issuer,  # to a browser another site than localhost
        voting_site(folder / "open", OPENID=provider.issuer) as site,
    ):
        yield site, provider


@pytest.fixture
def site(served: tuple[VotingSite, Crooked]) -> VotingSite:
    return served[0]


@pytest.fixture
def provider(served: tuple[VotingSite, Crooked]) -> Iterator[Crooked]:
    yield served[1]
    for name in ("remembers", "silent", "changes"):
        vars(served[1]).pop(name, None)
    served[1].signed_in.clear()


def begin(stranger: Stranger) -> str:
    """Press the button; return where that leads."""
    page = stranger.post("/sign-in/openid/").text
    return unescape(re.search(r'url=([^"]+)', page)[1])


def show_identity(stranger: Stranger, subject: str = "anna") -> httpx.Response:
    """Be somebody to the provider; return where the site takes them."""
    return stranger.http.get(httpx.get(f"{begin(stranger)}&subject={subject}").headers["Location"])


def test_the_next_person_at_a_computer_is_asked_who_they_are(
    site: VotingSite, provider: Provider, browser: Browser
) -> None:
    context = browser.new_context(**LARGE)
    anna = Person(context, site, "anna", "en")
    anna.sign_in_by_identity()
    context.clear_cookies(domain="localhost")  # she goes without signing out; the provider knows her still
    assert [subject for subject, _ in provider.signed_in.values()] == ["anna"]
    hugo = Person(context, site, "hugo", "en")
    hugo.sign_in_by_identity()
    hugo.click("Sign out")
    hugo.heading("You are signed out")
    assert [subject for subject, _ in provider.signed_in.values()] == ["anna"]  # in the browser no more
    hugo.page.goto(f"{provider.issuer}/authorize?redirect_uri=x&state=x")
    expect(hugo.page.get_by_role("heading", name="Who are you?")).to_be_visible()


@pytest.mark.parametrize(
    "error",
    [
        {"remembers": True},
        {"silent": True},
        {"changes": {"aud": "another site", "azp": "voting-site"}},
        {"changes": {"auth_time": None}},
        {"changes": {"nonce": "another"}},
        {"changes": {"iss": "https://another.example"}},
        {"changes": {"sub": None}},
    ],
    ids=str,
)
def test_an_identity_that_is_not_proven_now_and_here_signs_nobody_in(
    site: VotingSite, provider: Crooked, error: dict[str, Any]
) -> None:
    vars(provider).update(error)
    stranger = Stranger(site)
    if "remembers" in error:
        provider.signed_in["a colleague"] = ("anna", 1_700_000_000)
        back = httpx.get(begin(stranger), cookies={"provider": "a colleague"}).headers["Location"]
        answer = stranger.http.get(back)
    else:
        answer = show_identity(stranger)
    assert answer.status_code == 200
    assert "Your identity was not confirmed." in answer.text
    assert stranger.http.get("/sign-in/openid/number/").url.path == "/sign-in/"


def test_whoever_began_twice_may_go_on_with_either(site: VotingSite, provider: Provider) -> None:
    anna = Stranger(site)
    first, _ = begin(anna), begin(anna)
    answer = anna.http.get(httpx.get(f"{first}&subject=anna").headers["Location"])
    assert answer.url.path == "/sign-in/openid/number/"
    assert anna.post("/sign-in/openid/number/", number=ANNA["rpps"]).url.path == "/scrutins/"


def test_who_is_mistaken_too_often_is_told_so_and_right_ones_do_not_count(
    site: VotingSite, provider: Provider
) -> None:
    """Paul is kept out for the hour, so no other test names him."""
    begin_an_hour()
    for _ in range(12):
        paul = Stranger(site)
        show_identity(paul, "paul")
        assert paul.post("/sign-in/openid/number/", number=PAUL["number"]).url.path == "/scrutins/"
    show_identity(paul, "paul")
    answers = [paul.post("/sign-in/openid/number/", number=f"{60000 + trial}").text for trial in range(11)]
    assert all("This number does not match the identity" in answer for answer in answers[:10])
    assert "Too many attempts." in paul.post("/sign-in/openid/number/", number=PAUL["number"]).text


def test_a_link_elsewhere_signs_nobody_out_and_hides_nobody(
    site: VotingSite, provider: Provider, browser: Browser
) -> None:
    context = browser.new_context(**LARGE)
    anna = Person(context, site, "anna", "en")
    anna.sign_in()
    tab = Person(context, site, "anna", "en")
    for path in ("/sign-in/openid/", "/sign-in/", "/scrutins/", "/"):
        tab.page.goto(f"{provider.issuer}/keys")
        tab.page.set_content(f'<a href="{site.url}{path}">Vote</a>')
        tab.page.get_by_role("link").click()
        expect(tab.page).to_have_url(re.compile(re.escape(site.url)))
        expect(tab.page.get_by_role("link", name=ANNA["name"])).to_be_visible()
    anna.click("Sign out")
    anna.heading("You are signed out")
    anna.visit("/scrutins/")
    anna.heading("Sign in")


def test_a_page_of_before_signs_out_whoever_signed_in_since(site: VotingSite) -> None:
    """Its form has a token that is none any more; another site's form signs nobody out."""
    shared = Stranger(site)
    assert shared.enters(shared.code_of(ANNA))
    old = {"csrfmiddlewaretoken": shared.http.cookies["csrftoken"]}
    assert shared.enters(shared.code_of(HUGO))
    shared.http.post("/sign-out/", data=old, headers={"Origin": "https://elsewhere.example"})
    assert shared.is_signed_in()
    shared.http.post("/sign-out/", data=old, headers={"Origin": site.url})
    assert not shared.is_signed_in()


def test_a_provider_that_never_answers_holds_up_nobody_else(tmp_path: Path) -> None:
    """Of the 16 threads that answer voters it gets few, and after that none for a while."""
    with (
        socket.create_server(("127.0.0.1", 0), backlog=64) as mute,
        ThreadPoolExecutor(24) as hands,
        voting_site(tmp_path / "open", OPENID=f"http://127.0.0.1:{mute.getsockname()[1]}") as site,
    ):
        voters = [Stranger(site) for _ in range(24)]
        for voter in voters:
            voter.http.get("/sign-in/")
        answers = list(hands.map(lambda voter: voter.post("/sign-in/openid/").text, voters))
        assert all("The service that confirms your identity is not answering." in page for page in answers)
        mute.setblocking(False)
        asked = 0
        with suppress(BlockingIOError):
            while True:
                mute.accept()[0].close()
                asked += 1
        assert 1 <= asked <= 6


class LikeProSanteConnect(Crooked):
    """Its own address of discovery, scope and level; an opaque `sub`, and the RPPS number in another claim."""

    def application(self):
        made = super().application()
        made.routes[0] = Route("/.well-known/wallet-openid-configuration", self.configuration)
        made.add_route("/userinfo", lambda _: JSONResponse(self.person))
        return made

    def configuration(self, request: Request) -> JSONResponse:
        return JSONResponse(
            json.loads(super().configuration(request).body) | {"userinfo_endpoint": f"{self.issuer}/userinfo"}
        )

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        assert (asked["scope"], asked["acr_values"]) == ("openid scope_all", "eidas1")
        self.person = {"sub": "f:opaque", "SubjectNameID": "8" + PEOPLE[asked["subject"]]["rpps"]}
        claims = super().claims(asked) | self.person | {"acr": "eidas1"} | dict(self.changes)
        return {name: value for name, value in claims.items() if value is not None}

    async def token(self, request: Request) -> JSONResponse:
        assert b"client_secret=" in await request.body()
        return await super().token(request)


def test_the_site_is_set_up_for_pro_sante_connect(tmp_path: Path) -> None:
    provider = LikeProSanteConnect("", tmp_path / "voters.csv")
    provider.voters.write_text(VOTERS.replace(",anna,", ",,"), encoding="utf-8")
    make_election(tmp_path / "election", "toy-512")
    with (
        serve(provider.application()) as provider.issuer,
        voting_site(
            tmp_path,
            OPENID=provider.issuer,
            OPENID_PROFILE="pro-sante-connect",
        ) as site,
    ):
        assert "Use Pro Santé Connect" in Stranger(site).http.get("/sign-in/").text
        for provider.changes, enters in (
            ({"SubjectNameID": "8" + HUGO["rpps"]}, False),
            ({}, True),
            ({"SubjectNameID": None}, True),
            ({"acr": "0"}, False),
            ({"SubjectNameID": None, "sub": "another"}, False),
        ):
            anna = Stranger(site)
            show_identity(anna)
            anna.post("/sign-in/openid/number/", number=ANNA["number"])
            assert anna.is_signed_in() == enters
