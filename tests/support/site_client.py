# SPDX-License-Identifier: GPL-3.0-or-later
"""A voting site client without JavaScript, for voters, officers and anonymous visitors."""

from __future__ import annotations

import re
import secrets
from itertools import count

import httpx
from bs4 import BeautifulSoup

from support.django_in_process import messages_sent
from support.form_client import Tab, text_of
from support.local_site import LocalSite
from support.site_browser import VotingSite
from support.site_stages import PASSWORD

_addresses = count(1)


class Stranger(Tab):
    """Somebody with a browser of their own, at an address of their own unless one is given."""

    def __init__(self, site: LocalSite | VotingSite, address: str = "", language: str = "en") -> None:
        super().__init__(site.application if isinstance(site, LocalSite) else None, site.url, language)
        self.site = site
        self.http.headers["X-Forwarded-For"] = address or f"2001:db8::{next(_addresses):x}"
        self.http.headers["Accept-Encoding"] = "identity"  # compression pads at random; tests compare lengths

    def cookie(self, name: str) -> str:
        """Return a cookie, whose name has a prefix under TLS; nothing if there is none."""
        return self.http.cookies.get(name) or self.http.cookies.get(f"__Host-{name}", "")

    def post(self, path: str, *, follow: bool = True, **fields: str) -> httpx.Response:
        """Send a form without opening its page, with the cookie that the page would have set."""
        if not self.cookie("csrftoken"):
            url = self.http.base_url
            name = "__Host-csrftoken" if url.scheme == "https" else "csrftoken"
            self.http.cookies.set(
                name, secrets.token_hex(16), url.host.replace("localhost", "localhost.local")
            )
        fields["csrfmiddlewaretoken"] = self.cookie("csrftoken")
        answer = self.http.post(path, data=fields, headers={"Origin": self.site.url}, follow_redirects=follow)
        assert answer.status_code < 500, answer.text
        messages_sent()
        return answer

    def ask(self, identifier: str, number: str, *, follow: bool = True) -> httpx.Response:
        """Ask for a one-time code."""
        return self.post("/sign-in/", follow=follow, identifier=identifier, number=number)

    def code_of(self, voter: dict[str, str]) -> str:
        """Ask for a one-time code, with the voter's phone at hand."""
        before = self.site.now()
        self.ask(voter["identifier"], voter["number"], follow=False)
        return self.site.wait_for(rf"{re.escape(voter['phone'])}: \D*([\d ]+)\n", before)

    def enters(self, code: str) -> bool:
        """Type a one-time code; tell whether this signs in."""
        return self.post("/sign-in/code/", follow=False, code=code).headers.get("Location") == "/scrutins/"

    def is_signed_in(self) -> bool:
        """Tell whether the site knows who it is."""
        answer = self.http.get("/scrutins/", follow_redirects=False)
        return answer.status_code == 200 or answer.headers.get("Location", "").startswith("/scrutins/")


def signed_in(site: LocalSite | VotingSite, voter: dict[str, str]) -> Stranger:
    stranger = Stranger(site)
    assert stranger.enters(stranger.code_of(voter))
    assert stranger.is_signed_in()  # only this first visit skips the list
    return stranger


def officer(site: LocalSite, name: str) -> Stranger:
    """Return one of `OFFICERS`, signed in and at their page."""
    stranger = Stranger(site)
    stranger.post("/office/sign-in/", follow=False, username=name, password=PASSWORD)
    return stranger.visit("/office/")


def other(code: str) -> str:
    """Return a wrong code."""
    return f"{(int(code) + 1) % 10 ** len(code):0{len(code)}}"


def changed(text: str, place: int) -> str:
    """Return a text with another letter at a place."""
    letters = list(text)
    letters[place] = "B" if letters[place] == "A" else "A"
    return "".join(letters)


def words(answer: httpx.Response) -> str:
    """Return what a page says, without its markup."""
    return text_of(BeautifulSoup(answer.text, "html.parser").main)
