# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's desk in a real browser: its overview follows the election without a reload."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from evote import Office
from support.browser_trustee import BrowserTrustee, ChromiumTab
from support.desk_data import text_of_pdf
from support.hosted_browser import BrowserSite, browser_site, hold_works_council
from support.hosted_preparation import COUNCIL_TITLE, wait_for_stage

pytestmark = pytest.mark.exhaustive


def verify_from_results_page(site: BrowserSite, downloads: Path) -> str:
    """Follow the steps of "Verify it yourself" (RMT-26), and return the heading of the verdict."""
    reader = BrowserTrustee(ChromiumTab(site.organiser.page.context.new_page()))
    page = reader.tab.page
    reader.open(f"{site.address}/e/{site.election.name}/results/")
    page.get_by_text("Verify it yourself").click()
    for name in ("record.tar", "trustee.html"):
        reader.tab.download(f"ol a[href$='{name}']", downloads / name)
    button = re.search("press “(.+?)”", reader.text())[1]
    reader.open((downloads / "trustee.html").as_uri())
    page.get_by_role("button", name=button).click()
    reader.tab.choose("[name=record]", downloads / "record.tar")
    reader.write("election", Office(site.election).election.id.hex())
    reader.press("verify")
    reader.wait_for("[value=another]")
    return reader.text("h1")


def test_overview_follows_works_council_to_minutes_and_keeps_what_is_being_typed(
    browser: Browser, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with browser_site(browser, tmp_path) as site:
        assert COUNCIL_TITLE in text_of_pdf(hold_works_council(site))
        assert site.organiser.broken == []
        assert verify_from_results_page(site, tmp_path) == "The votes are verified"
    errors = [record.getMessage() for record in caplog.records if record.levelname == "ERROR"]
    assert [error for error in errors if "clock has leapt" not in error] == []  # the test moves the clock
    caplog.clear()


def test_server_held_key_needs_no_trustees_and_is_sealed_while_the_page_waits(
    browser: Browser, tmp_path: Path
) -> None:
    with browser_site(browser, tmp_path) as site:
        site.prepare().general_meeting()
        wait_for_stage(site.organiser.page, "scheduled")
        expect(site.organiser.page.locator("#trustees")).to_be_hidden()
        assert site.organiser.broken == []
