# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's views for receiving an election from another machine, and undoing a hand-over."""

from __future__ import annotations

from typing import Any, cast

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from voting_site.desk import encrypted_election_transfer
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error


@get_or_post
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


@get_or_post
@election_view
def take_back(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Ask for confirmation, then undo the hand-over of an election whose file never reached the other machine."""
    desk_election = status.desk_election
    if status.may_undo_transfer and not encrypted_election_transfer.is_superseded(desk_election):
        if request.method == "GET":
            return render_page(request, "take-back", status=status)
        encrypted_election_transfer.undo_transfer(desk_election)
    return redirect(desk_election.url)
