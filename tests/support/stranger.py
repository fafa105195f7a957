# SPDX-License-Identifier: GPL-3.0-or-later
"""Somebody who speaks HTTP with the voting site, as a browser that runs no programs."""

from __future__ import annotations

import re
import time
from itertools import count

import httpx

from support.browsing import VotingSite

_addresses = count(1)


class Stranger:
    """Somebody with a browser of their own, at an address of their own unless one is given."""

    def __init__(self, site: VotingSite, address: str = "") -> None:
        self.site = site
        headers = {"X-Forwarded-For": address or f"192.0.2.{next(_addresses)}", "Accept-Language": "en"}
        headers["Accept-Encoding"] = (
            "identity"  # compression pads answers at random, and tests compare lengths
        )
        self.http = httpx.Client(
            base_url=site.url,
            headers=headers,
            follow_redirects=True,
            limits=httpx.Limits(max_keepalive_connections=0),
            timeout=60,
        )

    def post(self, path: str, **fields: str) -> httpx.Response:
        """Fill in the form of a page."""
        if "csrftoken" not in self.http.cookies:
            self.http.get("/sign-in/")
        return self.http.post(path, data={**fields, "csrfmiddlewaretoken": self.http.cookies["csrftoken"]})

    def ask(self, identifier: str, number: str) -> httpx.Response:
        """Ask for a one-time code."""
        return self.post("/sign-in/", identifier=identifier, number=number)

    def code_of(self, voter: dict[str, str]) -> str:
        """Ask for a one-time code, with the voter's phone at hand."""
        before = self.site.now()
        self.ask(voter["identifier"], voter["number"])
        return self.site.wait_for(rf"{re.escape(voter['phone'])}: \D*([\d ]+)\n", before)

    def enters(self, code: str) -> bool:
        """Type a one-time code; tell whether this signs in."""
        return self.post("/sign-in/code/", code=code).url.path == "/scrutins/"

    def is_signed_in(self) -> bool:
        """Tell whether the site knows who it is."""
        return self.http.get("/scrutins/").url.path == "/scrutins/"


def other(code: str) -> str:
    """Return a wrong code."""
    return f"{(int(code) + 1) % 10 ** len(code):0{len(code)}}"


def begin_an_hour() -> None:
    """Wait if limits are about to begin anew."""
    if (left := 3600 - time.time() % 3600) < 60:
        time.sleep(left)
