# SPDX-License-Identifier: GPL-3.0-or-later
"""Results for other programs: JSON, and CSV that is safe to open in a spreadsheet.

Spec: DOC-7
"""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any, Final

from evote.documents.reading import ContestReading, Reading
from evote.tables import write_table

COLUMNS: Final = (
    "election", "mode", "verified", "ended", "signed", "contest", "title", "registered", "voters", "blank",
    "votes_cast", "seats", "vacant", "number", "list", "name", "votes", "share_numerator", "share_denominator",
    "list_seats", "elected",
)  # fmt: skip


def results_json(reading: Reading) -> bytes:
    """Return the results as one JSON object.

    Spec: DOC-7
    """
    answer = {
        **_head(reading),
        "contests": [_contest(one) for one in reading.contests],
    }
    return (json.dumps(answer, ensure_ascii=False, sort_keys=True, indent=1) + "\n").encode()


_COUNTED: Final = ("blank", "votes_cast", "votes", "share_numerator", "share_denominator")
"""Columns that are empty where a contest's result was not opened."""


def results_csv(reading: Reading, *, excel: bool = False) -> bytes:
    """Return the results as UTF-8 CSV, with one line per list and contest.

    Text that looks like a formula gets a leading apostrophe. Shares take two columns because some fractions look like
    dates. `excel` adds the byte order mark and semicolons that French spreadsheets expect.

    Spec: DOC-7
    """
    rows = ([row[column] for column in COLUMNS] for row in _rows(reading))
    return write_table([COLUMNS, *rows], separator=";" if excel else ",", mark=excel)


def _head(reading: Reading) -> dict[str, Any]:
    return {
        "election": reading.election.id.hex(),
        "mode": reading.election.manifest.mode,
        "verified": reading.report.verified,
        "ended": reading.ended,
        "signed": reading.act is not None and bool(reading.act.signatures),
    }


def _rows(reading: Reading) -> Iterator[dict[str, Any]]:
    for one in reading.contests:
        contest = _contest(one)
        unknown = dict.fromkeys(_COUNTED, "") if one.outcome.withheld else {}
        for found in contest.pop("lists"):
            yield {**_head(reading), **contest, **found, "elected": "; ".join(found["elected"]), **unknown}


def _contest(one: ContestReading) -> dict[str, Any]:
    minutes, outcome = one.minutes, one.outcome
    return {
        "contest": minutes.contest,
        "title": minutes.title,
        "withheld": outcome.withheld,
        "registered": minutes.registered,
        "voters": minutes.voters,
        "blank": outcome.blank,
        "votes_cast": outcome.votes_cast,
        "seats": outcome.seats,
        "vacant": outcome.vacant,
        "lists": [
            {
                "number": number,
                "list": party.id,
                "name": party.name,
                "votes": each.votes,
                "share_numerator": each.votes,
                "share_denominator": outcome.votes_cast,
                "list_seats": each.seats,
                "elected": list(each.elected),
            }
            for number, (party, each) in enumerate(one.lists, 1)
        ],
    }
