# SPDX-License-Identifier: GPL-3.0-or-later
"""What the server adds to an election's setup: saving who holds the key, and submitting the draft from the review."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote.errors import StateError
from evote.frontend.drafts import is_own_copy_advised
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import LAPTOP, SERVER
from voting_site.desk.hosted import (
    contact_form,
    invitation_form,
    key_holder_form,
    language_form,
    lots_form,
    trustee_mail,
    voter_invitations,
)
from voting_site.desk.hosted.backup_warning import backup_warning
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.opening_warning import opening_warning
from voting_site.desk.prepare import key_policy_form
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.review_page import review
from voting_site.desk.prepare.setup_step_decorator import setup_step
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, clean_line, parse_text
from voting_site.office import legal_facts_form

_MAX_VOTERS_SHOWN = 300


@setup_step
def bureau_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page on who holds the key, and who the trustees are; return whether it was saved."""
    policy = status.election.policy
    typed = key_holder_form.from_form(request.POST) if request.POST else key_holder_form.saved_form(status)
    context |= key_policy_form.page_context(typed.bureau, policy, hidden_role="technician")
    context |= {"holder": typed, "may_be_server": key_holder_form.may_server_hold_key(status)}
    if "more" in request.POST:
        context["focus"] = typed.bureau.add_person(status.notes.example)
        typed.emails.append("")
    elif request.POST:
        _save_key_holder(request, status, typed)
        # Trustees who are named before the candidates come to make the key first, which the overview offers.
        context["to_overview"] = "ballots" in status.to_do and typed.key_holder != SERVER
        return True
    return False


def _save_key_holder(
    request: HttpRequest, status: ElectionStatus, typed: key_holder_form.KeyHolderForm
) -> None:
    desk_election, notes, old = status.desk_election, status.notes, status.election.policy
    policy, emails = key_holder_form.parse(typed, status)
    is_same_holder = (typed.key_holder, typed.stores_shares) == (notes.key_holder, notes.stores_shares)
    is_same_page = typed.own_copy == status.uses_own_copy
    is_same_meeting = is_same_holder and is_same_page and policy == old
    if is_same_meeting and emails == notes.trustee_emails:
        return
    verify_current(request, desk_election, "bureau")
    if status.progress.meeting and not is_same_meeting:  # its invitation names the former bureau
        desk_election.exchange.cancel_key_meeting()
    after = {member.id: (member.name, emails.get(member.id)) for _group, member in policy.members}
    contacted = trustee_mail.contacts(desk_election)
    # A link must not outlive the name or the address that it was made for, nor the instructions that came with it.
    for _group, member in old.members:
        before = (member.name, notes.trustee_emails.get(member.id))
        if member.id in contacted and (after.get(member.id) != before or not is_same_page):
            trustee_mail.forget_link(desk_election, member.id)
    if notes.key_holder == LAPTOP and typed.key_holder != LAPTOP:
        trustee_mail.forget_link(desk_election, desk_election.exchange.STATION)
    desk_election.mark_step("bureau", done=False)  # until policy and notes are both saved
    draft = desk_election.office.draft.replace(policy=policy)
    if draft.checking_minutes and not draft.permits("checking_minutes"):
        draft = draft.replace(checking_minutes=None)
        backend().announce(
            request, _("The server holds the key, so there is no checking period: votes are counted at once.")
        )
    desk_election.office.revise(draft)
    desk_election.update_notes(
        key_holder=typed.key_holder,
        trustee_emails=emails,
        stores_shares=typed.stores_shares,
        own_copy=typed.own_copy,
        language=language(),
        may_keep_key=notes.may_keep_key and is_same_meeting,
    )
    is_changed = (notes.key_holder and not is_same_meeting) or not is_same_page
    if is_changed and desk_election.exchange.status().has_key:
        # That key was made, or is kept, another way.
        HostedElection(desk_election).open_key_meeting(again=True)


@setup_step
def review_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Show the whole draft for a final review; return whether the organiser submitted it."""
    context |= _review_context(status, request.POST)
    wording = invitation_form.bound_form(status, request.POST)
    address = contact_form.shown_address(request, status)
    context |= {"wording": wording, "support_email": address} | language_form.page_context(
        status, request.POST
    )
    if set(status.to_do) <= {"review"}:
        context["email"] = invitation_form.preview(status, wording, address, request.POST)
    if not status.is_test:
        context |= legal_facts_form.review_context(request.POST)
    is_confirmed = review(request, status, context)
    if "preview" in request.POST:
        verify_current(request, status.desk_election, "review")
    if request.POST:
        invitation_form.save(status, wording)
        language_form.save(status, request.POST)
        contact_form.save(status, request.POST)
    if is_confirmed:
        if not status.is_test:
            legal_facts_form.require_facts(request.POST)
        # The review has just compared the roll with the table.
        _submit(status, request.POST, None if context["no_account"] else [0, context["voters"]])
    return is_confirmed


def _review_context(status: ElectionStatus, form: Mapping[str, Any]) -> dict[str, Any]:
    desk_election, notes = status.desk_election, status.notes
    table = voter_import.imported_table(desk_election)
    return {
        "typed": form,
        "opening_warning": opening_warning(status),
        "backup_warning": backup_warning(status),
        "server_held": notes.key_holder == SERVER,
        "is_own_copy_advised": is_own_copy_advised(status.election),
        "draws": [] if "ballots" in status.to_do else lots_form.order_to_draw(desk_election),
        "first": list(table.rows.values())[:_MAX_VOTERS_SHOWN] if table else [],
        "invites": "invite" in form if form else voter_invitations.is_inviting(status),
        "needs_meeting": notes.key_holder != SERVER and not status.has_key and not status.progress.meeting,
    }


def _submit(status: ElectionStatus, form: Mapping[str, Any], without_account: list[int] | None) -> None:
    """Record the order of the lists and the organiser's choices on the review, and submit the draft for sealing."""
    desk_election, reason = status.desk_election, clean_line(form.get("reason", ""))
    reason = reason and parse_text(reason, "reason", missing="")
    lots_form.record(desk_election, lots_form.order_to_draw(desk_election), form)
    lots_form.apply_earlier_orders(desk_election)
    desk_election.update_notes(
        key_holder=status.notes.key_holder or LAPTOP, invites_voters="invite" in form, language=language()
    )
    if status.vote:
        voter_invitations.set_inviting(status.vote, wanted="invite" in form)
    try:
        HostedElection(desk_election).submit(reason, without_account)
    except StateError as error:
        if error.check == "ACT-1" and not reason and not desk_election.was_opened:
            raise FormError(_("Give a reason. It will be published."), "reason") from None
        raise
