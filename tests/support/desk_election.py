# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole election in a real browser: prepared on the laptop, sent to a site once, and held from the laptop by a link."""

from __future__ import annotations

import json
import time
from functools import partial
from pathlib import Path

import httpx
from playwright.sync_api import Browser, expect

from evote import BallotBox, Office
from support.desk import Organiser, laptop, mail_to, server, vote, vote_on_the_laptop
from support.desk_data import ABSENT, FORGETFUL, HOLDERS, OBSERVATION, STICKS, TITLES, WRONG_CODE, text_of_pdf
from support.desk_wizard import Room
from support.hosted_preparation import wait_for_stage
from support.site_browser import LARGE
from support.waiting import DEADLINE, wait_until

CHOICES = {
    "works-council": ("ensemble", "avenir"),
    "lists": ("ensemble", "avenir"),
    "referendum": ("oui", "non"),
}


def _submit(office: Organiser) -> str:
    """Submit a received draft on the server, and return the laptop's link."""
    office.press("Review and submit")
    office.reads("Publish the result anyway")  # the committee's answer, which the server does not ask again
    for draw in office.page.locator("fieldset.lots").all():
        for place, select in enumerate(draw.locator("select").all(), 1):
            select.select_option(index=place)
    if office.page.locator("#witnesses").count():
        office.page.locator("#witnesses").fill("Anne Lefèvre, Paul Garnier")
    office.press("Submit the election")
    office.press("Show the laptop’s link")
    link = office.page.locator("#link").inner_text()
    office.press("Back to the election")
    return link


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

        at.page.goto(election)
        file, secret = at.hand_over("Hand over to the voting site", folder)
        assert b"example.org" not in file.read_bytes()

        office = Organiser(browser.new_context(**LARGE | {"locale": language}), language, seen)
        office.sign_in_to_office(site, password)
        office.receive("Receive an election from the committee", file, secret)
        link = _submit(office)

        at.press("Join an election on a voting site")
        at.look("join")
        at.page.locator("#link").fill(link)
        at.press("Join the election")
        at.look("station")
        machine.plug_in(*STICKS)
        room = Room(at, machine.home / "Downloads")
        room.sit("See what is due")
        assert len(list(machine.sticks.glob("*/*.share"))) == len(HOLDERS) - 1

        wait_for_stage(office.page, "voting")
        address = site.url + office.page.locator("#address").get_attribute("href")
        office.look("online")
        for number, choice in (("1001", most), ("1005", most), ("1010", fewest)):
            mail = partial(mail_to, site, f"e{number}@example.org")
            with browser.new_context(locale="en") as context:
                vote(
                    context,
                    address,
                    mail(r"\b([A-Z2-9]{10})\."),
                    number,
                    partial(mail, r": (\d{8})"),
                    choice,
                )

        (on_the_server,) = (site.folder / "elections").glob("[!.]*")
        if real:
            closes = Office(on_the_server).election.timetable.closes
            wait_until(lambda: time.time() > closes + 1, "the closing time")
        else:  # instead of waiting for the hour
            with BallotBox.open(on_the_server) as box:
                box.propose_closing()
        wait_for_stage(office.page, "closing")
        room.counting, room.typed = True, []
        room.sit("See what is due")
        assert room.mistyped
        assert FORGETFUL in room.typed
        assert ABSENT not in room.typed
        expect(office.find("Download the minutes (PDF)")).to_be_visible(timeout=DEADLINE * 1000)
        office.look("minutes")
        printed = text_of_pdf(office.download("Download the minutes (PDF)"))
        assert TITLES[kind] in printed
        assert OBSERVATION in printed
        assert "record.tar" in httpx.get(f"{address}results/", timeout=DEADLINE).text
        assert (at.broken, office.broken) == ([], [])

        # The laptop has no key of the server's, and so cannot link a voter to a ballot.
        on_laptop = {path.read_bytes() for path in machine.home.rglob("*.key")}
        assert not on_laptop & {path.read_bytes() for path in on_the_server.rglob("*.key")}
        assert Office(on_the_server).verify().verified
        assert Office(on_the_server).election.manifest.mode == ("REAL" if real else "TEST")
        results = [
            json.loads(one.read_bytes()) for one in (on_the_server / "record" / "results").glob("*.json")
        ]
        assert results
        for one in results:
            assert one["counts"][0] == 0
            assert sorted(one["counts"][1:3]) == [1, 2]
        assert not list(site.folder.rglob("*.share"))
        addresses = " ".join(one.url for one in (*at.sent, *office.sent))
        for path in (one for one in folder.rglob("*") if one.is_file()):
            data = path.read_bytes()
            assert not [
                code for code in (*HOLDERS.values(), WRONG_CODE, secret, link[-43:]) if code.encode() in data
            ], path
        assert not [code for code in HOLDERS.values() if code.split()[0] in addresses]
        assert "Traceback" not in machine.said.read_text()
        assert "ERROR" not in machine.said.read_text() + site.said.read_text()
