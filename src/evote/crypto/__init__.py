# SPDX-License-Identifier: GPL-3.0-or-later
"""Cryptography without election vocabulary: numbers, hashing, sharing, signing, sealing, Merkle trees."""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.lazy_imports import lazy_exports

if TYPE_CHECKING:
    from evote.crypto.password_encryption import STANDARD_COST, TOY_COST, decrypt_with_key, encrypt_with_key
    from evote.crypto.password_encryption import SealedBox as PasswordBox
    from evote.crypto.password_encryption import SealingCost as PasswordCost
    from evote.crypto.password_encryption import seal as encrypt_with_password
    from evote.crypto.password_encryption import unseal as decrypt_with_password


__all__ = [
    "STANDARD_COST", "TOY_COST", "PasswordBox", "PasswordCost", "decrypt_with_key", "decrypt_with_password",
    "encrypt_with_key", "encrypt_with_password",
]  # fmt: skip
__getattr__ = lazy_exports(__name__)
