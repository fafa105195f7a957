# SPDX-License-Identifier: GPL-3.0-or-later
"""Jointly generating n = pq with p and q secret-shared (after Boneh and Franklin, 1997), and inverting n modulo phi(n).

Single letters are those of the specification. No tolerated set learns p, q, phi(n) or the inverse D of an accepted key.

Spec: DKG-P4 to DKG-P8
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from evote._core.crypto.big_integer_arithmetic import inverse, is_unit, mpz, power, product, secret_power
from evote._core.crypto.fiat_shamir_transcript import challenge
from evote._core.crypto.paillier_public_key import PublicKey
from evote._core.crypto.replicated_sharing import (
    PUBLIC,
    AdditiveShares,
    PrimeCandidates,
    ReplicatedShares,
    without_small_factors,
)
from evote._core.proofs.modulus_certificate import square_challenges
from evote.errors import ProtocolError
from evote.keys.dkg.broadcast_rounds import (
    ItemBound,
    Steps,
    broadcast,
    encode_numbers,
    item_to_number,
    sum_at,
)
from evote.keys.dkg.messages import Items, RoundItems, max_candidates, round_limit_error
from evote.keys.dkg.session_parameters import Invitation

MU_EXTRA_BITS: Final = 256  # bits by which mu exceeds n: the length of the challenge t
_U_EXTRA_BITS: Final = 128  # drawn beyond |n|, so that a share of u is close to uniform modulo n
_PSI_OFFSET_BITS: Final = 160  # psi_0 = 2^160 n keeps D above the constants that are subtracted from it
_TRIAL_BOUNDS: Final = {512: 1 << 20, 2048: 1 << 21, 3072: 1 << 24, 4096: 1 << 25}  # T, by the length of n


@dataclass(frozen=True)
class Candidate:
    """A candidate Paillier modulus in distributed key generation, with one participant's shares of its two factors.

    Attributes:
        index: Its number c in the search, from 0.
        key: The public product n.
        p: Secret shares of the first factor.
        q: Secret shares of the second factor.
    """

    index: int
    key: PublicKey
    p: AdditiveShares = field(repr=False)
    q: AdditiveShares = field(repr=False)

    @property
    def mu(self) -> mpz:
        """The working modulus 2^(bits of n + 256) for the joint computation of the private exponent D.

        It is large enough that neither D nor the difference in the check n = pq wraps around.
        """
        return mpz(1) << (self.key.parameters.modulus_bits + MU_EXTRA_BITS)


def find_modulus(invitation: Invitation, shares: ReplicatedShares) -> Steps[Candidate]:
    """Jointly search for a Paillier modulus: multiply secret-shared prime candidates until a product is a biprime.

    Candidates are multiplied and tested in batches, each of which takes two rounds.

    The result is not trusted until `certify_and_invert` has checked it. A wrong product can reveal a candidate's
    factors, but no accepted key comes of that candidate: see step B in `proofs/circle-secrecy.md`.

    Raises:
        ProtocolError: A message is malformed (DKG-1), or the search has reached its limit (DKG-8).

    Spec: DKG-P4, DKG-P5, DKG-8
    """
    sizes = invitation.sizes
    batch = invitation.batch
    primes = PrimeCandidates(shares, sizes.modulus_bits)
    ring = mpz(1) << sizes.modulus_bits
    for start in range(0, max_candidates(invitation), batch):
        # DKG-P4. pq < 2^|n|, so the summands add up to the integer itself. Candidates are independent, so the products
        # that are discarded say nothing about the one that is kept.
        indices = range(start, start + batch)
        summands = (shares.product_summand(*primes.candidate(c), ring, b"n", c) for c in indices)
        received = yield from broadcast(
            "products", encode_numbers(summands, ring), lambda _: [sizes.number_bytes] * batch
        )
        products = {c: sum_at(received, c - start, ring) for c in indices}
        # Honest products are 3 * 7 = 5 modulo 8 and of full length; the test's exponents need the former.
        products = {c: n for c, n in products.items() if n % 8 == 5 and n.bit_length() == sizes.modulus_bits}
        sieved = without_small_factors(products, _TRIAL_BOUNDS[sizes.modulus_bits])
        survivors = [Candidate(c, PublicKey(sizes, n), *primes.candidate(c)) for c, n in sieved.items()]
        # DKG-P5. The biprimality test is the first round of the modulus certificate (MOD-8).
        roots = _JointSquareRoots(
            shares, [(found, square_challenges(found.key, 1)[0]) for found in survivors]
        )
        received = yield from broadcast("tests", roots.own_powers(), roots.bounds)
        for position, candidate in enumerate(survivors):
            if roots.combine(received, position):
                return candidate
    # DKG-8. The search has reached its limit.
    raise round_limit_error()


@dataclass(frozen=True)
class _JointSquareRoots:
    """Jointly computes square roots modulo a candidate modulus n, to test that it is a product of two primes.

    For a challenge y it computes y^((phi + 4)/8) modulo n, which is then a square root of y or -y.

    The exponent is (n + 5 - p_0 - q_0)/8 minus the sum of all (p_A + q_A)/8. The leaders raise y to their secret
    terms. A non-leader, who has no other work, raises it to the public one.

    Attributes:
        shares: This participant's secret state.
        challenges: Pairs of a candidate and a public y whose Jacobi symbol is 1.
    """

    shares: ReplicatedShares
    challenges: Sequence[tuple[Candidate, mpz]]

    def _public_power_sender(self, position: int) -> int:
        """Return the participant who raises this challenge to the public part of a joint square root's exponent.

        It is a non-leader, who has no secret part to compute.
        """
        non_leaders = self.shares.structure.non_leaders
        return non_leaders[position % len(non_leaders)]

    def own_powers(self) -> Items:
        """Return this participant's part of the joint square root of each challenge; empty where they have none."""
        shares = self.shares
        items = []
        for position, (candidate, y) in enumerate(self.challenges):
            n = candidate.key.n
            p, q = candidate.p, candidate.q
            if shares.index not in shares.structure.non_leaders:
                # Every p_A and q_A is a multiple of 8, so the division is exact.
                items += encode_numbers([secret_power(y, (shares.sum_led(p) + shares.sum_led(q)) // 8, n)], n)
            elif shares.index == self._public_power_sender(position):
                items += encode_numbers([power(y, (n + 5 - p[PUBLIC] - q[PUBLIC]) // 8, n)], n)
            else:
                items.append(b"")
        return items

    def bounds(self, sender: int) -> list[ItemBound]:
        """Return the required form of each contribution that a participant sends to the joint square roots.

        Each is a number below the candidate modulus n, or an empty item.
        """
        is_leader = sender not in self.shares.structure.non_leaders
        return [
            candidate.key.n if is_leader or sender == self._public_power_sender(position) else 0
            for position, (candidate, _) in enumerate(self.challenges)
        ]

    def combine(self, received: RoundItems, position: int) -> mpz | None:
        """Combine the participants' powers of a challenge y into a square root of y or -y mod n; None on failure."""
        candidate, y = self.challenges[position]
        non_leaders = self.shares.structure.non_leaders
        n = candidate.key.n
        powers = (
            item_to_number(items[position]) for j, items in enumerate(received, 1) if j not in non_leaders
        )
        divisor = product(powers, n)
        if not is_unit(divisor, n):
            return None
        dividend = item_to_number(received[self._public_power_sender(position) - 1][position])
        root = dividend * inverse(divisor, n) % n
        # Squaring verifies the result, so the powers themselves need no proofs.
        if root * root % n not in (y, n - y):
            return None
        return root


def certify_and_invert(
    shares: ReplicatedShares, modulus: Candidate, attempt: bytes, delta: int, w: AdditiveShares
) -> Steps[tuple[list[mpz], mpz]]:
    """Jointly certify that the modulus n is the product of the two shared primes, and share its private exponent.

    This takes three rounds. The private exponent is D = 1/n mod phi(n).

    Args:
        shares: This participant's secret state.
        modulus: The candidate that `find_modulus` returned.
        attempt: The attempt's fingerprint, 32 bytes.
        delta: The factorial of the largest group's size.
        w: Secret shares of the sum of the sharing polynomials' constants, which masks D.

    Returns:
        The 128 square roots of the modulus certificate, and the offset e = D - w; both are public.

    Raises:
        ProtocolError: A message is malformed (DKG-1), a root is wrong (DKG-3), n is not pq (DKG-4), or theta is not a
            unit (DKG-5). The modulus must then be discarded, because a false share can have revealed q.

    Spec: DKG-P6 to DKG-P8, DKG-3, DKG-4
    """
    key = modulus.key
    c = modulus.index
    mu = modulus.mu
    n = key.n
    bits = key.parameters.modulus_bits
    p, q = modulus.p, modulus.q

    # DKG-P6. All the certificate's square roots, and m = aq + r. The masks a and r are uniform modulo mu.
    a = shares.random_shares(b"a", c, bits + MU_EXTRA_BITS)
    r = shares.random_shares(b"r", c, bits + MU_EXTRA_BITS)
    joint = _JointSquareRoots(shares, [(modulus, y) for y in square_challenges(key)])
    items = joint.own_powers() + encode_numbers([shares.product_summand(a, q, mu, b"aq", c, r)], mu)
    received = yield from broadcast("roots", items, lambda sender: [*joint.bounds(sender), mu])
    # DKG-3. Every root is right.
    roots = []
    for position in range(len(joint.challenges)):
        root = joint.combine(received, position)
        if not root:
            raise ProtocolError("A square root is wrong.", check="DKG-3")
        roots.append(root)
    m = sum_at(received, -1, mu)
    # The challenge depends on n and m, so a cheater must fix the errors in both before learning it.
    t = challenge("evote/v1/circle-check", (attempt, key.n_bytes, *encode_numbers([m], mu)))

    # DKG-P7. Open b = tp + a, in which a hides p; and theta = u phi modulo n, in which the uniform u hides phi.
    phi = {subset: -p[subset] - q[subset] for subset in p} | {PUBLIC: n + 1 - p[PUBLIC] - q[PUBLIC]}
    u = {subset: share % n for subset, share in shares.random_shares(b"u", c, bits + _U_EXTRA_BITS).items()}
    rho = {subset: (t * p[subset] + a[subset]) % mu for subset in shares.set_keys}
    summand = shares.product_summand(u, phi, n, b"theta", c)
    rho_sum, theta = yield from _open_shares("first pieces", shares, rho, mu, summand, n)
    b = (rho_sum + t * p[PUBLIC]) % mu
    # DKG-5. Theta has an inverse.
    if not is_unit(theta, n):
        raise ProtocolError("The key cannot be inverted.", check="DKG-5")

    # DKG-P8. psi = -u/(theta Delta) modulo n makes Delta psi phi + 1 a multiple of n. The quotient D then satisfies
    # D n = 1 modulo phi. As mu is a power of two and exceeds D, the division by n is a multiplication modulo mu.
    scale = -inverse(theta * delta, n)
    n_inverse = inverse(n, mu)
    psi = {subset: scale * share % n for subset, share in u.items()} | {PUBLIC: n << _PSI_OFFSET_BITS}
    chi = {subset: share * delta * n_inverse % mu for subset, share in psi.items()}
    # Only D - w is opened. A cheater who posts a wrong summand of this or of theta may still get the key accepted, but
    # learns no secret by it: see step E in proofs/circle-secrecy.md.
    summand = shares.product_summand(chi, phi, mu, b"D", c, {subset: -share for subset, share in w.items()})
    # Open bq + r, in which r hides q. It equals t pq + (aq + r), which is tn + m exactly if n and m were honest.
    zeta = {subset: (b * q[subset] + r[subset]) % mu for subset in shares.set_keys}
    zeta_sum, masked = yield from _open_shares("second pieces", shares, zeta, mu, summand, mu)
    # DKG-4. The modulus is pq.
    verify_product((b * q[PUBLIC] + zeta_sum - t * n - m) % mu)
    return roots, (masked + n_inverse) % mu


def verify_product(difference: mpz) -> None:
    """Raise `ProtocolError` unless the jointly generated modulus n is the product of the shared factors p and q.

    The argument is the masked difference (bq + r) - (tn + m) modulo mu, which must be zero.

    Without this check, the last sender in DKG-P4 could substitute a modulus whose factors they know, and pass all the
    other checks. If n is not pq, at most one of the 2^256 challenges t makes the difference zero.

    Spec: DKG-4
    """
    if difference != 0:
        raise ProtocolError("The modulus is not the product of the participants' factors.", check="DKG-4")


def _open_shares(
    name: str, shares: ReplicatedShares, masked: AdditiveShares, mu: mpz, summand: mpz, summand_modulus: mpz
) -> Steps[tuple[mpz, mpz]]:
    """Jointly reveal a masked secret-shared number, verifiably, and a product in the same round; return both.

    Each leader broadcasts their sets' shares, and every other holder compares them with their own. Each set has an
    honest holder, who aborts on a false share (DKG-4). The product's summands cannot be checked in this way.
    """
    led_by = shares.structure.led_by
    items = encode_numbers((masked[subset] for subset in led_by(shares.index)), mu)
    items += encode_numbers([summand], summand_modulus)
    received = yield from broadcast(
        name, items, lambda sender: [mu] * len(led_by(sender)) + [summand_modulus]
    )
    opened = {
        subset: item_to_number(item)
        for sender, sent in enumerate(received, 1)
        for subset, item in zip(led_by(sender), sent, strict=False)
    }
    # DKG-4. Each share that this participant holds was opened truthfully.
    if any(opened[subset] != share for subset, share in masked.items()):
        raise ProtocolError("A piece differs from this machine's.", check="DKG-4")
    return sum(opened.values(), mpz(0)), sum_at(received, -1, summand_modulus)
