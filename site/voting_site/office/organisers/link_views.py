# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages that need no sign-in: asking for a reset link, and those that an emailed link opens."""

from __future__ import annotations

from typing import Final

from django import forms
from django.contrib.auth import login
from django.contrib.auth.models import User
from django.db import transaction
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_http_methods

from voting_site.accounts.rate_limits import MAX_RECOVERIES, within_limit
from voting_site.backup_state import request_backup
from voting_site.models import OrganiserLink
from voting_site.office.organisers import accounts, links
from voting_site.office.organisers.forms import CredentialsForm, ResetForm
from voting_site.office.organisers.links import Kind

MAX_REQUESTS_PER_ADDRESS: Final = 20
_get_or_post = require_http_methods(["GET", "POST"])


class _RequestForm(forms.Form):
    name = forms.CharField(
        label=gettext_lazy("Your email address or user name"),
        max_length=254,
        widget=forms.TextInput({"autocomplete": "username"}),
    )


@_get_or_post
def request_reset(request: HttpRequest) -> HttpResponse:
    """Email an organiser a reset link. The answer is the same for any name.

    Earlier links stay valid, or a stranger could void each one before it is used.
    """
    form = _RequestForm(request.POST or None)
    if not form.is_valid():
        return render(request, "office/reset-request.html", {"form": form})
    if not within_limit(f"resets at {request.META.get('REMOTE_ADDR')}", MAX_REQUESTS_PER_ADDRESS):
        return render(request, "office/reset-request.html", {"form": form, "limit": True}, status=429)
    organiser = accounts.organisers_called(form.cleaned_data["name"]).exclude(email="").first()
    is_allowed = within_limit(f"resets of {organiser and organiser.pk}", MAX_RECOVERIES)
    links.send(Kind.RESET, organiser.email if organiser and is_allowed else "", organiser=organiser)
    return render(request, "office/reset-request.html")


@_get_or_post
def reset(request: HttpRequest, token: str) -> HttpResponse:
    """Replace what an organiser has lost, given a second proof, and sign them in."""
    link = links.find(Kind.RESET, token)
    if not (link and (organiser := _owner(link))):
        return _expired(request)
    form = ResetForm(request, token, organiser, is_approved=link.approver is not None)
    if not form.is_valid():
        return render(request, "office/reset.html", {"form": form})
    with transaction.atomic():
        if not links.use_up(link):
            return _expired(request)
        accounts.reset(organiser, form)
    return _sign_in(request, organiser)


@_get_or_post
def accept_invitation(request: HttpRequest, token: str) -> HttpResponse:
    """Create the account of an invited organiser, and sign them in."""
    link = links.find(Kind.INVITATION, token)
    if not link or accounts.is_taken(link.address):
        return _expired(request)
    form = CredentialsForm(request, token)
    if not form.is_valid():
        return render(request, "office/invitation.html", {"form": form})
    with transaction.atomic():
        if not links.use_up(link):
            return _expired(request)
        organiser = accounts.create_organiser(link.address, form)
        text = _("%(name)s is now an organiser, invited by %(other)s.")
        links.notify(accounts.organisers(), text % {"name": link.address, "other": link.approver})
    return _sign_in(request, organiser)


@_get_or_post
def confirm_address(request: HttpRequest, token: str) -> HttpResponse:
    """Give an organiser the email address that they asked for. It signs nobody in."""
    link = links.find(Kind.ADDRESS, token)
    if not (link and (organiser := _owner(link))):
        return _expired(request)
    if request.method == "POST":
        with transaction.atomic():
            if not links.use_up(link) or accounts.organisers_called(link.address).exclude(pk=organiser.pk):
                return _expired(request)
            links.notify(
                [organiser], _("Your account’s email address is now %(address)s.") % {"address": link.address}
            )
            OrganiserLink.objects.filter(organiser=organiser).delete()  # they went to the former mailbox
            accounts.redirect_alerts(organiser.email, link.address)
            organiser.email = link.address
            organiser.save(update_fields=["email"])
            request_backup()
    return render(request, "office/confirm-address.html")


def _owner(link: OrganiserLink) -> User | None:
    return link.organiser if link.organiser in accounts.organisers() else None


def _sign_in(request: HttpRequest, organiser: User) -> HttpResponse:
    login(request, organiser)
    request.session["site_notice"] = _("Your account is ready. Your user name is %(name)s.") % {
        "name": organiser.username
    }
    return redirect("office")


def _expired(request: HttpRequest) -> HttpResponse:
    return render(request, "office/link-expired.html", status=404)
