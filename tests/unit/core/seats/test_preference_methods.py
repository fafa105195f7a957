# SPDX-License-Identifier: GPL-3.0-or-later
"""RNK-6 to RNK-8, against worked cases and against votelib."""

from __future__ import annotations

import random
from collections import Counter
from itertools import pairwise, permutations

import pytest
from votelib.component.rankscore import Borda
from votelib.convert import RankedToCondorcetVotes, RankedToPositionalVotes
from votelib.evaluate.cardinal import MajorityJudgment
from votelib.evaluate.condorcet import CondorcetWinner, Schulze, pairwise_wins

from evote._core.seats.preference_methods import (
    borda_order,
    condorcet_winner,
    judgment_order,
    majority_cycle,
    majority_grade,
)
from evote.seats import schulze_order

ELECTIONS = pytest.mark.parametrize("elections", [500, pytest.param(10_000, marks=pytest.mark.exhaustive)])


@pytest.mark.parametrize(
    ("table", "order", "cycle"),
    [
        ([[0, 5, 2], [4, 0, 4], [6, 1, 0]], (2, 0, 1), (2, 0, 1)),
        ([[0, 6, 8], [7, 0, 5], [5, 7, 0]], (0, 2, 1), (0, 2, 1)),
    ],
    ids=["winning votes, not margins", "then losing votes"],
)
def test_schulze_overrules_the_weakest_defeat_of_a_cycle(table, order, cycle) -> None:
    assert schulze_order(table) == tuple(zip(order))
    assert (condorcet_winner(table), majority_cycle(table)) == (None, cycle)


def test_without_votes_all_options_tie() -> None:
    table = [[0, 0], [0, 0]]
    assert schulze_order(table) == borda_order(table) == judgment_order(table) == ((0, 1),)
    assert (condorcet_winner(table), majority_cycle(table), majority_grade([0, 0])) == (None, (), None)


def pairwise_table(ballots: Counter, size: int) -> list[list[int]]:
    counts = RankedToCondorcetVotes().convert(ballots)
    return [[counts.get((i, j), 0) for j in range(size)] for i in range(size)]


def tiers(size: int, wins) -> tuple | None:
    """Take away the unbeaten options again and again; None if a cycle prevents it."""
    left, found = set(range(size)), []
    while unbeaten := left - {loser for winner, loser in wins if winner in left}:
        found.append(tuple(sorted(unbeaten)))
        left -= unbeaten
    return None if left else tuple(found)


@ELECTIONS
def test_schulze_agrees_with_votelib(elections: int) -> None:
    """votelib's paths are compared: its `evaluate` goes on to separate tied options by their number of wins."""
    source, cycles = random.Random(1), 0
    for _ in range(elections):
        size, ballots = source.randint(2, 7), Counter()
        for _ in range(source.randint(1, 12)):
            ranks = source.choices(range(2 * size), k=size)
            ballot = tuple(frozenset(i for i in range(size) if ranks[i] == rank) for rank in sorted({*ranks}))
            ballots[ballot] += source.randint(1, 3)
        table = pairwise_table(ballots, size)
        # One number that orders defeats by winning votes, and then by fewer losing votes.
        strength = {(i, j): 100 * table[i][j] + 99 - table[j][i] for i, j in permutations(range(size), 2)}
        assert schulze_order(table) == tiers(size, pairwise_wins(Schulze.widest_paths(strength))), table
        assert [condorcet_winner(table)] == (CondorcetWinner().evaluate(strength) or [None])

        wins, cycle = pairwise_wins(strength), majority_cycle(table)
        assert bool(cycle) == (tiers(size, wins) is None)
        defeats = list(pairwise(cycle + cycle[:1]))
        assert all(defeat in wins and strength[defeat] >= strength[defeats[-1]] for defeat in defeats)
        cycles += bool(cycle)
    assert cycles > elections // 10


@ELECTIONS
def test_borda_agrees_with_votelib_on_complete_rankings(elections: int) -> None:
    """RNK-7."""
    source = random.Random(2)
    for _ in range(elections):
        size = source.randint(2, 7)
        ballots = Counter(tuple(source.sample(range(size), size)) for _ in range(source.randint(1, 12)))
        points = RankedToPositionalVotes(Borda()).convert(ballots)
        wins = [(i, j) for i, j in permutations(points, 2) if points[i] > points[j]]
        assert borda_order(pairwise_table(ballots, size)) == tiers(size, wins)


@ELECTIONS
def test_majority_judgment_agrees_with_votelib(elections: int) -> None:
    """Neighbours are compared in pairs: among more, votelib's tie-break keeps options that have already lost it."""
    source, tie_breaks = random.Random(3), 0
    for _ in range(elections):
        grades, voters = range(source.randint(2, 7)), source.randint(1, 25)
        given = [source.choices(grades, k=voters) for _ in range(source.randint(2, 6))]
        profiles = [[votes.count(grade) for grade in grades] for votes in given]
        order = judgment_order(profiles)
        assert sorted(i for tier in order for i in tier) == list(range(len(given)))
        assert all(profiles[i] == profiles[tier[0]] for tier in order for i in tier)
        for (i, *_), (j, *_) in pairwise(order):
            ballots = Counter(frozenset({(i, -a), (j, -b)}) for a, b in zip(given[i], given[j], strict=True))
            assert MajorityJudgment().evaluate(ballots) == [i], profiles
            assert majority_grade(profiles[i]) == sorted(given[i])[voters // 2]
            tie_breaks += majority_grade(profiles[i]) == majority_grade(profiles[j])
    assert tie_breaks > elections // 2


def test_majority_judgment_separates_huge_weights_by_their_last_vote() -> None:
    assert judgment_order([[0, 2**52, 1], [0, 2**52 + 1, 0], [1, 2**52, 0]]) == ((2,), (1,), (0,))
