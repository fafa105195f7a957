# SPDX-License-Identifier: GPL-3.0-or-later
"""What the sign-in and receipt pages keep for a voter, and what they leave in the browser."""

from __future__ import annotations

import pytest
from playwright.sync_api import Browser, expect

from support.local_site import LocalSite
from support.site_browser import PHONE, Person
from support.tabs import CHOICES, CONTEST


@pytest.mark.e2e
def test_receipt_survives_slow_request_and_language_switch_until_sign_out(
    served: LocalSite, browser: Browser
) -> None:
    anna = Person(browser.new_context(**PHONE), served, "anna", "fr")
    anna.sign_in()
    anna.visit(f"/scrutins/{served.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    expect(anna.page.locator(".confirm")).to_be_visible()
    assert anna.text(".as:visible").split()[:4] == ["Électeur", ":", "Anna", "Lemaire,"]

    held = []
    anna.page.route("**/v1/ballot", lambda route: held.append(route), times=1)  # noqa: PLW0108 - no builtin
    anna.click("Confirm my vote")
    anna.wait_for(lambda: held)
    anna.heading("Your ballot is on its way")
    held[0].continue_()
    reference = anna.reference()

    anna.open_menu()
    with anna.page.expect_navigation():
        anna.follow("a[hreflang]")
    anna.language = "en"
    expect(anna.page.locator("#receipt .reference")).to_have_text(reference)
    assert anna.text("#receipt h1") == "Your vote is recorded"

    anna.click("Sign out")
    assert anna.page.locator(".unsaved").is_visible()
    assert anna.page.locator("#menu").is_hidden()
    anna.open_menu()
    anna.click("Sign out without saving")
    anna.heading("You are signed out")

    anna.visit("/proof/")
    anna.write("Tracking code or ballot reference", reference)
    anna.follow("#check button:enabled")
    expect(anna.page.locator("[data-fact=title]")).to_be_visible()
    expect(anna.page.locator("[data-fact=section] dd")).to_have_text("France entière")


@pytest.mark.e2e
def test_asking_for_another_sign_in_code_shows_what_was_typed_and_leaves_it_in_no_storage(
    served: LocalSite, browser: Browser
) -> None:
    anna = Person(browser.new_context(**PHONE), served, "anna", "en")
    anna.visit("/sign-in/?lang=en")
    anna.write("Voter ID", "ANNA7K2M")
    anna.write("Ordre registration number", "12354")
    anna.click("Send me a sign-in code")
    anna.write("Sign-in code", "00000000")
    anna.click("Sign in")
    anna.reads("This sign-in code is wrong")
    anna.page.wait_for_load_state()
    assert anna.run("return sessionStorage.length") == 0
    anna.click("Ask for another sign-in code")
    expect(anna.field("Voter ID")).to_have_value("ANNA7K2M")
    expect(anna.field("Ordre registration number")).to_have_value("12354")
    anna.page.reload()
    expect(anna.field("Voter ID")).to_have_value("")


@pytest.mark.e2e
@pytest.mark.parametrize("has_news", [False, True])
def test_correcting_what_was_typed_shows_it(served: LocalSite, browser: Browser, has_news: bool) -> None:
    with browser.new_context(**PHONE) as context:
        anna = Person(context, served, "anna", "en")
        anna.visit("/sign-in/?lang=en")
        anna.write("Voter ID", "ANNA7K2M")
        anna.write("Ordre registration number", "12354")
        anna.click("Send me a sign-in code")
        anna.heading("Enter your sign-in code")
        anna.page.wait_for_load_state()
        if has_news:  # the page replaces a text that is outdated, and the link in it
            anna.run("document.querySelector('#news').append('Outdated')")
            expect(anna.page.locator("#news")).not_to_contain_text("Outdated")
        anna.click("Correct what I typed")
        expect(anna.field("Voter ID")).to_have_value("ANNA7K2M")
        expect(anna.field("Ordre registration number")).to_have_value("12354")
