# SPDX-License-Identifier: GPL-3.0-or-later
"""The published files of the election key: `keys.json`, `circle.json` and `drill.json`.

Spec: KEY, DKG, DRL
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from hashlib import sha256
from typing import Annotated, ClassVar, Final, Literal

from evote._core.crypto.big_integer_arithmetic import decode_number, encode_number, mpz, power
from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.paillier_public_key import ModulusCertificate, PublicKey, delta
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Digest, Field, Identifier, PublicKeyBytes, SignatureBytes, Text
from evote._core.manifest.model import Mode
from evote._core.params import DRILL_VALUES, MAX_GROUP_SIZE, MOD_ROOTS, MOD_SQUARES, parameter_set
from evote._core.proofs.decryption import (
    DecryptionContext,
    DecryptionItem,
    DecryptionProof,
    DecryptionStatement,
    Position,
)
from evote.errors import ParameterError
from evote.phrases import Phrase

Index = Annotated[int, Field(ge=1, le=MAX_GROUP_SIZE)]
KEY_ALREADY_USED: Final = Phrase("This key has already served another election. Make a new key.")


class TrusteeRecord(Part):
    """A trustee's public entry in `keys.json`, with the Ed25519 key that verifies their signatures."""

    index: Index
    id: Identifier
    name: Text
    role: Text
    key: PublicKeyBytes


class KeyGroup(Part):
    """A group of trustees with its threshold and the commitments to its sharing polynomial, constant term first."""

    id: Identifier
    threshold: Index
    size: Index
    commitments: Annotated[tuple[Bytes, ...], Field(min_length=1, max_length=MAX_GROUP_SIZE)]
    trustees: Annotated[tuple[TrusteeRecord, ...], Field(min_length=1, max_length=3 * MAX_GROUP_SIZE)]


class CertificateRecord(Part):
    """The proof that the election key's Paillier modulus is well formed, encoded as bytes for `keys.json`."""

    roots: Annotated[tuple[Bytes, ...], Field(max_length=2 * MOD_ROOTS)]
    square_roots: Annotated[tuple[Bytes, ...], Field(max_length=2 * MOD_SQUARES)]


class KeyRecord(Document):
    """`keys.json`: everything public about the election key."""

    _is_read_often: ClassVar[bool] = True

    type: Literal["evote/keys"] = "evote/keys"
    version: Literal[1] = 1
    mode: Mode
    parameters: str
    ceremony: Literal["dealer", "distributed"]
    modulus: Bytes
    share_bits: Annotated[int, Field(ge=1, le=1 << 16)]
    groups: Annotated[tuple[KeyGroup, ...], Field(min_length=1, max_length=10)]
    certificate: CertificateRecord

    @cached_property
    def public_key(self) -> PublicKey:
        """The election's Paillier public key; not to be trusted until its modulus certificate has been verified.

        Raises:
            EncodingError: Wrong width (PAR-3).
            ParameterError: Unknown parameter set (PAR-1), or a modulus that is even or too short (MOD-1).
        """
        sizes = parameter_set(self.parameters)
        n = mpz(int.from_bytes(self.modulus, "big"))
        if len(self.modulus) != sizes.number_bytes or n.bit_length() != sizes.modulus_bits or n % 2 == 0:
            raise ParameterError("The modulus is even or has the wrong length for its set.", check="MOD-1")
        return PublicKey(sizes, n)

    @cached_property
    def clearing(self) -> int:
        """Delta, the factorial of the largest trustee group's size, which makes Lagrange coefficients integers."""
        return delta(max(group.size for group in self.groups))

    @cached_property
    def modulus_certificate(self) -> ModulusCertificate:
        """The proof that the election key's modulus is well formed, decoded from bytes to numbers."""
        key = self.public_key
        return ModulusCertificate(
            tuple(key.read_number(root) for root in self.certificate.roots),
            tuple(key.read_number(root) for root in self.certificate.square_roots),
        )

    @property
    def is_distributed(self) -> bool:
        """Whether the key came from distributed key generation rather than from a dealer."""
        return self.ceremony == "distributed"

    def commitments(self, group: int) -> tuple[mpz, ...]:
        """Return the commitments to a trustee group's secret sharing polynomial as numbers; `group` counts from 1."""
        return tuple(self.public_key.read_number(data) for data in self.groups[group - 1].commitments)

    @cached_property
    def positions(self) -> dict[tuple[int, int], Position]:
        """Every key share's (group, member) position, with the public verification key of that share.

        The verification key of member i in group g is the product of A_gk^(i^k) over the group's commitments A_gk.
        """
        n = self.public_key.n
        found = {}
        for g, group in enumerate(self.groups, 1):
            commitments = self.commitments(g)
            for i in range(1, group.size + 1):
                value = mpz(1)
                for commitment in reversed(commitments):  # Horner's rule, in the exponent
                    value = power(value, mpz(i), n) * commitment % n
                found[g, i] = Position(g, i, value)
        return found

    def trustee(self, trustee_id: str) -> tuple[Position, TrusteeRecord]:
        """Look up a trustee by id, and return their key share's position (group and member) and their public entry.

        Raises:
            ParameterError: Nobody has this id (KEY-8).
        """
        for g, group in enumerate(self.groups, 1):
            for trustee in group.trustees:
                if trustee.id == trustee_id and (g, trustee.index) in self.positions:
                    return self.positions[g, trustee.index], trustee
        raise ParameterError("No trustee is called {trustee!r}.", trustee=trustee_id, check="KEY-8")

    @property
    def trustees(self) -> tuple[TrusteeRecord, ...]:
        """The public entries of all trustees who hold a share of the election key, in order."""
        return tuple(trustee for group in self.groups for trustee in group.trustees)

    def still_needed(self, trustee_ids: Iterable[str]) -> dict[str, int]:
        """Return how many more trustees each group needs for a quorum, by group id; empty once there is a quorum.

        A delegate and their substitute hold one share and count once.

        Args:
            trustee_ids: The trustees who have given a decryption share, or signed.

        Raises:
            ParameterError: One of them is not a trustee (KEY-8).

        Spec: RES-3, ACT-7
        """
        places = {(position.group, position.member) for position, _ in map(self.trustee, trustee_ids)}
        missing = {}
        for g, group in enumerate(self.groups, 1):
            present = sum(place[0] == g for place in places)
            if present < group.threshold:
                missing[group.id] = group.threshold - present
        return missing


class Voucher(Part):
    """A participant's signature on the result of distributed key generation; `trustee` is empty for an observer."""

    name: Text
    trustee: Annotated[str, Field(max_length=64)]
    key: PublicKeyBytes
    signature: SignatureBytes


class Absence(Part):
    """A trustee's signed statement, made beforehand, that they take no part in distributed key generation."""

    trustee: Identifier
    signature: SignatureBytes

    @staticmethod
    def statement(trustee: str) -> bytes:
        """Return the message that a trustee signs to declare their absence from distributed key generation.

        No participant signs it, so none can pass as absent.
        """
        return framed_digest("evote/v1/circle-absent", [trustee.encode()])


class CircleRecord(Document):
    """`circle.json`: the signatures that attest that the key was generated jointly, without a dealer.

    Attributes:
        accepts_unreviewed: Whether the committee has accepted that nobody from outside has reviewed the protocol.
    """

    type: Literal["evote/circle"] = "evote/circle"
    version: Literal[2] = 2
    attempt: Digest
    keys: Digest
    accepts_unreviewed: bool
    participants: Annotated[tuple[Voucher, ...], Field(min_length=3, max_length=9)]
    absent: Annotated[tuple[Absence, ...], Field(max_length=600)]

    def statement(self) -> bytes:
        """Return the digest that every participant signs to attest distributed key generation.

        It covers the attempt, the resulting key and the participants.

        Spec: DKG-P11
        """
        items = [self.attempt, self.keys, bytes([self.accepts_unreviewed])]
        for participant in self.participants:
            items += participant.name.encode(), participant.trustee.encode(), participant.key
        return framed_digest("evote/v1/circle-joined", items)


class ProvenShare(Part):
    """A trustee's decryption share with its proof of correctness (commitments t1 and t2, response z), as bytes."""

    share: Bytes
    value_commitment: Bytes
    key_commitment: Bytes
    response: Bytes

    def numbers(self, keys: KeyRecord) -> tuple[mpz, DecryptionProof]:
        """Decode the decryption share and its proof from bytes to numbers.

        Raises:
            EncodingError: A number has the wrong width (PAR-3).
        """
        key = keys.public_key
        width = key.parameters.share_response_bytes(keys.share_bits)
        proof = DecryptionProof(
            key.read_number(self.value_commitment),
            key.read_number(self.key_commitment),
            decode_number(self.response, width),
        )
        return key.read_number(self.share), proof

    def item(self, keys: KeyRecord, position: Position, context: DecryptionContext) -> DecryptionItem:
        """Return this decryption share's proof together with the statement against which it must be verified.

        Raises `EncodingError` if a number has the wrong width.
        """
        share, proof = self.numbers(keys)
        statement = DecryptionStatement(
            keys.public_key, keys.clearing, keys.share_bits, position, context, share
        )
        return statement, proof

    @classmethod
    def of(cls, keys: KeyRecord, share: mpz, proof: DecryptionProof) -> ProvenShare:
        """Encode a decryption share and its proof as fixed-width bytes."""
        key = keys.public_key
        return cls.make(
            share=key.number_bytes(share),
            value_commitment=key.number_bytes(proof.value_commitment),
            key_commitment=key.number_bytes(proof.key_commitment),
            response=encode_number(proof.response, key.parameters.share_response_bytes(keys.share_bits)),
        )


class DrillContribution(Document):
    """A trustee's 32 random bytes, from which the values of the test decryption (the drill) are derived."""

    type: Literal["evote/drill-contribution"] = "evote/drill-contribution"
    version: Literal[1] = 1
    keys: Digest
    group: Index
    member: Index
    value: Digest


class DrillShares(Document):
    """A trustee's proved decryption shares of all values of the test decryption (the drill)."""

    max_bytes: ClassVar[int] = 4 << 20

    type: Literal["evote/drill-shares"] = "evote/drill-shares"
    version: Literal[1] = 1
    keys: Digest
    seed: Digest
    group: Index
    member: Index
    values: Annotated[tuple[ProvenShare, ...], Field(min_length=DRILL_VALUES, max_length=DRILL_VALUES)]


class Drill(Document):
    """`drill.json`: the transcript of the test decryption, which shows that every required quorum can decrypt."""

    max_bytes: ClassVar[int] = 64 << 20
    _is_read_often: ClassVar[bool] = True

    type: Literal["evote/drill"] = "evote/drill"
    version: Literal[1] = 1
    keys: Digest
    contributions: Annotated[tuple[DrillContribution, ...], Field(max_length=200)]
    shares: Annotated[tuple[DrillShares, ...], Field(max_length=200)]
    roots: Annotated[tuple[Bytes, ...], Field(min_length=DRILL_VALUES, max_length=DRILL_VALUES)]


def modulus_name(keys: KeyRecord) -> str:
    """Return a key's name in a list of used keys. It is not the digest: one key can be put into another record."""
    return sha256(f"{keys.public_key.n:x}".encode()).hexdigest()
