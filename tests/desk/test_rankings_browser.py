# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's pages for rankings and majority judgment are accessible, on a phone and on a large screen."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from support.accessibility import axe, axe_faults  # noqa: F401 - a fixture
from support.hosted_browser import browser_site

pytestmark = pytest.mark.e2e


@pytest.mark.exhaustive
def test_pages_of_both_kinds_are_accessible(browser: Browser, axe: Path, tmp_path: Path) -> None:  # noqa: F811
    with browser_site(browser, tmp_path) as site:
        page, press = site.organiser.page, site.organiser.press

        def examine(words: str) -> None:
            expect(page.get_by_text(words).first).to_be_visible()
            for width in (390, 1440):
                page.set_viewport_size({"width": width, "height": 900})
                assert page.evaluate("document.documentElement.scrollWidth") <= width
                assert axe_faults(page, axe) == []

        preparation = site.prepare(real=True)
        examine("What kind of vote")
        preparation._name("ranking", "General meeting")
        page.locator("#b0-0-title").fill("Project leader")
        page.locator("#b0-0-lines").fill("Ada Roy\nBo Duc\nCy Lys")
        examine("Schulze method")
        press("Add a majority judgment")
        page.locator("#b0-1-title").fill("Where do we meet next year?")
        page.get_by_label("proposals, such as").last.check()
        page.locator("#b0-1-lines").fill("Nantes, in May\nLyon, in June")
        page.locator("#b0-1-seats").fill("3")
        page.locator("#b0-1-tie").select_option("oldest-candidate")
        press("Save and continue")
        examine("Proposals have no age")
        page.locator("#b0-1-seats").fill("1")
        page.locator("#b0-1-tie").select_option("lot")
        press("Save and continue")
        page.goto(page.url.replace("hours", "electors"))
        site.organiser.drop(
            "#table", ("a.csv", b"Matricule;Nom;Mail;Poids\n1;A;a@example.org;2\n2;B;b@example.org;1\n")
        )
        examine("exactly one vote")
        press("Ignore the file’s weights")
        page.goto(page.url.replace("electors", "review"))
        examine("only 2 voters")
        press("See the ballot as voters will")
        examine("Preview")
        assert site.organiser.broken == []
