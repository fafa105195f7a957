# SPDX-License-Identifier: GPL-3.0-or-later
"""The routes of the desk on the server, which only signed-in organisers reach."""

from __future__ import annotations

from contextlib import nullcontext
from http import HTTPStatus

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import path
from django.views.decorators.csrf import csrf_exempt, csrf_protect

from voting_site.desk.hosted import (
    complaints,
    key_holder_page,
    late_elector,
    overview,
    rehearsal_views,
    simple_page,
    submission,
    trustee_replacement,
)
from voting_site.desk.hosted.close_file import close_file_page, closing_progress
from voting_site.desk.hosted.invitation_page import invitation_page
from voting_site.desk.hosted.organisers_page import organisers_page
from voting_site.desk.hosted.upload_handlers import keeping_session, organiser_upload_handlers
from voting_site.desk.rendering import View, get_or_post
from voting_site.desk.urls import COMMON_ROUTES
from voting_site.office.officer_sign_in import officer_required
from voting_site.office.site_settings_views import change_settings


def _for_organisers(view: View) -> View:
    """Restrict a view to organisers, and allow large uploads only after that permission is checked."""

    @csrf_exempt
    @get_or_post
    @officer_required("voting_site.prepare_elections")
    def wrapper(request: HttpRequest, **kwargs: str) -> HttpResponse:
        if not settings.DESK:
            raise Http404
        request.upload_handlers = organiser_upload_handlers(request)
        # With a large roll, an archive or a list to print takes minutes.
        with keeping_session(request) if request.method == "POST" else nullcontext():
            response = csrf_protect(view)(request, **kwargs)
        # A button that was pressed after the session had ended comes back from the sign-in as a GET.
        if response.status_code == HTTPStatus.METHOD_NOT_ALLOWED and request.method == "GET":
            return redirect("desk:election", kwargs["name"])
        return response  # type: ignore[return-value]

    return wrapper


_SERVER_ROUTES = [
    ("organisers/", organisers_page, "organisers"),
    ("settings/", change_settings, "settings"),  # only below the desk do the proxies let a large logo through
    ("simple/", simple_page.new_simple_vote, "new-simple"),
    ("elections/<slug:name>/simple/", simple_page.change_simple_vote, "simple"),
    ("elections/<slug:name>/", overview.overview, "election"),
    ("elections/<slug:name>/bureau/", key_holder_page.bureau_page, "bureau"),
    ("elections/<slug:name>/invitation/", invitation_page, "invitation"),
    ("elections/<slug:name>/review/", submission.review_page, "review"),
    ("elections/<slug:name>/add-elector/", late_elector.add_elector, "add-elector"),
    ("elections/<slug:name>/missing-voter/", complaints.missing_voter, "missing-voter"),
    ("elections/<slug:name>/second-round/", overview.begin_second_round, "second-round"),
    ("elections/<slug:name>/close/", close_file_page, "close"),
    ("elections/<slug:name>/close/progress/", closing_progress, "close-progress"),
    ("elections/<slug:name>/revision", overview.revision, "revision"),
    ("elections/<slug:name>/do/<slug:action>/", overview.run_action, "do"),
    ("elections/<slug:name>/replace/<str:trustee>/", trustee_replacement.replace_trustee, "replace-trustee"),
    ("elections/<slug:name>/link/", overview.show_link, "link"),
    ("elections/<slug:name>/identifiers.csv", overview.letters, "letters"),
    ("elections/<slug:name>/sealed-roll.csv", overview.sealed_roll, "sealed-roll"),
    ("elections/<slug:name>/rehearsal/", rehearsal_views.rehearsal_page, "rehearsal"),
    ("elections/<slug:name>/rehearsal/messages", rehearsal_views.messages, "rehearsal-messages"),
]
_ROUTES = {route: (view, name) for route, view, name in (*COMMON_ROUTES, *_SERVER_ROUTES)}  # the last wins
app_name = "desk"
urlpatterns = [path(route, _for_organisers(view), name=name) for route, (view, name) in _ROUTES.items()]
