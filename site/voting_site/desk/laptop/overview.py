# SPDX-License-Identifier: GPL-3.0-or-later
"""The laptop desk's overview of one election, with the messages of its trial site and its hand-over file."""

from __future__ import annotations

from typing import Any, Final

from django.http import Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.http.response import HttpResponseBase
from django.views.decorators.http import require_GET

from evote.office.ceremony.share_handover import unclaimed_share_files
from voting_site.bilingual_settings import in_language
from voting_site.desk import encrypted_election_transfer
from voting_site.desk.laptop import local_test_site, station_link
from voting_site.desk.laptop.status import LaptopStatus
from voting_site.desk.paper.entry import PaperEntry
from voting_site.desk.rehearsal import MANUAL_VOTERS
from voting_site.desk.rendering import election_view, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.turnout import turnout
from voting_site.desk.views import results_context
from voting_site.desk_names import slug

_VOTERS_SHOWN: Final = 200


@require_GET
@election_view
def election(request: HttpRequest, status: LaptopStatus) -> HttpResponse:
    """Show an election's overview: its stage, next step, turnout and results."""
    desk_election = status.desk_election
    if desk_election.is_copy:
        seat = station_link.describe_seat(desk_election) if desk_election.is_station else {}
        return render_page(request, "trustee", status=status, **seat)
    context = results_context(desk_election) | _trial_site_context(status)
    context["rehearsal"] = desk_election.rehearsal.exists and desk_election.rehearsal
    unclaimed = unclaimed_share_files(desk_election.folder).values()
    context["left_together"] = ", ".join(file.header.name for file in unclaimed)
    context["paper"] = PaperEntry.of(status)
    context["second"] = "site" in context or status.needs_rehearsal
    if status.notes.away:
        context["password"] = encrypted_election_transfer.password_of(desk_election)
        context["at_once"] = "download" in request.GET
    elif desk_election.was_opened:
        context["turnout"] = turnout(desk_election)
    elif status.stage.is_prepared:
        context["no_account"] = voter_import.sign_in_warning(desk_election)
    return render_page(request, "election", status=status, **context)


def _trial_site_context(status: LaptopStatus) -> dict[str, Any]:
    """Return the voting site that runs on this laptop for the election, and voters to sign in as; {} if none runs."""
    desk_election = status.desk_election
    if not (site := local_test_site.site_of(desk_election)):
        return {}
    shown = MANUAL_VOTERS if status.notes.rehearsal else _VOTERS_SHOWN
    return {
        "site": site,
        "voters": list(voter_import.accounts_of(desk_election, shown).values()),
        "number_name": in_language(voter_import.number_name(desk_election) or "RPPS / Ordre"),
    }


@require_GET
@election_view
def messages(request: HttpRequest, status: LaptopStatus) -> HttpResponse:
    """Render the emails and SMS that the local test voting site would have sent; the overview page polls this."""
    return render_page(request, "parts/messages", site=local_test_site.site_of(status.desk_election))


@require_GET
@election_view
def send(request: HttpRequest, status: LaptopStatus) -> HttpResponseBase:
    """Download the encrypted file that carries a handed-over election from the laptop to the server."""
    if status.desk_election.is_copy or not status.notes.away:
        raise Http404
    name = f"{slug(status.election.event) or 'election'}-{status.notes.journey}.evote"
    headers = {"Content-Disposition": f'attachment; filename="{name}"'}
    return StreamingHttpResponse(
        encrypted_election_transfer.pack(status.desk_election),
        content_type="application/octet-stream",
        headers=headers,
    )
