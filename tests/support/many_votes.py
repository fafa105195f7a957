# SPDX-License-Identifier: GPL-3.0-or-later
"""A site in this process that serves several votes, each a copy of a stage of `site_stages`."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

import pytest

from support import site_stages
from support.asgi import AsgiTransport
from support.folders import copy_folder
from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger
from support.voter_client import Device
from voting_site.demo import VOTERS
from voting_site.votes import Vote, put_online

ANNA = PEOPLE["anna"]


@dataclass
class ManyVotes:
    """A site with a desk. Every vote has the same voters with the same numbers; in the vote `b`, Anna is Berthe."""

    site: LocalSite
    desk: Path
    stages: pytest.TempPathFactory

    def add(self, name: str, stage: str = "open", **described: object) -> Vote:
        """Put a copy of a stage's election online, and load its accounts."""
        folder = copy_folder(site_stages.stage(self.stages, stage) / "election", self.desk / name)
        vote, table = put_online(name, folder, **described), self.desk / f"{name}.csv"
        table.write_text(VOTERS.replace("Anna L", "Berthe L") if name == "b" else VOTERS, encoding="utf-8")
        self.site.manage("load_accounts", table, "--vote", name)
        return vote

    def ask_for_code(self, browser: Stranger, vote: Vote) -> str:
        browser.visit(f"{vote.path}sign-in/").fill(identifier=ANNA["identifier"], number=ANNA["number"])
        browser.press("Send me a sign-in code")
        return re.search(r": ([\d ]+)$", self.site.texts_to(ANNA["phone"])[-1])[1]

    def sign_in(self, vote: Vote, browser: Stranger | None = None) -> Stranger:
        """Sign voter 1001 in to a vote, through its pages."""
        browser = browser or Stranger(self.site)
        code = self.ask_for_code(browser, vote)
        assert browser.fill(code=code).press("Sign in").path == f"{vote.path}scrutins/"
        return browser

    def device(self, browser: Stranger, vote: Vote) -> Device:
        """Return a client of a vote's web API with a browser's cookies."""
        from voting_site.elections.registry import served_elections

        address = self.site.url + served_elections(vote)[0].api.removesuffix("/v1")
        return Device(address, cookies=browser.http.cookies, transport=AsgiTransport(self.site.application))


@pytest.fixture
def start_votes(
    start_site: Callable[..., LocalSite], tmp_path: Path, tmp_path_factory: pytest.TempPathFactory
) -> Callable[..., ManyVotes]:
    """Start the test's one site, with no vote at its root unless `root` is true."""

    def start(*, root: bool = False, **settings: str) -> ManyVotes:
        (desk := tmp_path / "desk").mkdir()
        site = start_site(DESK=str(desk), **({} if root else {"ELECTIONS": ""}) | settings)
        return ManyVotes(site, desk, tmp_path_factory)

    return start


@pytest.fixture
def votes(start_votes: Callable[..., ManyVotes]) -> ManyVotes:
    return start_votes()
