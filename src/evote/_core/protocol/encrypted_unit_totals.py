# SPDX-License-Identifier: GPL-3.0-or-later
"""The encrypted totals of each counting unit, and the checks that ballots and attendance marks fit its sealed roll.

Spec: SUM-1, ACT-3, ACT-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from itertools import zip_longest

from evote._core.crypto.big_integer_arithmetic import mpz, power, product
from evote._core.manifest.roll_commitment import RollCommitment, total_weight
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.proofs.ballot_statement import Form
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing
from evote.errors import TallyMismatch, VerificationError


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
        """The number of ballots in this counting unit's encrypted total."""
        return self.weights.total()

    @property
    def weight(self) -> int:
        """The total vote weight of the ballots in this counting unit's encrypted total."""
        return total_weight(self.weights)

    def add(self, other: UnitTally, modulus: mpz) -> None:
        """Add another encrypted total of the same counting unit to this one, by multiplying their ciphertexts.

        Multiplying Paillier ciphertexts adds their plaintexts.
        """
        self.weights += other.weights
        pairs = zip_longest(self.products, other.products, fillvalue=mpz(1))
        self.products = tuple(left * right % modulus for left, right in pairs)

    def encrypted(self, form: Form, modulus: mpz) -> mpz:
        """Return the ciphertext of one of the sums that the ballot layout defines, over this unit's ballots (SUM-1)."""
        factors = (power(total, mpz(form.get(k, 0)), modulus) for k, total in enumerate(self.products, 1))
        return product(factors, modulus)


Tallies = dict[str, UnitTally]
"""Tallies by unit id."""


def empty_tallies(election: PublicElection) -> Tallies:
    """Return an encrypted running total without any ballots for every counting unit."""
    return {unit.id: UnitTally() for unit in election.manifest.counting.units}


def verify_marks(manifest: Manifest, act: Closing) -> None:
    """Check the numbers of voters who voted, as stated at the close of voting, against the sealed voter roll.

    The closing must name each counting unit exactly once, and each unit's totals must fit its roll.

    Spec: ACT-3
    """
    # ACT-3. Each unit of the manifest once, in order.
    if [entry.unit for entry in act.marks] != [unit.id for unit in manifest.counting.units]:
        raise VerificationError("The marks must name each counting unit once, in order.", check="ACT-3")
    # ACT-3. In each unit, the marks are possible for some subset of the roll's voters.
    for marks, roll in zip(act.marks, manifest.roll, strict=True):
        if not marks.adds_up or not _fits_roll(roll, marks.voters, marks.weight, marks.voters_by_weight):
            raise VerificationError(
                "{unit}: more marks than voters on the roll, or of other weights.",
                unit=marks.unit,
                check="ACT-3",
                subject=marks.unit,
            )


def verify_ballots_fit_roll(manifest: Manifest, tallies: Mapping[str, UnitTally]) -> None:
    """Check that the number and vote weights of each counting unit's ballots fit its sealed voter roll.

    This does not need the signed act that closes the vote.

    Spec: ACT-4
    """
    for roll in manifest.roll:
        tally = tallies[roll.unit]
        if not _fits_roll(roll, tally.ballots, tally.weight, tally.weights):
            raise TallyMismatch(
                "{unit}: more ballots than voters on the roll, or of other weights.",
                unit=roll.unit,
                check="ACT-4",
                subject=roll.unit,
            )


def _fits_roll(roll: RollCommitment, voters: int, weight: int, by_weight: Counter[int]) -> bool:
    """Tell whether a given number of a roll's voters can have this total vote weight, as each weighs at least 1."""
    # Where weights are sealed, no weight occurs more often than on the roll.
    if roll.weights is not None:
        return by_weight <= roll.voters_by_weight
    # Both those who voted and those who did not must be able to have their part of the weight.
    absent = roll.voters - voters
    return _can_weigh(voters, weight) and _can_weigh(absent, roll.weight - weight)


def _can_weigh(voters: int, weight: int) -> bool:
    """Tell whether so many voters can have this total weight: at least their number, and 0 if there are none."""
    return 0 < voters <= weight or voters == weight == 0
