# SPDX-License-Identifier: GPL-3.0-or-later
"""Is what a site serves what was sealed? `python -m voting_site.served https://vote.example.org ELECTION-ID [-]`.

Anybody can ask, from anywhere, as often as they like. With `-` it asks for the session cookie of a voter, unseen, and
reads the page of a vote too. The programs are compared with those of this installation, and this installation with the
seal.
"""

from __future__ import annotations

import hashlib
import json
import re
import sys
from getpass import getpass
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import urljoin

import requests

from evote.manifest import Manifest
from evote.record.acts import Seal
from evote.software import client_folder, software_digest
from voting_site.headers import HEADERS

POLICY = "Content-Security-Policy"
FOLDERS = {"site": Path(__file__).parent / "static", "client": client_folder()}


class Altered(Exception):
    """What is served is not what was sealed."""


class Page(HTMLParser):
    """What a page loads and runs."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.loaded: set[str] = set()
        self.settings = ""
        self._inside = False
        self._programs = 0
        self.feed(text)
        if self._programs != text.lower().count("<script"):
            raise Altered("The page hides a program.")

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Note a program or a style; refuse one that stands in the page itself."""
        given = dict(attrs)
        if any(name.startswith("on") for name in given) or str(given.get("href")).startswith("javascript:"):
            raise Altered("The page has a program in an attribute.")
        self._programs += tag == "script"
        self._inside = tag == "script" and given.get("type") == "application/json"
        if tag in ("script", "iframe", "object", "embed") and not self._inside:
            sources = {value or "" for name, value in attrs if name in ("src", "href", "xlink:href")}
            self.loaded |= sources or {"a program in the page itself"}
        if tag == "link" and given.get("rel") != "icon":
            self.loaded.add(given.get("href") or "")

    def handle_data(self, data: str) -> None:
        """Note the page's settings."""
        if self._inside:
            self.settings += data


def verify_served(address: str, election: str, session: str = "") -> int:
    """Compare every program of a site's pages; return how many there were.

    Raises:
        Altered: One sentence that says what is not as it was sealed.
    """
    election = "".join(election.split()).lower()  # posters have it in groups
    browser = requests.Session()
    cookie = "__Host-sessionid" if address.startswith("https:") else "sessionid"
    browser.cookies.update({cookie: session} if session else {})

    def get(path: str) -> requests.Response:
        answer = browser.get(urljoin(address, path), timeout=30)
        if not answer.ok:
            raise Altered(f"{path} is not there ({answer.status_code}).")
        return answer

    def fetch(path: str) -> bytes:
        return get(path).content

    def page(path: str) -> Page:
        answer = get(path)
        if answer.headers.get(POLICY) != HEADERS[POLICY]:
            raise Altered(f"{path} lets a browser run programs of others.")
        return Page(answer.text)

    proof = page("/proof/")
    apis = {one["election"]: one["api"] for one in json.loads(proof.settings)}
    if election not in apis:
        raise Altered("The site shows another election.")
    api = apis[election]
    seal, manifest = fetch(f"{api}/seal.json"), fetch(f"{api}/manifest.json")
    if hashlib.sha256(seal).hexdigest() != election:
        raise Altered("The seal is not that of the election.")
    if hashlib.sha256(manifest).digest() != Seal.from_bytes(seal).manifest:
        raise Altered("The manifest is not the sealed one.")
    sealed = Manifest.from_bytes(manifest).software
    if sealed.digest != software_digest():
        raise Altered(f"This installation is not the sealed one: install {sealed.name} {sealed.release}.")
    voting = re.findall(r'href="(/scrutins/[^"/]+/[^"/]+/)"', fetch("/scrutins/").decode()) if session else []
    loaded = proof.loaded.union(*(page(path).loaded for path in ("/", *voting)))
    for source in loaded:
        named = re.fullmatch(r"/static/(site|client)/([a-z0-9/-]+\.(?:js|css))", source)
        own = FOLDERS[named[1]] / named[2] if named else None
        if own is None or not own.is_file() or fetch(source) != own.read_bytes():
            raise Altered(f"{source} is not of the sealed software.")
    return len(loaded)


if __name__ == "__main__":
    given = [getpass("Session cookie: ") if one == "-" else one for one in sys.argv[1:]]
    try:
        print(f"{verify_served(*given)} files are those of the sealed software.")
    except Altered as error:
        sys.exit(f"DO NOT VOTE THERE. {error}")
    except requests.RequestException as error:
        sys.exit(f"The site could not be read: {error}")
