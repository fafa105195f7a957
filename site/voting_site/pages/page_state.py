# SPDX-License-Identifier: GPL-3.0-or-later
"""What an open page asks for again and again, and where it goes once its user is gone: see `page-life.js`."""

from __future__ import annotations

from typing import Any

from django.conf import settings
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.urls import reverse
from django.views.decorators.http import require_GET

from evote.web._hosting.screens.contexts import election_context, voter_context
from evote.web._hosting.screens.vote_state import state_answer
from voting_site.accounts.voter_usernames import voter_id
from voting_site.elections.registry import served_elections
from voting_site.presentation.page_context import assistance, overall_status, voter_contests, who_is_signed_in


@require_GET
def state(request: HttpRequest) -> HttpResponse:
    """Tell who is signed in, and the vote's state. It spares the work of a whole page."""
    context: dict[str, Any] = {}
    if elections := served_elections():
        status = overall_status()
        context = election_context(elections, status) | {
            "voter_name": voter_id(request.user),
            "kiosk": settings.KIOSK,
        }
        context["assistance"] = assistance() if status.missed or context["vote_state"].ended else ""
        if status.phase == "grace" or "active" in request.GET:  # this also admits to the grace period (BOX-8)
            context |= voter_context(voter_contests(request))
    answer = state_answer(who_is_signed_in(request), context)
    return HttpResponse(answer, content_type="application/json")


@require_GET
def left(request: HttpRequest) -> HttpResponse:
    """Say why a page has gone. It reads no session cookie."""
    return render(
        request, "left.html", {"onward": reverse("office" if "office" in request.GET else "dashboard")}
    )
