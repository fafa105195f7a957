# SPDX-License-Identifier: GPL-3.0-or-later
"""In a real browser, on a phone and on a large screen: the archive is downloaded before the file is closed."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect
from tests.cli.conftest import succeed

from desk.test_endings_browser import cast_ballot, examine
from support.desk_archive import verify_archive
from support.hosted_browser import CLOSES, OPENS, browser_site
from support.hosted_desk import HOUR
from support.hosted_preparation import download_minutes, wait_for_stage

pytestmark = pytest.mark.e2e


@pytest.mark.sample("390-fr")
@pytest.mark.parametrize(("width", "language"), [(390, "fr"), (1440, "en")])
def test_downloaded_archive_verifies_after_the_file_is_closed(
    browser: Browser, axe: Path, tmp_path: Path, caplog: pytest.LogCaptureFixture, width: int, language: str
) -> None:
    with browser_site(browser, tmp_path / "site", language) as site:
        page = site.organiser.page

        def look(name: str) -> None:
            examine(page, axe, f"archive-{name}-{language}")
            page.set_viewport_size({"width": width, "height": 844})

        site.prepare().general_meeting()
        for stage, moment in (("scheduled", OPENS), ("voting", CLOSES + HOUR)):
            wait_for_stage(page, stage)
            if stage == "voting":
                cast_ballot(site, {"en": "yes", "fr": "oui"}[language])
            site.clock.move_to(moment)
            site.sign_in()
        download_minutes(page)
        look("overview")
        page.locator("#close-file a[href$='/close/']").click()
        look("asked")
        expect(page.locator("[value=close]")).to_have_count(0)

        page.locator("#archive a").click()
        page.fill("#keeper-1", "Anne Marchal")
        page.fill("#keeper-2", "Paul Texier")
        look("names")
        site.organiser.press(page.locator("main form button"))
        look("codes")
        with page.expect_download() as download:
            page.locator("a[href$='.tar']").click()
        archive = download.value.path().read_bytes()
        codes = page.locator("#archive-codes dd").all_inner_texts()  # they outlive the download
        fingerprint = page.locator("#fingerprint").inner_text()

        page.reload()  # it neither shows the codes again, nor replaces the archive
        expect(page.locator("#fingerprint")).to_have_text(fingerprint)
        expect(page.locator("#archive-codes")).to_have_count(0)
        look("downloaded")
        page.goto(page.url.replace("/archive/", "/close/"))
        page.check("#confirm")
        look("closing")
        site.organiser.press(page.locator("[value=close]"))
        expect(page.locator(".notice.good")).to_be_visible()
        assert site.organiser.broken == []

    assert b"1001" in verify_archive(archive, codes, tmp_path)
    succeed("verify", tmp_path / "archive.tar")
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]
