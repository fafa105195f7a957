# SPDX-License-Identifier: GPL-3.0-or-later
"""The geometry of the half-circle seat chart.

Spec: DOC-4
"""

from __future__ import annotations

from dataclasses import dataclass
from math import cos, pi, sin, sqrt
from typing import Final

MAX_CHART_SEATS: Final = 120
"""The most seats that `lay_out_seats` can draw legibly."""
WIDTH: Final = 1000
MAX_WEDGES: Final = 12
"""Up to this many seats are drawn as wedges, and more as dots."""
_GREATEST_RADIUS: Final = 0.13
_OUTER, _INNER, _LABEL, _SEGMENTS = 490, 285, 62, 48
_SEATS_A_ROW: Final = 7


@dataclass(frozen=True, slots=True)
class SeatLayout:
    """The geometry of a half-circle seat chart, in a box of `width` by `height` whose origin is at the top left.

    Attributes:
        radius: The radius of each seat's dot.
        centres: Each seat's (x, y), from left to right.
        outlines: Each seat's polygon if seats are drawn as wedges; empty for dots.
    """

    height: int
    radius: int
    centres: tuple[tuple[int, int], ...]
    outlines: tuple[tuple[tuple[int, int], ...], ...] = ()
    width: int = WIDTH


def lay_out_wedges(seats: int) -> SeatLayout:
    """Lay out 1 to `MAX_WEDGES` seats as wedges of a half ring for the seat chart; `radius` is the labels' size."""
    centre, steps = WIDTH // 2, _SEGMENTS // seats

    def point(radius: float, place: float) -> tuple[int, int]:
        angle = pi * place / seats
        return round(centre - radius * cos(angle)), round(centre - radius * sin(angle))

    def outline(place: int) -> tuple[tuple[int, int], ...]:
        along = [place + step / steps for step in range(steps + 1)]
        return (
            *(point(_OUTER, position) for position in along),
            *(point(_INNER, position) for position in reversed(along)),
        )

    middles = tuple(point((_OUTER + _INNER) / 2, place + 0.5) for place in range(seats))
    return SeatLayout(centre + 10, _LABEL, middles, tuple(map(outline, range(seats))))


def lay_out_seats(seats: int) -> SeatLayout:
    """Arrange 1 to `MAX_CHART_SEATS` seats as dots in the rows of a half circle.

    Spec: DOC-4
    """
    rows = max(1, round(sqrt(seats / _SEATS_A_ROW)))
    radii = [1.0] if rows == 1 else [0.4 + 0.6 * row / (rows - 1) for row in range(rows)]
    shares = _seats_per_row(seats, radii)
    gaps = [pi * radius / (count - 1) for radius, count in zip(radii, shares, strict=True) if count > 1]
    gap = min([*gaps, *([0.6 / (rows - 1)] if rows > 1 else []), 2 * _GREATEST_RADIUS / 0.84])
    size = 0.42 * gap
    angles = sorted(
        (pi * (place / (count - 1) if count > 1 else 0.5), -radius)  # the outer rows first
        for radius, count in zip(radii, shares, strict=True)
        for place in range(count)
    )
    scale = WIDTH / (2 + 2 * size)
    places = tuple(
        (round(scale * (1 + size + cos(angle) * inward)), round(scale * (1 + size + sin(angle) * inward)))
        for angle, inward in angles
    )
    return SeatLayout(round(scale * (1 + 2 * size)), round(scale * size), places)


def _seats_per_row(seats: int, radii: list[float]) -> list[int]:
    """Divide the seats of a half-circle chart among its rows, in proportion to the rows' lengths."""
    shares = []
    left, length = seats, sum(radii)
    for radius in radii:
        count = round(left * radius / length)
        shares.append(count)
        left, length = left - count, length - radius
    return shares
