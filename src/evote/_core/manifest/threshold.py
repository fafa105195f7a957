# SPDX-License-Identifier: GPL-3.0-or-later
"""A majority or a quorum, as an exact fraction or a number."""

from __future__ import annotations

from fractions import Fraction
from math import ceil, floor
from typing import Annotated, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Field


class Threshold(Part):
    """The fraction that is required for a majority or a quorum; 0/1 requires nothing.

    The quorum of a contest or motion can also be `strict`, or a fixed `minimum`: see `more_than` and `of_number`.
    The `threshold` that a list must reach can be `strict`.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"strict", "minimum"})

    numerator: Annotated[Count, Field(le=1000)]
    denominator: Annotated[Count, Field(ge=1, le=1000)]
    strict: Literal[True] | None = None
    minimum: Annotated[Count, Field(ge=1, le=10**9)] | None = None

    @classmethod
    def more_than(cls, fraction: Fraction) -> Threshold:
        """Make a quorum or a threshold that must be exceeded: more than half of 12 is 7."""
        return threshold_from("fraction", fraction).replace(strict=True)

    @classmethod
    def of_number(cls, minimum: int) -> Threshold:
        """Make a quorum of a fixed number. If votes are weighted, `quorum_of` says whether of votes or of people."""
        from evote._core.manifest import form_values

        return cls.make(
            numerator=0, denominator=1, minimum=form_values.whole_number("minimum", minimum, most=10**9)
        )

    def quorum_needed(self, roll: int) -> int:
        """Return the lowest turnout that reaches this quorum, out of a `roll` of that many people or votes.

        Spec: SEA-28
        """
        if self.minimum:
            return self.minimum
        share = self.fraction * roll
        return floor(share) + 1 if self.strict else ceil(share)

    @property
    def is_plain(self) -> bool:
        """Whether it is only a fraction: neither `strict` nor a `minimum`."""
        return not (self.strict or self.minimum)

    @property
    def is_zero(self) -> bool:
        """Whether it requires nothing."""
        return not (self.numerator or self.minimum)

    @property
    def fraction(self) -> Fraction:
        """The required majority or quorum as an exact fraction."""
        return Fraction(self.numerator, self.denominator)


NOTHING: Final = Threshold(numerator=0, denominator=1)
HALF: Final = Threshold(numerator=1, denominator=2)


def threshold_from(argument: str, value: object) -> Threshold:
    """Convert a majority or quorum argument to a `Threshold`."""
    from evote._core.manifest import form_values

    share = form_values.fraction(argument, value)
    return Threshold.make(numerator=share.numerator, denominator=share.denominator)


def quorum_from(value: object) -> Threshold:
    """Convert the argument `quorum` to a `Threshold`; a field that was left empty requires nothing."""
    return value if isinstance(value, Threshold) else threshold_from("quorum", value or 0)
