# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters' pages and the checker in German, whose words are the longest, on a phone and on a large screen."""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from itertools import chain
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect
from tests.cli.conftest import succeed

from support import site_tour
from support.accessibility import axe_faults
from support.checker_phone import static_host
from support.hosted_browser import CLOSES, OPENS, browser_site
from support.hosted_desk import HOUR, Bureau, mails_to
from support.hosted_preparation import VOTERS, wait_for_stage
from support.site_browser import LARGE, Person
from support.waiting import wait_until

pytestmark = pytest.mark.e2e

GERMAN = LARGE | {"locale": "de-DE", "bypass_csp": True, "reduced_motion": "reduce"}
BROKEN_WORDS = r"""() => {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT), range = new Range(), broken = [];
  for (let node; (node = walker.nextNode()); ) {
    if (!node.parentElement.checkVisibility() || node.parentElement.closest(".unseen, .skip, .reference, code")) continue;
    for (const word of node.data.matchAll(/(?<!\S)\p{L}{5,}(?!\w)/gu)) {
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      if (new Set([...range.getClientRects()].map((box) => box.top)).size > 1) broken.push(word[0]);
    }
  }
  return broken;
}"""


def faults_of(page: Page, axe: Path | None, name: str, widths: Sequence[int] = (390, 1440)) -> list[object]:
    """Return what axe-core finds, overflows or breaks within a word; keep pictures if EVOTE_PICTURES names a folder."""
    page.wait_for_load_state()
    faults = []
    for width in widths:
        page.set_viewport_size({"width": width, "height": 900})
        if folder := os.environ.get("EVOTE_PICTURES"):
            page.screenshot(path=f"{folder}/languages-{name}-{width}.png", full_page=True)
        found = [*(axe_faults(page, axe) if axe else ()), *page.evaluate(BROKEN_WORDS)]
        found += ["too wide"] * (page.evaluate("document.documentElement.scrollWidth") > width)
        faults += [(name, width, fault) for fault in found]
    return faults


@pytest.mark.exhaustive
@pytest.mark.parametrize("every", [9, 1])
def test_voter_votes_in_german(browser: Browser, axe: Path, serve_site, every: int) -> None:
    """Every page must fit; axe-core examines every n-th."""
    site = serve_site(VOTER_LANGUAGES="de,es,it,nl,pt")
    voter, references = Person(browser.new_context(**GERMAN), site, "anna", "de"), []

    def signing_in():
        voter.visit("/sign-in/")
        yield "sign-in"
        voter.write("Sign-in code", voter.ask_for_code())
        yield "code"
        voter.click("Sign in")
        voter.list_ballots()
        yield "ballots"

    def counted():
        site.count()
        yield from site_tour.after_the_count(voter, references[0])

    faults = []
    tour = chain(site_tour.public_pages(voter), signing_in(), site_tour.voting(voter, references), counted())
    for place, name in enumerate(tour):
        faults += faults_of(voter.page, None if place % every else axe, name)
    told = "return import('/static/site/time.js').then((time) => time.written(new Date(arguments[0])))"
    assert voter.run(told, "2026-06-01T15:00Z").startswith(
        "Montag, 1.\u00a0Juni 2026 um 17:00 (Ortszeit Paris"
    )
    voter.follow(".languages summary")
    faults += faults_of(voter.page, axe, "switch", [1440])
    voter.page.set_viewport_size({"width": 390, "height": 900})
    voter.open_menu()
    faults += faults_of(voter.page, axe, "switch", [390])
    voter.follow("a[hreflang=nl]")
    expect(voter.page.locator("h1")).to_have_text("Stembiljet controleren")
    assert faults == []


def test_checker_speaks_the_offered_languages(browser: Browser, axe: Path, site, tmp_path: Path) -> None:
    succeed("checker", site.election, "--out", tmp_path / "checker", "--offer", "de", "--offer", "nl")
    with static_host(tmp_path / "checker") as address, browser.new_context(**GERMAN) as context:
        (page := context.new_page()).goto(address)
        expect(page.locator("h1")).to_have_text("Kontrollieren Sie Ihren Stimmzettel")
        assert faults_of(page, axe, "checker") == []
        page.get_by_label("Sprache").select_option(label="Nederlands")
        expect(page.locator("h1")).to_have_text("Test uw stembiljet")


@pytest.mark.exhaustive
@pytest.mark.parametrize("ending", ["cancel", "abandon"])
def test_link_and_ending_in_german(
    browser: Browser, axe: Path, tmp_path: Path, caplog: pytest.LogCaptureFixture, ending: str
) -> None:
    def choose(organiser, name: str) -> None:
        page = organiser.page
        if name == "bureau":
            page.check("[name=sign_in][value=link]")
        if name == "review":
            organiser.press(page.locator("a[href$='/invitation/']"))
            page.click("main summary")
            page.select_option("#invitation_language", "de")
            if ending == "cancel":
                assert faults_of(page, axe, "invitation") == []
            organiser.press(page.locator("main form .button").first)

    with browser_site(browser, tmp_path, "fr", choose) as site, browser.new_context(**GERMAN) as context:
        desk, voter = site.organiser.page, Person(context, None, "anna", "de")
        site.prepare(real=True).general_meeting(with_trustees=ending == "abandon")
        if ending == "abandon":
            (bureau := Bureau(site.election, site.folder / "bureau")).deal_on_laptop()
            bureau.sign_all(*(person.id for person in bureau.exchange.status().participants))
        invitation = wait_until(lambda: mails_to(VOTERS["1001"]))[0]
        link = site.address + re.search(r"Ihr persönlicher Link: https://[^/]+(\S+)", invitation)[1]
        site.pass_time(OPENS + HOUR)
        site.sign_in()
        wait_for_stage(desk, "voting")
        faults = []
        if ending == "cancel":
            voter.page.goto(link.replace("#", "?lang=de#"))  # as with a language on the roll
            faults += faults_of(voter.page, axe, "link")
            voter.click("Continue to the vote")
            voter.page.get_by_role("radio", name="Oui Ja").check()
            faults += faults_of(voter.page, axe, "questions")
            desk.click("#more-summary")
        else:
            site.pass_time(CLOSES + HOUR)
            site.sign_in()
            wait_for_stage(desk, "closing")
        desk.click(f"#change-{ending} summary")
        desk.fill(f"#{ending}-reason", "Ein Fehler ist aufgetreten.")
        site.organiser.press(desk.locator(f"#change-{ending} button"))
        wait_until(lambda: "Es gibt kein Ergebnis" in "".join(mails_to(VOTERS["1001"])))
        voter.page.goto(link.partition("sign-in/")[0])
        expect(voter.page.locator("main")).to_contain_text("Es gibt kein Ergebnis")
        assert faults + faults_of(voter.page, axe, ending) == []
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]
