# SPDX-License-Identifier: GPL-3.0-or-later
"""The draft of a second round, at the hours that the host has chosen."""

from __future__ import annotations

from datetime import datetime
from pathlib import Path

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.draft import Draft
from evote._core.manifest.validation import verify_election
from evote.errors import about_argument
from evote.languages import using_zone
from evote.office.setup.civil_service_drafts import with_hours
from evote.office.setup.second_round import plan_second_round
from evote.web.elections.settings import Settings


def second_round_draft(
    settings: Settings, first: Path, opens: datetime | None, closes: datetime | None
) -> Draft:
    """Return the library's plan, moved to these hours with its publications and paper voting."""
    with using_zone(settings.zone.key):
        draft = plan_second_round(first).draft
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
    return draft
