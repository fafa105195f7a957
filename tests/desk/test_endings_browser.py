# SPDX-License-Identifier: GPL-3.0-or-later
"""Real elections that go wrong, each brought in Chromium to an end that voters can read.

Keys have 2048 bits. The trustees' key is dealt, and its seal signed, in Python; other tests hold that meeting in browsers.
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from desk.test_after_restore import backed_up
from evote import BallotBox, Choice, Office, encrypt_ballot
from support.accessibility import axe, axe_faults  # noqa: F401 - a fixture
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.hosted import CODE
from support.hosted_browser import CLOSES, OPENS, BrowserSite, browser_site
from support.hosted_desk import HOUR, Bureau, mails_to
from support.hosted_preparation import TRUSTEES, VOTERS, download_archive, download_minutes, wait_for_stage
from support.waiting import DEADLINE, wait_until

# ruff: noqa: F811

pytestmark = pytest.mark.e2e


def examine(page: Page, axe: Path, name: str) -> None:
    """Run axe-core at two widths; keep pictures if EVOTE_PICTURES names a folder."""
    for width in (390, 1440):
        page.set_viewport_size({"width": width, "height": 900})
        if folder := os.environ.get("EVOTE_PICTURES"):
            page.screenshot(path=f"{folder}/desk-{name}-{width}.png", full_page=True)
        assert axe_faults(page, axe) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= width


@pytest.fixture
def site(
    browser: Browser, tmp_path: Path, caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> Iterator[BrowserSite]:
    def allow_early_closing(organiser: object, page: str) -> None:
        if page == "hours":
            organiser.page.locator("[name=early_closing]").check()

    monkeypatch.setattr("voting_site.desk.election_templates.DEFAULT_PARAMETERS", "evote-2048")
    with browser_site(browser, tmp_path, "fr", allow_early_closing) as running:
        yield running
        assert running.organiser.broken == []
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]


@pytest.fixture
def voter(browser: Browser) -> Iterator[Page]:
    with browser.new_context(locale="fr") as context:
        yield context.new_page()


def return_at(site: BrowserSite, moment: int, stage: str) -> str:
    """Let time pass and sign in again; return the vote's address."""
    site.pass_time(moment)
    site.sign_in()
    wait_for_stage(site.organiser.page, stage)
    assert Office(site.election).election.manifest.mode == "REAL"
    return site.address + site.organiser.page.locator("#address").get_attribute("href")


def cast_ballot(site: BrowserSite, answer: str = "oui") -> str:
    """Cast one ballot, and return its reference."""
    with BallotBox.open(site.election) as box:
        [contest] = box.public.manifest.contests
        choice = Choice.from_text(f"comptes={answer} comite=ada-roy", contest)
        return str(
            box.cast(
                "1001", encrypt_ballot(box.public, box.slot("1001", contest.id), choice).to_bytes()
            ).reference
        )


def wait_for_mail(address: str, words: str) -> None:
    wait_until(lambda: any(words in body for body in mails_to(address)))


@pytest.mark.exhaustive
def test_restored_vote_is_continued_from_the_overview(site: BrowserSite, axe: Path, tmp_path: Path) -> None:
    page = site.organiser.page
    site.prepare(real=True).general_meeting(with_trustees=False)
    wait_for_stage(page, "scheduled")
    return_at(site, OPENS + HOUR, "voting")
    cast_ballot(site)
    assert backed_up(site.election, tmp_path)() == "halted"
    page.reload()
    examine(page, axe, "halted")
    site.organiser.press(page.get_by_role("button", name="Poursuivre le vote"))
    expect(page.locator("#heading")).to_contain_text("Vote ouvert")


@pytest.mark.exhaustive
def test_silent_trustees_and_lost_codes_end_in_abandonment_or_a_result(
    site: BrowserSite, voter: Page, axe: Path
) -> None:
    organiser, page = site.organiser, site.organiser.page
    site.prepare(real=True).general_meeting(with_trustees=True)

    # Claire never answers, and the opening time passes.
    site.pass_time(OPENS + 60)
    site.sign_in()
    examine(page, axe, "late")
    organiser.press(page.locator("a[href*='/replace/']").last)
    examine(page, axe, "replace")
    page.fill("#name", "Zoé Martin")
    page.fill("#email", "zoe@home.example")
    organiser.press(page.locator("main button"))
    organiser.press(page.locator("#alerts [action$='/hours/'] button"))
    examine(page, axe, "hours")
    page.fill("#opens_hour", "10:00")
    for _page in ("hours", "review"):
        organiser.press(page.locator("main form button.button:not(.second):visible").last)
    bureau = Bureau(site.election, site.folder / "bureau")
    bureau.deal_on_laptop(own_copy=True)
    trustees = [person.id for person in bureau.exchange.status().participants]
    bureau.sign_all(*trustees)
    address = return_at(site, OPENS + 2 * HOUR, "voting")
    cast_ballot(site)

    # Too many codes are lost.
    return_at(site, CLOSES + HOUR, "closing")
    page.click("#lost-codes summary")
    page.click("#lost-codes a")
    page.fill("#abandon-reason", "Deux codes sont perdus.")
    examine(page, axe, "abandon")
    organiser.press(page.locator("#change-abandon button"))
    voter.goto(address)
    expect(voter.locator("main")).to_contain_text("Deux codes sont perdus.")
    examine(voter, axe, "voter-abandoned")
    wait_for_mail(VOTERS["1001"], "Deux codes sont perdus.")

    # One is found after all, but Zoé never answers again.
    anne, paul = (
        BrowserTrustee(ChromiumTab(voter.context.new_page()), code=CODE, now=time.time()) for _ in range(2)
    )
    for person, trustee in zip((anne, paul), trustees, strict=False):
        person.link = f"{site.address}/trustee/{site.election.name}/#{bureau.exchange.issue_token(trustee)}"
        person.save_own_copy(site.folder / trustee)
        person.open()
    anne.unlock()
    paul.unlock()
    of_anne, of_paul = anne.fingerprint(), paul.fingerprint()
    anne.compare([of_paul, None])
    paul.compare([of_anne, None])
    for step in (BrowserTrustee.decrypt, BrowserTrustee.sign_minutes):
        step(anne)
        step(paul)
    wait_for_mail("zoe@home.example", "procès-verbal")
    expect(page.locator("#publish summary")).to_have_text(
        "Publier sans attendre Zoé Martin", timeout=DEADLINE * 1000
    )
    page.reload()
    page.click("#publish summary")
    examine(page, axe, "publish")
    organiser.press(page.locator("#publish button"))
    assert download_minutes(page)
    wait_for_mail(TRUSTEES["Anne Marchal"], "sont publiés")
    voter.goto(f"{address}results/")
    expect(voter.locator("main")).to_contain_text("Ada Roy")

    return_at(site, CLOSES + 20 * 24 * HOUR, "ended")
    organiser.press(page.locator("#close-file a[href$='/close/']"))
    download_archive(page)
    page.check("#confirm")
    organiser.press(page.locator("[value=close]"))
    expect(page.locator("main")).to_contain_text("Zoé Martin")
    examine(page, axe, "closed-file")


@pytest.mark.exhaustive
def test_cancelled_vote_is_held_again_and_closed_early_with_no_ballot(
    site: BrowserSite, voter: Page, axe: Path
) -> None:
    organiser, page = site.organiser, site.organiser.page
    site.prepare(real=True).general_meeting()
    wait_for_stage(page, "scheduled")
    address = return_at(site, OPENS + HOUR, "voting")
    reference = cast_ballot(site)
    page.click("#change-close summary")
    page.click("#more-summary")
    page.click("#change-cancel summary")
    page.fill("#cancel-reason", "Un candidat a été oublié.")
    examine(page, axe, "cancel")
    organiser.press(page.locator("#change-cancel button"))
    examine(page, axe, "cancelled")
    voter.goto(f"{address}proof/#{reference}")
    expect(voter.locator("#verdict")).to_contain_text("Vote annulé", timeout=DEADLINE * 1000)
    examine(voter, axe, "voter-cancelled")

    organiser.press(page.locator("#next a.button"))
    today = time.strftime("%Y-%m-%d", time.gmtime())
    for field, value in {
        "opens_day": today,
        "opens_hour": "12:00",
        "closes_day": today,
        "closes_hour": "20:00",
    }.items():
        page.fill(f"#{field}", value)
    organiser.press(page.locator("main form button.button"))
    organiser.press(page.locator("main form button.button:not(.second):visible").last)
    wait_for_stage(page, "scheduled")
    address = return_at(site, OPENS + 4 * HOUR, "voting")
    loads = []
    page.on("load", lambda loaded: loads.append(loaded.url))
    page.click("#change-close summary")
    page.click("#change-close button")
    assert download_minutes(page)
    assert loads == []
    voter.goto(f"{address}results/")
    expect(voter.locator("a[href$='minutes-fr.pdf']")).to_be_visible()
    examine(voter, axe, "voter-nobody")
