# SPDX-License-Identifier: GPL-3.0-or-later
"""What a browser is told about every page, in which language and size, and what the site does not want to know."""

from __future__ import annotations

from collections.abc import Callable

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils.http import escape_leading_slashes

from voting_site.security_headers import HEADERS, POLICY, page_policy

NAMELESS = ("/proof/", "/proof/offline.html", "/proof/units.json", "/r", "/attendance/")
TEXT_SIZES = ("1", "2", "3")


def headers(respond: Callable[[HttpRequest], HttpResponse]) -> Callable[[HttpRequest], HttpResponse]:
    """Set the headers that an answer lacks; keep `?lang=` and `?text=` in cookies; forget voters where they check."""
    usual = HEADERS | {POLICY: page_policy(settings.ACCENT)}
    preferences = {
        "lang": (settings.LANGUAGE_COOKIE_NAME, tuple(dict(settings.LANGUAGES))),
        "text": ("text", TEXT_SIZES),
    }

    def answer(request: HttpRequest) -> HttpResponse:
        for name, (cookie, values) in preferences.items():
            if (chosen := request.GET.get(name, "")) in values:
                rest = request.GET.copy()
                del rest[name]
                here = escape_leading_slashes(
                    request.get_full_path().partition("?")[0]
                )  # //… is another site
                changed = HttpResponseRedirect(f"{here}?{rest.urlencode()}" if rest else here)
                changed.set_cookie(cookie, chosen, samesite="Lax")
                return changed
        if request.path in NAMELESS:  # who checks a reference is nobody's business
            request.COOKIES = {cookie: request.COOKIES.get(cookie, "") for cookie, _ in preferences.values()}
        response = respond(request)
        for name, value in usual.items():
            response.setdefault(name, value)
        return response

    return answer
