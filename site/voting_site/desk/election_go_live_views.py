# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's views on the server: putting an election online, inviting voters and transferring it to the bureau.

None of them needs a key share or an activation code.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import replace
from typing import Final

from django.conf import settings
from django.contrib.auth.models import User
from django.core.files.uploadhandler import MemoryFileUploadHandler, TemporaryFileUploadHandler
from django.core.mail import EmailMessage
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.urls import path
from django.utils.translation import gettext as _
from django.views.decorators.csrf import csrf_exempt, csrf_protect
from django.views.decorators.http import require_GET, require_http_methods, require_POST

from evote.box import Phase
from evote.errors import StateError
from evote.storage import hold_lock, make_folder
from evote.tables import write_table
from voting_site import serve
from voting_site.accounts.account_import import ImportRefused, sync_accounts
from voting_site.accounts.messaging import mail_now, with_signature
from voting_site.configuration import ONLINE_FILE
from voting_site.desk import encrypted_election_transfer, voter_import
from voting_site.desk.election_folders import DeskElection, desk_file, online, read_json, write_json
from voting_site.desk.election_stage_and_next_step import ElectionStatus
from voting_site.desk.form_validation import FormError
from voting_site.desk.rendering_and_error_handling import View, download, election_view, render_page
from voting_site.desk.urls import COMMON_ROUTES
from voting_site.office.officer_sign_in import officer_required
from voting_site.time_formatting import in_language

_MAIL_BATCH_SECONDS: Final = 10
"""How long one request sends invitations; the page then requests the next batch."""


@require_POST
@election_view
def run_action(request: HttpRequest, status: ElectionStatus, action: str) -> HttpResponse:
    """Handle a button of an election's admin page: put the election online, or hand it over to the bureau's laptop.

    `action` is "put-online" or "hand-over".
    """
    desk_election = status.desk_election
    make_folder(desk_file(""), mode=0o700)
    with hold_lock(desk_file("doing.lock")):
        if desk_election.is_copy or status.notes.away or not status.stage:
            return redirect(desk_election.url)
        if action == "put-online" and status.stage > 1:
            _put_online(status)
        elif action == "hand-over":
            _stop_voting(status)
            encrypted_election_transfer.mark_transferred(desk_election)
            return redirect(f"{desk_election.url}?download")
    return redirect(desk_election.url)


def _put_online(status: ElectionStatus) -> None:
    """Load the election's voter accounts, make it the served election, and restart the site's workers."""
    desk_election = status.desk_election
    for other in _blocking_elections(desk_election):
        words = _("The site still shows “%(event)s”. It can show another election once that one is counted.")
        raise FormError(words % {"event": other.election.event})
    election, accounts = status.notes.id or desk_election.folder.name, voter_import.accounts_of(desk_election)
    if online().get("election", election) != election:  # a number now means somebody else
        sync_accounts({}, partial=False, complete=True)
        User.objects.filter(is_staff=False).update(is_active=True)
    if accounts:  # otherwise they are loaded as for any election
        try:
            sync_accounts(accounts, partial=False, complete=True)
        except ImportRefused:
            raise FormError(
                _("An officer of this site has a voter’s number as their name. Rename the officer.")
            ) from None
    online_election = {
        "election": election,
        "folder": desk_election.folder.name,
        "number_name": voter_import.number_name(desk_election),
        "zone": status.notes.zone,
    }
    write_json(settings.DESK / ONLINE_FILE, online_election)
    if not serve.restart():
        raise FormError(
            _("The election is ready. It will appear once the site’s administrator has restarted the site.")
        )


def _blocking_elections(coming: DeskElection) -> Iterator[DeskElection]:
    """Yield the real elections that are online and not counted yet, which prevent putting `coming` online instead."""
    folders = [settings.DESK / online()["folder"]] if online() else settings.ELECTIONS
    for served in map(DeskElection, folders):
        same = served == coming or (served.notes.id and served.notes.id == coming.notes.id)
        if not same and served.election.mode == "REAL" and served.office.agenda().phase != Phase.TALLIED:
            yield served


def _stop_voting(status: ElectionStatus) -> None:
    """If the vote is open, stop the ballot box from accepting ballots by starting to close it.

    The bureau signs the closing later.
    """
    if status.agenda.phase in (Phase.OPEN, Phase.GRACE):
        try:
            replace(status.desk_election.office, signed=True).close_vote()
        except StateError as error:
            if error.check != "ACT-8":
                raise


@require_GET
@election_view
def letters(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Download the voters' secret sign-in identifiers as CSV, for printing letters to them."""
    rows = [
        (voter, account["last_name"], account["first_name"], account["identifier"])
        for voter, account in voter_import.accounts_of(status.desk_election).items()
    ]
    header = (_("Number"), _("Last name"), _("First name"), _("Voter ID"))
    return download(write_table([header, *rows], separator=";", mark=True), "identifiers.csv", "text/csv")


@require_http_methods(["GET", "POST"])
@election_view
def invite(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Email every voter their sign-in identifier once, in batches. An interrupted run resumes where it stopped."""
    desk_election = status.desk_election
    table = voter_import.imported_table(desk_election)
    if table is None or not status.is_online:
        return redirect(desk_election.url)
    accounts = voter_import.accounts_of(desk_election)
    reachable = {voter: account for voter, account in accounts.items() if account["email"]}
    file, end = (
        desk_file(f"invited-{desk_election.office.election.id.hex()[:12]}.json"),
        time.monotonic() + _MAIL_BATCH_SECONDS,
    )
    with hold_lock(desk_file("inviting.lock")):
        state = read_json(file) or {"sent": [], "failed": []}
        if "again" in request.POST:
            state["failed"] = []
        left = sorted(reachable.keys() - {*state["sent"], *state["failed"]})
        while request.POST and left and time.monotonic() < end:
            voter = left.pop()
            sent = mail_now(_invitation(status, reachable[voter], voter if table.numbered else ""))
            state["sent" if sent else "failed"].append(voter)
            write_json(file, state)
    failed = [
        f"{accounts[failed_voter]['first_name']} {accounts[failed_voter]['last_name']}"
        for failed_voter in state["failed"]
        if failed_voter in accounts
    ]
    counts = {
        "sent": len(state["sent"]),
        "left": len(left),
        "all": len(reachable),
        "without": len(accounts) - len(reachable),
    }
    return render_page(
        request, "invite", status=status, failed=failed, going_on=bool(request.POST and left), **counts
    )


def _invitation(status: ElectionStatus, account: dict[str, str], number: str) -> EmailMessage:
    """Build the email that invites a voter to vote and gives their sign-in identifier.

    `number`, their voter number, is given only if the admin app assigned it, since they cannot know it otherwise.
    """
    name = in_language(settings.NUMBER_NAME) or _("RPPS or Ordre number")
    lines = [
        status.election.event,
        _("You can vote from %(opens)s to %(closes)s (%(zone)s), at %(address)s")
        % (status.hours | {"address": settings.SITE_ADDRESS}),
        _("Your voter ID is %(identifier)s.") % account,
        (_("%(name)s: %(number)s") if number else _("You will also be asked for: %(name)s."))
        % {"name": name, "number": number},
    ]
    return EmailMessage(_("Your voter ID"), with_signature("\n\n".join(lines)), to=[account["email"]])


def _for_organisers(view: View) -> View:
    """Restrict a view to organisers, and allow large uploads only after that permission is checked."""

    @csrf_exempt
    @require_http_methods(["GET", "POST"])
    @officer_required("voting_site.prepare_elections")
    def wrapper(request: HttpRequest, **kwargs: str) -> HttpResponse:
        if not settings.DESK:
            raise Http404
        request.upload_handlers = [MemoryFileUploadHandler(request), TemporaryFileUploadHandler(request)]
        return csrf_protect(view)(request, **kwargs)  # type: ignore[return-value]

    return wrapper


_SERVER_ROUTES = [
    ("elections/<slug:name>/do/<slug:action>/", run_action, "do"),
    ("elections/<slug:name>/identifiers.csv", letters, "letters"),
    ("elections/<slug:name>/invite/", invite, "invite"),
]
app_name = "desk"
urlpatterns = [
    path(route, _for_organisers(view), name=name) for route, view, name in (*COMMON_ROUTES, *_SERVER_ROUTES)
]
