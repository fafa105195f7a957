# SPDX-License-Identifier: GPL-3.0-or-later
"""Schulze, Borda and majority judgment. Options are the indices of a table's rows.

Each method returns tiers of tied options, best first.

Spec: RNK-6 to RNK-8
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Sequence
from itertools import accumulate, product
from typing import Final

_Table = Sequence[Sequence[int]]
_Tiers = tuple[tuple[int, ...], ...]
_Strengths = list[list[tuple[int, int]]]
_NO_DEFEAT: Final = (0, 0)


def _defeats(table: _Table) -> _Strengths:
    """More winning votes make a stronger defeat, and then fewer losing votes."""
    return [
        [(won, -table[j][i]) if won > table[j][i] else _NO_DEFEAT for j, won in enumerate(row)]
        for i, row in enumerate(table)
    ]


def _strongest_paths(table: _Table) -> _Strengths:
    """Floyd and Warshall's algorithm, for widest paths."""
    paths = _defeats(table)
    for via, i, j in product(range(len(table)), repeat=3):
        paths[i][j] = max(paths[i][j], min(paths[i][via], paths[via][j]))
    return paths


def schulze_order(table: _Table) -> _Tiers:
    """Order options by Schulze's method; `table[i][j]` is the number of votes that rank i above j."""
    paths = _strongest_paths(table)
    left = list(range(len(table)))
    tiers = []
    while left:
        tiers.append(tuple(i for i in left if all(paths[i][j] >= paths[j][i] for j in left)))
        left = [i for i in left if i not in tiers[-1]]
    return tuple(tiers)


def borda_order(table: _Table) -> _Tiers:
    """Order options by the sums of their rows in a pairwise table."""
    return _tiers([(-sum(row),) for row in table])


def condorcet_winner(table: _Table) -> int | None:
    """Return the option that beats every other in a pairwise table, if there is one."""
    return next((i for i, row in enumerate(_defeats(table)) if row.count(_NO_DEFEAT) == 1), None)


def majority_cycle(table: _Table) -> tuple[int, ...]:
    """Return options of which each beats the next and the last beats the first, or () if there are none.

    The first is the best option that Schulze's method does not put behind one that beats it. No defeat in the cycle is
    weaker than that one, which is why the method overrules it.
    """
    defeats = _defeats(table)
    paths = _strongest_paths(table)
    tier = {option: place for place, tied in enumerate(schulze_order(table)) for option in tied}
    for first, last in product(tier, repeat=2):
        if tier[first] <= tier[last] and defeats[last][first] > _NO_DEFEAT:
            routes: dict[int, tuple[int, ...]] = {first: (first,)}
            while last not in routes:  # breadth first, for the shortest of the strongest paths
                for i, j in product(routes, tier):
                    if defeats[i][j] >= paths[first][last]:
                        routes.setdefault(j, (*routes[i], j))
            return routes[last]
    return ()


def majority_grade(profile: Sequence[int]) -> int | None:
    """Return the index of the best grade that more than half of the votes reach, or None without votes."""
    return bisect_right(list(accumulate(profile)), sum(profile) // 2) if any(profile) else None


def judgment_order(profiles: _Table) -> _Tiers:
    """Order options by majority judgment, from their votes for each grade, best first; all have the same total."""
    steps = successive_grades(profiles).values()
    return _tiers([tuple(grades[option] for grades in steps) for option in range(len(profiles))])


def successive_grades(profiles: _Table) -> dict[int, list[int]]:
    """Map a number of median votes taken away, ascending, to the options' majority grades, wherever that can decide."""
    total = sum(profiles[0])
    reached = [list(accumulate(profile)) for profile in profiles]
    # Taking medians away reads the sorted votes from the middle outwards, the worse side first. Two options can begin
    # to differ only in the middle or where a grade ends, so the work does not grow with the weights.
    edges = {total // 2, *(end for ends in reached for end in ends)}
    votes = {vote for edge in edges for vote in (edge - 1, edge) if 0 <= vote < total}
    outwards = sorted((abs(4 * vote - 2 * total + 1) // 2, vote) for vote in votes)
    return {taken: [bisect_right(ends, vote) for ends in reached] for taken, vote in outwards}


def _tiers(keys: Sequence[tuple[int, ...]]) -> _Tiers:
    return tuple(tuple(i for i, own in enumerate(keys) if own == key) for key in sorted(set(keys)))
