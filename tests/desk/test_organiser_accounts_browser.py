# SPDX-License-Identifier: GPL-3.0-or-later
"""In a browser, on a real server: a locked-out organiser gets back in, ends a real vote and closes its file."""

from __future__ import annotations

import os
import time
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from desk.test_close_file import holding
from desk.test_from_empty_folder import BROWSER, DAY
from evote import RecordFolder, audit_record
from support.accessibility import axe, axe_faults  # noqa: F401 - a fixture
from support.hosted_preparation import VOTERS, Preparation, download_archive, wait_for_stage
from support.new_server import EMAIL, LEGAL_FACTS, new_server
from support.waiting import DEADLINE

REASON, NEW_PASSWORD = "Un candidat manque sur le bulletin.", "a new password, for the test"


def press(page: Page, button: str, **typed: str) -> None:
    for name, value in typed.items():
        page.locator(f"main [name={name}]").fill(value)
    with page.expect_navigation():
        page.locator(button).first.click()


@pytest.mark.exhaustive
def test_organiser_without_password_or_authenticator_ends_a_real_vote(
    browser: Browser,
    axe: Path,  # noqa: F811
    tmp_path: Path,
) -> None:
    def look(name: str) -> None:
        for width in (390, 1440):
            page.set_viewport_size({"width": width, "height": 900})
            assert axe_faults(page, axe) == [], (name, width)
            assert page.evaluate("document.documentElement.scrollWidth") <= width, name
            if folder := os.environ.get("EVOTE_PICTURES"):
                page.screenshot(path=f"{folder}/accounts-{name}-{width}.png", full_page=True)

    def give_legal_facts(step: str) -> None:
        if step == "review":
            press(page, "main form button.button:not(.second) >> nth=-1")
            expect(page.locator("#legal-facts .error")).to_have_count(2)
            look("review")
            for fact in ("publisher", "host"):
                page.locator(f"#{fact}").fill(LEGAL_FACTS[fact])

    def open_link(address: str, kind: str) -> None:
        page.goto(server.in_mail(address, rf"https://\S+/office/{kind}/\w+/")[0])
        look(kind)

    start = int(time.time()) // 60 * 60 - 17 * DAY
    with (
        new_server(tmp_path, starting_at=start) as server,
        browser.new_context(**BROWSER | {"locale": "fr-FR"}) as context,
    ):
        page = context.new_page()
        page.set_default_timeout(DEADLINE * 1000)
        server.set_up(page, "Ateliers de démonstration", legal_facts={})
        with page.expect_download() as download:
            page.locator(".recovery-codes a[download]").click()
        code = download.value.path().read_text().split()[-1]
        look("codes")
        Preparation(page, start + 3600, start + DAY, seen=give_legal_facts).general_meeting()
        wait_for_stage(page, "scheduled")
        overview, vote = page.url, server.in_mail(VOTERS["1001"], r"https://\S+/e/[\w-]+/")[0]
        page.goto(f"{vote}legal-notice/")
        expect(page.locator("main")).to_contain_text(LEGAL_FACTS["host"])

        context.clear_cookies()
        server.move_clock_to(start + 3660)
        page.goto(overview)
        press(page, "a[href$='/reset/']")
        look("reset-request")
        press(page, "main button", name=EMAIL)
        open_link(EMAIL, "reset")
        link, credentials = page.url, {"password": NEW_PASSWORD, "password_again": NEW_PASSWORD}
        press(page, "main button", recovery_code=code, code=server.scan_authenticator(page), **credentials)
        wait_for_stage(page, "voting")
        page.locator("#more-summary").click()
        page.locator("#change-cancel summary").click()
        page.locator("#cancel-reason").fill(REASON)
        page.locator("#change-cancel button").click()
        wait_for_stage(page, "cancelled")
        press(page, "#close-file a[href$='/close/']")
        expect(page.locator("[value=close]")).to_have_count(0)  # appeals are still possible
        page.goto(link)
        look("expired")

        server.move_clock_to(int(time.time()))
        server.sign_in_again(page, overview, NEW_PASSWORD)
        press(page, "#close-file a[href$='/close/']")
        download_archive(page)
        look("close")
        assert holding(tmp_path / "server", list(VOTERS.values()))
        page.locator("#confirm").check()
        press(page, "[value=close]")
        look("closed")
        assert holding(tmp_path / "server", [*VOTERS.values(), code]) == set()

        page.goto(f"{server.url}/office/settings/")
        look("settings")
        page.goto(f"{server.url}/office/desk/organisers/")
        press(page, "[value=invite]", invite="noel@example.org", **{"password-invite": NEW_PASSWORD})
        page.locator("details:has(#address) summary").click()
        press(page, "[value=address]", address="new@example.org", **{"password-address": NEW_PASSWORD})
        look("organisers")
        context.clear_cookies()
        open_link("noel@example.org", "invitation")
        press(page, "main button", code=server.scan_authenticator(page), **credentials)
        page.goto(f"{server.url}/office/reset/")
        press(page, "main button", name=EMAIL)
        page.goto(f"{server.url}/office/desk/organisers/")
        expect(page.locator("[value^=approve]")).to_be_visible()
        look("approval")
        context.clear_cookies()
        open_link("new@example.org", "address")
        page.goto(f"{vote}sign-in/")
        look("voter")
        press(page, "main a")
        expect(page.locator("body")).to_contain_text(REASON)
    (record,) = server.folder.glob("elections/*/record")
    assert RecordFolder(record).election().manifest.mode == "REAL"
    assert audit_record(record).cancelled
