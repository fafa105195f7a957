# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts the screens of a club's second real election, in a browser, on a server started by `evote-site serve`."""

from __future__ import annotations

from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, expect

from desk.test_from_empty_folder import DAY, Organiser, vote_by_program, votes_in
from evote import RecordFolder
from support.desk_data import text_of_pdf
from support.hosted_preparation import VOTERS, download_minutes, wait_for_stage


@pytest.mark.exhaustive
def test_club_copies_closes_early_and_publishes_in_nine_screens(browser: Browser, tmp_path: Path) -> None:
    """The long way: candidates and electors both change, and the organiser signs in again on the day."""
    with ExitStack() as stack:
        organiser = Organiser(stack, browser, tmp_path)
        page, server = organiser.page, organiser.server
        organiser.prepare.general_meeting()
        wait_for_stage(page, "scheduled")
        organiser.leave_until(organiser.opens + 60, "record/open.json")
        vote_by_program(organiser, "1001", lambda _: "comptes=yes comite=bo-duc")
        organiser.leave_until(organiser.closes + 3600, "published/record.tar")
        first = RecordFolder(organiser.election / "record").election()

        organiser.screens.clear()
        opens, closes = organiser.closes + DAY // 2, organiser.closes + 5 * DAY
        server.sign_in_again(page, f"{server.url}/office/")
        page.get_by_role("link", name="Copy this election").click()
        replace(organiser.prepare, opens=opens, closes=closes).copy_of_meeting("Assemblée 2028")
        wait_for_stage(page, "scheduled")
        organiser.leave_until(opens + 60, "record/open.json")
        server.in_mail(VOTERS["1002"], "/e/assemblee-2028/")
        vote_by_program(organiser, "1002", lambda _: "comptes=no comite=cy-lys")
        server.sign_in_again(page, f"{server.url}/office/")
        expect(page.locator("#change-close summary")).to_have_text("Close now")
        page.locator("#change-close summary").click()
        page.locator("#change-close button").click()
        assert "Cy Lys" in text_of_pdf(download_minutes(page))

        record = organiser.verified_download(tmp_path / "download")
        second = RecordFolder(record).election()
        assert votes_in(record) == [[0, 1], [0, 1]]
        assert second.key != first.key
        assert second.timetable.closes < second.manifest.timetable.closes == closes
        assert [Path(urlsplit(address).path).name for address in organiser.screens] == [
            "sign-in", "assemblee-2027", "copy", "ballots", "electors", "review", "assemblee-2028",
            "sign-in", "assemblee-2028",
        ]  # fmt: skip
