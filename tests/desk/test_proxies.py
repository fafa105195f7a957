# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies on the server, from the organiser's page to the holder's ballot and the printed attendance list."""

from __future__ import annotations

import re
from contextlib import ExitStack
from pathlib import Path
from unittest.mock import patch

import pytest
from django.core import mail
from playwright.sync_api import Browser

from desk.test_from_empty_folder import BROWSER, VOTERS, Organiser, vote_in_a_browser, votes_in
from desk.test_hosted_election import SUBMIT, prepare_meeting
from evote import Choice, Slot, encrypt_ballot
from support.desk_client import Desk
from support.desk_data import text_of_pdf
from support.form_client import Tab
from support.hosted_desk import CLOSES, HOUR, OPENS, hosting, mails_to
from support.hosted_preparation import wait_for_stage


def signed_in(desk: Desk, number: str) -> Tab:
    address, identifier = re.search(
        r"(?s)(/e/[\w-]+/).*voter ID is (\w+)", "".join(mails_to(f"m{number}@example.org"))
    ).groups()
    tab = Tab(desk.application).visit(f"{address}sign-in/")
    tab.fill({"Voter ID": identifier, "number": number}).press("Send me")
    return tab.fill({"Sign-in code": re.search(r"\d{8}", mail.outbox[-1].body)[0]}).press("Sign in")


def test_organiser_registers_proxies_holder_votes_and_giver_revokes(tmp_path: Path) -> None:
    with hosting(tmp_path / "site") as site:
        desk = prepare_meeting(site.desk).step("proxies/").fill(limit=2).press("Save the limit")
        desk.read(b"Giver;Holder\n2;1\n").follow("Back to the review").press(SUBMIT)
        site.look().follow("Proxies").fill(giver="M7", holder="6").press("Add the proxy")
        desk.press(desk.page.select_one("details:not([open]) > [name=revoke]"))  # it takes a second click
        assert "not on the roll" in desk.fill(giver="M3", holder="99").press("Add the proxy").alert
        assert desk.fill(holder="1").press("Add the proxy").office.proxies() == {"2": "1", "3": "1"}
        assert "no longer possible" in desk.post("proxies/", limit="9").alert
        site.return_at(OPENS)
        assert "once the results are published" in desk.post("attendance/").text

        holder, election = signed_in(desk, "1"), desk.office.election
        ballots, (contest,) = holder.path, election.manifest.contests
        assert "You have 3 ballots" in holder.text
        for_2, for_3 = (link["href"] for link in holder.page.select("main a[href*='/proxy/']"))
        assert "You are voting by proxy for M2" in holder.visit(for_2).response.text
        api, headers = (
            ballots.replace("scrutins/", f"vote/{election.id.hex()[:12]}/v1"),
            {"Evote-For": "2", "Content-Type": "application/json"},
        )
        answer = holder.http.post(f"{api}/slot", json={"contest": contest.id}, headers=headers).json()
        slot = Slot.from_answer(answer, contest=contest.id, voter="2")
        ballot = encrypt_ballot(
            election, slot, Choice.from_text("comptes=yes comite=bo-duc", contest)
        ).to_bytes()
        assert (
            holder.http.post(
                f"{api}/ballot", content=ballot, headers=headers | {"Evote-For": "4"}
            ).status_code
            == 403
        )
        holder.http.post(f"{api}/ballot", content=ballot, headers=headers).raise_for_status()
        giver = signed_in(desk, "2").text
        assert ["M1 holds your proxy" in giver, "were cast for you" in giver, "Revoke" in giver] == [
            True,
            True,
            False,
        ]
        assert "You have one ballot to cast" in signed_in(desk, "3").press("Revoke my proxy").text
        assert "The proxy that M3 gave you has been revoked" in holder.visit(for_3).text
        assert "(1 proxy)" in holder.press("Sign out").page.select_one(".recorded").text

        site.return_at(CLOSES + HOUR)
        listed = text_of_pdf(site.look().press("Download the attendance list").response.content)
        assert all(words in listed for words in ("Present or represented", "Represented by M1 (1)"))
        with patch("evote.office.documents.long_pdf._CELLS_PER_PART", 12):
            in_parts = site.look().press("Download the attendance list").response.content
        assert (in_parts[:4], b"pdfuaid" in in_parts) == (b"%PDF", False)
        assert "Represented by M1 (1)" in text_of_pdf(in_parts)


@pytest.mark.e2e
def test_giver_does_not_inherit_the_holders_grace_period(tmp_path: Path) -> None:
    with hosting(tmp_path / "site") as site:
        desk = prepare_meeting(site.desk).step("proxies/").fill(limit=2).press("Save the limit")
        desk.read(b"Giver;Holder\n2;1\n3;1\n").follow("Back to the review").press(SUBMIT)
        site.look()
        assert "You can vote" not in "".join(mails_to("m2@example.org"))
        site.return_at(OPENS)
        site.move_to(CLOSES - 60)
        signed_in(desk, "1")
        in_time = signed_in(desk, "3")
        for giver in "23":
            desk.office.revoke_proxy(giver)
        site.move_to(CLOSES + 60)
        late = signed_in(desk, "2").text
        assert "You had signed in before" not in late
        assert "has been revoked. If you gave none, contact" in late
        assert "You had signed in before" in in_time.visit(in_time.path).text


@pytest.mark.exhaustive
def test_holder_casts_own_and_proxy_ballots_in_a_browser(browser: Browser, tmp_path: Path) -> None:
    with ExitStack() as stack:
        # The notice expires at the closing, by Django's clock, which is not moved: so that must lie ahead.
        organiser = Organiser(stack, browser, tmp_path, ago=7200)
        organiser.prepare.general_meeting(proxies={"1002": "1001"})
        wait_for_stage(organiser.page, "scheduled")
        organiser.server.in_mail(VOTERS["1001"], "has given you a proxy")
        organiser.leave_until(organiser.opens + 60, "record/open.json")
        page = stack.enter_context(browser.new_context(**BROWSER)).new_page()
        own, by_proxy = vote_in_a_browser(page, organiser.server, "1001", "yes", "ada-roy")
        assert by_proxy.count("by proxy for") > own.count("by proxy for")
        organiser.leave_until(organiser.closes + 7200, "published/record.tar")
        assert votes_in(organiser.verified_download(tmp_path / "download")) == [[2, 0], [2, 0]]
