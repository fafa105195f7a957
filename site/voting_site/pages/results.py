# SPDX-License-Identifier: GPL-3.0-or-later
"""Results and minutes. Nothing is read before the record of every election is ended."""

from __future__ import annotations

from itertools import cycle
from typing import Any

from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext_lazy as _
from django.utils.translation import ngettext
from django.views.decorators.http import require_GET

from evote.manifest.model import Contest
from evote.record import layout
from evote.record.acts import MinutesAct
from evote.record.minutes import Minutes
from voting_site.box import Place, places
from voting_site.context import phase
from voting_site.hours import moment
from voting_site.pages.chamber import chamber

FILES = {
    "minutes-fr.pdf": _("Minutes in French (PDF)"),
    "minutes-en.pdf": _("Minutes in English (PDF)"),
    "minutes-fr.html": _("Minutes in French (web page)"),
    "minutes-en.html": _("Minutes in English (web page)"),
    "results.csv": _("Results for a spreadsheet (CSV)"),
    "results.json": _("Results for programs (JSON)"),
    "record.tar": _("The public record, to verify everything"),
}
SHADES = ("first", "second", "third", "fourth")


def shown_contest(place: Place, contest: Contest) -> dict[str, Any]:
    """Return a contest's minutes, its lists in the order of the ballot, and the picture of its seats."""
    minutes = place.record.read(layout.minutes_path(contest.id), Minutes)
    shown = {"anchor": f"{contest.id}-{place.name}", "contest": contest, "minutes": minutes}
    if minutes.outcome.withheld:
        return shown
    shades = cycle(SHADES)
    lists = [
        (one, outcome, next(shades) if outcome.seats else "")
        for one, outcome in zip(contest.lists, minutes.outcome.lists, strict=True)
    ]
    seats = [(str(at), shade) for at, (_one, won, shade) in enumerate(lists, 1) for _seat in range(won.seats)]
    seats += [("–", "vacant")] * minutes.outcome.vacant
    noun = ngettext("seat", "seats", len(seats))
    parts = ", ".join(f"{one.name} ({won.seats})" for one, won, _shade in lists if won.seats)
    return shown | {"lists": lists, "chamber": chamber(seats, f"{len(seats)} {noun}. {parts}", noun)}


@require_GET
def results(request: HttpRequest) -> HttpResponse:
    """Votes, seats, who is elected and turnout of every contest, and the files to download."""
    counted = places() if phase() == "counted" else ()
    elections = [
        {
            "place": place,
            "contests": [shown_contest(place, one) for one in place.box.public.manifest.contests],
            "files": [(name, words) for name, words in FILES.items() if (place.published / name).is_file()],
        }
        for place in counted
    ]
    acts = [
        place.record.read(layout.MINUTES, MinutesAct) for place in counted if place.record.has(layout.MINUTES)
    ]
    ended = moment(max(act.time for act in acts)) if acts else None
    return render(request, "results.html", {"elections": elections, "ended": ended})
