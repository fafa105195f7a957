# SPDX-License-Identifier: GPL-3.0-or-later
"""Step 3: polynomials K_g and U_g such that f_g = K_g + d U_g modulo m', found without d or m'."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction
from random import Random
from typing import NamedTuple

from evote._core.params import COEFFICIENT_EXTRA_BITS, INTEGER_SHARE_EXTRA_BITS

from .game import Case, Coalition, SimulationError, TrusteeGroup

Polynomial = Sequence[Fraction]
"""The coefficients, constant first."""


class Sharing(NamedTuple):
    """One group's K_g and U_g."""

    known: Polynomial
    unknown: Polynomial


def simulate_sharings(n: int, coalition: Coalition, case: Case, short: int, coins: Random) -> list[Sharing]:
    """Return K_g and U_g of every group, by the row `case` of the proof's table.

    Raises:
        SimulationError: They lack a property that the proof needs. This never happens if `case` covers the coalition.
    """
    sharings = {
        g: Sharing(_draw_other(n, group, case, coalition.delta, coins), [Fraction(0)] * group.threshold)
        for g, group in enumerate(coalition.groups)
        if g != short
    }
    group = coalition.groups[short]
    enlarged = _positions(group, group.threshold - 1)  # C, which is empty in case (c)
    unknown = interpolate({0: 1} | dict.fromkeys(enlarged, 0))
    if case == "a":
        drawn = _draw_over_integers(n, 0, group.threshold, coins)
    else:
        drawn = interpolate({0: 0} | {i: coins.randrange(n // 4) for i in enlarged})
    # K = K' - U * sum K_g(0): the constants of all f_g now add up to d, and the shares of C are still those of K'.
    others = sum(sharing.known[0] for sharing in sharings.values())
    sharings[short] = Sharing([k - others * u for k, u in zip(drawn, unknown, strict=True)], unknown)
    for g, sharing in sharings.items():
        _verify_sharing(n, coalition, coalition.groups[g], sharing)
    return [sharings[g] for g in sorted(sharings)]


def _draw_other(n: int, group: TrusteeGroup, case: Case, delta: int, coins: Random) -> Polynomial:
    """Draw K_g of a group other than the short one. The range [0, n/4) stands for the dealer's [0, m')."""
    if case == "a":
        return _draw_over_integers(n, delta * coins.randrange(n // 4), group.threshold, coins)
    if case == "c" or group.threshold == group.size:
        points = _positions(group, group.threshold)
    else:
        points = [0, *_positions(group, group.threshold - 1)]
    return interpolate({i: coins.randrange(n // 4) for i in points})


def _draw_over_integers(n: int, constant: int, threshold: int, coins: Random) -> Polynomial:
    bits = n.bit_length() + COEFFICIENT_EXTRA_BITS
    return [Fraction(constant), *(Fraction(coins.getrandbits(bits)) for _ in range(threshold - 1))]


def _positions(group: TrusteeGroup, count: int) -> list[int]:
    """Return so many positions of a group, the coalition's first."""
    return sorted(range(1, group.size + 1), key=lambda i: i not in group.held)[:count]


def _verify_sharing(n: int, coalition: Coalition, group: TrusteeGroup, sharing: Sharing) -> None:
    """Check the two properties that step 3 needs. Each leak of the old deal is a failure of one of them."""
    if any((coalition.delta * value).denominator != 1 for value in (*sharing.known, *sharing.unknown)):
        raise SimulationError("Delta does not clear the denominators.")
    bound = 1 << n.bit_length() + INTEGER_SHARE_EXTRA_BITS if coalition.is_integer_deal else n // 4
    for i in group.held:
        share = evaluate(sharing.known, i)
        if evaluate(sharing.unknown, i) or share.denominator != 1 or not 0 <= share < bound:
            raise SimulationError("A share of the coalition would need reducing modulo m'.")


def interpolate(points: Mapping[int, int]) -> Polynomial:
    """Return the polynomial through these points, over the rationals."""
    total = [Fraction(0)] * len(points)
    for i, value in points.items():
        term = [Fraction(value)]
        for j in points.keys() - {i}:  # multiply by (Y - j) / (i - j)
            pairs = zip([Fraction(0), *term], [*term, Fraction(0)], strict=True)
            term = [(lower - j * same) / (i - j) for lower, same in pairs]
        total = [left + right for left, right in zip(total, term, strict=True)]
    return total


def evaluate(polynomial: Polynomial, point: int) -> Fraction:
    """Return a polynomial's value at a point."""
    return sum((coefficient * point**degree for degree, coefficient in enumerate(polynomial)), Fraction(0))
