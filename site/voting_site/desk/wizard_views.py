# SPDX-License-Identifier: GPL-3.0-or-later
"""On the bureau's laptop: starting sessions and other long work, and their pages."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from threading import Lock
from typing import Final

from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from evote.errors import VerificationError
from evote.phrases import printable
from evote.record.key_share import KeyShareFile
from evote.storage.files import read_bounded
from evote.wizard.ceremony import CeremonySession
from evote.wizard.share_prompt import SharePrompt
from evote.wizard.tally import TallySession
from evote.wizard.trustee import run_trustee_session
from evote.wizard.ui import using_ui
from voting_site.desk import local_test_site, transfer_file, voter_import
from voting_site.desk.elections import Dossier
from voting_site.desk.form_errors import said
from voting_site.desk.rehearsal import count_rehearsal, rehearse
from voting_site.desk.status import Standing
from voting_site.desk.usb_drives import sticks
from voting_site.desk.view_support import download, of_election, page
from voting_site.desk.wizard_thread import Conversation, conversations, running
from voting_site.desk.wizard_ui import Pages
from voting_site.result_files import publish
from voting_site.time_formatting import language

_one_at_a_time: Final = Lock()


def _ceremony(talk: Conversation) -> None:
    if not talk.dossier.is_sealed:
        talk.warning = voter_import.sign_in_warning(talk.dossier)
    CeremonySession(talk.dossier.office, SharePrompt(talk.dossier.folder)).run()


def _tally(talk: Conversation) -> None:
    office = talk.dossier.office
    TallySession(office, office.election, SharePrompt(office.folder)).run()
    _minutes(talk)


def _minutes(talk: Conversation) -> None:
    with talk.working(_("Preparing the minutes")) as progress:
        if not publish(talk.dossier.folder, progress):
            raise VerificationError(
                "The record does not verify; keep it as it is and call the experts.", check="END-1"
            )


def _rehearse(talk: Conversation) -> None:
    local_test_site.stop(talk.dossier.rehearsal)
    rehearsal = rehearse(talk)
    talk.onward = rehearsal, "election"
    _serve(talk, rehearsal)


def _count_rehearsal(talk: Conversation) -> None:
    count_rehearsal(talk)
    _minutes(talk)


def _serve(talk: Conversation, dossier: Dossier | None = None) -> None:
    with talk.working(_("Starting the voting site on this computer")):
        local_test_site.start(dossier or talk.dossier)


_SITTINGS: Final[dict[str, tuple[object, Callable[[Conversation], None]]]] = {
    "ceremony": (_("Key and sealing"), _ceremony),
    "tally": (_("Count"), _tally),
    "minutes": (_("Minutes"), _minutes),
    "trustee": ("", lambda talk: run_trustee_session(talk.dossier.folder)),
    "rehearse": (_("Rehearsal"), _rehearse),
    "count-rehearsal": (_("Rehearsal"), _count_rehearsal),
    "serve": (_("Voting site"), _serve),
}


def _allowed(standing: Standing) -> set[str]:
    """Return what may be done with an election now; a page that was left open may offer more."""
    if standing.dossier.is_copy:
        return {"trustee"}
    if standing.notes.away:
        return set()
    found = {standing.next.deed}
    if standing.may_change and "ballots" not in standing.notes.to_do:
        found.add("rehearse")
    if standing.stage == 2:
        found.add("ceremony")
    if standing.is_trial and standing.stage > 1:
        found.add("serve")
    if standing.stage and not standing.notes.rehearsal:
        found.add("hand-over")
    return found


@require_POST
@of_election
def do(request: HttpRequest, standing: Standing, deed: str) -> HttpResponse:
    """Do what a button of the election's page says."""
    dossier = standing.dossier
    with _one_at_a_time:
        if running(dossier):
            return redirect(dossier.page("session"))
        if deed not in _allowed(standing):
            return redirect(dossier.url)
        if deed == "hand-over":
            local_test_site.stop(dossier)
            transfer_file.send_away(dossier)
            return redirect(f"{dossier.url}?download")
        title, session = _SITTINGS[deed]
        conversations[dossier] = talk = Conversation(dossier, language(), title, standing.election)
    talk.start(partial(_through_pages, talk, session))
    return redirect(dossier.page("session"))


def _through_pages(talk: Conversation, session: Callable[[Conversation], None]) -> None:
    pages = Pages(talk)
    try:
        with using_ui(pages):
            session(talk)
    finally:
        pages.tidy()


@require_http_methods(["GET", "POST"])
@of_election
def session(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The session's next question, or its progress. An answer is never shown again, nor kept in the history."""
    talk = conversations.get(standing.dossier)
    if talk is None or talk.ended:
        conversations.pop(standing.dossier, None)
        return redirect(Dossier.page(*talk.onward) if talk else standing.dossier.url)
    if request.method == "POST":
        _answer(request, talk)
        return HttpResponse(status=303, headers={"Location": request.path})
    vars(standing)["election"] = talk.election
    talk.language, question = language(), talk.question
    shown = {"lines": list(talk.lines), "sticks": [(printable(one.folder), one.label) for one in sticks()]}
    if question and question.kind == "observations":
        shown["observations"] = question.details["read"]()
    template = f"desk/asks/{question.kind if question else 'work'}.html"
    return page(request, "session", standing=standing, talk=talk, question=question, asks=template, **shown)


def _answer(request: HttpRequest, talk: Conversation) -> None:
    form, question = request.POST, talk.question
    if "pause" in form:
        talk.leave()
    elif question and form.get("serial") == question.serial:
        if "unfinished" not in form:
            file = request.FILES.get("file")
            talk.answer(
                question.serial, {**form.dict(), "file": file and file.read(KeyShareFile.max_bytes + 1)}
            )
        elif question.kind == "observations":
            question.details["keep"](form.get("text", ""))


@require_GET
@of_election
def progress(request: HttpRequest, standing: Standing) -> JsonResponse:
    """How far the work has come; it answers early when the next question is there."""
    if (talk := running(standing.dossier)) is None:
        return JsonResponse({"busy": False})
    talk.settle()
    work = talk.work
    state = {"title": said(work.title), "done": work.done, "total": work.total} if work else {}
    return JsonResponse({"busy": not (talk.question or talk.ended), "lines": len(talk.lines), **state})


@require_GET
@of_election
def share(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The share file that a trustee is taking now. It is sealed by their code."""
    question = (talk := running(standing.dossier)) and talk.question
    if not question or question.kind != "download":
        raise Http404
    file = question.details["file"]
    return download(read_bounded(file, KeyShareFile.max_bytes), file.name)
