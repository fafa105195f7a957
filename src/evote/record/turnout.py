# SPDX-License-Identifier: GPL-3.0-or-later
"""Published hourly turnout. No figure is below the sealed minimum unless the total is.

Spec: ACT-9
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Final

from evote.encoding import Count, Field, Identifier, Part, Time

HOUR: Final = 3600
MAX_CELLS: Final = 400
"""Maximum cells per contest; a longer vote is reported in steps of several hours."""

FullHour = Annotated[Time, Field(multiple_of=HOUR)]


class TurnoutCell(Part):
    """The number of voters in [`start`, `end`), both on the hour."""

    start: FullHour
    end: FullHour
    voters: Count


class ContestTurnout(Part):
    """A contest's turnout, in consecutive cells."""

    contest: Identifier
    cells: Annotated[tuple[TurnoutCell, ...], Field(min_length=1, max_length=MAX_CELLS)]


def turnout_span(opened: int, closed: int, grace_ends: int) -> tuple[int, int]:
    """Return the start and end, on the hour, of the period that turnout covers; requires `opened <= closed`.

    Spec: ACT-9
    """
    start = opened // HOUR * HOUR
    last = max(opened, min(closed, grace_ends))
    return start, last // HOUR * HOUR + HOUR


def merge_hours(marks: Mapping[int, int], span: tuple[int, int], minimum: int) -> tuple[TurnoutCell, ...]:
    """Return the cells of a contest: each hour is merged with those after it until there are enough voters.

    Args:
        marks: Start of an hour -> how many voted in it. Hours outside the span count at its ends.
        span: From `turnout_span`.

    Returns:
        At least one cell. None has fewer voters than the minimum unless it is the only one.

    Spec: ACT-9
    """
    start, end = span
    step = -(-(end - start) // (MAX_CELLS * HOUR)) * HOUR
    steps = [0] * -(-(end - start) // step)
    for hour, voters in marks.items():
        steps[min(max((hour - start) // step, 0), len(steps) - 1)] += voters
    cells: list[tuple[int, int, int]] = []
    begun, waiting = start, 0
    for place, voters in enumerate(steps, 1):
        waiting += voters
        if waiting >= minimum:
            until = min(start + place * step, end)
            cells.append((begun, until, waiting))
            begun, waiting = until, 0
    if begun < end:  # merge the undersized remainder into the last cell
        first, _, before = cells.pop() if cells else (start, end, 0)
        cells.append((first, end, before + waiting))
    return tuple(TurnoutCell.make(start=one, end=two, voters=number) for one, two, number in cells)
