# SPDX-License-Identifier: GPL-3.0-or-later
"""Layout of the semicircular seat chart: bounds, overlap and order."""

from __future__ import annotations

from itertools import combinations

import pytest

from evote.office.documents.seat_chart_geometry import MAX_CHART_SEATS, WIDTH, lay_out_seats


@pytest.mark.parametrize("seats", range(1, MAX_CHART_SEATS + 1))
def test_seat_chart_seats_stay_in_bounds_without_overlap(seats) -> None:
    drawn = lay_out_seats(seats)
    assert len(drawn.centres) == seats
    assert drawn.radius > 0
    for x, y in drawn.centres:
        assert drawn.radius - 1 <= x <= WIDTH - drawn.radius + 1
        assert drawn.radius - 1 <= y <= drawn.height - drawn.radius + 1
    least = min(
        ((ax - bx) ** 2 + (ay - by) ** 2 for (ax, ay), (bx, by) in combinations(drawn.centres, 2)),
        default=WIDTH**2,
    )
    assert least >= (2 * drawn.radius) ** 2


def test_seat_chart_orders_seats_left_to_right() -> None:
    places = lay_out_seats(5).centres
    assert [x for x, _ in places] == sorted(x for x, _ in places)
    assert places[2][1] == min(y for _, y in places)
