# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a provider reuses the previous user's sign-in, only the site's own sign-in code admits a voter."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import httpx
import pytest
from playwright.sync_api import Browser

from support.accessibility import axe_faults
from support.local_site import LocalSite
from support.openid_provider import ISSUER, Crooked, begin, show_identity
from support.site_browser import LARGE, PEOPLE, PHONE, Person
from support.site_client import Stranger, officer, other
from support.web_api import serve
from voting_site.demo import VOTERS

ANNA, HUGO = PEOPLE["anna"], PEOPLE["hugo"]
SETTINGS = {"OPENID_SECRET": "of this test", "OPENID_CLAIM": "sub", "OPENID_PROFILE": "proconnect"}


class Reusing(Crooked):
    """Ignores `prompt=login`, and dates a reused sign-in as new."""

    remembers = True

    def claims(self, asked: dict[str, Any]) -> dict[str, Any]:
        return super().claims(asked) | {"auth_time": int(time.time())}


pytestmark = pytest.mark.parametrize("provider", [Reusing], indirect=True)


@pytest.fixture
def site(start_site: Callable[..., LocalSite], at_provider: httpx.Client) -> LocalSite:
    return start_site(OPENID=ISSUER, **SETTINGS)


def ask_for_code(tab: Stranger, at_provider: httpx.Client) -> Stranger:
    show_identity(tab, at_provider)
    return tab.fill(number=ANNA["number"]).press("Send me a sign-in code")


@pytest.mark.parametrize("profile", ["google", "proconnect"])
def test_reused_sign_in_and_number_admit_nobody_without_the_sign_in_code(
    start_site: Callable[..., LocalSite], at_provider: httpx.Client, profile: str
) -> None:
    site = start_site(OPENID=ISSUER, **SETTINGS | {"OPENID_PROFILE": profile})
    show_identity(Stranger(site), at_provider)
    tab = Stranger(site)
    tab.visit(at_provider.get(begin(tab)).headers["Location"])  # the provider asks nothing
    tab.post("/sign-in/openid/number/", number=HUGO["number"])
    assert site.texts_to(ANNA["phone"]) == site.texts_to(HUGO["phone"]) == []
    tab.post("/sign-in/openid/number/", number=ANNA["number"])
    assert not tab.is_signed_in()
    (message,) = site.texts_to(ANNA["phone"])
    assert not tab.enters(other(message[-8:]))
    assert not Stranger(site).enters(message)
    assert tab.enters(message)


def test_cancelling_at_the_sign_in_code_forgets_the_identity(
    site: LocalSite, at_provider: httpx.Client
) -> None:
    tab = ask_for_code(Stranger(site), at_provider).press("Cancel signing in")
    assert not tab.is_signed_in()
    assert tab.visit("/sign-in/openid/number/").path == "/sign-in/"


def test_sign_in_codes_after_the_provider_share_the_voters_rate_limit(
    site: LocalSite, at_provider: httpx.Client, monkeypatch: pytest.MonkeyPatch
) -> None:
    from voting_site.sign_in import views

    monkeypatch.setattr(views, "MAX_CODES", 1)
    Stranger(site).code_of(ANNA)
    for _ in range(2):
        tab = ask_for_code(Stranger(site), at_provider)
        assert "one with 16 digits" in tab.text
    _, long = site.texts_to(ANNA["phone"])
    assert tab.enters(long)


def test_voter_whom_no_message_reaches_is_sent_to_their_letter(
    start_site: Callable[..., LocalSite], provider: Crooked, at_provider: httpx.Client
) -> None:
    site = start_site(OPENID=ISSUER, SEND_TEXT="none", **SETTINGS)
    provider.voters.write_text(VOTERS.replace(ANNA["email"], ""), encoding="utf-8")
    site.manage("load_accounts", provider.voters)
    tab = ask_for_code(Stranger(site), at_provider)
    assert "the password in your letter, or contact the help desk" in tab.text
    assert not tab.is_signed_in()


def test_blocked_voter_is_sent_no_sign_in_code(site: LocalSite, at_provider: httpx.Client) -> None:
    helper = officer(site, "helper").follow("Voters’ accounts")
    helper.fill(number=ANNA["number"]).press("Find the voter").press("Block the account")
    before = site.texts_to(ANNA["phone"])
    assert "This account is blocked" in ask_for_code(Stranger(site), at_provider).text
    assert site.texts_to(ANNA["phone"]) == before


def test_voter_id_typed_after_the_provider_is_promised_no_sign_in_code(
    site: LocalSite, at_provider: httpx.Client
) -> None:
    tab = ask_for_code(Stranger(site), at_provider)
    assert "To confirm that it is you" in tab.text
    assert "To confirm that it is you" in tab.http.get("/sign-in/code/?news").text
    assert "If the voter ID and the number are both yours" in tab.ask("NOBODY22", HUGO["number"]).text


@pytest.mark.e2e
@pytest.mark.parametrize("screen", [PHONE, LARGE], ids=["390", "1440"])
def test_second_voter_at_one_browser_is_not_admitted_as_the_first(
    serve_site: Callable[..., LocalSite],
    provider: Crooked,
    browser: Browser,
    axe: Path,
    screen: dict[str, Any],
) -> None:
    with serve(provider.application()) as provider.issuer:
        site = serve_site(OPENID=provider.issuer, **SETTINGS)
        context = browser.new_context(**screen | {"locale": "en-GB"})
        anna = Person(context, site, "anna", "en")
        anna.visit("/sign-in/")
        anna.click("Use %(name)s")
        anna.follow("a[href$='subject=anna']")
        anna.write("Ordre registration number", ANNA["number"])
        assert axe_faults(anna.page, axe) == []
        anna.click("Send me a sign-in code")
        code = anna.code_sent(0)
        anna.write("Sign-in code", code)
        assert axe_faults(anna.page, axe) == []
        anna.click("Sign in")
        anna.list_ballots()
        anna.page.close()  # without signing out

        hugo = Person(context, site, "hugo", "en")
        hugo.visit("/sign-in/")
        hugo.click("Use %(name)s")
        hugo.write("Ordre registration number", ANNA["number"])  # which a colleague may know
        hugo.click("Send me a sign-in code")
        hugo.write("Sign-in code", code)
        hugo.click("Sign in")
        hugo.reads("This sign-in code is wrong")
        hugo.reads("On a shared computer, %(name)s")
        assert "Anna" not in hugo.page.content()
        hugo.visit("/scrutins/")
        hugo.reads("With your voter ID")
        hugo.sign_in()
        assert "Hugo Perrin" in hugo.text("h1")
        hugo.click("Sign out")
        hugo.heading("You are signed out")
        assert provider.signed_in == {}
