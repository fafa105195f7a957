# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures and the order in which the page of results shows a question."""

from __future__ import annotations

from fractions import Fraction
from types import SimpleNamespace

import pytest
from django.utils import translation
from django.utils.html import strip_tags

from evote import RecordFolder
from evote._core.manifest.threshold import HALF
from evote._core.record.tally import QuestionOutcome
from evote.manifest import Question, QuestionContest
from evote.office.documents.record_reader import QuestionResult, read_record
from evote.verify import audit_record
from evote.web._hosting.screens import result_view_models
from evote.web._hosting.screens.question_text import QuestionText
from evote.web._hosting.screens.result_view_models import DisplayedResult, contest_context
from records.selftest_archive import unpacked
from support.all_question_kinds import CONTESTS, OWN
from support.sample_hospital_results import four_contests
from support.screens import render_part
from voting_site.votes import Vote, using_vote

pytestmark = pytest.mark.usefixtures("django_alone")


def shown(
    question: Question, *, registered: int = 0, votes: tuple[int, ...] = (), **outcome: object
) -> DisplayedResult:
    figures = QuestionOutcome.make(
        question=question.id, blank=0, votes=votes, votes_cast=sum(votes), lots=(), drawing=(), **outcome
    )
    return DisplayedResult(QuestionText(OWN, question), QuestionResult(question, figures, None, registered))


def test_results_sort_candidates_by_votes_with_tie_winner_first() -> None:
    found = shown(OWN.questions[0], votes=(1, 3, 3, 5), winners=("d", "c"), tied=("b", "c"))
    assert [(row.option.id, row.votes, row.wins) for row in found.rows] == [
        ("d", 5, True),
        ("c", 3, True),
        ("b", 3, False),
        ("a", 1, False),
    ]
    assert (found.decided, found.quorum, found.majority) == (True, 0, 0)
    assert "B, C" in found.ties[0]


def test_seat_results_explain_how_tie_between_lists_was_broken() -> None:
    question = CONTESTS["titulaires"].questions[0]
    step = SimpleNamespace(seat=3, tied=question.ids[:2], winner=question.ids[1], decided_by="most-votes")
    outcome = shown(question, votes=(0,) * len(question.ids)).outcome.model_copy(update={"steps": (step,)})
    reading = QuestionResult(question, outcome, None, 0)
    with translation.override("fr"):
        (tie,) = DisplayedResult(QuestionText(CONTESTS["titulaires"], question), reading).ties
    assert " ".join(tie.split()).startswith("Même moyenne pour le 3e siège")
    found = DisplayedResult(
        QuestionText(OWN.model_copy(update={"questions": (question, question)}), question), reading
    )
    with translation.override("en"):
        page = render_part("parts/seats.html", {"shown": {"ties": found.ties}})
    assert "Same average for seat 3: Syndicat A / Syndicat B. It goes to Syndicat B (most votes)." in page


def test_referendum_results_keep_ballot_order_of_answers() -> None:
    question = CONTESTS["referendum"].questions[0]
    found = shown(question, votes=(5, 5))
    assert [row.option.id for row in found.rows] == list(question.ids)
    assert (found.decided, found.majority) == (True, 6)


def test_displayed_quorum_is_rounded_up() -> None:
    question = CONTESTS["titulaires"].questions[0]
    assert question.result.quorum.fraction == Fraction(1, 2)
    assert [shown(question, registered=one).quorum for one in (8, 9, 10)] == [4, 5, 5]


def test_results_disclose_when_empty_ballots_count_as_valid_votes() -> None:
    question = CONTESTS["conseil"].questions[0].replace(least=0, blank=False)
    found = shown(question, votes=(1,) * 7)
    assert "empty ballots count as valid votes and raise the majority" in found.rules
    assert found.valid_label == "Valid votes, including empty ballots"


def page_of_selftest_record(name: str) -> str:
    folder = unpacked()[0] / name
    election = read_record(folder, audit_record(folder)).election
    with translation.override("fr"), using_vote(Vote()):
        result = contest_context(RecordFolder(folder), election, election.manifest.contests[0])
        return " ".join(strip_tags(render_part("parts/result.html", {"result": result})).split())


def test_weighted_result_tells_votes_from_people() -> None:
    page = page_of_selftest_record("quorum-of-people")
    for words in (
        "Participation en personnes20",
        "Participation en voix60",
        "compte des voix, et non des personnes",
        "Quorum : 3 personnes, non atteint",
        "Quorum : 5 voix, atteint",
        "la moitié des voix des inscrits",
    ):
        assert words in page


def test_tie_between_lists_is_told_once_below_the_figures() -> None:
    before, after = page_of_selftest_record("tied").split("Même moyenne pour le 1er siège")
    assert "2 voix" in before
    assert "2 voix" not in after


def test_ranked_people_are_not_called_options() -> None:
    assert "option" not in page_of_selftest_record("borda")


def test_ballot_page_states_the_quorum_of_a_whole_contest_once() -> None:
    motions = [Question.of_motion(title) for title in ("Accounts", "Budget")]
    meeting = QuestionContest.of_questions("Meeting", motions).replace(quorum=HALF)
    with translation.override("en"), using_vote(Vote()):
        page = render_part("parts/questions.html", {"contest": meeting, "weighted": False, "kiosk": False})
    assert page.count("nothing is decided unless at least half of the electors vote") == 1


def test_results_show_substitutes_tied_candidates_and_totals_by_body(monkeypatch) -> None:
    reading = four_contests()
    monkeypatch.setattr(
        result_view_models,
        "read_contest_result",
        lambda _record, _election, contest: reading.contest(contest.id),
    )
    with translation.override("en"), using_vote(Vote()):
        totals = result_view_models.totals_context(None, reading.election)
        page = render_part("parts/body-totals.html", {"totals": totals, "suffix": "all"})
        for counted in reading.contests:
            page += render_part(
                "parts/result.html", {"result": contest_context(None, reading.election, counted.contest)}
            )
    text = " ".join(strip_tags(page.replace("<", " <")).split())
    for expected in (
        "(CD), by list List Votes Seats A 56 (65.9%) 7",
        "Elected: A1, A2 Substitutes: A3, A4",
        "Elected: C1 Substitute: C2",
        "In line for seat 6: A3 (A) / B3 (B).",
        "places filled: 6 of 8.",
    ):
        assert expected in text
