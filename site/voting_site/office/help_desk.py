# SPDX-License-Identifier: GPL-3.0-or-later
"""The help desk's two pages: looking up a tracking code, and managing a caller's account.

They are separate so that a tracking code is never seen together with a name. Tracking codes are not stored.
"""

from __future__ import annotations

from django import forms
from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection
from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.utils.translation import override
from django.views.decorators.http import require_http_methods

from evote.errors import ParameterError
from voting_site.accounts.forms import NumberForm
from voting_site.accounts.messaging import FAILED, UNKNOWN, send_identifier
from voting_site.accounts.models import Account, accounts_with, sign_out_everywhere, vote_accounts
from voting_site.models import HelpDeskAction
from voting_site.office.officer_sign_in import help_desk_or_organiser
from voting_site.served_election_registry import served_elections


class ShortCodeForm(forms.Form):
    """Asks for a ballot's tracking code."""

    short_code = forms.CharField(
        label=_("Tracking code"), max_length=60, widget=forms.TextInput({"autocomplete": "off"})
    )


@require_http_methods(["GET", "POST"])
@help_desk_or_organiser
def help_desk(request: HttpRequest) -> HttpResponse:
    """Let the help desk look up a ballot by its tracking code, without asking who is calling or storing anything."""
    form = ShortCodeForm(request.POST or None)
    found = None
    if request.method == "POST" and form.is_valid():
        try:
            found = [
                ballot
                for served in served_elections()
                for ballot in served.box.find(form.cleaned_data["short_code"])
            ]
        except ParameterError:
            form.add_error(
                "short_code", _("This tracking code is mistyped. Compare it character by character.")
            )
    return render(request, "office/help-desk.html", {"form": form, "found": found})


class AccountActionForm(forms.Form):
    """Selects an account of the current vote and the help desk action to apply to it."""

    deed = forms.ChoiceField(choices=HelpDeskAction.Kind.choices, required=False)

    def __init__(self, data: QueryDict) -> None:
        super().__init__(data)
        self.fields["account"] = forms.ModelChoiceField(vote_accounts().select_related("user"))


@require_http_methods(["GET", "POST"])
@help_desk_or_organiser
def callers(request: HttpRequest) -> HttpResponse:
    """Let the help desk find a voter by number, then resend their sign-in identifier, or block or unblock them."""
    form, action_form = NumberForm(request.POST or None), AccountActionForm(request.POST)
    if action_form.is_valid():
        account, action = (
            action_form.cleaned_data["account"],
            action_form.cleaned_data["deed"] or HelpDeskAction.Kind.SENT,
        )
        outcome = apply_action(action, account)
        if outcome not in (FAILED, UNKNOWN):
            HelpDeskAction.objects.create(officer=request.user, account=account, deed=action)
        context = {"form": NumberForm(), "helped": account, "deed": action, "outcome": outcome}
        return render(request, "office/voter-accounts.html", context)
    found = None
    if request.method == "POST" and form.is_valid():
        found = accounts_with(form.cleaned_data["number"])
    return render(request, "office/voter-accounts.html", {"form": form, "found": found})


def apply_action(action: str, account: Account) -> str:
    """Resend a voter's sign-in identifier and return the message's outcome, or block or unblock them and return ""."""
    if action == HelpDeskAction.Kind.SENT:
        with override(settings.LANGUAGE_CODE):  # the site's language, not the officer's
            sent = send_identifier(account) if account.user.email else None
        connection.close()  # return the database connection to the small pool while waiting
        return sent.result() if sent else FAILED
    User.objects.filter(pk=account.user.pk).update(is_active=action == HelpDeskAction.Kind.OPENED)
    sign_out_everywhere(account.user)
    return ""
