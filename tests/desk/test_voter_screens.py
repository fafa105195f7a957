# SPDX-License-Identifier: GPL-3.0-or-later
"""Counts a voter's screens and emails, from the invitation to the receipt, in a browser and in mode REAL."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from desk.test_from_empty_folder import BROWSER, Organiser, sign_in_code
from evote import RecordFolder
from support.accessibility import axe_faults
from support.hosted_preparation import VOTERS, wait_for_stage
from support.new_server import NewServer, Screens
from support.site_browser import Person

pytestmark = pytest.mark.exhaustive
ALERT = "was used to sign in"


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as made:
        yield made


def open_vote(organiser: Organiser, **choices: str) -> NewServer:
    def choose(page: str) -> None:
        for name, value in choices.items() if page == "bureau" else ():
            if name == "ballot_audit":
                organiser.page.click("details:has(#ballot_audit) summary")
            organiser.page.locator(f"[name={name}][value={value}]").check()

    replace(organiser.prepare, seen=choose).general_meeting()
    wait_for_stage(organiser.page, "scheduled")
    organiser.leave_until(organiser.opens + 60, "record/open.json")
    assert RecordFolder(organiser.election / "record").election().manifest.mode == "REAL"
    return organiser.server


def link_of(server: NewServer, voter: str) -> str:
    return server.in_mail(VOTERS[voter], r"Your personal link: (\S+)")[1]


def emails(server: NewServer) -> int:
    server.in_mail(VOTERS["1001"], ALERT)
    return sum(VOTERS["1001"] in to and ALERT not in text for to, text in server.mails.delivered)


def review(person: Person) -> None:
    person.tick("yes")
    person.choose("ada-roy")
    person.reads("Confirm my vote")


def verify_accessible(page: Page, axe: Path) -> None:
    page.wait_for_load_state()
    for width in (390, 1440):
        page.set_viewport_size({"width": width, "height": 900})
        assert axe_faults(page, axe) == []


def test_link_alone_takes_one_email_and_two_screens(
    stack: ExitStack, browser: Browser, tmp_path: Path, axe: Path
) -> None:
    server = open_vote(Organiser(stack, browser, tmp_path), sign_in="link")
    person = Person(stack.enter_context(browser.new_context(**BROWSER)), None, "anna", "en")
    screens, link = Screens(person.page), link_of(server, "1001")
    person.page.goto(link)
    assert {request.method for request in person.sent} == {"GET"}  # all that a mail scanner does
    person.click("Continue to the vote")
    review(person)
    expect(person.page.locator("#recap .qr")).to_have_count(0)
    verify_accessible(person.page, axe)
    person.confirm()
    assert (len(screens), emails(server)) == (
        2,
        1,
    )  # four, were the review and the receipt pages of their own
    assert link[-32:] not in server.said
    files = [server.folder / "site.db", *server.folder.glob("site.db-wal")]
    assert {link[-32:].encode() in file.read_bytes() for file in files} == {False}

    person = Person(stack.enter_context(browser.new_context(**BROWSER)), None, "anna", "fr")
    page = person.page
    page.goto(link_of(server, "1002") + ".")
    page.reload()
    with page.expect_navigation():
        page.locator("a[hreflang=fr]").dispatch_event("click")
    verify_accessible(page, axe)
    person.click("Continue to the vote")
    person.tick("yes")
    page.go_back()
    person.reads("This address is incomplete")
    page.goto(link[:-32] + "0" * 32)
    person.click("Continue to the vote")
    person.reads("This link does not work")
    verify_accessible(page, axe)
    for label, heading in (
        ("I cannot find my link", "Get your link again"),
        ("Back to signing in", "Sign in"),
    ):
        person.click(label)
        person.heading(heading)
        verify_accessible(page, axe)


def test_sign_in_code_takes_two_emails_and_three_screens(
    stack: ExitStack, browser: Browser, tmp_path: Path
) -> None:
    server = open_vote(Organiser(stack, browser, tmp_path), ballot_audit="on")
    person = Person(stack.enter_context(browser.new_context(**BROWSER)), None, "anna", "en")
    screens = Screens(person.page)
    person.page.goto(link_of(server, "1001"))
    person.page.locator("[name=number]").fill("1001")
    person.click("Send me a sign-in code")
    person.write("Sign-in code", sign_in_code(server, "1001"))
    person.click("Sign in")
    review(person)
    expect(person.page.locator("#commitment-code svg")).to_be_visible()
    person.confirm()
    assert (len(screens), emails(server)) == (3, 2)  # five, likewise
