# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk in the site's office: preparing, putting online and handing back. Nothing here needs a share or a code."""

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
from evote.storage.files import hold_lock, make_folder
from evote.tables import write_table
from voting_site import serve
from voting_site.accounts.account_import import Refused, hold
from voting_site.accounts.messaging import mail_now, signed
from voting_site.configuration import ONLINE
from voting_site.desk import transfer_file, voter_import
from voting_site.desk.elections import Dossier, desk_file, online, read_json, write_json
from voting_site.desk.form_errors import Wrong
from voting_site.desk.status import Standing
from voting_site.desk.urls import COMMON
from voting_site.desk.view_support import View, download, of_election, page
from voting_site.office.officer_sign_in import for_duty
from voting_site.time_formatting import in_language

_SECONDS_OF_MAIL: Final = 10  # in one request; the page then asks for more


@require_POST
@of_election
def do(request: HttpRequest, standing: Standing, deed: str) -> HttpResponse:
    """Do what a button of the election's page says."""
    dossier = standing.dossier
    make_folder(desk_file(""), mode=0o700)
    with hold_lock(desk_file("doing.lock")):
        if dossier.is_copy or standing.notes.away or not standing.stage:
            return redirect(dossier.url)
        if deed == "put-online" and standing.stage > 1:
            _put_online(standing)
        elif deed == "hand-over":
            _stop_voting(standing)
            transfer_file.send_away(dossier)
            return redirect(f"{dossier.url}?download")
    return redirect(dossier.url)


def _put_online(standing: Standing) -> None:
    dossier = standing.dossier
    for other in _shown_now(dossier):
        words = _("The site still shows “%(event)s”. It can show another election once that one is counted.")
        raise Wrong(words % {"event": other.election.event})
    election, accounts = standing.notes.id or dossier.folder.name, voter_import.accounts_of(dossier)
    if online().get("election", election) != election:  # a number now means somebody else
        hold({}, partial=False, complete=True)
        User.objects.filter(is_staff=False).update(is_active=True)
    if accounts:  # otherwise they are loaded as for any election
        try:
            hold(accounts, partial=False, complete=True)
        except Refused:
            raise Wrong(
                _("An officer of this site has a voter’s number as their name. Rename the officer.")
            ) from None
    shown = {
        "election": election,
        "folder": dossier.folder.name,
        "number_name": voter_import.number_name(dossier),
        "zone": standing.notes.zone,
    }
    write_json(settings.DESK / ONLINE, shown)
    if not serve.restart():
        raise Wrong(
            _("The election is ready. It will appear once the site’s administrator has restarted the site.")
        )


def _shown_now(coming: Dossier) -> Iterator[Dossier]:
    """Yield the elections that must stay online: real ones that are not counted, except the one that comes back."""
    folders = [settings.DESK / online()["folder"]] if online() else settings.ELECTIONS
    for one in map(Dossier, folders):
        same = one == coming or (one.notes.id and one.notes.id == coming.notes.id)
        if not same and one.election.mode == "REAL" and one.office.agenda().phase != Phase.TALLIED:
            yield one


def _stop_voting(standing: Standing) -> None:
    """Propose the closing, after which the box takes no ballot; the bureau signs it."""
    if standing.agenda.phase in (Phase.OPEN, Phase.GRACE):
        try:
            replace(standing.dossier.office, signed=True).close_vote()
        except StateError as error:
            if error.check != "ACT-8":
                raise


@require_GET
@of_election
def letters(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The identifiers, for letters to voters; secret."""
    rows = [
        (voter, one["last_name"], one["first_name"], one["identifier"])
        for voter, one in voter_import.accounts_of(standing.dossier).items()
    ]
    header = (_("Number"), _("Last name"), _("First name"), _("Voter ID"))
    return download(write_table([header, *rows], separator=";", mark=True), "identifiers.csv", "text/csv")


@require_http_methods(["GET", "POST"])
@of_election
def invite(request: HttpRequest, standing: Standing) -> HttpResponse:
    """Email every voter their identifier, once. An interrupted run goes on where it was."""
    dossier = standing.dossier
    table = voter_import.imported(dossier)
    if table is None or not standing.is_online:
        return redirect(dossier.url)
    accounts = voter_import.accounts_of(dossier)
    reachable = {voter: one for voter, one in accounts.items() if one["email"]}
    file, end = (
        desk_file(f"invited-{dossier.office.election.id.hex()[:12]}.json"),
        time.monotonic() + _SECONDS_OF_MAIL,
    )
    with hold_lock(desk_file("inviting.lock")):
        state = read_json(file) or {"sent": [], "failed": []}
        if "again" in request.POST:
            state["failed"] = []
        left = sorted(reachable.keys() - {*state["sent"], *state["failed"]})
        while request.POST and left and time.monotonic() < end:
            voter = left.pop()
            sent = mail_now(_invitation(standing, reachable[voter], voter if table.numbered else ""))
            state["sent" if sent else "failed"].append(voter)
            write_json(file, state)
    failed = [
        f"{accounts[one]['first_name']} {accounts[one]['last_name']}"
        for one in state["failed"]
        if one in accounts
    ]
    counts = {
        "sent": len(state["sent"]),
        "left": len(left),
        "all": len(reachable),
        "without": len(accounts) - len(reachable),
    }
    return page(
        request, "invite", standing=standing, failed=failed, going_on=bool(request.POST and left), **counts
    )


def _invitation(standing: Standing, account: dict[str, str], number: str) -> EmailMessage:
    """A number goes with the identifier only if the desk made it up, so that the voter cannot know it."""
    name = in_language(settings.NUMBER_NAME) or _("RPPS or Ordre number")
    lines = [
        standing.election.event,
        _("You can vote from %(opens)s to %(closes)s (%(zone)s), at %(address)s")
        % (standing.hours | {"address": settings.SITE_ADDRESS}),
        _("Your voter ID is %(identifier)s.") % account,
        (_("%(name)s: %(number)s") if number else _("You will also be asked for: %(name)s."))
        % {"name": name, "number": number},
    ]
    return EmailMessage(_("Your voter ID"), signed("\n\n".join(lines)), to=[account["email"]])


def _for_organisers(view: View) -> View:
    """Only an organiser's request is read beyond the site's usual limit on files."""

    @csrf_exempt
    @require_http_methods(["GET", "POST"])
    @for_duty("voting_site.prepare_elections")
    def answer(request: HttpRequest, **given: str) -> HttpResponse:
        if not settings.DESK:
            raise Http404
        request.upload_handlers = [MemoryFileUploadHandler(request), TemporaryFileUploadHandler(request)]
        return csrf_protect(view)(request, **given)  # type: ignore[return-value]

    return answer


_OWN = [
    ("elections/<slug:name>/do/<slug:deed>/", do, "do"),
    ("elections/<slug:name>/identifiers.csv", letters, "letters"),
    ("elections/<slug:name>/invite/", invite, "invite"),
]
app_name = "desk"
urlpatterns = [path(route, _for_organisers(view), name=name) for route, view, name in (*COMMON, *_OWN)]
