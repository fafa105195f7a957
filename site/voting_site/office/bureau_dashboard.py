# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's page: what needs attention, turnout, the timeline and the integrity check."""

from __future__ import annotations

import time
from collections.abc import Iterator
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from django.conf import settings
from django.core.paginator import Paginator
from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.utils import timezone
from django.utils.translation import gettext as _
from django.utils.translation import ngettext
from django.views.decorators.http import require_http_methods

from evote._core.record import paths
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote.box import Phase
from evote.office.documents.question_text import contest_name
from evote.web._hosting.integrity import schedule
from evote.web._hosting.integrity.findings import NOTICE, UNCHECKED
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.screens.time_formatting import day_and_time, from_timestamp
from evote.web._hosting.screens.vote_status import vote_status_of
from voting_site.accounts.models import SignInCode
from voting_site.elections.integrity_alert_emails import alert_recipients, run_in_background
from voting_site.elections.registry import SiteElection, served_elections
from voting_site.mailings import reach
from voting_site.models import AttendanceLookup, HelpDeskAction, IntegrityReport
from voting_site.office import turnout
from voting_site.office.officer_sign_in import bureau_or_organiser
from voting_site.officer_permissions import BUREAU, has_permission
from voting_site.outbox import status as outbox
from voting_site.presentation.page_context import overall_phase
from voting_site.votes import current_vote

CHECK_WAIT_SECONDS = 25
"""How long a request waits for an integrity check; a longer check continues in the background."""
HISTORY_LENGTH = 50
DAY = timedelta(days=1)


@dataclass(frozen=True)
class AttentionItem:
    """A warning on the election bureau's dashboard.

    `grave` is true for a finding about the election's integrity, and false for a technical failure or a reminder.
    """

    text: str
    grave: bool = False
    link: str = ""


@require_http_methods(["GET", "POST"])
@bureau_or_organiser
def bureau(request: HttpRequest) -> HttpResponse:
    """Show the bureau's dashboard. A POST runs an integrity check of every election, which the public log records.

    An organiser sees the totals that the desk shows too, but not when people voted, nor the attendance look-ups.
    """
    if request.method == "POST":
        end = time.monotonic() + CHECK_WAIT_SECONDS
        for thread in [
            run_in_background(schedule.run_check, served, request.user.get_username())
            for served in served_elections()
        ]:
            thread.join(end - time.monotonic())
        return redirect("bureau")
    items = [item for served in served_elections() for item in (*_findings(served), *_overdue_steps(served))]
    is_bureau = has_permission(request.user, BUREAU, current_vote())
    items += _service_warnings(is_bureau=is_bureau)
    context = {
        "points": sorted(items, key=lambda item: not item.grave),
        "is_bureau": is_bureau,
        "elections": [_election_context(request, served) for served in served_elections()],
        "helped": Paginator(_help_desk_actions(), HISTORY_LENGTH).get_page(request.GET.get("page")),
        "moment": timezone.now(),
    }
    return render(request, "office/bureau.html", context)


def _help_desk_actions() -> QuerySet[HelpDeskAction]:
    actions = HelpDeskAction.objects.filter(vote=current_vote().key)
    return actions.select_related("officer", "account__user").order_by("-pk")


def _election_context(request: HttpRequest, served: SiteElection) -> dict[str, Any]:
    due = schedule.next_check(served)
    return {
        "served": served,
        "turnout": turnout.by_contest(served),
        "chart": turnout.by_hour(served, request.GET.get("day", ""), request.GET.get("contest", "")),
        "timeline": _timeline(served),
        "check": last_check(served),
        "found": [
            (report.time, found[language()])
            for report in _with_findings(served)[:HISTORY_LENGTH]
            for found in report.findings
        ],
        "checking": schedule.is_checking(served),
        "next_check": from_timestamp(due) if due else None,
    }


def _timeline(served: SiteElection) -> list[tuple[str, str, str]]:
    """Return the election's stages, from sealing to published minutes, for the timeline on the bureau's dashboard.

    Each has its state ("done", "now" or ""), its name, and when it was or will be.
    """
    record, hours = served.record, vote_status_of(served)

    def happened(name: str, kind: type[Opening | Closing | MinutesAct]) -> str:
        return day_and_time(from_timestamp(record.read(name, kind).time)) if record.has(name) else ""

    by_server = _("by the server") if served.manifest.policy.is_server_held else ""
    steps = [
        (_("Sealing"), ""),
        (_("Opening"), happened(paths.OPEN, Opening) or day_and_time(hours.opens)),
        (_("Voting"), _("until %(time)s") % {"time": day_and_time(hours.closes)}),
        (_("Closing"), happened(paths.CLOSE, Closing) or by_server or _("signed by the committee")),
        (_("Count"), happened(paths.MINUTES, MinutesAct) or by_server or _("with the trustees")),
        (_("Minutes published"), ""),
    ]
    if hours.ending:
        done = steps[: 4 if record.has(paths.CLOSE) else 1 + record.has(paths.OPEN)]
        return [*(("done", *step) for step in done), ("now", hours.ending.label, "")]
    reached = {Phase.SEALED: 1, Phase.OPEN: 2, Phase.CLOSED: 4, Phase.TALLIED: 5 + served.is_published}
    now = reached.get(served.phase, 3)
    return [
        ("done" if index < now else "now" if index == now else "", *step) for index, step in enumerate(steps)
    ]


def _findings(served: SiteElection) -> Iterator[AttentionItem]:
    """Yield the bureau's warnings for problems found by the last integrity check or within the last 24 hours.

    Each appears once, with its latest time. A warning is added if the scheduled checks are overdue.
    """
    last = last_check(served)
    recent = _with_findings(served).filter(Q(time__gt=timezone.now() - DAY) | Q(pk=last.pk if last else 0))
    latest = {found[language()]: (report, found) for report in reversed(recent) for found in report.findings}
    for text, (report, found) in latest.items():
        values = {"time": day_and_time(report.time), "text": text}
        if found["kind"] == UNCHECKED:
            words = _(
                "The check of %(time)s could not be completed, which says nothing about the election. %(text)s"
            )
            yield AttentionItem(words % values)
        else:
            yield AttentionItem(_("Found on %(time)s: %(text)s") % values, grave=found["kind"] != NOTICE)
    if schedule.is_scheduled(served):
        since = last.time if last else from_timestamp(served.record.read(paths.OPEN, Opening).time)
        if timezone.now() - since > timedelta(minutes=2 * settings.CHECK_MINUTES + 10):
            yield AttentionItem(
                _("No integrity check has finished since %(time)s.") % {"time": day_and_time(since)}
            )


def last_check(served: SiteElection) -> IntegrityReport | None:
    """Return the report of an election's newest integrity check, or None if there has been none."""
    return (
        IntegrityReport.objects.filter(vote=served.vote.key, election=served.name).exclude(actor="").first()
    )


def _with_findings(served: SiteElection) -> QuerySet[IntegrityReport]:
    return IntegrityReport.objects.filter(vote=served.vote.key, election=served.name).exclude(findings=[])


def _overdue_steps(served: SiteElection) -> Iterator[AttentionItem]:
    if ending := served.ending:
        yield AttentionItem(ending.explanation)
        return
    election, phase = served.public, served.phase
    is_server_held = election.manifest.policy.is_server_held
    if vote_status_of(served).late:
        yield AttentionItem(
            _("The opening time has passed, but the vote is not open.")
            if is_server_held
            else _(
                "The opening time has passed, but the vote is not open. Voters are waiting for the committee."
            )
        )
    if phase in (Phase.GRACE, Phase.CLOSING):
        yield AttentionItem(
            _("The closing time has passed. The server has yet to close the vote.")
            if is_server_held
            else _("The closing time has passed. The committee has yet to close the vote.")
        )
    if phase == Phase.TALLIED and not served.is_published:
        yield AttentionItem(
            _("The results are online, but not the minutes. Ask the site’s administrator to publish them.")
        )
    for contest in election.manifest.contests if phase == Phase.OPEN else ():
        if election.is_suspended(contest.id):
            yield AttentionItem(
                _("Suspended: %(contest)s.") % {"contest": contest_name(election.manifest, contest.id)}
            )


def _service_warnings(*, is_bureau: bool) -> Iterator[AttentionItem]:
    day_ago, key = timezone.now() - DAY, current_vote().key
    if not alert_recipients():
        yield AttentionItem(_("No email address is set for alerts: they appear only on this page."))
    elif IntegrityReport.objects.filter(vote=key).exclude(mail_due=None).exists():
        yield AttentionItem(_("An alert has not been emailed yet. The site tries again every minute."))
    yield from map(AttentionItem, outbox.problems())
    if overall_phase() in ("before", "open") and (count := reach.totals().to_fix):
        yield AttentionItem(_("Voters who have not been reached: %(count)s.") % {"count": count})
    unsent = (SignInCode.DeliveryStatus.NOT_SENT, SignInCode.DeliveryStatus.DELAYED)
    if count := SignInCode.objects.filter(account__vote=key, news__in=unsent).count():
        yield AttentionItem(
            ngettext(
                "%(count)s sign-in code could not be sent in the last 15 minutes.",
                "%(count)s sign-in codes could not be sent in the last 15 minutes.",
                count,
            )
            % {"count": count}
        )
    if count := _help_desk_actions().filter(time__gt=day_ago).count():
        text = _("Help desk actions on accounts in the last 24 hours: %(count)s.")
        yield AttentionItem(text % {"count": count}, link="#helped")
    if is_bureau and (count := AttendanceLookup.objects.filter(vote=key, time__gt=day_ago).count()):
        text = _("Attendance look-ups in the last 24 hours: %(count)s.")
        yield AttentionItem(text % {"count": count}, link=f"{reverse('looks')}#looks")
