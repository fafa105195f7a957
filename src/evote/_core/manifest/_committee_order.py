# SPDX-License-Identifier: GPL-3.0-or-later
"""The order in which a committee's people enter a new key policy.

A policy's first trustee chairs the meetings, so that place is the president's, however the people were listed.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Final, TypeVar

_Person = TypeVar("_Person")
_RANKS: Final = {"president": 1, "secretary": 2}
_OTHERS: Final = 3


def officers_first(people: Iterable[_Person], role_of: Callable[[_Person], str]) -> list[_Person]:
    """Return the president, the secretary, and then the others as they came. Substitutes follow their person."""
    ranked: list[tuple[int, _Person]] = []
    rank = 0  # a substitute who follows nobody stays first, to be refused
    for person in people:
        if (role := role_of(person)) != "substitute":
            rank = _RANKS.get(role, _OTHERS)
        ranked.append((rank, person))
    return [person for _rank, person in sorted(ranked, key=lambda pair: pair[0])]
