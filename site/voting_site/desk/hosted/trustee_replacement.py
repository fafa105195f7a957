# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces one trustee before the opening, and brings the election back to where it stood."""

from __future__ import annotations

from functools import partial

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from evote._core.encoding.text_decoding import name_key
from evote.manifest import Member
from voting_site.desk.election_folders import claim_unique_name
from voting_site.desk.hosted import trustee_mail
from voting_site.desk.hosted.actions import Form, offered_actions, parse_reason
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.key_holder_form import parse_address
from voting_site.desk.hosted.scheduler import jobs_paused
from voting_site.desk.hosted.status import HostedStatus
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.desk_names import slug
from voting_site.form_validation import FormError, collect_errors, parse_name


@election_view
def replace_trustee(request: HttpRequest, status: ElectionStatus, trustee: str) -> HttpResponse:
    """Ask who takes a trustee's place, and make the change."""
    desk_election, form_error = status.desk_election, None
    old = next((member for _group, member in status.election.policy.members if member.id == trustee), None)
    if old is None or "replace" not in offered_actions(status):
        return redirect(desk_election.url)
    if request.method == "POST":
        try:
            new, address, reason = _parse(status, old, request.POST)
        except FormError as error:
            form_error = error
        else:
            with jobs_paused(desk_election):
                return redirect(desk_election.page(_replace(status, old, new, address, reason)))
    context = {"member": old, "typed": request.POST, "needs_reason": _needs_reason(status)}
    return render_page(request, "replace-trustee", status=status, form_error=form_error, **context)


def _needs_reason(status: ElectionStatus) -> bool:
    return status.desk_election.is_sealed and status.progress.frozen


def _parse(status: ElectionStatus, old: Member, form: Form) -> tuple[Member, str, str]:
    """Return the new trustee, their address, and the reason for sealing again."""
    members, notes = [member for _group, member in status.election.policy.members], status.notes
    name = parse_name(form.get("name", ""), "name", missing=_("Enter the trustee’s name."))
    if any(name_key(member.name) == name_key(name) for member in members if member != old):
        raise FormError(_("%(name)s appears twice.") % {"name": name}, "name")
    taken = {member.name: notes.trustee_emails.get(member.id, "") for member in members if member != old}
    address, reason = collect_errors(
        partial(parse_address, form.get("email", ""), "email", name, taken, notes.key_holder),
        lambda: parse_reason(form, "replace") if name != old.name and _needs_reason(status) else "",
    )
    new_id = claim_unique_name(slug(name) or "holder", {member.id for member in members})
    return old if name == old.name else old.replace(id=new_id, name=name), address, reason


def _replace(status: ElectionStatus, old: Member, new: Member, address: str, reason: str) -> str:
    """Make the change, and return the name of the page to show next."""
    desk_election, hosted = status.desk_election, HostedElection(status.desk_election)
    draft, was_submitted = desk_election.office.draft, status.progress.frozen
    if draft.policy != status.election.policy:  # a double click
        return "election"
    emails = {trustee: known for trustee, known in status.notes.trustee_emails.items() if trustee != old.id}
    emails |= {new.id: address} if address else {}
    if new != old and address != status.notes.trustee_emails.get(old.id):  # more than a corrected name
        with hosted.in_its_language() as present:
            trustee_mail.tell_removed(present, old.id)
    trustee_mail.forget_link(desk_election, old.id)
    if new == old:
        desk_election.update_notes(trustee_emails=emails)
        trustee_mail.send_due_links(HostedStatus(desk_election))
        return "election"
    groups = [
        group.replace(members=[new if member == old else member for member in group.members])
        for group in draft.policy.groups
    ]
    if was_submitted:
        desk_election.exchange.unfreeze()
    desk_election.exchange.cancel_key_meeting()
    desk_election.mark_step("bureau", done=False)  # until policy and notes are both saved
    desk_election.office.revise(draft.replace(policy=draft.policy.replace(groups=groups)))
    desk_election.update_notes(trustee_emails=emails, may_keep_key=False)
    desk_election.mark_step("bureau", done=True)
    hosted.open_key_meeting()
    if was_submitted:
        try:
            hosted.submit(reason)
        except DISPLAYED_ERRORS:  # the hours may have passed; submitting from the review says so
            return "review"
    return "election"
