# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the circle's simulator, and then uses the factors to explain the run as one of the library's own participants.

The explanation defines each draw from K_T once, by the proof's changes of variables. With those draws, and only if
each is in its range, the library's participants must post the simulator's bytes and give its verdicts.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping
from contextlib import AbstractContextManager, ExitStack, suppress
from dataclasses import dataclass
from math import prod
from random import Random
from typing import Final
from unittest.mock import patch

from evote._core.crypto.big_integer_arithmetic import inverse, is_prime, mpz, power
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.crypto.replicated_sharing import (
    AdditiveShares,
    PrimeCandidates,
    PseudorandomFunction,
    ToleratedSet,
)
from evote._core.crypto.signing import SIGNATURE_BYTES, SigningKey
from evote._core.record.keys import KeyRecord
from evote.errors import ProtocolError
from evote.keys.dkg.messages import RoundItems, decode_body, encode_body, max_items, sign_message
from evote.keys.dkg.participant import DkgParticipant
from evote.keys.dkg.protocol import _derive_polynomials, participant_steps
from evote.keys.dkg.session_parameters import Invitation

from .circle import CircleSimulator, Machine
from .circle_rounds import GiveUp, PlantedCandidate, all_shares, without
from .key import ProgrammedUnits
from .oracle import Oracle

ACCEPTS: Final = "accepts"
"""The verdict of a participant who gets through P10. Any other verdict is the rule under which they refuse."""
SMALL_PRIMES: Final = [number for number in range(3, 100) if is_prime(mpz(number))]
_STEP: Final = 8 * prod(SMALL_PRIMES)  # M
_MASK_SLACK_BITS: Final = 128  # as step D needs it, whatever the library says
_real_draw: Final = PseudorandomFunction.draw

Transcript = list[tuple[str, RoundItems]]
"""The name and the items of each round."""
Deviation = Callable[[Invitation, int, Machine, Transcript], None]
"""Lets a cheater change their items of the last round, after seeing everybody's."""


class Unexplained(Exception):
    """The library's participants could not have made the simulated run."""


@dataclass(frozen=True)
class CircleRun:
    """A simulated attempt, which the library's participants have repeated.

    Attributes:
        verdicts: Those of the honest participants who accepted or refused in the last round.
        record: `keys.json`; None if the simulator gave up.
        residue: An n-th power y modulo n^2, from which the label `h` was programmed.
    """

    verdicts: Mapping[int, str]
    record: KeyRecord | None
    planted: PlantedCandidate
    machines: Mapping[int, Machine]
    residue: mpz


def check_circle(
    invitation: Invitation,
    cheaters: Collection[int],
    coins: Random,
    *,
    later: Collection[str] = (),
    deviation: Deviation | None = None,
    rank: int = 1,
) -> CircleRun:
    """Simulate an attempt, and have the library's participants repeat it.

    Args:
        invitation: The attempt's.
        cheaters: The numbers of some participants, who form a tolerated set. They run the library's steps.
        coins: All randomness of the run.
        later: The ids of other trustees of the coalition, who hand over their shares afterwards.
        deviation: What the first cheater does besides.
        rank: The simulator's guess of the good candidate that becomes the key, from 1.

    Raises:
        Unexplained: A draw is out of its range or serves twice, or the bytes or the verdicts differ.
    """
    machines = {
        j: Machine(coins.randbytes(32), SigningKey.from_seed(coins.randbytes(32)))
        for j in invitation.access_structure.participants
    }
    honest = {j: machine for j, machine in machines.items() if j not in cheaters}
    coalition = {*later, *(invitation.participants[j - 1].trustee for j in cheaters)}
    simulator = CircleSimulator(invitation, honest, coalition, coins)
    steps = {
        j: participant_steps(invitation, j, machines[j].secret, machines[j].signing_key.public)
        for j in cheaters
    }
    transcript: Transcript = []
    with ExitStack() as stack:
        challenger = _Challenger(invitation, coins, stack)
        rounds = simulator.run(challenger, rank)
        name, posted = next(rounds)
        posted |= {j: next(step)[1] for j, step in steps.items()}
        try:
            while True:
                # A cheater whose own steps have refused repeats an honest message, which is right in P10.
                received = [list(posted.get(j, posted[min(honest)])) for j in machines]
                transcript.append((name, received))
                if deviation:
                    deviation(invitation, min(cheaters), machines[min(cheaters)], transcript)
                name, posted = rounds.send(received)
                posted = dict(posted)
                for j, step in steps.items():
                    with suppress(ProtocolError, StopIteration):
                        posted[j] = step.send(received)[1]
        except StopIteration as end:
            record, predicted = end.value, dict.fromkeys(honest, ACCEPTS)
        except GiveUp as end:
            record, predicted = None, end.verdicts
        explanation = _Explanation(simulator.planted)
        with explanation.installed():
            explanation.define_draws(challenger)
            verdicts = _repeat(simulator.planted, machines, honest, transcript)
    if verdicts != predicted:
        raise Unexplained(f"The verdicts are {verdicts}, and not {predicted}.")
    return CircleRun(verdicts, record, simulator.planted, machines, challenger.residue)


class _Challenger:
    """Assumption 1. Completes the known shares to two primes, and programs the hashed numbers of their product.

    Attributes:
        draws: The draws `p` and `q` from K_T that give these primes. The simulator sees neither them nor `primes`.
    """

    draws: tuple[mpz, mpz]
    primes: tuple[mpz, mpz]
    residue: mpz

    def __init__(self, invitation: Invitation, coins: Random, stack: ExitStack) -> None:
        self._invitation, self._coins, self._stack = invitation, coins, stack

    def __call__(self, known_p: mpz, known_q: mpz, tolerated: ToleratedSet) -> ProgrammedUnits:
        (drawn_p, p), (drawn_q, q) = self._complete(known_p, tolerated), self._complete(known_q, tolerated)
        self.draws, self.primes, n = (drawn_p, drawn_q), (p, q), p * q
        self.residue = power(mpz(self._coins.randrange(int(n))), n, n * n)
        units = ProgrammedUnits(n, self.residue % n, f"0/{self.residue % n}")  # as `reduction` makes them
        oracle = Oracle(PublicKey(self._invitation.sizes, n), units, units.seed)
        self._stack.enter_context(oracle.installed())
        return units

    def _complete(self, known: mpz, tolerated: ToleratedSet) -> tuple[mpz, mpz]:
        """Draw the share of T as the specification says, until the sum is prime. Return the draw and the prime."""
        sets = self._invitation.access_structure.tolerated_sets
        free_bits = self._invitation.sizes.modulus_bits // 2 - 4 - len(sets).bit_length() - _STEP.bit_length()
        while True:
            drawn = self._coins.getrandbits(free_bits + 256)
            digits, high = divmod(drawn, 1 << free_bits)
            low = 0
            for prime in SMALL_PRIMES[sets.index(tolerated) :: len(sets)]:
                digits, digit = divmod(digits, prime - 2)
                low += (digit + 2) * (_STEP // prime) * pow(_STEP // prime, -1, prime)
            if is_prime(candidate := known + _STEP * high + low % _STEP):
                return mpz(drawn), candidate


class _Explanation:
    """The draws from K_T under which the simulated run is a real one."""

    def __init__(self, planted: PlantedCandidate) -> None:
        self._planted, self._shares = planted, all_shares(planted.invitation, planted.keys)
        self._draws: dict[tuple[bytes, int, int], mpz] = {}

    def installed(self) -> AbstractContextManager[object]:
        """Let the library's `draw` give the defined values."""

        def draw(function: PseudorandomFunction, first: int, second: int, bits: int) -> mpz:
            value = self._draws.get((function._prefix, first, second))
            if value is None:
                return _real_draw(function, first, second, bits)
            if not 0 <= value < 1 << bits:
                raise Unexplained("A draw is out of its range.")
            return value

        return patch.object(PseudorandomFunction, "draw", draw)

    def define_draws(self, challenger: _Challenger) -> None:
        """Make the changes of variables of steps D and E, as far as the simulator got."""
        planted, shares = self._planted, self._shares
        c, n, mu, tolerated, bits = (
            planted.index,
            planted.n,
            planted.mu,
            planted.tolerated,
            planted.n.bit_length(),
        )

        def others(label: bytes, extra_bits: int) -> mpz:
            return sum(without(tolerated, shares.random_shares(label, c, bits + extra_bits)).values())

        for label, drawn in zip((b"p", b"q"), challenger.draws, strict=True):
            self._define(label, c, 0, drawn)
        p, q = PrimeCandidates(shares, bits).candidate(c)
        self._define_masks(b"n", p, q, planted.ring)
        if b"aq" not in planted.summands:
            return

        if b"theta" in planted.summands:
            self._define(b"a", c, 0, (planted.rho[tolerated] - planted.t * p[tolerated]) % mu)
        a = shares.random_shares(b"a", c, bits + 256)
        self._define(
            b"r", c, 0, (planted.m - sum(a.values()) * challenger.primes[1] - others(b"r", 256)) % mu
        )
        self._define_masks(b"aq", a, q, mu, shares.random_shares(b"r", c, bits + 256))
        if b"theta" not in planted.summands:
            return

        order, phi = prod(prime - 1 for prime in challenger.primes), planted.shares_of_phi(p, q)
        self._define(b"u", c, 0, (planted.theta * inverse(order, n) - others(b"u", 128)) % n)
        u = shares.random_shares(b"u", c, bits + 128)
        self._define_masks(b"theta", u, phi, n)
        if b"D" not in planted.summands:
            return

        self._define_polynomials(
            (planted.delta * sum(planted.shares_of_psi(u).values()) * order + planted.tau) // n
        )
        polynomials = _derive_polynomials(planted.invitation, shares)
        minus_w = {subset: -sum(f[0] for f in by_group) for subset, by_group in polynomials.items()}
        self._define_masks(b"D", planted.shares_of_chi(u), phi, mu, minus_w)

    def _function(self, label: bytes) -> PseudorandomFunction:
        return PseudorandomFunction(self._planted.keys[self._planted.tolerated], label)

    def _define(self, label: bytes, first: int, second: int, value: mpz) -> None:
        place = self._function(label)._prefix, first, second
        if place in self._draws:
            raise Unexplained("A draw serves twice.")
        self._draws[place] = mpz(value)

    def _define_masks(
        self, label: bytes, x: AdditiveShares, y: AdditiveShares, z: mpz, addend: AdditiveShares | None = None
    ) -> None:
        """Step D. Move the masks around the ring of T's holders, so that each posts the simulated summand."""
        planted, c = self._planted, self._planted.index
        misses = {
            j: planted.summands[label][j] - planted.side(j).product_summand(x, y, z, label, c, addend)
            for j in self._shares.structure.holders[planted.tolerated]
        }
        shift = 0
        for j, miss in misses.items():
            mask = _real_draw(self._function(label), c, j, z.bit_length() + _MASK_SLACK_BITS)
            self._define(label, c, j, mask - mask % z + (mask + shift) % z)
            shift -= miss

    def _define_polynomials(self, exponent: mpz) -> None:
        """Step E. Given the true D, make f = f' + (D - D') U."""
        planted = self._planted
        shift, rest = divmod(exponent - planted.stand_in, planted.delta)
        if rest or abs(shift) >= len(planted.keys) * planted.n:
            raise Unexplained("D - D' is not a small multiple of Delta.")
        fresh = planted.polynomials[planted.tolerated]
        for g, (f, unknown) in enumerate(zip(fresh, planted.unknown, strict=True), 1):
            for degree, (coefficient, u) in enumerate(zip(f, unknown, strict=True)):
                true = coefficient + shift * int(planted.delta * u)
                self._define(b"f", g, degree, true if degree else true // planted.delta)


def _repeat(
    planted: PlantedCandidate,
    machines: Mapping[int, Machine],
    honest: Collection[int],
    transcript: Transcript,
) -> dict[int, str]:
    """Give the cheaters' messages to the library's participants, compare what those post, and return their verdicts."""
    invitation = planted.invitation
    people = {j: DkgParticipant(invitation, j, *machines[j]) for j in honest}
    log = people[min(people)].transcript
    verdicts: dict[int, str] = {}
    for name, simulated in transcript:
        if verdicts:
            raise Unexplained(f"The simulator went on to `{name}` after the verdicts {verdicts}.")
        messages = [
            (people[j].message or b"")
            if j in people
            else sign_message(
                machines[j].signing_key, log.chains[-1], log.next_round, j, encode_body(name, items)
            )
            for j, items in enumerate(simulated, 1)
        ]
        for j in people:
            _, real = decode_body(messages[j - 1][SIGNATURE_BYTES:], max_items(invitation)) or (b"", [])
            expected = [
                real[position] if name == "deal" and (j, position) in planted.hidden else item
                for position, item in enumerate(simulated[j - 1])
            ]
            if messages[j - 1][SIGNATURE_BYTES:] != encode_body(name, expected):
                raise Unexplained(f"Participant {j} posts other bytes in `{name}`.")
        for j, person in people.items():
            try:
                person.receive(messages)
            except ProtocolError as error:
                verdicts[j] = error.check
            else:
                if person.message is None:
                    verdicts[j] = ACCEPTS
    return verdicts
