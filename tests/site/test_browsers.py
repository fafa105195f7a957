# SPDX-License-Identifier: GPL-3.0-or-later
"""The voter guide page by page in Chromium, Firefox and WebKit. With EVOTE_PICTURES set, that folder gets screenshots."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from itertools import product
from pathlib import Path

import httpx
import pytest

from support import site_tour
from support.site_browser import LARGE, PATIENCE, PHONE, Person, VotingSite, chromium, voting_site
from support.webdriver import Driven, firefox, webkitgtk

DEVICES = {"phone": PHONE, "large": LARGE}
VOTERS = {"anna": "fr", "hugo": "en", "lina": "fr"}
FITS = "return document.documentElement.scrollWidth <= arguments[0] && document.querySelector('h1') !== null"


@contextmanager
def people(engine: str, device: str, site: VotingSite, profile: Path) -> Iterator[Callable[[str], Person]]:
    """Start a browser; yield what puts a voter in front of it."""
    if engine == "chromium":
        with chromium() as browser:

            def somebody(name: str) -> Person:
                person = Person(browser.new_context(**DEVICES[device]), site, name, VOTERS[name])
                person.visit(f"/?lang={person.language}")
                return person

            yield somebody
    else:
        with {"firefox": firefox, "webkit": webkitgtk}[engine](profile) as tell:
            yield lambda name: Driven(tell, site, name, VOTERS[name], DEVICES[device])


def look_at(person: Person, pages: Iterator[str], engine: str, device: str) -> int:
    """Check that each page fits the screen; return how many there were."""
    seen = 0
    for page in pages:
        assert person.run(FITS, DEVICES[device]["viewport"]["width"]), page
        if folder := os.environ.get("EVOTE_PICTURES"):
            Path(folder, f"{engine}-{device}-{page}-{person.language}.png").write_bytes(person.picture())
        seen += 1
    return seen


@pytest.mark.exhaustive
@pytest.mark.parametrize(("engine", "device"), list(product(("chromium", "firefox", "webkit"), DEVICES)))
def test_three_voters_can_use_every_page_in_each_browser_engine(
    engine: str, device: str, tmp_path: Path
) -> None:
    references: list[str] = []
    with voting_site(tmp_path / "open") as site, people(engine, device, site, tmp_path) as somebody:
        for name in VOTERS:
            voter = somebody(name)
            assert look_at(voter, site_tour.the_guide(voter, references), engine, device) == 30
        site.count()
        assert len(set(references)) == 6
        for name, reference in zip(VOTERS, (references[0], references[2], references[5]), strict=True):
            voter = somebody(name)
            assert look_at(voter, site_tour.after_the_count(voter, reference), engine, device) == 3


@pytest.fixture
def site(tmp_path: Path) -> Iterator[VotingSite]:
    with voting_site(tmp_path / "open") as started:
        yield started


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("engine", "device", "name"), [("firefox", "large", "anna"), ("webkit", "phone", "lina")]
)
def test_voter_can_vote_and_check_receipt_offline_in_each_browser_engine(
    site: VotingSite, engine: str, device: str, name: str, tmp_path: Path
) -> None:
    saved, references = tmp_path / "proof-of-vote.html", list[str]()
    saved.write_bytes(httpx.get(f"{site.url}/proof/offline.html", timeout=PATIENCE).content)
    with people(engine, device, site, tmp_path) as somebody:
        voter = somebody(name)
        voter.sign_in()
        look_at(voter, site_tour.voting(voter, references), engine, device)
        voter.tell("url", url=saved.as_uri())
        site_tour.check(voter, references[0], "The site’s signature is valid")
        voter.visit("/scrutins/")
        voter.heading("Sign in")
