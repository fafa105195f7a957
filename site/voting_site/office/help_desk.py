# SPDX-License-Identifier: GPL-3.0-or-later
"""The help desk's two pages, which are kept apart.

A code that somebody reads out on the phone is looked up on a page that knows no names, and is kept nowhere.
"""

from __future__ import annotations

from django import forms
from django.conf import settings
from django.contrib.auth.models import User
from django.db import connection
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.utils.translation import override
from django.views.decorators.http import require_http_methods

from evote.errors import ParameterError
from voting_site.accounts.forms import NumberForm
from voting_site.accounts.messaging import send_identifier
from voting_site.accounts.models import Account, accounts_with, sign_out_everywhere
from voting_site.ballot_boxes import places
from voting_site.models import Help
from voting_site.office.officer_sign_in import help_desk_only


class ShortCodeForm(forms.Form):
    """The short code of a ballot."""

    short_code = forms.CharField(
        label=_("Tracking code"), max_length=60, widget=forms.TextInput({"autocomplete": "off"})
    )


@require_http_methods(["GET", "POST"])
@help_desk_only
def help_desk(request: HttpRequest) -> HttpResponse:
    """Look a short code up. Who reads it out is not asked, and nothing is kept."""
    form = ShortCodeForm(request.POST or None)
    found = None
    if request.method == "POST" and form.is_valid():
        try:
            found = [
                ballot for place in places() for ballot in place.box.find(form.cleaned_data["short_code"])
            ]
        except ParameterError:
            form.add_error(
                "short_code", _("This tracking code is mistyped. Compare it character by character.")
            )
    return render(request, "office/help-desk.html", {"form": form, "found": found})


class DeedForm(forms.Form):
    """What shall be done with whose account."""

    account = forms.ModelChoiceField(Account.objects.select_related("user"))
    deed = forms.ChoiceField(choices=Help.Deed.choices, required=False)


@require_http_methods(["GET", "POST"])
@help_desk_only
def callers(request: HttpRequest) -> HttpResponse:
    """Find a voter by professional number; send the identifier to the address that is known, or stop the account."""
    form, asked = NumberForm(request.POST or None), DeedForm(request.POST)
    if asked.is_valid():
        account, deed = asked.cleaned_data["account"], asked.cleaned_data["deed"] or Help.Deed.SENT
        done = do(deed, account)
        if done:
            Help.objects.create(officer=request.user, account=account, deed=deed)
        told = {"form": NumberForm(), "helped": account, "deed": deed, "done": done}
        return render(request, "office/callers.html", told)
    found = None
    if request.method == "POST" and form.is_valid():
        found = accounts_with(form.cleaned_data["number"])
    return render(request, "office/callers.html", {"form": form, "found": found})


def do(deed: str, account: Account) -> bool:
    """Help a voter; tell whether it was done."""
    if deed == Help.Deed.SENT:
        with override(settings.LANGUAGE_CODE):  # not the helper's
            sent = send_identifier(account) if account.user.email else None
        connection.close()  # others need it, and there are few
        return sent is not None and sent.result()
    User.objects.filter(pk=account.user.pk).update(is_active=deed == Help.Deed.OPENED)
    sign_out_everywhere(account.user)
    return True
