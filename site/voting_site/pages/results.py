# SPDX-License-Identifier: GPL-3.0-or-later
"""The results page. It shows nothing until every served election is counted."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET

from evote.record import MinutesAct, paths
from voting_site.elections.registry import served_elections
from voting_site.page_context import overall_phase
from voting_site.pages.result_view_models import audience_context, contest_context
from voting_site.time_formatting import from_timestamp

FILES = {
    "minutes-fr.pdf": _("Minutes in French (PDF)"),
    "minutes-en.pdf": _("Minutes in English (PDF)"),
    "minutes-fr.html": _("Minutes in French (web page)"),
    "minutes-en.html": _("Minutes in English (web page)"),
    "results-fr.csv": _("Results in French, for a spreadsheet (CSV)"),
    "results-en.csv": _("Results in English, for a spreadsheet (CSV)"),
    "cerfa.csv": _("Figures for the works council’s Cerfa form (CSV)"),
    "results.csv": _("Results for programs (CSV)"),
    "results.json": _("Results for programs (JSON)"),
    "record.tar": _("The public record, to verify everything"),
}


@require_GET
def results(request: HttpRequest) -> HttpResponse:
    """Show the votes, seats, elected candidates and turnout of every contest, and the files to download."""
    counted = served_elections() if overall_phase() == "counted" else ()
    elections = [
        {
            "served": served,
            "contests": [
                contest_context(served.record, served.public, contest, f"-{served.name}")
                for contest in served.public.manifest.contests
            ],
            "audience": audience_context(served.record, served.public),
            "files": [(name, words) for name, words in FILES.items() if (served.published / name).is_file()],
        }
        for served in counted
    ]
    acts = [
        served.record.read(paths.MINUTES, MinutesAct)
        for served in counted
        if served.record.has(paths.MINUTES)
    ]
    ended = from_timestamp(max(act.time for act in acts)) if acts else None
    return render(request, "results.html", {"elections": elections, "ended": ended})
