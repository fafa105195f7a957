# SPDX-License-Identifier: GPL-3.0-or-later
"""Exporting results: JSON and CSV for other programs, and a translated table for people to open in a spreadsheet.

Spec: DOC-7
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict
from decimal import Decimal
from fractions import Fraction
from typing import Any, Final

from evote.documents.formatting import rounded_percent
from evote.documents.minutes import cautions
from evote.documents.outcome_text import (
    decision_thresholds,
    describe_candidate_tie,
    describe_valid_votes,
    describe_weighting,
    winning_options,
)
from evote.documents.paper_results_text import describe_paper_basis, describe_paper_remarks
from evote.documents.preference_text import describe_order, describe_row, standings
from evote.documents.question_text import describe_second_round, fills_seats, join_sentences
from evote.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_mandates,
    describe_union_audience,
)
from evote.languages import Language, translate
from evote.manifest import Contest, RankingRule
from evote.phrases import Joined, Phrase
from evote.record import PaperMinutes
from evote.seats.majority_and_motion_results import motion_result
from evote.seats.trade_union_vote_shares import union_audience
from evote.tables import write_table

COLUMNS: Final = (
    "election", "mode", "verified", "ended", "signed", "contest", "title", "registered", "voters", "blank",
    "votes_cast", "seats", "vacant", "number", "list", "name", "votes", "share_numerator", "share_denominator",
    "list_seats", "elected",
)  # fmt: skip
_OF_QUESTIONS: Final = ("question", "question_title", "quorum", "wins", "median", "struck")
"""Further columns, in an election that has questions."""
_OF_PREFERENCES: Final = ("method", "rank", "points", "majority_grade", "table_row")
"""Further columns, in an election that has a ranking or a judgment."""
_OF_QUORUM: Final = ("quorum_of", "quorum_needed", "quorum_reached")
"""Further columns, in an election in which a contest has one quorum for all its questions."""
_OF_PAPER: Final = (
    "verified_scope", "electronic_voters", "paper_voters", "paper_station", "paper_post", "paper_represented",
    "paper_set_aside", "electronic_blank", "paper_blank", "paper_void", "electronic_votes", "paper_votes",
    "electronic_struck", "paper_struck", "paper_note", "paper_corrections",
)  # fmt: skip
"""Further columns, in an election with paper voting."""


def results_json(reading: RecordContents) -> bytes:
    """Return the results of all contests of an election as one JSON object, encoded in UTF-8.

    Spec: DOC-7
    """
    answer = {
        **_election_fields(reading),
        "contests": [_contest_fields(counted) for counted in reading.contests],
        **_audience_fields(reading),
    }
    return (json.dumps(answer, ensure_ascii=False, sort_keys=True, indent=1) + "\n").encode()


_COUNTED: Final = ("blank", "votes_cast", "votes", "share_numerator", "share_denominator", *_OF_QUESTIONS[2:])
"""Columns that are empty where a contest's result was not opened."""


def results_csv(reading: RecordContents, *, excel: bool = False) -> bytes:
    """Return the results as UTF-8 CSV, with one line per list and contest.

    Text that looks like a formula gets a leading apostrophe. Shares take two columns because some fractions look like
    dates. `excel` adds the byte order mark and semicolons that French spreadsheets expect.

    Spec: DOC-7
    """
    plain = all(isinstance(counted.contest, Contest) for counted in reading.contests)
    columns: tuple[str, ...] = COLUMNS if plain else COLUMNS + _OF_QUESTIONS
    if _has_preferences(reading):
        columns += _OF_PREFERENCES
    if reading.election.manifest.paper:
        columns += _OF_PAPER
    if any(counted.quorum_count for counted in reading.contests):
        columns += _OF_QUORUM
    rows = (["" if row.get(column) is None else row[column] for column in columns] for row in _rows(reading))
    return write_table([columns, *rows], separator=";" if excel else ",", mark=excel)


def _has_preferences(reading: RecordContents) -> bool:
    return any(question.preferential for question in reading.election.manifest.questions.values())


def _election_fields(reading: RecordContents) -> dict[str, Any]:
    return {
        "election": reading.election.id.hex(),
        "mode": reading.election.manifest.mode,
        "verified": reading.report.verified,
        "ended": reading.ended,
        "signed": reading.act is not None and bool(reading.act.signatures),
        **_paper_scope(reading),
    }


def _paper_scope(reading: RecordContents) -> dict[str, Any]:
    if reading.election.manifest.paper is None:
        return {}
    counts = (counted.minutes.paper.last.count for counted in reading.contests if counted.minutes.paper)
    return {"verified_scope": "electronic", "paper_ballots": sum(count.envelopes for count in counts)}


def _rows(reading: RecordContents) -> Iterator[dict[str, Any]]:
    for counted in reading.contests:
        contest = _contest_fields(counted)
        unknown = dict.fromkeys(_COUNTED, "") if counted.outcome.withheld else {}
        for question in contest.get("questions", [contest]):
            if not question["lists"]:  # nobody stood
                yield {**_election_fields(reading), **contest, **question, **unknown}
            for found in question["lists"]:
                texts = {"elected": "; ".join(found["elected"])} | {
                    name: " ".join(map(str, found.get(name) or ()))
                    for name in ("struck", "table_row", "electronic_struck", "paper_struck")
                }
                yield {**_election_fields(reading), **contest, **question, **found, **texts, **unknown}


def _contest_fields(counted: ContestResult) -> dict[str, Any]:
    minutes = counted.minutes
    head: dict[str, Any] = {
        "contest": minutes.contest,
        "title": minutes.title,
        "withheld": counted.outcome.withheld,
        "registered": minutes.registered,
        "voters": minutes.voters,
    }
    if counted.is_weighted:
        head |= {"registered_weight": counted.registered, "voters_weight": minutes.weight}
    if quorum := counted.quorum_count:
        head |= {
            "quorum_of": "votes" if counted.is_weighted and not counted.contest.quorum_of else "people",
            "quorum_needed": quorum.needed,
            "quorum_reached": quorum.is_reached,
        }
    if isinstance(counted.contest, Contest):
        head |= _vote_fields(counted.questions[0])
    else:
        opened = not counted.outcome.withheld
        head["questions"] = [_question_fields(result, opened=opened) for result in counted.questions]
    if minutes.paper:
        _add_channel_fields(head, minutes.paper)
    return head


def _add_channel_fields(contest: dict[str, Any], paper: PaperMinutes) -> None:
    """Put each channel's figures beside the totals of a contest, its questions and their options."""
    count = paper.last.count
    contest.update(
        electronic_voters=paper.ballots,
        paper_voters=count.envelopes,
        paper_station=count.station,
        paper_post=count.post,
        paper_represented=count.represented,
        paper_set_aside=count.set_aside,
        paper_note=count.note,
        paper_corrections=len(paper.acts) - 1,
    )
    for question, online, on_paper in zip(
        contest.get("questions", [contest]), paper.electronic, count.questions, strict=True
    ):
        question["paper_void"] = on_paper.void
        for channel, figures in (("electronic", online), ("paper", on_paper)):
            question[f"{channel}_blank"] = figures.blank
            for index, option in enumerate(question["lists"]):
                option[f"{channel}_votes"] = figures.votes[index]
                option[f"{channel}_struck"] = figures.struck[index] if figures.struck else ()


def _audience_fields(reading: RecordContents) -> dict[str, Any]:
    audience = union_audience(reading.election.manifest, reading.outcomes)
    if audience is None:
        return {}
    unions = [
        {"union": union.union, "votes": union.votes.as_integer_ratio()}
        | {name: getattr(union, name) for name in ("reaches_10", "exceeds_30", "exceeds_50")}
        for union in audience.unions
    ]
    return {"audience": asdict(audience) | {"unions": unions}}


def _question_fields(result: QuestionResult, *, opened: bool) -> dict[str, Any]:
    outcome, found = result.outcome, _vote_fields(result)
    for index, fields in enumerate(found["lists"]):
        fields["wins"] = fields["list"] in winning_options(result.question, outcome) or bool(
            fields["list_seats"]
        )
        fields["median"] = fields["list"] in outcome.median
        fields["struck"] = list(outcome.struck[index]) if outcome.struck else []
    if result.question.preferential:
        found |= _preference_fields(result, found["lists"])
    if opened and (motion := motion_result(result.question, outcome, result.registered)) is not None:
        found["motion"] = asdict(motion)
    return found | {
        "question": outcome.question,
        "question_title": result.question.title,
        "quorum": outcome.quorum,
    }


def _preference_fields(result: QuestionResult, options: list[dict[str, Any]]) -> dict[str, Any]:
    """Return the fields of a ranking or judgment, whose options have a rank instead of votes and a share."""
    rule, order = result.question.result, standings(result.question, result.outcome)
    empty = dict.fromkeys(("votes", "share_numerator", "share_denominator", *_OF_PREFERENCES[1:]))
    options = [fields | empty for fields in options]
    for standing in order:
        options[standing.index].update(
            rank=standing.rank, points=standing.points, majority_grade=standing.grade, table_row=standing.row
        )
    if isinstance(rule, RankingRule):
        return {"lists": options, "method": rule.method}
    return {"lists": options, "method": "judgment", "grades": result.question.scale}


def _vote_fields(result: QuestionResult) -> dict[str, Any]:
    outcome = result.outcome
    return {
        "blank": outcome.blank,
        "votes_cast": outcome.votes_cast,
        "seats": result.question.seats,
        "vacant": outcome.vacant,
        "lists": [_option_fields(result, index) for index in range(len(outcome.votes))],
    }


def _option_fields(result: QuestionResult, index: int) -> dict[str, Any]:
    option, outcome = result.question.options[index], result.outcome
    return {
        "number": index + 1,
        "list": option.id,
        "name": option.name,
        "votes": outcome.votes[index],
        "share_numerator": outcome.votes[index],
        "share_denominator": outcome.votes_cast,
        "list_seats": result.seats_won(index),
        "elected": list(result.elected(index)),
    }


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
    unused = [] if _has_preferences(reading) else ["rank", "standing", "row"]
    unused += ("blank",) if reading.election.manifest.paper else _PAPER_HEADINGS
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
