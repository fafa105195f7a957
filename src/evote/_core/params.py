# SPDX-License-Identifier: GPL-3.0-or-later
"""Cryptographic parameter sets (key and proof sizes), and the size limits of an election.

Spec: PAR
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from evote.errors import ParameterError


@dataclass(frozen=True, slots=True)
class ParameterSet:
    """A named set of cryptographic sizes, for the Paillier key and the proofs; in bits unless a name says bytes.

    Attributes:
        name: As written in manifests and key records.
        modulus_bits: Exact length of the Paillier modulus n.
        toy: True for a set that protects nothing and serves tests only.

    Spec: PAR-1
    """

    name: str
    modulus_bits: int
    toy: bool = False
    challenge_bits: int = 256
    slack_bits: int = 128
    batch_bits: int = 128

    @property
    def number_bytes(self) -> int:
        """The encoded size, in bytes, of a number modulo the Paillier modulus n."""
        return self.modulus_bits // 8

    @property
    def ciphertext_bytes(self) -> int:
        """The encoded size of a Paillier ciphertext, a number modulo n squared."""
        return self.modulus_bits // 4

    @property
    def challenge_bytes(self) -> int:
        """The encoded size of a proof's Fiat-Shamir challenge."""
        return self.challenge_bits // 8

    @property
    def nonce_bits(self) -> int:
        """The bit length of the random exponent used to encrypt a ballot (A in the specification)."""
        return self.modulus_bits // 2

    @property
    def response_bits(self) -> int:
        """The bit length of a response in the zero-knowledge proof that a ballot is valid (Z in the specification)."""
        return self.nonce_bits + self.challenge_bits + self.slack_bits

    @property
    def response_bytes(self) -> int:
        """The encoded size, in bytes, of a response in the zero-knowledge proof that a ballot is valid."""
        return self.response_bits // 8

    @property
    def capacity_bits(self) -> int:
        """How many plaintext bits the packed vote counters of one contest may occupy together (PAR-4)."""
        return self.modulus_bits // 2 - 2

    def share_bits(self, ceremony: str) -> int:
        """Return the bit length of a key share (B in the specification), for a key with one group of trustees.

        It is longer after distributed key generation, which shares the key over the integers. So does a dealer if
        there are several groups: for a given key, read `KeyRecord.share_bits`.
        """
        return self.modulus_bits + (0 if ceremony == "dealer" else INTEGER_SHARE_EXTRA_BITS)

    def mask_bits(self, share_bits: int) -> int:
        """Return the bit length of the random mask that hides a `share_bits`-bit key share in a decryption proof."""
        return share_bits + self.challenge_bits + self.slack_bits

    def share_response_bits(self, share_bits: int) -> int:
        """Return the bit length of the response in a trustee's zero-knowledge proof of correct decryption."""
        return self.mask_bits(share_bits) + 1

    def share_response_bytes(self, share_bits: int) -> int:
        """Return the size, in bytes, of the response in a trustee's zero-knowledge proof of correct decryption."""
        return (self.share_response_bits(share_bits) + 7) // 8


_SETS: Final = {
    parameters.name: parameters
    for parameters in (
        ParameterSet("evote-3072", 3072),
        ParameterSet("evote-4096", 4096),
        ParameterSet("evote-2048", 2048),
        ParameterSet("toy-512", 512, toy=True),
    )
}
PARAMETER_NAMES: Final = tuple(_SETS)
"""The names of all parameter sets."""
DEFAULT_PARAMETERS: Final = "evote-3072"
"""The name of the parameter set for real elections."""
LEGACY_PARAMETERS: Final = frozenset({"evote-2048"})  # allowed until 2030, with a warning in every report

MOD_ROOTS: Final = 8  # n-th roots in a modulus certificate
MOD_SQUARES: Final = 128  # square roots in a modulus certificate
MOD_TRIAL_BOUND: Final = 1 << 20  # lower bound on the prime factors of a modulus
DRILL_VALUES: Final = 48  # random test ciphertexts that the trustees decrypt before sealing
# Sharing over the integers, in bits beyond |n|: the coefficients that hide a polynomial's constant, and a key share.
COEFFICIENT_EXTRA_BITS: Final = 208
INTEGER_SHARE_EXTRA_BITS: Final = 320
MAX_GROUP_SIZE: Final = 20
"""The most trustees in one group of a key policy."""
MAX_PROFESSION_BYTES: Final = 64 << 20
"""The size limit of a profession de foi or an attached text."""
MAX_CONTESTS: Final = 1000
MAX_OPTIONS: Final = 256  # lists and blank in one contest


def parameter_set(name: str) -> ParameterSet:
    """Return a parameter set by name, or raise `ParameterError` (PAR-1)."""
    found = _SETS.get(name)
    if found is None:
        raise ParameterError(
            "There is no parameter set {name!r}; use one of {names}.",
            name=name,
            names=", ".join(_SETS),
            check="PAR-1",
        )
    return found


# Limits on one ballot of questions (QST-6): linear forms in its proof, ciphertexts, and sums to decrypt.
MAX_FORMS: Final = 750
MAX_CIPHERTEXTS: Final = 200
MAX_SUMS: Final = 8

MAX_AMENDMENTS: Final = 100
