# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk resumes after the browser, the process or the machine stops at random moments.

Killing every process stands for a power cut; `tests/wizard/power_cut.py` tries what a disk forgets.
"""

from __future__ import annotations

import os
import random
import signal
from collections import Counter
from contextlib import suppress
from pathlib import Path
from urllib.parse import urljoin

import pytest
from playwright.sync_api import Browser, Error

from evote import BallotBox, Choice, Office, encrypt_ballot
from support.desk import Laptop, Organiser, laptop
from support.desk_data import OBSERVATION, STICKS
from support.desk_disk_checks import achieved, folder_of, verify_nothing_in_clear
from support.desk_wizard import Room
from support.site_browser import LARGE, launch
from support.waiting import DEADLINE

KIND = "lists"


class Stopped(Exception):
    pass


class Mishaps:
    """Strikes soon after a random press, and not too often in one step, or the deal would never end."""

    def __init__(self, seed: int, wanted: int, gap: int) -> None:
        self.chance, self.left, self.gap, self.until = random.Random(seed), wanted, gap, 2
        self.by_step = Counter[str]()

    def strikes(self, step: str) -> bool:
        self.until -= 1
        if self.until > 0 or not self.left or self.by_step[step] >= 3:
            return False
        self.by_step[step] += 1
        self.left, self.until = self.left - 1, self.chance.randint(1, self.gap)
        return True


class Unlucky(Organiser):
    mishaps: Mishaps

    def press(self, button) -> None:
        if not self.mishaps.strikes(self.page.title()):
            return super().press(button)
        emblem = urljoin(self.page.url, "/static/site/emblem.svg")
        (self.find(button) if isinstance(button, str) else button).evaluate(
            "one => setTimeout(() => one.click())"
        )
        for _ in range(int(self.mishaps.chance.expovariate(1 / 15))):  # the desk works on meanwhile
            self.page.request.get(emblem, timeout=DEADLINE * 1000)
        raise Stopped


def go_on(at: Organiser, room: Room, machine: Laptop) -> bool:
    """Do the one thing that the page offers; tell whether the election is finished."""
    page = at.page.url.split("/")[-2]
    if page == "session":
        room.answer()
    elif page == "new":
        at.name(KIND)
    elif page in ("ballots", "electors") and not at.page.locator(".faults, .notice.good").count():
        getattr(at, page)(KIND)
    elif page in ("hours", "bureau"):
        getattr(at, page)()
    elif at.page.locator(".faults").count():
        at.mend()
    elif at.page.get_by_text("Minutes and results").count():
        return True
    elif at.page.locator(".past a").count():
        at.press(at.page.locator(".past a").first)  # the second link copies the election
    else:
        if at.page.get_by_role("button", name="Close and count").count():
            room.counting = True
            cast(folder_of(machine.home))
        at.press(
            at.page.locator(
                "main :is(.election, #next, form.flow, form.buttons:not([action])) .button, main:not(:has(.election)) .title-row a"
            ).first
        )
    return False


def cast(folder: Path) -> None:
    with BallotBox.open(folder) as box:
        (contest,) = box.public.manifest.contests
        for voter in ("1001", "1005", "1010") if not box.turnout()[contest.id] else ():
            ballot = encrypt_ballot(box.public, box.slot(voter, contest.id), Choice.list("avenir"))
            box.cast(voter, ballot.to_bytes())


def kill(browser: Browser) -> None:
    for one in browser.new_browser_cdp_session().send("SystemInfo.getProcessInfo")["processInfo"]:
        with suppress(ProcessLookupError):
            os.kill(one["id"], signal.SIGKILL)
    with suppress(Error):
        browser.close()


def hold_one(browser: Browser, home: Path, mishaps: Mishaps) -> None:
    with laptop(home) as machine:
        machine.plug_in(*STICKS)
        room, own, before = Room(None, home / "Downloads"), launch(browser.browser_type), set()
        while True:
            room.at = at = Unlucky(own.new_context(**LARGE))
            at.mishaps = mishaps
            at.page.goto(machine.start())
            try:
                while not go_on(at, room, machine):
                    pass
                break
            except Stopped:
                what = mishaps.chance.choice(("browser", "program", "power"))
            if what != "browser":
                machine.stop(signal.SIGKILL if what == "power" else signal.SIGINT)
                verify_nothing_in_clear(machine.home)
                assert before <= (before := achieved(machine.home))
            if what == "program":
                at.page.context.close()
            else:
                kill(own)
                own = launch(browser.browser_type)
        own.close()
        verify_nothing_in_clear(machine.home)
        assert before | {OBSERVATION, "end"} <= achieved(machine.home)
        office = Office(folder_of(machine.home))
        assert office.verify().verified
        (seats,) = office.count().seats.values()
        assert [one.votes for one in seats.lists] == [0, 3]
        assert "Traceback" not in machine.said.read_text()


@pytest.mark.exhaustive
def test_desk_resumes_after_fifty_random_crashes(browser: Browser, tmp_path: Path) -> None:
    mishaps = Mishaps(2, 50, gap=7)
    while mishaps.left:
        mishaps.by_step.clear()
        hold_one(browser, tmp_path / str(mishaps.left), mishaps)
