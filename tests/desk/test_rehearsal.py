# SPDX-License-Identifier: GPL-3.0-or-later
"""A rehearsal on the laptop, and the site on which it is tried."""

from __future__ import annotations

import json
import re

import time_machine

from desk import meeting
from evote.keys.ceremony import is_key_dealt
from evote.manifest.kinds import KINDS
from evote.sessions.guide import Leave
from support.desk_tab import NOW, Laptop, laptop
from support.forms import Tab
from support.in_process import configured, site_application
from voting_site.desk.rehearsal import _rehearsed


def test_a_rehearsal_is_counted_in_a_copy_and_deleted_with_its_draft(at: Laptop) -> None:
    office = at.open("licences", draft := KINDS["board"](NOW).replace(mode="REAL"))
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


def test_the_rehearsal_promises_no_duration_for_its_key(at: Laptop, monkeypatch) -> None:
    from voting_site.desk.conversation import Conversation

    titles = []

    def note(_talk: Conversation, title: object) -> None:
        titles.append(str(title))
        raise Leave

    monkeypatch.setattr(Conversation, "working", note)
    at.open("board", KINDS["board"](NOW))
    at.press("Start a rehearsal")
    assert titles == ["Creating a key"]


def test_there_is_no_rehearsal_of_an_examples_made_up_ballots(at: Laptop) -> None:
    assert at.begin("board").post("do/rehearse/").elections == ["essai"]


def test_the_trial_sites_messages_appear_on_the_desk_until_the_hand_over(stage) -> None:
    with laptop(stage("open")) as at:
        from voting_site.desk import trial_site

        at.go(meeting.PAGE).press("Start the voting site")
        (site,) = trial_site._sites.values()
        assert at.page.select_one("#trial a")["href"] == site.url
        assert len(at.page.select(".voters tbody tr")) == 12
        site.messages.appendleft(["e1001@example.org", "Your <code>"])
        assert at.step("messages").text == "e1001@example.org Your <code>"
        at.step().press("Hand over to the voting site")
        assert not site.is_running


def test_the_trial_site_sends_its_sign_in_code_to_the_desk_alone(stage, tmp_path, capsys) -> None:
    with laptop(stage("open")) as at:
        from voting_site.accounts.table import hold
        from voting_site.desk import electors, shelf, trial_site

        dossier = shelf.Dossier(at.go(meeting.PAGE).office.folder)
        environment = trial_site._environment(dossier, "localhost:4322", tmp_path)
        accounts = electors.accounts_of(dossier)
    with configured(environment):
        hold(accounts, partial=False, complete=True)
        voter = Tab(site_application(), "http://localhost:4322").visit("/sign-in/")
        voter.fill({"Voter ID": accounts["1001"]["identifier"], "Staff number": "1001"})
        voter.press("Send me a sign-in code")
        recipient, text = json.loads(capsys.readouterr().out)
        assert recipient == "e1001@example.org"
        voter.fill({"Sign-in code": re.search(r"\d{8}", text)[0]}).press("Sign in")
        assert "Élise" in voter.page.h1.text


def test_a_rehearsal_has_the_drafts_ballots_and_bureau_and_is_open_for_a_week(at: Laptop) -> None:
    draft = KINDS["works-council"](NOW)
    real = draft.replace(mode="REAL", contests=[one.replace(accept_small=False) for one in draft.contests])
    with time_machine.travel(now := NOW - 10**6, tick=False):
        made = _rehearsed(real)
    assert (made.mode, made.parameters, made.contests, made.policy) == (
        "TEST",
        "toy-512",
        draft.contests,
        draft.policy,
    )
    assert made.timetable.opens <= now == made.timetable.closes - 7 * 86_400
    assert made.origin != real.origin


def test_an_election_that_is_only_named_like_a_rehearsal_is_not_deleted(at: Laptop) -> None:
    for name in ("club-rehearsal", "club"):
        at.open(name, KINDS["board"](NOW))
    assert at.post("delete/").elections == ["club-rehearsal"]
