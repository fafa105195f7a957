# SPDX-License-Identifier: GPL-3.0-or-later
"""Turnout for the bureau's page: by contest, and hour by hour for one day."""

from __future__ import annotations

import time
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from django.utils.timezone import localtime

from evote._core.manifest.contest_quorum import voters_for_quorum
from evote._core.manifest.contests import AnyContest
from evote._core.record import paths
from evote._core.record.signed_acts import Closing, Opening
from evote.web._hosting.screens.time_formatting import from_timestamp
from voting_site.elections.registry import SiteElection

HOUR = 3600


@dataclass(frozen=True)
class Turnout:
    """How many of a contest's registered voters have voted, and how many its quorum needs if that is known."""

    contest: AnyContest
    voted: int
    registered: int
    needed: int | None


def by_contest(served: SiteElection) -> list[Turnout]:
    """Return the turnout of each contest."""
    manifest, voted = served.public.manifest, served.box.turnout()
    return [
        Turnout(
            contest,
            voted[contest.id],
            manifest.voters_of(contest.id),
            voters_for_quorum(manifest, contest.id),
        )
        for contest in manifest.contests
    ]


def by_hour(served: SiteElection, day: str, contest: str) -> dict[str, Any] | None:
    """Return the data of the hourly turnout chart for a day (by default the last); None before the opening.

    It covers one contest, or all if `contest` names none. The ballot box omits a contest's hours with too few voters,
    so those are missing from the sums too.
    """
    if not served.record.has(paths.OPEN):
        return None
    closed = served.record.read(paths.CLOSE, Closing).time if served.record.has(paths.CLOSE) else time.time()
    first = served.record.read(paths.OPEN, Opening).time // HOUR * HOUR
    last = max(first, int(min(closed, served.public.timetable.grace_ends)))
    counts = served.box.turnout_by_hour()
    chosen = [counts[contest]] if contest in counts else list(counts.values())
    days: dict[str, list[tuple[datetime, int]]] = {}
    for hour in range(first, last + 1, HOUR):
        local = localtime(from_timestamp(hour))
        days.setdefault(f"{local:%Y-%m-%d}", []).append(
            (local, sum(status.get(hour, 0) for status in chosen))
        )
    day = day if day in days else max(days)
    return {
        "days": [(name, hours[0][0]) for name, hours in days.items()],
        "day": day,
        "contest": contest if contest in counts else "",
        "hours": days[day],
        "most": max(count for _, count in days[day]),
    }
