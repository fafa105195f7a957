# SPDX-License-Identifier: GPL-3.0-or-later
"""What the voters of the vote at the root see after a restore: BAK-25, BAK-26, BAK-27, BAK-28."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable
from pathlib import Path

import pytest
from django.core import mail
from django.utils import translation
from playwright.sync_api import Browser, expect

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote.office.restore import restore_election
from evote.office.spare import attach_spare
from evote.storage.election.restore_marker import read_restored
from support.accessibility import axe_faults
from support.local_site import LocalSite
from support.outbox import send_due
from support.site_browser import PEOPLE
from support.site_client import Stranger, signed_in
from support.site_stages import CLOSES

ANNA, VOTER = PEOPLE["anna"], "1001"
AGAIN = "If you are not shown as having voted, vote again."
Start = Callable[..., LocalSite]


@pytest.fixture
def receipts() -> list[str]:
    """The references of Anna's ballot that was kept, and of the one that was lost."""
    return []


@pytest.fixture
def start_site(start_site: Start, tmp_path: Path, receipts: list[str]) -> Start:
    """Start on a copy of the election that was made between Anna's two ballots."""

    def cast(folder: Path, contest: str) -> None:
        with BallotBox.open(folder) as box:
            slot = box.slot(VOTER, contest)
            ballot = encrypt_ballot(box.public, slot, Choice("blank"))
            receipts.append(str(box.cast(VOTER, ballot.to_bytes()).reference))

    def start(stage: str = "open", outcome: str = "halted", **settings: str) -> LocalSite:
        site = start_site(stage, **settings)
        (spare := tmp_path / "spare").mkdir()
        if outcome != "cancel-only":
            attach_spare(site.election, spare)
        cast(site.election, "cspm-1")
        shutil.copytree(site.election, tmp_path / "copy", ignore=shutil.ignore_patterns("slot.key"))
        cast(site.election, "csn")
        if outcome == "read-only":
            Office(site.election).take_over()  # which no restore can replay
        shutil.rmtree(site.election)
        (tmp_path / "copy").rename(site.election)
        assert restore_election(site.election, [], backup_time=int(time.time())) == outcome
        return site

    return start


def lift_halt(site: LocalSite) -> None:
    (office := Office(site.election)).continue_vote()
    office.amend()


def mailed() -> list[mail.EmailMessage]:
    """Run the sender's periodic work twice, and return what it sends."""
    from voting_site.sending.sender import _PERIODIC

    send_due()
    mail.outbox.clear()
    for work, _seconds in _PERIODIC * 2:
        work()
        send_due()
    return mail.outbox


@pytest.mark.parametrize("outcome", ["halted", "cancel-only", "read-only"])
def test_interrupted_vote_offers_no_ballot_and_reminds_nobody(start_site: Start, outcome: str) -> None:
    site = start_site(outcome=outcome)
    from voting_site.mailings import control

    anna, api = signed_in(site, ANNA), f"/vote/{site.place}/v1"
    assert "csn" in anna.http.get(f"{api}/election").json()["suspended"]
    assert "BAK-6" in anna.http.post(f"{api}/slot", json={"contest": "csn"}).text
    for path in ("/", "/scrutins/", f"/scrutins/{site.place}/csn/", "/proof/", "/results/"):
        assert ("Come back later" if outcome == "halted" else "cannot continue") in anna.visit(path).text
        assert not anna.page.select("#choice")
        assert not any(untrue in anna.text for untrue in ("is open", "did not vote", "will appear", AGAIN))
    control.schedule(reminder := control.draft("reminder"))
    assert not mailed()
    reminder.refresh_from_db()
    assert (reminder.stage, reminder.cursor) == ("scheduled" if outcome == "halted" else "stopped", "")
    site.clock.move_to(CLOSES + 7200)
    assert "Voting is interrupted" in Stranger(site).visit("/").text


@pytest.mark.parametrize("outcome", ["read-only", "ended"])
def test_loss_of_data_that_no_decision_follows_is_mailed_at_once(site: LocalSite, outcome: str) -> None:
    """SRV-38"""
    site.clock.move_to(CLOSES + 7200)
    marker = read_restored(site.election).replace(outcome=outcome, cause="database")
    (site.election / "private/restored.json").write_bytes(marker.to_bytes())
    messages = [message for message in mailed() if ANNA["email"] in message.to]
    assert len(messages) == 1
    assert "des bulletins ont pu être perdus" in messages[0].body
    assert ("ne peut pas se poursuivre" in messages[0].body) == (outcome == "read-only")


def test_read_only_vote_that_had_closed_is_shown_as_closed(site: LocalSite) -> None:
    from voting_site.pages.vote_list import listed_votes

    lift_halt(site)
    site.clock.move_to(CLOSES + 7200)
    Office(site.election).close_vote()
    marker = read_restored(site.election).replace(outcome="read-only")
    (site.election / "private/restored.json").write_bytes(marker.to_bytes())
    anna = signed_in(site, ANNA)
    for path in ("/", "/scrutins/", "/proof/", "/results/"):
        assert anna.http.get(path).status_code == 200
        assert "cannot continue" not in anna.visit(path).text
    with translation.override("en"):
        assert [one.state for one in listed_votes()] == ["Voting is closed"]


@pytest.mark.parametrize(("is_late", "advice"), [(False, AGAIN), (True, "The closing time has passed.")])
def test_every_voter_is_told_once(site: LocalSite, receipts: list[str], is_late: bool, advice: str) -> None:
    from voting_site.accounts.models import active_accounts
    from voting_site.mailings import control

    control.change_invitation(language="en")
    if is_late:
        site.clock.move_to(CLOSES + 7200)
    lift_halt(site)
    addresses = [account.user.email for account in active_accounts() if account.user.email]
    assert sorted(one.to[0] for one in mailed() if advice in one.body) == sorted(addresses) != []
    for tab in (Stranger(site).visit("/"), signed_in(site, ANNA).visit("/scrutins/")):
        assert advice in tab.text
        assert "did not vote" not in tab.text
    with BallotBox.open(site.election) as box:
        box.publish()
        verdicts = [*map(box.check_reference, receipts)]
    assert [(bool(one), AGAIN in one.presence_sentence) for one in verdicts] == [(True, False), (False, True)]


@pytest.mark.e2e
def test_checking_page_tells_a_lost_ballot_from_a_kept_one(
    served: LocalSite, receipts: list[str], browser: Browser, axe: Path
) -> None:
    page = browser.new_context(locale="fr", bypass_csp=True).new_page()
    for is_lifted in (False, True):
        if is_lifted:
            lift_halt(served)
        for receipt, is_lost in zip(receipts, (False, True), strict=True):
            page.set_viewport_size({"width": 390 if is_lost else 1440, "height": 900})
            page.goto(served.url)
            assert not axe_faults(page, axe)
            page.goto(f"{served.url}/proof/#{receipt}")
            verdict = page.locator("#verdict section")
            expect(verdict).to_have_attribute("data-for", "absent" if is_lost else "listed")
            assert ("votez à nouveau" in verdict.inner_text()) == (is_lost and is_lifted)
            assert not axe_faults(page, axe)
