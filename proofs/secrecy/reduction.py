# SPDX-License-Identifier: GPL-3.0-or-later
"""The game as step 5 leaves it, played from a challenge (n, y) of residuosity and without the factors of n."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby

from evote._core.crypto.big_integer_arithmetic import mpz, power, product
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.params import PARAMETER_NAMES, parameter_set
from evote._core.proofs.ballot_validity import verify_selection
from evote._core.record.tally import DecryptionShare, Sum
from evote.errors import InvalidBallot, VerificationError
from evote.tally import add_ballots

from .ballots import HonestDevices, ballot_query
from .extraction import Ballots, extract_roots
from .game import Adversary, Box, KeyView, SimulationError
from .key import ProgrammedUnits, SimulatedKey
from .oracle import Fork, Oracle, Query


@dataclass(frozen=True)
class Simulation:
    """What the adversary has after move 4, and what lemma 1 took.

    Attributes:
        oracle: The hash function under which all this is valid.
    """

    oracle: Oracle
    view: KeyView
    box: Box
    decryption_shares: Sequence[DecryptionShare]
    foreign_ballots: int
    further_runs: int


def reduction(
    n: mpz, y: mpz, beta: int, adversary: Adversary, *, seed: int = 0, max_runs: int = 1000
) -> Simulation:
    """Play the game against an adversary, given only n and a unit y modulo n^2.

    If y is an n-th power, this is the game of step 4 with the bit beta. If y is uniform, it is independent of beta.
    The game would not count an unbalanced box. This function tries, so that a control can show the verifier refuse.

    Raises:
        NotCovered: The coalition is outside the theorem.
        SimulationError: Programming the oracle failed, or lemma 1 needs more than `max_runs` further runs.
        EvoteError: The box is invalid, so the game ends without a count.
    """
    sizes = {sizes.modulus_bits: sizes for sizes in map(parameter_set, PARAMETER_NAMES)}
    key = PublicKey(sizes[n.bit_length()], n)

    # Step 5. Nothing else uses y or beta.
    x, c_star = y % n, key.message_power(mpz(beta)) * y * y % key.square

    # Step 3, for moves 1 and 2. No contest is known yet.
    units = ProgrammedUnits(n, x, f"{seed}/{x}")
    oracle = Oracle(key, units, units.seed)
    with oracle.installed():
        trustees = SimulatedKey(key, adversary.coalition, units, oracle.coins)
        drills = [trustees.drill(oracle, given) for given in adversary.request_drills(trustees.record)]
    view = KeyView(trustees.record, trustees.shares, trustees.signing_keys, drills)

    # Steps 1, 2 and 5, for move 3 and the handing in of the box.
    first = _play(oracle.branch(), c_star, adversary, view)

    # Lemma 1. Each further run has its own copy of the oracle, and leaves no trace in the first.
    def rerun(fork: Fork) -> Ballots:
        try:
            return _play(oracle.branch(fork), c_star, adversary, view).foreign
        except (InvalidBallot, VerificationError, SimulationError):
            return {}

    foreign_roots, further_runs = extract_roots(first.foreign, rerun, max_runs)

    # Step 3, for move 4.
    shares: list[DecryptionShare] = []
    with first.oracle.installed():
        for total, root in _roots_of_sums(first, first.honest_roots | foreign_roots):
            shares += trustees.decrypt(first.oracle, first.box.election, total, root)
    return Simulation(first.oracle, view, first.box, shares, len(foreign_roots), further_runs)


@dataclass(frozen=True)
class _Run:
    """One run of the game, up to the handing in of a valid box."""

    oracle: Oracle
    box: Box
    ballots: Ballots
    sums: Mapping[str, Sum]
    honest_roots: dict[Query, list[mpz]]

    @property
    def foreign(self) -> Ballots:
        return {query: item for query, item in self.ballots.items() if query not in self.honest_roots}


def _play(oracle: Oracle, c_star: mpz, adversary: Adversary, view: KeyView) -> _Run:
    """Let the adversary fill a box, and raise unless the box passes BAL and SEL."""
    devices = HonestDevices(oracle, c_star)
    with oracle.installed():
        box = adversary.fill_box(view, devices.vote)
        sums = add_ballots(box.election, [ballot.to_bytes() for ballot in box.ballots]).sums
        items = [box.election.selection_item(ballot) for ballot in box.ballots]
        run = _Run(oracle, box, {ballot_query(*item): item for item in items}, sums, devices.roots)
        # Step 1. Lemma 1 needs each equation SEL-4 of a foreign ballot, and `add_ballots` tests only batches.
        for item in run.foreign.values():
            verify_selection(*item)
    return run


def _roots_of_sums(run: _Run, roots: Mapping[Query, Sequence[mpz]]) -> Iterator[tuple[Sum, mpz]]:
    """Yield each sum with its root, which is the same product of roots as the sum is of ciphertexts (SUM-1)."""
    election, n = run.box.election, run.box.election.key.n
    for (contest, units), totals in groupby(run.sums.values(), lambda total: (total.contest, total.units)):
        for total, planned in zip(totals, election.plan(contest).sums, strict=True):
            factors = [
                power(roots[query][k - 1], mpz(multiple * statement.weight), n)
                for query, (statement, _) in run.ballots.items()
                if statement.unit in units
                for k, multiple in planned.form.items()
                if k  # the root of g is 1
            ]
            yield total, product(factors, n)
