# SPDX-License-Identifier: GPL-3.0-or-later
"""What a browser is told about every page, in which language, and what the site does not want to know."""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.http import escape_leading_slashes

SOURCES = {
    "default-src": "'none'",
    "script-src": "'self'",
    "worker-src": "'self'",
    "style-src": "'self'",
    "img-src": "'self' data:",
    "connect-src": "'self'",
    "form-action": "'self'",
    "base-uri": "'none'",
    "frame-ancestors": "'none'",
}


def policy(changes: dict[str, str]) -> str:
    """Return what a page may load."""
    return "; ".join(f"{name} {value}" for name, value in (SOURCES | changes).items())


HEADERS = {
    "Content-Security-Policy": policy({}),
    "X-Content-Type-Options": "nosniff",
    "Referrer-Policy": "same-origin",
    "Cache-Control": "no-store",
    "Permissions-Policy": "camera=(), geolocation=(), microphone=()",
    "Cross-Origin-Resource-Policy": "same-origin",
}
NAMELESS = ("/proof/", "/proof/offline.html", "/r")


def headers(respond: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Set the headers of every answer that has none of its own; take `?lang=`; forget voters where they check."""

    def answer(request: HttpRequest) -> HttpResponse:
        language = settings.LANGUAGE_COOKIE_NAME
        if request.GET.get("lang") in dict(settings.LANGUAGES):
            changed = HttpResponseRedirect(escape_leading_slashes(request.path))  # else //… is another site
            changed.set_cookie(language, request.GET["lang"], samesite="Strict")
            return changed
        if request.path in NAMELESS:  # who checks a reference is nobody's business
            request.COOKIES = {language: request.COOKIES.get(language, "")}
        response = respond(request)
        for name, value in HEADERS.items():
            response.setdefault(name, value)
        return response

    return answer
