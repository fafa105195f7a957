# SPDX-License-Identifier: GPL-3.0-or-later
"""Setting up paper voting on the desk (PAP-1), and what voters are told of it (PAP-5)."""

from __future__ import annotations

import re
from pathlib import Path
from unittest.mock import patch

import pytest
from django.utils import translation
from playwright.sync_api import Browser, expect

from desk.test_ballot_page import complete
from desk.test_endings import voters_read
from desk.test_endings_browser import examine
from desk.test_hosted_election import SUBMIT, deal_key, next_step, prepare_meeting, site  # noqa: F401
from evote._core.record.attendance import AttendanceNote
from evote.office import Exchange
from evote.office.box.last_names import read_last_names
from evote.office.documents.paper_form import read_count
from support.accessibility import axe  # noqa: F401 - a fixture
from support.desk_client import Desk, Laptop
from support.desk_data import text_of_pdf
from support.form_client import Tab, text_of
from support.hosted_browser import browser_site
from support.hosted_desk import BUREAU, CLOSES, DAY, HOUR, HOURS, OPENS, Bureau, Site, mails_to
from support.paper import paper_draft
from support.waiting import wait_until

# ruff: noqa: F811

PAPER_HOURS = {
    "paper_opens_day": "2030-03-26",
    "paper_opens_hour": "09:00",
    "paper_ends_day": "2030-03-26",
    "paper_ends_hour": "17:00",
}
PAPER = {"paper": "yes", "paper_post": True} | PAPER_HOURS
NEXT_DAY = {"paper_opens_day": "2030-03-27", "paper_ends_day": "2030-03-27"}
NOTICES = (
    "Polling station: on Tuesday 26 March 2030, from 09:00 to 17:00.",
    "Postal votes must arrive by Tuesday 26 March 2030 at 17:00.",
    "An online vote is final, and replaces a postal one.",
    "the result may show your choice",
)


def missing_notices(text: str) -> list[str]:
    return [notice for notice in NOTICES if notice not in " ".join(text.split())]


def accept_small(desk: Desk) -> set[bool]:
    return {contest.accept_small for contest in desk.office.draft.contests}


def test_hours_page_sets_paper_and_small_counts_and_undoes_both(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("hours/")
    assert desk.office.draft.paper is None
    stale = desk.field("revision")["value"]
    for change, refusal in (
        ({"paper_station": False, "paper_post": False}, "or both"),
        ({"paper_ends_day": ""}, "Enter a day"),
        ({"paper_opens_day": "2030-03-25"}, "nobody votes twice"),
        ({"paper_ends_hour": "09:00"}, "must end after"),
        ({"paper_ends_day": "2032-03-26"}, "more than a year"),
    ):
        assert refusal in desk.save(PAPER | {"paper_station": True} | change).alert
    assert "less than eight hours" in desk.save(PAPER | {"paper_ends_hour": "16:59"}).text
    assert any("eight hours" in str(doubt) for item in desk.office.check_list() for doubt in item.doubts)
    assert "every result is published" in desk.step("bureau/").text
    assert "Keep the votes secret" not in desk.text
    assert accept_small(desk) == {True}

    assert "another tab" in desk.step("hours/").save({"paper": "", "revision": stale}).alert
    assert "Keep the votes secret" in desk.save({}).text
    assert (desk.office.draft.paper, accept_small(desk)) == (None, {False})


def test_voters_read_the_paper_hours_in_force_and_are_not_said_to_abstain(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("hours/").save(PAPER)
    assert "eight hours" not in desk.text
    assert not missing_notices(desk.step("invitation/").text)
    desk.choose(sign_in="link").press(SUBMIT)
    site.tick()
    invitation = mails_to("m1@example.org")[0]
    assert not missing_notices(invitation)
    site.return_at(OPENS)
    assert not missing_notices(voters_read(site))
    voter = signed_in(site, invitation)
    assert not missing_notices(text_of(voter.page.find(id="recap")))
    assert "Voted online on" in proof_labels(desk.office.folder)

    extend = {"extend-reason": "Outage", "closes_hour": "19:00"}
    assert not desk.fill(extend).press("Extend the vote").alert
    assert "Date the station opens" not in site.look().text
    assert "votes twice" in desk.fill(extend, closes_day="2030-03-26").press("Extend the vote").alert
    assert not desk.fill(NEXT_DAY).press("Extend the vote").alert
    site.tick()

    site.move_to(CLOSES + DAY + 2 * HOUR)
    assert "Wednesday 27 March 2030, from 09:00" in voters_read(site)
    assert all("still vote on paper" in voters_read(site, page) for page in ("", "club/"))
    site.move_to(CLOSES + 2 * DAY)
    ballots = signed_in(site, invitation).text
    assert "No online vote recorded" in ballots
    assert not any(words in ballots for words in ("did not vote", "still vote"))


def proof_labels(folder: Path) -> list[str]:
    from voting_site.pages.attendance_proof_views import VerifiedAttendance, served_elections
    from voting_site.votes import using_vote, vote_of

    with using_vote(vote_of(folder)), translation.override("en"):
        (served,) = served_elections()
        note = AttendanceNote.make(contest=served.manifest.contests[0].id, voter="1", minute=60)
        return [label for label, _ in VerifiedAttendance(served, b"", note).facts]


def signed_in(site: Site, invitation: str) -> Tab:
    address, token = re.search(r"(https://\S+)#\w+=(\S+)", invitation).groups()
    tab = Tab(site.desk.application, "https://vote.example.org").visit(address)
    return tab.fill(key=token).press("Continue to the vote")


@pytest.mark.exhaustive
def test_changed_paper_hours_renew_the_invitations_and_reach_letters_and_reminders(site: Site) -> None:
    from voting_site.accounts.models import Account
    from voting_site.mailings.wording import letters_for, routes_for
    from voting_site.outbox.models import Mailing
    from voting_site.votes import using_vote, vote_of

    desk = prepare_meeting(site.desk).step("hours/").save(PAPER | NEXT_DAY).press(SUBMIT)
    site.look().press("Return to preparation").step("hours/").save(PAPER).fill(reason="Room").press(SUBMIT)
    site.tick()
    assert not missing_notices(mails_to("m1@example.org")[1])
    with using_vote(vote_of(desk.office.folder)):
        account = Account.objects.get(user__email="m1@example.org")
        reminder = Mailing(kind=Mailing.Kind.REMINDER, language="en")
        assert not missing_notices(routes_for(reminder, account)[0].body)
        assert not missing_notices(text_of_pdf(letters_for(Mailing(language="en"), [account])))
        with patch.object(Account, "gets_texts", new=True):
            invitation = Mailing(kind=Mailing.Kind.INVITATION, language="en")
            assert missing_notices(routes_for(invitation, account)[1].body) == [NOTICES[2]]
            for kind in (Mailing.Kind.REMINDER, Mailing.Kind.RESUMPTION, Mailing.Kind.CLOSING):
                text = routes_for(Mailing(kind=kind, language="en"), account)[1].body
                assert missing_notices(text) == list(NOTICES[2:])


@pytest.mark.exhaustive
def test_postal_deadline_follows_an_extension_that_trustees_sign(site: Site, tmp_path: Path) -> None:
    desk = prepare_meeting(site.desk, BUREAU | {"key_holder": "laptop"})
    desk.step("hours/").save(PAPER | {"paper_station": False, "paper_opens_day": ""})
    desk.choose(sign_in="link").press(SUBMIT)
    deal_key(bureau := Bureau(desk.office.folder, tmp_path / "bureau"))
    bureau.sign_all()
    site.return_at(OPENS).fill({"extend-reason": "Outage", "closes_day": "2030-03-27"})
    assert "must arrive by Wednesday 27 March" in next_step(desk.press("Propose the extension"))
    assert "must arrive by Tuesday 26 March" in voters_read(site)
    bureau.sign_all()
    assert "must arrive by Wednesday 27 March" in voters_read(site)
    pages = voters_read(site) + signed_in(site, mails_to("m1@example.org")[0]).text
    assert "Confirm my vote" in pages
    assert not any(words in pages for words in ("Polling station", "stays secret"))


@pytest.mark.exhaustive
def test_copy_asks_for_new_paper_days_and_rehearsal_is_online_only(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("hours/").save(PAPER)
    old = desk.office.draft.paper
    assert "covers the online vote only" in desk.text
    assert not desk.press("Start a rehearsal").alert
    desk.step("review/").press(SUBMIT)
    assert "Enter a day" in site.look().step("copy/").fill(HOURS, title="Next").press("Make the copy").alert
    desk.fill(NEXT_DAY).press("Make the copy")
    assert desk.office.draft.paper == old.replace(opens=old.opens + DAY, ends=old.ends + DAY)


@pytest.mark.e2e
def test_review_refuses_weights_beside_paper_until_the_roll_is_mended(site: Site) -> None:
    rows = (f"{row};M{row};m{row}@example.org;{1 + row % 2}\n" for row in range(1, 8))
    roll = ("Licence;Nom;Mail;weight\n" + "".join(rows)).encode()
    desk = prepare_meeting(site.desk).step("electors/").read(roll).press("Yes, weight the votes")
    assert "several votes" in desk.step("hours/").save(PAPER).text
    assert "prevents voting on paper" in desk.press(SUBMIT).alert
    assert "exactly one vote" in desk.step("electors/").read(roll).alert
    assert not desk.press("Ignore the file’s weights").press("Continue").press(SUBMIT).alert
    assert accept_small(site.look()) == {True}
    assert desk.office.election.manifest.paper


@pytest.mark.exhaustive
def test_paper_fields_show_only_on_yes_and_pages_are_accessible(
    browser: Browser, tmp_path: Path, axe: Path, caplog: pytest.LogCaptureFixture
) -> None:
    with browser_site(browser, tmp_path, "fr") as site:
        page = site.organiser.page
        site.prepare().general_meeting()
        overview = page.url
        page.goto(f"{overview}copy/")
        expect(page.locator("#paper_ends_day")).to_be_hidden()
        page.locator("[name=paper][value=yes]").check()
        page.locator("#paper_post").check()
        page.locator("#paper_station").uncheck()
        expect(page.locator("#paper_opens_day")).to_be_hidden()
        page.locator("#paper_station").check()
        days = {name: HOURS[name] for name in ("opens_day", "closes_day")}
        for name, value in (days | PAPER_HOURS | {"title": "Club", "paper_ends_hour": "15:00"}).items():
            page.locator(f"#{name}").fill(value)
        page.get_by_role("button", name="Créer la copie").click()
        page.wait_for_url("**/review/")
        examine(page, axe, "paper-review")
        page.goto(page.url.replace("review", "hours"))
        examine(page, axe, "paper-hours")
        page.get_by_role("button", name="Enregistrer et continuer").click()
        page.get_by_role("button", name="Soumettre").click()
        home = site.address + page.locator("#address").get_attribute("href")
        for moment, name, words in (
            (OPENS, "open", "Le vote est ouvert"),
            (CLOSES + HOUR, "closed", "encore voter"),
        ):
            site.clock.move_to(moment)
            wait_until(lambda words=words: words in page.goto(home).text())
            examine(page, axe, f"paper-{name}")
    records = caplog.get_records("call")
    records[:] = [record for record in records if "clock has leapt" not in record.getMessage()]


@pytest.mark.e2e
def test_later_ballots_follow_paper_and_a_ranking_is_refused(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("hours/").save(PAPER)
    desk.step("ballots/").press("Add another ballot")
    complete(desk.press(desk.page.select_one("button[value='ranking b1']")))
    desk.save({"b0-1-lines": "Ada Roy\nBo Duc"})
    assert (len(desk.office.draft.contests), accept_small(desk)) == (2, {True})
    assert "cannot be counted on paper" in desk.step("review/").text
    assert "cannot be counted on paper" in desk.step("hours/").save({}).alert
    assert "cannot be counted on paper" not in desk.save({"paper": ""}).step("review/").text


@pytest.mark.exhaustive
def test_second_round_offers_the_same_channels_two_weeks_later(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("hours/").save(PAPER).press(SUBMIT)
    for moment in (OPENS - HOUR, OPENS, CLOSES + HOUR):
        site.move_to(moment)
    office = site.return_at(CLOSES + DAY).office
    manifest, exchange = office.election.manifest, Exchange(office.folder)
    nobody = dict.fromkeys(("station", "post", "envelopes"), "0")
    exchange.enter_paper(
        [read_count(manifest, office.paper_status().closing, manifest.contests[0].id, nobody)[0]]
    )
    site.tick()
    exchange.end_log()
    site.look().press("Prepare the second round").save({}).save({})
    assert "Polling station: on Tuesday 9 April 2030, from 09:00 to 17:00. Postal votes" in desk.text
    assert not desk.press(SUBMIT).alert


def test_desk_keeps_last_names_for_the_printed_list(at: Laptop) -> None:
    at.open("vote", paper_draft())
    at.step("electors/").read("Matricule;Nom;Prénom;Mail\n7;Le Gall;Anne;a@example.org\n".encode())
    assert read_last_names(at.office.folder / "private") == {"7": "Le Gall"}
