# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page of organisers. Each change takes the password again: a session alone must give no lasting access."""

from __future__ import annotations

from collections.abc import Callable
from typing import Final, cast

from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from voting_site.accounts.rate_limits import within_limit
from voting_site.backup_state import request_backup
from voting_site.desk.rendering import render_page
from voting_site.form_validation import FormError
from voting_site.office.organisers import accounts, links, recovery_codes
from voting_site.office.organisers.forms import password_refusal
from voting_site.office.organisers.links import Kind
from voting_site.outbox import queue
from voting_site.reply_address import reply_address

_MAX_LINKS: Final = 20
"""That one organiser may have emailed in an hour."""
_MAX_USER_NAME: Final = 150


def organisers_page(request: HttpRequest) -> HttpResponse:
    """List the organisers and invitations, and handle the button `action`, whose value is `<verb>-<row's id>`."""
    you, error, action = cast("User", request.user), None, request.POST.get("action", "")
    verb, _dash, subject = action.partition("-")
    if verb in _ACTIONS:
        try:
            field = f"password-{action}"
            if verb != "withdraw" and (refusal := password_refusal(you, request.POST.get(field, ""))):
                raise FormError(refusal, field)
            with transaction.atomic():
                # Two organisers who remove each other at once must not leave the site without any.
                if you not in accounts.organisers().select_for_update():
                    raise FormError(_("This is no longer possible."))
                request.session["site_notice"] = _ACTIONS[verb](you, subject or request.POST.get(verb, ""))
            recovery_codes.show_if_missing(request)
            request_backup()
            return redirect("desk:organisers")
        except FormError as refused:
            error = refused
    return render_page(
        request,
        "organisers",
        form_error=error,
        typed=request.POST,
        others=accounts.organisers().exclude(pk=you.pk),
        resetting=set(links.valid(Kind.RESET).filter(approver=None).values_list("organiser", flat=True)),
        invitations=[(link, queue.state_of(link.reference)) for link in links.valid(Kind.INVITATION)],
        codes=recovery_codes.codes_of(you),
    )


def _recipient(you: User, typed: str, field: str) -> str:
    try:
        address = reply_address(typed.strip()).lower()
    except ValueError:
        address = ""
    if not 0 < len(address) <= _MAX_USER_NAME:
        raise FormError(_("Enter one email address."), field)
    if accounts.is_taken(address) and not (field == "address" and you in accounts.organisers_called(address)):
        raise FormError(_("An account already has this address."), field)
    if not within_limit(f"links from {you.pk}", _MAX_LINKS):
        raise FormError(_("Too many attempts. Try again in an hour."), field)
    return address


def _other(you: User, row: str) -> User:
    for organiser in accounts.organisers().exclude(pk=you.pk):
        if str(organiser.pk) == row:
            return organiser
    raise FormError(_("This is no longer possible."))


def _invite(you: User, typed: str) -> str:
    address = _recipient(you, typed, "invite")
    links.valid(Kind.INVITATION).filter(address=address).delete()
    links.send(Kind.INVITATION, address, approver=you)
    return _("A link is being emailed to %(address)s.") % {"address": address}


def _withdraw(_you: User, row: str) -> str:
    for link in links.valid(Kind.INVITATION):
        if str(link.pk) == row and links.use_up(link):
            queue.withdraw(link.reference)
            return _("The invitation is withdrawn.")
    raise FormError(_("This is no longer possible."))


def _remove(you: User, row: str) -> str:
    accounts.remove(other := _other(you, row), by=you)
    return _("%(name)s is no longer an organiser.") % {"name": other.username}


def _approve(you: User, row: str) -> str:
    other = _other(you, row)
    if not links.valid(Kind.RESET).filter(organiser=other).update(approver=you):
        raise FormError(_("This is no longer possible."))
    return _("%(name)s can now finish the reset, with the link in their email.") % {"name": other.username}


def _change_address(you: User, typed: str) -> str:
    address = _recipient(you, typed, "address")
    links.valid(Kind.ADDRESS).filter(organiser=you).delete()
    links.send(Kind.ADDRESS, address, organiser=you)
    return _("A link is being emailed to %(address)s.") % {"address": address}


def _renew_codes(you: User, _typed: str) -> str:
    recovery_codes.codes_of(you).delete()
    links.notify([you], text := _("Your recovery codes were replaced. The former ones no longer work."))
    return text


_ACTIONS: Final[dict[str, Callable[[User, str], str]]] = {
    "invite": _invite,
    "withdraw": _withdraw,
    "remove": _remove,
    "approve": _approve,
    "address": _change_address,
    "codes": _renew_codes,
}
