# SPDX-License-Identifier: GPL-3.0-or-later
"""Dividing joint lists' votes among their unions by the published split, as exact fractions.

Spec: SEA-11
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction

from evote.manifest import Question


def union_parts(question: Question, *, add_up: bool = False) -> list[dict[str, int]]:
    """Return for each list the unions that its votes count for, with their parts.

    Args:
        add_up: Count separate lists of one affiliation together, as versions 1 and 2 do, and not each under its name.

    Spec: SEA-11
    """
    apart = () if add_up else question.shared_affiliations
    return [
        {union.name: union.parts for union in one.unions}
        or {one.name if one.affiliation in apart else one.affiliation: 1}
        for one in question.options
    ]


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
