# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan of a second round, at the hours that the host has chosen."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.validation import verify_election
from evote.errors import about_argument
from evote.languages import using_zone
from evote.office.setup.civil_service_drafts import with_hours
from evote.office.setup.second_round import SecondRound, plan_second_round
from evote.storage.file_location_type import Location
from evote.web.elections.site_settings import SiteSettings


def plan_at_hours(
    settings: SiteSettings, first: Location, record: Location, opens: datetime | None, closes: datetime | None
) -> SecondRound:
    """Return the library's plan, moved to these hours with its publications and paper voting."""
    with using_zone(settings.zone.key):
        plan = plan_second_round(first, record)
    draft = plan.draft
    planned = draft.timetable
    start = planned.opens if opens is None else posix_seconds("opens", opens)
    shift = start - planned.opens
    end = planned.closes + shift if closes is None else posix_seconds("closes", closes)
    with about_argument("closes"):
        times = [time + shift for time in draft.publication.times if time + shift < end]
        draft = with_hours(draft, start, end).replace(publication=draft.publication.replace(times=times))
        if paper := draft.paper:
            delay = end - planned.closes
            draft = draft.replace(paper=paper.replace(opens=paper.opens + delay, ends=paper.ends + delay))
        verify_election(draft)
    return replace(plan, draft=draft)
