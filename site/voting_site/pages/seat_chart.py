# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws the seats of a result as an SVG half circle: wedges for a few seats, dots for many."""

from __future__ import annotations

from collections.abc import Sequence
from math import cos, pi, sin

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from evote.frontend.text import MAX_CHART_SEATS, lay_out_seats

MAX_WEDGES = 12
_CENTRE, _OUTER, _INNER = (500, 494), 475, 275


def draw_seat_chart(seats: Sequence[tuple[str, str]], summary: str, noun: str) -> SafeString:
    """Draw the seats won as an SVG half circle, from left to right; return an empty string if there are too many.

    Each seat is a pair of a label and a CSS class.
    """
    if len(seats) > MAX_CHART_SEATS:
        return SafeString()
    if len(seats) <= MAX_WEDGES:
        width, height = 1000, 506
        shapes = [_wedge(position, len(seats), label) for position, (label, _) in enumerate(seats)]
        total = '<text class="total" x="500" y="394">{}</text><text class="noun" x="500" y="470">{}</text>'
    else:
        circle = lay_out_seats(len(seats))
        width, height = circle.width, circle.height + 90
        total = f'<text class="noun" x="500" y="{circle.height + 70}">{{}} {{}}</text>'
        shapes = [
            _dot(*centre, circle.radius, label)
            for centre, (label, _) in zip(circle.centres, seats, strict=True)
        ]
    drawn = format_html_join(
        "", '<g class="seat {}">{}</g>', zip((kind for _, kind in seats), shapes, strict=True)
    )
    frame = '<svg class="chamber" viewBox="0 0 {} {}" role="img" aria-label="{}">{}{}</svg>'
    return format_html(frame, width, height, summary, drawn, format_html(total, len(seats), noun))


def _wedge(position: int, seat_count: int, label: str) -> SafeString:
    def point(radius: float, share: float) -> tuple[int, int]:
        angle = pi * (position + share) / seat_count
        return round(_CENTRE[0] - radius * cos(angle)), round(_CENTRE[1] - radius * sin(angle))

    outline = "M{} {}A{outer} {outer} 0 0 1 {} {}L{} {}A{inner} {inner} 0 0 0 {} {}Z".format(
        *point(_OUTER, 0), *point(_OUTER, 1), *point(_INNER, 1), *point(_INNER, 0), outer=_OUTER, inner=_INNER
    )
    return format_html('<path d="{}"/>{}', outline, _label(*point((_OUTER + _INNER) / 2, 0.5), 62, label))


def _dot(x: int, y: int, radius: int, label: str) -> SafeString:
    return format_html(
        '<circle cx="{}" cy="{}" r="{}"/>{}', x, y, radius, _label(x, y, radius * 6 // 5, label)
    )


def _label(x: int, y: int, size: int, label: str) -> SafeString:
    return format_html('<text x="{}" y="{}" font-size="{}">{}</text>', x, y + size * 7 // 20, size, label)
