# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the page after a sign-out which of the voter's ballots are recorded.

The session may have expired by then, or belong to somebody else. So each page names its voter in a signed token, and
the answer reaches the next page in a cookie that holds no name.
"""

from __future__ import annotations

from collections import Counter
from itertools import product
from typing import Final

from django.conf import settings
from django.contrib.auth.models import User
from django.core import signing
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.utils.translation import ngettext

from evote.errors import EvoteError
from voting_site.accounts.voter_usernames import voter_id
from voting_site.elections.registry import served_elections
from voting_site.presentation.page_context import ballots_of
from voting_site.votes import current_vote

COOKIE: Final = "ballots"
TOKEN_SECONDS: Final = 3600
COOKIE_SECONDS: Final = 120
"""The cookie's lifetime: enough for a detour to the OpenID provider. The page that shows it deletes it."""
KIOSK_WARNING_SECONDS: Final = 20
_BY_PROXY: Final = "+"  # after the id of a contest

BallotStates = list[tuple[str, str, bool]]
"""For each of a voter's ballots: name of the election, contest id, and whether they have voted."""


def with_ballot_summary(request: HttpRequest, response: HttpResponse, voter: str | None) -> HttpResponse:
    """Let the page after a sign-out list the ballots of a voter, whom `voter_leaving` has named before it.

    After an idle sign-out it lists none: whoever reads it may be the next person.
    """
    ballot_states = None if voter is None or "idle" in request.POST else _ballot_states(voter)
    if settings.KIOSK:
        return _kiosk_warning(request, response, ballot_states or [])
    if ballot_states is None:
        delete_summary_cookie(response)
    else:
        response.set_cookie(
            COOKIE,
            signing.dumps(ballot_states, salt=COOKIE, compress=True),
            max_age=COOKIE_SECONDS,
            path=reverse("signed-out"),
            secure=settings.SESSION_COOKIE_SECURE,
            httponly=True,
            samesite="Lax",
        )
    return response


def _kiosk_warning(
    request: HttpRequest, home_redirect: HttpResponse, ballot_states: BallotStates
) -> HttpResponse:
    """On a shared kiosk, return a page that warns the departing voter of ballots not cast; if none, `home_redirect`.

    The page names nobody, as the next voter may see it.
    """
    missing = _titles(ballot_states)["missing"]
    if not missing:
        return home_redirect
    context = {"at_sign_out": {"missing": missing}, "leaves_after": KIOSK_WARNING_SECONDS}
    warning = render(request, "accounts/signed-out.html", context)
    warning["Clear-Site-Data"] = home_redirect["Clear-Site-Data"]
    return warning


def delete_summary_cookie(response: HttpResponse) -> None:
    """Delete the cookie that lists in which contests the last voter voted, so that the next voter does not see it."""
    response.delete_cookie(COOKIE, path=reverse("signed-out"), samesite="Lax")


def page_context(request: HttpRequest) -> dict[str, object]:
    """Django context processor for signing out: a signed token naming the voter, and the last voter's summary.

    Sign-out forms carry the token. The summary lists in which contests the voter who signed out has and has not voted.
    """
    voter = _voter_signed_in(request)
    try:
        ballots = _titles(signing.loads(request.COOKIES.get(COOKIE, ""), salt=COOKIE, max_age=COOKIE_SECONDS))
    except signing.BadSignature:
        ballots = None
    token = "" if voter is None else signing.dumps(voter, salt=_token_salt())
    return {"voter_token": token, "at_sign_out": ballots}


def _token_salt() -> str:
    """Return a salt of this vote's own: in another vote, the same number is somebody else's."""
    return current_vote().scoped("voter of a page")


def _voter_signed_in(request: HttpRequest) -> str | None:
    """Return the signed-in voter's id; "" for an officer, and None if nobody is signed in."""
    if not isinstance(request.user, User):
        return None
    return voter_id(request.user)


def voter_leaving(request: HttpRequest) -> str | None:
    """Return the id of the voter who is signing out, from the form's signed token or the session; None if unknown."""
    signed_in = _voter_signed_in(request)
    if not (token := request.POST.get("page_voter")):
        return signed_in
    try:
        voter = str(signing.loads(token, salt=_token_salt(), max_age=TOKEN_SECONDS))
    except signing.BadSignature:
        return None
    # A kiosk answers the form with a page, so the next voter could go back and send it again.
    return None if settings.KIOSK and voter != signed_in else voter


def _ballot_states(voter: str) -> BallotStates | None:
    """Return each of a voter's contests with whether they have voted in it; None if that cannot be read.

    Such a failure must not prevent signing out.
    """
    try:
        ballots = [
            one
            for one in ballots_of(voter)
            if one.vote_status.phase != "before" and not one.vote_status.ending
        ]
    except (EvoteError, OSError):
        return None
    return [
        (ballot.served.name, ballot.contest.id + _BY_PROXY * bool(ballot.holder), ballot.state == "voted")
        for ballot in ballots
    ]


def _titles(ballot_states: BallotStates) -> dict[str, list[str]]:
    """Name the ballots that are recorded and those that are not. The page is public, so it counts proxies unnamed."""
    known = Counter((name, contest, voted) for name, contest, voted in ballot_states)
    titles: dict[str, list[str]] = {"recorded": [], "missing": []}
    for served in served_elections() if known else ():
        for contest, voted in product(served.public.manifest.contests, (True, False)):
            listed = titles["recorded" if voted else "missing"]
            listed += [contest.title] * known[served.name, contest.id, voted]
            if count := known[served.name, contest.id + _BY_PROXY, voted]:
                words = ngettext("%(title)s (%(count)s proxy)", "%(title)s (%(count)s proxies)", count)
                listed.append(words % {"title": contest.title, "count": count})
    return titles
