# SPDX-License-Identifier: GPL-3.0-or-later
"""Which ballots a voter has opened.

The register's «in progress» says so until shortly before the closing. From then on it also marks all who are merely
signed in, so that they may finish in the grace period (BOX-8), and only the session can tell.
"""

from __future__ import annotations

import time
from collections.abc import Iterable
from contextlib import suppress

from django.conf import settings
from django.http import HttpRequest

from evote.errors import NotOpen
from voting_site.page_context import Scrutin

_OPENED = "opened"  # in a session: the addresses of ballots


def note_opened(request: HttpRequest, scrutin: Scrutin) -> None:
    """Mark a ballot as opened, in the register and in the session."""
    if scrutin.state == "not voted":
        with suppress(NotOpen):  # it has just been suspended
            scrutin.place.box.slot(scrutin.voter, scrutin.contest.id)
    _remember(request, [scrutin])


def opened(request: HttpRequest, scrutins: Iterable[Scrutin]) -> list[str]:
    """Return the addresses of the ballots that the voter has opened."""
    _remember(request, [one for one in scrutins if one.state == "in progress" and not _marks_everybody(one)])
    return list(request.session.get(_OPENED, ()))


def _remember(request: HttpRequest, scrutins: list[Scrutin]) -> None:
    if scrutins:  # sorted: the order in which somebody votes is not kept
        request.session[_OPENED] = sorted({*request.session.get(_OPENED, ()), *(one.url for one in scrutins)})


def _marks_everybody(scrutin: Scrutin) -> bool:
    election = scrutin.place.box.public
    closes = min(election.manifest.timetable.closes, election.timetable.closes)  # it may have been put off
    return bool(closes - time.time() < settings.SESSION_COOKIE_AGE)
