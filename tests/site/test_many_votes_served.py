# SPDX-License-Identifier: GPL-3.0-or-later
"""A real server with two workers, on which two votes are put online while a third is being voted in."""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from threading import Event

import httpx
import pytest
from django.core.management import call_command
from playwright.sync_api import Browser

from support.django_in_process import configured, site_environment
from support.ports import reserved_port
from support.site_browser import LARGE, PEOPLE, Person, VotingSite, open_election, scan
from support.site_client import Stranger
from support.voter_client import Device
from support.waiting import DEADLINE, wait_until
from voting_site.demo import VOTERS
from voting_site.votes import Vote, put_online

pytestmark = pytest.mark.exhaustive


@pytest.fixture
def site(tmp_path: Path) -> Iterator[VotingSite]:
    """The server. This process has the same settings, and stands for the worker that serves the desk."""
    (tmp_path / "desk").mkdir()
    (tmp_path / "voters.csv").write_text(VOTERS, encoding="utf-8")
    port, said = reserved_port(), tmp_path / "said.log"
    settings = site_environment(
        tmp_path,
        ELECTIONS="",
        DESK=str(tmp_path / "desk"),
        HOST=f"localhost:{port}",
        PORT=str(port),
        WORKERS="2",
        PROOFS_AT_ONCE="1",
        WITHOUT_TLS="1",
        SEND_TEXT="voting_site.outbox.messaging.to_console",
    )
    with configured(settings), said.open("wb") as log:
        environment = os.environ | {"DJANGO_SETTINGS_MODULE": "voting_site.settings"}
        server = subprocess.Popen(
            [sys.executable, "-m", "voting_site.serve"], env=environment, stdout=log, stderr=log
        )
        try:
            wait_until(lambda: said.read_text().count("Application startup complete") == 2, "two workers")
            yield VotingSite(f"http://localhost:{port}", tmp_path, said, server.pid)
        finally:
            server.send_signal(signal.SIGTERM)
            server.wait(DEADLINE)
    assert said.read_text().count("Started server process") == 2  # none was restarted
    assert not re.findall(r"(?m)^(?:WARNING|ERROR).*", said.read_text())


def add(site: VotingSite, name: str, **described: str) -> Vote:
    """Put an election online. It is hidden from the desk, whose scheduler would describe the vote from its own notes."""
    vote = put_online(
        name, shutil.copytree(open_election(), site.folder / "desk" / ".hidden" / name), **described
    )
    call_command("load_accounts", str(site.folder / "voters.csv"), vote=name)
    return vote


def device_of(site: VotingSite, vote: Vote, name: str) -> Device:
    from voting_site.elections.registry import served_elections

    voter, browser, before = PEOPLE[name], Stranger(site), site.now()
    browser.visit(f"{vote.path}sign-in/").fill(identifier=voter["identifier"], number=voter["number"])
    browser.press("Send me a sign-in code")
    browser.fill(code=site.wait_for(rf"{re.escape(voter['phone'])}: \D*(\d{{8}})\n", before)).press("Sign in")
    return Device(site.url + served_elections(vote)[0].api.removesuffix("/v1"), cookies=browser.http.cookies)


def test_two_votes_go_online_in_both_workers_while_a_third_is_voted_in(
    site: VotingSite, browser: Browser
) -> None:
    running, done = add(site, "running"), Event()
    hugo = device_of(site, running, "hugo")

    def keep_voting() -> set[str]:
        ballots = [hugo.encrypt(contest) for contest in ("cspm-2", "csn", "cd")]
        codes = {hugo.cast(ballot).code for ballot in ballots}
        while not done.wait(0.05):  # sending a ballot again gives the same receipt
            codes.add(hugo.cast(ballots[0]).code)
        return codes

    with hugo, ThreadPoolExecutor(8) as pool:
        voting = pool.submit(keep_voting)
        try:
            for name, label in (("club", "Licence"), ("council", "Matricule")):
                page = f"{add(site, name, number_name=label).url}sign-in/"
                answers = pool.map(lambda address: httpx.get(address, timeout=DEADLINE), [page] * 24)
                assert all(label in answer.text and "RPPS" not in answer.text for answer in answers)
        finally:
            done.set()
        assert len(voting.result()) == 3

    club = VotingSite(f"{site.url}/e/club", site.folder, site.said, site.process)
    anna = Person(browser.new_context(**LARGE), club, "anna", "en")
    anna.visit("/sign-in/")
    anna.page.evaluate("localStorage.setItem('/e/council/kept', 'of another vote')")
    anna.write("Voter ID", anna.identity["identifier"])
    anna.page.get_by_label("Licence").fill(anna.identity["number"])
    before = site.now()
    anna.click("Send me a sign-in code")
    anna.write("Sign-in code", anna.code_sent(before))
    anna.click("Sign in")
    anna.open_ballot("csn")
    anna.choose("blank")
    reference = anna.confirm()
    assert scan(anna) == f"{club.url}/r#{reference}"
    anna.copy_reference()  # until its receipt is saved, a ballot outlives the sign-out
    checker = anna.page.context.new_page()
    checker.goto(f"{site.url}/r#{reference}")  # the address that the web API gives
    checker.locator("a[href*='/e/club/r#']").click()
    checker.locator(".verdict:visible").wait_for()
    assert (checker.url, checker.locator("textarea").input_value()) == (f"{club.url}/r", reference)
    anna.visit("/scrutins/")
    anna.click("Sign out")
    anna.page.wait_for_url(f"{club.url}/signed-out/")
    assert anna.page.evaluate("Object.keys(localStorage)") == ["/e/council/kept"]
    anna.page.context.close()
