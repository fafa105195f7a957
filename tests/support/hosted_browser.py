# SPDX-License-Identifier: GPL-3.0-or-later
"""An organiser in a real browser, on a site that runs in this process with its scheduler, so that its clock can move.

Also for scripts/make/desk_pictures.py.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from threading import Thread
from unittest.mock import patch

import time_machine
from django.test import override_settings
from playwright.sync_api import Browser, expect

from evote import BallotBox, Choice, Office, encrypt_ballot
from support.desk import Organiser
from support.desk_client import Desk, server
from support.hosted_desk import DAY, HOUR, START, Bureau
from support.hosted_preparation import VOTERS, Preparation, download_minutes, wait_for_stage
from support.passing_time import skip_votes_to
from support.site_browser import LARGE
from support.waiting import DEADLINE
from support.web_api import serve

OPENS = START + 8 * DAY - 10 * HOUR
CLOSES = OPENS + DAY + 8 * HOUR
_SOON = {"timeout": DEADLINE * 1000}


@dataclass
class BrowserSite:
    """A served site, and an organiser who is signed in to it."""

    organiser: Organiser
    address: str
    folder: Path
    clock: time_machine.Traveller
    desk: Desk
    """The same site without a browser, for the steps that a test is not about."""

    def sign_in(self) -> None:
        page = self.organiser.page
        # An overview that was polling while the clock leapt may have kept the session alive.
        page.goto("about:blank")
        page.context.clear_cookies(name="sessionid")
        page.goto(f"{self.address}/office/desk/")
        page.locator("[name=username]").fill("organiser")
        page.locator("[name=password]").fill("chosen at the first sign-in")
        self.organiser.press(page.locator("main button"))

    def pass_time(self, moment: float) -> None:
        """Move the clock as if the scheduler had run meanwhile."""
        skip_votes_to(self.folder, moment)
        self.clock.move_to(moment)

    def prepare(self, *, real: bool = False) -> Preparation:
        self.organiser.page.goto(f"{self.address}/office/desk/new/")
        return Preparation(self.organiser.page, OPENS, CLOSES, real, "Europe/Paris", self.organiser.look)

    @property
    def election(self) -> Path:
        """The folder of the election on the present page."""
        return (
            self.folder / "elections" / self.organiser.page.url.partition("/elections/")[2].partition("/")[0]
        )


@contextmanager
def _finishing_jobs() -> Iterator[None]:
    """Wait at the end for the scheduler's jobs, which would otherwise outlive the site's settings and database."""
    threads = []

    def new_thread(**options: object) -> Thread:
        threads.append(Thread(**options))
        return threads[-1]

    with patch("evote.web._hosting.job_runner.Thread", new_thread):
        yield
    for thread in filter(Thread.is_alive, threads):
        thread.join(DEADLINE)


@contextmanager
def browser_site(
    browser: Browser,
    folder: Path,
    language: str = "en",
    seen: Callable[[Organiser, str], object] = lambda *_: None,
) -> Iterator[BrowserSite]:
    plain_http = {
        "ALLOWED_HOSTS": ["127.0.0.1", "vote.example.org"],
        "SESSION_COOKIE_SECURE": False,
        "CSRF_COOKIE_SECURE": False,
        "SESSION_COOKIE_NAME": "sessionid",
        "CSRF_COOKIE_NAME": "csrftoken",
        "CHECK_MINUTES": 0,
    }
    with (
        time_machine.travel(START) as clock,
        server(folder) as desk,
        override_settings(**plain_http),
        patch("voting_site.desk.hosted.scheduler.POLL_SECONDS", 0.5),
        _finishing_jobs(),
        serve(desk.application) as address,
        browser.new_context(**LARGE | {"locale": language}) as context,
    ):
        site = BrowserSite(Organiser(context, language, seen), address, folder, clock, desk)
        site.sign_in()
        yield site


def hold_works_council(site: BrowserSite) -> bytes:
    """Hold a practice run with trustees who are played in Python; return its minutes. Pages load only at sign-ins."""
    organiser, page = site.organiser, site.organiser.page
    site.prepare().works_council()
    organiser.look("key-meeting")
    bureau = Bureau(site.election, site.folder / "bureau")
    trustees = [person.id for person in bureau.exchange.status().participants]
    bureau.join()
    bureau.sign_all(*trustees)
    wait_for_stage(page, "scheduled")
    expect(page.locator("#voters")).to_contain_text(
        f"{len(VOTERS)} {'of' if organiser.language == 'en' else 'sur'} 12", **_SOON
    )
    organiser.look("scheduled")

    site.clock.move_to(OPENS + HOUR)
    expect(page.locator("#not-live")).to_be_visible(**_SOON)  # the session has expired
    site.sign_in()
    wait_for_stage(page, "voting")
    page.locator("#more-summary").click()
    page.locator("#change-hours summary").click()
    page.locator("#extend-reason").fill("Panne de réseau")
    with BallotBox.open(site.election) as box:
        for contest in box.public.manifest.contests:
            for number, voter in enumerate(list(VOTERS)[:9]):
                choice = Choice.from_text(
                    f"{contest.questions[0].id}={'ensemble' if number < 6 else 'avenir'}", contest
                )
                box.cast(voter, encrypt_ballot(box.public, box.slot(voter, contest.id), choice).to_bytes())
    site.clock.shift(30)
    expect(page.locator("#turnout strong").last).to_contain_text("9", **_SOON)
    expect(page.locator("#extend-reason")).to_have_value("Panne de réseau")
    organiser.look("voting")

    site.clock.move_to(CLOSES + HOUR)
    site.sign_in()
    wait_for_stage(page, "closing")
    expect(page.locator("#links")).to_be_visible()
    bureau.sign_all(*trustees[:2])
    expect(page.locator("#publish")).to_be_visible(**_SOON)
    organiser.look("signatures")
    bureau.sign_all(*trustees)
    minutes = download_minutes(page)
    organiser.look("minutes")
    assert Office(site.election).verify().verified
    return minutes
