# SPDX-License-Identifier: GPL-3.0-or-later
"""Zero-knowledge proof that a Paillier modulus is well formed: the modulus certificate.

Statement   n
Witness     the factors p, q of n
Relation    n has exactly two prime factors, both 3 modulo 4, and gcd(n, phi(n)) = 1

n-th roots of units that nobody chose exist only if taking n-th powers permutes the units; square roots of
half of all y or -y with Jacobi symbol 1 exist only for two prime factors that are 3 modulo 4. Sound with
error 2^-128 for the number of rounds that the verifier fixes.

Spec: MOD
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import count, islice

from evote._core.crypto.big_integer_arithmetic import (
    gcd,
    inverse,
    is_power,
    is_unit,
    jacobi,
    mpz,
    power,
    primorial,
    secret_power,
)
from evote._core.crypto.fiat_shamir_transcript import hash_to_unit
from evote._core.crypto.paillier_public_key import ModulusCertificate, PublicKey
from evote._core.crypto.thread_pool import parallel_map
from evote._core.params import MOD_ROOTS, MOD_SQUARES, MOD_TRIAL_BOUND
from evote.errors import InvalidProof


def root_challenges(key: PublicKey) -> list[mpz]:
    """Hash the Paillier modulus n to the 8 challenges whose n-th roots its certificate of correctness must give."""
    width = key.parameters.number_bytes
    return [hash_to_unit(key.n, width, b"gcd", index) for index in range(1, MOD_ROOTS + 1)]


def _units_with_jacobi_symbol(key: PublicKey, label: bytes, symbol: int) -> Iterator[mpz]:
    """Yield the numbers hashed from the modulus n and a label that have the given Jacobi symbol modulo n.

    None of them has the symbol -1 if n is a perfect square.
    """
    for index in count():
        value = hash_to_unit(key.n, key.parameters.number_bytes, label, index)
        if jacobi(value, key.n) == symbol:
            yield value


def square_challenges(key: PublicKey, number: int = MOD_SQUARES) -> list[mpz]:
    """Hash the Paillier modulus n to the challenges y for which its certificate must give a square root of y or -y."""
    return list(islice(_units_with_jacobi_symbol(key, b"blum", 1), number))


def _passes_as_prime(key: PublicKey) -> bool:
    """Tell whether the modulus n behaves like a prime under Euler's criterion, tested on one non-square.

    A prime always does, and a valid Paillier modulus never does.

    n must not be a perfect square.

    Spec: MOD-2
    """
    y = next(_units_with_jacobi_symbol(key, b"prime", -1))
    return bool(power(y, key.n // 2, key.n) == key.n - 1)


def prove_modulus(key: PublicKey, p: mpz, q: mpz) -> ModulusCertificate:
    """Prove that a Paillier modulus is well formed, from its two secret prime factors, both 3 modulo 4.

    Spec: MOD-P1, MOD-P2
    """
    order = (p - 1) * (q - 1)
    # MOD-P1. The n-th root of each challenge.
    root_exponent = inverse(key.n, order)
    # MOD-P2. Of y and -y, take the one that is a square, and its root that is itself a square.
    square_exponent = (order // 4 + 1) // 2
    squares = [y if jacobi(y, p) == 1 else key.n - y for y in square_challenges(key)]

    def powers(values: list[mpz], exponent: mpz) -> tuple[mpz, ...]:
        return tuple(parallel_map(lambda y: secret_power(y, exponent, key.n), values, key.n.bit_length()))

    return ModulusCertificate(powers(root_challenges(key), root_exponent), powers(squares, square_exponent))


def verify_modulus(key: PublicKey, certificate: ModulusCertificate) -> None:
    """Verify the untrusted proof (certificate) that an untrusted Paillier modulus is well formed.

    Raises:
        InvalidProof: Not proven; `check` is the step, MOD-1 to MOD-8.

    Spec: MOD-1 to MOD-8
    """
    n = key.n
    # MOD-1. Exact length, odd.
    if n.bit_length() != key.parameters.modulus_bits or n % 2 == 0:
        raise InvalidProof(
            "The modulus is even or has the wrong length for its parameter set.", check="MOD-1"
        )
    # MOD-3. Not a power. It comes before MOD-2, whose search for a non-square would never end on a perfect square.
    if is_power(n):
        raise InvalidProof("The modulus is a perfect power.", check="MOD-3")
    # MOD-2. Not prime.
    if _passes_as_prime(key):
        raise InvalidProof("The modulus is prime.", check="MOD-2")
    # MOD-4. No small factor.
    if gcd(n, primorial(MOD_TRIAL_BOUND)) != 1:
        raise InvalidProof("The modulus has a small prime factor.", check="MOD-4")
    # MOD-5. The verifier fixes the number of rounds, never the prover.
    if len(certificate.roots) != MOD_ROOTS or len(certificate.square_roots) != MOD_SQUARES:
        raise InvalidProof("The modulus certificate has the wrong number of rounds.", check="MOD-5")
    # MOD-6. Every value is a reduced unit: 0 would satisfy some equations.
    if not all(is_unit(value, n) for value in (*certificate.roots, *certificate.square_roots)):
        raise InvalidProof("The modulus certificate holds a value that is not a unit.", check="MOD-6")
    # MOD-7. n-th powers permute the units: gcd(n, phi(n)) = 1.
    raised = parallel_map(lambda root: power(root, n, n), certificate.roots, n.bit_length())
    if raised != root_challenges(key):
        raise InvalidProof("The modulus certificate has an invalid n-th root.", check="MOD-7")
    # MOD-8. Half of the classes of Jacobi symbol 1 are squares up to sign: two prime factors, 3 modulo 4.
    for root, y in zip(certificate.square_roots, square_challenges(key), strict=True):
        if root * root % n not in (y, n - y):
            raise InvalidProof("The modulus certificate has an invalid square root.", check="MOD-8")
