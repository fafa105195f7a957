# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' signatures of acts; a lawful quorum signs for the bureau.

Spec: ACT-8
"""

from __future__ import annotations

from typing import Annotated, Literal, Self

from evote.crypto.signing import verify_signature
from evote.crypto.transcript import framed_digest
from evote.encoding import Digest, Document, Field, Identifier, Part, SignatureBytes
from evote.errors import ParameterError, VerificationError
from evote.manifest import Mode
from evote.record.keys import KeyRecord
from evote.record.quorum import describe_need


class TrusteeSignature(Part):
    """A trustee's signature of an act."""

    trustee: Identifier
    signature: SignatureBytes


class SignedAct(Document):
    """An act of the bureau; only proposals and test acts may be unsigned.

    Spec: ACT-8
    """

    signatures: Annotated[tuple[TrusteeSignature, ...], Field(max_length=200)]

    @property
    def signers(self) -> tuple[str, ...]:
        """Ids of those who have signed it, unverified."""
        return tuple(one.trustee for one in self.signatures)

    def signed_bytes(self) -> bytes:
        """Return what trustees sign: 32 bytes, a digest of this act without its signatures.

        Spec: ACT-8
        """
        return framed_digest("evote/v1/act", (self.replace(signatures=()).to_bytes(),))

    def with_signatures(self, *signatures: TrusteeSignature) -> Self:
        """Return this act with more signatures, one per trustee, sorted by id."""
        known = {one.trustee: one for one in (*signatures, *self.signatures)}
        return self.replace(signatures=tuple(known[name] for name in sorted(known)))


class ActSignature(Document):
    """A trustee's signature of an act, as a separate file sent from the trustee's machine.

    Spec: ACT-8
    """

    type: Literal["evote/act-signature"] = "evote/act-signature"
    version: Literal[1] = 1
    act: Digest
    trustee: Identifier
    signature: SignatureBytes

    def verify(self, keys: KeyRecord, act: SignedAct) -> TrusteeSignature:
        """Check the signature and return it in the form used in the act.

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
        mine = TrusteeSignature.make(trustee=self.trustee, signature=self.signature)
        verify_trustee_signature(keys, self.act, mine)
        return mine


def verify_trustee_signature(keys: KeyRecord, message: bytes, one: TrusteeSignature) -> None:
    """Check that an untrusted signature of an act's `signed_bytes` is valid and comes from a trustee.

    Spec: ACT-8
    """
    try:
        _, trustee = keys.trustee(one.trustee)
    except ParameterError:
        raise VerificationError(
            "{trustee} is not a trustee.",
            trustee=one.trustee,
            check="ACT-8",
            subject=one.trustee,
        ) from None
    verify_signature(trustee.key, message, one.signature, check="ACT-8", subject=one.trustee)


def verify_signed_act(keys: KeyRecord, act: SignedAct, mode: Mode) -> None:
    """Check all signatures of an untrusted act and require a lawful quorum; in mode TEST it may be unsigned.

    Raises:
        VerificationError: Unknown, repeated or unsorted signers, or no lawful quorum (ACT-8).
        InvalidSignature: A signature does not verify (ACT-8).

    Spec: ACT-8
    """
    if not act.signatures and mode == "TEST":
        return
    message = act.signed_bytes()
    for one in act.signatures:
        verify_trustee_signature(keys, message, one)
    if list(act.signers) != sorted(set(act.signers)):  # reordering would give another election id
        raise VerificationError(
            "The signatures of the act must be sorted by trustee id, without repeats.", check="ACT-8"
        )
    if need := describe_need(keys, act.signers):
        raise VerificationError(
            "No lawful quorum of the bureau has signed the act; missing: {need}.", need=need, check="ACT-8"
        )
