# SPDX-License-Identifier: GPL-3.0-or-later
"""Key generation by a trusted dealer: generate the key, prove its modulus, share it among trustees, forget it.

Spec: KEY-1 to KEY-4
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from functools import cached_property

from evote._core.crypto.big_integer_arithmetic import (
    encode_number,
    inverse,
    mpz,
    random_below,
    random_bits,
    secret_power,
)
from evote._core.crypto.paillier_phe_wrapper import decrypt_integer
from evote._core.crypto.paillier_public_key import PublicKey, delta, verification_base
from evote._core.crypto.safe_prime_generation import safe_prime_pair
from evote._core.crypto.shamir import evaluate, random_polynomial
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.model import Election
from evote._core.manifest.trustee_threshold_policy import Group, KeyPolicy
from evote._core.params import COEFFICIENT_EXTRA_BITS, INTEGER_SHARE_EXTRA_BITS
from evote._core.proofs.modulus_certificate import prove_modulus
from evote._core.record.key_share import KeyShare, KeyShareSecret
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import CertificateRecord, KeyGroup, KeyRecord, TrusteeRecord
from evote.errors import StateError, verify_type


@dataclass(frozen=True)
class Deal:
    """An election key that one dealer has generated and split: its public record and every trustee's share.

    The private key itself is gone.

    Attributes:
        record: The public key, and the commitments against which shares are checked.
        secrets: Trustee id -> the content of their share file; secret.
    """

    record: KeyRecord
    secrets: dict[str, KeyShareSecret] = field(repr=False)

    @cached_property
    def shares(self) -> dict[str, KeyShare]:
        """The secret share of the election's private key that each trustee is dealt, by trustee id."""
        return {
            trustee: KeyShare.of(self.record, trustee, secret) for trustee, secret in self.secrets.items()
        }


def deal_keys(plan: Election, progress: Callable[[], None] | None = None) -> Deal:
    """Generate an election key on one machine and split it into the trustees' shares.

    The factors and the secret exponent exist only during this call.

    Args:
        plan: A checked manifest or draft, which gives the parameter set, key policy and mode.
        progress: Called about twice a second during the search for primes.

    Returns:
        The public record, already verified, and a secret for each trustee.

    Raises:
        StateError: The new key failed its self-test; deal again (KEY-6).

    Spec: KEY-1 to KEY-4, KEY-6
    """
    verify_type("plan", plan, Election)
    return deal_from_primes(plan, *safe_prime_pair(plan.sizes.modulus_bits // 2, progress))


def deal_from_primes(plan: Election, p: mpz, q: mpz) -> Deal:
    """Split the key with these secret factors; for an election they must be safe primes.

    Other primes can be dealt if they are 3 modulo 4, and neither (p - 1)/2 nor (q - 1)/2 has a factor in Delta.
    """
    parameters = plan.sizes
    policy = plan.policy
    key = PublicKey(parameters, p * q)
    _self_test(key, p, q)
    order = (p >> 1) * (q >> 1)  # m' = p' q'
    clearing = delta(max(group.size for group in policy.groups))
    v = verification_base(key, clearing)

    # KEY-P2, KEY-P3. The secret is d = 1/n mod m', the exponent that takes n-th roots. Each group gets one summand of
    # it, so that a quorum of every group is needed, and shares its summand with Shamir's scheme.
    if _needs_integer_shares(policy):
        polynomials = _integer_polynomials(key, policy, order, clearing)
        share_modulus = None
        share_bits = parameters.modulus_bits + INTEGER_SHARE_EXTRA_BITS
    else:
        polynomials = _modular_polynomials(key, policy, order)
        share_modulus = order
        share_bits = parameters.modulus_bits
    secrets: dict[str, KeyShareSecret] = {}
    groups = []
    for group, polynomial in zip(policy.groups, polynomials, strict=True):
        # KEY-P4. Feldman commitments: anybody can check a share against them, and they reveal no coefficient.
        commitments = tuple(
            key.number_bytes(secret_power(v, coefficient, key.n)) for coefficient in polynomial
        )
        for member in group.members:  # a substitute has the delegate's index, hence the same share
            share = encode_number(evaluate(polynomial, member.index, share_modulus), share_bits // 8)
            seed = SigningKey.generate().seed_bytes()
            secrets[member.id] = KeyShareSecret.make(key_share=share, signing_seed=seed)
        groups.append(_public_group(group, commitments, secrets))

    # KEY-P5. Only the factors can certify the modulus.
    certificate = prove_modulus(key, p, q)
    record = KeyRecord.make(
        mode=plan.mode,
        parameters=parameters.name,
        ceremony="dealer",
        modulus=key.n_bytes,
        share_bits=share_bits,
        groups=tuple(groups),
        certificate=CertificateRecord.make(
            roots=tuple(key.number_bytes(root) for root in certificate.roots),
            square_roots=tuple(key.number_bytes(root) for root in certificate.square_roots),
        ),
    )

    # KEY-P6. Check the record as any auditor will (MOD, KEY-6). KEY-5 is left to `open_key_share`.
    verify_key_record(record, plan)
    return Deal(record, secrets)


def _needs_integer_shares(policy: KeyPolicy) -> bool:
    """Tell whether shares that were reduced modulo m' could reveal m', and so the factors, to less than a quorum.

    The reduction shows to whoever reaches a group's threshold. Only with one group are they always a quorum.
    """
    return len(policy.groups) > 1


def _modular_polynomials(key: PublicKey, policy: KeyPolicy, order: mpz) -> Iterator[tuple[mpz, ...]]:
    """Yield each group's secret polynomial modulo m', constant first (KEY-P2, KEY-P3)."""
    summands = _additive_shares(inverse(key.n, order), len(policy.groups), order)
    for group, summand in zip(policy.groups, summands, strict=True):
        yield random_polynomial(summand, group.threshold - 1, order)


def _integer_polynomials(
    key: PublicKey, policy: KeyPolicy, order: mpz, clearing: int
) -> Iterator[tuple[mpz, ...]]:
    """Yield each group's secret polynomial over the integers, constant first (KEY-P2, KEY-P3)."""
    # An integer share f(i) reveals the constant modulo i. So each constant is a multiple of Delta, which is 0 modulo
    # every i, and it is d/Delta that is split.
    summands = _additive_shares(inverse(clearing * key.n, order), len(policy.groups), order)
    # Nothing wraps around, so the other coefficients hide the constant only by being much longer.
    bits = key.parameters.modulus_bits + COEFFICIENT_EXTRA_BITS
    for group, summand in zip(policy.groups, summands, strict=True):
        yield (clearing * summand, *(random_bits(bits) for _ in range(group.threshold - 1)))


def _additive_shares(secret: mpz, parts: int, order: mpz) -> list[mpz]:
    """Split a secret into summands modulo `order`, all but the last at random."""
    summands = [random_below(order) for _ in range(parts - 1)]
    return [*summands, (secret - sum(summands)) % order]


def _public_group(
    group: Group, commitments: tuple[bytes, ...], shares: dict[str, KeyShareSecret]
) -> KeyGroup:
    """Build a trustee group's entry in `keys.json`: the commitments to its key shares, and its public signing keys."""
    return KeyGroup.make(
        id=group.id,
        threshold=group.threshold,
        size=group.size,
        commitments=commitments,
        trustees=tuple(
            TrusteeRecord.make(
                index=member.index,
                id=member.id,
                name=member.name,
                role=member.role,
                key=SigningKey.from_seed(shares[member.id].signing_seed).public,
            )
            for member in group.members
        ),
    )


def _self_test(key: PublicKey, p: mpz, q: mpz) -> None:
    """Test a new election key: check that an independent implementation decrypts a ballot-like ciphertext."""
    message = random_bits(key.parameters.capacity_bits)
    blinding = secret_power(key.base, random_bits(key.parameters.nonce_bits), key.square)
    if decrypt_integer(key, p, q, key.message_power(message) * blinding % key.square) != message:
        raise StateError("The new key does not decrypt; deal again.", check="KEY-6")
