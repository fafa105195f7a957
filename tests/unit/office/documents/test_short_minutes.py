# SPDX-License-Identifier: GPL-3.0-or-later
"""DOC-4: a club signs one page, and the minutes state the voting options and how the vote ended."""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote import Choice
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.manifest import Question
from evote.office.documents.minutes import minutes_printout
from evote.office.documents.record_reader import RecordContents
from evote.office.documents.render import read_verified, render_printout
from evote.office.documents.short_minutes import has_short_minutes
from evote.storage.election.restore_marker import Restored
from support import sample_results
from support.club import ACCOUNTS, RUN_OFF, TIED_VOTES, meeting
from support.desk_data import pages_of_pdf
from support.document_text import minutes, words


def pages(reading: RecordContents, language: str) -> list[str]:
    pdf = render_printout(minutes_printout(reading), language, pdf=True)
    return pages_of_pdf(pdf)


@pytest.fixture(scope="module")
def eventful() -> RecordContents:
    """Every option is chosen; the vote closes early, is declared abandoned, and is counted all the same."""
    options = {"sign_in": "link", "ballot_audit": False, "checking_minutes": 15, "early_closing": True}
    hosted = meeting("voting", [ACCOUNTS, RUN_OFF], shuffled_names=True, **options)
    hosted.cast([Choice.from_text(text, hosted.office.draft.contests[0]) for text in TIED_VOTES])
    hosted.exchange.close_early(reason="Everybody has voted.")
    hosted.play("alice", "bruno")
    hosted.at(hosted.office.election.timetable.grace_ends)
    hosted.exchange.abandon_vote(reason="Codes are lost.")
    return read_verified(hosted.run_until("ended").folder, 1)


def test_signed_page_states_results_options_and_ending(eventful: RecordContents) -> None:
    paper = minutes_printout(eventful)
    first = words(replace(paper, chapters=()))
    for sentence in (
        "Registered voters: 6. Voters: 3. Turnout: 3/6 = 50.00%.",
        "Adopted: 2 for, 1 against",
        "Ada Roy: 3 votes",
        "brought forward from 15 January 2027 at 17:00 to 15 January 2027 at 9:05.",
        "The annex lists the incidents",
        "Each voter saw individual candidates in a random order",
    ):
        assert sentence in first
    for text in (first, minutes(eventful).partition("Minutes of the count")[2]):
        assert "by their personal link alone" in text
        assert "not offered a ballot audit" in text
        assert "15 minutes to check the closed box before the count. The public record cannot prove" in text
        assert "declared the vote abandoned (“Codes are lost.”)" in text
    assert "Early closing" in words(paper)
    assert words(paper).count("Signed electronically") == first.count("Signed electronically") == 3


def test_long_remarks_are_given_in_full_in_the_annex(eventful: RecordContents) -> None:
    paper = minutes_printout(replace(eventful, act=eventful.act.replace(remarks="I object. " * 200)))
    assert "in full at the start of the annex" in words(replace(paper, chapters=()))
    assert words(replace(paper, lead=())).count("I object.") == 200


def test_works_council_and_civil_service_keep_minutes_for_each_contest() -> None:
    club = QUESTION_TEMPLATES["association"](0)
    assert has_short_minutes(club)
    assert not has_short_minutes(QUESTION_TEMPLATES["works-council"](0))
    assert not has_short_minutes(club.replace(policy=sample_results.draft().policy))


@pytest.mark.exhaustive
def test_signatures_are_on_the_first_page_of_the_pdf(eventful: RecordContents) -> None:
    ranking = meeting("ended", [Question.of_ranking("Port", ["Brest", "Sète", "Nice"])], ["brest,sete"] * 3)
    motions = [Question.of_motion(f"Résolution {number}") for number in range(1, 13)]
    long = meeting("ended", motions, [" ".join(f"{motion.id}=yes" for motion in motions)] * 3)
    for reading, most in (
        (eventful, 5),  # its incidents, and the verifier's notes on them, need a fifth page
        (read_verified(ranking.folder, 1), 4),
        (read_verified(long.folder, 1), 7),
    ):
        for language, annex in (("en", "Detailed results"), ("fr", "Résultats détaillés")):
            found = pages(reading, language)
            assert "Chloé Durand" in found[0]
            assert annex in found[1]
            assert len(found) <= most


@pytest.mark.e2e
def test_signed_page_states_a_restore() -> None:
    hosted = meeting("voting", [ACCOUNTS, RUN_OFF])
    hosted.cast([Choice.from_text(text, hosted.office.draft.contests[0]) for text in TIED_VOTES])
    restored = Restored.make(outcome="halted", backup_time=1, ballots=3, amendments=0)
    hosted.office.replace_reference_key("lost", reason=restored.reason)
    hosted.play("alice", "bruno")
    hosted.at(hosted.office.election.timetable.grace_ends)
    paper = minutes_printout(read_verified(hosted.run_until("ended").folder, 1))
    assert "restored from a backup; ballots may have been lost" in words(replace(paper, chapters=()))
