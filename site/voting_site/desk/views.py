# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of elections, and each election's page and files."""

from __future__ import annotations

import mimetypes
import time
from contextlib import suppress
from typing import Any, Final, cast

from django.conf import settings
from django.http import FileResponse, Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_GET, require_http_methods

from evote.board.draft_file import DRAFT_FILE
from evote.board.record_folder import ElectionFolder
from evote.box import BallotBox
from evote.errors import EvoteError
from evote.office.ceremony.share_handover import unclaimed_share_files
from evote.storage.files import is_file, open_plain
from voting_site.configuration import ONLINE
from voting_site.desk import local_test_site, second_round, transfer_file, voter_import
from voting_site.desk.election_templates import titles_of
from voting_site.desk.elections import Dossier, dossiers, online, slug
from voting_site.desk.form_errors import Wrong
from voting_site.desk.rehearsal import FOR_PEOPLE
from voting_site.desk.status import STAGES, Standing
from voting_site.desk.view_support import TROUBLES, as_wrong, of_election, page
from voting_site.desk.wizard_thread import running
from voting_site.pages.outcomes import shown_audience, shown_contest
from voting_site.result_files import is_published, published
from voting_site.security_headers import POLICY, PUBLISHED_POLICY
from voting_site.time_formatting import in_language, language

_DOCUMENTS: Final = {
    "minutes-fr.pdf": gettext_lazy("Minutes in French (PDF)"),
    "minutes-en.pdf": gettext_lazy("Minutes in English (PDF)"),
    "minutes-fr.html": gettext_lazy("Minutes in French (web page)"),
    "minutes-en.html": gettext_lazy("Minutes in English (web page)"),
    "results-fr.csv": gettext_lazy("Results in French, for a spreadsheet"),
    "results-en.csv": gettext_lazy("Results in English, for a spreadsheet"),
    "results.csv": gettext_lazy("Results, for programs (CSV)"),
    "cerfa.csv": gettext_lazy("Figures for the State’s works council form"),
    "record.tar": gettext_lazy("The public record, for anybody to verify"),
}
SECONDS_TO_RESTART: Final = 300
_VOTERS_SHOWN: Final = 200


@require_GET
def index(request: HttpRequest) -> HttpResponse:
    """All elections, each with what comes next."""
    found = dossiers()
    if [one.folder for one in found] == [settings.DESK]:
        return redirect(found[0].url)
    readable = [one for one in map(Standing, found) if not one.trouble]
    left = transfer_file.superseded([one.dossier for one in readable])
    shown = [one for one in readable if one.dossier not in left and not one.notes.rehearsal]
    own = {one.election.origin for one in shown if not one.dossier.is_copy}
    shown = [one for one in shown if not (one.dossier.is_copy and one.election.origin in own)]
    past = [
        one
        for one in shown
        if not one.dossier.is_copy and one.stage == len(STAGES) - 1 and not one.next.button
    ]
    unreadable = [one for one in map(Standing, set(found) - {one.dossier for one in readable}) if one.trouble]
    remove_what_was_left()
    return page(
        request, "index", current=[one for one in shown if one not in past], past=past, unreadable=unreadable
    )


def remove_what_was_left() -> None:
    """Remove the folders of elections that are back in another; on a server, once no process can be reading them."""
    for one in transfer_file.superseded([one for one in dossiers() if not Standing(one).trouble]):
        if not settings.DESK_IS_LOCAL:
            served = one.folder in settings.ELECTIONS or one.folder.name == online().get("folder")
            if (
                served
                or time.time() - (settings.DESK / ONLINE if online() else settings.DESK).stat().st_mtime
                < SECONDS_TO_RESTART
            ):
                continue
        with suppress(EvoteError, OSError):  # another request was quicker
            transfer_file.remove_superseded(one)


@require_GET
@of_election
def election(request: HttpRequest, standing: Standing) -> HttpResponse:
    """Where an election stands, and what can be done with it."""
    dossier = standing.dossier
    if dossier.is_copy:
        return page(request, "trustee", standing=standing)
    files = published(dossier.folder)
    shown: dict[str, Any] = {
        "documents": {name: words for name, words in _DOCUMENTS.items() if is_file(files / name)}
        if is_published(dossier.folder)
        else {},
        "rehearsal": dossier.rehearsal.exists and dossier.rehearsal,
        "has_accounts": is_file(dossier.own(voter_import.IMPORTED)),
    }
    if shown["documents"]:
        record = ElectionFolder(dossier.folder).record
        public = record.election()
        shown["results"] = [shown_contest(record, public, one) for one in public.manifest.contests]
        shown["audience"] = shown_audience(record, public)
        shown["vacant"] = vacant = second_round.vacant_seats(dossier)
        shown["second_round"] = vacant and second_round.second_round_of(dossier)
        shown["minutes_file"] = f"minutes-{language()}.pdf"
    if standing.stage in (1, 2) and not standing.notes.away:
        shown["no_account"] = voter_import.sign_in_warning(dossier)
    if standing.notes.away:
        shown |= {"password": transfer_file.password_of(dossier), "at_once": "download" in request.GET}
    elif dossier.was_opened:
        shown["turnout"] = _turnout(dossier)
    if settings.DESK_IS_LOCAL:
        shown["left_together"] = ", ".join(
            one.header.name for one in unclaimed_share_files(dossier.folder).values()
        )
    if site := local_test_site.site_of(dossier):
        voters = list(voter_import.accounts_of(dossier).values())
        shown |= {"site": site, "voters": voters[: FOR_PEOPLE if standing.notes.rehearsal else _VOTERS_SHOWN]}
        shown["number_name"] = in_language(voter_import.number_name(dossier) or "RPPS")
    shown["second"] = "site" in shown or standing.is_untried
    return page(request, "election", standing=standing, **shown)


def _turnout(dossier: Dossier) -> list[tuple[str, int, int]]:
    with BallotBox.open(dossier.folder) as box:
        voted, manifest = box.turnout(), box.public.manifest
    titles = titles_of(manifest)
    return [
        (titles[one.id], voted[one.id], manifest.voters_of(one.id))
        for one in manifest.contests
        if one.has_candidates
    ]


@require_GET
@of_election
def messages(request: HttpRequest, standing: Standing) -> HttpResponse:
    """What the trial site would have sent; the election's page asks for it by itself."""
    return page(request, "parts/messages", site=local_test_site.site_of(standing.dossier))


@require_GET
@of_election
def file(request: HttpRequest, standing: Standing, file: str) -> FileResponse:
    """The manifest, the minutes or another published file."""
    folder = standing.dossier.folder
    path = folder / file if file == DRAFT_FILE else published(folder) / file
    if file not in (DRAFT_FILE, *_DOCUMENTS) or not is_file(path):
        raise Http404
    kind = mimetypes.guess_type(file)[0]
    answer = FileResponse(open_plain(path), as_attachment=kind != "text/html", filename=file)
    answer[POLICY] = PUBLISHED_POLICY
    return answer


@require_GET
@of_election
def send(request: HttpRequest, standing: Standing) -> StreamingHttpResponse:
    """The file in which an election travels."""
    if standing.dossier.is_copy or not standing.notes.away:
        raise Http404
    name = f"{slug(standing.election.event) or 'election'}-{standing.notes.journey}.evote"
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    return StreamingHttpResponse(
        transfer_file.pack(standing.dossier), content_type="application/octet-stream", headers=headers
    )


@require_http_methods(["GET", "POST"])
def receive(request: HttpRequest, name: str = "") -> HttpResponse:
    """Take in an election that another desk has handed over."""
    if request.method == "GET":
        return page(request, "receive", known=bool(name))
    try:
        if "parcel" not in request.FILES:
            raise Wrong(_("First choose a file."), "parcel")
        dossier = transfer_file.receive(
            cast("Any", request.FILES["parcel"]), request.POST.get("password", "")
        )
    except TROUBLES as error:
        wrong = as_wrong(error)
        return page(request, "receive", wrong=wrong, known=bool(name) and wrong.place != "password")
    remove_what_was_left()
    return redirect(dossier.url)


@require_http_methods(["GET", "POST"])
@of_election
def delete(request: HttpRequest, standing: Standing) -> HttpResponse:
    """Delete a draft and its rehearsal, after asking."""
    dossier = standing.dossier
    if not standing.may_be_deleted or running(dossier):
        return redirect(dossier.url)
    if request.method == "GET":
        return page(request, "delete", standing=standing)
    if dossier.rehearsal.exists and dossier.rehearsal.notes.rehearsal:
        local_test_site.stop(dossier.rehearsal)
        transfer_file.discard(dossier.rehearsal.folder)
    transfer_file.discard(dossier.folder)
    return redirect("desk:index")


@require_http_methods(["GET", "POST"])
@of_election
def take_back(request: HttpRequest, standing: Standing) -> HttpResponse:
    """On the laptop, undo a hand-over that went nowhere. A parcel that comes back all the same is still taken in."""
    if standing.may_come_back and request.method == "GET":
        return page(request, "take-back", standing=standing)
    if standing.may_come_back:
        standing.dossier.note(away=False, journey=standing.notes.journey - 1)
    return redirect(standing.dossier.url)
