# SPDX-License-Identifier: GPL-3.0-or-later
"""Challenges of Paillier's residuosity problem, for toy moduli. The reduction does not import this file."""

from __future__ import annotations

from dataclasses import dataclass
from random import Random
from typing import Self

from evote._core.crypto.big_integer_arithmetic import gcd, inverse, is_prime, mpz, power, primorial


@dataclass(frozen=True)
class Challenger:
    """Holds the factors of n, which are both 3 modulo 4."""

    p: mpz
    q: mpz

    @classmethod
    def generate(cls, coins: Random) -> Self:
        """Draw two safe primes of 256 bits. The library's own search takes no seed."""
        return cls(_safe_prime(coins), _safe_prime(coins))

    @property
    def n(self) -> mpz:
        """The modulus."""
        return self.p * self.q

    def challenge(self, coins: Random, *, residue: bool) -> mpz:
        """Return y: a uniform n-th power modulo n^2, or else a uniform unit."""
        unit = mpz(coins.randrange(int(self.n**2)))
        return power(unit, self.n, self.n**2) if residue else unit

    def decrypt(self, ciphertext: mpz) -> mpz:
        """Return a plaintext, to see afterwards what the reduction has encrypted."""
        n, phi = self.n, (self.p - 1) * (self.q - 1)
        return (power(ciphertext, phi, n * n) - 1) // n * inverse(phi, n) % n


def _safe_prime(coins: Random) -> mpz:
    small_factors = primorial(200)
    while True:
        p = mpz(coins.randrange(3 << 254, 1 << 256) | 3)
        if gcd(p * (p // 2), small_factors) == 1 and is_prime(p // 2) and is_prime(p):
            return p
