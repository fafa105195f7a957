# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting under network and server faults: one vote per voter, with a valid receipt or a true status."""

from __future__ import annotations

import os
import random
import re
import shutil
import signal
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import replace
from pathlib import Path

import psutil
import pytest
from playwright.sync_api import Browser, Error, expect

from evote.box import BallotBox
from support.disk_and_clock import WallClock, fill
from support.embedded_site import on_both_hosts, on_both_hosts_if_exhaustive
from support.flaky_proxy import LOST, Proxy, weather
from support.local_site import LocalSite
from support.message_providers import providers
from support.processes import spawned_by
from support.site_browser import LARGE, PATIENCE, PEOPLE, Person, VotingSite, voting_site
from support.waiting import wait_until

ON_THE_WAY = "There is no answer yet."


@contextmanager
def rough_place(folder: Path) -> Iterator[tuple[VotingSite, Proxy]]:
    """Serve a site by two workers, and the weather before it."""
    with voting_site(folder, WEB_CONCURRENCY="2") as site, weather(site.url) as (proxy, address):
        yield VotingSite(address, site.folder, site.said, site.process), proxy


@pytest.fixture
def place(served: LocalSite) -> Iterator[tuple[LocalSite, Proxy]]:
    """The weather before a site in this process."""
    with weather(served.url) as (proxy, address):
        yield replace(served, url=address), proxy


def status(site: VotingSite, person: Person) -> dict[str, str]:
    """Return what the register says of a person."""
    with BallotBox.open(site.folder / "election") as box:
        return dict(box.status(person.identity["voter"]))


def confirm_without_an_answer(person: Person, contest: str, proxy: Proxy) -> None:
    """Confirm a vote that comes into the box, and hear nothing of it."""
    proxy.late |= {"/ballot": LOST, "/receipt": LOST}
    person.open_ballot(contest)
    person.choose("blank")
    person.click("Confirm my vote")
    person.heading("Your ballot is on its way")
    wait_until(lambda: status(person.site, person)[contest] == "voted")


def acknowledged(person: Person) -> None:
    """Check that the acknowledgement holds."""
    expect(person.page.locator("#receipt")).to_be_visible()
    reference = person.reference()
    with BallotBox.open(person.site.folder / "election") as box:
        box.publish(forced=True)
        assert box.check_reference(reference).presence == "found"


@pytest.mark.e2e
@on_both_hosts
def test_lost_receipt_is_recovered_after_session_end_or_closed_tab(
    place: tuple[LocalSite, Proxy], browser: Browser
) -> None:
    site, proxy = place
    anna = site.person(browser.new_context(**LARGE), "anna", "en")
    anna.sign_in()
    confirm_without_an_answer(anna, "cspm-1", proxy)
    anna.reads(ON_THE_WAY)
    expect(anna.page.locator("[value=blank]")).to_have_count(0)  # nobody who comes by sees the choice
    anna.page.context.clear_cookies()  # the session ends
    with anna.page.expect_response("**/state"):
        anna.run("dispatchEvent(new Event('focus'))")
    proxy.late.clear()
    anna.reads("Your session has ended.")
    expect(anna.page.locator("#receipt")).to_be_hidden()  # it is for nobody else

    anna.sign_in()
    anna.click("Get my receipt")
    acknowledged(anna)
    anna.copy_reference()
    confirm_without_an_answer(anna, "csn", proxy)
    proxy.late.clear()
    anna.page.close()
    anna.page = anna.page.context.new_page()
    anna.visit("/scrutins/")
    anna.click("Get my receipt")
    acknowledged(anna)
    anna.copy_reference()
    anna.page.reload()
    acknowledged(anna)
    assert anna.page.evaluate("Object.keys(localStorage).filter((name) => /[0-9a-f]{64}$/.test(name))") == []


@pytest.mark.e2e
@on_both_hosts_if_exhaustive
def test_two_voters_sharing_a_browser_keep_votes_separate(
    place: tuple[LocalSite, Proxy], browser: Browser
) -> None:
    site, _ = place
    computer = browser.new_context(**LARGE)
    # The timers of a page in the background sleep, and this browser lets no tab tell another.
    computer.add_init_script("setInterval = () => 0; Storage.prototype.setItem = () => { throw new Error() }")
    paul = site.person(computer, "paul", "en")
    paul.sign_in()
    paul.click("Vote")
    paul.choose("blank")
    paul.reads("Confirm my vote")
    hugo = site.person(computer, "hugo", "en")
    hugo.sign_in()
    paul.click("Confirm my vote")
    paul.reads("Someone else has signed in on this browser")
    for person in (paul, hugo):
        assert "voted" not in status(site, person).values()
    for person in (paul, hugo):
        person.sign_in()
        person.click("Vote")
        person.choose("blank")
        person.confirm()
        acknowledged(person)
        assert status(site, person)["cspm-2"] == "voted"


def workers(site: VotingSite) -> list[int]:
    """Return the processes that answer."""
    return spawned_by(site.process)


@pytest.mark.exhaustive
def test_voter_gets_receipt_when_workers_are_killed_during_cast(tmp_path: Path, browser: Browser) -> None:
    with rough_place(tmp_path / "open") as (site, _):
        lina = Person(browser.new_context(**LARGE), site, "lina", "en")
        lina.sign_in()
        lina.click("Vote")
        lina.choose("blank")
        both = workers(site)
        lina.click("Confirm my vote")
        for process in both:
            os.kill(process, signal.SIGKILL)
        assert len(both) == 2
        acknowledged(lina)
        assert status(site, lina)["cspm-3"] == "voted"


@pytest.mark.e2e
@on_both_hosts_if_exhaustive
def test_response_delayed_past_closing_still_shows_ballot_recorded(
    place: tuple[LocalSite, Proxy], browser: Browser
) -> None:
    site, proxy = place
    hugo = site.person(browser.new_context(**LARGE), "hugo", "en")
    hugo.sign_in()
    confirm_without_an_answer(hugo, "cd", proxy)
    with BallotBox.open(site.folder / "election") as box:
        box.close_vote()
    proxy.late.clear()
    hugo.reads("Your ballot is recorded. This device has found it")


def at_the_recap(browser: Browser, site: VotingSite, name: str) -> Person:
    """Return somebody who has nothing left to do but confirm."""
    person = Person(browser.new_context(**LARGE), site, name, "en")
    person.sign_in()
    person.click("Vote")
    person.choose("blank")
    expect(person.find("Confirm my vote")).to_be_visible()
    return person


def holds(site: VotingSite, ballots: int) -> None:
    with BallotBox.open(site.folder / "election") as box:
        assert sum(box.turnout().values()) == ballots
        assert box.check_integrity().alerts == ()


@pytest.mark.timing
def test_response_delayed_over_a_minute_still_yields_receipt(tmp_path: Path, browser: Browser) -> None:
    with rough_place(tmp_path / "open") as (site, proxy):
        lina = at_the_recap(browser, site, "lina")
        proxy.late["/ballot"] = 70
        lina.click("Confirm my vote")
        wait_until(lambda: any(path.endswith("/ballot") for path in proxy.brought))
        proxy.late.clear()
        acknowledged(lina)
        assert sum(path.endswith("/ballot") for path in proxy.brought) == 2
        holds(site, 1)


@pytest.mark.exhaustive
def test_voting_survives_killed_proof_processes_and_restart(tmp_path: Path, browser: Browser) -> None:
    with voting_site(tmp_path / "open", WEB_CONCURRENCY="2") as site:
        *first, last = [at_the_recap(browser, site, name) for name in PEOPLE]
        for person in first:  # three voters, two workers: one meets a dead helper
            person.confirm()
            for helper in [one for worker in workers(site) for one in psutil.Process(worker).children()]:
                with suppress(psutil.NoSuchProcess):
                    helper.kill()
        site.wait_for("(A process that verifies ballots was killed)", 0)
        before = set(workers(site))
        os.kill(site.process, signal.SIGHUP)
        wait_until(lambda: before - set(workers(site)))
        last.confirm()
        wait_until(lambda: before.isdisjoint(workers(site)))
        for person in (*first, last):
            acknowledged(person)
        holds(site, 4)


@pytest.mark.exhaustive
def test_cast_resumes_automatically_after_full_disk_is_freed(
    disk: Path, tmp_path: Path, browser: Browser
) -> None:
    with voting_site(disk / "open", logs=tmp_path) as site:
        anna = at_the_recap(browser, site, "anna")
        fill(disk / "other", 0)
        anna.click("Confirm my vote")
        anna.reads(ON_THE_WAY)
        site.wait_for("(disk is full|No space left)", 0)
        (disk / "other").unlink()
        acknowledged(anna)
        holds(site, 1)


@pytest.mark.exhaustive
def test_database_rollback_does_not_allow_double_vote(tmp_path: Path, browser: Browser) -> None:
    def copy(source: Path, target: Path) -> None:
        target.mkdir(exist_ok=True)
        for store in ("register.db", "box.db"):
            shutil.copyfile(source / store, target / store)

    with voting_site(tmp_path / "open") as site:
        private = site.folder / "election" / "private"
        lina, paul = (at_the_recap(browser, site, name) for name in ("lina", "paul"))
        again = at_the_recap(browser, site, "lina")
        copy(private, tmp_path / "old")
        lina.confirm()
        copy(private, tmp_path / "newest")
        copy(tmp_path / "old", private)
        for person in (again, paul):
            person.click("Confirm my vote")
            person.reads(ON_THE_WAY)
        site.wait_for("(Alert: ballot-lost)", 0)
        copy(tmp_path / "newest", private)
        again.reads("The attendance list shows that you had already voted")
        acknowledged(paul)
        acknowledged(lina)
        holds(site, 2)


@pytest.mark.exhaustive
def test_voter_rejected_by_wrong_server_clock_can_vote_after_correction(
    tmp_path: Path, browser: Browser
) -> None:
    clock = WallClock(tmp_path)
    with voting_site(tmp_path / "open", **clock.settings) as site:
        lina, paul = (at_the_recap(browser, site, name) for name in ("lina", "paul"))
        clock.set(-86_400)
        site.wait_for("(clock has leapt by -86400)", 0)
        paul.confirm()
        clock.set(86_400)
        site.wait_for(r"(clock has leapt by \+172800)", 0)
        lina.click("Confirm my vote")
        lina.reads("This choice was not recorded.")
        assert status(site, lina) == {"cspm-3": "in progress"}
        clock.set(0)
        lina = at_the_recap(browser, site, "lina")
        lina.confirm()
        acknowledged(lina)
        acknowledged(paul)


@pytest.mark.timing
def test_voter_can_vote_while_identity_and_sms_providers_hang(tmp_path: Path, browser: Browser) -> None:
    with (
        socket.create_server(("127.0.0.1", 0)) as mute,
        providers() as (texts, mails, settings),
        voting_site(
            tmp_path / "open", OPENID=f"http://127.0.0.1:{mute.getsockname()[1]}", **settings
        ) as site,
    ):
        texts.goes_on.clear()
        lina = Person(browser.new_context(**LARGE), site, "lina", "en")
        lina.visit("/sign-in/")
        lina.click("Use %(name)s")
        lina.reads("The service that confirms your identity is not answering.")
        lina.code_sent = lambda _: re.search("[0-9]{8}", mails.next_to(lina.identity["email"]))[0]
        lina.sign_in()
        lina.click("Vote")
        lina.choose("blank")
        lina.confirm()
        acknowledged(lina)
        texts.goes_on.set()
        site.wait_for("(The identity provider)", 0)
        site.wait_for("(A message could not be sent)", 0)


@pytest.mark.timing
def test_all_votes_are_recorded_under_random_network_faults_and_worker_kills(
    tmp_path: Path, browser: Browser
) -> None:
    """Answers are lost or come more than a minute late, and workers die one by one; four people vote at two computers."""
    rough = random.Random(5)
    over = threading.Event()
    with rough_place(tmp_path / "open") as (site, proxy):

        def storm() -> None:
            while not over.wait(rough.uniform(5, 20)):
                proxy.late = {
                    "/ballot": rough.choice([0, 0, 5, 70, LOST]),
                    "/receipt": rough.choice([0, 0, LOST]),
                }
                if alive := workers(site):
                    os.kill(rough.choice(alive), signal.SIGKILL)

        thread = threading.Thread(target=storm)
        computers = [browser.new_context(**LARGE) for _ in range(2)]
        people = [Person(computers[n % 2], site, name, "en") for n, name in enumerate(PEOPLE)]
        thread.start()
        try:
            references = [reference for person in people for reference in vote_in_all(person)]
        finally:
            over.set()
            thread.join()
    with BallotBox.open(site.folder / "election") as box:
        box.publish(forced=True)
        assert sum(box.turnout().values()) == len(set(references)) == 8
        assert {box.check_reference(one).presence for one in references} == {"found"}
        assert box.check_integrity().sound


def vote_in_all(person: Person) -> Iterator[str]:
    """Vote until nothing is left, as somebody who goes on whatever happens; yield each reference."""
    person.page.set_default_timeout(4 * PATIENCE * 1000)
    for contest in person.identity["contests"].split(";"):
        for _ in range(10):
            try:
                person.sign_in()
                person.open_ballot(contest)
                person.choose("blank")
                person.click("Confirm my vote")
                break
            except (AssertionError, Error):  # a worker died while a page was asked for
                continue
        expect(person.page.locator("#receipt")).to_be_visible(timeout=4 * PATIENCE * 1000)
        yield person.reference()
        person.copy_reference()
