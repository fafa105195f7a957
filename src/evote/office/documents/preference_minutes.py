# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of a ranking or a majority judgment: the order, and the pairwise table or the merit profiles.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import ceil
from typing import Final

from evote.office.documents.building_blocks import Block, Cell, Column, Paragraph, ProfileChart, Strong, Table
from evote.office.documents.preference_text import Standing, describe_order, describe_table, standings
from evote.office.documents.profile_chart_geometry import lay_out_profile
from evote.office.documents.question_text import option_label
from evote.office.documents.record_reader import QuestionResult
from evote.phrases import Phrase

_ROOM: Final = 72
"""The width that A4 leaves for a table's figures beside the names, in digits."""
_PADDING: Final = 2


def preference_blocks(result: QuestionResult) -> Iterator[Block]:
    """Yield the order of a ranking or judgment, its explanation and its figures; nothing without valid votes."""
    question, order = result.question, standings(result.question, result.outcome)
    if not order:
        return
    columns = (
        Column(Phrase("Rank")),
        Column(Phrase("Choice"), width=3),
        Column(Phrase("Majority grade" if question.scale else "Result"), width=1),
    )
    rows = []
    for standing in order:
        name = option_label(standing.option)
        rows.append((standing.rank, Strong(name) if standing.wins else name, standing.summary))
    yield Table(Phrase("Final order"), columns, rows)
    yield from map(Paragraph, describe_order(question, result.outcome))
    yield Paragraph(describe_table(question), kind="note")
    if question.scale:
        profiles = tuple((standing.option.name, standing.row) for standing in order)
        yield ProfileChart(Phrase("Merit profiles"), question.scale, profiles)
        yield from _grade_tables(result, order)
    else:
        yield from _pairwise_tables(result, sorted(order, key=lambda standing: standing.index))


def _pairwise_tables(result: QuestionResult, options: Sequence[Standing]) -> Iterator[Table]:
    rows = []
    for standing in options:
        cells: list[Cell] = [
            Strong(won) if other in standing.beats else won for other, won in enumerate(standing.row)
        ]
        cells[standing.index] = "–"
        rows.append((result.name_of(standing.option.id), cells))
    titles = {str(standing.index + 1): standing.option.name for standing in options}
    return _tables(Phrase("Pairwise table"), titles, rows, result.outcome.votes_cast)


def _grade_tables(result: QuestionResult, order: Sequence[Standing]) -> Iterator[Table]:
    scale, rows = result.question.scale, []
    for standing in order:
        both = zip(scale, standing.row, strict=True)
        cells: list[Cell] = [Strong(votes) if grade == standing.grade else votes for grade, votes in both]
        rows.append((standing.option.name, cells))
    titles = {
        segment.letter: grade
        for segment, grade in zip(lay_out_profile(order[0].row, scale), scale, strict=True)
    }
    return _tables(
        Phrase("Votes for each grade; the majority grade is bold"), titles, rows, result.outcome.votes_cast
    )


def _tables(
    caption: Phrase, titles: dict[str, str], rows: Sequence[tuple[str, Sequence[Cell]]], largest: int
) -> Iterator[Table]:
    """Yield a table of figures, in several parts if it is wider than a page.

    `titles` maps each column's number or letter to its name, which is printed only if all of them fit.
    """
    digits = max(2, len(f"{largest:,}"))
    named = sum(max(digits, len(name)) + _PADDING for name in titles.values()) <= _ROOM
    columns = [Column(f"{key}\n{name}" if named else key, number=True) for key, name in titles.items()]
    parts = ceil(len(columns) / (_ROOM // (digits + _PADDING)))
    size = ceil(len(columns) / parts)
    for start in range(0, len(columns), size):
        yield Table(
            Phrase("{title} (continued)", title=caption) if start else caption,
            (Column(Phrase("Choice"), width=1), *columns[start : start + size]),
            [(name, *cells[start : start + size]) for name, cells in rows],
            wide=True,
        )
