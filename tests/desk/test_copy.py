# SPDX-License-Identifier: GPL-3.0-or-later
"""Copying an election: what the copy keeps, what it must not, and what it asks for."""
# ruff: noqa: F811

from __future__ import annotations

import pytest

from desk import works_council
from desk.test_hosted_election import MEMBERS, SUBMIT, prepare_lists, prepare_meeting, sealed, site  # noqa: F401
from evote._core.manifest.regime import is_second_round
from evote.office.setup.works_council import WorksCouncil
from support.desk_client import Desk, laptop
from support.hosted_desk import BUREAU, CLOSES, OPENS, Site
from support.stored_questions import store_question
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import

NEXT_YEAR = {"title": "Club 2099", "opens_day": "2099-03-24", "closes_day": "2099-03-25"}


def copy(desk: Desk, **more: object) -> Desk:
    return desk.step("copy/").fill(NEXT_YEAR | more).press("Make the copy")


def accounts(desk: Desk) -> dict[str, dict[str, str]]:
    return voter_import.accounts_of(DeskElection(desk.office.folder))


def test_copy_has_the_corrected_electors_under_new_ids_and_no_key(sealed: Site) -> None:
    from voting_site.accounts.models import active_accounts
    from voting_site.office.corrections import correct
    from voting_site.votes import using_vote, vote_of

    desk, corrected = sealed.desk, {"email": "right@example.org", "postal_address": "3 rue A\nLyon"}
    old, before = desk.office.draft, accounts(desk)
    with using_vote(vote_of(desk.office.folder)):
        correct(active_accounts().get(user__email="m2@example.org"), corrected)
    assert "already passed" in copy(desk, opens_day="2029-01-01", closes_day="2029-01-02").alert
    assert "This is a copy of “Club”" in desk.fill(NEXT_YEAR).press("Make the copy").text
    new, after = desk.office.draft, accounts(desk)
    assert (desk.elections, new.title, new.contests[0].title) == (
        ["club", "club-2099"],
        "Ateliers",
        "Club 2099",
    )
    assert (new.questions, new.policy, after.keys()) == (old.questions, old.policy, before.keys())
    assert corrected.items() <= after["2"].items()
    assert new.origin != old.origin
    assert "key" not in desk.office.agenda().done
    assert all(after[voter]["identifier"] != before[voter]["identifier"] for voter in before)
    assert len(desk.step("electors/print/").page.select(".posted-roll li")) == len(before)


def test_laptop_does_not_copy_an_unfinished_draft(at) -> None:
    assert "Make the copy" not in at.begin("board").step("copy/").text
    assert at.response.status_code == 200


@pytest.mark.e2e
def test_copy_keeps_options_and_trustees_but_no_proxies_or_lots(site: Site) -> None:
    desk = prepare_lists(site.desk, BUREAU, trial=False)
    office = desk.office
    options = {
        "checking_minutes": 30,
        "early_closing": True,
        "sign_in": "link",
        "ballot_audit": False,
        "proxy_limit": 2,
    }
    office.draw_by_hand("conseil", ["ensemble", "avenir"], witnesses=["Anne"])
    office.revise(office.draft.replace(**options))
    office.add_proxy("1", "2")
    assert "Proxies are not copied" in desk.step("copy/").text
    assert "Order of the lists" in copy(desk).text
    assert "anne@home.example" in desk.text
    assert options.items() <= dict(desk.office.draft).items()
    assert (desk.office.proxies(), desk.office.draft.mode) == ({}, "REAL")
    assert desk.office.draft.policy == office.draft.policy


@pytest.mark.e2e
def test_copy_of_a_test_can_be_real_and_leads_through_what_has_changed(site: Site) -> None:
    desk = prepare_meeting(site.desk).step("ballots/").save({"b0-0-file": ("comptes.pdf", b"%PDF-1.4")})
    copy(desk, new_ballots=True, new_electors=True, trial=False)
    assert desk.field("b0-motions").text.strip() == "Comptes ?"
    assert list(desk.office.attachments().values()) == [b"%PDF-1.4"]
    assert (desk.office.draft.parameters, accounts(desk)) == ("evote-3072", {})
    assert desk.save({"b0-1-lines": "Cy Lys"}).read(MEMBERS.encode()).path.endswith("/review/")


@pytest.mark.e2e
def test_form_sent_twice_makes_one_copy_and_never_replaces_an_edited_one(sealed: Site) -> None:
    desk = sealed.desk
    form = desk.step("copy/").response
    for title in ("One", "Two"):
        desk._show(form).fill(NEXT_YEAR, title=title).press("Make the copy")
    assert desk.elections == ["club", "two"]
    desk.step("hours/").save({"closes_hour": "19:00"})
    assert desk._show(form).fill(NEXT_YEAR).press("Make the copy").elections == ["club", "club-2099", "two"]
    assert "Make the copy" not in desk.begin("board").step("copy/").text


@pytest.mark.exhaustive
def test_works_council_is_copied_on_the_laptop_and_a_second_round_stays_one(stage) -> None:
    with laptop(stage("council")) as at:
        old = at.go(works_council.PAGE).office
        details = WorksCouncil(old.folder).details()
        details.employer.update(town="Lyon", partial="yes")
        WorksCouncil(old.folder).save(details)
        at.go("new/").follow("Copy “CSE 2027”").fill(NEXT_YEAR).press("Make the copy")
        assert not at.press("This is correct").alert
        assert (at.office.draft.pairs, at.office.voters()) == (old.draft.pairs, old.voters())
        assert WorksCouncil(at.office.folder).details().employer == {"town": "Lyon"}
        copy(at.go(works_council.PAGE).press("Prepare the second round").save().save())
        assert is_second_round(at.office.draft)
        assert (DeskElection(at.office.folder).is_second_round, list(accounts(at))) == (True, ["2", "3"])


@pytest.mark.exhaustive
def test_cancelled_vote_is_held_again_also_after_its_file_is_closed(sealed: Site) -> None:
    desk = sealed.return_at(OPENS)
    old = DeskElection(desk.office.folder)
    old.exchange.cancel_vote(reason="Wrong candidates")
    assert "all 7 electors" in sealed.look().follow("Hold it again").text
    sealed.return_at(CLOSES).follow("Close the file").close_file()
    assert desk.step("electors/print/").path == old.url
    assert "You will be asked for their spreadsheet" in desk.go().follow("Copy this election").text
    assert desk.fill(NEXT_YEAR).press("Make the copy").path.endswith("/club-2099/electors/")
    desk.read(MEMBERS.encode()).press(SUBMIT)
    assert "The vote opens by itself" in sealed.look().text


def test_copy_keeps_the_open_questions_on_the_candidates(site: Site) -> None:
    desk = prepare_lists(site.desk, BUREAU, trial=False)
    store_question(desk.office, "candidates")
    source = desk.office.folder
    copy(desk)
    assert desk.office.folder != source
    assert "open-question" in {finding.kind for finding in desk.office.review()}
