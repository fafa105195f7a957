# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracks which ballot pages a voter has opened.

The register's state "in progress" shows this until shortly before the closing. From then on it also marks voters who
are merely signed in, so that they may finish in the grace period (BOX-8), and only the session knows.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from contextlib import suppress

from django.conf import settings
from django.http import HttpRequest

from evote.errors import NotEligible, NotOpen
from evote.record import HoursChange
from voting_site.page_context import VoterContest

_OPENED_KEY = "opened"
"""Session key of the URLs of the opened ballots."""


def mark_opened(request: HttpRequest, voter_contest: VoterContest) -> None:
    """Record that the voter has opened a contest's voting page, in the attendance register and in their session."""
    if voter_contest.state == "not voted":
        with suppress(NotOpen, NotEligible):  # it has just been suspended, or its proxy revoked
            voter_contest.served.box.slot(
                voter_contest.voter, voter_contest.contest.id, holder=voter_contest.holder
            )
    _remember(request, [voter_contest])


def opened_urls(request: HttpRequest, voter_contests: Iterable[VoterContest]) -> list[str]:
    """Return the URLs of the voting pages that the voter has already visited."""
    in_progress = (contest for contest in voter_contests if contest.state == "in progress")
    _remember(request, [contest for contest in in_progress if not _is_near_closing(contest)])
    return list(request.session.get(_OPENED_KEY, ()))


def _remember(request: HttpRequest, voter_contests: list[VoterContest]) -> None:
    if voter_contests:  # sorted: the order in which somebody votes is not kept
        request.session[_OPENED_KEY] = sorted(
            {*request.session.get(_OPENED_KEY, ()), *(contest.url for contest in voter_contests)}
        )


def _is_near_closing(voter_contest: VoterContest) -> bool:
    """Tell whether the vote closes within one session lifetime, when every signed-in voter counts as in progress."""
    election = voter_contest.served.public
    moved_to = [act.change.closes for act in election.amendments if isinstance(act.change, HoursChange)]
    closes = min([election.manifest.timetable.closes, *moved_to])  # it may have been put off since
    return bool(closes - time.time() < settings.SESSION_COOKIE_AGE)
