# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared by single and batch verification: equality up to small orders, and finding invalid proofs by bisection.

Spec: SEL-4, SEL-5, DEC-3 to DEC-5
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from math import lcm
from typing import Final, TypeVar

from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote.errors import InvalidProof

T = TypeVar("T")
SMALL_ORDERS: Final = mpz(lcm(*range(1, 1 << 10, 2)))
"""A multiple of every odd number below 2^10."""


def is_equal_up_to_small_order(left: mpz, right: mpz, modulus: mpz) -> bool:
    """Tell whether two invertible numbers are equal, modulo the modulus, up to a factor of small order.

    A modulus of safe primes has only those of order two; a circle's, or a malicious one, can have others. A batch
    can pass them by chance, so no verifier may be stricter.

    Spec: SEL-4, DEC-3, DEC-4
    """
    left_square = left * left % modulus
    right_square = right * right % modulus
    # The first comparison only saves time: it implies the second.
    return left_square == right_square or bool(
        power(left_square, SMALL_ORDERS, modulus) == power(right_square, SMALL_ORDERS, modulus)
    )


def find_invalid(
    items: Sequence[T],
    check: Callable[[T], None],
    accepts: Callable[[Sequence[T]], bool],
    verify: Callable[[T], None],
) -> dict[int, InvalidProof]:
    """Verify zero-knowledge proofs in a batch, and return the index and error of every invalid one.

    Args:
        items: Statements with untrusted proofs, all fixed before this call.
        check: Everything about one item but its equations; raises InvalidProof.
        accepts: The batch test of the equations of several items.
        verify: The authoritative check of one item's equations; raises InvalidProof.
    """
    invalid: dict[int, InvalidProof] = {}
    well_formed: list[int] = []
    for index, item in enumerate(items):
        try:
            check(item)
            well_formed.append(index)
        except InvalidProof as error:
            invalid[index] = error
    failures = _bisect([items[index] for index in well_formed], accepts, verify)
    return invalid | {well_formed[index]: error for index, error in failures.items()}


def _bisect(
    items: Sequence[T], accepts: Callable[[Sequence[T]], bool], verify: Callable[[T], None]
) -> dict[int, InvalidProof]:
    """Find the invalid proofs in a batch by halving each batch that fails verification; return index -> error."""
    if not items:
        return {}
    # The single check is the rule, and the batch only its test.
    if len(items) == 1:
        try:
            verify(items[0])
        except InvalidProof as error:
            return {0: error}
        return {}
    if accepts(items):
        return {}
    middle = len(items) // 2
    left = _bisect(items[:middle], accepts, verify)
    right = _bisect(items[middle:], accepts, verify)
    return left | {middle + index: error for index, error in right.items()}
