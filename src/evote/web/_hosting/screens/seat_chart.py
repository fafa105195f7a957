# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws the seats of a result as an SVG half circle: wedges for a few seats, dots for many."""

from __future__ import annotations

from collections.abc import Sequence
from math import cos, pi, sin

from markupsafe import Markup

from evote.office.documents.seat_chart_geometry import MAX_CHART_SEATS, lay_out_seats

MAX_WEDGES = 12
_CENTRE, _OUTER, _INNER = (500, 494), 475, 275


def draw_seat_chart(seats: Sequence[tuple[str, str]], summary: str, noun: str) -> Markup:
    """Draw the seats won as an SVG half circle, from left to right; return an empty string if there are too many.

    Each seat is a pair of a label and a CSS class.
    """
    if len(seats) > MAX_CHART_SEATS:
        return Markup()
    if len(seats) <= MAX_WEDGES:
        width, height = 1000, 506
        shapes = [_wedge(position, len(seats), label) for position, (label, _) in enumerate(seats)]
        total = Markup(
            '<text class="total" x="500" y="394">{}</text><text class="noun" x="500" y="470">{}</text>'
        ).format(len(seats), noun)
    else:
        circle = lay_out_seats(len(seats))
        width, height = circle.width, circle.height + 90
        total = Markup('<text class="noun" x="500" y="{}">{} {}</text>').format(
            circle.height + 70, len(seats), noun
        )
        shapes = [
            _dot(*centre, circle.radius, label)
            for centre, (label, _) in zip(circle.centres, seats, strict=True)
        ]
    drawn = Markup().join(
        Markup('<g class="seat {}">{}</g>').format(kind, shape)
        for (_, kind), shape in zip(seats, shapes, strict=True)
    )
    frame = Markup('<svg class="chamber" viewBox="0 0 {} {}" role="img" aria-label="{}">{}{}</svg>')
    return frame.format(width, height, summary, drawn, total)


def _wedge(position: int, seat_count: int, label: str) -> Markup:
    def point(radius: float, share: float) -> tuple[int, int]:
        angle = pi * (position + share) / seat_count
        return round(_CENTRE[0] - radius * cos(angle)), round(_CENTRE[1] - radius * sin(angle))

    outline = "M{} {}A{outer} {outer} 0 0 1 {} {}L{} {}A{inner} {inner} 0 0 0 {} {}Z".format(
        *point(_OUTER, 0), *point(_OUTER, 1), *point(_INNER, 1), *point(_INNER, 0), outer=_OUTER, inner=_INNER
    )
    return Markup('<path d="{}"/>{}').format(outline, _label(*point((_OUTER + _INNER) / 2, 0.5), 62, label))


def _dot(x: int, y: int, radius: int, label: str) -> Markup:
    return Markup('<circle cx="{}" cy="{}" r="{}"/>{}').format(
        x, y, radius, _label(x, y, radius * 6 // 5, label)
    )


def _label(x: int, y: int, size: int, label: str) -> Markup:
    return Markup('<text x="{}" y="{}" font-size="{}">{}</text>').format(x, y + size * 7 // 20, size, label)
