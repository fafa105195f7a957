# SPDX-License-Identifier: GPL-3.0-or-later
"""Totals of attendance marks: by unit for the closing, by contest and hour for the bureau.

Spec: BOX-11, ACT-4, ACT-9
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from evote.box.stores.interfaces import MarkCount
from evote.manifest import Election
from evote.record.acts import ContestTurnout, merge_hours


@dataclass(frozen=True, slots=True)
class Marks:
    """The number and total weight of a unit's voters who have voted."""

    voters: int = 0
    weight: int = 0


def marks_by_unit(election: Election, counts: Iterable[MarkCount]) -> dict[str, Marks]:
    """Return the number and weight of attendance marks in every counting unit, in the plan's order."""
    marks = {unit.id: Marks() for unit in election.counting.units}
    for count in counts:
        have = marks.get(count.unit, Marks())
        marks[count.unit] = Marks(have.voters + count.voters, have.weight + count.weight)
    return marks


def turnout_by_contest(election: Election, counts: Iterable[MarkCount]) -> dict[str, int]:
    """Return how many voters have voted in each contest."""
    return {contest: sum(hours.values()) for contest, hours in _hours_by_contest(election, counts).items()}


def _hours_by_contest(election: Election, counts: Iterable[MarkCount]) -> dict[str, dict[int, int]]:
    """Return hourly turnout by contest, including small counts that must not leave the service."""
    found: dict[str, dict[int, int]] = {contest.id: {} for contest in election.contests}
    for count in counts:
        hours = found.setdefault(count.contest, {})
        hours[count.hour] = hours.get(count.hour, 0) + count.voters
    return found


def turnout_by_hour(election: Election, counts: Iterable[MarkCount]) -> dict[str, dict[int, int]]:
    """Return how many voted in each hour, by contest; hours below the sealed minimum are left out."""
    return {
        contest: {hour: number for hour, number in hours.items() if number >= election.counting.minimum}
        for contest, hours in _hours_by_contest(election, counts).items()
    }


def turnout_cells(
    election: Election, counts: Iterable[MarkCount], span: tuple[int, int]
) -> tuple[ContestTurnout, ...]:
    """Return hourly turnout as the closing publishes it; `span` is the first and last hour of the vote.

    Spec: ACT-9
    """
    hours = _hours_by_contest(election, counts)
    minimum = election.counting.minimum
    return tuple(
        ContestTurnout.make(contest=contest.id, cells=merge_hours(hours[contest.id], span, minimum))
        for contest in election.contests
    )
