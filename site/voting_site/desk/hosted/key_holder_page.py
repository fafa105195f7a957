# SPDX-License-Identifier: GPL-3.0-or-later
"""The server's setup step on who holds the key, and on the choices that are asked beside it."""

from __future__ import annotations

from functools import partial
from typing import Any

from django.http import HttpRequest

from evote.manifest import KeyPolicy
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.election_folders import LAPTOP, SERVER
from voting_site.desk.hosted import (
    key_holder_form,
    trustee_mail,
)
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.prepare import bureau_upload, key_policy_form, voter_options
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.setup_step_decorator import setup_step
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import collect_errors


@setup_step
def bureau_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page on who holds the key, and who the trustees are; return whether it was saved."""
    policy = status.election.policy
    typed = key_holder_form.from_form(request.POST) if request.POST else key_holder_form.saved_form(status)
    context |= key_policy_form.page_context(typed.bureau, policy, hidden_role="technician")
    context |= {"holder": typed, "may_be_server": key_holder_form.may_server_hold_key(status)}
    context |= voter_options.page_context(status, request.POST) | bureau_upload.page_context(request)
    if bureau_upload.is_asked(request):
        if lines := bureau_upload.read(request, context, addresses=True):
            # An address that was typed stays, unless the table has one.
            known = dict(zip((name for name, _role in typed.bureau.people), typed.emails, strict=True))
            typed.bureau.people = [(line.name, line.role) for line in lines]
            typed.emails = [line.address or known.get(line.name, "") for line in lines]
    elif "more" in request.POST:
        context["focus"] = typed.bureau.add_person(status.notes.example)
        typed.emails.append("")
    elif request.POST:
        parsed, _answered = collect_errors(
            partial(key_holder_form.parse, typed, status),
            partial(voter_options.verify_answered, status, request.POST),
        )
        save_key_holder(request, status, typed, parsed, "bureau")
        bureau_upload.save(request, status.desk_election.folder, typed.bureau, is_changed=parsed[0] != policy)
        # Trustees who are named before the candidates come to make the key first, which the overview offers.
        context["to_overview"] = "ballots" in status.to_do and typed.key_holder != SERVER
        return True
    return False


def save_key_holder(
    request: HttpRequest,
    status: ElectionStatus,
    typed: key_holder_form.KeyHolderForm,
    parsed: tuple[KeyPolicy, dict[str, str]],
    page: str = "",
) -> None:
    """Save who holds the key, as `key_holder_form.parse` read it, and the form's voter options.

    A change is refused if `page` is given, and the form's revision of it is stale.
    """
    desk_election, notes, old = status.desk_election, status.notes, status.election.policy
    policy, emails = parsed
    stored = desk_election.office.draft
    draft = voter_options.with_options(status, stored.replace(policy=policy), request.POST)
    is_same_holder = (typed.key_holder, typed.stores_shares) == (notes.key_holder, notes.stores_shares)
    own_copy = typed.own_copy and typed.key_holder != SERVER
    is_same_page = own_copy == status.uses_own_copy
    is_same_meeting = is_same_holder and is_same_page and policy == old
    are_same_holders = is_same_meeting and emails == notes.trustee_emails
    if page and not (are_same_holders and draft == stored):
        verify_current(request, desk_election, page)
    if are_same_holders:
        voter_options.save(desk_election, draft, request.POST)
        return
    if status.progress.meeting and not is_same_meeting:  # its invitation names the former bureau
        desk_election.exchange.cancel_key_meeting()
    after = {member.id: (member.name, emails.get(member.id)) for _group, member in policy.members}
    contacted = trustee_mail.contacts(desk_election)
    _tell_removed_trustees(status, policy, emails)
    # A link must not outlive the name or the address that it was made for, nor the instructions that came with it.
    for _group, member in old.members:
        before = (member.name, notes.trustee_emails.get(member.id))
        if member.id in contacted and (after.get(member.id) != before or not is_same_page):
            trustee_mail.forget_link(desk_election, member.id)
    if notes.key_holder == LAPTOP and typed.key_holder != LAPTOP:
        trustee_mail.forget_link(desk_election, desk_election.exchange.STATION)
    desk_election.mark_step("bureau", done=False)  # until policy and notes are both saved
    voter_options.save(desk_election, draft, request.POST)
    desk_election.update_notes(
        key_holder=typed.key_holder,
        trustee_emails=emails,
        stores_shares=typed.stores_shares,
        own_copy=own_copy,
        language=language(),
        may_keep_key=notes.may_keep_key and is_same_meeting,
    )
    is_changed = (notes.key_holder and not is_same_meeting) or not is_same_page
    if is_changed and desk_election.exchange.status().has_key:
        # That key was made, or is kept, another way.
        HostedElection(desk_election).open_key_meeting(again=True)


def _tell_removed_trustees(status: ElectionStatus, policy: KeyPolicy, emails: dict[str, str]) -> None:
    """Write to the trustees who are in the new policy under neither their name nor their address."""
    names = {member.name for _group, member in policy.members}
    for _group, member in status.election.policy.members:
        if member.name not in names and status.notes.trustee_emails.get(member.id) not in emails.values():
            with HostedElection(status.desk_election).in_its_language() as present:
                trustee_mail.tell_removed(present, member.id, is_server_held=policy.is_server_held)
