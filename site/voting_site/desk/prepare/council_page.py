# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council's optional page: the details for the Cerfa forms, the balance of its lists, and its sheets."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import council_contests, council_question
from evote.errors import ParameterError
from evote.office.documents.works_council_details import (
    COLLEGE_FIELDS,
    EMPLOYER_FIELDS,
    CouncilDetails,
    DetailField,
)
from evote.office.setup.works_council import WorksCouncil
from evote.web._hosting.result_publishing import is_published
from evote.web._hosting.security_headers import CSP_HEADER, PUBLISHED_POLICY
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare.optimistic_locking import digest_of, locking_context, verify_current
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.second_round import other_round_of
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, collect_errors, translated
from voting_site.serving.downloads import download


@dataclass
class _Input:
    """A field of the page, and its place in `CouncilDetails`: `key` in the dictionary `group`."""

    group: str
    key: Any
    label: str
    field: DetailField | None = None
    value: str = ""

    @property
    def name(self) -> str:
        """Named after its key, so that a page left open cannot give a value to another college or candidate."""
        return self.key if isinstance(self.key, str) else f"{self.group}-{digest_of(self.key)}"

    @property
    def hint(self) -> str:
        return translated(self.field.hint) if self.field and self.field.hint else ""

    def parse(self) -> str:
        try:
            return self.field.parse(self.value) if self.field else self.value
        except ParameterError as error:
            raise FormError(translated(error.phrase), self.name) from None


def _sections(contests: list[AnyContest]) -> list[tuple[str, list[_Input]]]:
    employer = [
        _Input("employer", name, translated(field.label), field) for name, field in EMPLOYER_FIELDS.items()
    ]
    colleges = {
        contest.college: [
            _Input("colleges", (contest.college, name), translated(field.label), field)
            for name, field in COLLEGE_FIELDS.items()
        ]
        for contest in contests
    }
    for contest in contests:
        options = (
            option for option in council_question(contest).options if option.id != PLACEHOLDER_OPTION_ID
        )
        names = dict.fromkeys(person.name for option in options for person in option.candidates)
        colleges[contest.college] += [
            _Input("sexes", (contest.id, name), f"{name} ({contest.title})") for name in names
        ]
    return [(_("Employer"), employer), *colleges.items()]


def _save(desk_election: DeskElection, inputs: list[_Input], before: CouncilDetails) -> None:
    """Save what changed in both rounds, since one form reports them both."""
    values = collect_errors(*(each.parse for each in inputs))
    for one_round in filter(None, (desk_election, other_round_of(desk_election))):
        council = WorksCouncil(one_round.folder)
        details = council.details()
        for each, value in zip(inputs, values, strict=True):
            if value != getattr(before, each.group).get(each.key, ""):
                getattr(details, each.group)[each.key] = value
        council.save(details)


@get_or_post
@election_view
def details_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show and save the details, at any stage of the election."""
    desk_election, contests = status.desk_election, council_contests(status.election)
    if not contests or desk_election.is_copy:
        raise Http404
    if status.notes.away:
        raise FormError(_("This election was handed over. Enter these details where it is now."))
    council, form_error = WorksCouncil(desk_election.folder), None
    details, sections = council.details(), _sections([] if "ballots" in status.notes.to_do else contests)
    inputs = [each for _title, section in sections for each in section]
    for each in inputs:
        each.value = request.POST.get(each.name, getattr(details, each.group).get(each.key, ""))
    if request.POST:
        try:
            verify_current(request, desk_election, "council")
            _save(desk_election, inputs, details)
            return redirect(desk_election.page("council") + "?saved")
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    electors = council.electors()
    return render_page(
        request,
        "council",
        status=status,
        sections=sections,
        electors={contest.college: electors.get(contest.id) for contest in contests},
        balance=council.balance(),
        is_counted=is_published(desk_election.folder),
        is_saved="saved" in request.GET and not form_error,
        form_error=form_error,
        revision=locking_context(request, desk_election, "council", form_error)["revision"],
    )


@require_GET
@election_view
def sheets(request: HttpRequest, status: ElectionStatus, form: str) -> HttpResponse:
    """Return the sheets, made anew so that they have the latest details. They are never among the public files."""
    desk_election = status.desk_election
    if form not in ("html", "pdf") or not is_published(desk_election.folder):
        raise Http404
    data = WorksCouncil(desk_election.folder).sheets(pdf=form == "pdf")
    if form == "pdf":
        return download(data, f"cerfa-{1 + desk_election.is_second_round}.pdf", "application/pdf")
    return HttpResponse(data, headers={CSP_HEADER: PUBLISHED_POLICY})
