# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' signatures of acts; a lawful quorum signs for the bureau.

Spec: ACT-8
"""

from __future__ import annotations

from typing import Annotated, Literal, Self

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.signing import verify_signature
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Digest, Field, Identifier, SignatureBytes
from evote._core.manifest.model import Mode
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need
from evote.errors import ParameterError, VerificationError


class TrusteeSignature(Part):
    """A trustee's signature on an official election document (a signed act), such as the seal or an amendment."""

    trustee: Identifier
    signature: SignatureBytes


class SignedAct(Document):
    """An official election document, such as the seal or an amendment, that a quorum of trustees signs.

    Only proposals and the acts of test elections may be unsigned.

    Spec: ACT-8
    """

    signatures: Annotated[tuple[TrusteeSignature, ...], Field(max_length=200)]

    @property
    def signers(self) -> tuple[str, ...]:
        """The ids of the trustees whose signatures this official document carries; the signatures are not verified."""
        return tuple(signed.trustee for signed in self.signatures)

    def signed_bytes(self) -> bytes:
        """Return the message that trustees sign: a 32-byte digest of this official document without its signatures.

        Spec: ACT-8
        """
        return framed_digest("evote/v1/act", (self.replace(signatures=()).to_bytes(),))

    def with_signatures(self, *signatures: TrusteeSignature) -> Self:
        """Return a copy of this official document with more trustees' signatures, one per trustee, sorted by id."""
        known = {signed.trustee: signed for signed in (*signatures, *self.signatures)}
        return self.replace(signatures=tuple(known[name] for name in sorted(known)))


class ActSignature(Document):
    """A trustee's signature on an official election document, as a separate file sent from the trustee's machine.

    Spec: ACT-8
    """

    type: Literal["evote/act-signature"] = "evote/act-signature"
    version: Literal[1] = 1
    act: Digest
    trustee: Identifier
    signature: SignatureBytes

    def verify(self, keys: KeyRecord, act: SignedAct) -> TrusteeSignature:
        """Verify a trustee's separately sent signature, and return it in the form that the signed document holds.

        Raises:
            VerificationError: Another act, or an unknown trustee (ACT-8).
            InvalidSignature: It does not verify (ACT-8).

        Spec: ACT-8
        """
        if self.act != act.signed_bytes():
            raise VerificationError(
                "The signature is for another act or an earlier proposal; sign again.",
                check="ACT-8",
                subject=self.trustee,
            )
        signature = TrusteeSignature.make(trustee=self.trustee, signature=self.signature)
        verify_trustee_signature(keys, self.act, signature)
        return signature


def verify_trustee_signature(keys: KeyRecord, message: bytes, signed: TrusteeSignature) -> None:
    """Check that an untrusted signature on an official document's `signed_bytes` is valid and from a trustee.

    Spec: ACT-8
    """
    name = signed.trustee
    try:
        _, trustee = keys.trustee(name)
    except ParameterError:
        raise VerificationError(
            "{trustee} is not a trustee.", trustee=name, check="ACT-8", subject=name
        ) from None
    verify_signature(trustee.key, message, signed.signature, check="ACT-8", subject=name)


def verify_signed_act(keys: KeyRecord, act: SignedAct, mode: Mode) -> None:
    """Check that a quorum of trustees validly signed an untrusted official document, such as the election's seal.

    Every signature is checked. In mode TEST the document may be unsigned.

    Raises:
        VerificationError: Unknown, repeated or unsorted signers, or no lawful quorum (ACT-8).
        InvalidSignature: A signature does not verify (ACT-8).

    Spec: ACT-8
    """
    if not act.signatures and mode == "TEST":
        return
    message = act.signed_bytes()
    for signed in act.signatures:
        verify_trustee_signature(keys, message, signed)
    if list(act.signers) != sorted(set(act.signers)):  # reordering would give another election id
        raise VerificationError(
            "The signatures of the act must be sorted by trustee id, without repeats.", check="ACT-8"
        )
    if need := describe_need(keys, act.signers):
        raise VerificationError(
            "No lawful quorum of the committee has signed the act; missing: {need}.", need=need, check="ACT-8"
        )
