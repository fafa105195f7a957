# SPDX-License-Identifier: GPL-3.0-or-later
"""Paper ballots in minutes, Cerfa figures and exports (DOC-12)."""

import csv
import json
from dataclasses import replace

import pytest

from evote import RecordFolder, StateError
from evote._core.manifest.regime import REGIMES
from evote.office.documents.candidate_lists import lists_printout
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.operations_minutes import operations_chapter
from evote.office.documents.record_reader import read_contest_result
from evote.office.documents.render import read_verified
from evote.office.documents.results_export import results_csv, results_json
from evote.office.documents.results_spreadsheet import results_table
from evote.office.documents.works_council_details import CouncilDetails
from evote.office.documents.works_council_sheets import CouncilSheets
from support.document_text import cerfa, minutes, words
from support.hosted import CLOSES
from support.paper import PAPER, paper_at
from support.sample_paper_results import paper_council, paper_meeting
from support.sample_question_results import general_meeting, works_council

__all__ = ["paper_at"]


def missing(text, *expected):
    return [part for part in expected if part not in text]


def first_page(reading):
    return words(replace(minutes_printout(reading), chapters=()))


def test_minutes_of_worked_example_have_three_columns_and_a_qualified_verdict(paper_at):
    text = words(minutes_printout(read_verified(paper_at("ended").folder, 1)))
    assert not missing(
        text,
        "station – 21 21 Postal votes accepted – 6 6 All attendance marks 52 27 79",
        "set aside unopened – 2 2",
        "Voters 52 28 80 Blank votes 2 1 3 Void votes 0 2 2 Valid votes 50 25 75 A 26 6 32 B 15 11 26 C 9 8 17",
        "A1 (A) 2 2 4",
        "B1 (B) 2 0 2",
        "Blank and void votes 5",
        "The polling station was open from",
        "Electronic turnout by hour",
        "Verified, except for the paper ballots. The count of 52 electronic ballots is proved",
    )
    assert "is fully verified" not in text


def test_first_page_has_notes_and_corrections_with_former_figures():
    assert not missing(
        first_page(paper_council()),
        "rests on the committee's signatures",
        "envelopes (10) differs",
        "Former hours: from 2 December 2026 at 9:00 to 2 December 2026 at 17:00.",
        "“Une enveloppe <de trop>.”",
        "“Deux lignes inversées.”",
        "Alpha: 2 instead of 5. Delta: 5 instead of 2.",
        "Valid votes: 19, whether or not the quorum",
    )


def test_short_minutes_show_void_votes_without_a_blank_option_and_proxies(monkeypatch):
    # The samples' bureau is that of the civil service.
    monkeypatch.setattr("evote.office.documents.short_minutes.regime_of", lambda _: REGIMES["own-rules"])
    reading = paper_meeting()
    assert not missing(
        first_page(reading),
        "Voters: 28 (20 online, 8 on paper).",
        "Valid votes: 25. Blank and void: 1.",
        "Postal votes were accepted until",
        "Only the electronic count can be proved",
    )
    text = words(minutes_printout(reading))
    assert not missing(text, "for one holder) 0 2 2", "Valid votes 20 5 25", "Blank and void votes 1")
    assert "polling station" not in text


def test_turnout_above_the_electorate_is_shown_and_pointed_out():
    assert not missing(
        first_page(paper_meeting(registered=25)), "112.00%", "(28) than registered voters (25)"
    )


def test_minutes_claim_no_decryption_if_all_voted_on_paper():
    assert not missing(
        minutes(paper_meeting(online=0)), "No electronic ballot was cast.", "no key share was used"
    )


def test_cerfa_has_totals_and_closes_with_the_paper_vote():
    reading = paper_council()
    sheets = words(CouncilSheets(reading, CouncilDetails(), {}, False).printout(), "fr")
    closed = minutes(reading, "fr").split("reçus jusqu’au ")[1].split(".")[0]
    for text in (sheets, " ".join(cerfa(reading)).replace(";", " ")):
        assert not missing(
            text, "(B) 23", "(C) 4", "B − C) 19", f"Clôture du scrutin {closed}", "2 au lieu de 5"
        )


def test_exports_put_each_channel_beside_the_totals():
    reading = paper_council()
    data = json.loads(results_json(reading))
    assert (data["verified_scope"], data["paper_ballots"]) == ("electronic", 10)
    assert [contest.get("paper_corrections") for contest in data["contests"]] == [1, None]
    row = next(csv.DictReader(results_csv(reading).decode().splitlines()))
    assert [
        [row[channel + name] for channel in ("electronic_", "paper_", "")]
        for name in ("voters", "votes", "struck")
    ] == [["13", "10", "23"], ["8", "2", "10"], ["0 0", "2 0", "2 0"]]
    row = next(csv.DictReader(results_table(paper_meeting(), "en").decode("utf-8-sig").splitlines()))
    assert (row["Blank and void votes"], row["Votes online"], row["Votes on paper"]) == ("1", "20", "2")
    assert "Only the electronic count can be proved" in row["Result"]


def test_documents_without_paper_do_not_mention_it():
    for reading in (works_council(), general_meeting()):
        exports = results_json(reading) + results_csv(reading) + results_table(reading, "en")
        text = (minutes(reading).replace("Void votes 0 ", "") + exports.decode()).lower()
        assert missing(text, "paper", "void") == ["paper", "void"]


def test_postponed_paper_hours_are_reported(paper_at):
    hosted, reading = paper_at("voting"), paper_meeting()
    later = PAPER.replace(opens=PAPER.opens + 7200, ends=PAPER.ends + 7200)
    hosted.office.extend_vote(CLOSES + 7200, reason="Outage", paper=later)
    hosted.play("alice", "bruno")
    election = hosted.office.election
    hours = words(lists_printout(election)).split("Polling station: ")[1].split(".")[0]
    chapter = operations_chapter(replace(reading, election=election, destroyed=(), contests=()))
    text = words(replace(minutes_printout(reading), chapters=[chapter]))
    assert not missing(text, f"Hours of paper voting as amended {hours}", f"Polling station: {hours}")


def test_minutes_with_misshapen_paper_figures_are_refused(paper_at):
    record = RecordFolder(paper_at("ended").folder / "record")
    election = record.election()
    contest = election.manifest.contest("council")
    good = read_contest_result(record, election, contest).minutes
    short = good.paper.replace(electronic=[good.paper.electronic[0].replace(votes=[26, 15])])
    for bad in (good.replace(paper=short), good.replace(paper=None, version=2)):
        (record.path / "minutes/council.json").write_bytes(bad.to_bytes())
        with pytest.raises(StateError, match="not from this election"):
            read_contest_result(record, election, contest)
