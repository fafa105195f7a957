# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop desk's views that start guided sessions and other long tasks, and show their prompts and progress."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from threading import Lock
from typing import Final

from django.http import Http404, HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET, require_POST

from evote._core.record.key_share import KeyShareFile
from evote.errors import VerificationError
from evote.office.wizard.election_setup_session import run_ceremony
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.tally import run_tally
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.phrases import printable
from evote.storage.files import read_bounded
from evote.web._hosting.result_publishing import publish
from evote.web._hosting.screens.page_locale import language
from voting_site.desk import encrypted_election_transfer
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.laptop import local_test_site, station_link
from voting_site.desk.laptop.status import LaptopStatus
from voting_site.desk.laptop.usb_drives import mounted_drives
from voting_site.desk.laptop.wizard_thread import WizardThread, running_wizard, wizards
from voting_site.desk.laptop.wizard_ui import WebWizardUI
from voting_site.desk.rehearsal import close_and_count, rehearse
from voting_site.desk.rendering import election_view, get_or_post, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import translated
from voting_site.serving.downloads import download

_start_lock: Final = Lock()


def _ceremony(wizard: WizardThread) -> None:
    if not wizard.desk_election.is_sealed:
        wizard.warning = voter_import.sign_in_warning(wizard.desk_election)
    run_ceremony(wizard.desk_election.office, WebWizardUI(wizard))


def _tally(wizard: WizardThread) -> None:
    run_tally(wizard.desk_election.office, WebWizardUI(wizard))
    _minutes(wizard)


def _minutes(wizard: WizardThread) -> None:
    with wizard.working(_("Preparing the minutes")) as progress:
        if not publish(wizard.desk_election.folder, progress):
            raise VerificationError(
                "The record does not verify; keep it as it is and call the experts.", check="END-1"
            )


def _station(wizard: WizardThread) -> None:
    if (remote := station_link.remote_election(wizard.desk_election)) is None:
        words = _("This computer no longer has the link. Ask the organiser for a new one, and paste it.")
        wizard.say("failure", words)
        return
    with remote:
        run_remote_session(remote, wizard.desk_election.folder, WebWizardUI(wizard))


def _rehearse(wizard: WizardThread) -> None:
    local_test_site.stop(wizard.desk_election.rehearsal)
    rehearsal = rehearse(wizard.desk_election, wizard.working)
    wizard.onward = rehearsal, "election"
    _serve(wizard, rehearsal)


def _count_rehearsal(wizard: WizardThread) -> None:
    with wizard.working(_("Closing the vote and counting")) as progress:
        close_and_count(wizard.desk_election, progress)
    _minutes(wizard)


def _serve(wizard: WizardThread, desk_election: DeskElection | None = None) -> None:
    with wizard.working(_("Starting the voting site on this computer")):
        local_test_site.start(desk_election or wizard.desk_election)


_SESSIONS: Final[dict[str, tuple[object, Callable[[WizardThread], None]]]] = {
    "ceremony": (_("Key and sealing"), _ceremony),
    "tally": (_("Count"), _tally),
    "minutes": (_("Minutes"), _minutes),
    "trustee": ("", lambda wizard: run_trustee_session(wizard.desk_election.folder, WebWizardUI(wizard))),
    "station": (_("Voting site"), _station),
    "rehearse": (_("Rehearsal"), _rehearse),
    "count-rehearsal": (_("Rehearsal"), _count_rehearsal),
    "serve": (_("Voting site"), _serve),
}


def _allowed_actions(status: ElectionStatus) -> set[str]:
    """Return the names of the admin actions allowed on an election now; an outdated page may still offer others."""
    if status.desk_election.is_copy:
        return {"station" if status.desk_election.is_station else "trustee"}
    if status.notes.away:
        return set()
    found = {status.next.action}
    if status.may_change and "ballots" not in status.notes.to_do:
        found.add("rehearse")
    if status.stage.is_opening:
        found.add("ceremony")
    if status.is_test and status.stage.is_sealed:
        found.add("serve")
    if status.stage.is_prepared and not status.notes.rehearsal:
        found.add("hand-over")
    if isinstance(status, LaptopStatus) and status.may_destroy_shares:
        found.add("tally")
    return found


@require_POST
@election_view
def run_action(request: HttpRequest, status: ElectionStatus, action: str) -> HttpResponse:
    """Handle a button of an election's admin page: start a guided session, or hand the election over to the server."""
    desk_election = status.desk_election
    with _start_lock:
        if running_wizard(desk_election):
            return redirect(desk_election.page("session"))
        if action not in _allowed_actions(status):
            return redirect(desk_election.url)
        if action == "hand-over":
            local_test_site.stop(desk_election)
            encrypted_election_transfer.mark_transferred(desk_election)
            return redirect(f"{desk_election.url}?download")
        title, session = _SESSIONS[action]
        wizards[desk_election] = wizard = WizardThread(desk_election, language(), title, status.election)
    wizard.start(partial(_run_with_web_ui, wizard, session))
    return redirect(desk_election.page("session"))


def _run_with_web_ui(wizard: WizardThread, session: Callable[[WizardThread], None]) -> None:
    try:
        session(wizard)
    finally:
        WebWizardUI(wizard).remove_transit_files()


@get_or_post
@election_view
def session(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show the current prompt or progress of a guided session (such as the key ceremony), or submit an answer.

    Answers are never shown again or kept in the browser's history.
    """
    wizard = wizards.get(status.desk_election)
    if wizard is None or wizard.ended:
        wizards.pop(status.desk_election, None)
        return redirect(DeskElection.page(*wizard.onward) if wizard else status.desk_election.url)
    if request.method == "POST":
        _submit_answer(request, wizard)
        return HttpResponse(status=303, headers={"Location": request.path})
    vars(status)["election"] = wizard.election
    wizard.language, question = language(), wizard.question
    context = {
        "lines": list(wizard.lines),
        "drives": [(printable(drive), printable(drive.name)) for drive in mounted_drives()],
    }
    if question and question.kind == "observations":
        context["observations"] = question.details["read"]()
    template = f"desk/prompts/{question.kind if question else 'work'}.html"
    return render_page(
        request, "session", status=status, wizard=wizard, question=question, asks=template, **context
    )


def _submit_answer(request: HttpRequest, wizard: WizardThread) -> None:
    form, question = request.POST, wizard.question
    if "pause" in form:
        wizard.leave()
    elif question and form.get("serial") == question.serial:
        if "unfinished" not in form:
            file = request.FILES.get("file")
            wizard.answer(
                question.serial, {**form.dict(), "file": file and file.read(KeyShareFile.max_bytes + 1)}
            )
        elif question.kind == "observations":
            question.details["keep"](form.get("text", ""))


@require_GET
@election_view
def progress(request: HttpRequest, status: ElectionStatus) -> JsonResponse:
    """Return the progress of a guided session's work as JSON, after waiting briefly for its next prompt."""
    if (wizard := running_wizard(status.desk_election)) is None:
        return JsonResponse({"busy": False})
    wizard.wait_for_prompt()
    work = wizard.work
    state = {"title": translated(work.title), "done": work.done, "total": work.total} if work else {}
    return JsonResponse({"busy": not (wizard.question or wizard.ended), "lines": len(wizard.lines), **state})


@require_GET
@election_view
def share(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download a trustee's key share file, encrypted under their activation code, while the key ceremony offers it."""
    question = (wizard := running_wizard(status.desk_election)) and wizard.question
    if not question or question.kind != "download":
        raise Http404
    file = question.details["file"]
    return download(read_bounded(file, KeyShareFile.max_bytes), file.name)
