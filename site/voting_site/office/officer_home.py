# SPDX-License-Identifier: GPL-3.0-or-later
"""The page at which officers arrive after signing in: it asks for a first password, or leads on to their work."""

from __future__ import annotations

from typing import cast

from django.contrib.auth import update_session_auth_hash
from django.contrib.auth.decorators import login_required
from django.contrib.auth.forms import SetPasswordForm
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils.http import url_has_allowed_host_and_scheme
from django.views.decorators.http import require_http_methods

from voting_site.backup_state import request_backup
from voting_site.office.organisers import recovery_codes
from voting_site.officer_permissions import BUREAU, HELP_DESK, ORGANISER, has_permission
from voting_site.pages.vote_list import listed_votes


@require_http_methods(["GET", "POST"])
@login_required(login_url="officer-sign-in")
def office(request: HttpRequest) -> HttpResponse:
    """Make a new officer choose a password, and redirect other officers to the page for their role."""
    officer = cast("User", request.user)
    wanted = _wanted_page(request)
    if officer.has_usable_password() or not officer.is_staff:
        if officer.has_perm(ORGANISER):
            recovery_codes.show_if_missing(request)
            desk = reverse("desk:index")
            return redirect(wanted if wanted not in ("", desk) else f"{desk}?signed-in")
        return _choose_vote(request, officer)
    form = SetPasswordForm(officer, request.POST or None)
    if not form.is_valid():
        return render(request, "office/password.html", {"form": form})
    update_session_auth_hash(request, form.save())
    request_backup()
    return redirect(reverse("office", query={"next": wanted} if wanted else None))


def _wanted_page(request: HttpRequest) -> str:
    """Return the page that sent the officer to the sign-in; only a path, so that no link can lead off the site."""
    wanted = request.GET.get("next", "")
    is_path = wanted.startswith("/") and wanted.isprintable()
    return wanted if is_path and url_has_allowed_host_and_scheme(wanted, allowed_hosts=None) else ""


def _choose_vote(request: HttpRequest, officer: User) -> HttpResponse:
    """Send a member of the bureau or the help desk to their page in their only vote, or else list their votes."""
    permission, page = (BUREAU, "bureau/") if officer.has_perm(BUREAU) else (HELP_DESK, "help-desk/")
    if not officer.is_staff:
        return redirect("help-desk")
    votes = [one for one in listed_votes() if has_permission(officer, permission, one.vote)]
    if len(votes) == 1:
        return redirect(votes[0].vote.path + page)
    return render(request, "office/votes.html", {"votes": votes[::-1], "page": page})
