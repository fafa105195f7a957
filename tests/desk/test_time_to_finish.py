# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters who are signed in at the closing time can cast all their ballots, however it came (BOX-8, AMD-1)."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest
from django.core import mail

from desk.test_hosted_election import SUBMIT, deal_key, next_step, prepare_meeting
from evote import BallotBox, Choice, Slot, encrypt_ballot
from evote.office import Exchange
from evote.office.box.proxy_connections import connected_voters
from support.form_client import Tab, text_of
from support.hosted_desk import BUREAU, CLOSES, OPENS, Bureau, Site, hosting
from support.shared import built_once

GRACE = 20 * 60


def submit_meeting(site: Site, bureau: dict[str, object] | None = None) -> None:
    """Submit a meeting that may close early, with sign-in by link. Voter 1 holds the proxies of 2 and 3."""
    desk = prepare_meeting(site.desk, bureau).step("hours/").save({"early_closing": True})
    desk.step("proxies/").fill(limit=2).press("Save the limit")
    desk.read(b"Giver;Holder\n2;1\n3;1\n").follow("Back to the review").choose(sign_in="link").press(SUBMIT)


def keep_links(folder: Path) -> None:
    for message in mail.outbox:
        if "#key=" in message.body:
            (folder / message.to[0]).write_text(message.body.partition("#key=")[2][:32])


@pytest.fixture
def voting(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Site]:
    """The meeting with a server-held key, just opened."""

    def build(folder: Path) -> None:
        with hosting(folder) as site:
            submit_meeting(site)
            site.tick()
            site.move_to(OPENS)
            keep_links(folder)

    shutil.copytree(built_once(tmp_path_factory, "hosted-early-closing", build), tmp_path / "site")
    with hosting(tmp_path / "site", OPENS) as site:
        site.desk.follow("Club")
        yield site


def sign_in(site: Site, voter: int, *, loads_page: bool = True) -> Tab:
    tab = Tab(site.desk.application).visit("/e/club/sign-in/link/")
    tab.http.follow_redirects = loads_page
    links = site.desk.office.folder.parent.parent
    tab.page.select_one("[name=key]")["value"] = (links / f"m{voter}@example.org").read_text()
    return tab.press("Continue to the vote")


def cast(site: Site, tab: Tab, giver: int | None = None) -> int:
    """Cast a ballot as its page does, and return the status of the answer."""
    election = site.desk.office.election
    (contest,), api = election.manifest.contests, f"/e/club/vote/{election.id.hex()[:12]}/v1"
    headers = {"Content-Type": "application/json"} | ({"Evote-For": str(giver)} if giver else {})
    slot = Slot(**tab.http.post(f"{api}/slot", json={"contest": contest.id}, headers=headers).json())
    ballot = encrypt_ballot(election, slot, Choice.from_text("comptes=yes comite=bo-duc", contest))
    return tab.http.post(f"{api}/ballot", content=ballot.to_bytes(), headers=headers).status_code


def states(site: Site, voters: str) -> list[str]:
    with BallotBox.open(site.desk.office.folder) as box:
        return [state for voter in voters for state in box.status(voter).values()]


def number_shown(site: Site) -> str:
    return text_of(site.desk.step().page.find(id="signed-in"))


def test_holder_between_two_ballots_casts_them_all_after_close_now(voting: Site) -> None:
    holder, gone = sign_in(voting, 1), sign_in(voting, 2)
    sign_in(voting, 1)  # on another device
    gone.press("Sign out")
    assert cast(voting, holder) == 200
    assert number_shown(voting) == "Voters signed in now: 1"

    voting.desk.press("Close and publish")
    voting.scheduler = type(voting.scheduler)()  # another worker, or a restart
    voting.move_to(OPENS + 60)
    assert "have not finished" in next_step(voting.desk.step())
    late = sign_in(voting, 4)
    assert "too late to start" in late.visit("/e/club/scrutins/").text
    assert cast(voting, late) != 200
    assert "you can finish until" in holder.visit("/e/club/scrutins/").text
    assert [cast(voting, holder, giver) for giver in (2, 3)] == [200, 200]
    assert connected_voters(voting.desk.office.folder) == 0


@pytest.mark.exhaustive
def test_signed_in_abstainer_delays_the_count_only_by_the_time_to_finish(voting: Site) -> None:
    holder = sign_in(voting, 1)
    voting.desk.press("Close and publish")
    for moment in (500, 1000, GRACE + 9):
        voting.move_to(OPENS + moment)
        assert "you can finish until" in holder.visit("/e/club/scrutins/").text
    assert "are published" in voting.return_at(OPENS + GRACE + 10).text


def test_closing_that_another_process_brings_forward_finds_the_sessions(voting: Site) -> None:
    from voting_site.accounts.models import sign_out_everywhere
    from voting_site.accounts.voter_usernames import voter_users
    from voting_site.votes import find_vote, using_vote

    sign_in(voting, 1)
    voting.scheduler.jobs = {"grace": voting.scheduler.jobs["grace"]}
    voting.tick()
    assert states(voting, "123") == ["not voted"] * 3, "a sign-in alone must delay no closing"
    for voter in (4, 5):  # their only ballot is not opened
        sign_in(voting, voter, loads_page=False)
    with using_vote(find_vote("club")):
        sign_out_everywhere(voter_users().get(username__endswith="5"))

    Exchange(voting.desk.office.folder).close_early(reason="It is late.")  # knows of no session
    voting.tick()
    assert states(voting, "12345") == ["in progress"] * 4 + ["not voted"]


@pytest.mark.e2e
def test_scheduled_closing_waits_for_a_session_that_no_page_has_kept_alive(voting: Site) -> None:
    voting.move_to(CLOSES - 900)
    holder = sign_in(voting, 1)
    voting.move_to(CLOSES - 400)
    contest = voting.desk.office.election.manifest.contests[0].id
    holder.http.get(
        f"/e/club/lists/{voting.desk.office.election.id.hex()[:12]}/{contest}.pdf"
    ).raise_for_status()
    assert states(voting, "1") == ["not voted"]
    voting.move_to(CLOSES + 60)
    assert [cast(voting, holder, giver) for giver in (None, 2, 3)] == [200] * 3


@pytest.mark.e2e
def test_trustees_early_closing_keeps_the_ballots_of_live_sessions_only(tmp_path: Path) -> None:
    with hosting(tmp_path / "site") as site:
        submit_meeting(site, BUREAU | {"key_holder": "laptop"})
        deal_key(bureau := Bureau(site.desk.office.folder, tmp_path / "bureau"))
        bureau.sign_all()
        site.tick()
        keep_links(tmp_path / "site")
        site.return_at(OPENS)
        expired = sign_in(site, 2)
        site.desk.office.revoke_proxy("2")
        site.move_to(OPENS + 400)
        holder = sign_in(site, 1)
        site.desk.step().press("Propose the closing")
        bureau.sign_all("anne", "paul")
        site.move_to(OPENS + 780)
        assert site.desk.office.election.timetable.closes == OPENS + 720
        assert "Sign in" in expired.visit("/e/club/scrutins/").text
        assert states(site, "123") == ["in progress", "not voted", "in progress"]
        assert [cast(site, holder), cast(site, holder, 3)] == [200, 200]
        site.tick()
        assert bureau.exchange.status().stage == "closing"
