# SPDX-License-Identifier: GPL-3.0-or-later
"""Boxes from one person to another: X25519, then ChaCha20-Poly1305 under a key that is used once.

Spec: DKG
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from evote.crypto.transcript import framed_digest

TAG_BYTES: Final = 16
_NONCE: Final = bytes(12)
_FIELD: Final = 2**255 - 19


class BoxKey:
    """A secret X25519 key, from 32 secret bytes."""

    def __init__(self, secret: bytes) -> None:
        self._key = X25519PrivateKey.from_private_bytes(secret)
        self.public = self._key.public_key().public_bytes_raw()

    def agreed(self, other: bytes) -> bytes:
        """Return the secret shared with another key; raise `ValueError` if that is of small order."""
        return self._key.exchange(X25519PublicKey.from_public_bytes(other))

    def _cipher(self, other: bytes, label: tuple[bytes, ...]) -> ChaCha20Poly1305:
        return ChaCha20Poly1305(framed_digest("evote/v1/circle-box", (self.agreed(other), *label)))

    def seal(self, reader: bytes, content: bytes, *label: bytes) -> bytes:
        """Return a box for a key that `is_box_key` accepts. No label may be used twice between two keys."""
        return self._cipher(reader, label).encrypt(_NONCE, content, b"")

    def open(self, sender: bytes, box: bytes, *label: bytes) -> bytes | None:
        """Return what a box holds, or None if it does not open."""
        with suppress(InvalidTag):
            return self._cipher(sender, label).decrypt(_NONCE, box, b"")
        return None


def is_box_key(data: bytes) -> bool:
    """Tell whether bytes are a canonical X25519 public key that is not of small order."""
    with suppress(ValueError):
        return int.from_bytes(data, "little") < _FIELD and bool(BoxKey(bytes(32)).agreed(data))
    return False
