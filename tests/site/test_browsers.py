# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's way in the browsers beside Chromium: sign in, vote, check the reference with and without a network."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import httpx
import pytest

from support.browsing import VotingSite, voting_site
from support.webdriver import Driven, firefox, patiently, webkitgtk


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    with voting_site(tmp_path_factory.mktemp("site") / "open") as served:
        yield served


@pytest.mark.parametrize(("browser", "name"), [(firefox, "anna"), (webkitgtk, "hugo")])
def test_a_voter_votes_and_checks_the_reference(site: VotingSite, browser, name: str, tmp_path: Path) -> None:
    saved = tmp_path / "proof-of-vote.html"
    saved.write_bytes(httpx.get(f"{site.url}/proof/offline.html", headers={"Accept-Language": "en"}).content)
    with browser(tmp_path) as tell:
        voter = Driven(tell, site, name)
        voter.sign_in()
        voter.click("Vote")
        voter.choose("jeunes-medecins")
        reference = voter.confirm()
        voter.click("Copy the reference")
        voter.reads("Copied")
        for address in (f"{site.url}/proof/", saved.as_uri()):
            tell("url", url=address)
            voter.write("Tracking code or ballot reference", reference)
            voter.click("Check")
            voter.reads("The signature is valid: the ballot is unaltered.")
        voter.visit("/scrutins/")
        voter.click("Sign out")
        patiently(lambda: voter.see("body:not(:has(#sign-out))"))  # WebKit would cancel the form
        voter.visit("/scrutins/")
        voter.heading("Sign in")
