# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's page: what needs attention, turnout, the timeline and the integrity check."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext
from django.views.decorators.http import require_http_methods

from evote.box import Phase
from evote.record import layout
from evote.record.acts import Closing, MinutesAct, Opening
from voting_site.accounts.models import Code
from voting_site.ballot_boxes import Place, places
from voting_site.models import Help, Look, Report
from voting_site.office import integrity_scheduler, turnout
from voting_site.office.alerts import beside
from voting_site.office.integrity_worker import NOTICE, UNCHECKED
from voting_site.office.officer_sign_in import bureau_only
from voting_site.page_context import standing
from voting_site.time_formatting import clock, language, moment

PATIENCE = 25  # seconds that the button waits; a longer check goes on by itself
HISTORY = 50
DAY = timedelta(days=1)


@dataclass(frozen=True)
class Point:
    """Something that needs attention. `grave` is for findings about the election, never for a machine's trouble."""

    text: str
    grave: bool = False
    link: str = ""


@require_http_methods(["GET", "POST"])
@bureau_only
def bureau(request: HttpRequest) -> HttpResponse:
    """Every election at a glance. The button checks their integrity, which the public log notes."""
    if request.method == "POST":
        end = time.monotonic() + PATIENCE
        for thread in [
            beside(integrity_scheduler.check, place, request.user.get_username()) for place in places()
        ]:
            thread.join(end - time.monotonic())
        return redirect("bureau")
    points = [point for place in places() for point in (*_findings(place), *_steps_due(place))]
    points += _service()
    shown = {
        "points": sorted(points, key=lambda point: not point.grave),
        "elections": [_election(request, place) for place in places()],
        "helped": Help.objects.select_related("officer", "account__user")[:HISTORY],
        "moment": timezone.now(),
    }
    return render(request, "office/bureau.html", shown)


def _election(request: HttpRequest, place: Place) -> dict[str, Any]:
    due = integrity_scheduler.next_check(place)
    return {
        "place": place,
        "turnout": turnout.by_contest(place),
        "chart": turnout.by_hour(place, request.GET.get("day", ""), request.GET.get("contest", "")),
        "timeline": _timeline(place),
        "check": integrity_scheduler.last_check(place),
        "found": [
            (one.time, found[language()]) for one in _with_findings(place)[:HISTORY] for found in one.findings
        ],
        "checking": integrity_scheduler.is_checking(place),
        "next_check": moment(due) if due else None,
    }


def _timeline(place: Place) -> list[tuple[str, str, str]]:
    """Return each step with its state ("done", "now" or ""), its name, and when it was or will be."""
    record, hours = place.record, standing(place)

    def happened(name: str, kind: type[Opening | Closing | MinutesAct]) -> str:
        return clock(moment(record.read(name, kind).time)) if record.has(name) else ""

    steps = [
        (_("Sealing"), ""),
        (_("Opening"), happened(layout.OPEN, Opening) or clock(hours.opens)),
        (_("Voting"), _("until %(time)s") % {"time": clock(hours.closes)}),
        (_("Closing"), happened(layout.CLOSE, Closing) or _("signed by the bureau")),
        (_("Count"), happened(layout.MINUTES, MinutesAct) or _("with the trustees")),
        (_("Minutes published"), ""),
    ]
    reached = {Phase.SEALED: 1, Phase.OPEN: 2, Phase.CLOSED: 4, Phase.TALLIED: 5 + place.is_published}
    now = reached.get(place.box.phase, 3)
    return [("done" if at < now else "now" if at == now else "", *step) for at, step in enumerate(steps)]


def _findings(place: Place) -> Iterator[Point]:
    """Yield what the last check found, and all else of the last day; each thing once, with when it was last seen."""
    last = integrity_scheduler.last_check(place)
    recent = _with_findings(place).filter(Q(time__gt=timezone.now() - DAY) | Q(pk=last.pk if last else 0))
    latest = {found[language()]: (report, found) for report in reversed(recent) for found in report.findings}
    for text, (report, found) in latest.items():
        told = {"time": clock(report.time), "text": text}
        if found["kind"] == UNCHECKED:
            yield Point(
                _(
                    "The check of %(time)s could not be completed, which says nothing about the election. %(text)s"
                )
                % told
            )
        else:
            yield Point(_("Found on %(time)s: %(text)s") % told, grave=found["kind"] != NOTICE)
    if settings.CHECK_MINUTES and place.box.phase == Phase.OPEN:
        since = last.time if last else moment(place.record.read(layout.OPEN, Opening).time)
        if timezone.now() - since > timedelta(minutes=2 * settings.CHECK_MINUTES + 10):
            yield Point(_("No integrity check has finished since %(time)s.") % {"time": clock(since)})


def _with_findings(place: Place) -> QuerySet[Report]:
    return Report.objects.filter(election=place.name).exclude(findings=[])


def _steps_due(place: Place) -> Iterator[Point]:
    election, phase = place.box.public, place.box.phase
    if standing(place).late:
        yield Point(
            _("The opening time has passed, but the vote is not open. Voters are waiting for the bureau.")
        )
    if phase in (Phase.GRACE, Phase.CLOSING):
        yield Point(_("The closing time has passed. The bureau has yet to close the vote."))
    if phase == Phase.TALLIED and not place.is_published:
        yield Point(
            _("The results are online, but not the minutes. Ask the site’s administrator to publish them.")
        )
    for contest in election.manifest.contests if phase == Phase.OPEN else ():
        if election.is_suspended(contest.id):
            yield Point(_("Suspended: %(contest)s.") % {"contest": contest.title})


def _service() -> Iterator[Point]:
    day_ago = timezone.now() - DAY
    if not settings.ALERTS_TO:
        yield Point(_("No email address is set for alerts: they appear only on this page."))
    elif Report.objects.exclude(mail_due=None).exists():
        yield Point(_("An alert has not been emailed yet. The site tries again every minute."))
    if count := Code.objects.filter(news=Code.News.NOT_SENT).count():
        yield Point(
            ngettext(
                "%(count)s sign-in code could not be sent in the last 15 minutes.",
                "%(count)s sign-in codes could not be sent in the last 15 minutes.",
                count,
            )
            % {"count": count}
        )
    if count := Help.objects.filter(time__gt=day_ago).count():
        text = _("Help desk actions on accounts in the last 24 hours: %(count)s.")
        yield Point(text % {"count": count}, link="#helped")
    if count := Look.objects.filter(time__gt=day_ago).count():
        text = _("Attendance look-ups in the last 24 hours: %(count)s.")
        yield Point(text % {"count": count}, link="/bureau/attendance/#looks")
