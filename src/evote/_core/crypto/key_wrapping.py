# SPDX-License-Identifier: GPL-3.0-or-later
"""Encryption of a stored secret under one of the host's random keys.

Spec: RMT-28
"""

from __future__ import annotations

import hmac
import secrets
from dataclasses import dataclass, field
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

_NONCE_BYTES: Final = 12


@dataclass(frozen=True)
class WrappingKey:
    """One of the host's keys."""

    secret: bytes = field(repr=False)

    @property
    def id(self) -> str:
        """A short public name for the key."""
        return hmac.digest(self.secret, b"evote/host-key/id", "sha256")[:8].hex()

    def _cipher(self) -> ChaCha20Poly1305:
        return ChaCha20Poly1305(hmac.digest(self.secret, b"evote/host-key/wrapping", "sha256"))

    def encrypt(self, secret: bytes, purpose: bytes) -> bytes:
        """Return a fresh nonce, followed by the ciphertext."""
        nonce = secrets.token_bytes(_NONCE_BYTES)
        return nonce + self._cipher().encrypt(nonce, secret, purpose)

    def decrypt(self, data: bytes, purpose: bytes) -> bytes | None:
        """Return the secret, or None if the data is damaged or was made with another key or purpose."""
        try:
            return self._cipher().decrypt(data[:_NONCE_BYTES], data[_NONCE_BYTES:], purpose)
        except (InvalidTag, ValueError):
            return None
