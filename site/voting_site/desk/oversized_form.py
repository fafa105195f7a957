# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers a form of the desk whose fields exceed Django's limit, which applies before any view runs."""

from __future__ import annotations

from django.core.exceptions import RequestDataTooBig
from django.http import HttpRequest, HttpResponse
from django.utils.translation import gettext as _
from django.views import defaults


def bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Say that too much was pasted; leave any other bad request to Django."""
    is_for_desk = request.resolver_match is not None and "desk" in request.resolver_match.namespaces
    if not (is_for_desk and isinstance(exception, RequestDataTooBig)):
        return defaults.bad_request(request, exception)
    words = _(
        "Too much text was pasted, so nothing was saved: go back, and shorten it or choose a file instead."
    )
    return HttpResponse(words, status=413, content_type="text/plain; charset=utf-8")
