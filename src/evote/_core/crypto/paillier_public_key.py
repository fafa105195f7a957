# SPDX-License-Identifier: GPL-3.0-or-later
"""The Paillier public key, and the bases that everybody derives from its modulus n.

Bases are hashed from n and never read from a file, so a dealer cannot supply weak ones.

Spec: KEY-1, KEY-2
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property, lru_cache
from math import factorial

from evote._core.crypto.big_integer_arithmetic import decode_number, encode_number, mpz, power
from evote._core.crypto.fiat_shamir_transcript import hash_to_unit
from evote._core.params import ParameterSet


@dataclass(frozen=True)
class PublicKey:
    """A Paillier public key with g = 1 + n.

    Attributes:
        n: The modulus, odd, exactly `parameters.modulus_bits` bits; not trusted before its certificate
            was verified (MOD).

    Spec: KEY-1
    """

    parameters: ParameterSet
    n: mpz

    @cached_property
    def square(self) -> mpz:
        """The ciphertext modulus n^2."""
        return self.n * self.n

    @cached_property
    def root_base(self) -> mpz:
        """The base from which Paillier nonces are made: h = -x^2 mod n, where x is hashed from the modulus n."""
        x = hash_to_unit(self.n, self.parameters.number_bytes, b"h", 0)
        return -x * x % self.n

    @cached_property
    def base(self) -> mpz:
        """The fixed base H = h^n mod n^2, whose powers randomise Paillier ciphertexts and form proof commitments."""
        return power(self.root_base, self.n, self.square)

    @cached_property
    def n_bytes(self) -> bytes:
        """The Paillier modulus n as fixed-width big-endian bytes."""
        return encode_number(self.n, self.parameters.number_bytes)

    def message_power(self, exponent: mpz) -> mpz:
        """Return the Paillier generator's power g^exponent = 1 + exponent * n mod n^2, for any integer exponent.

        It takes one multiplication.
        """
        return (1 + exponent % self.n * self.n) % self.square

    def number_bytes(self, value: mpz) -> bytes:
        """Encode a number modulo the Paillier modulus n as big-endian bytes, as many as n has."""
        return encode_number(value, self.parameters.number_bytes)

    def ciphertext_bytes(self, value: mpz) -> bytes:
        """Encode a Paillier ciphertext (a number modulo n^2) as big-endian bytes, twice as many as n has."""
        return encode_number(value, self.parameters.ciphertext_bytes)

    def read_number(self, data: bytes) -> mpz:
        """Decode a number modulo the Paillier modulus n from as many bytes as n has; the caller checks its range."""
        return decode_number(data, self.parameters.number_bytes)

    def read_ciphertext(self, data: bytes) -> mpz:
        """Decode a Paillier ciphertext from twice as many bytes as the modulus n has; the caller checks its range."""
        return decode_number(data, self.parameters.ciphertext_bytes)


def delta(largest_group: int) -> int:
    """Return Delta, the factorial of the largest trustee group's size, which makes Lagrange coefficients integers."""
    return factorial(largest_group)


@lru_cache(maxsize=32)
def verification_base(key: PublicKey, clearing: int) -> mpz:
    """Return v = x^(2 Delta) mod n with x derived from n: the base of commitments to key shares.

    Args:
        clearing: Delta, the factorial of the largest group's size.

    Spec: KEY-2
    """
    x = hash_to_unit(key.n, key.parameters.number_bytes, b"v", 0)
    return power(x, mpz(2 * clearing), key.n)


@dataclass(frozen=True, slots=True)
class ModulusCertificate:
    """The proof that n is a product of two primes, both 3 modulo 4, and is coprime to phi(n).

    Attributes:
        roots: n-th roots of the derived units "gcd", each a unit in (0, n); 8 of them.
        square_roots: Square roots of the derived units "blum" or of their negatives; 128 of them.
    """

    roots: tuple[mpz, ...]
    square_roots: tuple[mpz, ...]
