# SPDX-License-Identifier: GPL-3.0-or-later
"""A real election in a browser: a tie, its run-off, a second tie, and lots. Ballots are cast in Python."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from evote import BallotBox, Choice, Office, encrypt_ballot
from support.accessibility import axe, axe_faults
from support.desk_data import pages_of_pdf
from support.hosted_browser import BrowserSite, browser_site
from support.hosted_desk import HOUR
from support.hosted_preparation import VOTERS, download_minutes, wait_for_stage

__all__ = ["axe"]
pytestmark = pytest.mark.exhaustive
KEY_SECONDS = 400


def return_at(site: BrowserSite, moment: float, stage: str) -> None:
    page = site.organiser.page
    overview = f"{site.address}/office/desk/elections/{site.election.name}/"
    site.pass_time(moment)
    site.sign_in()
    page.goto(overview)
    wait_for_stage(page, stage, KEY_SECONDS)


def vote(site: BrowserSite, *choices: str) -> int:
    """Cast these ballots once the vote opens, and return a time after its closing."""
    wait_for_stage(site.organiser.page, "scheduled", KEY_SECONDS)
    manifest = Office(site.election).election.manifest
    assert manifest.mode == "REAL"
    return_at(site, manifest.timetable.opens, "voting")
    (contest,) = manifest.contests
    with BallotBox.open(site.election) as box:
        for voter, text in zip(VOTERS, choices, strict=False):
            ballot = encrypt_ballot(box.public, box.slot(voter, contest.id), Choice.from_text(text, contest))
            box.cast(voter, ballot.to_bytes())
    return manifest.timetable.closes + HOUR


def test_tie_ends_in_a_result_that_voters_can_read(
    browser: Browser, axe: Path, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    def look(page: Page, name: str) -> None:
        for width in (390, 1440):
            page.set_viewport_size({"width": width, "height": 900})
            assert axe_faults(page, axe) == []
            page.screenshot(path=tmp_path / f"{name}-{width}.png", full_page=True)

    def voters_read(text: str) -> None:
        from voting_site.votes import vote_of

        with browser.new_context(locale="fr") as context:
            visitor = context.new_page()
            visitor.goto(f"{site.address}{vote_of(site.election).path.rstrip('/')}/results/")
            expect(visitor.locator("main")).to_contain_text(text)
            look(visitor, f"results-{site.election.name}")

    def choose_run_off(name: str) -> None:
        if name == "ballots":
            page.locator("#b0-1-lines").fill("Ada Roy\nBo Duc\nCléo Fay")
            page.locator("#b0-1-tie").select_option("run-off")

    with browser_site(browser, tmp_path / "site", "fr") as site:
        page, press = site.organiser.page, site.organiser.press
        replace(site.prepare(real=True), seen=choose_run_off).general_meeting()
        closed = vote(site, "comptes=oui comite=ada-roy", "comptes=oui comite=bo-duc")
        page.click("#more-summary")
        press(page.locator("#change-roll a"))
        page.locator("#person").fill("Zoé Lambert")
        press(page.locator("main button.button"))
        look(page, "missing-voter")

        return_at(site, closed, "ended")
        first, *annex = pages_of_pdf(download_minutes(page, KEY_SECONDS))
        assert "1 personne a contesté" in first
        assert "signature manuscrite" in first
        assert len(annex) <= 3
        look(page, "run-off")
        voters_read("À égalité : Ada Roy ; Bo Duc. Un second tour doit les départager.")

        press(page.locator("form[action$='/second-round/'] button"))
        expect(page.locator("#b0-0-lines")).to_have_value("Ada Roy\nBo Duc")
        for _page in ("ballots", "hours", "review"):
            press(page.locator("main form button.button:not(.second):visible").last)
        expect(page.locator("#next")).to_be_visible()
        return_at(site, vote(site, "ada-roy", "bo-duc"), "tie")
        expect(page.locator("#provisional")).to_contain_text("Bo Duc : 1 voix")
        look(page, "tie")
        page.locator("#lot-0-0").select_option("Bo Duc")
        page.locator("#lot-0-1").select_option("Ada Roy")
        page.locator("#witnesses").fill("Anne Lefèvre")
        press(page.locator("#tie button"))
        download_minutes(page, KEY_SECONDS)
        voters_read(": Bo Duc.")
        assert site.organiser.broken == []
    errors = [record.getMessage() for record in caplog.records if record.levelname == "ERROR"]
    assert [error for error in errors if "clock has leapt" not in error] == []  # the test moves the clock
    caplog.clear()
