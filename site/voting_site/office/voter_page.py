# SPDX-License-Identifier: GPL-3.0-or-later
"""One voter's page at the help desk: send again, correct, block. It never shows the identifier, or attendance."""

from __future__ import annotations

import re
from typing import Any

from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext as _

from evote._core.manifest.contests import AnyContest
from evote.storage.tables.people.email_addresses import masked_email
from evote.web._hosting.served_election import ELECTION_FAILURES
from voting_site.accounts.contact_validation import masked_phone
from voting_site.accounts.models import Account, active_accounts, sign_out_everywhere
from voting_site.accounts.voter_usernames import voter_id
from voting_site.backup_state import request_backup
from voting_site.elections.registry import served_elections
from voting_site.mailings import control, individual, reach, wording
from voting_site.models import HelpDeskAction
from voting_site.office import corrections
from voting_site.office.voter_correction_form import CorrectionForm
from voting_site.officer_permissions import ORGANISER, has_permission
from voting_site.outbox import messaging, queue
from voting_site.outbox import status as outbox
from voting_site.outbox.models import Mailing, Message, Priority, State
from voting_site.presentation.page_context import overall_phase
from voting_site.sign_in.requirements import signs_in_by_link
from voting_site.unfinished_work import unfinished_notice, unfinished_work
from voting_site.votes import current_vote

_Kind = HelpDeskAction.Kind


def is_organiser(request: HttpRequest) -> bool:
    """Tell whether the officer is an organiser, who has the voters' addresses anyway."""
    return has_permission(request.user, ORGANISER, current_vote())


def account_at(key: str) -> Account | None:
    """Return the current vote's account with this untrusted primary key, if there is one."""
    return active_accounts().filter(pk=key).first() if re.fullmatch("[0-9]{1,18}", key) else None


def describe(account: Any, *, in_full: bool) -> dict[str, Any]:
    """Return what pages show of an account from `reach.with_status`. An address that bounced is never masked."""
    email, has_bounced = account.user.email, account.status == State.BOUNCED
    return {
        "key": account.pk,
        "name": account.user.get_full_name() or voter_id(account.user),
        "number": voter_id(account.user),
        "email": email if in_full or has_bounced else masked_email(email),
        "phone": account.phone if in_full or (has_bounced and not email) else masked_phone(account.phone),
        "status": account.status,
        "label": reach.LABELS[account.status],
        "needs_fixing": account.status in reach.TO_FIX,
        "is_blocked": not account.user.is_active,
    }


def log_action(request: HttpRequest, deed: str, **fields: object) -> HelpDeskAction:
    """Add an officer's action to the log that the bureau sees."""
    return HelpDeskAction.objects.create(
        vote=current_vote().key, officer_id=request.user.pk, deed=deed, **fields
    )


def show(request: HttpRequest, key: int, **context: Any) -> HttpResponse:
    """Show the page of the account with this primary key."""
    account, in_full = reach.with_status().get(pk=key), is_organiser(request)
    context |= {
        "voter": describe(account, in_full=in_full),
        "account": account,
        "numbers": _numbers(account),
        "ballots": _ballots(account),
        "is_organiser": in_full,
        "invitation": Message.objects.filter(account=account).first(),
        "form": context.get("form") or CorrectionForm(None, account),
        "version": _version(account),
        "helped": HelpDeskAction.objects.filter(account=account).select_related("officer")[:20],
        "next": _next_bounced(key),
        "problems": list(outbox.problems()),
        "unfinished": unfinished_notice(),
    }
    return render(request, "office/voter.html", context)


def _numbers(account: Account) -> list[tuple[str, str]]:
    """Return the labels and values of a voter's numbers. Their id on the roll is often one of them."""
    voter = voter_id(account.user)
    if current_vote().number_name:
        return [(_("Number"), voter)]
    numbers = [
        (_("RPPS number"), account.rpps),
        (_("Ordre registration number"), account.professional_number),
    ]
    return (
        numbers if voter in (account.rpps, account.professional_number) else [(_("Number"), voter), *numbers]
    )


def _ballots(account: Account) -> list[AnyContest] | None:
    """Return the contests that have the voter on their roll; None if a ballot box cannot be read."""
    try:
        return [own for served in served_elections() for own in served.contests_of(voter_id(account.user))]
    except ELECTION_FAILURES:
        return None


def _next_bounced(key: int) -> Account | None:
    """Return another voter whose invitation bounced. It starts from the messages, which are indexed by state."""
    bounced = Message.objects.filter(vote=current_vote().key, state=State.BOUNCED, account__isnull=False)
    others = sorted(set(bounced.values_list("account", flat=True)) - {key}, key=lambda one: (one < key, one))
    still_bounced = reach.with_status().filter(status=State.BOUNCED)
    return next((found for other in others if (found := still_bounced.filter(pk=other).first())), None)


def act(request: HttpRequest, account: Account) -> HttpResponse:
    """Handle a button of a voter's page."""
    deed, outcome = request.POST.get("deed") or _Kind.SENT, ""
    if deed == _Kind.CORRECTED:
        return _correct(request, account)
    if deed in (_Kind.STOPPED, _Kind.OPENED):
        with transaction.atomic():
            control.lock_mailings()
            User.objects.filter(pk=account.user.pk).update(is_active=deed == _Kind.OPENED)
            sign_out_everywhere(account.user)
            request_backup()
            log_action(request, deed, account=account)
            control.invite_newcomers()
    elif deed == _Kind.SENT and account.user.is_active and not account.is_reached_by_letter:
        # Once the vote is open, a voter who calls cannot wait for the end of an import.
        if unfinished_work() and overall_phase() == "before":
            return show(request, account.pk)
        outcome = _resend(request, account)
    return show(request, account.pk, deed=deed, outcome=outcome)


def _resend(request: HttpRequest, account: Account) -> str:
    """Invite a voter again, unless that was done since the page was shown; return the message's state."""
    with transaction.atomic(), wording.in_its_language(control.invitation(), account):
        control.lock_mailings()
        latest = Message.objects.filter(account=account, mailing=None).first()
        if latest and request.POST.get("invitation", str(latest.pk)) != str(latest.pk):
            return str(latest.state)
        entry = log_action(request, _Kind.REQUESTED, account=account)
        reference = individual.invite_again(account)
        messaging.warn_of_resending(account, is_link=signs_in_by_link())
    if (state := queue.wait_for(reference, messaging.PAGE_WAIT_SECONDS)) in (State.SENT, State.DELIVERED):
        HelpDeskAction.objects.filter(pk=entry.pk).update(deed=_Kind.SENT)
    return state


def _correct(request: HttpRequest, account: Account) -> HttpResponse:
    form = CorrectionForm(request.POST, account)
    if not form.is_valid():
        return show(request, account.pk, form=form)
    with transaction.atomic():
        control.lock_mailings()
        account = active_accounts().get(pk=account.pk)
        is_stale = request.POST.get("version") != _version(account)
        reference = "" if is_stale else apply_correction(request, account, form)
    if is_stale:
        return show(request, account.pk, form=form, is_stale=True)
    outcome = reference and queue.wait_for(reference, messaging.PAGE_WAIT_SECONDS)
    return show(request, account.pk, deed=_Kind.CORRECTED, outcome=outcome)


def apply_correction(request: HttpRequest, account: Account, form: CorrectionForm) -> str:
    """Make and log a correction. Return the reference of the new invitation, unless none is due yet."""
    before, invitation = corrections.details_of(account), control.invitation()
    earlier = Message.objects.filter(account=account).first()
    with wording.in_its_language(invitation, account):
        # If an impostor asked for this, the real voter learns of it here.
        for route in wording.correction_notice(account):
            if not (earlier and earlier.state == State.BOUNCED and earlier.channel == route.channel):
                queue.enqueue([route], Priority.REQUESTED)
    is_due = (
        earlier
        or account.letter_made
        or invitation.stage == Mailing.Stage.STARTED
        or overall_phase() != "before"
    )
    shared = ["\n" + _("%(name)s has this address too.") % {"name": name} for name in form.sharing_address()]
    corrections.correct(account, form.contacts())
    log_action(
        request,
        _Kind.CORRECTED,
        account=account,
        detail=corrections.describe_changes(before, corrections.details_of(account)) + "".join(shared),
        identity_check=form.cleaned_data["identity_check"],
        evidence=form.cleaned_data["evidence"],
    )
    return individual.invite_again(account) if is_due and not account.is_reached_by_letter else ""


def _version(account: Account) -> str:
    """Return a value that every correction changes, against a reload or a colleague's correction."""
    return salted_hmac("account version", account.identifier or "", algorithm="sha256").hexdigest()[:16]
