# SPDX-License-Identifier: GPL-3.0-or-later
"""The page "Close the file": the trustees destroy their shares, and the voters' data leaves the server (ARC-6)."""

from __future__ import annotations

import time

from django.conf import settings
from django.http import HttpRequest, HttpResponse, JsonResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET

from evote import BallotBox
from evote.office.box.stores.shared_locations import has_own_databases
from evote.office.remote.file_closure import FileClosure
from evote.storage.election.record_folder import ElectionFolder
from evote.web._hosting.result_publishing import is_published
from evote.web._hosting.screens.time_formatting import from_timestamp
from voting_site.backup_state import record_erasure
from voting_site.desk.archive import archive_lock, has_archive_failed, is_archive_awaited
from voting_site.desk.hosted import file_closing, trustee_mail
from voting_site.desk.hosted.election import HostedElection
from voting_site.desk.hosted.scheduler import jobs_paused
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, parse_text
from voting_site.serving.downloads import download
from voting_site.unfinished_work import unfinished_notice, unfinished_work


def closure_of(status: ElectionStatus) -> FileClosure | None:
    """Return how far an election's file is closed; None if the desk cannot close it, or not yet."""
    desk_election, vote = status.desk_election, status.vote
    # The root's accounts are also those of the setting ELECTIONS.
    is_shared = vote and not vote.name and set(settings.ELECTIONS) - {desk_election.folder}
    if not vote or is_shared or not HostedElection(desk_election).is_managed:
        return None
    if status.progress.stage == "ended" and not is_published(desk_election.folder):
        return None
    if status.progress.can_end and not desk_election.is_file_closed:  # a quorum has signed after all
        return None
    return FileClosure.read(desk_election.exchange)


@election_view
def close_file_page(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show what closing the file does and who has destroyed their share, and handle the page's buttons."""
    desk_election, error = status.desk_election, None
    if not (closure := closure_of(status)):
        return redirect(desk_election.url)
    if request.method == "POST":
        try:
            if request.POST.get("action") == "attendance" and _offers_attendance(status, closure):
                return _attendance(status)
            _act(request, status, closure)
            return redirect(desk_election.page("close"))
        except DISPLAYED_ERRORS as refused:
            error = as_form_error(refused)
    contacts, now = trustee_mail.contacts(desk_election), time.time()
    members = () if status.election.policy.is_server_held else status.election.policy.members
    return render_page(
        request,
        "close-file",
        status=status,
        closure=closure,
        unfinished=status.vote and unfinished_notice(status.vote),
        form_error=error,
        typed=request.POST,
        not_before=now < closure.closable_at and from_timestamp(closure.closable_at),
        kept_until=max(now, closure.closable_at) < closure.purgeable_at
        and from_timestamp(closure.purgeable_at),
        offers_attendance=_offers_attendance(status, closure),
        awaits_archive=is_archive_awaited(desk_election),
        archive_failed=has_archive_failed(desk_election),
        purged=closure.purged_at and from_timestamp(closure.purged_at),
        trustees=[
            (member, contacts.get(member.id, trustee_mail.Contact()).notice_state)
            for _group, member in members
        ],
        has_standby=bool(settings.SHARED),
        has_database_server=has_own_databases(ElectionFolder(desk_election.folder).private),
    )


@require_GET
@election_view
def closing_progress(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Tell the page which share of the accounts has been erased; 0 if none are being erased."""
    work = status.vote and unfinished_work(status.vote)
    return JsonResponse(work.done / work.total if work and work.total else 0, safe=False)


def _offers_attendance(status: ElectionStatus, closure: FileClosure) -> bool:
    """Without minutes no other page has the list. Not earlier, or cancelling would be a way to see who has voted."""
    desk_election = status.desk_election
    if status.progress.restriction == "read-only":  # an export must be logged (ATT-11)
        return False
    is_due = desk_election.was_opened and time.time() >= closure.closable_at
    return is_due and not (desk_election.is_purged or is_published(desk_election.folder))


def _attendance(status: ElectionStatus) -> HttpResponse:
    with BallotBox.open(status.desk_election.folder) as box:
        data = box.export_attendance(actor="organiser", reason=_("Before closing the file."))
    return download(data, "attendance.csv", "text/csv")


def _act(request: HttpRequest, status: ElectionStatus, closure: FileClosure) -> None:
    form = request.POST
    match form.get("action"):
        case "close":
            if "confirm" not in form:
                raise FormError(_("Tick the box to confirm."), "confirm")
            with archive_lock(status.desk_election), jobs_paused(status.desk_election):
                is_given_up = "without_archive" in form and has_archive_failed(status.desk_election)
                if is_archive_awaited(status.desk_election) and not is_given_up:
                    raise FormError(_("First download the archive."))
                file_closing.close(status, closure, by=request.user.get_username())
        case "hold" if not closure.purged_at:
            closure.set_hold(
                parse_text(form.get("reason", ""), "reason", missing=_("Say who challenges the vote."))
            )
            file_closing.abandon(status.desk_election)
            trustee_mail.notify(status, closure.awaited if closure.is_requested else (), "keep", "keep")
        case "release":
            closure.set_hold("")
        case "remind" if closure.is_requested and not closure.hold:
            trustee_mail.notify(status, closure.awaited, "destroy")
        case "erase-shares" if closure.is_requested:
            closure.erase_stored_shares()
            record_erasure()
        case _:
            raise FormError(_("This is no longer possible."))
