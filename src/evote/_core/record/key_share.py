# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's key share: in clear, in its encrypted file, and the signed statements that it opens or was destroyed.

Spec: KEY-5, KEY-10, KEY-12, DEC
"""

from __future__ import annotations

from dataclasses import asdict, dataclass, field
from typing import Annotated, ClassVar, Literal, Self, TypeVar

from evote._core.crypto.big_integer_arithmetic import RandomBits, decode_number, mpz, random_bits
from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.password_encryption import PasswordBox
from evote._core.crypto.signing import SigningKey, verify_signature
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Count, Digest, Field, Identifier, Text, Time
from evote._core.proofs.decryption import (
    DecryptionContext,
    DecryptionStatement,
    Position,
    compute_decryption_share,
    prove_decryption,
)
from evote._core.record.keys import Index, KeyRecord, ProvenShare, TrusteeRecord
from evote._core.record.signatures import ActSignature, SignedAct
from evote.errors import ParameterError, StateError, VerificationError


@dataclass(frozen=True)
class KeyShare:
    """A trustee's part of the election's private key, in clear. Keep it at rest only with `encrypt_share`.

    Attributes:
        position: The group and index of the share, and its public verification key.
        trustee: The trustee who holds the share.
        secret: s in [0, 2^B); secret.
        signing_key: Signs the trustee's acts; secret.
        key_digest: The fingerprint of the only key record that the share serves; None for a share built by hand.
    """

    position: Position
    trustee: TrusteeRecord
    secret: mpz = field(repr=False)
    signing_key: SigningKey = field(repr=False)
    key_digest: bytes | None = None

    @classmethod
    def of(cls, keys: KeyRecord, trustee_id: str, secret: KeyShareSecret) -> Self:
        """Decode a trustee's key share from its file's decrypted contents, without checking it against commitments.

        Raises `EncodingError` if it is malformed (PAR-3).
        """
        value = decode_number(secret.key_share, (keys.share_bits + 7) // 8)
        return cls(*keys.trustee(trustee_id), value, SigningKey.from_seed(secret.signing_seed), keys.digest())


def prove_share(
    keys: KeyRecord, share: KeyShare, context: DecryptionContext, randomness: RandomBits = random_bits
) -> ProvenShare:
    """Compute a trustee's decryption share of one value, with its zero-knowledge proof.

    Args:
        keys: The key record, verified.
        share: Secret.
        context: The value and where it comes from; computed by the caller, never read from outside.
        randomness: The operating system's source.

    Spec: DEC-2, DEC-P1 to DEC-P3
    """
    key = keys.public_key
    value = compute_decryption_share(key, keys.clearing, context.value, share.secret)
    statement = DecryptionStatement(key, keys.clearing, keys.share_bits, share.position, context, value)
    return ProvenShare.of(keys, value, prove_decryption(statement, share.secret, randomness))


def verify_own_share(keys: KeyRecord, share: KeyShare) -> None:
    """Raise StateError unless a trustee's key share belongs to this election key (KEY-8)."""
    # Anybody can copy a trustee's entry into another key record. A power of the share modulo a number of their
    # choice, or a proof with a mask of the length of their choice, would reveal the share.
    if share.trustee not in keys.trustees or share.key_digest not in (None, keys.digest()):
        raise StateError(
            "The key share belongs to another election.", check="KEY-8", subject=share.trustee.id
        )


def sign_act(keys: KeyRecord, act: SignedAct, share: KeyShare) -> ActSignature:
    """Return a trustee's signature on an act of the bureau, such as the opening or closing of the vote.

    The caller must have verified the act and `keys`, and the trustee must have seen the act.

    Raises:
        StateError: The secret share belongs to another election (KEY-8).

    Spec: ACT-8
    """
    verify_own_share(keys, share)
    message = act.signed_bytes()
    return ActSignature.make(act=message, trustee=share.trustee.id, signature=share.signing_key.sign(message))


class SealedSecret(Part):
    """A secret encrypted under an activation code: Argon2id, then ChaCha20-Poly1305."""

    salt: Bytes
    memory_kib: Count
    passes: Count
    lanes: Count
    nonce: Bytes
    ciphertext: Bytes

    @classmethod
    def of(cls, box: PasswordBox) -> SealedSecret:
        """Convert a password-encrypted secret, as `encrypt_with_password` returns it, to its stored JSON form."""
        return cls.make(**asdict(box))

    @property
    def box(self) -> PasswordBox:
        """The encrypted secret in the form that `password_encryption.decrypt_with_password` takes."""
        return PasswordBox(**dict(self))


class KeyShareHeader(Part):
    """The public header of a trustee's key share file, which is authenticated together with the encrypted share."""

    keys: Digest
    trustee: Identifier
    name: Text
    role: Text
    group: Index
    member: Index


class KeyShareFile(Document):
    """The file that a trustee keeps: a public header, and their key share encrypted under their activation code."""

    max_bytes: ClassVar[int] = 64 << 10

    type: Literal["evote/key-share"] = "evote/key-share"
    version: Literal[1] = 1
    header: KeyShareHeader
    sealed: SealedSecret


class KeyShareSecret(Document):
    """The secret contents of a trustee's key share file: the key share and the seed of their signing key."""

    type: Literal["evote/key-share-secret"] = "evote/key-share-secret"
    version: Literal[1] = 1
    key_share: Annotated[Bytes, Field(repr=False)]
    signing_seed: Annotated[Bytes, Field(repr=False, min_length=32, max_length=32)]


class ShareStatement(Document):
    """Base class of a trustee's signed statements that their key share was checked or destroyed.

    They are signed with the signing key in the share file.
    """

    version: Literal[1] = 1
    election: Digest
    trustee: Identifier
    time: Time
    signature: Annotated[Bytes, Field(max_length=64)]

    def signed_bytes(self) -> bytes:
        """Return the message that a trustee signs: a digest of this statement on their key share, unsigned."""
        return framed_digest("evote/v1/share-statement", (self.replace(signature=b"").to_bytes(),))


class ShareCheck(ShareStatement):
    """`checked.json`: a trustee's statement that their key share decrypted and matched its commitment at this time."""

    type: Literal["evote/share-check"] = "evote/share-check"


class ShareDestruction(ShareStatement):
    """`destroyed.json`: a trustee's statement that their key share file is destroyed, and no other copy is known.

    `method`: `overwritten` by the software, or the medium destroyed `by-hand`.
    """

    type: Literal["evote/share-destruction"] = "evote/share-destruction"
    method: Literal["overwritten", "by-hand"]


Statement = TypeVar("Statement", bound=ShareStatement)


def sign_statement(bare: Statement, key: SigningKey) -> Statement:
    """Sign a trustee's statement that their key share was checked or destroyed, with their secret signing key.

    Spec: KEY-10, KEY-12
    """
    return bare.replace(signature=key.sign(bare.signed_bytes()))


def verify_statement(keys: KeyRecord, election: bytes, statement: ShareStatement, *, check: str) -> None:
    """Check that an untrusted statement about a key share is for this election and signed by a trustee.

    Errors cite the specification's rule `check`.

    Spec: KEY-10, KEY-12
    """
    name = statement.trustee
    if statement.election != election:
        raise VerificationError("The statement is from another election.", check=check, subject=name)
    try:
        _, trustee = keys.trustee(name)
    except ParameterError:
        raise VerificationError("The statement is not from a trustee.", check=check, subject=name) from None
    verify_signature(trustee.key, statement.signed_bytes(), statement.signature, check=check, subject=name)
