# SPDX-License-Identifier: GPL-3.0-or-later
"""The turnout, by contest and by hour.

Spec: BOX-11
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from evote._core.manifest.model import Election


@dataclass(frozen=True, slots=True)
class MarkCount:
    """How many voters of a counting unit voted in one hour, and their total weight."""

    contest: str
    unit: str
    hour: int
    voters: int
    weight: int


def turnout_by_contest(election: Election, counts: Iterable[MarkCount]) -> dict[str, int]:
    """Return how many voters have voted in each contest."""
    return {contest: sum(hours.values()) for contest, hours in hours_by_contest(election, counts).items()}


def hours_by_contest(election: Election, counts: Iterable[MarkCount]) -> dict[str, Counter[int]]:
    """Return hourly turnout by contest, including small counts that must not leave the service."""
    found = {contest.id: Counter[int]() for contest in election.contests}
    for count in counts:
        found.setdefault(count.contest, Counter())[count.hour] += count.voters
    return found


def turnout_by_hour(election: Election, counts: Iterable[MarkCount]) -> dict[str, dict[int, int]]:
    """Return how many voted in each hour, by contest, omitting hours with too few voters to preserve secrecy.

    The minimum is fixed at sealing.
    """
    return {
        contest: {hour: number for hour, number in hours.items() if number >= election.counting.minimum}
        for contest, hours in hours_by_contest(election, counts).items()
    }
