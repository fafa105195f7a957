# SPDX-License-Identifier: GPL-3.0-or-later
"""Seat allocation compared with independent D'Hondt and Hare implementations.

The oracles were written from the textbooks and share nothing with the code: one sorts all claims of all lists at
once, the other subtracts quotients from votes.
"""

from __future__ import annotations

import random
from collections.abc import Iterator
from fractions import Fraction
from itertools import islice

import pytest

from evote._core.seats.allocation import HIGHEST_AVERAGE, LARGEST_REMAINDER
from evote.seats import ListTally, allocate_seats

CASES = 10_000
TIE_RULE = ("most-votes", "most-candidates", "lot")


def random_contests(seed: int) -> Iterator[tuple[int, list[ListTally], list[str]]]:
    """Yield seats, lists and an order by lot: small numbers, so that ties, caps and zeros are frequent, and large."""
    source = random.Random(seed)
    for number in range(CASES):
        most = (6, 30, 5000, 10**12)[number % 4]
        names = "abcdefgh"[: source.randint(1, 8)]
        lists = [ListTally(name, source.randint(0, most), source.randint(0, 8)) for name in names]
        yield source.randint(1, 15), lists, source.sample(names, len(names))


def dhondt(seats: int, lists: list[ListTally], lots: list[str], *, capped: bool) -> list[int]:
    """Write V/1, V/2, V/3, … for every list, sort them all, and take the greatest."""
    table = [
        (Fraction(one.votes, divisor), one.votes, one.candidates, -lots.index(one.id), one.id)
        for one in lists
        for divisor in range(1, seats + 1)
        if one.votes > 0 and (divisor <= one.candidates or not capped)
    ]
    winners = [row[-1] for row in sorted(table, reverse=True)[:seats]]
    return [winners.count(one.id) for one in lists]


def hare(seats: int, lists: list[ListTally], lots: list[str], *, capped: bool) -> list[int]:
    """Take a quotient of votes for every seat given; what is left decides, below zero if need be."""
    voted = [one for one in lists if one.votes > 0]
    if not voted:
        return [0] * len(lists)
    quotient = Fraction(sum(one.votes for one in voted), seats)
    given = {one.id: 0 for one in lists}
    for one in voted:
        while (given[one.id] + 1) * quotient <= one.votes and not (
            capped and given[one.id] == one.candidates
        ):
            given[one.id] += 1
    while sum(given.values()) < seats:
        open_lists = [one for one in voted if not (capped and given[one.id] >= one.candidates)]
        if not open_lists:
            break
        best = max(
            open_lists,
            key=lambda one: (
                one.votes - given[one.id] * quotient,
                one.votes,
                one.candidates,
                -lots.index(one.id),
            ),
        )
        given[best.id] += 1
    return [given[one.id] for one in lists]


@pytest.mark.parametrize("incomplete", ["vacant", "second"])
@pytest.mark.parametrize(
    ("method", "oracle"), [(HIGHEST_AVERAGE, dhondt), (LARGEST_REMAINDER, hare)], ids=["dhondt", "hare"]
)
@pytest.mark.parametrize("cases", [1000, pytest.param(CASES, marks=pytest.mark.exhaustive)])
def test_seat_allocation_matches_oracle_on_random_contests(method, oracle, incomplete, cases) -> None:
    for seats, lists, lots in islice(random_contests(2024), cases):
        found = allocate_seats(seats, lists, TIE_RULE, method=method, incomplete=incomplete, lots=lots)
        won = oracle(seats, lists, lots, capped=incomplete == "second")
        case = (seats, lists, lots)
        if (
            incomplete == "second"
        ):  # else a seat that none of the equal lists can fill is won by the first (SEA-4)
            assert list(found.won) == won, case
        assert list(found.seats) == [min(n, one.candidates) for n, one in zip(won, lists, strict=True)], case
        assert found.vacant == seats - sum(found.seats), case
