# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees use a saved `trustee.html` from `file://`: today's, and the one that sealed before an upgrade (RMT-27)."""
# ruff: noqa: F811 - imported fixtures are named as arguments

from __future__ import annotations

import json
import lzma
import re
import tarfile
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager
from hashlib import sha256
from pathlib import Path

import pytest
from playwright.sync_api import Browser

from evote.office.archive.purge import hold_purge
from evote.software import read_trustee_page, software_digest
from support import webdriver
from support.accessibility import axe, axe_faults  # noqa: F401 - fixture
from support.browser_trustee import (
    STORED_BY_OWN_COPY,
    BrowserTrustee,
    ChromiumTab,
    WebDriverTab,
    seeded_secrets,
)
from support.folders import DATA_ONLY
from support.hosted import TRUSTEES, HostedElection
from support.node import ROOT
from support.second_verifier import second_report
from support.site_browser import SPILLING, browser, keeping  # noqa: F401 - fixture
from support.trustee_page_fixtures import Visitor, hosted, serve, stack, visitor  # noqa: F401 - fixtures
from support.trustee_tour import assert_no_secret_leaks, count, hold_first_meeting, vote

pytestmark = pytest.mark.e2e

NO_MEMORY = "This browser has no memory of this election"
RESULT = r"Together\s+2\s+Renewal\s+1\s+Blank\s+0"
RELEASES = ROOT / "tests" / "released"
RESTORE_MEMORY = """const bytes = (_, value) => (value?.bytes ? Uint8Array.from(value.bytes) : value);
const opening = indexedDB.open("evote-trustee");
return new Promise((resolve) => (opening.onsuccess = () => {
  const transaction = opening.result.transaction("memory", "readwrite");
  for (const [key, value] of JSON.parse(arguments[0], bytes)) transaction.objectStore("memory").put(value, key);
  transaction.oncomplete = () => resolve(opening.result.close());
}));"""


@contextmanager
def started(engine: str, browser: Browser, profile: Path) -> Iterator[ChromiumTab | WebDriverTab]:
    """Run a browser whose profile outlasts it."""
    profile.mkdir(exist_ok=True)
    if engine == "firefox":
        with webdriver.firefox(profile) as tell:
            yield WebDriverTab(tell)
    else:
        with keeping(browser, profile, locale="en-GB") as context:
            yield ChromiumTab(context.new_page())


def end_log(hosted: HostedElection, committee: list[BrowserTrustee]) -> None:
    for trustee in committee:
        assert re.search(RESULT, trustee.text())
        trustee.sign_minutes()
    for trustee in committee:
        trustee.reads("the election has ended")
    assert hosted.stage == "ended"
    assert hosted.office.verify().verified
    assert not second_report(hosted.office.record).findings


@pytest.mark.parametrize("engine", ["chromium", pytest.param("firefox", marks=pytest.mark.exhaustive)])
@pytest.mark.merge
def test_whole_election_runs_from_the_files_that_the_links_offer(
    engine: str, browser: Browser, hosted: HostedElection, serve: Callable, stack: ExitStack, tmp_path: Path
) -> None:
    """All three use the same kind of browser. The chair quits hers between the meetings, and destroys her share at the end."""
    server = serve(hosted)
    hosted.exchange.open_key_meeting(own_copy=True)
    hosted.exchange.submit()
    committee, first_run = [], stack.enter_context(ExitStack())
    for name in TRUSTEES:
        running = first_run if name == "alice" else stack
        trustee = BrowserTrustee(running.enter_context(started(engine, browser, tmp_path / name)))
        trustee.link, trustee.now = hosted.link(name), hosted.clock.now
        trustee.save_own_copy(tmp_path / name)
        assert (trustee.own_copy.read_bytes(), trustee.link) == (read_trustee_page(), hosted.link(name))
        trustee.open(trustee.own_copy.as_uri())
        trustee.tab.run(seeded_secrets(name))
        trustee.paste_link()
        committee.append(trustee)
    hold_first_meeting(hosted, committee)
    stores = [trustee.tab.run(STORED_BY_OWN_COPY) for trustee in committee]
    vote(hosted, committee)

    alice = committee[0]
    first_run.close()
    alice.tab = stack.enter_context(started(engine, browser, tmp_path / "alice"))
    alice.open()
    alice.reaches("unlock")
    assert NO_MEMORY not in alice.text()
    count(committee)
    end_log(hosted, committee)
    assert {trustee.tab.run("return location.protocol") for trustee in committee} == {"file:"}
    stores += [trustee.tab.run(STORED_BY_OWN_COPY) for trustee in committee]
    assert_no_secret_leaks(server, committee, stores)

    hold_purge(hosted.folder, "Case 12")
    alice.reads("The election is challenged")
    assert not alice.count("[value=to-destroy]")
    hold_purge(hosted.folder, "")
    alice.destroy()
    alice.reads("Your statement is recorded")
    assert "evote/key-share" not in alice.tab.run(STORED_BY_OWN_COPY)


@pytest.mark.exhaustive
def test_instructions_are_styled_and_accessible_in_both_languages_on_a_phone(
    hosted: HostedElection, serve: Callable, visitor: Visitor, axe: Path
) -> None:
    serve(hosted)
    hosted.exchange.open_key_meeting(own_copy=True)
    alice = visitor(hosted, "alice", locale="fr-FR", viewport={"width": 390, "height": 800})
    assert alice.text("h1") == "Utilisez votre propre copie de la page du détenteur"
    alice.tab.click("summary", 0)
    assert "Use your own copy" in alice.text()
    assert alice.tab.run("return location.href") == alice.link
    assert alice.tab.run("return document.styleSheets.length") == 1  # the policy allows it
    assert not alice.tab.run(SPILLING, 390)
    assert not axe_faults(alice.tab.page, axe)


@pytest.mark.parametrize(
    "release",
    [
        "7e22aa3a2",
        *(
            pytest.param(one, marks=pytest.mark.exhaustive)
            for one in ("540f8aec6", "606023efe", "520d7772", "44e14316", "9c32cdc2")
        ),
    ],
)
@pytest.mark.merge
def test_released_page_counts_on_the_upgraded_server_what_it_sealed(
    release: str, serve: Callable, visitor: Visitor, tmp_path: Path
) -> None:
    """That release's server and page made the key and the seal: see `seal_with_page.py` in its folder."""
    page = tmp_path / "trustee.html"
    page.write_bytes(lzma.decompress((RELEASES / release / "trustee.html.xz").read_bytes()))
    assert sha256(page.read_bytes()).hexdigest() in (ROOT / "CHANGELOG.md").read_text(encoding="utf-8")
    with tarfile.open(RELEASES / release / "sealed-with-page.tar.xz") as archive:
        archive.extractall(tmp_path, **DATA_ONLY)
    kept = json.loads((tmp_path / "trustees.json").read_text())
    hosted = HostedElection(tmp_path / "server")
    hosted._tokens = {name: known["token"] for name, known in kept.items()}
    serve(hosted)
    committee = []
    for name, known in kept.items():
        trustee = visitor(hosted, name, address=page.as_uri())
        trustee.reaches("link")
        trustee.tab.run(RESTORE_MEMORY, known["memory"])
        trustee.own_copy, trustee.code = page, known["code"]
        committee.append(trustee)

    if hosted.office.election.software.digest != software_digest():  # equal until the sources first change
        hosted.office.accept_software(reason="Upgrade")
        for trustee in committee[:2]:
            trustee.open()
            trustee.reaches("unlock")
            assert NO_MEMORY not in trustee.text()
            trustee.unlock()
            trustee.sign_amendment()
        committee[0].until(lambda: hosted.office.election.amendments)
    vote(hosted, committee)
    count(committee)
    end_log(hosted, committee)
