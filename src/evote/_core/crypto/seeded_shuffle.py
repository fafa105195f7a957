# SPDX-License-Identifier: GPL-3.0-or-later
"""An unbiased shuffle determined by a seed.

Spec: LOT-4
"""

from __future__ import annotations

from typing import Final

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32

_RANGE: Final = 1 << 256


def derived_order(seed: bytes, count: int) -> tuple[int, ...]:
    """Return the numbers from 0 to count - 1 in the order that a seed determines.

    This is a Fisher-Yates shuffle: each index i, from the last down to 1, is swapped with a uniform j in [0, i]. j
    comes from hashing the seed with a counter, with rejection sampling to avoid modulo bias.

    Args:
        seed: Any bytes; 32 uniform ones make every order equally likely.
        count: How many numbers, below 2^32.

    Spec: LOT-4
    """
    order = list(range(count))
    counter = 0
    for last in range(count - 1, 0, -1):
        bound = _RANGE - _RANGE % (last + 1)
        while True:
            digest = framed_digest("evote/v1/drawing-number", (seed, u32(counter)))
            value = int.from_bytes(digest, "big")
            counter += 1
            if value < bound:
                break
        other = value % (last + 1)
        order[last], order[other] = order[other], order[last]
    return tuple(order)
