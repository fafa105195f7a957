# SPDX-License-Identifier: GPL-3.0-or-later
"""What must hold in every round, whatever its features. The record is the one that the site offers for download."""

from __future__ import annotations

import io
import json
import re
import tarfile
import time
from collections import Counter
from pathlib import Path
from typing import TYPE_CHECKING
from urllib.parse import urldefrag

from bs4 import BeautifulSoup, Tag
from django.core import mail

from desk.combinations.plain_count import Count, Question
from desk.combinations.plans import Plan
from evote import verify_record
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.record_folder import RecordFolder
from support.folders import DATA_ONLY
from support.form_client import Tab, text_of
from support.hosted_desk import mails_to
from support.second_verifier import second_report

if TYPE_CHECKING:
    from desk.combinations.rounds import Round


def visit_all_pages(held: Round, voter: Tab) -> None:
    """Follow every link of the organiser's overview, the vote's home page, and a voter's list of ballots."""
    seen, stranger = set(), held.voters.new_tab().go("")
    for tab in (held.overview(), stranger, voter.visit(f"{held.voters.home}scrutins/")):
        for link in tab.page.select('a[href^="/"]'):
            address = urldefrag(link["href"]).url
            if address not in seen:
                seen.add(address)
                answer = tab.http.get(address)
                assert answer.is_success, f"{tab.path} leads to {address}: {answer.status_code}"
                assert tab is stranger or "/sign-in/" in address or "/sign-in/" not in answer.url.path, (
                    address
                )


def verify_sealed(held: Round) -> None:
    """The manifest has what the organiser chose, so that the plan's features are really tried."""
    plan, manifest = held.plan, held.office.election.manifest
    assert manifest.regime.removeprefix("fr-") == plan.regime
    assert manifest.policy.is_server_held == (plan.key == "server")
    assert (manifest.sign_in == "link") == (plan.sign_in == "link")
    sealed = (
        manifest.checking_minutes,
        manifest.issuer,
        manifest.proxy_limit,
        manifest.paper,
        manifest.early_closing,
    )
    chosen = (plan.checking_period, plan.voting_codes, plan.proxies, plan.paper, plan.early_closing)
    assert list(map(bool, sealed)) == list(map(bool, chosen))


def verify_attendance_list(held: Round, html: bytes) -> None:
    """The polling station is told to refuse exactly the ballots that were cast online and kept."""
    rows = list(map(text_of, BeautifulSoup(html, "html.parser").select("tr")))
    online = Counter(receipt.role for receipt in held.voters.kept())
    for role, elector in held.scenario.electors.items():
        (row,) = (row for row in rows if row.startswith(elector.name))
        assert row.count("Voted online") == online[role], row


def verify_receipts(held: Round) -> None:
    """The site confirms each receipt whose ballot it kept, and tells the voter of any other that it is missing."""
    api = f"{held.voters.home}vote/{held.office.election.id.hex()[:12]}/v1/reference"
    anybody = held.voters.new_tab()
    for receipt in held.voters.receipts:
        verdict = anybody.http.post(api, json={"reference": receipt.reference}).raise_for_status().json()
        wanted = (True, "missing", False) if receipt.is_lost else (True, "found", True)
        assert (verdict["signature"], verdict["presence"], verdict["confirmed"]) == wanted, (
            f"{receipt} {'was lost' if receipt.is_lost else 'is not counted'}: {verdict}"
        )


def verify_cancelled(held: Round, reason: str) -> None:
    desk, record = held.overview(), held.office.record
    for page in (desk, held.voters.new_tab().go(""), held.voters.new_tab().go("results/")):
        assert reason in page.text
        assert not page.page.select(".decided, .outcome, .result-top")
    assert "Hold it again" in desk.text
    if held.plan.sign_in != "letter":
        for elector in held.scenario.electors.values():
            assert sum(reason in body for body in mails_to(elector.address)) == 1
    report = held.office.verify()
    assert (report.verified, report.cancelled) == (True, reason)
    second = second_report(record)
    assert (second.findings, second.cancelled) == ([], reason)
    assert not (record / "seats").exists()


def verify_counted(held: Round) -> None:
    desk = held.overview()
    assert ("are published" in desk.text, desk.alert) == (True, "")
    verify_receipts(held)
    results = held.voters.new_tab().go("results/")
    record = _download_record(results, held.committee.root)
    verify_record(record)
    assert not second_report(record).findings
    folder = RecordFolder(record)
    for receipt in held.voters.receipts:
        verdict = check_reference_in(folder, folder.election(), receipt.reference, time.time())
        assert verdict.confirmed != receipt.is_lost, receipt

    minutes_link = results.page.select_one('a[href$="minutes-en.html"]')["href"]
    minutes = BeautifulSoup(results.http.get(minutes_link).text, "html.parser").main
    _verify_loss_is_stated(held, results.text, text_of(minutes))
    _verify_incidents_are_stated(held.plan, text_of(minutes))
    closing = json.loads((record / "close.json").read_bytes())
    sections = results.page.select("section.paper:not(.audience)")
    contests = zip(held.office.election.manifest.contests, held.ballots, held.counts, sections, strict=True)
    for place, (contest, ballot, of_ballot, section) in enumerate(contests):
        voters = {receipt.role for receipt in held.voters.kept(place)}
        assert sum(cell["voters"] for cell in closing["turnout"][place]["cells"]) == len(voters)
        assert f"Ballots cast {len(held.voters.counted(place))} " in text_of(section), text_of(section)
        outcomes = _outcomes(json.loads((record / f"seats/{contest.id}.json").read_bytes()))
        for sealed, question, result, outcome in zip(
            contest.questions, ballot.questions, of_ballot, outcomes, strict=True
        ):
            elected = _elected(held, result)
            _verify_outcome(
                {option.id: option.name for option in sealed.options}, question, result, elected, outcome
            )
            for document in (section, minutes):
                _verify_document(document, question, result, elected)


def _download_record(results: Tab, folder: Path) -> Path:
    archive = results.http.get(results.page.select_one('a[href$="record.tar"]')["href"]).content
    with tarfile.open(fileobj=io.BytesIO(archive)) as files:
        files.extractall(folder, **DATA_ONLY)
    return folder / "record"


def _verify_loss_is_stated(held: Round, page: str, minutes: str) -> None:
    if held.kept_at_restore is None:
        assert "may have been lost" not in page + minutes
        return
    assert "ballots may have been lost" in page
    assert f"Ballots kept: {held.kept_at_restore};" in minutes
    for trustee in held.committee.trustees:
        told = (one.body for one in mail.outbox if f"{trustee}@home.example" in one.recipients())
        assert any(f"Ballots kept: {held.kept_at_restore}." in body for body in told)
    for receipt in held.voters.receipts:
        if receipt.is_lost and held.plan.sign_in != "letter":
            assert any(
                "vote again" in body for body in mails_to(held.scenario.electors[receipt.role].address)
            )


def _verify_incidents_are_stated(plan: Plan, minutes: str) -> None:
    for has_happened, words in (
        (plan.extension, "An outage"),
        (plan.suspension, "An alert"),
        (plan.suspension, "It is settled"),
        (plan.early_closing, "The closing was brought forward"),
        (plan.proxies, "at most 1 for one holder"),
    ):
        assert (words in minutes) == has_happened, words


def _elected(held: Round, result: Count) -> list[str]:
    """Settle a tie by the plan's rule. A run-off leaves its seat vacant."""
    if not result.tied or held.plan.tie == "run-off":
        return result.elected
    if held.plan.tie == "lot":
        return [*result.elected, result.tied[held.drawn[0]]]
    return [*result.elected, min(result.tied.values(), key=held.scenario.oldest_first.index)]


def _outcomes(seats: dict) -> list[dict]:
    return seats.get("questions", [seats])


def _verify_outcome(
    names: dict[str, str], question: Question, result: Count, elected: list[str], outcome: dict
) -> None:
    """Compare the record with the plain count."""
    assert outcome["blank"] == result.blank
    if question.has_lists:
        assert {names[one["list"]]: one["votes"] for one in outcome["lists"]} == result.votes
        winners = [person for one in outcome["lists"] for person in one["elected"]]
    else:
        assert dict(zip(names.values(), outcome.get("table", outcome["votes"]), strict=True)) == result.votes
        winners = [names[option] for option in outcome["winners"] + outcome["median"]]
    if question.kind == "strike-outs":
        assert outcome["struck"] == [
            [result.struck[one] for one in people] for people in question.options.values()
        ]
    if question.kind != "grades" or result.has_quorum:
        assert sorted(winners) == sorted(elected)


def _verify_document(document: Tag, question: Question, result: Count, elected: list[str]) -> None:
    """Compare the results page or the minutes with the plain count."""
    text = text_of(document)
    assert re.search(rf"Blank( votes| and void)?:? (\d+ \d+ )?{result.blank}\b", text), text
    for name, votes in result.votes.items():
        figures = votes if isinstance(votes, list) else [votes]
        if question.kind == "ranking":
            figures = [figure for other, figure in zip(result.votes, votes, strict=True) if other != name]
        row = r"\D+".join([rf"\b{name}\b( \d+ seats?)?", *map(str, figures)])
        assert re.search(rf"{row}\b", text), f"{name}, {figures}: {text}"
    if question.kind == "motion" and result.has_quorum:
        verdict = "Adopted" if elected == ["Yes"] else "Rejected"
        assert f"{verdict}: {result.votes['Yes']} for, {result.votes['No']} against" in text, text
    elif question.kind == "grades" and result.has_quorum:
        assert f"Median grade: {elected[0]}." in text, text
    elif question.seats:
        named = _said_to_be_elected(document)
        assert {person for person in question.people if person in named} == set(elected), text


def _said_to_be_elected(document: Tag) -> str:
    """Return the sentences and tables that name the elected, and the names that are marked so."""
    sentences = re.findall(
        r"^Elected: [^.\n]+", "\n".join(map(text_of, document.select("p, td"))), re.MULTILINE
    )
    tables = [text_of(one.parent) for one in document.select("caption") if text_of(one).startswith("Elected")]
    marked = [text_of(mark.parent) for mark in document.select(".mark") if mark.text == "elected"]
    return " ".join([*sentences, *tables, *marked])
