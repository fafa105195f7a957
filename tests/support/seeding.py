# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded secrets, so that a key is the same in every process and every run.

With fresh secrets, the length of a circle's search for a modulus varies.
"""

from __future__ import annotations

import random
import secrets
from collections.abc import Callable

from evote._core.crypto.signing import SigningKey


def seed_secrets(seed: str, assign: Callable[[object, str, object], None] = setattr) -> None:
    """Draw secret bytes and signing keys from a seed; pass `monkeypatch.setattr` to undo it later."""
    source = random.Random(seed)
    assign(secrets, "token_bytes", source.randbytes)
    assign(SigningKey, "generate", classmethod(lambda kind: kind.from_seed(source.randbytes(32))))


def seed_dealer(seed: str, assign: Callable[[object, str, object], None]) -> None:
    """Also draw secret integers from the seed, as the dealer's primes and polynomials are."""
    seed_secrets(seed, assign)
    source = random.Random(f"integers {seed}")
    assign(secrets, "randbits", source.getrandbits)
    assign(secrets, "randbelow", source.randrange)
