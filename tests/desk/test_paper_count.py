# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering, sending and correcting the paper count on the desk."""

from __future__ import annotations

import copy
import shutil
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core import mail

from desk import general_meeting, works_council
from desk.test_hosted_election import MEMBERS, SUBMIT, TWO_LISTS, deal_key, next_step, site  # noqa: F401
from evote.errors import CouldNotCheck
from evote.manifest import Option
from evote.office.documents.paper_form import read_count
from evote.storage.election.time_note import skip_to
from support.desk_client import Desk, Laptop
from support.desk_data import text_of_pdf
from support.hosted_desk import (
    BUREAU,
    CLOSES,
    DAY,
    HOUR,
    HOURS,
    OPENS,
    Bureau,
    Site,
    api_of,
    hosting,
    link_in,
    mails_to,
)
from support.paper import paper_draft
from support.shared import built_once

# ruff: noqa: F811

PAPER = {
    "paper": "yes",
    "paper_opens_day": "2030-03-26",
    "paper_opens_hour": "09:00",
    "paper_ends_day": "2030-03-26",
    "paper_ends_hour": "18:00",
}
ENDS = CLOSES + DAY
FIGURES = {"station": 3, "envelopes": 3, "q0.blank": 0, "q0.void": 0, "q0.votes.0": 3, "q0.votes.1": 0}
SWAPPED = {"q0.votes.0": 0, "q0.votes.1": 3}
ENTER, CHANGE, CORRECT = "Enter the paper count", "Change the figures", "Correct the paper count"
SEND, COUNT, CONFIRM = "Send to the trustees", "Count the votes", "Confirm and publish the minutes"


def submit(desk: Desk, bureau: dict[str, object], **hours: object) -> None:
    desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS | PAPER | hours).read(MEMBERS.encode()).save(
        bureau
    )
    desk.word_invitation(invite=False).press(SUBMIT)


def vote_online(site: Site) -> None:
    site.move_to(OPENS)
    site.cast({"1": "avenir"})
    site.move_to(CLOSES + HOUR)


@pytest.fixture
def counting(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Site]:
    """The overview of an election with a server-held key, whose station has closed."""

    def build(folder: Path) -> None:
        with hosting(folder) as site:
            submit(site.desk, {"key_holder": "server"})
            site.tick()
            assert "no paper count to enter" in site.desk.step("paper/").text
            vote_online(site)
            [request] = (sent for sent in mail.outbox if "Print the attendance list" in sent.subject)
            assert "/office/desk/elections/conseil/" in request.body

    shutil.copytree(built_once(tmp_path_factory, "desk-paper", build), tmp_path / "site")
    with hosting(tmp_path / "site", ENDS + HOUR) as site:
        site.desk.follow("Conseil")
        yield site


def other_tab(desk: Desk) -> Desk:
    return copy.copy(desk).visit(desk.path)


def fault(desk: Desk, key: str) -> str:
    return desk.page.find(id=f"{key}-error").text


def mails_with(words: str) -> int:
    return sum(words in body for body in mails_to("paul@home.example"))


def test_form_keeps_what_was_typed_and_says_what_is_wrong(counting: Site) -> None:
    desk = counting.desk.follow(ENTER)
    other = other_tab(desk)
    assert not desk.alert
    desk.save(FIGURES | {"station": '"><b>3', "q0.void": "", "q0.blank": "9" * 5000})
    assert "Finish every count sheet" in desk.step("paper/review/").press(COUNT).alert
    assert desk.step("paper/").field("station")["value"] == '"><b>3'
    assert "whole number" in fault(desk, "station")
    assert "Enter a number" in fault(desk, "q0.void")
    assert "Void ballots – Enter a number" in desk.alert
    assert "4 envelopes" in fault(desk.save(FIGURES | {"envelopes": 4}), "q0")
    assert fault(desk, "note")

    assert "another tab" in other.save(FIGURES | SWAPPED).alert
    desk.save(FIGURES)
    assert "another tab" in other.save().alert
    assert not other.save().alert
    assert "were changed" in desk.fill(closed_hour="08:00").press(COUNT).alert
    assert "close after it opens" in fault(desk.press(COUNT), "closed_day")
    assert desk.step("paper/").field("closed_hour")["value"] == "08:00"
    desk.fill(closed_hour="18:10").press(COUNT)
    act = desk.office.paper_status().latest
    assert (act.closed, act.contests[0].questions[0].votes) == (ENDS + 600, (0, 3))

    desk.step("paper/count/conseil/").save(FIGURES).press("Discard my changes").press("Withdraw the proposal")
    assert desk.office.paper_status().latest is None
    assert "Ensemble 3" in desk.follow(ENTER).text


@pytest.mark.exhaustive
def test_note_does_not_hide_differences_from_the_review(counting: Site) -> None:
    desk = counting.desk.follow(ENTER).save(FIGURES | {"station": 33, "note": "Nothing to report"})
    assert "Envelopes (3) and signatures (33) differ" in desk.text
    assert "outnumber the electors" in desk.text
    assert "Count again" not in desk.follow(CHANGE).save(FIGURES).text
    assert "before the online vote was closed" not in desk.text
    office, closing = desk.office, desk.office.paper_status().closing
    count, _ = read_count(
        office.election.manifest, closing, "conseil", {key: str(value) for key, value in FIGURES.items()}
    )
    office.enter_paper([count], opened=closing.time - 60)
    assert "before the online vote was closed" in desk.step("paper/review/").text


def test_with_server_held_key_organiser_prints_corrects_and_confirms(counting: Site) -> None:
    desk = counting.desk
    mail.outbox.clear()
    counting.tick()  # a restarted site does not ask again
    assert not any("Print the attendance list" in sent.subject for sent in mail.outbox)
    assert "Voted online" in text_of_pdf(copy.copy(desk).press("Print the attendance").response.content)
    with patch("evote.office.documents.pdf._typeset_in_child", side_effect=CouldNotCheck("", check="DOC-3")):
        assert b"Voted online" in copy.copy(desk).press("Print the attendance").response.content
    desk.follow(ENTER).save(FIGURES).press(COUNT)
    assert "Elected: Ada Roy" in counting.look().page.find(id="results").text
    outdated = copy.copy(desk)

    assert "nothing to correct" in desk.follow(CORRECT).fill(reason="None").press(COUNT).alert
    one_more = {"station": 4, "envelopes": 4, "q0.votes.1": 1}
    assert "differ by only 1 envelope" in desk.follow(CHANGE).save(one_more).text
    assert "differ by only" not in desk.follow(CHANGE).save(FIGURES | SWAPPED).text
    assert "finish or discard" in outdated.press(CONFIRM).alert
    assert "Give a reason" in fault(desk.fill(reason="").press(COUNT), "reason")
    desk.fill(reason="Two lists were swapped.").press(COUNT)
    assert "Elected: Bo Duc" in counting.look().page.find(id="results").text
    assert "no longer possible" in outdated.press(CONFIRM).alert
    desk.press(CONFIRM)
    Bureau(desk.office.folder, desk.folder).exchange.advance()
    assert desk.office.verify().paper_ballots == 3
    assert CORRECT not in desk.step().text


def with_trustees(site: Site, folder: Path, checking: str = "", **hours: object) -> Bureau:
    submit(site.desk, BUREAU | {"key_holder": "laptop", "checking": checking}, **hours)
    deal_key(bureau := Bureau(site.desk.office.folder, folder))
    bureau.sign_all()
    vote_online(site)
    site.return_at(ENDS)
    return bureau


@pytest.mark.exhaustive
def test_proposal_is_mailed_changed_and_withdrawn(site: Site, tmp_path: Path) -> None:
    bureau, desk = with_trustees(site, tmp_path / "bureau"), site.desk
    assert mails_with("so that there is only one copy") == 1
    assert "One trustee must" in next_step(desk)
    assert desk.post("paper/sheets/").response.status_code == 409
    again = copy.copy(desk.step("paper/").save(FIGURES))
    desk.press(SEND)
    bureau.sign_all("anne")
    site.move_to(ENDS + 60)
    sent = desk.office.paper_status().proposed
    again.press(SEND)
    assert desk.office.paper_status().proposed == sent
    assert mails_with("figures of the paper count") == 1

    assert "instead of 3" in desk.follow(CHANGE).follow(CHANGE).save(SWAPPED).text
    assert "do not count yet" not in desk.press("Discard my changes").text
    desk.follow(CHANGE).follow(CHANGE).save(SWAPPED).press(SEND)
    site.tick()
    assert mails_with("figures of the paper count") == 2
    assert again.press("Withdraw the proposal").response.status_code == 409
    assert desk.press("Withdraw the proposal").office.paper_status().latest is None
    assert "Ensemble 3" in desk.follow(ENTER).text


@pytest.mark.exhaustive
def test_change_that_a_quorum_overtakes_becomes_a_correction(site: Site, tmp_path: Path) -> None:
    bureau, desk = with_trustees(site, tmp_path / "bureau"), site.desk
    desk.follow(ENTER).save(FIGURES).press(SEND).press("Withdraw the proposal")
    desk.follow(ENTER).press(SEND).follow(CHANGE).follow(CHANGE).save(SWAPPED)
    while bureau.exchange.status().stage != "minutes":
        assert bureau.play("anne", "paul")
    site.tick()
    assert "changed or signed" in desk.press(SEND).alert
    desk.fill(reason="Swapped.").press(SEND)
    assert "The correction of the paper count is waiting" in next_step(site.look())
    assert mails_with("proposes a correction") == 1
    bureau.play("anne", "paul")
    site.tick()
    assert mails_with("read the minutes") == 2
    bureau.sign_all()
    assert "Swapped." in text_of_pdf(site.look().download("Download the minutes"))
    assert desk.step("paper/").follow(CHANGE).save(FIGURES).fill(reason="Late").press(SEND).alert
    assert len(desk.office.paper_status().acts) == 2


@pytest.mark.exhaustive
def test_real_postal_figures_wait_as_a_draft_until_voting_ends(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("voting_site.desk.election_templates.DEFAULT_PARAMETERS", "evote-2048")
    desk = site.desk.begin("referendum", "Accord", trial=False).save(
        {"b0-motions": "Accord ?", "b0-lines": "Oui\nNon"}
    )
    desk.save(HOURS | PAPER | {"paper_station": False, "paper_post": True}).read(MEMBERS.encode())
    desk.save({"key_holder": "server"}).press(SUBMIT)
    site.tick()
    site.move_to(OPENS)
    figures = {key.replace("station", "post"): value for key, value in FIGURES.items()}
    skip_to(desk.office.folder, CLOSES + HOUR)  # a scheduler would have run meanwhile
    assert site.return_at(CLOSES + HOUR).follow(ENTER).save(figures).press(COUNT).alert
    assert desk.office.paper_status().latest is None
    assert fault(site.return_at(ENDS).follow(ENTER).fill(closed_hour="19:00").press(COUNT), "closed_day")
    assert not desk.fill(closed_hour="18:00").press(COUNT).alert
    site.look().press(CONFIRM)
    assert "are published" in next_step(site.look())


def test_laptop_takes_one_screen_for_each_contest_and_two_more(at: Laptop) -> None:
    hours = general_meeting.hours_from_now()
    day = str(date.fromisoformat(hours["closes_day"]) + timedelta(days=1))
    with patch.object(
        general_meeting,
        "hours_from_now",
        lambda: hours | PAPER | {"paper_opens_day": day, "paper_ends_day": day},
    ):
        works_council.prepare(at)
    at.plug_in("ANNE", "SAMIR")
    room = general_meeting.room_of(at)
    room.sit("Start the session")
    room.counting = True
    at.press("Close and count")
    while ENTER not in at.wait().text:
        assert room.answer()
    with patch.object(at, "_show", wraps=at._show) as shown:
        at.press(ENTER)
        at.save({"station": 1, "envelopes": 1, "q0.blank": 0, "q0.void": 0, "q0.votes.0": 1})
        for _contest in range(3):
            at.save({"envelopes": 0})
        at.press("Record the figures")
    assert shown.call_count == 4 + 2
    assert "Count sheet" in text_of_pdf(copy.copy(at).press("Print the attendance").response.content)
    assert at.press("Withdraw the proposal").office.paper_status().latest is None
    at.step("paper/review/").press("Record the figures")
    room.sit("Start the count")
    assert "Print the minutes" in at.text
    assert at.office.verify().paper_ballots == 1


@pytest.mark.exhaustive
def test_count_sheet_of_a_thousand_names_is_taken_in_one_form(site: Site, tmp_path: Path) -> None:
    desk = site.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS | PAPER)
    people = [{"name": f"Name {rank}", "age_rank": rank} for rank in range(1, 1001)]
    lists = [Option.make(id=f"l{at}", name=f"List {at}", candidates=people[at::25]) for at in range(25)]
    [contest] = paper_draft().contests
    [question] = contest.questions
    question = question.replace(options=lists, result=question.result.replace(seats=40))
    desk.office.revise(
        desk.office.draft.replace(
            parameters="evote-2048", contests=[contest.with_question(question).replace(id="conseil")]
        )
    )
    desk.step("electors/").read(MEMBERS.encode()).save(BUREAU | {"key_holder": "laptop"}).press(SUBMIT)
    deal_key(bureau := Bureau(desk.office.folder, tmp_path / "bureau"))
    bureau.sign_all()
    site.move_to(OPENS)
    figures = {f"q0.votes.{at}": 0 for at in range(25)} | FIGURES | {"q0.struck.0.39": 4}
    assert fault(site.return_at(ENDS).follow(ENTER).save(figures), "q0.struck.0.39")
    assert desk.alert.count("Name 976") == 1
    assert desk.save({f"q0.struck.0.{at}": 3 for at in range(40)}).alert.count("List 0") == 1
    desk.fill(**{f"q0.struck.0.{at}": 0 for at in range(40)})
    desk.save({"q0.struck.0.39": 2}).press(SEND)
    assert desk.office.paper_status().latest.contests[0].questions[0].struck[0][39] == 2


@pytest.mark.e2e
def test_checking_period_asks_nobody_to_decrypt_before_the_figures(site: Site, tmp_path: Path) -> None:
    bureau = with_trustees(site, tmp_path / "bureau", checking="15")
    api_of(site.desk, link_in(mails_to("anne@home.example")[0])).post("attendance").raise_for_status()
    assert "has fetched" in next_step(site.look())
    assert mails_with("You can sign the closing now") == 1
    bureau.sign_all()
    site.tick()
    assert mails_with("Save the list") == 1
    site.return_at(ENDS + HOUR).follow(ENTER).save(FIGURES).press(SEND)
    assert mails_with("please decrypt") == 0
    bureau.sign_all()
    assert "are published" in next_step(site.look())
