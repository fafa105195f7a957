# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's desk in the test's process: its scheduler, a clock that tests move, and trustees with emailed links."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import httpx
import time_machine
from django.core import mail

from evote import BallotBox, Choice, encrypt_ballot
from evote.office import Exchange
from support.asgi import AsgiTransport
from support.desk_client import Desk, server
from support.hosted import HostedElection
from support.outbox import send_due

START = 1_900_000_800
"""The time at which a test begins: 17 March 2030, 18:00 UTC."""
HOUR, DAY = 3600, 86_400
HOURS = {
    "zone": "UTC",
    "opens_day": "2030-03-24",
    "opens_hour": "18:00",
    "closes_day": "2030-03-25",
    "closes_hour": "18:00",
}
OPENS, CLOSES = START + 7 * DAY, START + 8 * DAY
TRUSTEES = {"anne": "Anne", "paul": "Paul", "claire": "Claire"}
BUREAU = {"key_holder": "trustees"} | {
    f"{field}-{row}": value
    for row, (trustee, name) in enumerate(TRUSTEES.items())
    for field, value in (("name", name), ("email", f"{trustee}@home.example"))
}


class Site:
    """A running site, with an organiser's tab as `desk`."""

    def __init__(self, desk: Desk, clock: time_machine.Traveller) -> None:
        from voting_site.desk.hosted.scheduler import Scheduler

        self.desk, self.clock, self.scheduler = desk, clock, Scheduler()

    def tick(self) -> None:
        """Let the scheduler run until mail has followed the other steps."""
        with patch.dict(self.scheduler.jobs):
            self.scheduler.jobs.pop(
                "check", None
            )  # after a jump of the clock, it would race with the publication
            for _ in range(2):
                for thread in self.scheduler.start_due():
                    thread.join()
        send_due()

    def look(self) -> Desk:
        """Run the scheduler, and show the overview again, as its script would."""
        self.tick()
        return self.desk.step()

    def move_to(self, moment: float) -> None:
        """Let time pass with nobody online."""
        self.clock.move_to(moment)
        self.tick()

    def return_at(self, moment: float) -> Desk:
        """Let time pass; the organiser then signs in again."""
        self.move_to(moment)
        return (
            self.desk.go().fill(username="organiser", password="chosen at the first sign-in").press("Sign in")
        )

    def cast(self, ballots: dict[str, str], contest: int = 0) -> None:
        """Cast each voter's choice, given as text, in the election of the present page."""
        with BallotBox.open(self.desk.office.folder) as box:
            chosen = box.public.manifest.contests[contest]
            for voter, text in ballots.items():
                ballot = encrypt_ballot(
                    box.public, box.slot(voter, chosen.id), Choice.from_text(text, chosen)
                )
                box.cast(voter, ballot.to_bytes())


@contextmanager
def hosting(folder: Path, now: float = START, **settings: str) -> Iterator[Site]:
    with (
        time_machine.travel(now, tick=False) as clock,
        patch("evote.web._hosting.jobs.publish.ClockJumpDetector"),  # the tests move the clock
        server(folder, **settings) as desk,
    ):
        yield Site(desk, clock)


def mails_to(address: str) -> list[str]:
    return [message.body for message in mail.outbox if message.to == [address]]


def link_in(text: str) -> str:
    return re.search(r"https://\S+#[\w-]+", text)[0]


def api_of(desk: Desk, link: str) -> httpx.Client:
    """Return a client for the API behind a link, through the whole site."""
    base, _, token = link.partition("#")
    headers = {"Authorization": f"Bearer {token}"}
    return httpx.Client(transport=AsgiTransport(desk.application), base_url=f"{base}v1/", headers=headers)


class Bureau(HostedElection):
    """The trustees of an election. With `over_http`, they use their emailed links through the site of `desk`."""

    def __init__(self, folder: Path, root: Path, desk: Desk | None = None) -> None:
        self.root, self.folder, self.clock, self._desk = root, folder, time.time, desk
        self.exchange = Exchange(self.folder, used_keys=folder.parent / ".desk" / "used-keys")
        self.office, self.codes, self.over_http = self.exchange.office, {}, False
        self.links: dict[str, str] = {}

    def client(self, participant: str = "") -> httpx.Client:
        mailed = [body for body in mails_to(f"{participant}@home.example") if "#" in body]
        return api_of(self._desk, self.links.get(participant) or link_in(mailed[-1]))

    def sign_all(self, *trustees: str) -> None:
        """Let these trustees, by default all, do whatever is due but the share check and the end of the log."""
        self.exchange.advance()
        while self.play(*(trustees or TRUSTEES), steps=("drill", "sign", "decrypt")):
            pass
