# SPDX-License-Identifier: GPL-3.0-or-later
"""Step C of the circle's proof: play every honest participant, and plant a modulus whose factors are unknown.

Read it beside `proofs/circle-secrecy.md`. It plays one attempt, in which everybody gets the same messages
and every message has the right form. Signatures, and so step A, are left out.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Collection, Mapping
from itertools import count, islice
from random import Random
from typing import Generic, NamedTuple

from evote._core.crypto.big_integer_arithmetic import is_prime, mpz
from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.replicated_sharing import (
    PrimeCandidates,
    ReplicatedShares,
    ToleratedSet,
    without_small_factors,
)
from evote._core.crypto.signing import SigningKey
from evote._core.record.keys import KeyRecord
from evote.keys.dkg.broadcast_rounds import Result, Steps, sum_at
from evote.keys.dkg.joint_modulus_generation import _TRIAL_BOUNDS, Candidate, find_modulus
from evote.keys.dkg.messages import Items, RoundItems, encode_body, next_chain
from evote.keys.dkg.protocol import _Session
from evote.keys.dkg.session_parameters import Invitation

from .circle_rounds import GiveUp, PlantedCandidate, Rounds, all_shares, without
from .key import ProgrammedUnits

Challenge = Callable[[mpz, mpz, ToleratedSet], ProgrammedUnits]
"""Assumption 1. It takes the sums of the known shares of p and of q, and T. It gives n, with its hashed numbers."""


class Machine(NamedTuple):
    """What a participant draws before an attempt."""

    secret: bytes
    signing_key: SigningKey

    @property
    def encryption_key(self) -> EncryptionKey:
        """The X25519 key of P1."""
        return EncryptionKey(framed_digest("evote/v1/circle-x25519", [self.secret]))

    def session(self, invitation: Invitation, index: int, first: RoundItems) -> _Session:
        """Return the library's state of this participant after P1, whose items are `first`."""
        digests = [hashlib.sha256(encode_body("keys", items)).digest() for items in first]
        attempt = next_chain(invitation.digest(), digests)
        return _Session(invitation, index, self.encryption_key, attempt, dict(enumerate(first, 1)))


def survivors(invitation: Invitation, products: RoundItems) -> dict[int, mpz]:
    """Return the moduli of a round P4 that go on to P5, by their position in the batch. Anybody can compute them."""
    bits = invitation.sizes.modulus_bits
    sums = {at: sum_at(products, at, mpz(1) << bits) for at in range(invitation.batch)}
    kept = {at: n for at, n in sums.items() if n % 8 == 5 and n.bit_length() == bits}
    return without_small_factors(kept, _TRIAL_BOUNDS[bits])


class CircleSimulator:
    """Plays the honest participants of one attempt.

    Args:
        invitation: The attempt's.
        honest: The honest participants' machines, by their number. The others are the cheaters.
        coalition: The ids of the trustees whose shares the adversary gets.
        coins: All of the simulator's own randomness.

    Attributes:
        tolerated: T, which contains the cheaters.
        planted: The candidate c, from its round P4 on.
    """

    planted: PlantedCandidate

    def __init__(
        self, invitation: Invitation, honest: Mapping[int, Machine], coalition: Collection[str], coins: Random
    ) -> None:
        self._invitation, self._honest, self._coalition, self._coins = invitation, honest, coalition, coins
        structure = invitation.access_structure
        cheaters = set(structure.participants) - honest.keys()
        self.tolerated = next(subset for subset in structure.tolerated_sets if cheaters <= set(subset))

    def run(self, challenge: Challenge, rank: int) -> Rounds[KeyRecord]:
        """Play P1 to P10, with the challenge in place of the good candidate of this rank, and return `keys.json`.

        Raises:
            GiveUp: That candidate cannot become the key.
            ProtocolError: An honest participant refuses before the modulus is planted.
        """
        invitation, honest = self._invitation, self._honest
        first = yield "keys", {j: [m.encryption_key.public, m.signing_key.public] for j, m in honest.items()}
        sessions = {j: machine.session(invitation, j, first) for j, machine in honest.items()}

        # P2 and P3 are the library's. Every set has an honest holder, so the simulator learns every common key.
        agreement = _InStep({j: sessions[j].agree_on_set_keys(honest[j].secret) for j in honest})
        while not agreement.results:
            agreement.send((yield agreement.name, agreement.items))
        keys = {subset: key for one in agreement.results.values() for subset, key in one.set_keys.items()}

        primes = PrimeCandidates(all_shares(invitation, keys), invitation.sizes.modulus_bits)
        good = (c for c in count() if all(is_prime(sum(x.values())) for x in primes.candidate(c)))
        c = next(islice(good, rank - 1, None))
        p, q = (without(self.tolerated, shares) for shares in primes.candidate(c))
        units = challenge(sum(p.values()), sum(q.values()), self.tolerated)
        self.planted = PlantedCandidate(
            sessions, keys, self.tolerated, self._coalition, (c, p, q), units, self._coins
        )
        yield from self._search(agreement.results)
        return (yield from self.planted.finish())

    def _search(self, shares: Mapping[int, ReplicatedShares]) -> Rounds[None]:
        """P4 and P5. Run the library's search, and replace the items of the candidate c."""
        invitation, planted = self._invitation, self.planted
        search: _InStep[Candidate] = _InStep({j: find_modulus(invitation, one) for j, one in shares.items()})
        earlier_batches, position = divmod(planted.index, invitation.batch)
        for _ in range(2 * earlier_batches):
            search.send((yield search.name, search.items))
            if search.results:
                raise GiveUp("Another candidate was taken.")

        received = yield "products", search.items_with(position, planted.product())
        if sum_at(received, position, planted.ring) != planted.n:
            raise GiveUp("The summands do not add up to n.")
        search.send(received)

        position = list(survivors(invitation, received)).index(position)
        search.send((yield "tests", search.items_with(position, planted.powers(position, 0))))
        if {found.index for found in search.results.values()} != {planted.index}:
            raise GiveUp("Another candidate was taken, or none.")


class _InStep(Generic[Result]):
    """Runs one of the library's steps for all honest participants, a round at a time.

    Attributes:
        name: That of the next round.
        items: What each participant posts in it.
        results: What each participant's step has returned; empty until then.
    """

    def __init__(self, steps: Mapping[int, Steps[Result]]) -> None:
        self._steps = steps
        self.items: dict[int, Items] = {}
        self.results: dict[int, Result] = {}
        for j, step in steps.items():
            self.name, self.items[j] = next(step)

    def send(self, received: RoundItems) -> None:
        """Give a whole round to every participant."""
        for j, step in self._steps.items():
            try:
                self.name, self.items[j] = step.send(received)
            except StopIteration as end:
                self.results[j] = end.value

    def items_with(self, position: int, replaced: Mapping[int, bytes]) -> dict[int, Items]:
        """Return `items`, with another item of each participant at one position."""
        return {j: [*one[:position], replaced[j], *one[position + 1 :]] for j, one in self.items.items()}
