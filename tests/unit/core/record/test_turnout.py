# SPDX-License-Identifier: GPL-3.0-or-later
"""Hourly turnout: hours with few voters are merged, and the total is preserved."""

from __future__ import annotations

from itertools import pairwise

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.record.signed_acts import HOUR, MAX_CELLS, merge_hours, turnout_span

NINE = 1_718_089_200


def cells(marks, hours: int, minimum: int) -> list[tuple[int, int, int]]:
    """Merge hours that are counted from nine; return (first hour, hour after, voters)."""
    span = (NINE, NINE + hours * HOUR)
    found = merge_hours({NINE + hour * HOUR: voters for hour, voters in marks.items()}, span, minimum)
    return [((one.start - NINE) // HOUR, (one.end - NINE) // HOUR, one.voters) for one in found]


@pytest.mark.parametrize(
    ("marks", "minimum", "expected"),
    [
        ({}, 5, [(0, 4, 0)]),
        ({0: 5, 1: 7, 2: 9, 3: 6}, 5, [(0, 1, 5), (1, 2, 7), (2, 3, 9), (3, 4, 6)]),
        ({0: 4, 1: 7, 2: 9, 3: 6}, 5, [(0, 2, 11), (2, 3, 9), (3, 4, 6)]),
        ({0: 5, 1: 7, 2: 9, 3: 4}, 5, [(0, 1, 5), (1, 2, 7), (2, 4, 13)]),
        ({0: 5, 3: 5}, 5, [(0, 1, 5), (1, 4, 5)]),
        ({0: 9}, 5, [(0, 4, 9)]),
        ({1: 1, 2: 2}, 5, [(0, 4, 3)]),
        ({0: 1, 1: 1}, 1, [(0, 1, 1), (1, 4, 1)]),
        ({-7: 5, 1: 5, 99: 5}, 5, [(0, 1, 5), (1, 2, 5), (2, 4, 5)]),  # marks by a clock that was wrong
    ],
)
def test_turnout_hours_below_minimum_are_merged(marks, minimum, expected) -> None:
    assert cells(marks, 4, minimum) == expected


@given(
    st.dictionaries(st.integers(0, 1500), st.integers(0, 30)),
    st.integers(1, 1500),
    st.integers(1, 60),
)
def test_turnout_intervals_cover_whole_vote_and_all_voters(marks, hours, minimum) -> None:
    found = cells(marks, hours, minimum)
    assert (found[0][0], found[-1][1]) == (0, hours)
    assert all(before[1] == after[0] for before, after in pairwise(found))
    assert sum(voters for *_, voters in found) == sum(marks.values())
    assert len(found) == 1 or min(voters for *_, voters in found) >= minimum
    assert len(found) <= MAX_CELLS


@pytest.mark.parametrize(
    ("opened", "closed", "grace", "expected"),
    [
        (NINE, NINE + 8 * HOUR, NINE + 8 * HOUR + 1200, (NINE, NINE + 9 * HOUR)),
        (NINE + 59, NINE + 8 * HOUR - 1, NINE + 8 * HOUR, (NINE, NINE + 8 * HOUR)),
        (NINE, NINE + 30 * HOUR, NINE + 8 * HOUR + 1200, (NINE, NINE + 9 * HOUR)),  # closed late
        (NINE, NINE, NINE + HOUR, (NINE, NINE + HOUR)),
        (NINE, NINE + 60, NINE - HOUR, (NINE, NINE + HOUR)),  # opened after its hours: mode TEST
    ],
)
def test_turnout_time_range_runs_from_opening_to_last_voting_hour(opened, closed, grace, expected) -> None:
    assert turnout_span(opened, closed, grace) == expected
