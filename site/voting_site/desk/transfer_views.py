# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's views for sending an election from the laptop, receiving one, and undoing a hand-over."""

from __future__ import annotations

from typing import Any, cast

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.http.response import HttpResponseBase
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_http_methods

from voting_site.desk import encrypted_election_transfer
from voting_site.desk.election_folders import slug
from voting_site.desk.rendering import (
    DISPLAYED_ERRORS,
    as_form_error,
    election_view,
    render_page,
)
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError


@require_GET
@election_view
def send(request: HttpRequest, status: ElectionStatus) -> HttpResponseBase:
    """Download the encrypted file that carries a handed-over election from the laptop to the server.

    On a server this released address only leads to the election's page: its private folder never leaves.
    """
    if not settings.DESK_IS_LOCAL:
        return redirect(status.desk_election.url)
    if status.desk_election.is_copy or not status.notes.away:
        raise Http404
    name = f"{slug(status.election.event) or 'election'}-{status.notes.journey}.evote"
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    return StreamingHttpResponse(
        encrypted_election_transfer.pack(status.desk_election),
        content_type="application/octet-stream",
        headers=headers,
    )


@require_http_methods(["GET", "POST"])
def receive(request: HttpRequest, name: str = "") -> HttpResponse:
    """Show the upload page for an election file transferred from another machine, and unpack the uploaded file."""
    if request.method == "GET":
        return render_page(request, "receive", known=bool(name))
    try:
        if "parcel" not in request.FILES:
            raise FormError(_("First choose a file."), "parcel")
        desk_election = encrypted_election_transfer.receive(
            cast("Any", request.FILES["parcel"]), request.POST.get("password", "")
        )
    except DISPLAYED_ERRORS as error:
        form_error = as_form_error(error)
        return render_page(
            request, "receive", form_error=form_error, known=bool(name) and form_error.field_id != "password"
        )
    encrypted_election_transfer.remove_superseded_folders()
    return redirect(desk_election.url)


@require_http_methods(["GET", "POST"])
@election_view
def take_back(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Ask for confirmation, then undo the hand-over of an election whose file never reached the other machine."""
    desk_election = status.desk_election
    if status.may_undo_transfer and not encrypted_election_transfer.is_superseded(desk_election):
        if request.method == "GET":
            return render_page(request, "take-back", status=status)
        encrypted_election_transfer.undo_transfer(desk_election)
    return redirect(desk_election.url)
