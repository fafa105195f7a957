# SPDX-License-Identifier: GPL-3.0-or-later
"""Public commitments to the voters of a counting unit: their number, their weights and a Merkle root.

Spec: WGT, MAN-12, ACT-3
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Container, Iterable
from itertools import pairwise
from typing import Annotated, Self

from evote.crypto.fiat_shamir_transcript import framed_digest
from evote.encoding import Count, Digest, Field, Identifier, Part

MAX_WEIGHTS = 100_000
"""Maximum number of different weights of a unit."""


class WeightCount(Part):
    """How many voters have a weight."""

    weight: Annotated[Count, Field(ge=1)]
    voters: Annotated[Count, Field(ge=1)]


Weights = Annotated[tuple[WeightCount, ...], Field(max_length=MAX_WEIGHTS)]
"""Voter counts in ascending order of weight."""


def count_weights(weights: Counter[int]) -> tuple[WeightCount, ...]:
    """Return the number of voters of each weight, in published form.

    Args:
        weights: Weight -> voters.

    Spec: WGT
    """
    return tuple(WeightCount.make(weight=weight, voters=weights[weight]) for weight in sorted(weights))


def total_weight(weights: Counter[int]) -> int:
    """Return the voters' total weight."""
    return sum(weight * voters for weight, voters in weights.items())


def weight_counter(weights: Iterable[WeightCount]) -> Counter[int]:
    """Convert published weights to a counter of weight -> voters."""
    return Counter({entry.weight: entry.voters for entry in weights})


class UnitCommitment(Part):
    """The voters of one unit: their number, total weight, number per weight (version 2) and Merkle root."""

    unit: Identifier
    voters: Count
    weight: Count
    weights: Weights | None = None
    root: Digest

    @classmethod
    def of(cls, unit: str, weights: Counter[int], root: bytes, *, sealed: bool) -> Self:
        """Commit to voters.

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
        """Whether the weights are in ascending order and match the number of voters and the total weight."""
        if self.weights is None:
            return self.weight >= self.voters and (self.voters > 0 or self.weight == 0)
        return (
            all(lighter.weight < other.weight for lighter, other in pairwise(self.weights))
            and self.voters_by_weight.total() == self.voters
            and total_weight(self.voters_by_weight) == self.weight
        )

    @property
    def voters_by_weight(self) -> Counter[int]:
        """Weight -> voters; empty in version 1."""
        return weight_counter(self.weights or ())


class RollCommitment(UnitCommitment):
    """The roll of one unit; the root is over its salted entries.

    Spec: MAN-12, WGT
    """

    @property
    def greatest_weight(self) -> int:
        """The largest weight one voter can have, given that every other voter has at least 1."""
        return min(self.weight, self.weight - self.voters + 1)

    @property
    def possible_weights(self) -> Container[int]:
        """The weights that a ballot of this unit can have.

        Spec: BAL-3, WGT-2
        """
        return range(1, self.greatest_weight + 1) if self.weights is None else self.voters_by_weight


def roll_digest(roll: tuple[RollCommitment, ...]) -> bytes:
    """Return the digest of a roll, 32 bytes, to be read aloud and compared.

    Spec: ATT-2
    """
    return framed_digest("evote/v1/roll", (entry.to_bytes() for entry in roll))
