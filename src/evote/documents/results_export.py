# SPDX-License-Identifier: GPL-3.0-or-later
"""Results for other programs: JSON, and CSV that is safe to open in a spreadsheet.

Spec: DOC-7
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict
from typing import Any, Final

from evote.documents.outcome_text import winning_options
from evote.documents.record_data import ContestResult, QuestionResult, RecordContents
from evote.manifest import Contest
from evote.seats.majority import motion_result
from evote.seats.unions import union_audience
from evote.tables import write_table

COLUMNS: Final = (
    "election", "mode", "verified", "ended", "signed", "contest", "title", "registered", "voters", "blank",
    "votes_cast", "seats", "vacant", "number", "list", "name", "votes", "share_numerator", "share_denominator",
    "list_seats", "elected",
)  # fmt: skip
_OF_QUESTIONS: Final = ("question", "question_title", "quorum", "wins", "median", "struck")
"""Further columns, in an election that has questions."""


def results_json(reading: RecordContents) -> bytes:
    """Return the results as one JSON object.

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
    columns = COLUMNS if plain else COLUMNS + _OF_QUESTIONS
    rows = ([row.get(column, "") for column in columns] for row in _rows(reading))
    return write_table([columns, *rows], separator=";" if excel else ",", mark=excel)


def _election_fields(reading: RecordContents) -> dict[str, Any]:
    return {
        "election": reading.election.id.hex(),
        "mode": reading.election.manifest.mode,
        "verified": reading.report.verified,
        "ended": reading.ended,
        "signed": reading.act is not None and bool(reading.act.signatures),
    }


def _rows(reading: RecordContents) -> Iterator[dict[str, Any]]:
    for counted in reading.contests:
        contest = _contest_fields(counted)
        unknown = dict.fromkeys(_COUNTED, "") if counted.outcome.withheld else {}
        for question in contest.get("questions", [contest]):
            if not question["lists"]:  # nobody stood
                yield {**_election_fields(reading), **contest, **question, **unknown}
            for found in question["lists"]:
                texts = {
                    "elected": "; ".join(found["elected"]),
                    "struck": " ".join(map(str, found.get("struck", ()))),
                }
                yield {**_election_fields(reading), **contest, **question, **found, **texts, **unknown}


def _contest_fields(counted: ContestResult) -> dict[str, Any]:
    minutes = counted.minutes
    head = {
        "contest": minutes.contest,
        "title": minutes.title,
        "withheld": counted.outcome.withheld,
        "registered": minutes.registered,
        "voters": minutes.voters,
    }
    if isinstance(counted.contest, Contest):
        return head | _vote_fields(counted.questions[0])
    opened = not counted.outcome.withheld
    return head | {
        "questions": [
            _question_fields(result) | (_motion_fields(result) if opened else {})
            for result in counted.questions
        ]
    }


def _motion_fields(result: QuestionResult) -> dict[str, Any]:
    motion = motion_result(result.question, result.outcome, result.registered)
    return {} if motion is None else {"motion": asdict(motion)}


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


def _question_fields(result: QuestionResult) -> dict[str, Any]:
    outcome, found = result.outcome, _vote_fields(result)
    for index, fields in enumerate(found["lists"]):
        fields["wins"] = fields["list"] in winning_options(result.question, outcome) or bool(
            fields["list_seats"]
        )
        fields["median"] = fields["list"] in outcome.median
        fields["struck"] = list(outcome.struck[index]) if outcome.struck else []
    return found | {
        "question": outcome.question,
        "question_title": result.question.title,
        "quorum": outcome.quorum,
    }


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
