# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop's addresses: the common ones, and the sessions."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.urls import include, path
from django.utils.translation import gettext as _

from voting_site.desk import views, wizard_views
from voting_site.desk.urls import COMMON
from voting_site.desk.view_support import page

_OWN = [
    ("elections/<slug:name>/do/<slug:deed>/", wizard_views.do, "do"),
    ("elections/<slug:name>/session/", wizard_views.session, "session"),
    ("elections/<slug:name>/session/progress", wizard_views.progress, "progress"),
    ("elections/<slug:name>/session/share", wizard_views.share, "share"),
    ("elections/<slug:name>/take-back/", views.take_back, "take-back"),
    ("elections/<slug:name>/messages", views.messages, "messages"),
]
urlpatterns = [
    path("", include(([path(route, view, name=name) for route, view, name in (*COMMON, *_OWN)], "desk")))
]


def handler404(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Say that there is no such page."""
    return page(request, "trouble", 404, wrong=_("This page does not exist"))


def handler500(request: HttpRequest) -> HttpResponse:
    """Say that the program failed."""
    wrong = _("The program stopped unexpectedly. What was done so far is saved: start again.")
    return page(request, "trouble", 500, wrong=wrong)


def expired(request: HttpRequest, reason: str = "") -> HttpResponse:
    """Refuse a form that this desk did not show."""
    return page(request, "trouble", 403, wrong=_("This form has expired. Open the page again."))
