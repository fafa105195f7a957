# SPDX-License-Identifier: GPL-3.0-or-later
"""Products of many powers at once: buckets (Pippenger) for many bases, interleaved windows (Straus) for few.

Exponents may differ in length. The digit width at each position depends on how many exponents reach it, so the low
parts of long exponents share buckets with the short ones.

Spec: SEL-5, DEC-5
"""

from __future__ import annotations

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final

from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.modular_multiplication import Element, Residues

_MAX_BUCKET_WIDTH: Final = 16
_MAX_SLIDING_WIDTH: Final = 6
_LENGTH_GAP: Final = 64  # bits between exponent lengths at which using both methods is considered


@dataclass(frozen=True, slots=True)
class ProductPlan:
    """The choice of algorithm for a multi-exponentiation, and its cost.

    Attributes:
        windows: (position, width) of each digit, lowest first, of the exponents that go into buckets.
        longest: Exponents with more bits use interleaved windows.
        multiplications: The cost, including squarings.
    """

    windows: tuple[tuple[int, int], ...]
    longest: int
    multiplications: int


def plan_product(lengths: Sequence[int]) -> ProductPlan:
    """Return the cheapest plan for a multi-exponentiation whose exponents have these bit lengths.

    It compares buckets for all exponents, interleaved windows for all, and buckets for the shorter ones only. The
    plan's count of multiplications is the cost model of the benchmarks.
    """
    ordered = sorted(length for length in lengths if length)
    steps = [i for i in range(1, len(ordered)) if ordered[i] - ordered[i - 1] > _LENGTH_GAP]
    return min(
        (_plan_split(ordered[:cut], ordered[cut:]) for cut in (0, *steps, len(ordered))),
        key=lambda plan: plan.multiplications,
    )


@lru_cache(maxsize=1024)
def _bucket_width(bases: int) -> int:
    """Return the digit width that minimises Pippenger's multiplications per exponent bit for this many bases."""
    return min(range(1, _MAX_BUCKET_WIDTH + 1), key=lambda w: (bases + (2 << w)) / w)


def _plan_split(short: Sequence[int], long: Sequence[int]) -> ProductPlan:
    """Plan a multi-exponentiation that uses buckets for the short exponents and interleaved windows for the rest.

    `short` and `long` are the exponents' bit lengths, in ascending order.
    """
    longest = short[-1] if short else 0
    windows: list[tuple[int, int]] = []
    position = 0
    cost = longest + (long[-1] if long else 0)
    while position < longest:
        active = len(short) - bisect_right(short, position)
        width = _bucket_width(active)
        windows.append((position, width))
        position += width
        cost += active + (2 << width)
    cost += sum(_sliding_cost(length, _sliding_width(length)) for length in long)
    return ProductPlan(tuple(windows), longest, cost)


def multi_power(bases: Sequence[mpz], exponents: Sequence[mpz], residues: Residues[Element]) -> mpz:
    """Compute a modular multi-exponentiation: the product of all bases[i]^exponents[i].

    Args:
        bases: Units in (0, modulus); as many as exponents.
        exponents: At least 0. Not for secrets.
        residues: The modulus, and how to multiply.

    Raises:
        ParameterError: A base is not a unit (only checked modulo n^2).
    """
    plan = plan_product([exponent.bit_length() for exponent in exponents])
    short: list[tuple[mpz, int]] = []
    long: list[tuple[mpz, int]] = []
    digit_pairs = [residues.split(base) for base in bases]
    for (low_part, _), exponent in zip(digit_pairs, exponents, strict=True):
        side = short if exponent.bit_length() <= plan.longest else long
        side.append((low_part, int(exponent)))
    high_parts = residues.high_part_product(digit_pairs, exponents)  # first, because it refuses non-units
    product = residues.multiply(
        _by_buckets(short, residues, plan.windows), _by_sliding_windows(long, residues)
    )
    return residues.to_integer(residues.multiply(product, high_parts))


def _by_buckets(
    powers: list[tuple[mpz, int]], residues: Residues[Element], windows: Sequence[tuple[int, int]]
) -> Element:
    """Compute a product of powers by Pippenger's bucket method, from the highest exponent digit down."""
    powers.sort(key=lambda power: power[1].bit_length(), reverse=True)
    bases = [base for base, _ in powers]
    exponents = [exponent for _, exponent in powers]
    lengths = [exponent.bit_length() for exponent in reversed(exponents)]
    result = residues.one
    above = 0
    for position, width in reversed(windows):
        for _ in range(above - position):
            result = residues.square(result)
        above = position
        active = len(bases) - bisect_right(lengths, position)
        mask = (1 << width) - 1
        digits = [exponent >> position & mask for exponent in exponents[:active]]
        buckets = residues.fill_buckets(bases[:active], digits, mask + 1)
        result = residues.multiply(result, residues.combine_buckets(buckets))
    return result


def _by_sliding_windows(powers: Sequence[tuple[mpz, int]], residues: Residues[Element]) -> Element:
    """Compute a product of powers by Straus's interleaved windows, in which all bases share the squarings."""
    factors_at: defaultdict[int, list[Element]] = defaultdict(list)
    for base, exponent in powers:
        odd_powers = [residues.from_low_part(base)]
        square = residues.square(odd_powers[0])
        for position, digit in _sliding_digits(exponent, _sliding_width(exponent.bit_length())):
            while len(odd_powers) <= digit >> 1:
                odd_powers.append(residues.multiply(odd_powers[-1], square))
            factors_at[position].append(odd_powers[digit >> 1])
    result = residues.one
    for position in range(max(factors_at, default=-1), -1, -1):
        result = residues.square(result)
        for element in factors_at.get(position, ()):
            result = residues.multiply(result, element)
    return result


@lru_cache(maxsize=1024)
def _sliding_width(length: int) -> int:
    """Return the cheapest sliding-window width for an exponent of this bit length."""
    return min(range(1, _MAX_SLIDING_WIDTH + 1), key=lambda w: _sliding_cost(length, w))


def _sliding_cost(length: int, width: int) -> int:
    """Estimate the multiplications that sliding-window exponentiation needs for one base.

    They are its odd powers, then one for about every width + 1 exponent bits.
    """
    return (1 << (width - 1)) + length // (width + 1) + 1


def _sliding_digits(exponent: int, width: int) -> Iterator[tuple[int, int]]:
    """Split an exponent into sliding windows: yield (bit position, odd digit below 2^width).

    The exponent is the sum of all digit * 2^position.
    """
    position = 0
    mask = (1 << width) - 1
    while exponent:
        zeros = (exponent & -exponent).bit_length() - 1
        exponent >>= zeros
        position += zeros
        digit = exponent & mask
        yield position, digit
        exponent >>= width
        position += width
