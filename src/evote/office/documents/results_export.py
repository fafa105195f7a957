# SPDX-License-Identifier: GPL-3.0-or-later
"""The results as JSON and CSV with fixed field names, for other programs.

Spec: DOC-7
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from dataclasses import asdict
from typing import Any, Final

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.contests import Contest
from evote._core.manifest.preference_rules import RankingRule
from evote._core.record.paper import PaperMinutes
from evote._core.seats.majority_and_motion_results import motion_result
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.office.documents.outcome_text import winning_options
from evote.office.documents.preference_text import standings
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.substitutes_text import elects_substitutes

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
    if has_preferences(reading):
        columns += _OF_PREFERENCES
    if reading.election.manifest.paper:
        columns += _OF_PAPER
    if any(counted.quorum_count for counted in reading.contests):
        columns += _OF_QUORUM
    if elects_substitutes(reading.election.manifest):
        columns += ("substitutes_per_seat", "substitutes")
    rows = (["" if row.get(column) is None else row[column] for column in columns] for row in _rows(reading))
    return write_table([columns, *rows], separator=";" if excel else ",", mark=excel)


def has_preferences(reading: RecordContents) -> bool:
    """Tell whether the election has a ranking or a judgment, which need further columns."""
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
                texts = {name: "; ".join(found.get(name, ())) for name in ("elected", "substitutes")} | {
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
    fields: dict[str, Any] = {
        "blank": outcome.blank,
        "votes_cast": outcome.votes_cast,
        "seats": result.question.seats,
        "vacant": outcome.vacant,
        "lists": [_option_fields(result, index) for index in range(len(outcome.votes))],
    }
    if number := result.question.substitutes_per_seat:
        fields["substitutes_per_seat"] = number
        for index, option in enumerate(fields["lists"]):
            option["substitutes"] = list(result.substitutes(index))
    return fields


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
