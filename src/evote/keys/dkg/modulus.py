# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding n = pq while p and q stay in pieces (after Boneh and Franklin, 1997), and inverting n modulo phi(n).

Spec: DKG-P4 to DKG-P8
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Final

from evote.crypto.ciphertext_group import PublicKey
from evote.crypto.integers import inverse, is_unit, mpz, power, product, secret_power
from evote.crypto.replicated_sharing import PUBLIC, Circle, Factors, Hand, Pieces, without_small_factors
from evote.crypto.transcript import challenge
from evote.errors import ProtocolError
from evote.keys.dkg.invitation import Invitation
from evote.keys.dkg.messages import Items, Posts
from evote.keys.dkg.rounds import Bound, Steps, number, post, total, written
from evote.proofs.modulus import square_challenges

_ROOM: Final = 256  # bits by which mu exceeds n
_MULTIPLE: Final = 160  # bits of the multiple of n that keeps D above its summands
_SIEVE: Final = {512: 1 << 20, 2048: 1 << 21, 3072: 1 << 24, 4096: 1 << 25}  # as deep as saves time
_PATIENCE: Final = 6  # times the expected number of candidates


@dataclass(frozen=True)
class Candidate:
    """A public product, and its factors in pieces."""

    number: int
    key: PublicKey
    p: Pieces = field(repr=False)
    q: Pieces = field(repr=False)

    @property
    def ring(self) -> mpz:
        """The modulus mu, in which no product that matters wraps around."""
        return mpz(1) << (self.key.parameters.modulus_bits + _ROOM)


def search(invitation: Invitation, hand: Hand) -> Steps[Candidate]:
    """Multiply batches of candidates until one has a square root of y or -y, as a product of two primes does.

    Spec: DKG-P4, DKG-P5, DKG-8
    """
    sizes, batch = invitation.sizes, invitation.batch
    factors, ring = Factors(hand, sizes.modulus_bits), mpz(1) << sizes.modulus_bits
    for start in range(0, _PATIENCE * invitation.expected, batch):
        summands = (hand.summand(*factors.candidate(c), ring, b"n", c) for c in range(start, start + batch))
        posts = yield from post("products", written(summands, ring), lambda _: [sizes.number_bytes] * batch)
        products = {start + place: total(posts, place, ring) for place in range(batch)}
        products = {c: n for c, n in products.items() if n % 8 == 5 and n.bit_length() == sizes.modulus_bits}
        rough = without_small_factors(products, _SIEVE[sizes.modulus_bits])
        left = [Candidate(c, PublicKey(sizes, n), *factors.candidate(c)) for c, n in rough.items()]
        tests = _Tests(hand, [(one, square_challenges(one.key, 1)[0]) for one in left])
        posts = yield from post("tests", tests.powers(), tests.bounds)
        for place, one in enumerate(left):
            if tests.root(posts, place):
                return one
    raise ProtocolError("No key was found in six times the usual search.", check="DKG-8")


@dataclass(frozen=True)
class _Tests:
    """Computing y^((phi + 4)/8) for some y: the leaders' powers divide that of the public part."""

    hand: Hand
    tests: Sequence[tuple[Candidate, mpz]]

    def _other(self, place: int) -> int:
        others = self.hand.circle.others
        return others[place % len(others)]

    def powers(self) -> Items:
        hand, found = self.hand, []
        for place, (one, y) in enumerate(self.tests):
            n = one.key.n
            if hand.me not in hand.circle.others:
                found += written([secret_power(y, (hand.led(one.p) + hand.led(one.q)) // 8, n)], n)
            elif hand.me == self._other(place):
                found += written([power(y, (n + 5 - one.p[PUBLIC] - one.q[PUBLIC]) // 8, n)], n)
            else:
                found.append(b"")
        return found

    def bounds(self, sender: int) -> list[Bound]:
        leads = sender not in self.hand.circle.others
        return [
            one.key.n if leads or sender == self._other(place) else 0
            for place, (one, _) in enumerate(self.tests)
        ]

    def root(self, posts: Posts, place: int) -> mpz | None:
        """Return the root of y or -y that the powers give, if they give one."""
        (one, y), others = self.tests[place], self.hand.circle.others
        n = one.key.n
        below = product((number(items[place]) for j, items in enumerate(posts, 1) if j not in others), n)
        if not is_unit(below, n):
            return None
        root = number(posts[self._other(place) - 1][place]) * inverse(below, n) % n
        return root if root * root % n in (y, n - y) else None


def certify_and_invert(
    hand: Hand, found: Candidate, attempt: bytes, clearing: int, hidden: Pieces
) -> Steps[tuple[list[mpz], mpz]]:
    """Check that n is the product of the pieces; return its square roots, and D = 1/n mod phi(n) less `hidden`.

    Spec: DKG-P6 to DKG-P8, DKG-3, DKG-4
    """
    key, c, ring = found.key, found.number, found.ring
    n, bits, p, q = key.n, key.parameters.modulus_bits, found.p, found.q
    # P6. The other square roots, and m = aq + r, which fixes the challenge t.
    a, r = hand.number(b"a", c, bits + _ROOM), hand.number(b"r", c, bits + _ROOM)
    tests = _Tests(hand, [(found, y) for y in square_challenges(key)])
    own = tests.powers() + written([hand.summand(a, q, ring, b"aq", c, r)], ring)
    posts = yield from post("roots", own, lambda sender: [*tests.bounds(sender), ring])
    roots = [root for place in range(len(tests.tests)) if (root := tests.root(posts, place))]
    if len(roots) < len(tests.tests):
        raise ProtocolError("A square root is wrong.", check="DKG-3")
    m = total(posts, -1, ring)
    t = challenge("evote/v1/circle-check", (attempt, key.n_bytes, *written([m], ring)))
    # P7. b = tp + a, and theta = u phi modulo n.
    phi = {one: -p[one] - q[one] for one in p} | {PUBLIC: n + 1 - p[PUBLIC] - q[PUBLIC]}
    u = {one: piece % n for one, piece in hand.number(b"u", c, bits + 128).items()}
    rho = {one: (t * p[one] + a[one]) % ring for one in hand.keys}
    b, theta = yield from _disclose("first pieces", hand, rho, ring, hand.summand(u, phi, n, b"theta", c), n)
    b = (b + t * p[PUBLIC]) % ring
    if not is_unit(theta, n):
        raise ProtocolError("The key cannot be inverted.", check="DKG-5")
    # P8. bq + r, which must be tn + m; and D = (Delta psi phi + 1)/n, where Delta psi phi = -1 modulo n.
    scale, over_n = -inverse(theta * clearing, n), inverse(n, ring)
    psi = {one: scale * piece % n for one, piece in u.items()} | {PUBLIC: n << _MULTIPLE}
    factor = {one: piece * clearing * over_n % ring for one, piece in psi.items()}
    summand = hand.summand(factor, phi, ring, b"D", c, {one: -piece for one, piece in hidden.items()})
    zeta = {one: (b * q[one] + r[one]) % ring for one in hand.keys}
    opened, rest = yield from _disclose("second pieces", hand, zeta, ring, summand, ring)
    verify_product((b * q[PUBLIC] + opened - t * n - m) % ring)
    return roots, (rest + over_n) % ring


def verify_product(difference: mpz) -> None:
    """Refuse a modulus that is not pq. Otherwise, whoever posts last could put in one whose factors they know.

    Spec: DKG-4
    """
    if difference:
        raise ProtocolError("The modulus is not the product of the circle's factors.", check="DKG-4")


def _disclose(
    name: str, hand: Hand, pieces: Pieces, ring: mpz, summand: mpz, modulus: mpz
) -> Steps[tuple[mpz, mpz]]:
    """Post the pieces that one leads, and a summand; compare every piece that one holds, and return both sums."""
    circle = hand.circle
    own = written((pieces[one] for one in circle.led_by(hand.me)), ring) + written([summand], modulus)
    posts = yield from post(name, own, lambda sender: [*[ring] * len(circle.led_by(sender)), modulus])
    posted = _by_set(circle, posts)
    if any(posted[one] != piece for one, piece in pieces.items()):
        raise ProtocolError("A piece differs from this machine's.", check="DKG-4")
    return sum(posted.values(), mpz(0)), total(posts, -1, modulus)


def _by_set(circle: Circle, posts: Posts) -> Pieces:
    return {
        one: number(item)
        for sender, items in enumerate(posts, 1)
        for one, item in zip(circle.led_by(sender), items, strict=False)
    }
