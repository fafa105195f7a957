# SPDX-License-Identifier: GPL-3.0-or-later
"""The public list of the site's votes: at `/e/`, and at the root if no vote is served there."""

from __future__ import annotations

import time
from dataclasses import dataclass

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext as _

from evote._core.record import paths
from evote.web._hosting.screens.restore_notices import restore_state
from evote.web._hosting.screens.suspended_contests import is_wholly_suspended
from evote.web._hosting.screens.time_formatting import from_timestamp, time_with_zone
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.elections.registry import served_elections
from voting_site.votes import Vote, all_votes, using_vote


@dataclass(frozen=True)
class ListedVote:
    """One line of the list. `state` says in words, in the vote's own time zone, where it stands."""

    vote: Vote
    event: str
    state: str
    closes: float = 0
    is_past: bool = False
    is_test: bool = False
    language: str = ""  # of `event`


def listed_votes() -> list[ListedVote]:
    """Return all votes but rehearsals, by closing time. Only their public records are read, and no database."""
    return sorted(
        (_listed(vote) for vote in all_votes() if not vote.rehearsal), key=lambda listed: listed.closes
    )


def _listed(vote: Vote) -> ListedVote:
    try:
        served = served_elections(vote)[0]
        public, finished, record = served.public, served.is_finished, served.record
        opened, closed = record.has(paths.OPEN), record.has(paths.CLOSE)
        ending = served.ending
        is_interrupted = not finished and restore_state(served.folder, public) in ("halted", "stopped")
    except ELECTION_FAILURES:
        return ListedVote(vote, vote.path, _("This vote cannot be shown at the moment"))
    hours, now = public.timetable, time.time()
    is_past = closed or bool(ending) or now >= hours.closes
    takes_paper = (
        not (ending or finished) and opened and (paper := public.in_force.paper) and now < paper.ends
    )
    with using_vote(vote):
        opens, closes = (time_with_zone(from_timestamp(moment)) for moment in (hours.opens, hours.closes))
    if ending:
        state = ending.label
    elif finished:
        state = _("The results are in")
    elif is_interrupted:
        state = _("Voting is interrupted")
    elif is_past and takes_paper:
        state, is_past = (
            _("Online voting has ended, but you can still vote on paper if you have not voted."),
            False,
        )
    elif is_past:
        state = _("Voting is closed")
    elif opened and is_wholly_suspended(public):
        state = _("Voting is suspended")
    elif opened:
        state = _("Voting is open until %(closes)s.") % {"closes": closes}
    elif served.is_opening_held:
        state = _("The opening is on hold")
    elif now < hours.opens:
        state = _("Voting opens on %(opens)s.") % {"opens": opens}
    else:
        state = _("Voting has not opened yet")
    manifest = public.manifest
    return ListedVote(
        vote,
        manifest.event,
        state.rstrip("."),
        hours.closes,
        is_past,
        manifest.mode == "TEST",
        manifest.languages[0],
    )


def vote_list(request: HttpRequest) -> HttpResponse:
    """Show the current and the past votes. From a receipt's address, each link leads to that vote's check page."""
    listed = listed_votes()
    is_check = request.path_info in ("/r", "/proof/")
    context = {
        "current": [one for one in listed if not one.is_past],
        "past": [one for one in reversed(listed) if one.is_past],
        "page": request.path_info[1:] if is_check else "",
    }
    # As for `scanned`: status 404 keeps a reference out of the browser's history.
    return render(request, "vote-list.html", context, status=404 if request.path_info == "/r" else 200)
