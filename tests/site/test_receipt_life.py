# SPDX-License-Identifier: GPL-3.0-or-later
"""A receipt survives its voter's reload, leaves every tab at their sign-out, and shows nothing to the next voter."""

from __future__ import annotations

from typing import Any

import pytest
from playwright.sync_api import Browser, expect

from evote.box import BallotBox
from support.embedded_site import on_both_hosts
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, Person
from support.tabs import CHOICES, CONTEST

pytestmark = pytest.mark.e2e
at_both_sizes = pytest.mark.parametrize("size", [PHONE, LARGE], ids=["390", "1440"])
STORED = "return JSON.stringify([localStorage, sessionStorage, history.state, name])"


def voted(site: LocalSite, browser: Browser, size: dict[str, Any]) -> tuple[Person, str]:
    """Return Anna at her receipt, and its reference."""
    context = browser.new_context(**size | {"locale": "en-GB"})
    context.clock.install()
    anna = site.person(context, "anna", "en")
    anna.page.on("dialog", lambda dialog: dialog.accept())
    anna.sign_in()
    anna.visit(f"/scrutins/{site.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    return anna, anna.confirm()


def reloads(person: Person, reference: str, *, is_saved: bool) -> None:
    person.page.reload()
    expect(person.page.locator("#receipt")).to_be_visible()
    assert person.reference() == reference
    assert person.run("return 'keep' in document.body.dataset") != is_saved


def has_left(person: Person, reference: str) -> None:
    person.page.wait_for_url(lambda url: CONTEST not in url)
    assert reference not in person.page.content()
    assert "evote:receipt" not in person.run(STORED)


@pytest.mark.sample("1440-site", "390-embedded")
@on_both_hosts
@at_both_sizes
def test_receipt_survives_reload_saved_or_not_and_after_the_closing(
    served: LocalSite, browser: Browser, size: dict[str, Any]
) -> None:
    anna, reference = voted(served, browser, size)
    reloads(anna, reference, is_saved=False)
    for secret in (reference, anna.text("#receipt .code"), "Lemaire", '"1001"'):
        assert secret not in anna.run(STORED)
    with anna.page.expect_download():
        anna.click("Save my receipt")
    reloads(anna, reference, is_saved=True)
    with BallotBox.open(served.election) as box:
        box.close_vote()
    reloads(anna, reference, is_saved=True)


@pytest.mark.sample("390-site", "1440-embedded")
@on_both_hosts
@at_both_sizes
def test_receipt_leaves_every_tab_and_is_shown_to_no_later_voter(
    served: LocalSite, browser: Browser, size: dict[str, Any]
) -> None:
    anna, reference = voted(served, browser, size)
    context, address = anna.page.context, anna.page.url
    second = served.person(context, "anna", "en")
    second.page.goto(address)
    assert second.reference() == reference
    anna.unfold_receipt()
    with anna.page.expect_popup() as check:
        anna.click("Check it now")
    expect(check.value.locator("[data-fact=title]")).to_be_visible()

    context.clear_cookies()  # a sign-out of which no script is told
    context.clock.fast_forward(21_000)
    for person in (anna, second):
        has_left(person, reference)
    check.value.wait_for_url("**/left/")

    paul = served.person(context, "paul", "en")
    paul.page = anna.page
    paul.sign_in()
    expect(paul.page.locator(".unreceived:visible")).to_have_count(0)
    paul.page.goto(address)
    expect(paul.page.locator("#choice")).to_be_visible()
    expect(paul.page.locator("#alert")).to_be_hidden()

    context.clear_cookies()
    anna.sign_in()
    anna.click("Get my receipt")  # she had not saved it
    assert anna.reference() == reference


@on_both_hosts
def test_tab_that_comes_to_the_front_shows_nothing_until_the_site_has_answered(
    served: LocalSite, browser: Browser
) -> None:
    anna, reference = voted(served, browser, LARGE)
    main, comes_to_front = anna.page.locator("main"), "document.dispatchEvent(new Event('visibilitychange'))"
    anna.page.context.clock.pause_at(anna.run("return Date.now()") / 1000 + 5)
    held = []
    anna.page.route("**/state", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    anna.run(comes_to_front)
    expect(main).to_have_css("opacity", "0")
    anna.wait_for(lambda: held)
    held.pop().abort()  # a lost network is no sign-out
    expect(main).to_have_css("opacity", "1")
    assert anna.reference() == reference

    anna.page.unroute("**/state")
    anna.page.context.clear_cookies()
    anna.run(comes_to_front)
    has_left(anna, reference)


@on_both_hosts
def test_abandoned_receipt_leaves_by_itself(served: LocalSite, browser: Browser) -> None:
    anna, reference = voted(served, browser, LARGE)
    anna.page.context.clock.fast_forward(621_000)
    has_left(anna, reference)


@pytest.mark.sample("390")
@at_both_sizes
def test_sign_out_in_another_tab_takes_the_receipt_and_loses_no_unsaved_one(
    served: LocalSite, browser: Browser, size: dict[str, Any]
) -> None:
    anna, reference = voted(served, browser, size)
    other = served.person(anna.page.context, "anna", "en")
    other.visit("/scrutins/")
    other.click("Sign out")
    other.heading("Your vote is recorded in:")
    has_left(anna, reference)

    paul = served.person(anna.page.context, "paul", "en")
    paul.sign_in()
    expect(other.page.locator(".recorded, .missing")).to_have_count(0)
    expect(paul.page.locator(".unreceived:visible")).to_have_count(0)
    paul.click("Sign out")
    paul.heading("You are signed out")

    anna.sign_in()
    anna.click("Get my receipt")
    assert anna.reference() == reference
    with anna.page.expect_download():
        anna.click("Save my receipt")
    anna.click("Sign out")
    anna.heading("You are signed out")
    assert anna.run("return Object.keys(localStorage)") == ["evote:active:/"]
    assert "evote:receipt" not in anna.run(STORED)


@on_both_hosts
def test_check_follows_a_change_of_language_and_no_receipt_is_offered_after_the_closing(
    served: LocalSite, browser: Browser
) -> None:
    anna, reference = voted(served, browser, LARGE)
    code = anna.text("#receipt .code")
    anna.visit("/proof/")
    anna.write("Tracking code or ballot reference", code)
    anna.follow("#check button:enabled")
    anna.reads("Without either, sign in")
    anna.write("Tracking code or ballot reference", reference)
    anna.follow("#check button:enabled")
    title = anna.text("[data-fact=title] dd")
    with anna.page.expect_navigation():
        anna.follow("a[hreflang=fr]")
    expect(anna.page.locator("[data-fact=title] dd")).to_have_text(title)
    assert reference not in anna.page.url + anna.run(STORED)

    with BallotBox.open(served.election) as box:
        box.close_vote()
    anna.visit("/proof/?lang=en")
    anna.write("Tracking code or ballot reference", code)
    anna.follow("#check button:enabled")
    expect(anna.page.locator("[data-fact=title] dd")).to_have_text(title)
    anna.visit("/scrutins/")
    anna.reads("Check my ballot")


@on_both_hosts
def test_choice_leaves_with_its_voter(served: LocalSite, browser: Browser) -> None:
    context = browser.new_context(**LARGE)
    context.clock.install()
    anna = served.person(context, "anna", "en")
    anna.sign_in()
    anna.visit(f"/scrutins/{served.place}/{CONTEST}/")
    anna.choose(CHOICES["a"])
    served.person(context, "paul", "en").sign_in()
    context.clock.fast_forward(6000)
    has_left(anna, "Lemaire")


def test_sign_out_without_a_network_ends_the_session(served: LocalSite, browser: Browser) -> None:
    anna, _reference = voted(served, browser, LARGE)
    context, api = anna.page.context, anna.run("return JSON.parse(settings.textContent).api")
    anna.click("Sign out")
    context.set_offline(True)
    with anna.page.expect_event("framenavigated"):
        anna.click("Sign out without saving")
    context.set_offline(False)
    paul = served.person(context, "paul", "en")
    paul.visit("/proof/")
    assert paul.run("return fetch(`${arguments[0]}/voter`).then(({ status }) => status)", api) == 401
    paul.visit("/scrutins/")
    assert "/sign-in/" in paul.page.url


def test_page_does_not_pile_up_questions_to_a_silent_site(served: LocalSite, browser: Browser) -> None:
    anna, _reference = voted(served, browser, LARGE)
    held = []
    anna.page.route("**/state", lambda route: held.append(route))  # noqa: PLW0108 - no builtin
    anna.wait_for(lambda: anna.page.clock.run_for(5000) or held)
    anna.page.clock.run_for(60_000)
    anna.run("return fetch('/proof/').then(() => true)")  # any further question has been noted by then
    assert len(held) == 1
    held.pop().abort()
    anna.wait_for(lambda: anna.page.clock.run_for(5000) or held)
    held.pop().abort()
