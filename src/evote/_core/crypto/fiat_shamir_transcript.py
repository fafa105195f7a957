# SPDX-License-Identifier: GPL-3.0-or-later
"""Hashing with unambiguous framing: digests, challenges, and units of Z_n derived from labels.

Spec: FS
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterable

from evote._core.crypto.big_integer_arithmetic import gcd, mpz

_SLACK_BYTES = 16


def u32(value: int) -> bytes:
    """Write an integer in [0, 2^32) as 4 big-endian bytes."""
    return value.to_bytes(4, "big")


def u64(value: int) -> bytes:
    """Write an integer in [0, 2^64) as 8 big-endian bytes."""
    return value.to_bytes(8, "big")


def framed_digest(domain: str, items: Iterable[bytes]) -> bytes:
    """Hash a domain and a list of byte strings with length prefixes, so that different lists never encode alike.

    SHA-256( F(domain) || u32(number of items) || F(item 1) || ... ) with F(x) = u32(length) || x.

    Args:
        domain: Names the statement, `evote/v1/<statement>`.
        items: Any byte strings, each shorter than 2^32 bytes.

    Returns:
        32 bytes.

    Spec: FS-1
    """
    return hashlib.sha256(frame(domain, items)).digest()


def frame(domain: str, items: Iterable[bytes]) -> bytes:
    """Encode a domain and a list of byte strings injectively, with length prefixes: the input of `framed_digest`."""
    name = domain.encode()
    parts = list(items)
    framed = [u32(len(name)), name, u32(len(parts))]
    for part in parts:
        framed += (len(part).to_bytes(4, "big"), part)  # `u32`, without a call for each item of a large roll
    return b"".join(framed)


def challenge(domain: str, items: Iterable[bytes]) -> mpz:
    """Return a Fiat-Shamir challenge: the hash of a domain and length-prefixed items, as an integer below 2^256.

    Spec: FS-2
    """
    return mpz(int.from_bytes(framed_digest(domain, items), "big"))


def hash_to_unit(modulus: mpz, width: int, label: bytes, index: int) -> mpz:
    """Hash a label and an index to an invertible number modulo n, so that nobody can choose its value.

    Args:
        modulus: n, odd, `width` bytes.
        label: What the unit is for.
        index: In [0, 2^32).

    Returns:
        A unit in (0, n), within 2^-128 of uniform.

    Spec: FS-3
    """
    number = int(modulus).to_bytes(width, "big")
    length = width + _SLACK_BYTES
    for attempt in range(1 << 32):
        blocks = (
            framed_digest("evote/v1/hash-to-unit", (number, label, u32(index), u32(attempt), u32(block)))
            for block in range((length + 31) // 32)
        )
        value = mpz(int.from_bytes(b"".join(blocks)[:length], "big")) % modulus
        if gcd(value, modulus) == 1:
            return value
    raise AssertionError("2^32 derived values and none is a unit")
