# SPDX-License-Identifier: GPL-3.0-or-later
"""The only use of gmpy2: fixed-width integer encoding, arithmetic modulo n, secret randomness.

Numbers are `mpz` internally. Secret exponents go through `secret_power`, whose timing depends only on their length.

Spec: PAR-3
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterable, Sequence
from functools import lru_cache
from itertools import accumulate

import gmpy2
from gmpy2 import fma, gcd, is_power, is_prime, isqrt, jacobi, lcm, mpz

from evote.errors import EncodingError, ParameterError

__all__ = [
    "RandomBits",
    "decode_number",
    "encode_number",
    "fma",
    "gcd",
    "inverse",
    "is_power",
    "is_prime",
    "is_unit",
    "isqrt",
    "jacobi",
    "lcm",
    "mpz",
    "power",
    "primorial",
    "product",
    "random_below",
    "random_bits",
    "release_gil",
    "secret_power",
]

RandomBits = Callable[[int], mpz]
"""A source of randomness: `source(k)` is uniform in [0, 2^k)."""


def random_bits(bits: int) -> mpz:
    """Return a uniform random integer in [0, 2^bits) from the operating system's secure generator."""
    return mpz(secrets.randbits(bits))


def random_below(bound: mpz) -> mpz:
    """Return a uniform random integer in [0, bound) from the operating system's secure generator; bound is >= 1."""
    return mpz(secrets.randbelow(int(bound)))


def encode_number(value: mpz, width: int) -> bytes:
    """Write an integer in [0, 256^width) as exactly `width` big-endian bytes.

    Spec: PAR-3
    """
    if value < 0:
        raise ParameterError("A negative number has no canonical bytes.", check="PAR-3")
    try:
        return bytes(mpz(value).to_bytes(width, "big"))
    except OverflowError:
        raise ParameterError(
            "The number does not fit in {width} bytes.", width=width, check="PAR-3"
        ) from None


def decode_number(data: bytes, width: int) -> mpz:
    """Decode an integer from exactly `width` big-endian bytes; raise EncodingError for any other length (PAR-3)."""
    if len(data) != width:
        raise EncodingError(
            "A number has {length} bytes instead of {width}.", length=len(data), width=width, check="PAR-3"
        )
    return mpz.from_bytes(data, "big")


def is_unit(value: mpz, modulus: mpz) -> bool:
    """Tell whether 0 < value < modulus and value is invertible modulo `modulus`."""
    return bool(0 < value < modulus and gcd(value, modulus) == 1)


def power(base: mpz, exponent: mpz, modulus: mpz) -> mpz:
    """Return base^exponent modulo `modulus`; a negative exponent needs an invertible base. Not for secret exponents."""
    return gmpy2.powmod(base, exponent, modulus)


def secret_power(base: mpz, exponent: mpz, modulus: mpz) -> mpz:
    """Return base^exponent modulo an odd modulus, without leaking the exponent (at least 0) through timing."""
    if exponent == 0:
        return mpz(1)
    return gmpy2.powmod_sec(base, exponent, modulus)


def inverse(value: mpz, modulus: mpz) -> mpz:
    """Return a number's modular inverse; if it has none, raise a ParameterError that reveals no factor."""
    try:
        return gmpy2.invert(value, modulus)
    except ZeroDivisionError:
        raise ParameterError("The value is not invertible.", check="PAR-3") from None


def inverses(values: Sequence[mpz], modulus: mpz) -> list[mpz]:
    """Return the modular inverses of many numbers with a single inversion (Montgomery's trick).

    Raises `ParameterError` if any of them is not invertible.
    """
    prefix_products = list(accumulate(values, lambda left, right: left * right % modulus, initial=mpz(1)))
    running_inverse = inverse(prefix_products.pop(), modulus)
    result = []
    for value, others in zip(reversed(values), reversed(prefix_products), strict=True):
        result.append(running_inverse * others % modulus)
        running_inverse = running_inverse * value % modulus
    return result[::-1]


def product(values: Iterable[mpz], modulus: mpz) -> mpz:
    """Return the product of the values modulo `modulus`; 1 if there are no values."""
    result = mpz(1)
    for value in values:
        result = result * value % modulus
    return result


@lru_cache(maxsize=1)
def primorial(bound: int) -> mpz:
    """Return the product of all primes up to a bound."""
    return gmpy2.primorial(bound)


def release_gil() -> None:
    """Make gmpy2 release the global interpreter lock in this thread, so that other threads run during long powers."""
    gmpy2.get_context().allow_release_gil = True
