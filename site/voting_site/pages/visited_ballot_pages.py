# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracks which ballot pages a voter has opened.

The register's state "in progress" shows this until shortly before the closing. From then on it also marks voters who
are merely signed in, so that they may finish in the grace period (BOX-8), and only the session knows.
"""

from __future__ import annotations

from collections.abc import Iterable

from django.conf import settings
from django.http import HttpRequest

from evote.web._hosting.screens.voter_contests import VoterContest

_OPENED_KEY = "opened"
"""Session key of the URLs of the opened ballots."""


def mark_opened(request: HttpRequest, voter_contest: VoterContest) -> None:
    """Record that the voter has opened a contest's voting page, in the attendance register and in their session."""
    voter_contest.start()
    _remember(request, [voter_contest])


def opened_urls(request: HttpRequest, voter_contests: Iterable[VoterContest]) -> list[str]:
    """Return the URLs of the voting pages that the voter has already visited."""
    _remember(request, [one for one in voter_contests if one.was_started(settings.SESSION_COOKIE_AGE)])
    return list(request.session.get(_OPENED_KEY, ()))


def _remember(request: HttpRequest, voter_contests: list[VoterContest]) -> None:
    if voter_contests:  # sorted: the order in which somebody votes is not kept
        request.session[_OPENED_KEY] = sorted(
            {*request.session.get(_OPENED_KEY, ()), *(contest.url for contest in voter_contests)}
        )
