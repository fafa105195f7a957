# SPDX-License-Identifier: GPL-3.0-or-later
"""Zero-knowledge proof that a trustee's decryption share was computed with their key share (Chaum-Pedersen).

Statement   context, X, position (g, i), verification key v_gi, share X_gi
Witness     key share s
Relation    X_gi^2 = (X^(4 Delta))^s and v_gi = v^s, up to sign

Equality of two discrete logarithms over the integers, the mask long enough to hide the share. Both sides of
each equation are squared, so that elements of order two vanish and many proofs are tested in one batch.

Spec: DEC
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass

from evote._core.crypto.big_integer_arithmetic import (
    RandomBits,
    is_unit,
    mpz,
    power,
    random_bits,
    secret_power,
)
from evote._core.crypto.fiat_shamir_transcript import challenge, u32, u64
from evote._core.crypto.modular_multiplication import PlainResidues
from evote._core.crypto.multi_exponentiation import multi_power
from evote._core.crypto.paillier_public_key import PublicKey, verification_base
from evote._core.proofs.small_order_and_bisection import find_invalid, is_equal_up_to_small_order
from evote.errors import InvalidProof

_DOMAIN = "evote/v1/decryption"
_DRILL_DOMAIN = "evote/v1/drill"


@dataclass(frozen=True, slots=True)
class Position:
    """A trustee's group and member index in the key policy, and the public verification key of their key share.

    Attributes:
        group: Index of the group, from 1.
        member: Index in the group, from 1.
        verification_key: v_gi, derived from the commitments.
    """

    group: int
    member: int
    verification_key: mpz


@dataclass(frozen=True, slots=True)
class DecryptionContext:
    """The value being decrypted, with the data of the tally or test decryption to which its proof is bound.

    Attributes:
        domain: Separates tally and drill.
        items: The first items of the challenge.
        value: X, the unit modulo n whose root is wanted.
    """

    domain: str
    items: tuple[bytes, ...]
    value: mpz


@dataclass(frozen=True, slots=True)
class DecryptionStatement:
    """The public inputs of the proof that a trustee's decryption share is correct.

    Attributes:
        clearing: Delta, the factorial of the largest group's size.
        share_bits: Bound of key shares in bits.
        share: X_gi, the smaller of +-X^(2 Delta s) mod n; untrusted.
    """

    key: PublicKey
    clearing: int
    share_bits: int
    position: Position
    context: DecryptionContext
    share: mpz


@dataclass(frozen=True, slots=True)
class DecryptionProof:
    """The commitments and the response of a decryption share's proof.

    Attributes:
        value_commitment: t1 = (X^(4 Delta))^w in (0, n), a unit.
        key_commitment: t2 = v^w in (0, n), a unit.
        response: z = w + e s in [0, 2^(B + 256 + 128 + 1)).
    """

    value_commitment: mpz
    key_commitment: mpz
    response: mpz


def tally_context(
    key: PublicKey, election: bytes, size: int, root: bytes, unit: str, ciphertext: mpz
) -> DecryptionContext:
    """Return the context that binds a decryption proof to one election, closing log state and encrypted sum (FS-4)."""
    items = (election, u64(size), root, unit.encode(), key.ciphertext_bytes(ciphertext))
    return DecryptionContext(_DOMAIN, items, ciphertext % key.n)


def drill_context(key: PublicKey, keys_digest: bytes, index: int, value: mpz) -> DecryptionContext:
    """Return the context that binds a decryption proof to one election key and one test decryption value (FS-4)."""
    return DecryptionContext(_DRILL_DOMAIN, (keys_digest, u32(index), key.number_bytes(value)), value)


def compute_decryption_share(key: PublicKey, clearing: int, value: mpz, key_share: mpz) -> mpz:
    """Compute a trustee's decryption share of a value X with their key share s: the smaller of +-X^(2 Delta s) mod n.

    It decrypts whatever it is given, so the caller must have computed X from verified ballots. It assumes the key
    for which s was dealt; under another modulus, the result can reveal s.

    Args:
        clearing: Delta, the factorial of the largest group's size.
        value: X in (0, n), a unit.
        key_share: s; secret.

    Spec: DEC-2
    """
    share = secret_power(value, 2 * clearing * key_share, key.n)
    return min(share, key.n - share)


def decryption_challenge(statement: DecryptionStatement, value_commitment: mpz, key_commitment: mpz) -> mpz:
    """Return the Fiat-Shamir challenge of a decryption proof: the hash of its statement and commitments.

    Spec: DEC-P3
    """
    key = statement.key
    position = statement.position
    numbers = (position.verification_key, statement.share, value_commitment, key_commitment)
    items = (*statement.context.items, u32(position.group), u32(position.member))
    return challenge(statement.context.domain, items + tuple(key.number_bytes(number) for number in numbers))


def prove_decryption(
    statement: DecryptionStatement, key_share: mpz, randomness: RandomBits
) -> DecryptionProof:
    """Prove that a decryption share was made with the committed key share.

    It assumes the key and the bound on shares for which s was dealt; with others, the proof can reveal s.

    Args:
        key_share: s; secret.
        randomness: The operating system's source.

    Spec: DEC-P1 to DEC-P3
    """
    key = statement.key
    # DEC-P1. The mask is longer than e s by the statistical slack: a shorter one would leak the share.
    mask = randomness(key.parameters.mask_bits(statement.share_bits))
    # DEC-P2. Commit.
    base = power(statement.context.value, mpz(4 * statement.clearing), key.n)
    value_commitment = secret_power(base, mask, key.n)
    key_commitment = secret_power(verification_base(key, statement.clearing), mask, key.n)
    # DEC-P3. Respond.
    response = mask + decryption_challenge(statement, value_commitment, key_commitment) * key_share
    return DecryptionProof(value_commitment, key_commitment, response)


def check_decryption_ranges(statement: DecryptionStatement, proof: DecryptionProof) -> None:
    """Check that a decryption share and its proof's values are in range, before any equation uses them.

    Raises:
        InvalidProof: DEC-1 ranges and units, DEC-2 the larger of the two signs.

    Spec: DEC-1, DEC-2
    """
    key = statement.key
    numbers = (statement.share, proof.value_commitment, proof.key_commitment)
    # DEC-1. Units and ranges. Combining shares can raise one to a negative exponent, which needs its inverse.
    if not all(is_unit(number, key.n) for number in numbers):
        raise InvalidProof("A share or commitment is not a unit modulo n.", check="DEC-1")
    bound = key.parameters.share_response_bits(statement.share_bits)
    if proof.response < 0 or proof.response.bit_length() > bound:
        raise InvalidProof("The response is out of range.", check="DEC-1")
    # DEC-2. The smaller sign. The equations use only the share's square, so both signs would pass them.
    if 2 * statement.share > key.n:
        raise InvalidProof("The share is the larger of its two signs.", check="DEC-2")


def verify_decryption(statement: DecryptionStatement, proof: DecryptionProof) -> None:
    """Verify the proof that one trustee's decryption share is correct.

    It assumes a key that has passed `verify_key_record`; under another key, a false proof can pass.

    Args:
        statement: Context rebuilt by the caller; the share in it untrusted.
        proof: Untrusted.

    Raises:
        InvalidProof: Not proven; `check` is the step, DEC-1 to DEC-4.

    Spec: DEC-1 to DEC-4
    """
    check_decryption_ranges(statement, proof)
    _verify_equations((statement, proof))


DecryptionItem = tuple[DecryptionStatement, DecryptionProof]


def _verify_equations(item: DecryptionItem) -> None:
    """Check the two equations of one decryption proof (DEC-3, DEC-4); raise `InvalidProof` if one fails."""
    statement, proof = item
    key = statement.key
    n = statement.key.n
    e = decryption_challenge(statement, proof.value_commitment, proof.key_commitment)
    # DEC-3. (X^(4 Delta))^z = t1 (X_gi^2)^e up to a factor of small order
    left = power(statement.context.value, 4 * statement.clearing * proof.response, n)
    right = proof.value_commitment * power(statement.share, 2 * e, n) % n
    if not is_equal_up_to_small_order(left, right, n):
        raise InvalidProof("The share does not belong to this value.", check="DEC-3")
    # DEC-4. v^z = t2 v_gi^e likewise
    left = power(verification_base(key, statement.clearing), proof.response, n)
    right = proof.key_commitment * power(statement.position.verification_key, e, n) % n
    if not is_equal_up_to_small_order(left, right, n):
        raise InvalidProof("The share was not made with the trustee's key share.", check="DEC-4")


def find_invalid_decryptions(
    items: Sequence[DecryptionItem], randomness: RandomBits = random_bits
) -> dict[int, InvalidProof]:
    """Verify the proofs of decryption shares in a batch, and return the index and error of each invalid one.

    It assumes a key that has passed `verify_key_record`; under another key, a false proof can pass.

    Args:
        items: Statements of one key and one Delta, with untrusted proofs.
        randomness: For the batch's own exponents; nobody may know them beforehand.

    Spec: DEC-5
    """
    return find_invalid(
        items,
        lambda item: check_decryption_ranges(*item),
        lambda batch: _batch_holds(batch, randomness),
        _verify_equations,
    )


def _batch_holds(items: Sequence[DecryptionItem], randomness: RandomBits) -> bool:
    """Tell whether a batch of decryption proofs holds, by testing a random combination of all their equations.

    Each equation is raised to a random power, and equal bases are merged.

    Spec: DEC-5
    """
    first = items[0][0]
    key = first.key
    n = first.key.n
    bits = first.key.parameters.batch_bits
    left: defaultdict[mpz, mpz] = defaultdict(mpz)
    right: defaultdict[mpz, mpz] = defaultdict(mpz)
    v = verification_base(key, first.clearing)
    for statement, proof in items:
        e = decryption_challenge(statement, proof.value_commitment, proof.key_commitment)
        # With one exponent for both equations, an error in DEC-3 could cancel one in DEC-4.
        rho = randomness(bits) + 1
        sigma = randomness(bits) + 1
        left[statement.context.value] += 4 * statement.clearing * rho * proof.response
        right[proof.value_commitment] += rho
        right[statement.share] += 2 * rho * e
        left[v] += sigma * proof.response
        right[proof.key_commitment] += sigma
        right[statement.position.verification_key] += sigma * e
    left_product = multi_power(list(left), list(left.values()), PlainResidues(n))
    right_product = multi_power(list(right), list(right.values()), PlainResidues(n))
    # Squaring removes factors of order two, which the random exponents would cancel half the time.
    return bool(left_product**2 % n == right_product**2 % n)
