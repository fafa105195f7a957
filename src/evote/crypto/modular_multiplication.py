# SPDX-License-Identifier: GPL-3.0-or-later
"""Two ways to multiply: modulo any number, and modulo n squared in halves.

A number modulo n^2 is held as (x0, x1) with x = x0 + x1 n. A product takes three products and two reductions at half
size instead of one product and one reduction at full size. A base x of a power is reduced further, to x0 alone: x = x0
(1 + n x1/x0), and the second factors of all bases together are one number, 1 + n sum of k x1/x0 for exponents k. The
hot loops (`gather`, `weigh`, `rest`) are inlined in each class.

Spec: SEL-5 (cost)
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from typing import Generic, TypeVar

from evote.crypto.integers import fma, inverse, mpz

Element = TypeVar("Element")
BaseNDigits = tuple[mpz, mpz]


class Residues(ABC, Generic[Element]):
    """Modular multiplication of units in an internal representation."""

    one: Element

    @abstractmethod
    def lift(self, base: mpz) -> BaseNDigits:
        """Split a base in (0, modulus) into the part that is multiplied and the rest."""

    @abstractmethod
    def rest(self, halves: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> Element:
        """Return the product of (base / lifted base)^exponent; raise ParameterError if a non-unit is detected."""

    @abstractmethod
    def enter(self, lifted: mpz) -> Element:
        """Convert a lifted base to an element."""

    @abstractmethod
    def join(self, element: Element) -> mpz:
        """Return an element as a number in (0, modulus)."""

    @abstractmethod
    def multiply(self, left: Element, right: Element) -> Element:
        """Return the product."""

    @abstractmethod
    def square(self, element: Element) -> Element:
        """Return the square."""

    @abstractmethod
    def gather(self, lifted: Sequence[mpz], digits: Iterable[int], size: int) -> list[Element | None]:
        """Return the product of the lifted bases for each digit in [1, size); None for an unused digit."""

    @abstractmethod
    def weigh(self, buckets: Sequence[Element | None]) -> Element:
        """Return the product of buckets[d]^d by two running products from the top."""


class PlainResidues(Residues[mpz]):
    """Units modulo any modulus, as plain integers."""

    def __init__(self, modulus: mpz) -> None:
        self._modulus = modulus
        self.one = mpz(1)

    def lift(self, base: mpz) -> BaseNDigits:
        """Return (base, 0)."""
        return base, mpz(0)

    def rest(self, halves: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> mpz:
        """Return 1."""
        del halves, exponents
        return self.one

    def enter(self, lifted: mpz) -> mpz:
        """Return the number itself."""
        return lifted

    def join(self, element: mpz) -> mpz:
        """Return the number itself."""
        return element

    def multiply(self, left: mpz, right: mpz) -> mpz:
        """Return the product."""
        return left * right % self._modulus

    def square(self, element: mpz) -> mpz:
        """Return the square."""
        return element * element % self._modulus

    def gather(self, lifted: Sequence[mpz], digits: Iterable[int], size: int) -> list[mpz | None]:
        """Return the product of the bases of each digit."""
        modulus = self._modulus
        buckets: list[mpz | None] = [None] * size
        for base, digit in zip(lifted, digits, strict=True):
            if digit:
                held = buckets[digit]
                buckets[digit] = base if held is None else held * base % modulus
        return buckets

    def weigh(self, buckets: Sequence[mpz | None]) -> mpz:
        """Return the product of buckets[d]^d."""
        modulus = self._modulus
        running = total = self.one
        for bucket in reversed(buckets[1:]):
            if bucket is not None:
                running = running * bucket % modulus
            total = total * running % modulus
        return total


class SquareResidues(Residues[BaseNDigits]):
    """Units modulo n squared, as (x0, x1) in [0, n)^2 with x = x0 + x1 n."""

    def __init__(self, n: mpz) -> None:
        self._n, self._whole = n, PlainResidues(n * n)
        self.one = (mpz(1), mpz(0))

    def lift(self, base: mpz) -> BaseNDigits:
        """Return (x0, x1) of x = x0 + x1 n."""
        x1, x0 = divmod(base, self._n)
        return x0, x1

    def rest(self, halves: Iterable[BaseNDigits], exponents: Iterable[mpz]) -> BaseNDigits:
        """Return 1 + n sum of k x1/x0 with a single inversion; raise ParameterError for a non-unit."""
        n = self._n
        numerator, denominator = mpz(0), mpz(1)
        for (x0, x1), exponent in zip(halves, exponents, strict=True):
            numerator = fma(numerator, x0, x1 * exponent * denominator) % n
            denominator = denominator * x0 % n
        return mpz(1), numerator * inverse(denominator, n) % n

    def enter(self, lifted: mpz) -> BaseNDigits:
        """Return (x0, 0)."""
        return lifted, mpz(0)

    def join(self, element: BaseNDigits) -> mpz:
        """Return x0 + x1 n."""
        return element[0] + element[1] * self._n

    def multiply(self, left: BaseNDigits, right: BaseNDigits) -> BaseNDigits:
        """Return the product: x0 y0 = q n + r gives (r, q + x0 y1 + x1 y0 mod n)."""
        (x0, x1), (y0, y1) = left, right
        carry, low = divmod(x0 * y0, self._n)
        return low, (fma(x0, y1, x1 * y0) + carry) % self._n

    def square(self, element: BaseNDigits) -> BaseNDigits:
        """Return the square."""
        x0, x1 = element
        carry, low = divmod(x0 * x0, self._n)
        return low, fma(x0 << 1, x1, carry) % self._n

    def gather(self, lifted: Sequence[mpz], digits: Iterable[int], size: int) -> list[BaseNDigits | None]:
        """Return the product of the bases of each digit: with one factor of half size, whole numbers are faster."""
        return [self.lift(one) if one else None for one in self._whole.gather(lifted, digits, size)]

    def weigh(self, buckets: Sequence[BaseNDigits | None]) -> BaseNDigits:
        """Return the product of buckets[d]^d."""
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
