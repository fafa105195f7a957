# SPDX-License-Identifier: GPL-3.0-or-later
"""Turnout for the bureau's page: by contest, and hour by hour for one day."""

from __future__ import annotations

import time
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils.timezone import localtime

from evote.manifest.contests import AnyContest
from evote.record import layout
from evote.record.acts import Closing, Opening
from voting_site.ballot_boxes import Place
from voting_site.time_formatting import moment

HOUR = 3600


@dataclass(frozen=True)
class Turnout:
    """How many of a contest's registered voters have voted."""

    contest: AnyContest
    voted: int
    registered: int


def by_contest(place: Place) -> list[Turnout]:
    """Return the turnout of each contest."""
    manifest, voted = place.box.public.manifest, place.box.turnout()
    return [Turnout(one, voted[one.id], manifest.voters_of(one.id)) for one in manifest.contests]


def by_hour(place: Place, day: str, contest: str) -> dict[str, Any] | None:
    """Return the chart of a day, by default the last, for one contest or all; nothing before the opening.

    The box leaves out a contest's hours that have too few voters, so they are in no sum either.
    """
    if not place.record.has(layout.OPEN):
        return None
    closed = place.record.read(layout.CLOSE, Closing).time if place.record.has(layout.CLOSE) else time.time()
    first = place.record.read(layout.OPEN, Opening).time // HOUR * HOUR
    last = max(first, int(min(closed, place.box.public.timetable.grace_ends)))
    counts = place.box.turnout_by_hour()
    chosen = [counts[contest]] if contest in counts else list(counts.values())
    days: dict[str, list[tuple[datetime, int]]] = {}
    for hour in range(first, last + 1, HOUR):
        local = localtime(moment(hour))
        days.setdefault(f"{local:%Y-%m-%d}", []).append((local, sum(one.get(hour, 0) for one in chosen)))
    day = day if day in days else max(days)
    return {
        "days": [(name, hours[0][0]) for name, hours in days.items()],
        "day": day,
        "contest": contest if contest in counts else "",
        "hours": days[day],
        "most": max(count for _, count in days[day]),
    }
