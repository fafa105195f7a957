# SPDX-License-Identifier: GPL-3.0-or-later
"""Accessibility of every page: screen readers, keyboard, large text, phones and slow networks."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import cycle, product
from pathlib import Path

import httpx
import pytest
from playwright.sync_api import Browser, Locator, expect

from support import site_tour
from support.accessibility import axe_faults
from support.desk_election import hold_election
from support.local_site import LocalSite
from support.outbox import refusing, send_due
from support.site_browser import LARGE, PHONE, SPILLING, Person
from support.web_api import serve
from voting_site.demo import VOTERS
from voting_site.demo.openid_provider import Provider

pytestmark = pytest.mark.e2e

DEVICES = {"phone": PHONE, "large": LARGE}
ALWAYS = ("fr", "phone", "3")


@pytest.fixture
def served(serve_site: Callable[..., LocalSite], tmp_path: Path) -> Iterator[LocalSite]:
    """A site that also offers the demonstration's identity provider."""
    (tmp_path / "people.csv").write_text(VOTERS, encoding="utf-8")
    provider = Provider("", tmp_path / "people.csv")
    with serve(provider.application()) as provider.issuer:
        yield serve_site(OPENID=provider.issuer, OPENID_SECRET="of this test")


def barriers(person: Person, axe: Path) -> list[tuple[str, object]]:
    """Return which of all axe-core's rules the page breaks, and what does not fit the screen."""
    person.page.wait_for_load_state()
    faults = axe_faults(person.page, axe)
    screen = person.page.viewport_size
    spilling = person.run(SPILLING, screen["width"])
    header = person.run("return document.querySelector('header').offsetHeight")
    faults += [("too wide", spilling)] if spilling else []
    return faults + (
        [("header", header)] if screen == PHONE["viewport"] and header > 0.12 * screen["height"] else []
    )


@pytest.mark.parametrize(
    ("language", "device", "size", "every"),
    [
        (*ALWAYS, 6),
        *(
            pytest.param(*one, 1, marks=pytest.mark.exhaustive)
            for one in product(("fr", "en"), DEVICES, "123")
        ),
    ],
)
def test_voting_site_pages_pass_accessibility_checks(
    browser: Browser, axe: Path, served: LocalSite, language: str, device: str, size: str, every: int
) -> None:
    """All pages are visited, and every n-th is examined."""
    turns = cycle(range(every))

    def examine(person: Person) -> list[tuple[str, object]]:
        person.page.wait_for_load_state()
        return [] if next(turns) else barriers(person, axe)

    def somebody() -> Person:
        context = browser.new_context(**DEVICES[device], bypass_csp=True, reduced_motion="reduce")
        person = Person(context, served, "anna", language)
        person.visit(f"/?lang={language}&text={size}")
        expect(person.page.locator("html")).to_have_attribute("data-text", size)
        return person

    references: list[str] = []
    voter, officer = somebody(), somebody()
    found = {page: examine(voter) for page in site_tour.the_guide(voter, references)}
    found |= {page: examine(officer) for page in site_tour.the_office(officer)}
    served.count()
    found |= {page: examine(voter) for page in site_tour.after_the_count(voter, references[0])}
    voter.open_menu()
    found["menu"] = barriers(voter, axe)
    assert len(found) == 41
    assert {page: faults for page, faults in found.items() if faults} == {}
    voter.run("document.querySelector('main h2').outerHTML = '<img src=data:,>'")
    assert "image-alt" in dict(barriers(voter, axe))


@pytest.mark.parametrize("every", [6, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_home_page_before_opening_passes_accessibility_checks(
    browser: Browser, axe: Path, serve_site: Callable[..., LocalSite], every: int
) -> None:
    long_name = "Direction générale des établissements publics et de leurs personnels médicaux"
    site = serve_site("sealed", ORGANISER=long_name, ACCENT="#b0213a")
    for device in DEVICES.values():
        person = Person(browser.new_context(**device, bypass_csp=True), site, "anna", "fr")
        for language, size in list(product(("fr", "en"), "321"))[::every]:
            person.visit(f"/?lang={language}&text={size}")
            assert barriers(person, axe) == []


def test_pages_of_voters_and_mailings_pass_accessibility_checks(
    browser: Browser, axe: Path, served: LocalSite
) -> None:
    from django.contrib.auth.models import User

    from voting_site.mailings import control

    with refusing("hugo@example.org"):
        control.change_invitation(stage="scheduled")
        send_due()
    for number, device in enumerate(DEVICES.values()):
        person = Person(browser.new_context(**device, bypass_csp=True), served, "anna", "fr")
        person.visit("/?lang=fr")
        list(site_tour.entering_the_office(person, f"officer{number}", "help-desk"))
        person.heading("Look up a tracking code")
        User.objects.filter(username=f"officer{number}").update(is_superuser=True)
        for path in (
            "help-desk/identifiers/",
            "help-desk/identifiers/?account=2",
            "bureau/messages/",
            "bureau/messages/reminder/",
        ):
            person.visit(f"/{path}")
            assert (path, barriers(person, axe)) == (path, [])


@pytest.mark.exhaustive
def test_desk_pages_pass_accessibility_checks(browser: Browser, axe: Path, tmp_path: Path) -> None:
    found: dict[str, list[tuple[str, object]]] = {}

    def examine(person: Person, page: str) -> None:
        found.setdefault(page, []).extend(barriers(person, axe))

    hold_election(browser, tmp_path, "works-council", real=False, language="fr", seen=examine)
    assert len(found) > 15
    assert {page: faults for page, faults in found.items() if faults} == {}


def test_voter_can_vote_with_keyboard_only(served: LocalSite, browser: Browser) -> None:
    lina = Person(browser.new_context(**LARGE), served, "lina", "en")
    keys = lina.page.keyboard

    def go_to(place: Locator) -> None:
        expect(place).to_be_visible()
        for _ in range(60):
            keys.press("Tab")
            if place.evaluate("one => one === document.activeElement"):
                return
        raise AssertionError("the keyboard does not get there")

    lina.visit("/sign-in/")
    go_to(lina.field("Voter ID"))
    keys.type(lina.identity["identifier"])
    go_to(lina.field("Ordre registration number"))
    keys.type(lina.identity["number"])
    before = served.now()
    keys.press("Enter")
    lina.heading("Enter your sign-in code")
    expect(lina.field("Sign-in code")).to_be_focused()
    keys.type(lina.code_sent(before))
    keys.press("Enter")
    lina.reads("Choose one list, or vote blank.")
    go_to(lina.page.get_by_role("radio").first)
    keys.press("ArrowDown")
    go_to(lina.find("Continue"))
    keys.press("Enter")
    expect(lina.page.locator(".chosen strong")).to_have_text("Cèdre – Saule")
    go_to(lina.find("Confirm my vote"))
    expect(lina.find("Confirm my vote")).to_be_enabled()
    keys.press("Enter")
    lina.heading("You have voted!")
    expect(lina.page.locator("#receipt h1")).to_be_focused()
    go_to(lina.find("Save my receipt"))
    go_to(lina.page.locator("#receipt .evidence > summary"))
    keys.press("Enter")
    go_to(lina.find("Copy the reference"))
    keys.press("Enter")
    lina.reads("Copied")
    go_to(lina.page.locator("#sign-out"))
    keys.press("Enter")
    lina.heading("You are signed out")


@pytest.mark.parametrize(("name", "language"), [("hugo", "fr"), ("paul", "en")])
def test_receipt_shows_tracking_code_and_buttons_on_phone_without_scrolling(
    served: LocalSite, browser: Browser, name: str, language: str
) -> None:
    """The screen is what a phone of 844 pixels leaves between the browser's bars."""
    voter = Person(
        browser.new_context(**PHONE | {"viewport": {"width": 390, "height": 664}}), served, name, language
    )
    voter.visit(f"/?lang={language}")
    voter.sign_in()
    voter.click("Vote")
    voter.click("Continue")
    voter.reads("First choose a list")
    voter.choose("olivier")
    voter.page.go_back()
    voter.choose("blank")
    voter.find("Confirm my vote").dispatch_event("click", {"detail": 2})  # the second half of a double tap
    expect(voter.find("Change my choice")).to_be_enabled()
    voter.confirm()
    for seen in (
        voter.page.locator(".code"),
        voter.find("Save my receipt"),
        voter.find("Go to the next ballot"),
    ):
        expect(seen).to_be_in_viewport(ratio=1)
    assert voter.page.locator("#receipt :is(a, button, summary):visible").count() == 3
    expect(voter.page.locator("#receipt .button:not(.second):visible")).to_have_text(
        voter.word("Save my receipt")
    )
    voter.click("Go to the next ballot")
    voter.reads("You have not saved your receipt")
    voter.click("Continue without saving")
    voter.reads("Choose one list, or vote blank.")


def test_first_page_load_is_under_80_kb(served: LocalSite, browser: Browser) -> None:
    """Counted as sent, with headers, font and emblem; the pages that load the encryption client are apart."""
    for path in ("/", "/sign-in/", "/lists/", "/program/", "/personal-data/"):
        person = Person(browser.new_context(**PHONE), served, "anna", "fr")
        person.page.goto(served.url + path, wait_until="networkidle")
        sizes = [request.sizes() for request in person.sent]
        assert any(request.url.endswith(".woff2") for request in person.sent)
        assert sum(one["responseBodySize"] + one["responseHeadersSize"] for one in sizes) < 80_000, path


def test_csp_allows_own_inline_style_and_blocks_injected_style(served: LocalSite, browser: Browser) -> None:
    page = browser.new_page()
    page.goto(served.url)
    page.evaluate(
        "document.head.append(Object.assign(document.createElement('style'), {textContent: 'body {color: red}'}))"
    )
    expect(page.locator("body")).to_have_css("color", "rgb(23, 35, 43)")
    assert "unsafe" not in httpx.get(served.url).headers["Content-Security-Policy"]


@pytest.mark.exhaustive
def test_small_targets_are_reported_but_not_one_scrolled_under_a_bar(browser: Browser, axe: Path) -> None:
    small = '<button style="display: block; width: 10px; height: 10px; padding: 0">x</button>'
    with browser.new_page(viewport={"width": 400, "height": 400}) as page:
        page.set_content(f"""<body style="height: 900px">{small * 2}
            <button style="position: absolute; top: 340px; width: 30px; height: 30px">y</button>
            <button style="position: fixed; bottom: 0; width: 300px; height: 50px">z</button>""")
        assert dict(axe_faults(page, axe))["target-size"] == [small] * 2


def test_link_to_the_profile_wraps_as_one_text_on_a_narrow_phone(served: LocalSite, browser: Browser) -> None:
    paul = Person(
        browser.new_context(**PHONE | {"viewport": {"width": 320, "height": 640}}), served, "paul", "fr"
    )
    paul.prefer("3")
    paul.sign_in()
    paul.open_menu()
    assert paul.run("return document.querySelector('#menu .small-only').getClientRects()[0].height") < 40
    assert paul.run("return document.querySelector('#menu .small-only').getClientRects().length") == 1
