# SPDX-License-Identifier: GPL-3.0-or-later
"""Officers and other visitors of the voting site, with browsers that run no programs."""

from __future__ import annotations

import re
from collections.abc import Iterator
from html import unescape
from pathlib import Path

import httpx

from evote.box import BallotBox
from evote.record.reference import Receipt
from support import honest_server as office
from support.browsing import VotingSite, command
from support.tour import PASSWORD

CONTEST = "cspm-1"


class Visitor(httpx.Client):
    """Somebody with a browser that runs no programs."""

    def __init__(self, site: VotingSite) -> None:
        super().__init__(
            base_url=site.url, headers={"Accept-Language": "en"}, follow_redirects=True, timeout=60
        )

    def send(self, *given: object, **options: object) -> httpx.Response:
        answer = super().send(*given, **options)
        assert answer.status_code < 500, answer.text
        return answer

    def fill(self, path: str, **fields: str) -> httpx.Response:
        """Fill in a form and send it."""
        if "csrftoken" not in self.cookies:
            self.get("/sign-in/")
        return self.post(path, data=fields | {"csrfmiddlewaretoken": self.cookies["csrftoken"]})


def cast(folder: Path, voter: str, contest: str = CONTEST, choice: str = "blank") -> Receipt:
    """Vote, and publish the ballot."""
    with BallotBox.open(folder) as box:
        receipt = box.cast(voter, office.encrypt(box, voter, contest, choice).to_bytes())
        box.publish(forced=True)
    return receipt


def changed(text: str, place: int) -> str:
    """Return a text with another letter at a place."""
    letters = list(text)
    letters[place] = "B" if letters[place] == "A" else "A"
    return "".join(letters)


def new_password(site: VotingSite, name: str, role: str) -> str:
    """Make an officer without an authenticator."""
    made = command(site, "make_officer", name, "--role", role, "--password-alone")
    return re.search(r"first sign-in: (\S+)", made.stdout)[1]


def signed_in(site: VotingSite, name: str, role: str) -> Iterator[Visitor]:
    with Visitor(site) as visitor:
        visitor.fill("/office/sign-in/", username=name, password=new_password(site, name, role))
        visitor.fill("/office/", new_password1=PASSWORD, new_password2=PASSWORD)
        yield visitor


def words(page: str) -> str:
    """Return what a page says, without its markup."""
    return " ".join(
        unescape(re.sub("<[^>]+>", " ", page[page.index("<main") : page.index("</main>")])).split()
    )
