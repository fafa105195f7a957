# SPDX-License-Identifier: GPL-3.0-or-later
"""The key that hides ballots from their database until they are published.

Spec: BOX-4
"""

from __future__ import annotations

import hashlib
import hmac
import secrets
from dataclasses import dataclass, field
from typing import Final, Self

from evote._core.crypto.merkle import leaf_hash
from evote._core.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote._core.record.log_entry import Entry, Kind
from evote.errors import StateError

NONCE_BYTES: Final = 12
KEY_BYTES: Final = 32
_VERSION_2: Final = b"\x02"
VERSIONED_KEY_BYTES: Final = len(_VERSION_2) + KEY_BYTES
_MARK_BYTES: Final = 8
_DIGEST_BYTES: Final = 32


@dataclass(frozen=True, slots=True)
class SealedBallot:
    """A stored ballot awaiting publication, which cannot be read or identified without the box's temporary slot key.

    Attributes:
        key: HMAC of its digest under the slot key.
        square: HMAC of the digest of its c^2 under the slot key.
        slot: The time at which it is published.
        sealed: Square digest and bytes of the ballot, encrypted with the slot key.
    """

    key: bytes
    square: bytes
    slot: int
    sealed: bytes = field(repr=False)

    @property
    def head(self) -> SealedHead:
        """The storage key, publication time and nonce of this unpublished ballot, as `sealed_heads` yields them."""
        return SealedHead(self.key, self.slot, self.sealed[:NONCE_BYTES])


@dataclass(frozen=True, slots=True)
class SealedHead:
    """The storage key and publication time of an unpublished ballot, and the nonce that is unique to its cast.

    The nonce is the first bytes of `SealedBallot.sealed`.
    """

    key: bytes
    slot: int
    nonce: bytes


@dataclass(frozen=True, slots=True)
class SlotKey:
    """A secret key that encrypts stored ballots, and derives their storage names, until they are published.

    It is a version byte and 32 random bytes. Keys of earlier releases have no version byte, and derive other names.
    """

    key: bytes = field(repr=False)

    @classmethod
    def generate(cls) -> Self:
        """Generate a random key for encrypting stored ballots until their publication."""
        return cls(_VERSION_2 + secrets.token_bytes(KEY_BYTES))

    def _derive(self, purpose: bytes, data: bytes = b"") -> bytes:
        """Return an HMAC under this key, domain-separated by `purpose`."""
        return hmac.digest(self.key, purpose + b"\x00" + data, hashlib.sha256)

    def combined_with(self, secret: bytes) -> SlotKey:
        """Return a key that can be computed only from both this one and a random secret."""
        return SlotKey(_VERSION_2 + self._derive(b"erasable", secret))

    @property
    def mark(self) -> bytes:
        """The public 8-byte identifier of this key for unpublished ballots."""
        return hashlib.sha256(b"evote/v1/slot-key" + self.key).digest()[:_MARK_BYTES]

    def name(self, digest: bytes) -> bytes:
        """Return the keyed hash under which an unpublished ballot is stored, given the SHA-256 of its bytes."""
        leaf = leaf_hash(Entry(Kind.BALLOT, digest).to_bytes())
        # A key of an earlier release derives the name from the digest itself.
        return self.name_of_leaf(leaf) or self._derive(b"ballot", digest)

    def name_of_leaf(self, leaf: bytes) -> bytes | None:
        """Return `name`, given the leaf hash in the ballot's reference; None for a key of an earlier release."""
        return self._derive(b"ballot", leaf) if len(self.key) == VERSIONED_KEY_BYTES else None

    def square_name(self, square: bytes) -> bytes:
        """Return the keyed hash by which a stored ballot's copies are found, given the digest of its c^2."""
        return self._derive(b"square", square)

    def voter_name(self, contest: str, voter: str) -> bytes:
        """Return the keyed hash under which a `Board` marks a voter. No contest id holds a zero byte."""
        return self._derive(b"voter", contest.encode() + b"\x00" + voter.encode())

    def ticket(self, head: SealedHead) -> bytes:
        """Return the token that links a voter's attendance mark to their stored ballot while it is being cast.

        Each cast has a new one.
        """
        return self._derive(b"ticket", head.key + head.nonce)

    def seal(self, body: bytes, square: bytes, slot: int) -> SealedBallot:
        """Encrypt a ballot for storage until its publication at time `slot`.

        The plaintext is its canonical bytes and `square`, the 32-byte digest of its squared ciphertext.

        Spec: BOX-4
        """
        name = self.name(hashlib.sha256(body).digest())
        sealed = encrypt_with_key(self._derive(b"seal"), square + body, name)
        return SealedBallot(name, self.square_name(square), slot, sealed)

    def open(self, ballot: SealedBallot) -> tuple[bytes, bytes]:
        """Decrypt a stored, unpublished ballot; return its duplicate-detection digest (`square`) and its bytes.

        Raises `StateError` if it was altered.

        Spec: BOX-4
        """
        try:
            data = decrypt_with_key(self._derive(b"seal"), ballot.sealed, ballot.key)
        except StateError:
            raise altered_ballot(ballot.key) from None
        return data[:_DIGEST_BYTES], data[_DIGEST_BYTES:]


def altered_ballot(name: bytes) -> StateError:
    """Return the error for a stored, unpublished ballot that was altered or removed."""
    return StateError("A ballot in the box was altered or removed.", check="BOX-4", subject=name.hex())
