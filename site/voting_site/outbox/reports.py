# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes in what providers say afterwards: a gateway's delivery reports, and bounces in a mailbox."""

from __future__ import annotations

from typing import Final

from django.db import transaction
from django.db.models import F
from django.http import HttpRequest, HttpResponse
from django.utils import timezone
from django.views.decorators.csrf import csrf_exempt
from django.views.decorators.http import require_POST

from voting_site.accounts.models import SignInCode
from voting_site.outbox import channels
from voting_site.outbox.bounces import read_bounces, reads_bounces, unmatched_bounces
from voting_site.outbox.models import Channel, CodeReports, Message, State
from voting_site.providers.outcomes import NOT_UNDERSTOOD, DeliveryError, NotAuthorised, Report
from voting_site.providers.texts import parse_report, phone_country

BOUNCE_MAILBOX: Final = "imap"
"""The name under which `Channel` holds why the mailbox could not be read."""


@csrf_exempt
@require_POST
def delivery_report(request: HttpRequest, reference: str) -> HttpResponse:
    """Take a gateway's report. The answer is the same whether or not the reference is known."""
    try:
        report = parse_report(request, reference)
    except ValueError:
        return HttpResponse("This is not a delivery report.", status=400, content_type="text/plain")
    if report:
        apply_report(report)
    return HttpResponse(status=204)


def collect_bounces() -> None:
    """Read the bounce mailbox, if there is one, and keep why that failed for the office's pages."""
    if not reads_bounces() or channels.health_of(BOUNCE_MAILBOX).is_paused_at(timezone.now()):
        return
    try:
        for report in read_bounces():
            apply_report(report)
    except DeliveryError as error:  # repeating a wrong password could lock the account that also sends
        seconds = channels.STOP_SECONDS if isinstance(error, NotAuthorised) else 0
        channels.pause(BOUNCE_MAILBOX, str(error)[:100], seconds)
    else:
        channels.resume(BOUNCE_MAILBOX)
        Channel.objects.update_or_create(name=BOUNCE_MAILBOX, defaults={"unmatched": unmatched_bounces()})


@transaction.atomic
def apply_report(report: Report) -> None:
    """Record a provider's final word on a message. It may come before the sender has recorded its own."""
    tracked = Message.objects.filter(reference=report.reference, is_tracked=True)
    tracked.filter(state__in=(State.SENDING, State.SENT, State.UNKNOWN)).update(
        state=_state_after(report),
        status="" if report.delivered else report.status[:100],
        content="",
    )
    codes = SignInCode.objects.filter(reference=report.reference, is_reported=False)
    code = codes.select_related("account").first()
    if not (code and code.account):
        return
    if not report.delivered:
        codes.exclude(news=SignInCode.DeliveryStatus.MAILED).update(news=SignInCode.DeliveryStatus.LOST)
    if codes.update(is_reported=True):  # gateways repeat their reports
        total, _ = CodeReports.objects.get_or_create(
            vote=code.account.vote, country=phone_country(code.account.phone)
        )
        column = "delivered" if report.delivered else "undelivered"
        CodeReports.objects.filter(pk=total.pk).update(**{column: F(column) + 1})


def _state_after(report: Report) -> State:
    if report.delivered:
        return State.DELIVERED
    if report.status == NOT_UNDERSTOOD:
        return State.UNKNOWN
    return State.BOUNCED if report.blames_address else State.FAILED
