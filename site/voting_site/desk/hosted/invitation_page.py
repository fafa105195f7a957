# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of a draft's invitation: the contact, the organiser's own words, the languages, and a preview."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from voting_site.desk.hosted import contact_form, invitation_form, language_form, voter_invitations
from voting_site.desk.prepare.optimistic_locking import StaleFormError, revision_of, verify_current
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import as_form_error


@election_view
def invitation_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show and save what is said to the voters. Nothing of it is sealed."""
    desk_election, form, form_error = status.desk_election, request.POST, None
    if not status.may_change:
        return redirect(desk_election.url)
    wording, address = invitation_form.bound_form(status, form), contact_form.shown_address(request, status)
    if form:
        try:
            verify_current(request, desk_election, "invitation")
            invitation_form.save(status, wording)
            language_form.save(status, form)
            if not status.vote:  # afterwards, the election's page starts and stops the invitations
                desk_election.update_notes(
                    invites_voters="invite" in form, holds_invitations="invite" not in form
                )
            contact_form.save(status, form)
            if "preview" in form:
                return redirect(f"{request.path}#preview")
            return redirect(desk_election.page("review"))
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    is_ready = set(status.to_do) <= {"review"}
    return render_page(
        request,
        "invitation",
        status=status,
        form_error=form_error,
        wording=wording,
        support_email=address,
        invites="invite" in form if form else voter_invitations.is_inviting(status),
        email=is_ready and invitation_form.preview(status, wording, address),
        **language_form.page_context(status, form),
        revision=revision_of(desk_election, "invitation"),  # the parts before a mistake were saved
        stale=isinstance(form_error, StaleFormError),
    )
