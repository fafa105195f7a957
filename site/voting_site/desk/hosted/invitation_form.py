# SPDX-License-Identifier: GPL-3.0-or-later
"""The invitation of a draft: the organiser's own subject and text, and a preview of the email."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from voting_site.desk.hosted import language_form
from voting_site.desk.prepare import voter_options
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError
from voting_site.mailings import control, wording
from voting_site.mailings.forms import MailingForm
from voting_site.outbox.content import Route
from voting_site.outbox.models import Mailing
from voting_site.votes import Vote, using_vote


def bound_form(status: ElectionStatus, typed: Mapping[str, Any]) -> MailingForm:
    """Return the validated form with what was typed, or else with what is saved."""
    if status.vote:
        with using_vote(status.vote):
            invitation = control.invitation()
    else:
        invitation = Mailing(subject=status.notes.invitation_subject, text=status.notes.invitation_text)
    table = voter_import.imported_table(status.desk_election)
    invitation.gives_number = bool(table and table.numbered)
    data = {name: typed.get(name, getattr(invitation, name)) for name in ("subject", "text")}
    invitation.language = language_form.invitation_language(status, typed)
    form = MailingForm(data | {"language": invitation.language}, invitation)
    form.full_clean()
    return form


def preview(status: ElectionStatus, form: MailingForm, support_email: str) -> Route:
    """Return the email as a voter will get it."""
    vote = Vote(
        (status.vote or status.desk_election).name,
        number_name=voter_import.number_name(status.desk_election),
        zone=status.notes.zone,
        organiser=status.notes.organiser,
        support_email=support_email,
    )
    with using_vote(vote):
        return wording.invitation_preview(
            form.mailing, voter_options.permitted(status.desk_election.office.draft)
        )


def save(status: ElectionStatus, form: MailingForm) -> None:
    """Save the subject and the text. Until the election is online, it has no invitation to hold them."""
    for name, errors in form.errors.items():
        raise FormError(str(errors[0]), name)
    subject, text = form.mailing.subject, form.mailing.text
    status.desk_election.update_notes(invitation_subject=subject, invitation_text=text)
    if status.vote:
        with using_vote(status.vote):
            control.change_invitation(subject=subject, text=text)
