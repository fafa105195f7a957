# SPDX-License-Identifier: GPL-3.0-or-later
"""The doctors' election in Chromium: a committee in any order, and an open vote's first screen with 24 contests."""
# ruff: noqa: F811

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from desk.test_endings_browser import examine
from desk.test_hosted_election import SUBMIT
from support.accessibility import axe  # noqa: F401 - a fixture
from support.desk import upload
from support.hospital_desk import FILES, prepare
from support.hosted_browser import browser_site
from support.hosted_desk import OPENS, Bureau, mails_to
from support.hosted_preparation import wait_for_stage
from support.waiting import wait_until

pytestmark = pytest.mark.e2e


@pytest.mark.exhaustive
def test_chair_leads_from_a_reversed_table_and_a_waiting_amendment_is_on_the_first_screen(
    browser: Browser, tmp_path: Path, axe: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with browser_site(browser, tmp_path) as site:
        site.desk.go().fill(username="organiser", password="chosen at the first sign-in").press("Sign in")
        page, review = site.organiser.page, site.address + prepare(site.desk).path
        page.goto(review.replace("/review/", "/bureau/"))
        heading, *lines = (FILES / "bureau.csv").read_bytes().splitlines()
        page.locator("#table").set_input_files(upload("bureau.csv", b"\n".join([heading, *reversed(lines)])))
        expect(page.locator("#name-0")).to_have_value("Hortense VALETTE")
        expect(page.locator("#email-0")).to_have_value("hortense.valette@bureau.example")
        examine(page, axe, "reversed-committee")
        site.organiser.press(page.get_by_role("button", name="Save and continue"))
        site.organiser.press(page.get_by_role("button", name=SUBMIT))
        invitation, *_ = wait_until(lambda: mails_to("bastien.ollivier@bureau.example"))
        assert "Hortense VALETTE leads the meetings" in " ".join(invitation.split())

        bureau = Bureau(site.election, site.folder / "bureau")
        people = bureau.exchange.status().participants
        assert [person.name for person in people if person.chair] == ["Hortense VALETTE"]
        bureau.join()
        bureau.sign_all(*(person.id for person in people))
        wait_for_stage(page, "scheduled")
        overview = page.url
        site.clock.move_to(OPENS + 60)
        site.sign_in()
        page.goto(overview)
        wait_for_stage(page, "voting")
        page.locator("#more-summary").click()
        page.locator("#change-hours summary").click()
        page.locator("#closes_hour").fill("23:00")
        page.locator("#extend-reason").fill("A power cut")
        site.organiser.press(page.get_by_role("button", name="Propose the extension"))
        expect(page.locator("#turnout li")).to_have_count(24)
        for width in (390, 1440):
            page.set_viewport_size({"width": width, "height": 844})
            page.evaluate("scrollTo(0, 0)")
            expect(page.get_by_text("Proposed, and not yet in force:")).to_be_in_viewport()
        examine(page, axe, "waiting-amendment")
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]
