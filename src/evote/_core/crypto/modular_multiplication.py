# SPDX-License-Identifier: GPL-3.0-or-later
"""Modular multiplication for multi-exponentiation: plain, and a faster method modulo n^2 on two base-n digits.

A number modulo n^2 is held as (x0, x1) with x = x0 + x1 n. A product takes three products and two reductions at half
size instead of one product and one reduction at full size. A base x of a power is reduced further, to x0 alone: x = x0
(1 + n x1/x0), and the second factors of all bases together are one number, 1 + n sum of k x1/x0 for exponents k. The
hot loops (on buckets and high parts) are inlined in each class.

Spec: SEL-5
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from typing import Generic, TypeVar

from evote._core.crypto.big_integer_arithmetic import fma, inverse, mpz

Element = TypeVar("Element")
BaseNDigits = tuple[mpz, mpz]
"""(x0, x1), which stands for x0 + x1 n modulo n^2."""


class Residues(ABC, Generic[Element]):
    """Modular arithmetic on invertible numbers, in the representation that multi-exponentiation multiplies fastest.

    Attributes:
        one: The neutral element.
    """

    one: Element

    @abstractmethod
    def split(self, base: mpz) -> BaseNDigits:
        """Split a multi-exponentiation's base into a low part, which is exponentiated, and a high part, which is not.

        The base lies in (0, modulus).
        """

    @abstractmethod
    def high_part_product(self, digit_pairs: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> Element:
        """Return the factor that the bases' high parts contribute to a multi-exponentiation.

        This is the product of all (base / low part)^exponent. Raises `ParameterError` if a base is found not to be
        invertible.
        """

    @abstractmethod
    def from_low_part(self, low_part: mpz) -> Element:
        """Convert the low part of an exponentiation's base, as `split` returns it, to the internal representation."""

    @abstractmethod
    def to_integer(self, element: Element) -> mpz:
        """Convert an element from the internal representation to a number in (0, modulus)."""

    @abstractmethod
    def multiply(self, left: Element, right: Element) -> Element:
        """Return the modular product of two elements."""

    @abstractmethod
    def square(self, element: Element) -> Element:
        """Return the modular square of an element."""

    @abstractmethod
    def fill_buckets(
        self, low_parts: Sequence[mpz], digits: Iterable[int], size: int
    ) -> list[Element | None]:
        """Sort bases into Pippenger's buckets: multiply each into the bucket of its exponent's digit in [1, size).

        An unused bucket is None.
        """

    @abstractmethod
    def combine_buckets(self, buckets: Sequence[Element | None]) -> Element:
        """Combine the buckets of Pippenger's multi-exponentiation into the product of buckets[d]^d over all digits d.

        It takes two multiplications per bucket.
        """


class PlainResidues(Residues[mpz]):
    """Modular arithmetic on invertible numbers, for any `modulus`, with elements represented as plain integers."""

    def __init__(self, modulus: mpz) -> None:
        self._modulus = modulus
        self.one = mpz(1)

    def split(self, base: mpz) -> BaseNDigits:
        """Split an exponentiation's base into its low and high part: (base, 0), as a plain integer is not split."""
        return base, mpz(0)

    def high_part_product(self, digit_pairs: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> mpz:
        """Return the factor that high parts contribute to a multi-exponentiation: 1, as plain integers have none."""
        del digit_pairs, exponents
        return self.one

    def from_low_part(self, low_part: mpz) -> mpz:
        """Convert a base's low part to the internal representation, which for plain integers changes nothing."""
        return low_part

    def to_integer(self, element: mpz) -> mpz:
        """Return the element unchanged, since it is already an integer."""
        return element

    def multiply(self, left: mpz, right: mpz) -> mpz:
        """Return the modular product of two integers."""
        return left * right % self._modulus

    def square(self, element: mpz) -> mpz:
        """Return the modular square of an integer."""
        return element * element % self._modulus

    def fill_buckets(self, low_parts: Sequence[mpz], digits: Iterable[int], size: int) -> list[mpz | None]:
        """Sort bases into Pippenger's buckets: multiply each into the bucket of its exponent's digit.

        An unused bucket is None.
        """
        modulus = self._modulus
        buckets: list[mpz | None] = [None] * size
        for base, digit in zip(low_parts, digits, strict=True):
            if digit:
                bucket = buckets[digit]
                buckets[digit] = base if bucket is None else bucket * base % modulus
        return buckets

    def combine_buckets(self, buckets: Sequence[mpz | None]) -> mpz:
        """Combine Pippenger's buckets into the product of buckets[d]^d over all exponent digits d."""
        modulus = self._modulus
        running = total = self.one
        for bucket in reversed(buckets[1:]):
            if bucket is not None:
                running = running * bucket % modulus
            total = total * running % modulus
        return total


class SquareResidues(Residues[BaseNDigits]):
    """Arithmetic on invertible numbers modulo n^2, each represented by its base-n digits: x = x0 + x1 n."""

    def __init__(self, n: mpz) -> None:
        self._n = n
        self._plain = PlainResidues(n * n)
        self.one = (mpz(1), mpz(0))

    def split(self, base: mpz) -> BaseNDigits:
        """Return the base-n digits (x0, x1) of x = x0 + x1 n."""
        x1, x0 = divmod(base, self._n)
        return x0, x1

    def high_part_product(self, digit_pairs: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> BaseNDigits:
        """Return the factor that the bases' high base-n digits contribute to a multi-exponentiation modulo n^2.

        For bases x0 + x1 n with exponents k, this is 1 + n * sum(k x1/x0), computed with a single inversion. Raises
        `ParameterError` if a base is not invertible.
        """
        n = self._n
        numerator = mpz(0)
        denominator = mpz(1)
        for (x0, x1), exponent in zip(digit_pairs, exponents, strict=True):
            numerator = fma(numerator, x0, x1 * exponent * denominator) % n
            denominator = denominator * x0 % n
        return mpz(1), numerator * inverse(denominator, n) % n

    def from_low_part(self, low_part: mpz) -> BaseNDigits:
        """Return the base-n digits (x0, 0) of a number below n."""
        return low_part, mpz(0)

    def to_integer(self, element: BaseNDigits) -> mpz:
        """Return the integer x0 + x1 n for two base-n digits."""
        return element[0] + element[1] * self._n

    def multiply(self, left: BaseNDigits, right: BaseNDigits) -> BaseNDigits:
        """Multiply two numbers modulo n^2, each given as its two base-n digits.

        With x0 y0 = q n + r, the result is (r, q + x0 y1 + x1 y0 mod n).
        """
        x0, x1 = left
        y0, y1 = right
        carry, low = divmod(x0 * y0, self._n)
        return low, (fma(x0, y1, x1 * y0) + carry) % self._n

    def square(self, element: BaseNDigits) -> BaseNDigits:
        """Return the square modulo n^2 of a number in base-n digits."""
        x0, x1 = element
        carry, low = divmod(x0 * x0, self._n)
        return low, fma(x0 << 1, x1, carry) % self._n

    def fill_buckets(
        self, low_parts: Sequence[mpz], digits: Iterable[int], size: int
    ) -> list[BaseNDigits | None]:
        """Sort bases into Pippenger's buckets: multiply each into the bucket of its exponent's digit, modulo n^2.

        The buckets are multiplied as whole integers, which is faster for half-size factors.
        """
        return [
            self.split(bucket) if bucket else None
            for bucket in self._plain.fill_buckets(low_parts, digits, size)
        ]

    def combine_buckets(self, buckets: Sequence[BaseNDigits | None]) -> BaseNDigits:
        """Combine Pippenger's buckets into the product of buckets[d]^d over all exponent digits d, modulo n^2."""
        n = self._n
        x0, x1 = z0, z1 = self.one
        for bucket in reversed(buckets[1:]):
            if bucket is not None:
                y0, y1 = bucket
                carry, low = divmod(x0 * y0, n)
                x0, x1 = low, (fma(x0, y1, x1 * y0) + carry) % n
            carry, low = divmod(z0 * x0, n)
            z0, z1 = low, (fma(z0, x1, z1 * x0) + carry) % n
        return z0, z1
