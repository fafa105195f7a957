# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares a live site's program files with the seal: `evote-site compare https://vote.example.org ELECTION-ID`.

Anybody can run it, from anywhere. With a voter's session cookie it also checks which scripts the ballot pages load.
The site's scripts are compared with those of this installation, and this installation with the seal. The pages' markup
is not compared, and it is enough to read or change a vote.
"""

from __future__ import annotations

import hashlib
import json
import re
import sys
from collections.abc import Callable, Iterable
from getpass import getpass
from html.parser import HTMLParser
from urllib.parse import urljoin, urlsplit

import requests

from evote import KeyRecord, PublicElection
from evote._core.manifest.sealed_manifest import Software
from evote._core.params import MAX_AMENDMENTS
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote.errors import REFUSALS, CouldNotCheck
from evote.manifest import Manifest
from evote.record import Seal
from evote.software import software
from evote.web._hosting.screens.assets import library_files, style_sheet
from evote.web._hosting.screens.number_formatting import grouped_hex
from evote.web._hosting.security_headers import CSP_HEADER, page_policy
from voting_site.serving.asset_digests import script_names, site_digest, static_files

_VOTE_PATH = re.compile("/e/([a-z0-9_-]+)/")
_MAX_LISTED_VOTES = 500


class SiteAltered(Exception):
    """The live voting site serves something other than the software or election that was approved before voting."""


class CheckInconclusive(Exception):
    """A live voting site could not be compared with the approved software, which says nothing about its honesty."""


class PageResources(HTMLParser):
    """Parses an HTML page for the URLs that it loads, its inline style sheet and its JSON settings."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.loaded: set[str] = set()
        self.settings = ""
        self.styles = ""
        self._current_tag = ""
        self._script_count = 0
        self.feed(text)
        if self._script_count != text.lower().count("<script"):
            raise SiteAltered("The page hides a program.")

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        """Collect the URLs that an HTML tag loads and note inline scripts; raise SiteAltered for an event handler."""
        attributes = dict(attrs)
        if len(attributes) != len(attrs):  # browsers heed the first, and this parser the last
            raise SiteAltered("The page hides a program.")
        if any(name.startswith("on") for name in attributes) or str(attributes.get("href")).startswith(
            "javascript:"
        ):
            raise SiteAltered("The page has a program in an attribute.")
        self._script_count += tag == "script"
        self._current_tag = (
            "settings"
            if tag == "script" and attributes == {"id": "settings", "type": "application/json"}
            else tag
        )
        if self._current_tag in ("script", "iframe", "object", "embed"):
            sources = {value or "" for name, value in attrs if name in ("src", "href", "xlink:href")}
            self.loaded |= sources or {"a program in the page itself"}
        if tag == "link" and attributes.get("rel") != "icon":
            self.loaded.add(attributes.get("href") or "")

    def handle_data(self, data: str) -> None:
        """Collect the text of the page's JSON settings and inline style sheet."""
        if self._current_tag == "settings":
            self.settings += data
        elif self._current_tag == "style":
            self.styles += data

    def handle_endtag(self, tag: str) -> None:  # noqa: ARG002
        """Stop collecting text at the end of an element."""
        self._current_tag = ""


def verify_served(address: str, election: str, session: str = "") -> int:
    """Compare every script that a live voting site serves with the local copy; return the number of files compared.

    Raises:
        SiteAltered: The site serves something that was not sealed; the message says what.
        CheckInconclusive: The site does not answer, or this installation is of another version.
    """
    election = "".join(election.split()).lower()  # pages show it in groups
    if not re.fullmatch("[0-9a-f]{64}", election):
        raise CheckInconclusive("An election ID has 64 digits and letters from a to f.")
    address = address if "://" in address else f"https://{address}"
    browser = requests.Session()

    def get(path: str) -> requests.Response:
        response = browser.get(urljoin(address, path), timeout=30)
        if not response.ok:
            raise CheckInconclusive(f"{path} answers with status {response.status_code}.")
        return response

    def fetch(path: str) -> bytes:
        return get(path).content

    def page(path: str) -> PageResources:
        response = get(path)
        found = PageResources(response.text)
        accent = re.search("--accent: (#[0-9a-f]{6});", found.styles)
        colour = accent[1] if accent else "#000000"
        if found.styles != style_sheet(colour):
            raise SiteAltered(f"{path} does not have this version's style sheet.")
        if response.headers.get(CSP_HEADER) != page_policy(colour):
            raise SiteAltered(f"{path} lets a browser run programs of others.")
        return found

    home, api = _find_election(address, election, get)
    cookie = "__Host-sessionid" if address.startswith("https:") else "sessionid"
    own = "".join(f"-{name}" for name in _VOTE_PATH.findall(home))
    browser.cookies.update({cookie + own: session} if session else {})
    sealed = _approved_software(lambda name: fetch(f"{api}/{name}"), election)
    if sealed.digest != software().digest:
        raise CheckInconclusive(
            f"This installation is not the sealed one: install {sealed.name} {sealed.release}."
        )

    def compare(names: Iterable[str]) -> None:
        for name in names:
            if fetch(f"/static/{name}") != static_files()[name].read_bytes():
                raise SiteAltered(f"/static/{name} is not of the published program.")

    names = (*script_names(), "site/receipt.css")  # all, since a script can import one that no page names
    compare(name for name in names if name in library_files())  # the seal covers these
    if grouped_hex(site_digest()) not in get(f"{home}program/").text:
        raise CheckInconclusive(
            f"The site says that it runs another evote-site than this one; see its page {home}program/."
        )
    compare(name for name in names if name not in library_files())
    ballots = get(f"{home}scrutins/").text if session else ""
    voting = re.findall(rf'href="({home}scrutins/[^"/]+/[^"/]+/)"', ballots)
    if session and not voting:
        raise CheckInconclusive("This session has ended, or its voter has no ballot.")
    loaded = {
        source for path in (home, f"{home}sign-in/", f"{home}proof/", *voting) for source in page(path).loaded
    }
    if unexpected := loaded - {f"/static/{name}" for name in names}:
        raise SiteAltered(f"{min(unexpected)} is not of the published program.")
    return len(names)


def _find_election(address: str, election: str, get: Callable[[str], requests.Response]) -> tuple[str, str]:
    """Return the paths of the vote that shows an election, and of its web API.

    An address below `/e/` names the vote. With any other, the root is tried, and then the votes that the site lists.
    """

    def api_at(home: str) -> str:
        shown = PageResources(get(f"{home}proof/").text).settings
        apis = {settings["election"]: settings["api"] for settings in json.loads(shown)}
        return str(apis.get(election, ""))

    named = _VOTE_PATH.match(f"{urlsplit(address).path}/")
    home = named[0] if named else "/"
    try:
        if api := api_at(home):
            return home, api
        failure: Exception = SiteAltered("The site shows another election.")
    except (CheckInconclusive, ValueError) as error:  # such as a root that only lists votes
        failure = error
    try:
        listed = [] if named else _VOTE_PATH.findall(get("/e/").text)
    except CheckInconclusive:  # the list is only a help in finding the vote
        listed = []
    for name in listed[:_MAX_LISTED_VOTES]:
        try:
            if api := api_at(f"/e/{name}/"):
                return f"/e/{name}/", api
        except CheckInconclusive as error:  # it may be this one
            failure = error
    if listed and not isinstance(failure, CheckInconclusive):
        raise CheckInconclusive(
            "None of the votes that the site lists has this ID. Give the vote's own address."
        )
    raise failure


def _approved_software(fetch: Callable[[str], bytes], election: str) -> Software:
    """Return the software release and digest that the election bureau approved for an election.

    That is the one in the seal, which froze the election before voting, unless an amendment has replaced it.
    """
    seal, manifest = fetch("seal.json"), fetch("manifest.json")
    if hashlib.sha256(seal).hexdigest() != election:
        raise SiteAltered("The seal is not that of the election.")
    if hashlib.sha256(manifest).digest() != Seal.from_bytes(seal).manifest:
        raise SiteAltered("The manifest is not the sealed one.")
    count = min(json.loads(fetch("election"))["amendments"], MAX_AMENDMENTS)
    acts = (fetch(f"record/{paths.amendment_path(number)}") for number in range(1, count + 1))
    parts = Seal.from_bytes(seal), Manifest.from_bytes(manifest), KeyRecord.from_bytes(fetch("keys.json"))
    return PublicElection(*parts, tuple(map(Amendment.from_bytes, acts))).software


def main(address: str, election: str, session: str = "") -> None:
    """Compare a live site's program files with the approved ones, print the verdict, and exit with its status.

    The status is 0 (identical), 1 (altered) or 3 (inconclusive). If `session` is `-`, the cookie is prompted for.
    """
    try:
        count = verify_served(address, election, getpass("Session cookie: ") if session == "-" else session)
    except SiteAltered as error:
        sys.exit(f"DO NOT VOTE THERE. {error}")
    except (CheckInconclusive, CouldNotCheck) as error:
        reason = str(error)
    except requests.RequestException as error:
        reason = f"{address} does not answer ({type(error).__name__})."
    except (*REFUSALS, ValueError, LookupError, TypeError):
        reason = f"{address} does not answer as a voting site of this version does."
    else:
        print(f"{count} files are those of the published program.")
        print("Only program files were compared. The site can still read or change votes through its pages.")
        return
    print(f"Could not be checked. {reason}", file=sys.stderr)
    sys.exit(3)
