# SPDX-License-Identifier: GPL-3.0-or-later
"""OpenID Connect sign-in, including on shared computers and with faulty identity providers."""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from threading import Event, Semaphore
from types import MappingProxyType
from typing import Any

import httpx
import pytest
import requests
from playwright.sync_api import Browser, expect
from starlette.requests import Request
from starlette.responses import JSONResponse
from starlette.routing import Route

from support.local_site import LocalSite
from support.many_votes import ManyVotes
from support.openid_provider import ISSUER, Crooked, begin, onward, show_identity
from support.site_browser import LARGE, PEOPLE, Person, voting_site
from support.site_client import Stranger, officer
from support.site_commands import requests_answered_by
from support.site_stages import (
    NOW,
)
from support.waiting import DEADLINE
from support.web_api import serve
from voting_site.demo import VOTERS
from voting_site.demo.openid_provider import Provider
from voting_site.sign_in import provider_circuit_breaker

ANNA, HUGO, PAUL = (PEOPLE[name] for name in ("anna", "hugo", "paul"))
SILENT = "The service that confirms your identity is not answering."


@pytest.fixture
def site(start_site: Callable[..., LocalSite], at_provider: httpx.Client) -> LocalSite:
    return start_site(OPENID=ISSUER, OPENID_SECRET="of this test")


@pytest.fixture
def served(serve_site: Callable[..., LocalSite], provider: Crooked) -> Iterator[LocalSite]:
    with serve(provider.application()) as provider.issuer:  # to a browser another site than localhost
        yield serve_site(OPENID=provider.issuer, OPENID_SECRET="of this test")


@pytest.mark.e2e
def test_openid_sign_in_needs_voter_number_and_sign_out_ends_provider_session(
    site: LocalSite, provider: Provider, at_provider: httpx.Client
) -> None:
    anna = Stranger(site)
    assert "Who are you?" in at_provider.get(begin(anna)).text
    assert "One last step" in show_identity(anna, at_provider).text
    assert not anna.is_signed_in()
    assert "does not match the identity" in anna.fill(number=HUGO["number"]).press("Sign in").text
    assert anna.fill(number=ANNA["number"]).press("Sign in").text.startswith("Hello Anna Lemaire")
    assert "Who are you?" in at_provider.get(begin(Stranger(site))).text  # although it knows her
    back = at_provider.get(onward(anna.press("Sign out"))).headers["Location"]
    assert anna.visit(back).path == "/signed-out/"
    assert (provider.signed_in, anna.is_signed_in()) == ({}, False)


def test_cancelling_openid_sign_in_discards_verified_identity(
    site: LocalSite, at_provider: httpx.Client
) -> None:
    anna = show_identity(Stranger(site), at_provider).press("Cancel signing in")
    assert onward(anna).startswith(f"{ISSUER}/end?")
    assert anna.post("/sign-in/openid/number/", number=ANNA["number"]).url.path == "/sign-in/"


@pytest.mark.e2e
def test_openid_sign_in_is_rejected_for_blocked_account(site: LocalSite, at_provider: httpx.Client) -> None:
    helper = officer(site, "helper").follow("Voters’ accounts")
    helper.fill(number=ANNA["number"]).press("Find the voter").press("Block the account")
    anna = show_identity(Stranger(site), at_provider)
    assert "This account is blocked" in anna.fill(number=ANNA["number"]).press("Sign in").text
    assert not anna.is_signed_in()


@pytest.mark.e2e
def test_openid_reauthenticates_next_user_of_shared_computer(
    served: LocalSite, provider: Provider, browser: Browser
) -> None:
    context = browser.new_context(**LARGE)
    anna = Person(context, served, "anna", "en")
    anna.sign_in_by_identity()
    context.clear_cookies(domain="localhost")  # she goes without signing out; the provider knows her still
    assert [subject for subject, _ in provider.signed_in.values()] == ["anna"]
    hugo = Person(context, served, "hugo", "en")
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
def test_invalid_or_stale_openid_identity_is_rejected(
    site: LocalSite, provider: Crooked, at_provider: httpx.Client, error: dict[str, Any]
) -> None:
    vars(provider).update(error)
    stranger = Stranger(site)
    if "remembers" in error:
        provider.signed_in["colleague"] = ("anna", NOW - 6)
        back = at_provider.get(begin(stranger), headers={"Cookie": "provider=colleague"}).headers["Location"]
        answer = stranger.http.get(back)
    else:
        answer = show_identity(stranger, at_provider).response
    assert answer.status_code == 200
    assert "Your identity was not confirmed." in answer.text
    assert stranger.http.get("/sign-in/openid/number/").url.path == "/sign-in/"


@pytest.mark.e2e
def test_first_of_two_started_openid_sign_ins_can_be_completed(
    site: LocalSite, at_provider: httpx.Client
) -> None:
    anna = Stranger(site)
    first, _ = begin(anna), begin(anna)
    answer = anna.http.get(at_provider.get(f"{first}&subject=anna").headers["Location"])
    assert answer.url.path == "/sign-in/openid/number/"
    assert anna.post("/sign-in/openid/number/", number=ANNA["rpps"]).url.path == answer.url.path
    assert anna.post("/sign-in/openid/number/", number=ANNA["number"]).url.path == "/scrutins/"


def test_voter_number_entry_after_openid_sign_in_is_blocked_after_ten_wrong_attempts(
    site: LocalSite, at_provider: httpx.Client
) -> None:
    for _ in range(2):
        paul = Stranger(site)
        show_identity(paul, at_provider, "paul")
        assert paul.post("/sign-in/openid/number/", number=PAUL["number"]).url.path == "/scrutins/"
    show_identity(paul, at_provider, "paul")
    answers = [paul.post("/sign-in/openid/number/", number=f"{60000 + trial}").text for trial in range(11)]
    assert all("This number does not match the identity" in answer for answer in answers[:10])
    assert "Too many attempts." in answers[10]
    assert "Too many attempts." in paul.post("/sign-in/openid/number/", number=PAUL["number"]).text


@pytest.mark.e2e
def test_cross_site_link_keeps_voter_signed_in(
    served: LocalSite, provider: Provider, browser: Browser
) -> None:
    context = browser.new_context(**LARGE)
    anna = Person(context, served, "anna", "en")
    anna.sign_in()
    tab = Person(context, served, "anna", "en")
    for path in ("/sign-in/openid/", "/sign-in/", "/scrutins/", "/"):
        tab.page.goto(f"{provider.issuer}/keys")
        tab.page.set_content(f'<a href="{served.url}{path}">Vote</a>')
        tab.page.get_by_role("link").click()
        expect(tab.page).to_have_url(re.compile(re.escape(served.url)))
        expect(tab.page.get_by_role("link", name=ANNA["name"])).to_be_visible()
    anna.click("Sign out")
    anna.heading("You are signed out")
    anna.visit("/scrutins/")
    anna.heading("Sign in")


def test_sign_out_accepts_stale_csrf_token_only_from_same_origin(site: LocalSite) -> None:
    """Its form has a token that is none any more; another site's form signs nobody out."""
    shared = Stranger(site)
    assert shared.enters(shared.code_of(ANNA))
    old = {"csrfmiddlewaretoken": shared.cookie("csrftoken")}
    assert shared.enters(shared.code_of(HUGO))
    shared.http.post("/sign-out/", data=old, headers={"Origin": "https://elsewhere.example"})
    assert shared.is_signed_in()
    shared.http.post("/sign-out/", data=old, headers={"Origin": site.url})
    assert not shared.is_signed_in()


@pytest.mark.timing
def test_unresponsive_openid_provider_gets_at_most_six_connections(tmp_path: Path) -> None:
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
        assert all(SILENT in page for page in answers)
        mute.setblocking(False)
        asked = 0
        with suppress(BlockingIOError):
            while True:
                mute.accept()[0].close()
                asked += 1
        assert 1 <= asked <= 6


@pytest.mark.e2e
def test_request_to_hanging_openid_provider_fails_fast_when_six_are_pending(
    site: LocalSite, monkeypatch: pytest.MonkeyPatch
) -> None:
    asked, over = Semaphore(0), Event()

    def hang(_: httpx.Request) -> httpx.Response:
        asked.release()
        over.wait(DEADLINE)
        raise requests.ConnectionError

    monkeypatch.setattr(provider_circuit_breaker, "HEALTHY_SECONDS", 0)
    *first, seventh = [Stranger(site).visit("/sign-in/") for _ in range(7)]
    with requests_answered_by(hang), ThreadPoolExecutor(6) as hands:
        waiting = [hands.submit(one.press, "Use ") for one in first]
        try:
            assert all(asked.acquire(timeout=DEADLINE) for _ in first)
            assert SILENT in seventh.press("Use ").text
            assert not asked.acquire(blocking=False)
            assert seventh.enters(seventh.code_of(ANNA))
        finally:
            over.set()
    assert all(SILENT in one.result().text for one in waiting)


def test_unsolicited_openid_callback_is_rejected(site: LocalSite) -> None:
    """A54."""
    stranger = Stranger(site).visit("/sign-in/openid/back/?code=stolen&state=stolen")
    assert "Your identity was not confirmed." in stranger.text
    assert stranger.visit("/sign-in/openid/number/").path == "/sign-in/"


def test_openid_token_with_wrong_nonce_is_rejected(site: LocalSite, at_provider: httpx.Client) -> None:
    """A54."""
    stranger = Stranger(site)
    another = re.sub("nonce=[^&]+", "nonce=another", begin(stranger))
    back = at_provider.get(f"{another}&subject=anna").headers["Location"]
    assert "Your identity was not confirmed." in stranger.visit(back).text


class LikeProSanteConnect(Crooked):
    """Its own address of discovery, scope and level; an opaque `sub`, and the RPPS number in another claim."""

    userinfo = MappingProxyType({})

    def application(self):
        made = super().application()
        made.routes[0] = Route("/.well-known/wallet-openid-configuration", self.configuration)
        return made

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        assert (asked["scope"], asked["acr_values"]) == ("openid scope_all", "eidas1")
        self.userinfo = {"sub": "f:opaque", "SubjectNameID": "8" + PEOPLE[asked["subject"]]["rpps"]}
        claims = super().claims(asked) | self.userinfo | {"acr": "eidas1"} | dict(self.changes)
        return {name: value for name, value in claims.items() if value is not None}

    async def token(self, request: Request) -> JSONResponse:
        assert b"client_secret=" in await request.body()
        return await super().token(request)


@pytest.mark.parametrize("provider", [LikeProSanteConnect], indirect=True)
def test_pro_sante_connect_sign_in_checks_rpps_number_and_assurance_level(
    start_site: Callable[..., LocalSite], provider: LikeProSanteConnect, at_provider: httpx.Client
) -> None:
    site = start_site(OPENID=ISSUER, OPENID_SECRET="of this test", OPENID_PROFILE="pro-sante-connect")
    provider.voters.write_text(VOTERS.replace(",anna,", ",,"), encoding="utf-8")
    site.manage("load_accounts", provider.voters)
    assert "Use Pro Santé Connect" in Stranger(site).visit("/sign-in/").text
    for provider.changes, enters in (
        ({"SubjectNameID": "8" + HUGO["rpps"]}, False),
        ({}, True),
        ({"SubjectNameID": None}, True),
        ({"acr": "0"}, False),
        ({"SubjectNameID": None, "sub": "another"}, False),
    ):
        anna = show_identity(Stranger(site), at_provider)
        anna.post("/sign-in/openid/number/", number=ANNA["number"])
        assert anna.is_signed_in() == enters


@pytest.mark.e2e
def test_openid_auth_time_tolerates_five_seconds_of_skew(
    site: LocalSite, provider: Crooked, at_provider: httpx.Client
) -> None:
    provider.changes = {"auth_time": NOW - 5, "aud": ["voting-site"]}
    assert show_identity(Stranger(site), at_provider).path == "/sign-in/openid/number/"


@pytest.mark.e2e
def test_get_on_openid_start_url_redirects_without_signing_out(site: LocalSite) -> None:
    anna = Stranger(site)
    assert anna.enters(anna.code_of(ANNA))
    assert (anna.visit("/sign-in/openid/").path, anna.is_signed_in()) == ("/sign-in/", True)
    begin(anna)
    assert not anna.is_signed_in()


@pytest.mark.e2e
def test_openid_returns_to_the_registered_root_addresses_and_reaches_the_right_vote(
    start_votes: Callable[..., ManyVotes], at_provider: httpx.Client
) -> None:
    votes = start_votes(OPENID=ISSUER, OPENID_SECRET="of this test")
    votes.add("a")
    votes.add("b")
    berthe = Stranger(votes.site)
    asking = onward(berthe.visit("/e/b/sign-in/").press("Use "))
    back = at_provider.get(f"{asking}&subject=anna").headers["Location"]
    assert back.startswith(f"{votes.site.url}/sign-in/openid/back/?")
    assert berthe.visit(back).fill(number=ANNA["number"]).press("Sign in").text.startswith("Hello Berthe")
    back = at_provider.get(onward(berthe.press("Sign out"))).headers["Location"]
    assert (httpx.URL(back).path, berthe.visit(back).path) == ("/", "/e/b/signed-out/")
