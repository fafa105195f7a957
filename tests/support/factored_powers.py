# SPDX-License-Identifier: GPL-3.0-or-later
"""Modular powers by the Chinese remainder theorem, for the keys that this process has dealt."""

from __future__ import annotations

from gmpy2 import invert, is_prime, mpz, powmod

_factors: dict[mpz, tuple[mpz, mpz, mpz]] = {}


def register(p: mpz, q: mpz) -> None:
    """Remember the factors of a modulus, unless a test has forged them."""
    if p != q and is_prime(p) and is_prime(q):
        _factors[p * q] = p, q, invert(q, p)


def power(base: mpz, exponent: mpz, modulus: mpz) -> mpz:
    """Return what `gmpy2.powmod` does."""
    if modulus not in _factors or exponent <= 0:
        return powmod(base, exponent, modulus)
    p, q, inverse = _factors[modulus]
    # An exponent is reduced to 1 .. p - 1, never to 0, which would be wrong for a multiple of p.
    x = powmod(base, (exponent - 1) % (p - 1) + 1, p)
    y = powmod(base, (exponent - 1) % (q - 1) + 1, q)
    return y + (x - y) * inverse % p * q
