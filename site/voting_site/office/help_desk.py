# SPDX-License-Identifier: GPL-3.0-or-later
"""The help desk's page for looking up a tracking code.

It is apart from the page of voters, so that a tracking code is never seen together with a name. None is stored.
"""

from __future__ import annotations

from django import forms
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_http_methods

from evote.errors import ParameterError
from evote.office.documents.question_text import contest_name
from voting_site.elections.registry import served_elections
from voting_site.office.officer_sign_in import help_desk_or_organiser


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
                (contest_name(served.manifest, ballot.contest), ballot)
                for served in served_elections()
                for ballot in served.box.find(form.cleaned_data["short_code"])
            ]
        except ParameterError:
            form.add_error(
                "short_code", _("This tracking code is mistyped. Compare it character by character.")
            )
    return render(request, "office/help-desk.html", {"form": form, "found": found})
