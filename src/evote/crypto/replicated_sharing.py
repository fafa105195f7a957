# SPDX-License-Identifier: GPL-3.0-or-later
"""Numbers in pieces: x = x_0 + the sum of x_A, one piece for each tolerated set A, known to all who are not in A.

Replicated sharing after Maurer (2006), with pieces that their holders draw from a common key.

Spec: DKG
"""

from __future__ import annotations

import hashlib
import struct
from collections.abc import Collection, Mapping
from functools import lru_cache
from itertools import combinations, islice
from math import prod
from typing import Final

from evote.crypto.integers import gcd, inverse, mpz, primorial
from evote.crypto.primes import small_primes
from evote.crypto.transcript import frame, u32

Tolerated = tuple[int, ...]
Pieces = Mapping[Tolerated, mpz]
"""The pieces that somebody knows; secret."""
PUBLIC: Final[Tolerated] = ()
_LAST_ITEMS: Final = struct.Struct(">4I")  # candidate and index, each after its length
_SLACK: Final = 128
_SIEVED: Final = 24  # the odd primes up to 97
_AT_ONCE: Final = 4096  # candidates in one tree


class Source:
    """Uniform numbers that everybody who has a key draws alike, for one purpose; secret."""

    def __init__(self, key: bytes, what: bytes) -> None:
        self._start = frame("evote/v1/circle-draw", (key, what, u32(0), u32(0)))[: -_LAST_ITEMS.size]

    def draw(self, candidate: int, index: int, bits: int) -> mpz:
        """Return a number below 2^bits."""
        stream = hashlib.shake_256(self._start + _LAST_ITEMS.pack(4, candidate, 4, index))
        return mpz.from_bytes(stream.digest((bits + 7) // 8), "big") >> (-bits % 8)


def draw(key: bytes, what: bytes, candidate: int, index: int, bits: int) -> mpz:
    """Return a single number of a source."""
    return Source(key, what).draw(candidate, index, bits)


class Circle:
    """Who knows which piece, among participants 1 to k. If k is even, participant 1 counts twice.

    Attributes:
        sets: The largest sets that learn nothing together.
        holders: Who knows a set's piece. The first leads it.
        others: Who leads none.
    """

    def __init__(self, size: int) -> None:
        self.people = range(1, size + 1)
        self._half = self.weight(self.people) // 2
        some = (one for number in range(1, size) for one in combinations(self.people, number))
        self.sets = [one for one in some if self.weight(one) == self._half]
        self.holders = {one: [j for j in self.people if j not in one] for one in (PUBLIC, *self.sets)}
        self.others = [j for j in self.people if not self.led_by(j)]

    def weight(self, some: Collection[int]) -> int:
        """Return the weight of some participants."""
        return len(some) + (len(self.people) % 2 == 0 and 1 in some)

    def is_tolerated(self, some: Collection[int]) -> bool:
        """Tell whether some participants together learn nothing of the key."""
        return self.weight(some) <= self._half

    def led_by(self, participant: int) -> list[Tolerated]:
        """Return the sets for whose pieces a participant speaks."""
        return [one for one in self.sets if self.holders[one][0] == participant]

    def terms(self, participant: int) -> list[tuple[list[Tolerated], tuple[Tolerated, ...]]]:
        """Return all A and B such that this participant is the first who is in neither, as blocks of As by Bs."""
        blocks: dict[tuple[Tolerated, ...], list[Tolerated]] = {}
        for left, holders in self.holders.items():
            row = (one for one in self.holders if next(j for j in holders if j not in one) == participant)
            blocks.setdefault(tuple(row), []).append(left)
        return [(lefts, rights) for rights, lefts in blocks.items() if rights]


class Hand:
    """What one participant computes with the keys of the sets that they hold; secret."""

    def __init__(self, circle: Circle, me: int, keys: Mapping[Tolerated, bytes]) -> None:
        self.circle, self.me, self.keys = circle, me, keys
        self._led, self._terms = circle.led_by(me), circle.terms(me)
        self._masks: dict[bytes, list[tuple[Source, int]]] = {}
        self._next = {one: (held := circle.holders[one])[(held.index(me) + 1) % len(held)] for one in keys}

    def number(self, what: bytes, candidate: int, bits: int) -> dict[Tolerated, mpz]:
        """Return the pieces of a number that nobody knows."""
        return {one: draw(key, what, candidate, 0, bits) for one, key in self.keys.items()}

    def led(self, pieces: Pieces) -> mpz:
        """Return the sum of the pieces that this participant speaks for."""
        return sum((pieces[one] for one in self._led), mpz(0))

    def summand(
        self, x: Pieces, y: Pieces, modulus: mpz, what: bytes, candidate: int, plus: Pieces | None = None
    ) -> mpz:
        """Return this participant's part of xy + plus. All parts are uniform, but for their sum."""
        total, bits = self.led(plus) if plus else mpz(0), modulus.bit_length() + _SLACK
        for lefts, rights in self._terms:
            total += sum([x.get(one, 0) for one in lefts]) * sum([y.get(one, 0) for one in rights])
        if what not in self._masks:
            self._masks[what] = [(Source(key, what), self._next[one]) for one, key in self.keys.items()]
        for source, following in self._masks[what]:
            total += source.draw(candidate, self.me, bits) - source.draw(candidate, following, bits)
        return total % modulus


class Factors:
    """Candidates p = 3 and q = 7 modulo 8, in pieces; each is neither 0 nor 1 modulo any odd prime below 100.

    Attributes:
        public: p_0 and q_0.
    """

    def __init__(self, hand: Hand, modulus_bits: int) -> None:
        sets, half, primes = hand.circle.sets, modulus_bits // 2, small_primes()[:_SIEVED]
        self._step = mpz(8 * prod(primes))
        self._sources = [{one: Source(key, what) for one, key in hand.keys.items()} for what in (b"p", b"q")]
        self._free = half - 4 - len(sets).bit_length() - self._step.bit_length()
        self._units = {
            one: [(r, self._step // r * inverse(self._step // r, mpz(r))) for r in primes[place :: len(sets)]]
            for place, one in enumerate(sets)
        }
        odd = self._step // 8
        first = -(-(mpz(3) << (half - 2)) // odd) * odd
        self.public = [first + odd * ((rest - first) * inverse(odd, mpz(8)) % 8) for rest in (3, 7)]

    def candidate(self, number: int) -> tuple[Pieces, Pieces]:
        """Return p and q."""
        return self._factor(0, number), self._factor(1, number)

    def _factor(self, which: int, number: int) -> Pieces:
        pieces = {PUBLIC: self.public[which]}
        for one, source in self._sources[which].items():
            drawn = source.draw(number, 0, self._free + 256)
            digits, low = drawn >> self._free, mpz(0)
            high = drawn - (digits << self._free)
            for prime, unit in self._units[one]:
                digits, digit = divmod(digits, prime - 2)
                low += (digit + 2) * unit
            pieces[one] = high * self._step + low % self._step
        return pieces


def without_small_factors(numbers: Mapping[int, mpz], bound: int) -> dict[int, mpz]:
    """Keep the positive numbers that have no prime factor below a bound. Small primes go first, and leave few."""
    for primes in _stages(bound):
        left = iter(numbers.items())
        numbers = {}
        while some := dict(islice(left, _AT_ONCE)):
            rests = _remainders(primes, list(some.values()))
            numbers |= {
                at: one for (at, one), rest in zip(some.items(), rests, strict=True) if gcd(one, rest) == 1
            }
    return dict(numbers)


@lru_cache(maxsize=1)
def _stages(bound: int) -> list[mpz]:
    return [primorial(1 << 11), primorial(1 << 16), primorial(bound)]


def _remainders(dividend: mpz, divisors: list[mpz]) -> list[mpz]:
    """Divide by many numbers at once, down a tree of their products (Bernstein, 2004)."""
    if len(divisors) == 1 or dividend.bit_length() <= divisors[0].bit_length():
        return [dividend % one for one in divisors]
    pairs = [prod(divisors[at : at + 2], start=mpz(1)) for at in range(0, len(divisors), 2)]
    rests = _remainders(dividend, pairs)
    return [rests[at // 2] % one for at, one in enumerate(divisors)]
