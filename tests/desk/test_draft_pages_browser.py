# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of a draft in a real browser: Back, the width of a table, and accessibility."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from evote import Office
from support.accessibility import axe, axe_faults  # noqa: F401 - a fixture
from support.desk import upload
from support.hosted_browser import browser_site
from support.preference_election import shuffled_draft

pytestmark = pytest.mark.e2e


def verify_accessible(page: Page, script: Path) -> None:
    for width in (390, 1440):
        page.set_viewport_size({"width": width, "height": 900})
        assert axe_faults(page, script) == []
        assert page.evaluate("document.documentElement.scrollWidth") <= width


def test_back_leaves_one_draft_and_a_table_gets_the_whole_width(browser: Browser, tmp_path: Path) -> None:
    with browser_site(browser, tmp_path) as site:
        page = site.prepare().page
        for title in ("Un", "Deux"):
            page.locator("#title").fill(title)
            page.locator("[value=board]").check()
            site.organiser.press(page.get_by_role("button", name="Save and continue"))
            page.go_back()
        assert [folder.name for folder in tmp_path.glob("elections/[!.]*")] == ["deux"]
        page.set_viewport_size({"width": 1440, "height": 900})
        page.goto(f"{site.address}/office/desk/elections/deux/electors/")
        with page.expect_navigation():
            page.locator("#table").set_input_files(upload("a.csv", b"Qui;Quoi;Mail\nRoy;x;roy@example.org\n"))
        assert page.locator(".table-preview").bounding_box()["width"] > 1000


def test_preview_shuffles_the_names(browser: Browser, tmp_path: Path) -> None:
    with browser_site(browser, tmp_path) as site:
        Office.create(tmp_path / "elections" / "club", shuffled_draft(0))
        page = site.prepare().page
        page.add_init_script("crypto.getRandomValues = (array) => array.fill(0)")
        page.goto(f"{site.address}/office/desk/elections/club/preview/")
        expect(page.locator("#choice")).to_be_visible()
        expect(page.locator(".ranked strong")).to_have_text([f"Option {number}" for number in (2, 3, 4, 1)])


@pytest.mark.exhaustive
def test_copy_roll_and_revocation_are_accessible(browser: Browser, axe: Path, tmp_path: Path) -> None:  # noqa: F811
    with browser_site(browser, tmp_path) as site:
        page = site.organiser.page
        site.prepare().general_meeting(proxies={"1001": "1002"})
        overview = page.url
        for address in ("copy/", "electors/print/"):
            page.goto(overview + address)
            verify_accessible(page, axe)
        page.goto(overview + "proxies/")
        expect(page.locator("[name=revoke]")).to_be_hidden()
        page.locator(".people summary").click()
        expect(page.locator("[name=revoke]")).to_be_visible()
        verify_accessible(page, axe)
        assert site.organiser.broken == []
