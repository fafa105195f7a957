# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded secrets, so that a circle's search for a modulus takes the same course in every run.

With fresh secrets its length varies, and one search in four hundred fails (DKG-8).
"""

from __future__ import annotations

import random
import secrets
from collections.abc import Callable

from evote.crypto.signing import SigningKey


def seed_secrets(seed: str, assign: Callable[[object, str, object], None] = setattr) -> None:
    """Draw secret bytes and signing keys from a seed; pass `monkeypatch.setattr` to undo it later."""
    source = random.Random(seed)
    assign(secrets, "token_bytes", source.randbytes)
    assign(SigningKey, "generate", classmethod(lambda kind: kind.from_seed(source.randbytes(32))))
