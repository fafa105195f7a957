# SPDX-License-Identifier: GPL-3.0-or-later
"""Authenticated public-key encryption between two parties: X25519, then ChaCha20-Poly1305.

Distributed key generation uses it to send secrets over a public channel. Each message has a key of its own, derived
from the two parties' shared secret and a context.

Spec: DKG
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.asymmetric.x25519 import X25519PrivateKey, X25519PublicKey
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305

from evote._core.crypto.fiat_shamir_transcript import framed_digest

TAG_BYTES: Final = 16
_NONCE: Final = bytes(12)  # a fixed nonce is safe because each derived key encrypts one message
_FIELD_PRIME: Final = 2**255 - 19


class EncryptionKey:
    """An X25519 key pair, derived from 32 secret bytes.

    Attributes:
        public: The public key, 32 bytes.
    """

    def __init__(self, secret: bytes) -> None:
        self._key = X25519PrivateKey.from_private_bytes(secret)
        self.public = self._key.public_key().public_bytes_raw()

    def shared_secret(self, peer: bytes) -> bytes:
        """Return the Diffie-Hellman secret with a public key; raise `ValueError` if that key has small order."""
        return self._key.exchange(X25519PublicKey.from_public_bytes(peer))

    def _cipher(self, peer: bytes, context: tuple[bytes, ...]) -> ChaCha20Poly1305:
        return ChaCha20Poly1305(framed_digest("evote/v1/circle-box", (self.shared_secret(peer), *context)))

    def encrypt(self, recipient: bytes, plaintext: bytes, *context: bytes) -> bytes:
        """Encrypt a secret for a recipient; the ciphertext is 16 bytes longer.

        Args:
            recipient: A public key that `is_encryption_key` accepts.
            plaintext: Secret.
            context: Public. It must never repeat between the same two keys, in either direction: that would reuse
                the cipher's key and nonce.
        """
        return self._cipher(recipient, context).encrypt(_NONCE, plaintext, b"")

    def decrypt(self, sender: bytes, ciphertext: bytes, *context: bytes) -> bytes | None:
        """Return the plaintext, or None if the ciphertext was altered or has another sender or context.

        `sender` is untrusted: a key of small order or of the wrong length has sent nothing.
        """
        with suppress(InvalidTag, ValueError):
            return self._cipher(sender, context).decrypt(_NONCE, ciphertext, b"")
        return None


def is_encryption_key(data: bytes) -> bool:
    """Tell whether bytes are a canonical X25519 public key that is not of small order."""
    # Every private key is a multiple of the cofactor, so an exchange with any one of them fails on a small order.
    with suppress(ValueError):
        is_canonical = int.from_bytes(data, "little") < _FIELD_PRIME
        return is_canonical and bool(EncryptionKey(bytes(32)).shared_secret(data))
    return False
