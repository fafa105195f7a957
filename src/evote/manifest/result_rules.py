# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules that determine a question's result. Those of rankings and judgments are in `preference_rules`.

Spec: QST
"""

from __future__ import annotations

from collections.abc import Mapping
from fractions import Fraction
from typing import Annotated, Any, ClassVar, Final, Literal

from evote.encoding import Count, Field, Identifier, Part, Text
from evote.encoding.canonical_document_base import discriminated_by, tagged
from evote.errors import ParameterError, verify_type
from evote.manifest.preference_rules import JudgmentRule, RankingRule
from evote.params import MAX_OPTIONS

Method = Literal["highest-average", "largest-remainder"]
TieRule = Literal["most-votes", "most-candidates", "oldest-candidate", "lot"]
Seats = Annotated[Count, Field(ge=1, le=1000)]
Base = Literal["valid", "voters", "registered"]
"""What a majority is a fraction of: the valid votes, all who voted, or the whole roll."""


class Threshold(Part):
    """The fraction that is required for a majority or a quorum; 0/1 requires nothing."""

    numerator: Annotated[Count, Field(le=1000)]
    denominator: Annotated[Count, Field(ge=1, le=1000)]

    @property
    def fraction(self) -> Fraction:
        """The required majority or quorum as an exact fraction."""
        return Fraction(self.numerator, self.denominator)


NOTHING: Final = Threshold(numerator=0, denominator=1)
HALF: Final = Threshold(numerator=1, denominator=2)


def as_threshold(name: str, value: Fraction | int) -> Threshold:
    """Convert a majority or quorum argument to a `Threshold`; raise `ParameterError` unless it lies from 0 to 1.

    `name` is the argument's name, for the message.
    """
    verify_type(name, value, Fraction, int)  # no float is exactly two thirds
    if not 0 <= value <= 1:
        raise ParameterError(
            "Pass `{name}` as a fraction from 0 to 1, such as Fraction(2, 3), not as {value}.",
            name=name,
            value=str(value),
            check="QST-7",
        )
    return Threshold.make(numerator=value.numerator, denominator=value.denominator)


class ReservedSeats(Part):
    """How many of a question's seats only candidates of one category of staff can fill (SEA-23)."""

    category: Text
    seats: Seats


class SeatsRule(Part):
    """Result rule that allocates seats proportionally among lists; `struck` says how strike-outs reorder a list.

    `reserved_to` says who takes a reserved seat that several lists could fill. Where a draft leaves it out, the
    sealing writes `oldest-candidate`; a manifest without it is counted by `most-votes` (SEA-23).
    """

    optional: ClassVar[frozenset[str]] = frozenset({"reserved", "reserved_to"})

    rule: Literal["seats"]
    seats: Seats
    method: Method
    tie_rule: Annotated[tuple[TieRule, ...], Field(min_length=1, max_length=4)]
    incomplete: Literal["vacant", "second"]
    quorum: Threshold
    struck: Literal["", "behind", "by-votes"]
    reserved: Annotated[tuple[ReservedSeats, ...], Field(min_length=1, max_length=20)] | None = None
    reserved_to: Literal["oldest-candidate", "most-votes"] | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults of the proportional seat rule: no quorum, and no striking out of candidates."""
        return {"rule": "seats", "quorum": NOTHING, "struck": ""}


class MostVotesRule(Part):
    """Result rule under which the options with the most votes win, provided that they reach the majority."""

    optional: ClassVar[frozenset[str]] = frozenset({"none_of_the_above"})

    rule: Literal["most-votes"]
    seats: Seats
    majority: Threshold
    of: Base
    tie_rule: Annotated[
        tuple[Literal["oldest-candidate", "lot", "run-off"], ...], Field(min_length=1, max_length=1)
    ]
    none_of_the_above: Identifier | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults of the most-votes rule: no majority is required, and ties are broken by lot."""
        return {"rule": "most-votes", "majority": NOTHING, "of": "valid", "tie_rule": ("lot",)}


class AnswerRule(Part):
    """Result rule for motions: the option that reaches the majority wins, provided that the quorum is met.

    `abstentions` are the ids of options that never win, and whose votes are not valid votes, in the ballot's order.
    The quorum counts votes, with their weights, unless `quorum_of` is `people` (SEA-15).
    """

    optional: ClassVar[frozenset[str]] = frozenset({"abstentions", "quorum_of"})

    rule: Literal["answer"]
    majority: Threshold
    of: Base
    quorum: Threshold
    abstentions: Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=MAX_OPTIONS - 2)] | None = (
        None
    )
    quorum_of: Literal["people"] | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults of a motion's result rule: more than half of the valid votes, and no quorum."""
        return {"rule": "answer", "majority": HALF, "of": "valid", "quorum": NOTHING}


class CountsRule(Part):
    """Result rule without a winner. With `grades`, the options are a scale, best first, and the median is reported."""

    rule: Literal["counts"]
    grades: bool

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the default of the rule without a winner: plain vote counts, with no median grade."""
        return {"rule": "counts", "grades": False}


ResultRule = Annotated[
    Annotated[SeatsRule, tagged("seats")]
    | Annotated[MostVotesRule, tagged("most-votes")]
    | Annotated[AnswerRule, tagged("answer")]
    | Annotated[CountsRule, tagged("counts")]
    | Annotated[RankingRule, tagged("ranking")]
    | Annotated[JudgmentRule, tagged("judgment")],
    discriminated_by("rule", "seats", "most-votes", "answer", "counts", "ranking", "judgment"),
]
