# SPDX-License-Identifier: GPL-3.0-or-later
"""The results as a table for people: headings and verdicts in their language, in a file that spreadsheets open.

Spec: DOC-7
"""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal
from fractions import Fraction
from typing import Final

from evote.documents.formatting import rounded_percent
from evote.documents.minutes import cautions
from evote.documents.outcome_text import (
    decision_thresholds,
    describe_candidate_tie,
    describe_valid_votes,
    describe_verdict,
)
from evote.documents.question_text import describe_second_round, join_sentences
from evote.documents.record_data import ContestResult, QuestionResult, RecordContents
from evote.documents.works_council import (
    audience_title,
    describe_audience_basis,
    describe_mandates,
    describe_union_audience,
)
from evote.languages import Language, translate
from evote.phrases import Joined, Phrase
from evote.seats.unions import union_audience
from evote.tables import write_table

_HEADINGS: Final = {
    "contest": Phrase("Contest"),
    "college": Phrase("College"),
    "question": Phrase("Question"),
    "registered": Phrase("Registered"),
    "voters": Phrase("Voters"),
    "blank": Phrase("Blank votes"),
    "valid": Phrase("Valid votes"),
    "choice": Phrase("List or choice"),
    "votes": Phrase("Votes"),
    "percent": Phrase("% of the valid votes"),
    "seats": Phrase("Seats"),
    "elected": Phrase("Elected"),
    "result": Phrase("Result"),
    "warning": Phrase("Warning"),
}
_Row = dict[str, object]


def results_table(reading: RecordContents, language: Language) -> bytes:
    """Return one line for each list or choice, as CSV with the separator and decimal mark of a language.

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
    lines = ([written((row | {"warning": warning}).get(name, "")) for name in _HEADINGS] for row in rows)
    headings = map(written, _HEADINGS.values())
    return write_table([headings, *lines], separator=";" if french else ",", mark=True, quote=True)


def _contest_rows(reading: RecordContents, counted: ContestResult) -> Iterator[_Row]:
    contest = counted.contest
    head: _Row = {"contest": contest.title, "college": contest.college}
    head |= {"registered": counted.minutes.registered, "voters": counted.minutes.voters}
    mandates = list(describe_mandates(reading.election.manifest, reading.outcomes, contest.id))
    mandates += describe_second_round(reading.election.manifest)
    for result in counted.questions:
        question = result.question
        head["question"] = "" if question.title == contest.title else question.title
        if counted.is_withheld:
            yield head | {"result": Phrase("Too few ballots to open.")}
            continue
        said = [
            *describe_verdict(question, result.outcome, result.registered),
            *describe_candidate_tie(question, result.outcome),
        ]
        said += [*describe_valid_votes(question), *mandates]
        first, *others = list(_option_rows(result)) or [{}]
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
