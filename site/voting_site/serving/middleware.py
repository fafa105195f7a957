# SPDX-License-Identifier: GPL-3.0-or-later
"""Django middleware for security headers, language and text size preferences, and cookie-less check pages."""

from __future__ import annotations

from collections.abc import Callable
from http import HTTPStatus

from django.conf import settings
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.utils import translation
from django.utils.cache import patch_vary_headers
from django.utils.http import escape_leading_slashes

from evote.web._hosting.screens.rendering import TEXT_SIZES
from evote.web._hosting.security_headers import CSP_HEADER, HEADERS, page_policy
from voting_site.languages import offered_languages, preferred_language, staff_languages

ANONYMOUS_PATHS = ("/proof/", "/proof/offline.html", "/proof/units.json", "/r", "/attendance/", "/left/")
"""Pages on which session cookies are ignored, so that the site cannot know who checks a ballot, or names nobody."""
_STAFF_PATHS = ("/office/", "/bureau/", "/help-desk/")

_DOWNLOAD_COOKIE = "awaiting-download"
"""Set by `working.js` in an officer's browser, which learns from its deletion that a download has come or failed."""


def select_language(
    get_response: Callable[[HttpRequest], HttpResponse],
) -> Callable[[HttpRequest], HttpResponse]:
    """Django middleware that activates the reader's language, among those in which the whole page exists."""

    def middleware(request: HttpRequest) -> HttpResponse:
        offered = staff_languages() if request.path_info.startswith(_STAFF_PATHS) else offered_languages()
        request.offered_languages = offered  # type: ignore[attr-defined]
        language = preferred_language(offered, request.COOKIES, request.headers.get("Accept-Language", ""))
        translation.activate(language)
        response = get_response(request)
        patch_vary_headers(response, ["Accept-Language"])
        response.setdefault("Content-Language", language)
        return response

    return middleware


def headers_and_preferences(
    get_response: Callable[[HttpRequest], HttpResponse],
) -> Callable[[HttpRequest], HttpResponse]:
    """Django middleware that adds the default security headers and stores `?lang=` and `?text=` (size) in cookies.

    On the pages for checking a ballot it also hides the session cookie, so that the visitor stays anonymous.
    """
    default_headers = HEADERS | {CSP_HEADER: page_policy(settings.ACCENT)}

    def middleware(request: HttpRequest) -> HttpResponse:
        preferences = {
            "lang": (settings.LANGUAGE_COOKIE_NAME, tuple(offered_languages())),
            "text": ("text", TEXT_SIZES),
        }
        for name, (cookie, values) in preferences.items():
            if (chosen := request.GET.get(name, "")) in values:
                rest = request.GET.copy()
                del rest[name]
                # A path that begins with // would be another site.
                here = escape_leading_slashes(request.get_full_path().partition("?")[0])
                changed = HttpResponseRedirect(f"{here}?{rest.urlencode()}" if rest else here)
                changed.set_cookie(cookie, chosen, samesite="Lax")
                return changed
        if request.path_info in ANONYMOUS_PATHS:
            request.COOKIES = {cookie: request.COOKIES.get(cookie, "") for cookie, _ in preferences.values()}
        response = get_response(request)
        for name, value in default_headers.items():
            response.setdefault(name, value)
        is_download = response.get("Content-Disposition", "").startswith("attachment")
        if _DOWNLOAD_COOKIE in request.COOKIES and (
            is_download or response.status_code >= HTTPStatus.BAD_REQUEST
        ):
            response.delete_cookie(_DOWNLOAD_COOKIE, samesite="Lax")
        return response

    return middleware
