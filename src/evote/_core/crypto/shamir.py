# SPDX-License-Identifier: GPL-3.0-or-later
"""Shamir sharing over Z_m or the integers, and combining decryption shares into an n-th root modulo n.

The Lagrange coefficients are integers, as in Shoup's threshold RSA, here with the exponent n.

Spec: KEY-3, SHR-6
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from evote._core.crypto.big_integer_arithmetic import gcd, inverse, is_unit, mpz, power, random_below
from evote.errors import ParameterError


def random_polynomial(constant: mpz, degree: int, modulus: mpz) -> tuple[mpz, ...]:
    """Return the secret coefficients of a random Shamir polynomial with the given degree and constant term."""
    return (constant % modulus, *(random_below(modulus) for _ in range(degree)))


def evaluate(coefficients: Sequence[mpz], point: int, modulus: mpz | None = None) -> mpz:
    """Return the polynomial's value at `point` (Horner): modulo `modulus`, or over the integers without one."""
    value = mpz(0)
    for coefficient in reversed(coefficients):
        value = value * point + coefficient
    return value if modulus is None else value % modulus


def lagrange_at_zero(points: Sequence[int], clearing: int) -> dict[int, int]:
    """Return the Lagrange coefficients for interpolating at 0, multiplied by `clearing` to make them integers.

    They are the lambda_i for which the sum of lambda_i f(i) is clearing * f(0), for any f of degree below len(points).

    Args:
        points: Distinct indices, each at least 1.
        clearing: Delta, a multiple of the factorial of the largest index.

    Raises:
        ParameterError: Index 0, negative or repeated (KEY-3).
    """
    if len(set(points)) != len(points) or any(point < 1 for point in points):
        raise ParameterError("Share indices must be distinct and at least 1.", check="KEY-3")
    coefficients = {}
    for i in points:
        numerator = clearing
        denominator = 1
        for j in points:
            if j != i:
                numerator *= j
                denominator *= j - i
        quotient, remainder = divmod(numerator, denominator)
        if remainder:
            raise ParameterError("The clearing factor does not fit the indices.", check="KEY-3")
        coefficients[i] = quotient
    return coefficients


Quorum = Mapping[int, Mapping[int, mpz]]
"""group index -> member index -> share X_gi."""


def combine_shares(quorum: Quorum, clearing: int, n: mpz) -> mpz:
    """Combine a quorum's decryption shares of a value X by Lagrange interpolation in the exponent.

    The result W is the product of X_gi^(2 lambda_gi) over all groups, which is X^(4 Delta^2 d) for valid shares.

    Args:
        quorum: As many shares of each group as its threshold; units modulo n.
        clearing: Delta.
    """
    result = mpz(1)
    for shares in quorum.values():
        coefficients = lagrange_at_zero(sorted(shares), clearing)
        for member, share in shares.items():
            result = result * power(share, mpz(2 * coefficients[member]), n) % n
    return result


def root_from_combination(value: mpz, combined: mpz, clearing: int, n: mpz) -> mpz:
    """Recover the n-th root of a value X modulo n from W, the combination of the trustees' decryption shares.

    The result is R = X^x W^y mod n with x n + y 4 Delta^2 = 1, which is the root if W = X^(4 Delta^2 d).

    Raises:
        ParameterError: X or W is not a unit, or n is not prime to Delta (PAR-3).
    """
    factor = mpz(4 * clearing * clearing)
    if not is_unit(value, n) or not is_unit(combined, n) or gcd(n, factor) != 1:
        raise ParameterError("Only units have roots here.", check="PAR-3")
    # Nobody can divide the exponent by 4 Delta^2 without the group's order; Bezout's identity removes it instead.
    y = inverse(factor, n)
    x = (1 - y * factor) // n
    return power(value, x, n) * power(combined, y, n) % n
