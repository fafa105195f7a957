# SPDX-License-Identifier: GPL-3.0-or-later
"""What the register says of a voter at the sign-out, for the page that follows it.

The session may have expired by then, or be somebody else's. So each page names its voter in a signed token, and the
answer travels to the next page in a cookie that holds no name.
"""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from typing import Final

from django.conf import settings
from django.contrib.auth.models import User
from django.core import signing
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse

from evote.errors import EvoteError, NotEligible
from voting_site.ballot_boxes import places
from voting_site.page_context import standing

COOKIE: Final = "ballots"
TOKEN_SECONDS: Final = 3600
COOKIE_SECONDS: Final = 120
"""Enough to go by an identity provider, or to change the language; then somebody else may be using the browser."""
KIOSK_WARNING_SECONDS: Final = 20
_TOKEN_SALT: Final = "voter of a page"  # noqa: S105 - no secret

Marks = list[tuple[str, str, bool]]
"""For each of a voter's ballots: name of the election, contest id, and whether they have voted."""
View = Callable[[HttpRequest], HttpResponse]


def naming_ballots(sign_out: View) -> View:
    """Make the view that signs out tell the next page which ballots are recorded."""

    @wraps(sign_out)
    def view(request: HttpRequest) -> HttpResponse:
        voter = _voter_leaving(request)
        response = sign_out(request)
        if "Clear-Site-Data" not in response:  # the request was refused
            return response
        marks = None if voter is None else _marks(voter)
        if settings.KIOSK:
            return response if "idle" in request.POST else _at_kiosk(request, response, marks or [])
        if marks is None:
            forget_marks(response)
        else:
            response.set_cookie(
                COOKIE,
                signing.dumps(marks, salt=COOKIE, compress=True),
                max_age=_cookie_seconds(idle="idle" in request.POST),
                path=reverse("signed-out"),
                secure=settings.SESSION_COOKIE_SECURE,
                httponly=True,
                samesite="Lax",
            )
        return response

    return view


def _cookie_seconds(*, idle: bool) -> int:
    """After a time-out, a held page stays for the length of a session before it asks for the next page."""
    return COOKIE_SECONDS + (int(settings.SESSION_COOKIE_AGE) if idle else 0)


def _at_kiosk(request: HttpRequest, homeward: HttpResponse, marks: Marks) -> HttpResponse:
    """Warn of unrecorded ballots on the way to the home page. The next voter may see it, so it says no more."""
    missing = _titles(marks)["missing"]
    if not missing:
        return homeward
    shown = {"at_sign_out": {"missing": missing}, "leaves_after": KIOSK_WARNING_SECONDS}
    warning = render(request, "accounts/signed-out.html", shown)
    warning["Clear-Site-Data"] = homeward["Clear-Site-Data"]
    return warning


def forget_marks(response: HttpResponse) -> None:
    """Keep a browser from showing one voter's marks to the next."""
    response.delete_cookie(COOKIE, path=reverse("signed-out"), samesite="Lax")


def page_context(request: HttpRequest) -> dict[str, object]:
    """Return the token for the forms that sign out, and the ballots of who has just signed out; None if unknown."""
    voter = _voter_signed_in(request)
    try:
        ballots = _titles(
            signing.loads(request.COOKIES.get(COOKIE, ""), salt=COOKIE, max_age=_cookie_seconds(idle=True))
        )
    except signing.BadSignature:
        ballots = None
    token = "" if voter is None else signing.dumps(voter, salt=_TOKEN_SALT)
    return {"voter_token": token, "at_sign_out": ballots}


def _voter_signed_in(request: HttpRequest) -> str | None:
    """Return the voter's id; it is empty for an officer."""
    if not isinstance(request.user, User):
        return None
    return "" if request.user.is_staff else request.user.get_username()


def _voter_leaving(request: HttpRequest) -> str | None:
    signed_in = _voter_signed_in(request)
    if not (token := request.POST.get("page_voter")):
        return signed_in
    try:
        voter = str(signing.loads(token, salt=_TOKEN_SALT, max_age=TOKEN_SECONDS))
    except signing.BadSignature:
        return None
    # A kiosk answers the form with a page, so the next voter could go back and send it again.
    return None if settings.KIOSK and voter != signed_in else voter


def _marks(voter: str) -> Marks | None:
    """Ask the register; None if it does not answer, which must not keep anybody from signing out."""
    marks: Marks = []
    try:
        for place in places() if voter else ():
            with suppress(NotEligible):
                states = {} if standing(place).phase == "before" else place.box.status(voter)
                marks += [(place.name, contest, state == "voted") for contest, state in states.items()]
    except (EvoteError, OSError):
        return None
    return marks


def _titles(marks: Marks) -> dict[str, list[str]]:
    known = {(name, contest): voted for name, contest, voted in marks}
    titles: dict[str, list[str]] = {"recorded": [], "missing": []}
    for place in places() if known else ():
        for contest in place.box.public.manifest.contests:
            if (voted := known.get((place.name, contest.id))) is not None:
                titles["recorded" if voted else "missing"].append(contest.title)
    return titles
