# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's session middleware, for sessions that end in another tab, or while the network is down."""

from __future__ import annotations

from collections.abc import Mapping

from django.conf import settings
from django.contrib.sessions import middleware
from django.contrib.sessions.exceptions import SessionInterrupted
from django.http import HttpRequest, HttpResponse
from django.utils.crypto import salted_hmac


def sign_in_label(session_key: str | None) -> str:
    """Return what stands for a sign-in in its pages. It gives away neither the session's cookie nor a name."""
    return salted_hmac("page", session_key or "").hexdigest()[:16]


def has_signed_out(cookies: Mapping[str, str], session_key: str | None) -> bool:
    """Tell whether `sign-out.js` has noted this session's end, of which the site may not have heard."""
    return bool(session_key) and f"signed-out-{sign_in_label(session_key)}" in cookies


class SessionMiddleware(middleware.SessionMiddleware):
    """Ends a session whose sign-out never arrived, and answers a request that a sign-out has overtaken."""

    def process_request(self, request: HttpRequest) -> None:
        """Give the request its session, unless its user has signed out."""
        super().process_request(request)
        if has_signed_out(request.COOKIES, request.COOKIES.get(settings.SESSION_COOKIE_NAME)):
            request.session.flush()

    def process_response(self, request: HttpRequest, response: HttpResponse) -> HttpResponse:
        """Save the session, if it still exists. Django would otherwise replace the page with a bare error."""
        try:
            return super().process_response(request, response)
        except SessionInterrupted:
            return response
