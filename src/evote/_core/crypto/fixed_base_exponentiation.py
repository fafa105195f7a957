# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixed-base exponentiation of the encryption base H: with a table for many ballots, or a chain of squares for one.

Both do the same work whatever the exponent is: as many multiplications as it has digits, the digit 0 included. Which
table entry is read depends on the digit, which leaves a cache side channel; see security.md.

Spec: SEL
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from itertools import count
from typing import Final
from weakref import WeakValueDictionary

from evote._core.crypto.big_integer_arithmetic import fma, inverse, mpz, power
from evote._core.crypto.modular_multiplication import BaseNDigits, SquareResidues
from evote._core.crypto.paillier_public_key import PublicKey

PowerOfBase = Callable[[mpz], mpz]
"""Maps an exponent, an integer at least 0, to H^exponent modulo n^2."""

_ROWS: Final = 10  # bits of a table's digit
_BLOCKS: Final = 8  # twice as many would double the table, and save a twentieth of the work
_CHAIN_DIGIT_BITS: Final = 5  # bits of a chain's digit
_BATCH_EXTRA_BITS: Final = 152  # bits that a batch's random factor and size add to a response
_PLAIN_POWERS: Final = 10  # building a table costs a little less than this many plain powers
_tables: WeakValueDictionary[PublicKey, FixedBase] = WeakValueDictionary()  # built by `base_table`


class FixedBase:
    """Computes powers of a fixed base modulo n^2 from a precomputed table, by the comb method (Lim and Lee 1994).

    The exponent's bits are written in 10 rows. Each column is a digit, which takes one multiplication. The columns
    form 8 blocks, which have a part of the table each and share their squarings.

    Entries are (y0, y1/y0) of y = y0 + y1 n: the ratios are added up, and multiplied once. Every entry has one
    factor `base` too many, so that the digit 0 is multiplied by a number as long as any other.

    Args:
        base: A unit in (0, n^2).
        bits: The longest exponent that the table serves; longer ones fall back to plain exponentiation.
    """

    def __init__(self, base: mpz, n: mpz, bits: int) -> None:
        self._base = base
        self._n = n
        self._residues = SquareResidues(n)
        self._width = -(-bits // (_ROWS * _BLOCKS))  # of a block, in columns
        steps = [base]  # the k-th is base^(2^(k width))
        for _ in range(_ROWS * _BLOCKS - 1):
            steps.append(power(steps[-1], mpz(1) << self._width, n * n))
        self._table = [self._subset_products(steps[block::_BLOCKS]) for block in reversed(range(_BLOCKS))]
        self._correction = power(base, -_BLOCKS * ((mpz(1) << self._width) - 1), n * n)

    @property
    def bits(self) -> int:
        """The bit length of the longest exponent that the precomputed table of powers serves."""
        return _ROWS * _BLOCKS * self._width

    @property
    def entries(self) -> int:
        """The size of the precomputed table of powers, counted in pairs of numbers modulo n."""
        return _BLOCKS << _ROWS

    def _subset_products(self, factors: list[mpz]) -> list[BaseNDigits]:
        """Return a block's entries: for each digit, the base times the factors that the digit's bits select."""
        n = self._n
        products = [self._with_inverse(self._base)]
        for y0, y_ratio, y_inverse in map(self._with_inverse, factors):
            for x0, x_ratio, x_inverse in products.copy():
                carry, low = divmod(x0 * y0, n)
                low_inverse = x_inverse * y_inverse % n
                products.append((low, fma(carry, low_inverse, x_ratio + y_ratio) % n, low_inverse))
        return [(low, ratio) for low, ratio, _ in products]

    def _with_inverse(self, value: mpz) -> tuple[mpz, mpz, mpz]:
        """Return (y0, y1/y0, 1/y0) of y = y0 + y1 n. The last spares each product an inversion."""
        low, high = self._residues.split(value)
        low_inverse = inverse(low, self._n)
        return low, high * low_inverse % self._n, low_inverse

    def __call__(self, exponent: mpz) -> mpz:
        """Raise the fixed base to a non-negative exponent modulo n^2, using the precomputed table."""
        n = self._n
        width = self._width
        if exponent >> self.bits:
            return power(self._base, exponent, n * n)
        bits = (exponent | mpz(1) << self.bits).digits(2)[1:]  # the highest first, with leading zeros
        digits = [int(bits[column :: _BLOCKS * width], 2) for column in range(_BLOCKS * width)]
        x0, x1 = self._residues.one
        ratios = mpz(0)
        for column in range(width):
            x0, x1 = self._residues.square((x0, x1))
            ratios <<= 1
            for block, digit in zip(self._table, digits[column::width], strict=True):
                y0, ratio = block[digit]
                carry, x0 = divmod(x0 * y0, n)
                x1 = fma(x1, y0, carry) % n
                ratios += ratio
        return (x0 + fma(x0, ratios % n, x1) % n * n) * self._correction % (n * n)


class SquareChain:
    """Computes powers of a fixed base modulo n^2 with little precomputation, to encrypt one ballot on one device.

    Only the repeated squares base^(2^(5k)) are stored.

    Every digit of an exponent sends its square into one of 32 buckets (Yao 1976). The chain costs about as
    much as one power and is used by all powers of a ballot; it takes a few hundred kilobytes.

    Args:
        base: A unit in (0, n^2).
        bits: The longest exponent that it serves; longer ones fall back to plain exponentiation.
    """

    def __init__(self, base: mpz, n: mpz, bits: int) -> None:
        self._base = base
        self._n = n
        self._residues = SquareResidues(n)
        high, low = divmod(base, n)
        self._chain: list[BaseNDigits] = [(low, high)]
        for _ in range(-(-bits // _CHAIN_DIGIT_BITS) - 1):
            square = self._chain[-1]
            for _ in range(_CHAIN_DIGIT_BITS):
                square = self._residues.square(square)
            self._chain.append(square)

    def __call__(self, exponent: mpz) -> mpz:
        """Raise the fixed base to a non-negative exponent modulo n^2, using the precomputed squares."""
        if exponent.bit_length() > _CHAIN_DIGIT_BITS * len(self._chain):
            return power(self._base, exponent, self._n * self._n)
        residues = self._residues
        mask = (1 << _CHAIN_DIGIT_BITS) - 1
        buckets = [residues.one] * (mask + 1)
        remaining = int(exponent)
        for square in self._chain:
            digit = remaining & mask
            buckets[digit] = residues.multiply(buckets[digit], square)
            remaining >>= _CHAIN_DIGIT_BITS
        return residues.to_integer(residues.combine_buckets(buckets))


def plain_power(key: PublicKey) -> PowerOfBase:
    """Return a function that raises a public key's base H to a power modulo n^2, without precomputation.

    This is the reference method.
    """
    return lambda exponent: power(key.base, exponent, key.square)


def chain_power(key: PublicKey, bits: int = 0) -> PowerOfBase:
    """Return a function that raises a public key's base H to a power modulo n^2, precomputing enough for one ballot.

    `bits` is the longest exponent that it speeds up; by default that of a proof's response.
    """
    return SquareChain(key.base, key.n, bits or key.parameters.response_bits)


def signed_power(key: PublicKey, bits: int, powers: PowerOfBase | None = None) -> PowerOfBase:
    """Return a function that raises the key's base H to a secret exponent between -2^bits and 2^bits, modulo n^2.

    Every exponent is shifted to the same length, so that neither its sign nor its size shows in the time.

    Args:
        key: The public key, which determines H.
        bits: The bound on exponents; `exponent_bits` gives it for a ballot.
        powers: The method for the shifted exponents; by default a new chain of squares.
    """
    if isinstance(powers, FixedBase) and powers.bits < bits + 2:
        powers = None  # it would fall back to plain exponentiation
    # Every shifted exponent is positive and has exactly bits + 2 bits, so its length does not depend on the vote.
    offset = mpz(3) << bits
    positive = powers or chain_power(key, bits + 2)
    correction = inverse(positive(offset), key.square)
    return lambda exponent: positive(exponent + offset) * correction % key.square


@lru_cache(maxsize=2)
def base_table(key: PublicKey) -> PowerOfBase:
    """Return a function that raises a public key's base H to a power modulo n^2, using a precomputed table.

    It does not verify the key.

    The table is built at the first call and cached.

    This suits a process that encrypts or verifies many ballots. At 3072 bits the table takes 8 MB and about as long as
    7 powers without it; it serves responses and the exponent of a batch.
    """
    table = _tables[key] = FixedBase(key.base, key.n, key.parameters.response_bits + _BATCH_EXTRA_BITS)
    return table


@lru_cache(maxsize=2)
def adaptive_power(key: PublicKey) -> PowerOfBase:
    """Return a function for powers of the key's base H modulo n^2 that builds a table once enough calls repay it.

    This suits a service that may verify one ballot or thousands.
    """
    powers = plain_power(key)
    calls = count(1)

    def power_of_base(exponent: mpz) -> mpz:
        nonlocal powers
        if next(calls) == _PLAIN_POWERS + 1:  # one thread builds the table; the others do without meanwhile
            powers = base_table(key)
        return _tables.get(key, powers)(exponent)

    return power_of_base
