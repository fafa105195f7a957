# SPDX-License-Identifier: GPL-3.0-or-later
"""Passkeys, made and used by Chromium's virtual authenticator; and signing out on every device."""

from __future__ import annotations

import json
from collections.abc import Iterator
from urllib.parse import parse_qs

import pytest
from playwright.sync_api import Browser, Route, expect

from support.browsing import LARGE, PEOPLE, Person, VotingSite, voting_site
from support.stranger import Stranger

AUTHENTICATOR = {
    "protocol": "ctap2",
    "transport": "internal",
    "hasResidentKey": True,
    "hasUserVerification": True,
    "isUserVerified": True,
}


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    with voting_site(tmp_path_factory.mktemp("site") / "open") as served:
        yield served


class Owner(Person):
    """A voter who has added a passkey, and signed out."""

    def __init__(self, browser: Browser, site: VotingSite, name: str) -> None:
        super().__init__(browser.new_context(**LARGE), site, name, "en")
        self._tools = self.page.context.new_cdp_session(self.page)
        self._tools.send("WebAuthn.enable")
        self._device = self._tools.send("WebAuthn.addVirtualAuthenticator", {"options": AUTHENTICATOR})
        self.sign_in()
        self.open_profile()
        before = site.now()
        self.click("Add a passkey")
        self.reads("Your passkey has been added.")
        site.wait_for("(A passkey was added to your voting account)", before)
        self.click("Sign out")
        self.heading("You are signed out")

    def device(self, command: str, **given: object) -> dict:
        return self._tools.send(f"WebAuthn.{command}", self._device | given)

    def use_passkey(self) -> None:
        self.visit("/sign-in/")
        self.click("Use my passkey")

    def complete(self, number: str) -> None:
        self.heading("One last step")
        self.write("RPPS or Ordre number", number)
        self.click("Sign in")


def test_a_passkey_signs_in_its_owner_until_they_sign_out_everywhere(
    site: VotingSite, browser: Browser
) -> None:
    anna, elsewhere = Owner(browser, site, "anna"), Stranger(site)
    assert elsewhere.enters(elsewhere.code_of(PEOPLE["anna"]))
    anna.use_passkey()
    anna.complete(PEOPLE["hugo"]["number"])
    anna.reads("This number does not match")
    anna.complete(anna.identity["number"])
    expect(anna.page.locator("h1")).to_have_text("Hello Anna Lemaire")
    anna.open_profile()
    anna.click("Add a passkey")
    anna.reads("No passkey was added.")  # this device has one
    assert elsewhere.is_signed_in()
    anna.click("End all my sessions")
    anna.reads("Your sessions have ended on every device.")
    assert not elsewhere.is_signed_in()
    anna.use_passkey()
    anna.reads("This passkey was not accepted")


def test_an_answer_is_good_once_in_its_own_browser_and_unchanged(site: VotingSite, browser: Browser) -> None:
    hugo, held = Owner(browser, site, "hugo"), list[str]()

    def hold(route: Route) -> None:
        held.append(parse_qs(route.request.post_data)["credential"][0])
        route.fulfill(body="<h1>Held</h1>", content_type="text/html")

    def answered() -> str:
        hugo.use_passkey()
        expect(hugo.page.locator("h1")).to_have_text("Held")
        return held[-1]

    def accepted(credential: str) -> bool:
        sender = Stranger(site)
        sender.http.cookies.update({one["name"]: one["value"] for one in hugo.page.context.cookies()})
        return (
            sender.http.post(
                "/sign-in/passkey/",
                data={"credential": credential, "csrfmiddlewaretoken": sender.http.cookies["csrftoken"]},
                follow_redirects=False,
            ).headers["Location"]
            == "/sign-in/openid/number/"
        )

    hugo.page.route("**/sign-in/passkey/", hold)
    first, thief = answered(), Stranger(site)
    thief.post("/sign-in/passkey/options/")
    assert "was not accepted" in thief.post("/sign-in/passkey/", credential=first).text
    altered = json.loads(answered())
    altered["response"]["signature"] = json.loads(first)["response"]["signature"]
    assert not accepted(json.dumps(altered))
    for nonsense in ("", "[]", '{"id": 1}', "[" * 5000):
        answered()
        assert not accepted(nonsense)
    assert accepted(answered())
    assert not accepted(held[-1])


def test_a_device_that_is_not_unlocked_or_is_a_copy_signs_nobody_in(
    site: VotingSite, browser: Browser
) -> None:
    lina = Owner(browser, site, "lina")
    (copy,) = lina.device("getCredentials")["credentials"]
    lina.device("setResponseOverrideBits", isBadUV=True)
    lina.use_passkey()
    lina.reads("This passkey was not accepted")
    lina.device("setResponseOverrideBits")
    lina.use_passkey()
    lina.heading("One last step")
    lina.device("clearCredentials")
    lina.device("addCredential", credential=copy)
    lina.use_passkey()
    lina.reads("This passkey was not accepted")
