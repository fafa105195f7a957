# SPDX-License-Identifier: GPL-3.0-or-later
"""The view model of a ranking's or a majority judgment's result."""

from __future__ import annotations

from fractions import Fraction
from typing import Any

from evote.office.documents.preference_text import describe_order, describe_table, standings
from evote.office.documents.profile_chart_geometry import lay_out_profile
from evote.office.documents.question_text import percent_in_words
from evote.office.documents.record_reader import QuestionResult
from evote.web._hosting.screens.page_locale import translated

MOST_NAMED_COLUMNS = 7


def preference_context(result: QuestionResult) -> dict[str, Any]:
    """Return the template context of the order and its table; it is empty without valid votes."""
    question, order = result.question, standings(result.question, result.outcome)
    if not order:
        return {}
    rows = {
        standing.index: {
            "standing": standing,
            "summary": translated(standing.summary),
            "segments": lay_out_profile(standing.row, question.scale) if question.scale else (),
            "bold": (question.scale.index(standing.grade),) if standing.grade else standing.beats,
        }
        for standing in order
    }
    legend = (
        list(zip(lay_out_profile(order[0].row, question.scale), question.scale, strict=True))
        if question.scale
        else []
    )
    columns = [(segment.letter, grade) for segment, grade in legend] or [
        (str(number), option.name) for number, option in enumerate(question.options, 1)
    ]
    return {
        "order": list(rows.values()),
        "explanation": [translated(text) for text in describe_order(question, result.outcome)],
        "help": translated(describe_table(question)),
        "half": translated(percent_in_words(Fraction(1, 2), places=0)),
        "legend": legend,
        "columns": columns,
        "named": len(columns) <= MOST_NAMED_COLUMNS,
        "table": [rows[index] for index in (rows if question.scale else sorted(rows))],
    }
