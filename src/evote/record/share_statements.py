# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's signed statement that their key share still opens, or has been destroyed.

Spec: KEY-10, KEY-12
"""

from __future__ import annotations

from typing import Annotated, Literal, TypeVar

from evote.crypto.signing import SigningKey, verify_signature
from evote.crypto.transcript import framed_digest
from evote.encoding import Bytes, Digest, Document, Field, Identifier, Time
from evote.errors import ParameterError, VerificationError
from evote.record.keys import KeyRecord


class ShareStatement(Document):
    """A trustee's statement about their key share, signed with the key in the share file."""

    version: Literal[1] = 1
    election: Digest
    trustee: Identifier
    time: Time
    signature: Annotated[Bytes, Field(max_length=64)]

    def signed_bytes(self) -> bytes:
        """Return what the trustee signs: a digest of this statement without its signature."""
        return framed_digest("evote/v1/share-statement", (self.replace(signature=b"").to_bytes(),))


class ShareCheck(ShareStatement):
    """`checked.json`: the share was opened at this time and matched its commitment."""

    type: Literal["evote/share-check"] = "evote/share-check"


class ShareDestruction(ShareStatement):
    """`destroyed.json`: the share file is destroyed, and its holder knows of no other copy.

    `method`: `overwritten` by the software, or the medium destroyed `by-hand`.
    """

    type: Literal["evote/share-destruction"] = "evote/share-destruction"
    method: Literal["overwritten", "by-hand"]


Statement = TypeVar("Statement", bound=ShareStatement)


def sign_statement(bare: Statement, key: SigningKey) -> Statement:
    """Sign an unsigned statement with the trustee's secret key.

    Spec: KEY-10, KEY-12
    """
    return bare.replace(signature=key.sign(bare.signed_bytes()))


def verify_statement(keys: KeyRecord, election: bytes, statement: ShareStatement, *, check: str) -> None:
    """Check that an untrusted statement is for this election and signed by a trustee; errors cite `check`.

    Spec: KEY-10, KEY-12
    """
    if statement.election != election:
        raise VerificationError(
            "The statement is from another election.", check=check, subject=statement.trustee
        )
    try:
        _, trustee = keys.trustee(statement.trustee)
    except ParameterError:
        raise VerificationError(
            "The statement is not from a trustee.", check=check, subject=statement.trustee
        ) from None
    verify_signature(
        trustee.key, statement.signed_bytes(), statement.signature, check=check, subject=trustee.id
    )
