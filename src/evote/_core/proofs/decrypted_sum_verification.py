# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying the decryption of a sum from its published plaintext and nonce.

Statement   ciphertext C of a unit, number of options, digit length b, total weight of the unit's ballots
Witness     none: the opening (m, R) is the proof
Relation    (1 + m n) R^n = C mod n^2, m < 2^(b options), the digits of m add up to the total weight

A Paillier ciphertext has exactly one (m, R), so the count can be checked without trusting anyone.

Spec: OPN
"""

from __future__ import annotations

from dataclasses import dataclass

from evote._core.crypto.big_integer_arithmetic import inverse, is_unit, mpz, power
from evote._core.crypto.paillier_public_key import PublicKey
from evote.errors import InvalidProof


@dataclass(frozen=True, slots=True)
class OpeningStatement:
    """The public inputs for checking the decryption of a sum of ballots: its ciphertext and its counters' layout.

    Attributes:
        ciphertext: C in (0, n^2), a unit.
        options: Number of counters.
        digit_bits: Length b of one counter.
        weight: Total weight of the ballots in C, below 2^b; None for questions, whose plan checks OPN-4.
    """

    key: PublicKey
    ciphertext: mpz
    options: int
    digit_bits: int
    weight: int | None


def open_with_root(statement: OpeningStatement, root: mpz) -> mpz:
    """Decrypt a Paillier ciphertext C, given its untrusted nonce R: return ((C R^-n mod n^2) - 1) / n.

    Raises:
        InvalidProof: R is not a unit (OPN-1), or not the nonce of this ciphertext (OPN-2).
    """
    key = statement.key
    # OPN-1. R is a reduced unit.
    if not is_unit(root, key.n):
        raise InvalidProof("The nonce of the sum is not a unit.", check="OPN-1")
    # OPN-2. C R^-n has the form 1 + m n.
    message_power = statement.ciphertext * inverse(power(root, key.n, key.square), key.square) % key.square
    if message_power % key.n != 1:
        raise InvalidProof("The nonce does not open the sum.", check="OPN-2")
    return message_power // key.n


def decode_counts(statement: OpeningStatement, value: mpz) -> tuple[int, ...]:
    """Split the plaintext of a sum of ballots into its vote counts: blank first, then each candidate list.

    Raises:
        InvalidProof: m is too large (OPN-3), or the counters do not add up to the weight (OPN-4).

    Spec: OPN-3, OPN-4
    """
    bits = statement.digit_bits
    # OPN-3. Under a malicious modulus, ballot proofs hold only modulo its larger factor. This bound is below that
    # factor (PAR-4), so a value within it is the true sum.
    if not 0 <= value < mpz(1) << (bits * statement.options):
        raise InvalidProof("The opened number holds more than the contest's counters.", check="OPN-3")
    mask = (mpz(1) << bits) - 1
    counts = tuple(int(value >> (bits * option) & mask) for option in range(statement.options))
    # OPN-4. The counters add up to the weight, which fits into one of them, so that none has carried.
    if statement.weight is not None and (statement.weight > mask or sum(counts) != statement.weight):
        raise InvalidProof("The counters do not add up to the weight of the ballots.", check="OPN-4")
    return counts


def verify_opening(statement: OpeningStatement, value: mpz, root: mpz) -> tuple[int, ...]:
    """Verify a claimed decryption (plaintext and nonce) of a sum of ballots, and return the vote counts.

    Blank votes come first, then the candidate lists in order.

    Args:
        statement: Recomputed by the caller.
        value: m; untrusted.
        root: R; untrusted.

    Raises:
        InvalidProof: `check` is the step, OPN-1 to OPN-4.

    Spec: OPN-1 to OPN-4
    """
    key = statement.key
    # OPN-1. R is a reduced unit.
    if not is_unit(root, key.n):
        raise InvalidProof("The nonce of the sum is not a unit.", check="OPN-1")
    # OPN-3, OPN-4. They are cheaper than OPN-2, and bound m before it enters the equation.
    counts = decode_counts(statement, value)
    # OPN-2. (1 + m n) R^n = C.
    if key.message_power(value) * power(root, key.n, key.square) % key.square != statement.ciphertext:
        raise InvalidProof("The opening does not match the sum.", check="OPN-2")
    return counts
