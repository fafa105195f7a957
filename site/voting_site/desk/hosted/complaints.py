# SPDX-License-Identifier: GPL-3.0-or-later
"""The page for somebody who is missing from the roll once the vote has opened."""

from __future__ import annotations

from typing import Final

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from evote.web._hosting.screens.time_formatting import from_timestamp
from voting_site.desk.hosted.actions import offered_actions
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.minutes_notes import read_complaints, set_complaint
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, parse_name

_STAGES: Final = ("voting", "closing", "paper", "decryption", "tie")


@election_view
def missing_voter(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Explain why nobody can be added, and record the complaint. Before the opening, lead to adding them."""
    desk_election, form_error = status.desk_election, None
    if desk_election.is_file_closed:  # a name that is stored now might never be erased
        return redirect(desk_election.url)
    if not desk_election.was_opened:
        return redirect(
            desk_election.page("add-elector") if "unfreeze" in offered_actions(status) else desk_election.url
        )
    may_record = HostedElection(desk_election).is_managed and status.progress.stage in _STAGES
    if request.method == "POST":
        try:
            _record(request, status, may_record=may_record)
            return redirect(request.path)
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    return render_page(
        request,
        "missing-voter",
        status=status,
        may_record=may_record,
        complaints=[
            (name, from_timestamp(seconds)) for name, seconds in read_complaints(desk_election).items()
        ],
        form_error=form_error,
        typed=request.POST,
    )


def _record(request: HttpRequest, status: ElectionStatus, *, may_record: bool) -> None:
    if not may_record:
        raise FormError(_("This is no longer possible."))
    if "withdraw" in request.POST:
        set_complaint(status.desk_election, request.POST["withdraw"], withdrawn=True)
    else:
        name = parse_name(request.POST.get("person", ""), "person", missing=_("Enter the person’s name."))
        set_complaint(status.desk_election, name)
