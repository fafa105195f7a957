# SPDX-License-Identifier: GPL-3.0-or-later
"""The rules by which a question's votes give its result."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Annotated, Any, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Part, discriminated_by, tagged
from evote._core.encoding.fields import Count, Field, Identifier, Text
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.threshold import HALF, NOTHING, Threshold, threshold_from
from evote._core.params import MAX_OPTIONS

Method = Literal["highest-average", "largest-remainder", "sainte-lague"]
TieRule = Literal["most-votes", "most-candidates", "oldest-candidate", "youngest-candidate", "lot"]
AGE_RULES: Final = frozenset({"oldest-candidate", "youngest-candidate"})
MAX_SEATS: Final = 1000
Seats = Annotated[Count, Field(ge=1, le=MAX_SEATS)]
SubstitutesPerSeat = Annotated[Count, Field(ge=1, le=10)]
Base = Literal["valid", "voters", "registered"]
"""What a majority is a fraction of: the valid votes, all who voted, or the whole roll."""


def uses_ages(tie_rule: Iterable[str]) -> bool:
    """Tell whether a tie rule compares the candidates' ages, so that their age ranks must be true."""
    return not AGE_RULES.isdisjoint(tie_rule)


def converted_threshold(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return the field `threshold` as a `Threshold`, if a caller has given it as a number or a text."""
    value = fields.get("threshold")
    if value is None or isinstance(value, Threshold | Mapping):
        return {}
    return {"threshold": None if value in ("", 0) else threshold_from("threshold", value)}


class ReservedSeats(Part):
    """How many of a question's seats only candidates of one category of staff can fill (SEA-23)."""

    category: Text
    seats: Seats


class SeatsRule(Part):
    """Result rule that allocates seats proportionally among lists; `struck` says how strike-outs reorder a list.

    `reserved_to` says who takes a reserved seat that several lists could fill. Where a draft leaves it out, the
    sealing writes `oldest-candidate`; a manifest without it is counted by `most-votes` (SEA-23).
    With `substitutes_per_seat`, the next names of a list become the substitutes for its seats (SEA-27).
    `threshold` and `bonus_seats` are as in a `Contest`.
    """

    optional: ClassVar[frozenset[str]] = frozenset(
        {"reserved", "reserved_to", "substitutes_per_seat", "threshold", "bonus_seats"}
    )

    rule: Literal["seats"]
    seats: Seats
    method: Method
    tie_rule: Annotated[tuple[TieRule, ...], Field(min_length=1, max_length=4)]
    incomplete: Literal["vacant", "second"]
    quorum: Threshold
    struck: Literal["", "behind", "by-votes"]
    reserved: Annotated[tuple[ReservedSeats, ...], Field(min_length=1, max_length=20)] | None = None
    reserved_to: Literal["oldest-candidate", "most-votes"] | None = None
    substitutes_per_seat: SubstitutesPerSeat | None = None
    threshold: Threshold | None = None
    bonus_seats: Seats | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults of the proportional seat rule: no quorum, and no striking out of candidates."""
        return {"rule": "seats", "quorum": NOTHING, "struck": ""}

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        return converted_threshold(fields)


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
    `adopting` is the id of the option that adopts the motion, where its name does not tell (SEA-20).
    """

    optional: ClassVar[frozenset[str]] = frozenset({"abstentions", "quorum_of", "adopting"})

    rule: Literal["answer"]
    majority: Threshold
    of: Base
    quorum: Threshold
    abstentions: Annotated[tuple[Identifier, ...], Field(min_length=1, max_length=MAX_OPTIONS - 2)] | None = (
        None
    )
    quorum_of: Literal["people"] | None = None
    adopting: Identifier | None = None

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


def version_8_rules(rule: ResultRule) -> list[str]:
    """Return the names of a result rule's fields and values that need format version 8."""
    if not isinstance(rule, SeatsRule):
        return []
    used = {
        "threshold": rule.threshold is not None,
        "bonus_seats": rule.bonus_seats is not None,
        "sainte-lague": rule.method == "sainte-lague",
        "youngest-candidate": "youngest-candidate" in rule.tie_rule,
    }
    return [name for name, is_used in used.items() if is_used]
