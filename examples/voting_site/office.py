# SPDX-License-Identifier: GPL-3.0-or-later
"""Pages of the election office: the bureau's, and the help desk's two, which are apart.

A code that somebody reads out on the phone is looked up on a page that knows no names, and is kept nowhere.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth.decorators import user_passes_test
from django.contrib.auth.models import AnonymousUser, User
from django.core.exceptions import PermissionDenied
from django.db import connection
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import get_language, override
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_http_methods

from evote.errors import REFUSALS, ParameterError
from evote.languages import say_in
from voting_site.accounts.forms import NumberForm
from voting_site.accounts.models import Account, accounts_with, sign_out_everywhere
from voting_site.accounts.sending import send_identifier
from voting_site.box import Place, places
from voting_site.models import Help


def for_duty(permission: str) -> Callable[[Callable[..., HttpResponse]], Callable[..., HttpResponse]]:
    """Let officers with a duty in, tell others that it is not theirs, and ask everybody else who they are."""

    def has_duty(user: User | AnonymousUser) -> bool:
        if user.is_staff and not user.has_perm(permission):
            raise PermissionDenied
        return user.has_perm(permission)

    return user_passes_test(has_duty, login_url="officer-sign-in")


bureau_only = for_duty("voting_site.see_turnout")
help_desk_only = for_duty("voting_site.help_voters")


def turnout(place: Place) -> Iterator[dict[str, Any]]:
    """Yield the turnout of each contest, as a whole and by hour."""
    manifest = place.box.public.manifest
    voted, hours = place.box.turnout(), place.box.turnout_by_hour()
    for contest in manifest.contests:
        registered = manifest.voters_of(contest.id)
        yield {
            "contest": contest,
            "registered": registered,
            "voted": voted[contest.id],
            "percent": 100 * voted[contest.id] / registered if registered else 0,
            "hours": [
                (datetime.fromtimestamp(hour, UTC), count)
                for hour, count in sorted(hours[contest.id].items())
            ],
        }


def findings(place: Place, actor: str) -> dict[str, object]:
    """Compare everything with everything else; return what is wrong, one sentence each, or why that is not known."""
    language = "fr" if get_language() == "fr" else "en"
    try:
        report = place.box.check_integrity(actor=actor)
    except REFUSALS as error:
        return {"findings": [say_in(language, error)]}
    except OSError as error:
        return {"findings": None, "unchecked": say_in(language, error)}
    return {"findings": [f"{say_in(language, alert.phrase)} ({alert.subject})" for alert in report.alerts]}


@require_http_methods(["GET", "POST"])
@bureau_only
def bureau(request: HttpRequest) -> HttpResponse:
    """Phase and turnout of every election; the button checks their integrity, which the public log notes."""
    elections = [
        {
            "place": place,
            "phase": place.box.phase.value,
            "turnout": list(turnout(place)),
            **(
                findings(place, request.user.get_username())
                if request.method == "POST"
                else {"findings": None}
            ),
        }
        for place in places()
    ]
    helped = Help.objects.select_related("officer", "account__user")[:50]
    return render(request, "office/bureau.html", {"elections": elections, "helped": helped})


class ShortCodeForm(forms.Form):
    """The short code of a ballot."""

    short_code = forms.CharField(
        label=_("Short code"), max_length=60, widget=forms.TextInput({"autocomplete": "off"})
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
            form.add_error("short_code", _("The code is mistyped: compare it, sign by sign."))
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
