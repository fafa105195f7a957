# SPDX-License-Identifier: GPL-3.0-or-later
"""Replicated secret sharing over the integers (Maurer, 2006), with multiplication and shared prime candidates.

A secret is x = x_0 + the sum of x_A over all maximal tolerated sets A. The term x_0 is public. The additive share x_A
is known to every participant outside A, so the members of A together lack exactly that share.

Shares are never sent. The holders of A have a common key K_A, from which each derives the same x_A (pseudorandom
secret sharing). So nobody can deal a share that is inconsistent or out of range.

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

from evote._core.crypto.big_integer_arithmetic import gcd, inverse, mpz, primorial
from evote._core.crypto.fiat_shamir_transcript import frame, u32
from evote._core.crypto.safe_prime_generation import small_primes

ToleratedSet = tuple[int, ...]
"""The indices, in ascending order, of a largest coalition that must learn nothing."""
AdditiveShares = Mapping[ToleratedSet, mpz]
"""Set A -> x_A, for the shares of one number that a participant holds; secret."""
PUBLIC: Final[ToleratedSet] = ()
"""The empty set, which everybody holds: the key of x_0 in `AdditiveShares`."""
_COUNTER_ITEMS: Final = struct.Struct(">4I")  # candidate and index, each after its length
_MASK_SLACK_BITS: Final = 128  # makes a mask uniform modulo the modulus, to within 2^-128
_SIEVED_PRIMES: Final = 24  # the odd primes up to 97
_TREE_LEAVES: Final = 4096  # numbers in one remainder tree


class PseudorandomFunction:
    """A keyed pseudorandom function (SHAKE-256) for one purpose, which the specification calls `draw`."""

    def __init__(self, key: bytes, purpose: bytes) -> None:
        # The search draws millions of numbers, so the constant part of the input is framed once.
        self._prefix = frame("evote/v1/circle-draw", (key, purpose, u32(0), u32(0)))[: -_COUNTER_ITEMS.size]

    def draw(self, candidate: int, index: int, bits: int) -> mpz:
        """Return the secret pseudorandom number below 2^bits for two counters, each below 2^32."""
        stream = hashlib.shake_256(self._prefix + _COUNTER_ITEMS.pack(4, candidate, 4, index))
        return mpz.from_bytes(stream.digest((bits + 7) // 8), "big") >> (-bits % 8)


def draw(key: bytes, purpose: bytes, candidate: int, index: int, bits: int) -> mpz:
    """Derive one secret pseudorandom number below 2^bits from a key, a purpose and two counters."""
    return PseudorandomFunction(key, purpose).draw(candidate, index, bits)


class AccessStructure:
    """The layout of replicated secret sharing: which of the participants 1 to k hold which additive share.

    It assumes an honest weighted majority.

    If k is even, participant 1 counts twice. The total weight is then always odd, so no two tolerated sets cover
    everybody, and any two shares have a common holder who can multiply them.

    Attributes:
        participants: The indices 1 to k.
        tolerated_sets: The largest coalitions that learn nothing, by size and then lexicographically.
        holders: Set -> the participants who know its share. The first is its leader, who uses it in messages.
        non_leaders: The participants who lead no set.
    """

    def __init__(self, size: int) -> None:
        self.participants = range(1, size + 1)
        self._max_weight = self.weight(self.participants) // 2
        coalitions = (subset for count in range(1, size) for subset in combinations(self.participants, count))
        self.tolerated_sets = [subset for subset in coalitions if self.weight(subset) == self._max_weight]
        self.holders = {
            subset: [j for j in self.participants if j not in subset]
            for subset in (PUBLIC, *self.tolerated_sets)
        }
        self.non_leaders = [j for j in self.participants if not self.led_by(j)]

    def weight(self, coalition: Collection[int]) -> int:
        """Count a coalition's members in key generation; participant 1 counts twice if the total number is even."""
        if len(self.participants) % 2 == 0 and 1 in coalition:
            return len(coalition) + 1
        return len(coalition)

    def is_tolerated(self, coalition: Collection[int]) -> bool:
        """Tell whether a coalition of participants is a weighted minority, too small to learn a shared secret."""
        return self.weight(coalition) <= self._max_weight

    def led_by(self, participant: int) -> list[ToleratedSet]:
        """Return the replicated shares that a participant leads, that is, holds with the lowest index of all holders.

        Each share is named by its tolerated set: the coalition that does not hold it.
        """
        return [subset for subset in self.tolerated_sets if self.holders[subset][0] == participant]

    def product_terms(self, participant: int) -> list[tuple[list[ToleratedSet], tuple[ToleratedSet, ...]]]:
        """Return the cross terms that a participant computes when two secret-shared numbers x and y are multiplied.

        A cross term x_A y_C is the product of one additive share of each.

        Each term goes to the lowest participant who holds both shares, so it is counted exactly once. Terms are
        grouped into blocks (As, Cs), each of which takes one multiplication: (sum of x_A)(sum of y_C).
        """
        blocks: dict[tuple[ToleratedSet, ...], list[ToleratedSet]] = {}
        for left, holders in self.holders.items():
            row = (
                right for right in self.holders if next(j for j in holders if j not in right) == participant
            )
            blocks.setdefault(tuple(row), []).append(left)
        return [(lefts, rights) for rights, lefts in blocks.items() if rights]


class ReplicatedShares:
    """One participant's side of replicated secret sharing: derives their shares and multiplies shared numbers.

    Attributes:
        structure: Who holds which share.
        index: This participant's index, from 1.
        set_keys: Set A -> its 32-byte key K_A, for every set that this participant holds; secret.
    """

    def __init__(
        self, structure: AccessStructure, index: int, set_keys: Mapping[ToleratedSet, bytes]
    ) -> None:
        self.structure = structure
        self.index = index
        self.set_keys = set_keys
        self._led = structure.led_by(index)
        self._terms = structure.product_terms(index)
        self._masks: dict[bytes, list[tuple[PseudorandomFunction, int]]] = {}
        self._next_holder = {
            subset: (holders := structure.holders[subset])[(holders.index(index) + 1) % len(holders)]
            for subset in set_keys
        }

    def random_shares(self, purpose: bytes, candidate: int, bits: int) -> dict[ToleratedSet, mpz]:
        """Derive secret shares, each below 2^bits, of a random number that no tolerated coalition knows."""
        return {subset: draw(key, purpose, candidate, 0, bits) for subset, key in self.set_keys.items()}

    def sum_led(self, shares: AdditiveShares) -> mpz:
        """Add up the shares of a secret number x of which this participant is the leader (lowest-numbered holder).

        Over all participants, these sums give x minus its public term x_0.
        """
        return sum((shares[subset] for subset in self._led), mpz(0))

    def product_summand(
        self,
        x: AdditiveShares,
        y: AdditiveShares,
        modulus: mpz,
        purpose: bytes,
        candidate: int,
        addend: AdditiveShares | None = None,
    ) -> mpz:
        """Return this participant's masked, publishable summand of x * y + addend, for secret-shared x and y.

        All participants' summands add up to the result modulo `modulus`, and reveal nothing else.

        Args:
            x: Secret shares of the first factor.
            y: Secret shares of the second factor.
            modulus: Public.
            purpose: With `candidate`, selects the masks. No pair may serve two different products.
            candidate: The index of the candidate modulus.
            addend: Secret shares of a number to add; its public term is ignored.
        """
        total = self.sum_led(addend) if addend else mpz(0)
        bits = modulus.bit_length() + _MASK_SLACK_BITS
        for lefts, rights in self._terms:
            total += sum([x.get(left, 0) for left in lefts]) * sum([y.get(right, 0) for right in rights])
        if purpose not in self._masks:
            self._masks[purpose] = [
                (PseudorandomFunction(key, purpose), self._next_holder[subset])
                for subset, key in self.set_keys.items()
            ]
        # A sharing of zero: the holders of each set form a ring, in which each adds their own mask and subtracts the
        # next holder's. The masks cancel in the sum, and a coalition inside A cannot remove those made with K_A.
        for prf, next_holder in self._masks[purpose]:
            total += prf.draw(candidate, self.index, bits) - prf.draw(candidate, next_holder, bits)
        return total % modulus


class PrimeCandidates:
    """Derives one participant's secret shares of candidate primes p and q for a jointly generated modulus n.

    Each is half as long as n, with p = 3 and q = 7 modulo 8.

    By construction, p and q are neither 0 nor 1 modulo any odd prime below 100. Avoiding 0 shortens the search.
    Avoiding 1 keeps small factors out of phi(n)/4, on which the decryption proof relies.

    Attributes:
        public_terms: p_0 and q_0.
    """

    def __init__(self, shares: ReplicatedShares, modulus_bits: int) -> None:
        sets = shares.structure.tolerated_sets
        prime_bits = modulus_bits // 2
        primes = small_primes()[:_SIEVED_PRIMES]
        self._step = mpz(8 * prod(primes))  # M
        self._prfs = [
            {subset: PseudorandomFunction(key, purpose) for subset, key in shares.set_keys.items()}
            for purpose in (b"p", b"q")
        ]
        # F: short enough that the sum of all shares never carries into the two top bits.
        self._free_bits = prime_bits - 4 - len(sets).bit_length() - self._step.bit_length()
        # Each small prime belongs to one set, whose share alone fixes the candidate's residue modulo that prime. Its
        # coefficient for the Chinese remainder theorem is 1 modulo the prime, and 0 modulo 8 and the other primes.
        self._crt_basis = {
            subset: [
                (prime, self._step // prime * inverse(self._step // prime, mpz(prime)))
                for prime in primes[position :: len(sets)]
            ]
            for position, subset in enumerate(sets)
        }
        # The public terms set the two top bits and the residue modulo 8, and are 0 modulo the small primes.
        odd = self._step // 8
        first = -(-(mpz(3) << (prime_bits - 2)) // odd) * odd
        self.public_terms = [
            first + odd * ((residue - first) * inverse(odd, mpz(8)) % 8) for residue in (3, 7)
        ]

    def candidate(self, index: int) -> tuple[AdditiveShares, AdditiveShares]:
        """Return this participant's secret shares of the factors p and q of the candidate modulus with this index."""
        return self._factor_shares(0, index), self._factor_shares(1, index)

    def _factor_shares(self, factor: int, index: int) -> AdditiveShares:
        """Return this participant's secret shares of one candidate prime: p for `factor` 0, q for `factor` 1.

        Each share is a random multiple of M plus its set's residues.
        """
        shares = {PUBLIC: self.public_terms[factor]}
        for subset, prf in self._prfs[factor].items():
            drawn = prf.draw(index, 0, self._free_bits + 256)
            digits = drawn >> self._free_bits
            low = mpz(0)
            high = drawn - (digits << self._free_bits)
            for prime, coefficient in self._crt_basis[subset]:
                digits, digit = divmod(digits, prime - 2)
                low += (digit + 2) * coefficient  # a residue from 2 to prime - 1
            shares[subset] = high * self._step + low % self._step
        return shares


def without_small_factors(numbers: Mapping[int, mpz], bound: int) -> dict[int, mpz]:
    """Filter public positive numbers by batch trial division: keep those with no prime factor below `bound`."""
    for primes in _staged_primorials(bound):
        remaining = iter(numbers.items())
        numbers = {}
        while chunk := dict(islice(remaining, _TREE_LEAVES)):
            pairs = zip(chunk.items(), _remainders(primes, list(chunk.values())), strict=True)
            numbers |= {index: number for (index, number), remainder in pairs if gcd(number, remainder) == 1}
    return dict(numbers)


@lru_cache(maxsize=1)
def _staged_primorials(bound: int) -> list[mpz]:
    """Return the products of all primes up to 2^11, 2^16 and `bound`, for trial division in three stages.

    The cheap early stages leave few numbers for the last.
    """
    return [primorial(1 << 11), primorial(1 << 16), primorial(bound)]


def _remainders(dividend: mpz, divisors: list[mpz]) -> list[mpz]:
    """Reduce one number modulo many divisors with a remainder tree (Bernstein, 2004)."""
    if len(divisors) == 1 or dividend.bit_length() <= divisors[0].bit_length():
        return [dividend % divisor for divisor in divisors]
    pairs = [prod(divisors[i : i + 2], start=mpz(1)) for i in range(0, len(divisors), 2)]
    remainders = _remainders(dividend, pairs)
    return [remainders[i // 2] % divisor for i, divisor in enumerate(divisors)]
