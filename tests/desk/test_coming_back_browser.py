# SPDX-License-Identifier: GPL-3.0-or-later
"""An organiser whose session has ended signs in, and finds the form that they had sent."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from desk.test_endings_browser import examine, return_at
from support.desk import upload
from support.hospital_desk import FILES
from support.hosted_browser import OPENS, BrowserSite, browser_site
from support.hosted_preparation import wait_for_stage
from support.waiting import wait_until

pytestmark = pytest.mark.e2e


def save_and_sign_in(site: BrowserSite, name: str) -> None:
    page = site.organiser.page
    page.context.clear_cookies(name="sessionid")
    site.organiser.press(page.get_by_role("button", name="Save and continue"))
    sign_in(site, name)


def sign_in(site: BrowserSite, name: str) -> None:
    page = site.organiser.page
    page.fill("[name=username]", name)
    page.fill("[name=password]", "chosen at the first sign-in")
    site.organiser.press(page.locator("main button"))


def save_while_signed_out(site: BrowserSite) -> None:
    save_and_sign_in(site, "organiser")
    expect(site.organiser.page.locator("[data-unsent]")).to_be_focused()


def add_colleague() -> None:
    from django.contrib.auth.models import User

    first = User.objects.get(username="organiser")
    colleague = User.objects.create(
        username="colleague", password=first.password, is_staff=True, last_login=first.last_login
    )
    colleague.groups.set(first.groups.all())
    colleague.user_permissions.set(first.user_permissions.all())


def test_typed_forms_come_back_after_the_sign_in(browser: Browser, axe: Path, tmp_path: Path) -> None:
    with browser_site(browser, tmp_path) as site:
        page, title = site.prepare().page, 'Praticiens "<b>"'
        page.fill("#title", title)
        page.check("[value=hospital]")
        save_while_signed_out(site)
        expect(page.locator("#title")).to_have_value(title)
        site.organiser.press(page.get_by_role("button", name="Save and continue"))
        expect(page.locator("[data-unsent]")).to_have_count(0)

        # This table has a line more than the empty form.
        page.goto(page.url.replace("/ballots/", "/bureau/"))
        page.check("[name=key_holder][value=trustees]")
        table = (FILES / "bureau.csv").read_bytes() + b"ROY;Ada;Delegate;ada@bureau.example\n"
        with page.expect_navigation():
            page.set_input_files("#table", upload("bureau.csv", table))
        expect(page.locator("#name-0")).to_have_value("Hortense VALETTE")
        page.fill("#name-6", "Ada Roy")
        page.check("[name=small][value=publish]")
        page.check("[name=ballot_audit][value=off]")
        save_while_signed_out(site)
        examine(page, axe, "come-back")
        site.organiser.press(page.get_by_role("button", name="Save and continue"))
        page.goto(f"{site.address}/office/desk/elections/{site.election.name}/review/")
        expect(page.locator("main")).to_contain_text("Ada Roy delegate, ada@bureau.example")
        assert site.organiser.broken == []


def test_typed_form_does_not_come_back_for_another_organiser(browser: Browser, tmp_path: Path) -> None:
    with browser_site(browser, tmp_path) as site:
        page = site.prepare().page
        page.fill("#title", "Not yet announced")
        page.evaluate("sessionStorage.setItem('/the/page/of/another/step/', 'Not yet announced')")
        add_colleague()
        save_and_sign_in(site, "colleague")
        assert page.input_value("#title") == ""
        assert "Not yet announced" not in page.evaluate("JSON.stringify(sessionStorage)")


@pytest.mark.exhaustive
@pytest.mark.parametrize("language", ["en", "fr"])
def test_typed_message_comes_back_until_it_is_sent(
    browser: Browser, axe: Path, tmp_path: Path, language: str, caplog: pytest.LogCaptureFixture
) -> None:
    with browser_site(browser, tmp_path, language) as site:
        from voting_site.outbox.models import Mailing

        page, text = site.organiser.page, "Vote </textarea> today"
        site.prepare(real=True).general_meeting(with_trustees=False)
        wait_for_stage(page, "scheduled")
        messages = return_at(site, OPENS + 60, "voting") + "bureau/messages/"
        for kind in ("results", "reminder"):
            page.goto(f"{messages}{kind}/")
            page.fill("#id_text", text)
            page.context.clear_cookies(name="sessionid")
            site.organiser.press(page.locator("[name=send]"))
            sign_in(site, "organiser")
            expect(page.locator("[data-unsent]")).to_be_focused()
            expect(page.locator("#id_text")).to_have_value(text)
        examine(page, axe, f"message-back-{language}")

        # The page is left alone, and signs out by itself.
        with page.expect_navigation():
            page.evaluate("localStorage.setItem('evote:active:/', 0)")
        site.sign_in()
        page.goto(f"{messages}reminder/")
        expect(page.locator("[data-unsent]")).to_be_focused()
        site.organiser.press(page.locator("[name=send]"))
        assert [mailing.text for mailing in Mailing.objects.exclude(kind="invitation")] == [text]

        page.context.clear_cookies(name="sessionid")
        page.goto(f"{messages}reminder/")
        sign_in(site, "organiser")
        expect(page.locator("#id_text")).to_have_value("")
        wait_until(lambda: page.goto(messages) and page.locator("[name=retry]").count())
        site.organiser.press(page.locator("[name=retry]"))
        examine(page, axe, f"message-retried-{language}")
        assert site.organiser.broken == []
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]
