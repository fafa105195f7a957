# SPDX-License-Identifier: GPL-3.0-or-later
"""Public commitments to the voters of a counting unit: their number, their weights and a Merkle root.

Spec: WGT, MAN-12, ACT-3
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterable
from itertools import pairwise
from typing import Annotated, Self

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Digest, Field, Identifier

MAX_WEIGHTS = 100_000
"""Maximum number of different weights of a unit."""


class WeightCount(Part):
    """A vote weight, and the number of voters who have it."""

    weight: Annotated[Count, Field(ge=1)]
    voters: Annotated[Count, Field(ge=1)]


Weights = Annotated[tuple[WeightCount, ...], Field(max_length=MAX_WEIGHTS)]
"""Voter counts in ascending order of weight."""


def count_weights(weights: Counter[int]) -> tuple[WeightCount, ...]:
    """Convert a mapping of vote weight -> number of voters to the `WeightCount` entries that are published.

    Args:
        weights: Weight -> voters.

    Spec: WGT
    """
    return tuple(WeightCount.make(weight=weight, voters=weights[weight]) for weight in sorted(weights))


def total_weight(weights: Counter[int]) -> int:
    """Return the total vote weight of a group of voters, given how many have each weight."""
    return sum(weight * voters for weight, voters in weights.items())


def weight_counter(weights: Iterable[WeightCount]) -> Counter[int]:
    """Convert published `WeightCount` entries to a counter of vote weight -> number of voters."""
    return Counter({entry.weight: entry.voters for entry in weights})


class UnitCommitment(Part):
    """A commitment to a counting unit's voters: their number, total vote weight and Merkle root.

    Format version 2 adds the number of voters of each weight.
    """

    unit: Identifier
    voters: Count
    weight: Count
    weights: Weights | None = None
    root: Digest

    @classmethod
    def of(cls, unit: str, weights: Counter[int], root: bytes, *, sealed: bool) -> Self:
        """Build the commitment to a counting unit's voters from their vote weights and their Merkle root.

        Args:
            unit: Unit id.
            weights: Weight -> voters.
            root: Merkle root over the voters.
            sealed: Whether the election seals weights, as version 2 does.
        """
        return cls.make(
            unit=unit,
            voters=weights.total(),
            weight=total_weight(weights),
            weights=count_weights(weights) if sealed else None,
            root=root,
        )

    @property
    def adds_up(self) -> bool:
        """Whether a counting unit's voters per weight are in ascending order and match its voter and weight totals."""
        if self.weights is None:
            return self.weight >= self.voters and (self.voters > 0 or self.weight == 0)
        return (
            all(lighter.weight < other.weight for lighter, other in pairwise(self.weights))
            and self.voters_by_weight.total() == self.voters
            and total_weight(self.voters_by_weight) == self.weight
        )

    @property
    def voters_by_weight(self) -> Counter[int]:
        """The counting unit's number of voters for each vote weight; empty in format version 1."""
        return weight_counter(self.weights or ())


class RollCommitment(UnitCommitment):
    """The published commitment to one counting unit's voter roll; its Merkle root is over salted voter entries.

    Spec: MAN-12, WGT
    """

    @property
    def greatest_weight(self) -> int:
        """The largest vote weight that one voter of the counting unit can have, as every other has at least 1."""
        return min(self.weight, self.weight - self.voters + 1)

    @property
    def possible_weights(self) -> Container[int]:
        """The vote weights that a ballot of this counting unit can have.

        Spec: BAL-3, WGT-2
        """
        return range(1, self.greatest_weight + 1) if self.weights is None else self.voters_by_weight


def roll_digest(roll: tuple[RollCommitment, ...]) -> bytes:
    """Return the 32-byte digest of the commitments to a voter roll, to be read aloud and compared.

    Spec: ATT-2
    """
    return framed_digest("evote/v1/roll", (entry.to_bytes() for entry in roll))
