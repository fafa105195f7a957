# SPDX-License-Identifier: GPL-3.0-or-later
"""Closing early, the checking period, cancelling and abandoning, as the organiser and the voters see them."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest

from desk.test_hosted_election import SUBMIT, deal_key, next_step, prepare_meeting, sealed, site  # noqa: F401
from evote.manifest import Threshold
from support.form_client import Tab, text_of
from support.hosted_desk import BUREAU, CLOSES, HOUR, OPENS, Bureau, Site, hosting, mails_to
from support.shared import built_once

# ruff: noqa: F811


@pytest.fixture
def scheduled(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[tuple[Site, Bureau]]:
    """A meeting whose trustees have signed the opening. It may close early, and has a checking period."""

    def build(folder: Path) -> None:
        with hosting(folder / "site") as site:
            desk = prepare_meeting(site.desk, BUREAU | {"key_holder": "laptop"})
            draft = desk.office.draft
            half = draft.contests[0].replace(quorum=Threshold.make(numerator=1, denominator=2))
            desk.office.revise(draft.replace(contests=[half]))
            desk.step("hours/").save({"early_closing": True}).choose(checking="15")
            assert "You then have 15 minutes" in desk.step("invitation/").text  # its preview
            desk.step("review/").press(SUBMIT)
            deal_key(bureau := Bureau(desk.office.folder, folder / "bureau"))
            bureau.sign_all()
            site.tick()
            assert all(
                words in mails_to("m1@example.org")[0] for words in ("closed early", "tell two trustees")
            )

    shutil.copytree(built_once(tmp_path_factory, "hosted-endings", build), tmp_path / "copy")
    with hosting(tmp_path / "copy" / "site") as site:
        yield site, Bureau(site.desk.follow("Club").office.folder, tmp_path / "copy" / "bureau")


def voters_read(site: Site, page: str = "club/") -> str:
    return Tab(site.desk.application, "https://vote.example.org").visit(f"/e/{page}").text


def mails_with(words: str, address: str) -> int:
    return sum(words in body for body in mails_to(address))


def test_cancelled_vote_is_announced_once_and_can_be_held_again(sealed: Site) -> None:
    desk, reason = sealed.return_at(OPENS), "A <b>name</b> is 100% wrong"
    assert "Close now" not in desk.text
    assert not desk.page.find(id="more").has_attr("open")
    assert "Give a reason" in desk.press("Cancel this vote").alert
    assert desk.page.find(id="more").has_attr("open")
    desk.fill({"cancel-reason": reason}).press("Cancel this vote")
    assert reason in next_step(sealed.look())
    for page in ("club/", "club/results/", "club/proof/"):
        assert f"by the organiser: there is no result. Reason: {reason}" in voters_read(sealed, page)
    assert "Vote cancelled" in voters_read(sealed, "")
    sealed.scheduler = type(sealed.scheduler)()  # a restart
    assert reason in sealed.look().follow("Checks of the ballot box").text
    assert mails_with(reason, "m1@example.org") == 1
    past = text_of(desk.go().page.select_one(".past"))
    assert ("Club Vote cancelled" in past, "2030" in past) == (True, False)
    assert desk.go("elections/club/").follow("Hold it again").path.endswith("/copy/")


def test_early_closing_checking_period_abandonment_and_a_late_count(scheduled: tuple[Site, Bureau]) -> None:
    site, bureau = scheduled
    desk = site.return_at(OPENS)
    site.cast(dict.fromkeys("12", "comptes=yes comite=ada-roy"))
    lead = text_of(site.look().page.find(id="open-vote"))
    assert lead.startswith("Turnout Club 2 of 7, 4 needed for the quorum The quorum is not reached.")
    assert "may show how they voted. Close now" in lead
    site.cast(dict.fromkeys("345", "comptes=yes comite=ada-roy"))
    assert "no longer possible" in desk.post("do/abandon/", **{"abandon-reason": "Too soon"}).alert
    assert "5 of 7, 4 needed for the quorum" in desk.text
    assert "The quorum is not reached" not in desk.text
    assert "the count waits for them, for up to 20 minutes" in desk.text
    assert "Unless this is signed" in next_step(desk.press("Propose the closing"))
    bureau.sign_all("anne", "paul")
    assert "brought forward" in voters_read(site)
    site.tick()
    site.move_to(OPENS + 300)
    assert (
        mails_with("brought forward", "m1@example.org")
        == mails_with("brought forward", "m6@example.org")
        == 1
    )
    bureau.play("anne", "paul", steps=("sign",))
    assert "Checking period" in site.look().text
    assert "Remind them" not in desk.text
    assert "Save the list" in mails_to("claire@home.example")[-1]
    site.return_at(OPENS + HOUR)
    assert "please decrypt" in mails_to("claire@home.example")[-1]

    desk.fill({"abandon-reason": "Codes lost"}).press("Declare abandoned")
    assert "Hold it again" in next_step(site.look())
    assert "have not signed this declaration. Reason: Codes lost" in voters_read(site)
    assert mails_with("Codes lost", "m1@example.org") == mails_with("Codes lost", "anne@home.example") == 1

    bureau.play("anne", "paul", steps=("decrypt",))
    site.look().press("Publish the provisional result")
    assert "The result is ready" in mails_to("claire@home.example")[-1]
    assert "This result is provisional" in voters_read(site, "club/results/")
    assert "can then never be signed" in desk.follow("Close the file").text
    assert "Without signed minutes, no archive can be made" in desk.text
    assert "was erased" in desk.fill(confirm=True).press("Close the file for good").text
    assert "stays provisional" in next_step(site.look())
    assert not desk.alert
    assert "destroy your key share" in mails_to("claire@home.example")[-1]
    assert "This result is provisional" in voters_read(site, "club/results/")


@pytest.mark.e2e
def test_trustees_cancel_before_the_opening(scheduled: tuple[Site, Bureau]) -> None:
    site, bureau = scheduled
    site.return_at(OPENS - HOUR).fill({"cancel-reason": "Wrong roll"}).press("Propose the cancellation")
    assert "not yet in force: Cancel the vote" in site.look().text
    assert "Wrong roll" in mails_to("anne@home.example")[-1]
    assert "Wrong roll" not in voters_read(site)
    for trustee in ("anne", "paul"):
        bureau.do(trustee, bureau.exchange.status().duties[trustee][0])
    assert "Vote cancelled" in site.look().text
    assert not site.desk.alert
    assert "by the election committee" in voters_read(site)
    assert mails_with("Wrong roll", "m1@example.org") == 1


@pytest.mark.e2e
def test_vote_that_never_opened_can_be_abandoned_after_a_replacement(scheduled: tuple[Site, Bureau]) -> None:
    site, _bureau = scheduled
    desk = site.desk.follow("Replace this trustee – Paul").fill(name="Zoé", email="zoe@home.example")
    assert "Give a reason" in desk.press("Replace").alert
    desk.fill({"replace-reason": "Paul has left"}).press("Replace")
    site.return_at(CLOSES + HOUR).fill({"abandon-reason": "Nobody came"}).press("Declare abandoned")
    assert not site.look().alert
    assert "Nobody came" in voters_read(site)


@pytest.mark.e2e
def test_vote_whose_databases_are_lost_can_be_cancelled(
    sealed: Site, caplog: pytest.LogCaptureFixture
) -> None:
    desk = sealed.return_at(OPENS)
    databases = list(desk.office.folder.rglob("*.db*"))
    assert databases
    for file in databases:
        file.unlink()
    sealed.return_at(CLOSES + 1).fill({"cancel-reason": "Disk lost"}).press("Cancel this vote")
    assert "Vote cancelled" in sealed.look().text
    assert "Disk lost" in voters_read(sealed)
    assert mails_with("Disk lost", "m1@example.org") == 1
    caplog.clear()


@pytest.mark.e2e
def test_draft_with_a_key_can_be_given_up(site: Site, tmp_path: Path) -> None:
    desk = prepare_meeting(site.desk, BUREAU | {"key_holder": "laptop"}).press(SUBMIT)
    deal_key(Bureau(desk.office.folder, tmp_path / "bureau"))
    site.look().press("Return to preparation")
    with patch("voting_site.desk.hosted.status.HostedStatus.is_deletable_test", False):
        assert desk.step().follow("Delete this draft").press("Delete this draft").elections == []


@pytest.mark.e2e
def test_receipt_announces_the_checking_period(site: Site, tmp_path: Path) -> None:
    desk = prepare_meeting(site.desk, BUREAU | {"key_holder": "laptop"})
    desk.choose(checking="1440", sign_in="link").press(SUBMIT)
    deal_key(bureau := Bureau(desk.office.folder, tmp_path / "bureau"))
    bureau.sign_all()
    site.move_to(OPENS)
    voter = Tab(desk.application).visit("/e/club/sign-in/link/")
    voter.page.select_one("[name=key]")["value"] = mails_to("m1@example.org")[0].partition("#key=")[2][:32]
    assert "You then have 24 hours" in voter.press("Continue to the vote").page.select_one("#receipt dl").text
