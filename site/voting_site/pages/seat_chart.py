# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats drawn in a half circle: wedges for a few, dots for many."""

from __future__ import annotations

from collections.abc import Sequence
from math import cos, pi, sin

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

from evote.documents.seat_chart import MAX_CHART_SEATS, WIDTH, lay_out_seats

MOST_WEDGES = 12
_CENTRE, _OUTER, _INNER = (500, 494), 475, 275


def chamber(seats: Sequence[tuple[str, str]], summary: str, noun: str) -> SafeString:
    """Draw seats from left to right, each given as its label and class; nothing if there are too many to tell apart."""
    if len(seats) > MAX_CHART_SEATS:
        return SafeString()
    if len(seats) <= MOST_WEDGES:
        height, shapes = 506, [_wedge(place, len(seats), label) for place, (label, _) in enumerate(seats)]
        total = '<text class="total" x="500" y="394">{}</text><text class="noun" x="500" y="470">{}</text>'
    else:
        circle = lay_out_seats(len(seats))
        height, total = (
            circle.height + 90,
            f'<text class="noun" x="500" y="{circle.height + 70}">{{}} {{}}</text>',
        )
        shapes = [
            _dot(*at, circle.radius, label) for at, (label, _) in zip(circle.places, seats, strict=True)
        ]
    drawn = format_html_join(
        "", '<g class="seat {}">{}</g>', zip((kind for _, kind in seats), shapes, strict=True)
    )
    frame = '<svg class="chamber" viewBox="0 0 {} {}" role="img" aria-label="{}">{}{}</svg>'
    return format_html(frame, WIDTH, height, summary, drawn, format_html(total, len(seats), noun))


def _wedge(place: int, of: int, label: str) -> SafeString:
    def point(radius: float, share: float) -> tuple[int, int]:
        angle = pi * (place + share) / of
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
