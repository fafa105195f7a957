# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election on the desk and a site, in a real browser, with no command typed after the start."""

from __future__ import annotations

import json
import time
from functools import partial
from pathlib import Path

import httpx
from playwright.sync_api import Browser, expect

from evote import Office
from support.desk import Organiser, laptop, mail_to, server, vote, vote_on_the_laptop
from support.desk_data import ABSENT, FORGETFUL, HOLDERS, OBSERVATION, STICKS, TITLES, WRONG_CODE, text_of_pdf
from support.desk_wizard import Room
from support.site_browser import LARGE, VotingSite
from support.waiting import DEADLINE, wait_until

CHOICES = {
    "works-council": ("ensemble", "avenir"),
    "lists": ("ensemble", "avenir"),
    "referendum": ("oui", "non"),
}


def until_all_show(site: VotingSite, path: str, text: str) -> None:
    """The site replaces its processes one after the other; only its log tells that no old one is left."""

    def replaced() -> bool:
        first, *restarts = site.said.read_text(encoding="utf-8").split("Received SIGHUP")
        ended = "".join(restarts).count("Finished server process")
        return bool(restarts) and ended >= len(restarts) * first.count("Started server process")

    def shown() -> bool:
        return text in httpx.get(site.url + path, headers={"Accept-Language": "en"}, timeout=DEADLINE).text

    wait_until(lambda: replaced() and shown(), site.said.read_text)


def hold_election(
    browser: Browser,
    folder: Path,
    kind: str,
    *,
    real: bool,
    minutes: int = 600,
    language: str = "en",
    seen=lambda *_: None,
) -> None:
    most, fewest = CHOICES[kind]
    with laptop(folder / "laptop") as machine, server(folder) as (site, password):
        at = Organiser(browser.new_context(**LARGE | {"locale": language}), language, seen)
        at.page.goto(machine.start())
        at.prepare(kind, real=real, minutes=minutes)
        election = at.page.url
        at.look("election")
        at.press("See the ballot as voters will")
        at.tick(most)
        at.look("preview")
        at.press("Back to the election")

        at.press("Start a rehearsal")
        at.wait()
        vote_on_the_laptop(at, 0, most)
        at.look("rehearsal")
        at.press("Close and count")
        at.wait()
        at.reads("Minutes and results")
        expect(at.page.locator(".figures").first).to_contain_text("13")

        machine.plug_in(*STICKS)
        room = Room(at, machine.home / "Downloads")
        at.page.goto(election)
        room.sit("Start the session")
        assert len(list(machine.sticks.glob("*/*.share"))) == len(HOLDERS) - 1
        file, secret = at.hand_over("Hand over to the voting site", folder)
        assert b"example.org" not in file.read_bytes()

        empty = httpx.get(site.url, headers={"Accept-Language": "en"}, timeout=DEADLINE)
        assert "No vote is under way" in empty.text
        office = Organiser(browser.new_context(**LARGE | {"locale": language}), language, seen)
        office.sign_in_to_office(site, password)
        office.receive("Receive an election from the bureau", file, secret)
        office.press("Put it online")
        until_all_show(site, "/", TITLES[kind])
        office.look("online")
        office.press("Send the voter IDs by email")
        office.press("Send them")
        office.look("invited")
        for number, choice in (("1001", most), ("1005", most), ("1010", fewest)):
            mail = partial(mail_to, site, f"e{number}@example.org")
            with browser.new_context(locale="en") as context:
                vote(
                    context,
                    site.url,
                    mail(r"\b([A-Z2-9]{10})\."),
                    number,
                    partial(mail, r": (\d{8})"),
                    choice,
                )

        (on_the_server,) = (site.folder / "elections").glob("[!.]*")
        if real:
            closes = Office(on_the_server).election.timetable.closes
            wait_until(lambda: time.time() > closes + 1, "the closing time")
        office.press("Back to the election")
        file, _ = office.hand_over("Hand over to the bureau" if real else "Stop the vote early", folder)
        at.receive("Receive it back", file)
        room.counting, room.typed = True, []
        room.sit("Start the count")
        assert room.mistyped
        assert FORGETFUL in room.typed
        assert ABSENT not in room.typed
        at.look("minutes")
        printed = text_of_pdf(at.download("Download the minutes (PDF)"))
        assert TITLES[kind] in printed
        assert OBSERVATION in printed

        file, _ = at.hand_over("Hand over to the voting site", folder)
        office.receive("Receive it back", file)
        office.press("Put it online")
        until_all_show(site, "/results/", "record.tar")
        assert (at.broken, office.broken) == ([], [])

        counted = max((site.folder / "elections").glob("[!.]*"))
        assert Office(counted).verify().verified
        assert Office(counted).election.manifest.mode == ("REAL" if real else "TEST")
        results = [json.loads(one.read_bytes()) for one in (counted / "record" / "results").glob("*.json")]
        assert results
        for one in results:
            assert one["counts"][0] == 0
            assert sorted(one["counts"][1:3]) == [1, 2]
        assert not list(site.folder.rglob("*.share"))
        addresses = " ".join(one.url for one in (*at.sent, *office.sent))
        for path in (one for one in folder.rglob("*") if one.is_file()):
            data = path.read_bytes()
            assert not [code for code in (*HOLDERS.values(), WRONG_CODE, secret) if code.encode() in data], (
                path
            )
        assert not [code for code in HOLDERS.values() if code.split()[0] in addresses]
        assert "Traceback" not in machine.said.read_text()
        assert "ERROR" not in machine.said.read_text() + site.said.read_text()
