# SPDX-License-Identifier: GPL-3.0-or-later
"""Django's session middleware, for sessions that end in another tab, or while the network is down."""

from __future__ import annotations

from django.conf import settings
from django.contrib.sessions import middleware
from django.contrib.sessions.exceptions import SessionInterrupted
from django.http import HttpRequest, HttpResponse

from voting_site.accounts.session_ends import has_signed_out


class SessionMiddleware(middleware.SessionMiddleware):
    """Ends a session whose sign-out never arrived, and answers a request that a sign-out has overtaken."""

    def process_request(self, request: HttpRequest) -> None:
        """Give the request its session, unless its user has signed out."""
        super().process_request(request)
        if has_signed_out(request.COOKIES, request.COOKIES.get(settings.SESSION_COOKIE_NAME)):
            request.session.flush()

    def process_response(self, request: HttpRequest, response: HttpResponse) -> HttpResponse:
        """Save the session, if it still exists. Django would otherwise replace the page with a bare error."""
        if request.path_info == "/state" and "active" not in request.GET:
            return response  # a page that asks by itself prolongs no session
        try:
            return super().process_response(request, response)
        except SessionInterrupted:
            return response
