# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's views for listing elections, and for each one's overview, downloads and deletion."""

from __future__ import annotations

import mimetypes
from typing import Any, Final

from django.conf import settings
from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_GET

from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import is_file, open_plain
from evote.web._hosting.result_publishing import is_published, results_folder
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.screens.result_view_models import audience_context, contest_context, totals_context
from evote.web._hosting.security_headers import CSP_HEADER, PUBLISHED_POLICY
from voting_site.desk import encrypted_election_transfer, second_round
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection, list_elections
from voting_site.desk.rendering import election_view, get_or_post, render_page
from voting_site.desk.stage import DeskStage
from voting_site.desk.status import ElectionStatus

_DOCUMENTS: Final = {
    "minutes-fr.pdf": gettext_lazy("Minutes in French (PDF)"),
    "minutes-en.pdf": gettext_lazy("Minutes in English (PDF)"),
    "minutes-fr.html": gettext_lazy("Minutes in French (web page)"),
    "minutes-en.html": gettext_lazy("Minutes in English (web page)"),
    "results-fr.csv": gettext_lazy("Results in French, for a spreadsheet"),
    "results-en.csv": gettext_lazy("Results in English, for a spreadsheet"),
    "results.csv": gettext_lazy("Raw data (CSV)"),
    "cerfa.csv": gettext_lazy("Figures for the works council’s Cerfa form"),
    "record.tar": gettext_lazy("The public record, for anybody to verify"),
}


@require_GET
def index(request: HttpRequest) -> HttpResponse:
    """Show the admin app's home page: its elections, each with what must be done next.

    An organiser who has just signed in goes straight to the election in hand, if there is only one.
    """
    found = list_elections()
    if [desk_election.folder for desk_election in found] == [settings.DESK]:
        return redirect(found[0].url)
    statuses = list(map(backend().status, found))
    readable = [status for status in statuses if not status.load_error]
    superseded = encrypted_election_transfer.superseded([status.desk_election for status in readable])
    listed = [
        status for status in readable if status.desk_election not in superseded and not status.notes.rehearsal
    ]
    own = {
        status.election.origin for status in listed if not (status.desk_election.is_copy or status.notes.away)
    }
    listed = [
        status for status in listed if not (status.desk_election.is_copy and status.election.origin in own)
    ]
    past = [
        status
        for status in listed
        if status.ending
        or (not status.desk_election.is_copy and status.stage is DeskStage.MINUTES and not status.next.button)
    ]
    current = [status for status in listed if status not in past]
    if "signed-in" in request.GET and len(only := current or past) == 1:
        return redirect(only[0].desk_election.url)
    unreadable = [status for status in statuses if status.load_error]
    encrypted_election_transfer.remove_superseded_folders()
    return render_page(request, "index", current=current, past=past, unreadable=unreadable)


def results_context(desk_election: DeskElection) -> dict[str, Any]:
    """Return what an overview shows of the published results, minutes and second round; nothing before then."""
    if not is_published(desk_election.folder):
        return {}
    files, record = results_folder(desk_election.folder), ElectionFolder(desk_election.folder).record
    public = record.election()
    vacant = 0 if desk_election.is_purged else second_round.vacant_seats(desk_election)
    undecided = 0 if desk_election.is_purged else second_round.undecided_questions(desk_election)
    return {
        "documents": {name: words for name, words in _DOCUMENTS.items() if is_file(files / name)},
        "results": contest_results(desk_election),
        "body_totals": totals_context(record, public),
        "audience": audience_context(record, public),
        "server_held_key": public.manifest.policy.is_server_held,
        "vacant": vacant,
        "undecided": undecided,
        "run_off": vacant and second_round.needs_run_off(desk_election),
        "second_round": (vacant or undecided) and second_round.second_round_of(desk_election),
        "minutes_file": f"minutes-{language()}.pdf",
        "minutes_page": f"minutes-{language()}.html",
    }


def contest_results(desk_election: DeskElection) -> list[Any]:
    """Return the result of each contest of a counted election."""
    record = ElectionFolder(desk_election.folder).record
    public = record.election()
    return [contest_context(record, public, contest) for contest in public.manifest.contests]


@require_GET
@election_view
def file(request: HttpRequest, status: ElectionStatus, file: str) -> FileResponse:
    """Download an election's manifest, minutes or another published file."""
    folder = status.desk_election.folder
    path = folder / file if file == DRAFT_FILE else results_folder(folder) / file
    if file not in (DRAFT_FILE, *_DOCUMENTS) or not is_file(path):
        raise Http404
    kind = mimetypes.guess_type(file)[0]
    response = FileResponse(open_plain(path), as_attachment=kind != "text/html", filename=file)
    response[CSP_HEADER] = PUBLISHED_POLICY
    return response


@get_or_post
@election_view
def delete(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Ask for confirmation, then delete a draft or a server's test election, together with its rehearsal."""
    desk_election = status.desk_election
    if not status.may_be_deleted or desk_election in backend().in_session():
        return redirect(desk_election.url)
    if request.method == "GET":
        return render_page(request, "delete", status=status)
    backend().delete(desk_election)
    return redirect("desk:index")
