# SPDX-License-Identifier: GPL-3.0-or-later
"""The screens that the site and `Elections` share, and those that only `Elections` has.

Each must pass axe-core, and fit a phone and a large screen. With EVOTE_PICTURES set, that folder gets screenshots.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from tests.site.test_languages_in_a_browser import faults_of

from evote import KeyPolicy
from evote.web import Look
from support import site_tour
from support.embedded_site import EmbeddedSite, on_both_hosts
from support.hosted import hosted_draft
from support.local_site import LocalSite
from support.site_browser import LARGE, PHONE, Person
from support.site_stages import NOW, open_vote

pytestmark = pytest.mark.e2e

LANGUAGES = ("fr", "en", "de", "es", "it", "nl", "pt")
DEVICE = LARGE | {"bypass_csp": True, "reduced_motion": "reduce"}
LOOK = Look(
    background="#f3e9d8",
    text="#2b2118",
    header="#1c2b24",
    font="serif",
    font_file="/font.woff2",
    header_links=[({"en": "News", "de": "Aktuelles"}, "/news/"), ("Forum", "/forum/")],
    footer_links=[({"en": "Privacy", "de": "Datenschutz"}, "/privacy/")],
)


def shared_screens(anna: Person) -> Iterator[str]:
    """Follow a vote from before its opening to its results; yield the name of each screen while it is shown."""
    site = anna.site
    anna.sign_in()
    expect(anna.page.locator("html")).to_have_attribute("lang", anna.language)
    yield "before"
    anna.click("Read the lists")
    anna.reads("The lists are in the order of the ballot.")
    yield "candidates"
    site.clock.move_to(NOW)
    open_vote(site.folder)
    anna.sign_in()
    yield "open"
    anna.open_ballot("cspm-1")
    anna.reads("Choose one list, or vote blank.")
    yield "choice"
    anna.choose("olivier")
    anna.reads("Confirm my vote")
    yield "recap"
    anna.click("Audit")
    anna.heading("You have not voted yet")
    yield "audit"
    anna.click("Back to my vote")
    reference = anna.confirm()
    yield "receipt"
    anna.copy_reference()
    anna.reads("Copied")
    yield "receipt-unfolded"
    anna.click("Go to the next ballot")
    anna.choose("blank")
    anna.confirm()
    yield "last-receipt"
    anna.visit("/scrutins/")
    anna.heading("You have finished voting.")
    yield "voted"
    anna.visit("/proof/")
    site_tour.check(anna, reference, "Your ballot was found")
    yield "check"
    site.count()
    anna.visit("/scrutins/")
    anna.reads("See the results")
    yield "counted"
    anna.click("See the results")
    anna.heading("Minutes and downloads")
    yield "results"
    anna.visit("/nowhere/")
    anna.heading("This page does not exist")
    yield "not-found"


@pytest.mark.parametrize(
    ("serve_site", "language", "every", "settings"),
    [
        ("embedded", "de", 3, {"LOOK": LOOK, "ACCENT": "#8a2b1e"}),
        pytest.param("embedded", "en", 1, {}, marks=pytest.mark.exhaustive),
        pytest.param("site", "de", 3, {}, marks=pytest.mark.exhaustive),
    ],
    indirect=["serve_site"],
)
def test_shared_screens_are_accessible(
    serve_site: Callable[..., LocalSite],
    browser: Browser,
    axe: Path,
    language: str,
    every: int,
    settings: dict,
) -> None:
    """Every screen must fit, and obey the host's `default-src 'self'`; axe-core examines every n-th."""
    site = serve_site("sealed", VOTER_LANGUAGES=",".join(LANGUAGES[2:]), **settings)
    context = browser.new_context(**DEVICE | {"locale": language, "bypass_csp": False})
    anna = site.person(context, "anna", language)
    host, faults = "embedded" if site.is_embedded else "site", []
    anna.page.on("console", lambda said: "Content Security Policy" in said.text and faults.append(said.text))
    for place, name in enumerate(shared_screens(anna)):
        faults.extend(faults_of(anna.page, None if place % every else axe, f"{host}-{language}-{name}"))
        if settings:
            expect(anna.page.locator(".masthead")).to_have_css("background-color", "rgb(28, 43, 36)")
            loaded = anna.run("return [...document.fonts].filter((one) => one.status != 'unloaded').length")
            assert loaded == (0 if re.search("/ballot/|/proof/", anna.page.url) else 1), name
    assert faults == []


@pytest.mark.exhaustive
@on_both_hosts
@pytest.mark.parametrize("language", LANGUAGES)
def test_voter_votes_in_the_language_of_the_browser(
    serve_site: Callable[..., LocalSite], browser: Browser, language: str
) -> None:
    site = serve_site(VOTER_LANGUAGES=",".join(LANGUAGES[2:]))
    lina = site.person(browser.new_context(**PHONE | {"locale": language}), "lina", language)
    lina.sign_in()
    for step in (lambda: lina.click("Vote"), lambda: lina.choose("blank"), lina.confirm):
        step()
        expect(lina.page.locator("#choice:visible, .confirm:visible, #receipt:visible")).to_have_count(1)
        assert faults_of(lina.page, None, f"vote-{language}", [390]) == []
    expect(lina.page.locator("html")).to_have_attribute("lang", language)


@pytest.mark.exhaustive
@pytest.mark.parametrize("serve_site", ["embedded"], indirect=True)
def test_own_screens_of_elections_are_accessible_with_a_long_title(
    serve_site: Callable[..., EmbeddedSite], browser: Browser, axe: Path, caplog: pytest.LogCaptureFixture
) -> None:
    site = serve_site(VOTER_LANGUAGES=",".join(LANGUAGES[2:]), ACCENT="#b0213a")
    member, faults = site.person(browser.new_context(**DEVICE), "anna", "en"), []

    def look(name: str, text: str) -> None:
        member.page.goto(f"{site.url}/votes/long/")
        member.reads(text)
        faults.extend(faults_of(member.page, axe, f"embedded-{name}"))
        member.page.set_viewport_size({"width": 390, "height": 844})
        assert member.run("return document.querySelector('.masthead').offsetHeight") < 100

    title = (
        "Election of the members of the board of directors and of the auditors of the Riverside Rowing Club"
    )
    draft = hosted_draft(KeyPolicy.server_held("The club"))
    site.clock.move_to(draft.timetable.opens - 86_400)
    vote = site.votes.create("long", draft.replace(title=title, event=title))
    vote.office.import_roll({"voter_id": str(1001 + n), "name": f"Member {n}"} for n in range(4))
    member.sign_in()
    look("being-prepared", "This vote is being prepared.")
    vote.submit()
    site.votes.tick()
    site.clock.move_to(draft.timetable.opens)
    site.votes.tick()
    look("long-title", "Voting is open until")
    expect(member.page.locator("main").get_by_text(title).first).to_be_visible()
    member.open_menu()
    member.follow(".languages summary")
    faults += faults_of(member.page, axe, "embedded-menu", [390])
    member.sign_in("stranger")
    look("not-on-the-roll", "You are not on the roll")
    site.votes._votes.sealed_votes.close("long")
    (vote.office.folder / "private" / "register.db").write_bytes(b"damaged" * 1000)
    look("unavailable", "This vote cannot be shown at the moment")
    assert "The vote long cannot be served" in caplog.text
    caplog.get_records("call").clear()
    assert faults == []
