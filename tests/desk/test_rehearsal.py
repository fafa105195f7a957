# SPDX-License-Identifier: GPL-3.0-or-later
"""Rehearsals on the laptop's desk, and the local trial voting site."""

from __future__ import annotations

import json
import re

import pytest
import time_machine

from desk import general_meeting
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.office.wizard.runner import QuitSession
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from support.desk_client import NOW, Laptop, laptop
from support.django_in_process import configured, site_application
from support.form_client import Tab
from voting_site.desk.rehearsal import _rehearsal_draft


@pytest.mark.e2e
def test_rehearsal_is_tallied_in_a_copy_and_deleted_with_draft(at: Laptop) -> None:
    office = at.open("licences", draft := QUESTION_TEMPLATES["board"](NOW).replace(mode="REAL"))
    at.step("electors/").read("N° de licence;Nom;Courriel\n71;Ada;a@example.org\n".encode())
    rehearsal = at.step().press("Start a rehearsal").office
    assert (at.name, rehearsal.election.manifest.mode) == ("licences-rehearsal", "TEST")
    assert at.page.select(".voters th")[-1].text == "Licence number"
    assert [row.select("td")[-1].text for row in at.page.select(".voters tbody tr")] == ["101", "102", "103"]
    assert "12 of 15" in at.text
    assert at.post("do/hand-over/").page.find(id="password") is None
    assert "The rehearsal is over" in at.press("Close and count").text
    assert rehearsal.verify().verified
    (question,) = rehearsal.count().seats["conseil"].questions
    assert question.blank + question.votes_cast == 12
    assert "Return to the last rehearsal" in at.follow("Leave the rehearsal").text
    assert (office.draft, is_key_dealt(office.folder)) == (draft, False)
    assert len(at.go().page.select("article")) == 1
    assert not at.go("elections/licences/delete/").press("Delete this draft").elections


def test_rehearsal_key_generation_message_gives_no_duration(at: Laptop, monkeypatch) -> None:
    from voting_site.desk.laptop.wizard_thread import WizardThread

    titles = []

    def note(_talk: WizardThread, title: object) -> None:
        titles.append(str(title))
        raise QuitSession

    monkeypatch.setattr(WizardThread, "working", note)
    at.open("board", QUESTION_TEMPLATES["board"](NOW))
    at.press("Start a rehearsal")
    assert titles == ["Creating a key"]


def test_rehearsal_is_not_created_for_unedited_example_ballots(at: Laptop) -> None:
    assert at.begin("board").post("do/rehearse/").elections == ["essai"]


def test_desk_shows_messages_sent_by_test_site_and_stops_site_on_election_transfer(stage) -> None:
    with laptop(stage("open")) as at:
        from voting_site.desk.laptop import local_test_site

        at.go(general_meeting.PAGE).press("Start the voting site")
        (site,) = local_test_site._sites.values()
        assert at.page.select_one("#trial a")["href"] == site.url
        assert len(at.page.select(".voters tbody tr")) == 12
        site.messages.appendleft(["e1001@example.org", "Your <code>"])
        assert at.step("messages").text == "e1001@example.org Your <code>"
        at.step().press("Hand over to the voting site")
        assert not site.is_running


@pytest.mark.e2e
def test_local_test_site_prints_working_sign_in_code_to_stdout(stage, tmp_path, capsys) -> None:
    with laptop(stage("open")) as at:
        from voting_site.desk import election_folders
        from voting_site.desk.laptop import local_test_site
        from voting_site.desk.roll import voter_import
        from voting_site.office.account_import import sync_accounts

        dossier = election_folders.DeskElection(at.go(general_meeting.PAGE).office.folder)
        environment = local_test_site._environment(dossier, "localhost:4322", tmp_path)
        accounts = voter_import.accounts_of(dossier)
    with configured(environment):
        sync_accounts(accounts, partial=False, complete=True)
        voter = Tab(site_application(), "http://localhost:4322").visit("/sign-in/")
        voter.fill({"Voter ID": accounts["1001"]["identifier"], "Staff number": "1001"})
        voter.press("Send me a sign-in code")
        recipient, text = json.loads(capsys.readouterr().out)
        assert recipient == "e1001@example.org"
        voter.fill({"Sign-in code": re.search(r"\d{8}", text)[0]}).press("Sign in")
        assert "Élise" in voter.page.header.text


def test_rehearsal_copies_contests_and_bureau_and_lasts_a_week(at: Laptop) -> None:
    draft = QUESTION_TEMPLATES["works-council"](NOW)
    real = draft.replace(mode="REAL", contests=[one.replace(accept_small=False) for one in draft.contests])
    with time_machine.travel(now := NOW - 10**6, tick=False):
        made = _rehearsal_draft(real)
    assert (made.mode, made.parameters, made.contests, made.policy) == (
        "TEST",
        "toy-512",
        draft.contests,
        draft.policy,
    )
    assert made.timetable.opens <= now == made.timetable.closes - 7 * 86_400
    assert made.origin != real.origin


def test_rehearsal_and_preview_shuffle_the_names_if_the_election_does(at: Laptop) -> None:
    office = at.open("board", QUESTION_TEMPLATES["board"](NOW))
    assert not at.step("preview/").page.select("[data-shuffled], #choice[hidden]")
    office.revise(office.draft.replace(shuffled_names=True))
    assert _rehearsal_draft(office.draft).shuffled_names
    assert at.step("preview/").page.select("#choice[hidden] [data-shuffled]")


def test_deleting_draft_keeps_unrelated_election_named_like_its_rehearsal(at: Laptop) -> None:
    for name in ("club-rehearsal", "club"):
        at.open(name, QUESTION_TEMPLATES["board"](NOW))
    assert at.post("delete/").elections == ["club-rehearsal"]
