# SPDX-License-Identifier: GPL-3.0-or-later
"""Synthetic voters who reproduce the results of the French hospital doctors' election of June 2024."""

from __future__ import annotations

from collections.abc import Callable

from evote.demo.synthetic_voters import FIRST_VOTER, Plan
from evote.manifest import Draft
from evote.manifest.contests import AnyContest
from evote.manifest.june_2024_figures import VOTERS, Turnout, turnout_2024

Shuffle = Callable[[list[str]], None]


def plan_2024(draft: Draft, voters: int | None, shuffle: Shuffle) -> Plan:
    """Plan votes that add up to the results of the hospital doctors' election of June 2024.

    Args:
        draft: From `replay_2024`.
        voters: The number of voters, or None for the 2024 figure.
        shuffle: Randomises who votes when and for what, without changing the totals.

    Raises:
        ParameterError: There are too few voters, or more than in 2024.
    """
    turnout = turnout_2024(VOTERS if voters is None else voters)
    remaining = {contest.id: _shuffled_choices(contest, turnout, shuffle) for contest in draft.contests}
    ids = [str(FIRST_VOTER + number) for number in range(sum(group.electors for group in turnout.groups))]
    shuffle(ids)
    choices: dict[str, dict[str, str]] = {}
    absent: dict[str, tuple[str, ...]] = {}
    for group in turnout.groups:
        for number in range(group.electors):
            if number < group.voters:
                choices[ids.pop()] = {contest: remaining[contest].pop() for contest in group.contests}
            else:
                absent[ids.pop()] = group.contests
    arrivals = list(choices)
    shuffle(arrivals)
    return Plan({voter: choices[voter] for voter in arrivals}, absent)


def _shuffled_choices(contest: AnyContest, turnout: Turnout, shuffle: Shuffle) -> list[str]:
    """Return the choices of a contest in a random order."""
    options = ("blank", *contest.questions[0].ids)
    counts = zip(options, turnout.counts[contest.id], strict=True)
    stack = [option for option, count in counts for _ in range(count)]
    shuffle(stack)
    return stack
