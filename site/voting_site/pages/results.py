# SPDX-License-Identifier: GPL-3.0-or-later
"""The results page. It shows nothing until every served election is counted."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET

from evote.frontend.files import read_trustee_page
from evote.record import MinutesAct, paths
from voting_site.downloads import download
from voting_site.elections.registry import ServedElection, served_elections
from voting_site.page_context import overall_phase
from voting_site.pages.result_view_models import audience_context, contest_context
from voting_site.time_formatting import from_timestamp, language

FILES = {
    "minutes-fr.pdf": _("Minutes in French (PDF)"),
    "minutes-en.pdf": _("Minutes in English (PDF)"),
    "minutes-fr.html": _("Minutes in French (web page)"),
    "minutes-en.html": _("Minutes in English (web page)"),
    "results-fr.csv": _("Results in French, for a spreadsheet (CSV)"),
    "results-en.csv": _("Results in English, for a spreadsheet (CSV)"),
    "cerfa.csv": _("Figures for the works council’s Cerfa form (CSV)"),
    "results.csv": _("Raw data (CSV)"),
    "results.json": _("Raw data (JSON)"),
    "record.tar": _("The public record, to verify everything"),
}


@require_GET
def results(request: HttpRequest) -> HttpResponse:
    """Show the votes, seats, elected candidates and turnout of every contest, and the files to download."""
    endings = {served: served.ending for served in served_elections()}
    counted = [served for served in endings if not endings[served]] if overall_phase() == "counted" else []
    elections = [
        {
            "served": served,
            "contests": [
                contest_context(served.record, served.public, contest, f"-{served.name}")
                for contest in served.public.manifest.contests
            ],
            "audience": audience_context(served.record, served.public),
            **_downloads(served),
        }
        for served in counted
    ]
    acts = [
        served.record.read(paths.MINUTES, MinutesAct)
        for served in counted
        if served.record.has(paths.MINUTES)
    ]
    ended = from_timestamp(max(act.time for act in acts)) if acts else None
    has_other_files = any(election["other_files"] for election in elections)
    context = {"elections": elections, "endings": endings, "ended": ended, "has_other_files": has_other_files}
    context["has_record"] = any((served.published / "record.tar").is_file() for served in counted)
    context["has_paper"] = any(served.public.manifest.paper for served in counted)
    return render(request, "results.html", context)


@require_GET
def record_checker(request: HttpRequest) -> HttpResponse:
    """Download `trustee.html`, in which anybody can verify the record offline, whoever holds the key."""
    return download(read_trustee_page(), "trustee.html")


def _downloads(served: ServedElection) -> dict[str, dict[str, str]]:
    """Split the published files into the minutes, in the reader's language if they exist in it, and the rest."""
    files = {name: str(words) for name, words in FILES.items() if (served.published / name).is_file()}
    if served.public.manifest.paper and "record.tar" in files:
        files["record.tar"] = str(_("The public record, to verify the electronic count"))
    minutes = [name for name in files if name.startswith("minutes-")]
    preferred = [name for name in minutes if name.startswith(f"minutes-{language()}.")] or minutes
    return {
        "minutes": {name: files[name] for name in preferred},
        "other_files": {name: words for name, words in files.items() if name not in preferred},
    }
