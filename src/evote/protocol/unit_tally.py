# SPDX-License-Identifier: GPL-3.0-or-later
"""Adding up encrypted ballots, unit by unit.

Spec: SUM-1
"""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from itertools import zip_longest

from evote.crypto.integers import mpz, power, product
from evote.manifest.roll_commitment import total_weight
from evote.proofs.clauses import Form
from evote.record.election import PublicElection


@dataclass(slots=True)
class UnitTally:
    """The encrypted running total of a counting unit's ballots.

    Attributes:
        weights: Weight -> number of ballots.
        products: For each ciphertext of a ballot, the product of c^weight modulo n^2; empty without ballots.
    """

    weights: Counter[int] = field(default_factory=Counter)
    products: tuple[mpz, ...] = ()

    @property
    def ballots(self) -> int:
        """The number of ballots."""
        return self.weights.total()

    @property
    def weight(self) -> int:
        """Their total weight."""
        return total_weight(self.weights)

    def add(self, other: UnitTally, modulus: mpz) -> None:
        """Add another tally of the same unit: multiplying Paillier ciphertexts adds their plaintexts."""
        self.weights += other.weights
        pairs = zip_longest(self.products, other.products, fillvalue=mpz(1))
        self.products = tuple(left * right % modulus for left, right in pairs)

    def encrypted(self, form: Form, modulus: mpz) -> mpz:
        """Return the ciphertext of one of the plan's sums (SUM-1)."""
        factors = (power(total, mpz(form.get(k, 0)), modulus) for k, total in enumerate(self.products, 1))
        return product(factors, modulus)


Tallies = dict[str, UnitTally]
"""Tallies by unit id."""


def empty_tallies(election: PublicElection) -> Tallies:
    """Return an empty tally for every unit."""
    return {unit.id: UnitTally() for unit in election.manifest.counting.units}
