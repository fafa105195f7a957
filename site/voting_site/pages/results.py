# SPDX-License-Identifier: GPL-3.0-or-later
"""The results page. It shows nothing until every served election is counted."""

from __future__ import annotations

from django.http import FileResponse, Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.views.decorators.http import require_GET

from evote.software import read_trustee_page
from evote.web._hosting.jobs.advance import has_failed_verification
from evote.web._hosting.screens.results_page import results_context
from voting_site.elections.registry import election_or_404, served_elections
from voting_site.presentation.page_context import overall_phase
from voting_site.serving.downloads import download


@require_GET
def results(request: HttpRequest) -> HttpResponse:
    """Show the votes, seats, elected candidates and turnout of every contest, and the files to download."""
    elections = served_elections()
    is_counted = overall_phase() == "counted" and not any(
        has_failed_verification(one.folder) for one in elections
    )
    return render(request, "results.html", results_context(elections, is_counted=is_counted))


@require_GET
def record_checker(request: HttpRequest) -> HttpResponse:
    """Download `trustee.html`, in which anybody can verify the record offline, whoever holds the key."""
    return download(read_trustee_page(), "trustee.html")


@require_GET
def cancelled_record(request: HttpRequest, election: str) -> FileResponse:
    """Download the record of a cancelled election."""
    served = election_or_404(election)
    if not served.public.cancellation:
        raise Http404
    return FileResponse(served.open_cancelled_record(), as_attachment=True, filename="record.tar")
