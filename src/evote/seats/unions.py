# SPDX-License-Identifier: GPL-3.0-or-later
"""Dividing joint lists' votes among their unions by the published split, as exact fractions.

Spec: SEA-11
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction


def votes_of_unions(lists: Sequence[tuple[int, Mapping[str, int]]]) -> dict[str, Fraction]:
    """Divide each list's votes among its unions, and total them by union.

    Args:
        lists: Each list's votes and its unions' parts (at least 1 each), even if it has only one union.

    Returns:
        Union -> votes, in order of first appearance; they add up to the votes of all lists.

    Spec: SEA-11
    """
    found: dict[str, Fraction] = {}
    for votes, key in lists:
        total = sum(key.values())
        for union, parts in key.items():
            found[union] = found.get(union, Fraction(0)) + Fraction(votes * parts, total)
    return found
