# SPDX-License-Identifier: GPL-3.0-or-later
"""The worked example of spec/paper.md, with an organiser, three trustees and two of the voters in Chromium.

The key is a toy one. The same election without paper gives the numbers of screens to compare with.
"""

from __future__ import annotations

import re
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from datetime import datetime
from pathlib import Path
from zoneinfo import ZoneInfo

import pytest
from playwright.sync_api import Browser, Page, expect

from desk.test_endings_browser import examine, wait_for_mail
from evote import Choice, Office, Slot, encrypt_ballot
from evote.office.documents.paper_form import count_as_text
from support.browser_trustee import BrowserTrustee, ChromiumTab, make_key
from support.desk_data import text_of_pdf
from support.form_client import Tab
from support.hosted_browser import CLOSES, OPENS, BrowserSite, browser_site
from support.hosted_desk import DAY, HOUR, mails_to
from support.hosted_preparation import COUNCIL_TITLE, TRUSTEES, download_minutes, wait_for_stage
from support.new_server import Screens
from support.paper import COUNT, ONLINE
from support.second_verifier import second_report
from support.site_browser import LARGE, Person
from support.waiting import wait_until

pytestmark = pytest.mark.e2e

ENDS = CLOSES + DAY
ELECTORS = [str(number) for number in range(1001, 1121)]


@pytest.fixture(autouse=True)
def clock_may_leap(caplog: pytest.LogCaptureFixture) -> Iterator[None]:
    yield
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]


def in_mail(address: str, pattern: str) -> str:
    return wait_until(
        lambda: re.search(pattern, "\n".join(mails_to(address))), lambda: str(mails_to(address))
    )[1]


def allow_paper(page: Page) -> None:
    page.check("[name=paper][value=yes]")
    page.check("#paper_post")
    for name, seconds in (("opens", ENDS - 8 * HOUR), ("ends", ENDS)):
        moment = datetime.fromtimestamp(seconds, ZoneInfo("Europe/Paris"))
        page.fill(f"#paper_{name}_day", f"{moment:%Y-%m-%d}")
        page.fill(f"#paper_{name}_hour", f"{moment:%H:%M}")


def prepare(site: BrowserSite, *, paper: bool) -> None:
    form, page = site.prepare(), site.organiser.page
    form._name("works-council", COUNCIL_TITLE)
    site.organiser.press(page.locator("[value='remove b1']"))
    site.organiser.press(page.locator("[value='add b0-0']"))
    form._fill({"b0-0-seats": "4"})
    for index, name in enumerate("ABC"):
        people = "\n".join(f"{name}{place} ; 1/{place}/{1970 + index}" for place in range(1, 5))
        form._fill({f"b0-0-{index}-name": name, f"b0-0-{index}-people": people})
    form._save("ballots")
    form._fill_hours()
    if paper:
        allow_paper(page)
    form._save("hours")
    rows = "".join(
        f"{number};Nom {number};e{number}@example.org\n" for number in ELECTORS[: None if paper else 5]
    )
    form._drop(("electors.csv", f"Matricule;Nom;E-mail\n{rows}".encode()))
    form._name_trustees()
    if not paper:
        page.check("[name=small][value=publish]")
    form._save("bureau")
    form._save("review")


@contextmanager
def open_election(
    browser: Browser, folder: Path, *, paper: bool
) -> Iterator[tuple[BrowserSite, list[BrowserTrustee], Screens]]:
    with browser_site(browser, folder, "fr") as site, ExitStack() as computers:
        screens = Screens(site.organiser.page)
        prepare(site, paper=paper)
        trustees = [
            BrowserTrustee(
                ChromiumTab(computers.enter_context(browser.new_context(**LARGE)).new_page()),
                site.address + in_mail(address, r"(/trustee/\S+#[\w-]+)"),
                now=time.time(),
            )
            for address in TRUSTEES.values()
        ]
        make_key(*trustees)
        for step in (BrowserTrustee.sign_seal, BrowserTrustee.sign_opening):
            for trustee in trustees[:2]:
                step(trustee)
        wait_for_stage(site.organiser.page, "scheduled")
        for trustee in trustees:
            trustee.leave()
        site.clock.move_to(OPENS + HOUR)
        wait_until((site.election / "record" / "open.json").exists)
        yield site, trustees, screens
        assert site.organiser.broken == []


def voter_id(voter: str) -> str:
    return in_mail(f"e{voter}@example.org", r"identifiant de vote est ([\w-]+)\.")


def sign_in_code(voter: str) -> str:
    return in_mail(f"e{voter}@example.org", r"sign-in code for the vote: (\d+)")


def strike_first_name_in_a_browser(browser: Browser, site: BrowserSite, voter: str, option: str) -> None:
    with browser.new_context(**LARGE) as context:
        context.clock.set_system_time(time.time())
        person = Person(context, None, "anna", "en")
        person.page.goto(f"{site.address}/e/{site.election.name}/sign-in/")
        person.write("Voter ID", voter_id(voter))
        person.page.fill("[name=number]", voter)
        person.click("Send me a sign-in code")
        person.write("Sign-in code", sign_in_code(voter))
        person.click("Sign in")
        person.tick(option)
        person.page.get_by_role("checkbox", name=f"{option.upper()}1").click()
        person.click("Continue")
        person.confirm()


def vote_through_the_api(site: BrowserSite, voters: Sequence[str], choices: Sequence[Choice]) -> None:
    election, address = Office(site.election).election, f"/e/{site.election.name}/"
    api, [contest] = f"{address}vote/{election.id.hex()[:12]}/v1", election.manifest.contests
    tab = Tab(None, site.address)
    for voter, choice in zip(voters, choices, strict=False):
        tab.http.cookies.clear()
        tab.visit(f"{address}sign-in/").fill(identifier=voter_id(voter), number=voter).press("Send me")
        tab.fill(code=sign_in_code(voter)).press("Sign in")
        slot = Slot(**tab.http.post(f"{api}/slot", json={"contest": contest.id}).raise_for_status().json())
        ballot = encrypt_ballot(election, slot, choice).to_bytes()
        tab.http.post(
            f"{api}/ballot", content=ballot, headers={"Content-Type": "application/json"}
        ).raise_for_status()


def come_back(trustee: BrowserTrustee) -> None:
    trustee.now = time.time()
    trustee.open()
    trustee.unlock()


def count(trustees: list[BrowserTrustee], *, paper: bool) -> None:
    for trustee in trustees:
        come_back(trustee)
    fingerprints = {trustee: trustee.fingerprint() for trustee in trustees}
    for trustee in trustees:
        trustee.compare([fingerprints[other] for other in trustees if other is not trustee])
        trustee.reaches("decrypt")
    for trustee in trustees[:2]:
        (trustee.sign_paper_and_decrypt if paper else trustee.decrypt)()
    for trustee in trustees:
        trustee.wait_for("[value=sign-minutes]")
    for trustee in trustees:
        trustee.sign_minutes()
    for trustee in trustees:
        trustee.reads("the election has ended")


def type_figures(page: Page, figures: dict[str, str]) -> None:
    for key, value in figures.items():
        page.fill(f"[name='{key}']", value)


def screens_without_paper(browser: Browser, folder: Path) -> tuple[int, list[int]]:
    """Return how many screens the organiser sees in all, and each trustee after the opening."""
    with open_election(browser, folder, paper=False) as (site, trustees, screens):
        before = [trustee.screens for trustee in trustees]
        vote_through_the_api(site, ELECTORS, ONLINE[:1])
        site.clock.move_to(ENDS)
        site.sign_in()
        wait_for_stage(site.organiser.page, "closing")
        count(trustees, paper=False)
        download_minutes(site.organiser.page)
        return len(screens), [one.screens - seen for one, seen in zip(trustees, before, strict=True)]


@pytest.mark.exhaustive
def test_worked_example_elects_a2_a3_b1_c1_with_few_extra_screens(
    browser: Browser, tmp_path: Path, axe: Path
) -> None:
    with open_election(browser, tmp_path / "paper", paper=True) as (site, trustees, screens):
        organiser, page, office = site.organiser, site.organiser.page, Office(site.election)
        before = [trustee.screens for trustee in trustees]
        for voter, option in zip(ELECTORS, "ab", strict=False):
            strike_first_name_in_a_browser(browser, site, voter, option)
        vote_through_the_api(site, ELECTORS[2:], ONLINE[2:])

        site.clock.move_to(CLOSES + HOUR)
        wait_for_mail("anne@home.example", "qu’un exemplaire")
        come_back(trustees[0])
        assert "Nom 1120" in trustees[0].print_sheets()
        trustees[0].leave()

        site.clock.move_to(ENDS + HOUR)
        site.sign_in()
        examine(page, axe, "paper-awaited")
        organiser.press("Enter the paper count")
        manifest = office.election.manifest
        type_figures(page, count_as_text(manifest, COUNT.replace(contest=manifest.contests[0].id)))

        # A wrong figure, and a session that expires, lose nothing. These screens are not counted.
        direct = len(screens)
        type_figures(page, {"q0.void": "1"})
        site.clock.shift(HOUR)
        organiser.press("Save and continue")
        site.sign_in()
        organiser.press("Enter the paper count")
        organiser.press("Save and continue")
        expect(page.locator("#q0-error")).to_contain_text("27")
        examine(page, axe, "paper-form")
        type_figures(page, {"q0.void": "2"})
        del screens[direct:]

        organiser.press("Save and continue")
        examine(page, axe, "paper-review")
        organiser.press("Send to the trustees")
        wait_for_mail("claire@home.example", "chiffres du dépouillement papier")
        examine(page, axe, "paper-proposed")
        count(trustees, paper=True)
        assert COUNT.note in text_of_pdf(download_minutes(page))
        seen = [one.screens - earlier for one, earlier in zip(trustees, before, strict=True)]

        report = office.verify()
        assert (report.verified, report.paper_ballots) == (True, 28)
        assert second_report(site.election / "record").findings == []
        [outcome] = office.count().seats.values()
        assert outcome.questions[0].votes == (32, 26, 17)
        elected = page.locator("#results th:has(.mark)").all_text_contents()
        assert [row.split()[0] for row in elected] == ["A2", "A3", "B1", "C1"]

    of_organiser, of_trustees = screens_without_paper(browser, tmp_path / "online")
    print(f"Screens: organiser {len(screens)} against {of_organiser}; trustees {seen} against {of_trustees}")
    assert len(screens) - of_organiser <= len(manifest.contests) + 2
    assert all(ours - theirs <= 2 for ours, theirs in zip(seen, of_trustees, strict=True))


@pytest.mark.exhaustive
def test_server_held_key_takes_three_screens_from_the_closing_to_the_minutes(
    browser: Browser, tmp_path: Path, axe: Path
) -> None:
    with browser_site(browser, tmp_path, "fr") as site:
        form, organiser, page = site.prepare(), site.organiser, site.organiser.page
        form._name("referendum", "Accord")
        form._fill({"b0-motions": "Accord ?", "b0-lines": "Oui\nNon"})
        form._save("ballots")
        allow_paper(page)
        page.check("[name=early_closing]")
        form._hours_and_electors()
        page.check("[name=key_holder][value=server]")
        form._save("bureau")
        form._save("review")
        wait_for_stage(page, "scheduled")
        site.clock.move_to(OPENS + HOUR)
        site.sign_in()
        wait_for_stage(page, "voting")
        expect(page.locator("#next")).to_contain_text("Revenez alors imprimer")

        screens = Screens(page)
        page.click("#change-close summary")
        page.get_by_role("button", name="Clore le vote en ligne").click()
        with page.expect_download():
            page.click("[action$='/sheets/'] button")
        organiser.press("Enter the paper count")
        type_figures(page, dict.fromkeys(("station", "envelopes", "q0.votes.0"), "3"))
        type_figures(page, dict.fromkeys(("post", "q0.blank", "q0.void", "q0.votes.1"), "0"))
        organiser.press("Save and continue")
        organiser.press("Count the votes")
        wait_for_stage(page, "minutes")
        examine(page, axe, "paper-confirm")
        page.click("[action$='/confirm/'] button")
        assert download_minutes(page)
        assert len(screens) == 3
        assert organiser.broken == []
