# SPDX-License-Identifier: GPL-3.0-or-later
"""The page that copies an election: it asks for the new name and hours, and what else has changed."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect

from evote._core.manifest.validation import verify_election
from evote.languages import display_zone, using_zone
from voting_site import time_zones
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.election_templates import with_mode
from voting_site.desk.prepare import paper_fields, timetable_form
from voting_site.desk.prepare.draft_views import parse_names
from voting_site.desk.prepare.election_copy import copied_draft, create_copy
from voting_site.desk.prepare.repeated_forms import form_id, replacing_untouched_draft
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import as_form_error, collect_errors


@get_or_post
@election_view
def copy_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Make a new draft from an election, and lead to its first unfinished step."""
    source, form_error = status.desk_election, None
    if not status.may_be_copied:
        return redirect(source.url)
    if request.method == "POST":
        try:
            copy = _copy(source, request.POST)
            return redirect(copy.page(backend().status(copy).to_do[0]))
        except DISPLAYED_ERRORS as error:
            form_error = as_form_error(error)
    table, draft = voter_import.imported_table(source), source.office.draft
    return render_page(
        request,
        "copy",
        status=status,
        form_error=form_error,
        form_id=form_id(request.POST),
        typed=request.POST or _initial_fields(status),
        zones=time_zones.zones(display_zone().key),
        periods=timetable_form.checking_choices(draft) if draft.permits("checking_minutes") else [],
        may_close_early=draft.permits("early_closing"),
        electors=len(table.rows) if table else 0,
    )


def _initial_fields(status: ElectionStatus) -> dict[str, object]:
    draft = status.desk_election.office.draft
    return {
        **timetable_form.to_fields(draft),
        **timetable_form.counting_fields(draft),
        **paper_fields.to_fields(draft.paper),
        "paper_opens_day": "",
        "paper_ends_day": "",
        "opens_day": "",
        "closes_day": "",
        "title": draft.event,
        "organiser": status.notes.organiser,
        "trial": status.is_test,
        "quick": draft.sizes.toy,
    }


def _copy(source: DeskElection, form: Mapping[str, Any]) -> DeskElection:
    (name, organiser), timed = collect_errors(
        partial(parse_names, form), partial(timetable_form.with_hours, source.office.draft, form)
    )
    timed = paper_fields.with_paper(timetable_form.with_checking(timed, form), form)
    draft = with_mode(copied_draft(source, timed, name, organiser), form)
    with using_zone(form["zone"]):
        verify_election(draft)
    with replacing_untouched_draft(form):
        return create_copy(
            source,
            draft,
            same_ballots="new_ballots" not in form,
            same_electors="new_electors" not in form,
            organiser=organiser,
            zone=form["zone"],
            form_id=form_id(form),
        )
