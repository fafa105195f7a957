# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page of voting codes (ELG), and the files for the bureau's own checks. It never makes or keeps a code."""

from __future__ import annotations

from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote._core.record import paths
from evote.box import BallotBox
from evote.frontend.files import make_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import hold_lock
from evote.web._hosting.result_publishing import is_published
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare import issuer_files
from voting_site.desk.prepare.setup_step_decorator import verify_no_session
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, get_or_post, render_page
from voting_site.desk.roll import issued_numbers, voter_import
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, as_sentence
from voting_site.office.bureau_files import bureau_zip
from voting_site.serving.downloads import download


@get_or_post
@election_view
def voting_codes_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Explain voting codes, give the bureau its files, and take the issuer's keys and notes."""
    desk_election, context = status.desk_election, dict[str, Any]()
    if desk_election.is_copy or status.notes.away or status.notes.rehearsal or desk_election.is_duplicate:
        return redirect(desk_election.url)
    if request.method == "POST":
        try:
            verify_no_session(desk_election)
            make_folder(desk_election.desk_path(""), mode=0o700)
            with hold_lock(desk_election.desk_path("electors.lock")):
                outcome = _handle(request, status)
            if isinstance(outcome, HttpResponse):
                return outcome
            context = outcome
        except DISPLAYED_ERRORS as error:
            context["form_error"] = as_form_error(error)
    status = backend().status(desk_election)
    return render_page(
        request,
        "voting-codes",
        status=status,
        offered=_offered(status),
        commands=issuer_files.commands(desk_election),
        missing_keys=status.may_change and issuer_files.missing_keys(desk_election),
        changed_names=status.may_change and issuer_files.changed_names(desk_election),
        **context,
    )


def _offered(status: ElectionStatus) -> set[str]:
    desk_election, is_on = status.desk_election, bool(status.election.issuer)
    has_roll = "electors" not in status.to_do
    conditions = {
        "voters": has_roll and (is_on or status.may_change),
        "keys": has_roll and status.may_change,
        "off": is_on and status.may_change,
        "notes": is_on and not ElectionFolder(desk_election.folder).record.has(paths.CLOSE),
        # An organiser learns who voted only with the results.
        "list": is_on and (status.stage.is_opening or is_published(desk_election.folder)),
    }
    return {action for action, holds in conditions.items() if holds}


def _handle(request: HttpRequest, status: ElectionStatus) -> HttpResponse | dict[str, Any]:
    """Do what the form asks; return a download, or what the page reports."""
    desk_election, action = status.desk_election, request.POST.get("action")
    office = desk_election.office
    if action not in _offered(status):
        for file in request.FILES.values():  # letters are exposed even if the page was outdated
            issuer_files.read_file(file, "")  # type: ignore[arg-type]
        raise FormError(_("This is no longer possible."))
    if action == "voters":
        table = voter_import.imported_table(desk_election)
        return download(
            issuer_files.export_voters(desk_election, office.voters(), table), "voters.csv", "text/csv"
        )
    if action == "list":
        with BallotBox.open(desk_election.folder) as box:
            data = box.export_attendance(
                actor="organiser", reason=_("For the committee to check the voting codes.")
            )
        return download(bureau_zip(ElectionFolder(desk_election.folder).record, data), "attendance.zip")
    if action == "notes":
        return _accept_notes(desk_election, issuer_files.read_file(request.FILES.get("notes"), "notes"))
    if action == "keys":
        return {"done": _import_keys(request, status)}
    office.import_keys(None)
    return {
        "done": _("Voting codes are switched off. If letters were sent, tell the electors to ignore them.")
    }


def _import_keys(request: HttpRequest, status: ElectionStatus) -> str:
    desk_election, before = status.desk_election, status.election.issuer
    keys = issuer_files.read_keys(request.FILES.get("keys"), desk_election)
    if before not in (None, keys.issuer) and "replace" not in request.POST:
        raise FormError(
            _(
                "These keys come from another issuer, so all earlier letters would stop working. If you mean that, "
                "tick the box and choose the file again."
            ),
            "replace",
        )
    desk_election.office.import_keys(keys)
    table = voter_import.imported_table(desk_election)
    issued_numbers.remember(desk_election, table.rows.values() if table else ())
    return _("The keys were read: every elector has one. The committee can send the letters.")


def _accept_notes(desk_election: DeskElection, data: bytes) -> dict[str, Any]:
    outcome = desk_election.office.accept_notes(data)
    names = {voter.id: voter.name for voter in desk_election.office.voters()} if outcome.refused else {}
    return {
        "done": as_sentence(next(outcome.describe())),
        "refused": [(voter, names.get(voter, ""), as_sentence(reason)) for voter, reason in outcome.refused],
    }


@require_GET
@election_view
def sealed_record(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download the public files from which the bureau makes the checker."""
    return download(bureau_zip(ElectionFolder(status.desk_election.folder).record), "record.zip")
