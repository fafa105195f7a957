# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's page for looking up whether one voter has voted (R211-542, R211-524). Every lookup is logged first."""

from __future__ import annotations

from contextlib import suppress

from django import forms
from django.contrib.auth.models import User
from django.core.paginator import Paginator
from django.db.models import OuterRef, Subquery, TextField, Value
from django.db.models.functions import Concat
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_http_methods

from evote.box import Phase
from evote.errors import NotEligible, StateError
from voting_site.accounts.models import accounts_with, read_number
from voting_site.accounts.rate_limits import MAX_ATTENDANCE_LOOKUPS, within_limit
from voting_site.accounts.voter_usernames import full_name_of, username_of, voter_id
from voting_site.elections.registry import SiteElection, served_elections
from voting_site.form_validation import translated
from voting_site.models import AttendanceLookup
from voting_site.office.bureau_files import bureau_zip
from voting_site.office.officer_sign_in import bureau_only
from voting_site.serving.downloads import download
from voting_site.sign_in.forms import NO_AUTOCOMPLETE
from voting_site.votes import current_vote

VOTING_PHASES = (Phase.OPEN, Phase.GRACE, Phase.CLOSING)
PAGE_SIZE = 50


class SearchForm(forms.Form):
    """A form that asks for a voter's exact professional or roll number, to look up whether they have voted.

    There is no partial matching, so a search cannot list voters.
    """

    wanted = forms.CharField(
        label=_("Professional number, or number on the roll"),
        max_length=200,
        widget=forms.TextInput(NO_AUTOCOMPLETE),
    )


@require_http_methods(["GET", "POST"])
@bureau_only
def attendance(request: HttpRequest) -> HttpResponse:
    """Let the bureau search for a voter and then see in which contests that voter has voted, but never when."""
    voting = any(served.phase in VOTING_PHASES for served in served_elections())
    form = SearchForm(request.POST if "wanted" in request.POST else None)
    context: dict[str, object] = {"form": form, "voting": voting, "most": MAX_ATTENDANCE_LOOKUPS}
    voter, status = request.POST.get("voter", "").replace("\0", ""), 200
    with_codes = {served.public.id.hex(): served for served in served_elections() if served.manifest.issuer}
    context["with_codes"] = with_codes
    if chosen := with_codes.get(request.POST.get("export", "")):
        try:
            return _export(chosen)
        except StateError as error:
            context["refusal"], status = translated(error), 409
    if voting and form.is_valid():
        context["found"] = _matching_voters(form.cleaned_data["wanted"])
    elif voting and voter and (marks := _attendance_by_contest(voter)):
        if within_limit(f"looks of {request.user.get_username()}", MAX_ATTENDANCE_LOOKUPS):
            AttendanceLookup.objects.create(officer_id=request.user.pk, vote=current_vote().key, voter=voter)
            context |= {"voter": voter, "name": full_name_of(voter), "marks": marks}
        else:
            context["limit"], status = True, 429
    names = User.objects.filter(
        username=Concat(Value(username_of("")), OuterRef("voter"), output_field=TextField()), is_staff=False
    )
    name = Subquery(names.values(name=Concat("first_name", Value(" "), "last_name")))
    lookups = (
        AttendanceLookup.objects.filter(vote=current_vote().key).select_related("officer").annotate(name=name)
    )
    context["looks"] = Paginator(lookups, PAGE_SIZE).get_page(request.GET.get("page"))
    return render(request, "office/attendance.html", context, status=status)


def _export(served: SiteElection) -> HttpResponse:
    """Download what the bureau needs for ELG-5 and ELG-11. The box refuses during the vote."""
    reason = str(_("For the committee to check the voting codes."))
    data = bureau_zip(served.record, served.box.export_attendance(actor="bureau", reason=reason))
    return download(data, "attendance.zip", "application/zip")


def _matching_voters(typed: str) -> list[tuple[str, str]]:
    """Return id and name of each voter whose roll id or professional number is the one that was typed."""
    voters = {typed}
    with suppress(ValueError):
        voters |= {voter_id(account.user) for account in accounts_with(read_number(typed))}
    return [(voter, full_name_of(voter)) for voter in sorted(voters) if _attendance_by_contest(voter)]


def _attendance_by_contest(voter: str) -> list[tuple[str, bool]]:
    """Return the title of each of a voter's contests where voting is under way, and whether they have voted in it."""
    marks = []
    for served in served_elections():
        with suppress(NotEligible):
            states = served.box.status(voter) if served.phase in VOTING_PHASES else {}
            marks += [(served.contest(contest).title, state == "voted") for contest, state in states.items()]
    return marks
