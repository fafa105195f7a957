# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau looks up whether one voter has voted (R211-542, R211-524). Each look is logged before it is answered."""

from __future__ import annotations

from contextlib import suppress

from django import forms
from django.contrib.auth.models import User
from django.core.paginator import Paginator
from django.db.models import OuterRef, Q, Subquery, Value
from django.db.models.functions import Concat
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_http_methods

from evote.box import Phase
from evote.errors import NotEligible
from voting_site.accounts.forms import UNKEPT
from voting_site.accounts.identifiers import kind_of
from voting_site.accounts.models import read_number
from voting_site.accounts.rate_limits import LOOKS, within_limit
from voting_site.ballot_boxes import places
from voting_site.models import Look
from voting_site.office.officer_sign_in import bureau_only

VOTING = (Phase.OPEN, Phase.GRACE, Phase.CLOSING)
PAGE = 50


class SearchForm(forms.Form):
    """Which voter. Nothing matches in part, so no search gives a list."""

    wanted = forms.CharField(
        label=_("Professional number, or number on the roll"),
        max_length=200,
        widget=forms.TextInput(UNKEPT),
    )


@require_http_methods(["GET", "POST"])
@bureau_only
def attendance(request: HttpRequest) -> HttpResponse:
    """Find a voter; then, on a second press, say in which contests they have voted, and never when."""
    voting = any(place.box.phase in VOTING for place in places())
    form = SearchForm(request.POST if "wanted" in request.POST else None)
    shown: dict[str, object] = {"form": form, "voting": voting, "most": LOOKS}
    voter, status = request.POST.get("voter", "").replace("\0", ""), 200
    if voting and form.is_valid():
        shown["found"] = _matching(form.cleaned_data["wanted"])
    elif voting and voter and (marks := _marks(voter)):
        if within_limit(f"looks of {request.user.get_username()}", LOOKS):
            Look.objects.create(officer_id=request.user.pk, voter=voter)
            shown |= {"voter": voter, "name": _name(voter), "marks": marks}
        else:
            shown["limit"], status = True, 429
    names = User.objects.filter(username=OuterRef("voter"), is_staff=False)
    name = Subquery(names.values(name=Concat("first_name", Value(" "), "last_name")))
    looks = Look.objects.select_related("officer").annotate(name=name)
    shown["looks"] = Paginator(looks, PAGE).get_page(request.GET.get("page"))
    return render(request, "office/attendance.html", shown, status=status)


def _matching(typed: str) -> list[tuple[str, str]]:
    """Return id and name of the voters whom a number may mean."""
    voters = {typed}
    with suppress(ValueError):
        number = read_number(typed)
        known = User.objects.filter(Q(**{f"account__{kind_of(number)}": number}))
        voters |= set(known.values_list("username", flat=True))
    return [(voter, _name(voter)) for voter in sorted(voters) if _marks(voter)]


def _name(voter: str) -> str:
    user = User.objects.filter(username=voter, is_staff=False).first()
    return user.get_full_name() if user else ""


def _marks(voter: str) -> list[tuple[str, bool]]:
    """Return each of a voter's contests that is being voted on, and whether they have voted in it."""
    marks = []
    for place in places():
        with suppress(NotEligible):
            states = place.box.status(voter) if place.box.phase in VOTING else {}
            marks += [(place.contest(contest).title, state == "voted") for contest, state in states.items()]
    return marks
