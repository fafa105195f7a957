# SPDX-License-Identifier: GPL-3.0-or-later
"""The results as a translated table, for people to open in a spreadsheet.

Spec: DOC-7
"""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from fractions import Fraction
from typing import Final

from evote._core.encoding.csv_writing import write_table
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.languages import Language, translate
from evote.office.documents.formatting import rounded_percent
from evote.office.documents.minutes import cautions
from evote.office.documents.outcome_text import (
    decision_thresholds,
    describe_candidate_tie,
    describe_valid_votes,
    describe_weighting,
)
from evote.office.documents.paper_results_text import describe_paper_basis, describe_paper_remarks
from evote.office.documents.preference_text import describe_order, describe_row, standings
from evote.office.documents.question_text import describe_second_round, fills_seats, join_sentences
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.results_export import has_preferences
from evote.office.documents.substitutes_text import elects_substitutes
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_mandates,
    describe_union_audience,
)
from evote.phrases import Joined, Phrase

_HEADINGS: Final = {
    "contest": Phrase("Contest"),
    "college": Phrase("College"),
    "question": Phrase("Question"),
    "registered": Phrase("Registered"),
    "voters": Phrase("Voters"),
    "electronic_voters": Phrase("Voters online"),
    "paper_voters": Phrase("Voters on paper"),
    "blank": Phrase("Blank votes"),
    "blank_and_void": Phrase("Blank and void votes"),
    "valid": Phrase("Valid votes"),
    "choice": Phrase("List or choice"),
    "votes": Phrase("Votes"),
    "electronic_votes": Phrase("Votes online"),
    "paper_votes": Phrase("Votes on paper"),
    "percent": Phrase("% of the valid votes"),
    "rank": Phrase("Rank"),
    "standing": Phrase("Wins, points or majority grade"),
    "row": Phrase("Votes in detail"),
    "seats": Phrase("Seats"),
    "elected": Phrase("Elected"),
    "substitutes": Phrase("Substitute members"),
    "result": Phrase("Result"),
    "warning": Phrase("Warning"),
}
_PAPER_HEADINGS: Final = (
    "electronic_voters",
    "paper_voters",
    "blank_and_void",
    "electronic_votes",
    "paper_votes",
)
_Row = dict[str, object]


def results_table(reading: RecordContents, language: Language) -> bytes:
    """Return the election results as a translated CSV table for a spreadsheet, with one line per list or choice.

    It uses the separator and decimal mark of `language`.

    Every cell is quoted, and text that looks like a formula gets a leading apostrophe.

    Spec: DOC-7
    """
    french = language == "fr"

    def written(value: object) -> object:
        if isinstance(value, Phrase):
            return translate(language, value)
        return value if isinstance(value, str | int) else f"{value:f}".replace(".", "," if french else ".")

    warning = Joined(" – ", (caution.stamp for caution in cautions(reading)))
    rows = [row for counted in reading.contests for row in _contest_rows(reading, counted)]
    rows += _audience_rows(reading)
    unused = [] if has_preferences(reading) else ["rank", "standing", "row"]
    unused += ("blank",) if reading.election.manifest.paper else _PAPER_HEADINGS
    if not elects_substitutes(reading.election.manifest):
        unused.append("substitutes")
    names = [name for name in _HEADINGS if name not in unused]
    lines = ([written((row | {"warning": warning}).get(name, "")) for name in names] for row in rows)
    headings = (written(_HEADINGS[name]) for name in names)
    return write_table([headings, *lines], separator=";" if french else ",", mark=True, quote=True)


def _contest_rows(reading: RecordContents, counted: ContestResult) -> Iterator[_Row]:
    contest = counted.contest
    head: _Row = {"contest": contest.title, "college": contest.college}
    head |= {"registered": counted.minutes.registered, "voters": counted.minutes.voters}
    mandates = list(describe_mandates(reading.election.manifest, reading.outcomes, contest.id))
    mandates += describe_second_round(reading.election.manifest)
    if counted.is_weighted:
        mandates.append(describe_weighting())
    if paper := counted.minutes.paper:
        head |= {"electronic_voters": paper.ballots, "paper_voters": paper.last.count.envelopes}
        mandates += describe_paper_basis(reading.election.manifest)
        mandates += describe_paper_remarks(reading.election.manifest, [counted])
    if sentences := counted.quorum_verdict:
        yield head | {"result": join_sentences(sentences)}
    for index, result in enumerate(counted.questions):
        question = result.question
        head["question"] = "" if question.title == contest.title else question.title
        if counted.is_withheld:
            yield head | {"result": Phrase("Too few ballots to open.")}
            continue
        said = [
            *result.verdict,
            *describe_candidate_tie(question, result.outcome),
            *describe_order(question, result.outcome),
        ]
        said += [*describe_valid_votes(question), *mandates]
        rows = _standing_rows(result) if question.preferential else _option_rows(result)
        if paper:
            head["blank_and_void"] = result.outcome.blank
            split = zip(
                rows, paper.electronic[index].votes, paper.last.count.questions[index].votes, strict=True
            )
            rows = (
                row | {"electronic_votes": online, "paper_votes": on_paper} for row, online, on_paper in split
            )
        first, *others = list(rows) or [{}]
        yield head | first | {"result": join_sentences(said)}
        yield from (head | row for row in others)


def _option_rows(result: QuestionResult) -> Iterator[_Row]:
    question, outcome = result.question, result.outcome
    for index, (option, votes) in enumerate(zip(question.options, outcome.votes, strict=True)):
        row: _Row = {"valid": outcome.votes_cast, "choice": option.name, "votes": votes}
        if question.blank:
            row["blank"] = outcome.blank
        if outcome.votes_cast and result.is_valid_vote(option.id):
            row["percent"] = rounded_percent(
                Fraction(votes, outcome.votes_cast), decision_thresholds(question)
            )
        if question.seats:
            row |= {"seats": result.seats_won(index), "elected": ", ".join(result.elected(index))}
            row["substitutes"] = ", ".join(result.substitutes(index))
        yield row


def _standing_rows(result: QuestionResult) -> Iterator[_Row]:
    question, order = result.question, standings(result.question, result.outcome)
    totals: _Row = {"valid": result.outcome.votes_cast, "blank": result.outcome.blank}
    if not order:
        yield totals
    for standing in order:
        row = totals | {"choice": standing.option.name, "rank": standing.rank}
        row |= {"standing": standing.summary, "row": describe_row(question, result.outcome, standing)}
        if fills_seats(question):
            row |= {"seats": int(standing.wins), "elected": ", ".join(result.elected(standing.index))}
        yield row


def _audience_rows(reading: RecordContents) -> Iterator[_Row]:
    manifest = reading.election.manifest
    audience = union_audience(manifest, reading.outcomes)
    if audience is None:
        return
    if not audience.valid:
        yield {"contest": audience_title(), "result": describe_audience_basis(manifest, audience)}
        return
    for union in audience.unions:
        yield {
            "contest": audience_title(),
            "valid": audience.valid,
            "choice": union.union,
            "votes": int(union.votes)
            if union.votes.denominator == 1
            else Decimal(int(100 * union.votes)) / 100,
            "percent": rounded_percent(union.share),
            "result": describe_union_audience(union),
        }
