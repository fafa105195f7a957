# SPDX-License-Identifier: GPL-3.0-or-later
"""Is what a site serves what was sealed? `evote-site compare https://vote.example.org ELECTION-ID`.

Anybody can ask, from anywhere, as often as they like. With a voter's session cookie it reads the ballot pages too. The
programs are compared with those of this installation, and this installation with the seal.
"""

from __future__ import annotations

import hashlib
import json
import re
import sys
from collections.abc import Callable, Iterable
from getpass import getpass
from html.parser import HTMLParser
from urllib.parse import urljoin

import requests

from evote.errors import REFUSALS
from evote.manifest import Manifest, Software
from evote.record import layout
from evote.record.acts import Seal
from evote.record.amendments import Amendment
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord
from evote.software import software_digest
from voting_site.asset_digests import in_groups, program_names, site_digest, static_file, style_sheet
from voting_site.security_headers import POLICY, page_policy


class Altered(Exception):
    """What is served is not what was sealed."""


class Unchecked(Exception):
    """The comparison could not be made, which says nothing about the site."""


class Page(HTMLParser):
    """What a page loads and runs."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.loaded: set[str] = set()
        self.settings = ""
        self.styles = ""
        self._inside = ""
        self._programs = 0
        self.feed(text)
        if self._programs != text.lower().count("<script"):
            raise Altered("The page hides a program.")

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Note a program or a style; refuse one that stands in the page itself."""
        given = dict(attrs)
        if len(given) != len(attrs):  # browsers heed the first, and this parser the last
            raise Altered("The page hides a program.")
        if any(name.startswith("on") for name in given) or str(given.get("href")).startswith("javascript:"):
            raise Altered("The page has a program in an attribute.")
        self._programs += tag == "script"
        self._inside = (
            "settings" if tag == "script" and given == {"id": "settings", "type": "application/json"} else tag
        )
        if self._inside in ("script", "iframe", "object", "embed"):
            sources = {value or "" for name, value in attrs if name in ("src", "href", "xlink:href")}
            self.loaded |= sources or {"a program in the page itself"}
        if tag == "link" and given.get("rel") != "icon":
            self.loaded.add(given.get("href") or "")

    def handle_data(self, data: str) -> None:
        """Note the page's settings and its style sheet."""
        if self._inside == "settings":
            self.settings += data
        elif self._inside == "style":
            self.styles += data

    def handle_endtag(self, tag: str) -> None:  # noqa: ARG002
        """Note that neither goes on."""
        self._inside = ""


def verify_served(address: str, election: str, session: str = "") -> int:
    """Compare every program of a site's pages; return how many there were.

    Raises:
        Altered: One sentence that says what is not as it was sealed.
        Unchecked: The site does not answer, or this installation is of another version.
    """
    election = "".join(election.split()).lower()  # posters have it in groups
    if not re.fullmatch("[0-9a-f]{64}", election):
        raise Unchecked("An election ID has 64 digits and letters from a to f.")
    address = address if "://" in address else f"https://{address}"
    browser = requests.Session()
    cookie = "__Host-sessionid" if address.startswith("https:") else "sessionid"
    browser.cookies.update({cookie: session} if session else {})

    def get(path: str) -> requests.Response:
        answer = browser.get(urljoin(address, path), timeout=30)
        if not answer.ok:
            raise Unchecked(f"{path} answers with status {answer.status_code}.")
        return answer

    def fetch(path: str) -> bytes:
        return get(path).content

    def page(path: str) -> Page:
        answer = get(path)
        found = Page(answer.text)
        accent = re.search("--accent: (#[0-9a-f]{6});", found.styles)
        colour = accent[1] if accent else "#000000"
        if found.styles != style_sheet(colour):
            raise Altered(f"{path} does not have this version's style sheet.")
        if answer.headers.get(POLICY) != page_policy(colour):
            raise Altered(f"{path} lets a browser run programs of others.")
        return found

    apis = {one["election"]: one["api"] for one in json.loads(Page(get("/proof/").text).settings)}
    if election not in apis:
        raise Altered("The site shows another election.")
    sealed = _in_force(lambda name: fetch(f"{apis[election]}/{name}"), election)
    if sealed.digest != software_digest():
        raise Unchecked(f"This installation is not the sealed one: install {sealed.name} {sealed.release}.")

    def compare(names: Iterable[str]) -> None:
        for name in names:
            if fetch(f"/static/{name}") != static_file(name).read_bytes():
                raise Altered(f"/static/{name} is not of the published program.")

    names = (*program_names(), "site/receipt.css")  # all, since a script can import one that no page names
    compare(name for name in names if name.startswith("client/"))
    if in_groups(site_digest()) not in get("/program/").text:
        raise Unchecked(
            "The site says that it runs another evote-site than this one; see its page /program/."
        )
    compare(name for name in names if name.startswith("site/"))
    ballots = get("/scrutins/").text if session else ""
    voting = re.findall(r'href="(/scrutins/[^"/]+/[^"/]+/)"', ballots)
    if session and not voting:
        raise Unchecked("This session has ended, or its voter has no ballot.")
    loaded = {source for path in ("/", "/sign-in/", "/proof/", *voting) for source in page(path).loaded}
    if strange := loaded - {f"/static/{name}" for name in names}:
        raise Altered(f"{min(strange)} is not of the published program.")
    return len(names)


def _in_force(fetch: Callable[[str], bytes], election: str) -> Software:
    """Return the software that the bureau sealed, or has approved since."""
    seal, manifest = fetch("seal.json"), fetch("manifest.json")
    if hashlib.sha256(seal).hexdigest() != election:
        raise Altered("The seal is not that of the election.")
    if hashlib.sha256(manifest).digest() != Seal.from_bytes(seal).manifest:
        raise Altered("The manifest is not the sealed one.")
    count = min(json.loads(fetch("election"))["amendments"], layout.MAX_AMENDMENTS)
    acts = (fetch(f"record/{layout.amendment_path(number)}") for number in range(1, count + 1))
    parts = Seal.from_bytes(seal), Manifest.from_bytes(manifest), KeyRecord.from_bytes(fetch("keys.json"))
    return PublicElection(*parts, tuple(map(Amendment.from_bytes, acts))).software


def main(address: str, election: str, session: str = "") -> None:
    """Print the answer, and exit with 0 (right), 1 (wrong) or 3 (could not be checked). A session `-` is asked for."""
    try:
        count = verify_served(address, election, getpass("Session cookie: ") if session == "-" else session)
    except Altered as error:
        sys.exit(f"DO NOT VOTE THERE. {error}")
    except Unchecked as error:
        reason = str(error)
    except requests.RequestException as error:
        reason = f"{address} does not answer ({type(error).__name__})."
    except (*REFUSALS, ValueError, LookupError, TypeError):
        reason = f"{address} does not answer as a voting site of this version does."
    else:
        print(f"{count} files are those of the published program.")
        return
    print(f"Could not be checked. {reason}", file=sys.stderr)
    sys.exit(3)


if __name__ == "__main__":
    main(*sys.argv[1:])
