# SPDX-License-Identifier: GPL-3.0-or-later
"""Results and minutes. Nothing is read before the record of every election is ended."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.views.decorators.http import require_GET

from evote.record import layout
from evote.record.acts import MinutesAct
from voting_site.ballot_boxes import places
from voting_site.page_context import phase
from voting_site.pages.outcomes import shown_audience, shown_contest
from voting_site.time_formatting import moment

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
    """Votes, seats, who is elected and turnout of every contest, and the files to download."""
    counted = places() if phase() == "counted" else ()
    elections = [
        {
            "place": place,
            "contests": [
                shown_contest(place.record, place.box.public, one, f"-{place.name}")
                for one in place.box.public.manifest.contests
            ],
            "audience": shown_audience(place.record, place.box.public),
            "files": [(name, words) for name, words in FILES.items() if (place.published / name).is_file()],
        }
        for place in counted
    ]
    acts = [
        place.record.read(layout.MINUTES, MinutesAct) for place in counted if place.record.has(layout.MINUTES)
    ]
    ended = moment(max(act.time for act in acts)) if acts else None
    return render(request, "results.html", {"elections": elections, "ended": ended})
