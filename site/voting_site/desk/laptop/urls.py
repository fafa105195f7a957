# SPDX-License-Identifier: GPL-3.0-or-later
"""URL patterns and error pages of the laptop's desk: the common routes, plus those of the guided sessions."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.urls import include, path
from django.utils.translation import gettext as _

from voting_site.desk.laptop import join_page, overview, wizard_views
from voting_site.desk.rendering import render_page
from voting_site.desk.urls import COMMON_ROUTES

_LAPTOP_ROUTES = [
    ("join/", join_page.join, "join"),
    ("elections/<slug:name>/", overview.election, "election"),
    ("elections/<slug:name>/do/<slug:action>/", wizard_views.run_action, "do"),
    ("elections/<slug:name>/session/", wizard_views.session, "session"),
    ("elections/<slug:name>/session/progress", wizard_views.progress, "progress"),
    ("elections/<slug:name>/session/share", wizard_views.share, "share"),
    ("elections/<slug:name>/messages", overview.messages, "messages"),
    ("elections/<slug:name>/send/", overview.send, "send"),
]
_PATTERNS = [path(route, view, name=name) for route, view, name in (*COMMON_ROUTES, *_LAPTOP_ROUTES)]
urlpatterns = [path("", include((_PATTERNS, "desk")))]
handler400 = "voting_site.desk.oversized_form.bad_request"


def handler404(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Show the admin app's error page for an unknown URL."""
    return render_page(request, "error", 404, form_error=_("This page does not exist"))


def handler500(request: HttpRequest) -> HttpResponse:
    """Show the admin app's error page for an unexpected exception."""
    form_error = _("The program stopped unexpectedly. What was done so far is saved: start again.")
    return render_page(request, "error", 500, form_error=form_error)


def csrf_failure(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Show the admin app's error page for a form with a missing or stale CSRF token."""
    return render_page(request, "error", 403, form_error=_("This form has expired. Open the page again."))
