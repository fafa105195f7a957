# SPDX-License-Identifier: GPL-3.0-or-later
"""Ed25519 signatures: the only use of `cryptography` for signing.

Spec: BRD-5, BRD-6
"""

from __future__ import annotations

from typing import Final, Self

from cryptography.exceptions import InvalidSignature as _OpenSSLInvalidSignature
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey, Ed25519PublicKey
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from evote.errors import InvalidSignature, ParameterError
from evote.phrases import Phrase

KEY_BYTES: Final = 32
SIGNATURE_BYTES: Final = 64
_FIELD: Final = 2**255 - 19
_ORDER_8_Y: Final = 0x5FC536D880238B13933C6D305ACDFD5F098EFF289F4C345B027B2C28F95E826
_SMALL_ORDER: Final = frozenset({0, 1, _FIELD - 1, _ORDER_8_Y, _FIELD - _ORDER_8_Y})
"""y of the eight points of order 1, 2, 4 and 8."""


class SigningKey:
    """A secret Ed25519 signing key; `repr` shows only the public key."""

    __slots__ = ("_key", "public")

    public: bytes

    def __init__(self, key: Ed25519PrivateKey) -> None:
        self._key = key
        self.public = key.public_key().public_bytes(Encoding.Raw, PublicFormat.Raw)

    @classmethod
    def generate(cls) -> Self:
        """Generate a new Ed25519 signing key from the operating system's randomness."""
        return cls(Ed25519PrivateKey.generate())

    @classmethod
    def from_seed(cls, seed: bytes) -> Self:
        """Derive an Ed25519 signing key from a secret seed; raise ParameterError unless it has 32 bytes (BRD-5)."""
        if len(seed) != KEY_BYTES:
            raise ParameterError("A signing seed is {size} bytes.", size=KEY_BYTES, check="BRD-5")
        return cls(Ed25519PrivateKey.from_private_bytes(seed))

    def seed_bytes(self) -> bytes:
        """Return the secret 32-byte seed from which this Ed25519 signing key is derived."""
        return self._key.private_bytes_raw()

    def sign(self, message: bytes) -> bytes:
        """Return the 64-byte signature of a message; the same message gives the same signature."""
        return self._key.sign(message)

    def __repr__(self) -> str:
        return f"SigningKey(public={self.public.hex()})"


def is_public_key(data: bytes) -> bool:
    """Tell whether bytes can be an Ed25519 public key: 32 bytes, canonical and not of small order.

    Under a key of small order anybody can sign, and one signature fits many messages; OpenSSL accepts such keys.

    Spec: ENC-4
    """
    y = int.from_bytes(data, "little") % (1 << 255)
    return len(data) == KEY_BYTES and y < _FIELD and y not in _SMALL_ORDER


def verify_signature(
    public: bytes,
    message: bytes,
    signature: bytes,
    *,
    check: str,
    subject: str = "",
    what: Phrase | None = None,
) -> None:
    """Verify an Ed25519 signature.

    Args:
        public: Checked by `is_public_key` and pinned elsewhere.
        signature: 64 bytes, untrusted.
        check: Identifier of the rule that asks for this signature.
        subject: File or person concerned.
        what: What the error message calls the signed item; by default the subject.

    Raises:
        InvalidSignature: It does not verify, or key or signature have a wrong length (`check`).
    """
    try:
        Ed25519PublicKey.from_public_bytes(public).verify(signature, message)
    except (_OpenSSLInvalidSignature, ValueError):
        raise InvalidSignature(
            "The signature of {what} does not verify.",
            what=what or subject or Phrase("the message"),
            check=check,
            subject=subject,
        ) from None
