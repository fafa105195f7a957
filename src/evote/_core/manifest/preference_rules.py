# SPDX-License-Identifier: GPL-3.0-or-later
"""Result rules of the questions on which voters rank or grade all options.

Spec: RNK
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Field, Identifier, Title
from evote._core.params import MAX_OPTIONS

MAX_GRADES: Final = 10
"""The most grades that a scale can have."""

_Seats = Annotated[Count, Field(ge=1, lt=MAX_OPTIONS)]
_TieRule = Annotated[
    tuple[Literal["oldest-candidate", "lot", "run-off"], ...], Field(min_length=1, max_length=1)
]


class RankingRule(Part):
    """Result rule under which voters rank the options, and Schulze's or Borda's method orders them."""

    optional: ClassVar[frozenset[str]] = frozenset({"none_of_the_above"})

    rule: Literal["ranking"]
    method: Literal["schulze", "borda"]
    seats: _Seats
    tie_rule: _TieRule
    none_of_the_above: Identifier | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults: Schulze's method, one seat, and ties broken by lot."""
        return {"rule": "ranking", "method": "schulze", "seats": 1, "tie_rule": ("lot",)}


class JudgmentRule(Part):
    """Result rule of majority judgment: voters give each option one of `grades`, which are listed best first."""

    optional: ClassVar[frozenset[str]] = frozenset({"none_of_the_above"})

    rule: Literal["judgment"]
    grades: Annotated[tuple[Title, ...], Field(min_length=2, max_length=MAX_GRADES)]
    seats: _Seats
    tie_rule: _TieRule
    none_of_the_above: Identifier | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults: one seat, and ties broken by lot."""
        return {"rule": "judgment", "seats": 1, "tie_rule": ("lot",)}
