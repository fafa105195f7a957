# SPDX-License-Identifier: GPL-3.0-or-later
"""Percentages for people, never rounded onto or across a threshold that decides something.

Spec: SEA-21
"""

from __future__ import annotations

from collections.abc import Iterable
from decimal import Decimal
from fractions import Fraction
from typing import Final

THRESHOLDS: Final = tuple(Fraction(rounded_percent, 100) for rounded_percent in (0, 10, 30, 50, 100))


def rounded_percent(share: Fraction, thresholds: Iterable[Fraction] = (), *, places: int = 2) -> Decimal:
    """Return a share in percent, rounded half up, with more decimals where fewer would mislead: 9.999, not 10.00.

    Args:
        thresholds: Besides 0, 10, 30, 50 and 100 %, such as a question's majority and quorum.
        places: The fewest decimals.
    """
    others = [threshold for threshold in (*THRESHOLDS, *thresholds) if threshold != share]
    while True:
        scale = 10 ** (places + 2)
        digits = (2 * share * scale + 1) // 2
        if all((Fraction(digits, scale) - threshold) * (share - threshold) > 0 for threshold in others):
            return Decimal(f"{digits}e-{places}")
        places += 1
