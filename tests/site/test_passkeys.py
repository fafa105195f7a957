# SPDX-License-Identifier: GPL-3.0-or-later
"""Passkeys, made and used by a software authenticator and by Chromium's virtual one; and signing out on every device."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from playwright.sync_api import Browser, expect

from support.authenticator import Authenticator
from support.local_site import LocalSite
from support.site_browser import LARGE, PEOPLE, Person
from support.site_client import Stranger, signed_in

ANNA, HUGO = PEOPLE["anna"], PEOPLE["hugo"]
AUTHENTICATOR = {
    "protocol": "ctap2",
    "transport": "internal",
    "hasResidentKey": True,
    "hasUserVerification": True,
    "isUserVerified": True,
}


def add(owner: Stranger, device: Authenticator) -> bool:
    options = owner.visit("/profile/").post("/profile/passkeys/options/").json()
    return (
        "Your passkey has been added."
        in owner.fill(credential=device.create(options)).press("Add a passkey").text
    )


def answered(user: Stranger, device: Authenticator) -> str:
    return device.get(user.visit("/sign-in/").post("/sign-in/passkey/options/").json())


def accepted(user: Stranger, credential: str) -> bool:
    user.visit("/sign-in/").fill(credential=credential).press("Use my passkey")
    assert ("This passkey was not accepted" in user.text) != (user.path == "/sign-in/openid/number/")
    return user.path == "/sign-in/openid/number/"


def works(site: LocalSite, device: Authenticator) -> bool:
    user = Stranger(site)
    return accepted(user, answered(user, device))


@pytest.fixture
def device(site: LocalSite) -> Authenticator:
    """One with a passkey of Anna's."""
    made = Authenticator(site.url)
    assert add(signed_in(site, ANNA), made)
    return made


def test_passkey_with_voter_number_signs_in_until_removed(site: LocalSite, device: Authenticator) -> None:
    assert "A passkey was added to your voting account" in site.texts_to(ANNA["phone"])[-1]
    anna = Stranger(site)
    assert accepted(anna, answered(anna, device))
    assert not anna.is_signed_in()
    assert "This number does not match" in anna.fill(number=HUGO["number"]).press("Sign in").text
    assert "Hello Anna Lemaire" in anna.fill(number=ANNA["number"]).press("Sign in").text
    signed_in(site, HUGO).post("/profile/passkeys/remove/")
    assert "You have 1 passkey." in anna.visit("/profile/").text
    assert "no longer work" in anna.press("Remove my passkeys").text
    assert not works(site, device)


@pytest.mark.e2e
def test_ending_all_sessions_revokes_passkeys_and_sign_in_codes(
    site: LocalSite, device: Authenticator
) -> None:
    here, elsewhere, hugo, waiting = (
        signed_in(site, ANNA),
        signed_in(site, ANNA),
        signed_in(site, HUGO),
        Stranger(site),
    )
    code = waiting.code_of(ANNA)
    assert (
        "Your sessions have ended on every device."
        in here.visit("/profile/").press("End all my sessions").text
    )
    assert [one.is_signed_in() for one in (here, elsewhere, hugo)] == [False, False, True]
    assert not waiting.enters(code)
    assert not works(site, device)


def test_replayed_altered_or_other_browser_passkey_assertion_is_rejected(
    site: LocalSite, device: Authenticator
) -> None:
    device.step = 0  # so that the counter refuses nothing
    anna, thief = Stranger(site), Stranger(site)
    first = answered(anna, device)
    thief.post("/sign-in/passkey/options/")
    assert not accepted(thief, first)
    altered = json.loads(answered(anna, device))
    altered["response"]["signature"] = json.loads(first)["response"]["signature"]
    assert not accepted(anna, json.dumps(altered))
    for nonsense in ("", "[]", '{"id": 1}', "[" * 5000):
        answered(anna, device)
        assert not accepted(anna, nonsense)
    assert accepted(anna, last := answered(anna, device))
    assert not accepted(anna, last)


@pytest.mark.e2e
@pytest.mark.parametrize(("seconds", "good"), [(300, True), (301, False)])
def test_passkey_challenge_expires_after_five_minutes(
    site: LocalSite, device: Authenticator, seconds: int, good: bool
) -> None:
    credential = answered(anna := Stranger(site), device)
    site.clock.shift(seconds)
    assert accepted(anna, credential) == good


def test_unverified_unknown_cloned_or_wrong_origin_passkey_is_rejected(
    site: LocalSite, device: Authenticator
) -> None:
    assert not works(site, replace(device, unlocked=False))
    assert not works(site, replace(device, origin="https://other.vote.example.org"))
    assert not works(site, Authenticator(site.url))
    copy = replace(device)
    assert works(site, device)
    assert not works(site, copy)
    assert not works(site, replace(device, uses=0, step=0))


def test_unverified_duplicate_or_eleventh_passkey_cannot_be_registered(
    site: LocalSite, device: Authenticator
) -> None:
    assert Stranger(site).post("/profile/passkeys/options/").url.path == "/sign-in/"
    hugo = signed_in(site, HUGO)
    assert not add(hugo, Authenticator(site.url, unlocked=False))
    assert not add(hugo, device)
    assert [add(hugo, Authenticator(site.url)) for _ in range(11)] == [True] * 10 + [False]


class Owner(Person):
    """A voter who has added a passkey, and signed out."""

    def __init__(self, browser: Browser, site: LocalSite, name: str) -> None:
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
        self.write("Ordre registration number", number)
        self.click("Sign in")


@pytest.mark.e2e
def test_passkey_signs_in_from_browser_until_all_sessions_are_ended(
    served: LocalSite, browser: Browser
) -> None:
    anna, elsewhere = Owner(browser, served, "anna"), Stranger(served)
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


@pytest.mark.e2e
def test_unverified_or_cloned_passkey_is_rejected_in_browser(served: LocalSite, browser: Browser) -> None:
    lina = Owner(browser, served, "lina")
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
