# SPDX-License-Identifier: GPL-3.0-or-later
"""Deviations from a circle's protocol. The cheater uses only the public rounds and their own secret."""

from __future__ import annotations

from dataclasses import dataclass
from math import prod

from evote._core.crypto.big_integer_arithmetic import inverse, mpz, power
from evote._core.crypto.fiat_shamir_transcript import hash_to_unit
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.params import MOD_ROOTS
from evote._core.proofs.modulus_certificate import root_challenges, square_challenges
from evote.keys.dkg.broadcast_rounds import item_to_number, numbers_at, sum_at
from evote.keys.dkg.joint_modulus_generation import Candidate, _JointSquareRoots
from evote.keys.dkg.protocol import delta_of, subshare_context
from evote.keys.dkg.session_parameters import Invitation
from proofs.secrecy.circle import Machine, survivors
from proofs.secrecy.circle_check import Transcript
from proofs.secrecy.circle_rounds import all_shares
from proofs.secrecy.polynomials import interpolate

MOVED = 12345


def plus(item: bytes, amount: int, modulus: int) -> bytes:
    return int((item_to_number(item) + amount) % modulus).to_bytes(len(item))


def times(item: bytes, factor: int, modulus: int) -> bytes:
    return int(item_to_number(item) * factor % modulus).to_bytes(len(item))


@dataclass
class Cheater:
    """A `Deviation`, which `kind` chooses."""

    kind: str
    key: PublicKey | None = None
    has_spoiled: bool = False

    def __call__(self, invitation: Invitation, index: int, machine: Machine, transcript: Transcript) -> None:
        self.invitation, self.index, self.transcript = invitation, index, transcript
        self.session = machine.session(invitation, index, transcript[0][1])
        name, received = transcript[-1]
        mine, members = received[index - 1], invitation.policy.members
        n, mu = self.key.n if self.key else 0, mpz(1) << invitation.sizes.modulus_bits + 256
        match self.kind, name:
            case _, "tests":
                self.follow_search(mine)
            case "false products", "products":
                mine[:] = [plus(item, 8, mu >> 256) for item in mine]
            case "negated roots", "roots":
                mine[:-1] = [item and times(item, -1, n) for item in mine[:-1]]
            case ("wrong root", "roots") | ("false rho", "first pieces") | ("false zeta", "second pieces"):
                mine[0] = plus(mine[0], 1, mu)
            case ("false m", "roots") | ("false theta", "first pieces") | ("false offset", "second pieces"):
                mine[-1] = plus(mine[-1], 1, mu)
            case "wrong subshare", "deal":
                self.add_to_subshare(mine, -1, 1)
            case "other key", "accept":
                mine[-1] = plus(mine[-1], 1, mu)
            case "moved offset", "second pieces":
                mine[-1] = plus(mine[-1], -MOVED, mu)
            case "moved offset", "deal":
                v = verification_base(self.key, delta_of(invitation))
                for at, base in [(0, v), *enumerate(root_challenges(self.key), -MOD_ROOTS - len(members))]:
                    mine[at] = times(mine[at], power(base, mpz(MOVED), n), n)
                for at, (g, _) in enumerate(members, -len(members)):
                    self.add_to_subshare(mine, at, MOVED * (g == 1))
            case "repaired theta", "first pieces":  # tau = 2, so the circle shares twice the private key
                mine[-1] = plus(mine[-1], -sum(numbers_at(received, -1)) * inverse(mpz(2), n), n)
            case "repaired theta", "second pieces":
                mine[-1] = plus(mine[-1], inverse(n, mu), mu)
            case "repaired theta", "deal":
                self.repair_key(mine, offset=(sum_at(transcript[-2][1], -1, mu) + inverse(n, mu)) % mu)

    def follow_search(self, mine: list[bytes]) -> None:
        """Note the modulus that this round takes, or spoil it."""
        (_, products), (_, received) = self.transcript[-2:]
        keys = [PublicKey(self.invitation.sizes, n) for n in survivors(self.invitation, products).values()]
        values = [(Candidate(0, key, {}, {}), square_challenges(key, 1)[0]) for key in keys]
        joint = _JointSquareRoots(all_shares(self.invitation, {}), values)
        for at in (at for at in range(len(keys)) if joint.combine(received, at)):
            if self.kind != "spoiled modulus" or self.has_spoiled:
                self.key = keys[at]
                return
            mine[at], self.has_spoiled = bytes(len(mine[at])), True

    def add_to_subshare(self, mine: list[bytes], at: int, amount: int) -> None:
        session, (_, member) = self.session, self.invitation.policy.members[at]
        box_key = session._trustee_keys(member.id).encryption
        context = subshare_context(session.attempt, member.id, self.index)
        subshare = session.own_key.decrypt(box_key, mine[at], *context)
        mine[at] = session.own_key.encrypt(box_key, plus(subshare, amount, 256 ** len(subshare)), *context)

    def repair_key(self, mine: list[bytes], offset: mpz) -> None:
        """Under 3 of 3, find the true roots from those for tau = 2, and make `keys.json` pass its checks."""
        n, received, delta = self.key.n, self.transcript[-1][1], 6

        def root(x: mpz, base: mpz, at: int, k: int) -> mpz:
            """Return Y from x = Y^n, and the posted powers of `base`, which give Y^k."""
            raised, i = prod(numbers_at(received, at)) * power(base, offset, n), inverse(mpz(k), n)
            return power(raised, i, n) * power(x, (1 - i * k) // n, n) % n

        hashed = hash_to_unit(n, len(self.key.n_bytes), b"v", 0)
        found = root(hashed, verification_base(self.key, delta), 0, 4 * delta)
        for degree, u in enumerate(interpolate({0: 1} | dict.fromkeys({1, 2, 3} - {self.index}, 0))):
            mine[degree] = times(mine[degree], power(found, mpz(int(-2 * delta * u)), n), n)
        for at, gamma in enumerate(root_challenges(self.key), 3):
            mine[at] = times(mine[at], inverse(root(gamma, gamma, at, 2), n), n)
