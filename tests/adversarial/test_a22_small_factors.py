# SPDX-License-Identifier: GPL-3.0-or-later
"""A22: a modulus with a small factor (CVE-2023-33241), under the best certificate that its dealer can make."""

from __future__ import annotations

import gmpy2
import pytest

from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.crypto.paillier_public_key import ModulusCertificate, PublicKey
from evote._core.crypto.safe_prime_generation import small_primes
from evote._core.params import MOD_TRIAL_BOUND, parameter_set
from evote._core.proofs.modulus_certificate import prove_modulus, verify_modulus
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import CertificateRecord
from evote.errors import InvalidProof, VerificationError
from support.forgery import blum_prime, deal_by_hand, refused
from support.simulator import PLAN, dealt
from support.toy_keys import TOY, factored_key

NOTHING = ModulusCertificate((), ())


def prime_completing(factor: mpz, bits: int = 512) -> mpz:
    """Return a prime q, 3 modulo 4, such that factor q has exactly `bits` bits."""
    start = (mpz(1) << bits) // factor * 3 // 4
    while True:
        start = gmpy2.next_prime(start)
        if start % 4 == 3:
            return start


@pytest.mark.parametrize("factor", [3, 5, 7, 65_537, 1_048_571, 1_048_573])
def test_modulus_with_factor_below_trial_division_bound_is_rejected(factor: int) -> None:
    key, p, q = factored_key()
    verify_modulus(key, prove_modulus(key, p, q))
    key = PublicKey(TOY, factor * prime_completing(mpz(factor)))
    with refused(InvalidProof, "MOD-4"):
        verify_modulus(key, NOTHING)


def test_modulus_with_sixteen_small_factors_is_rejected() -> None:
    product = mpz(1)
    for prime in [prime for prime in small_primes() if prime > 60_000][:16]:
        product *= prime
    key = PublicKey(TOY, product * prime_completing(product))
    assert key.n.bit_length() == 512
    with refused(InvalidProof, "MOD-4"):
        verify_modulus(key, NOTHING)


def test_modulus_with_factor_just_above_trial_division_bound_is_accepted() -> None:
    """Just above the bound the certificate holds: such a modulus exists, and A41 shows what it cannot do."""
    assert small_primes()[-1] == 1_048_573 < MOD_TRIAL_BOUND
    factor = gmpy2.next_prime(mpz(MOD_TRIAL_BOUND))
    while factor % 4 != 3:
        factor = gmpy2.next_prime(factor)
    q = prime_completing(factor)
    key = PublicKey(TOY, factor * q)
    verify_modulus(key, prove_modulus(key, factor, q))


def test_key_record_whose_modulus_has_small_factor_is_rejected() -> None:
    p = mpz(1_048_571)  # 3 modulo 4
    assert p % 4 == 3
    honest, _ = deal_by_hand(blum_prime(256), blum_prime(256))
    verify_key_record(honest, PLAN)
    crooked, shares = deal_by_hand(p, prime_completing(p))
    assert shares
    with refused(InvalidProof, "MOD-4"):
        verify_key_record(crooked, PLAN)


def test_key_record_with_truncated_modulus_certificate_is_rejected() -> None:
    """The record's format takes any number up to twice the right one; the verifier's constant decides."""
    keys = dealt()[0].record
    for roots, squares in (((), ()), (keys.certificate.roots[:-1], keys.certificate.square_roots)):
        certificate = CertificateRecord.make(roots=roots, square_roots=squares)
        with refused(InvalidProof, "MOD-5"):
            verify_key_record(keys.replace(certificate=certificate), PLAN)
    zero = bytes(parameter_set("toy-512").number_bytes)
    certificate = keys.certificate.replace(roots=(zero, *keys.certificate.roots[1:]))
    with refused(InvalidProof, "MOD-6"):
        verify_key_record(keys.replace(certificate=certificate), PLAN)
    short = keys.certificate.replace(roots=(keys.certificate.roots[0][1:], *keys.certificate.roots[1:]))
    with pytest.raises(Exception) as caught:
        verify_key_record(keys.replace(certificate=short), PLAN)
    assert caught.value.check == "PAR-3"
    assert not isinstance(caught.value, VerificationError)


def test_modulus_certificate_accepts_negated_square_roots_but_rejects_negated_nth_root() -> None:
    key, p, q = factored_key()
    certificate = prove_modulus(key, p, q)
    verify_modulus(
        key, ModulusCertificate(certificate.roots, tuple(key.n - r for r in certificate.square_roots))
    )
    negative = (key.n - certificate.roots[0], *certificate.roots[1:])
    with refused(InvalidProof, "MOD-7"):  # an n-th root is one
        verify_modulus(key, ModulusCertificate(negative, certificate.square_roots))
    assert power(certificate.roots[0], key.n, key.n) != key.n - power(certificate.roots[0], key.n, key.n)
