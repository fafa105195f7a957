# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of a mailing, as far as that may be shown. It reads only the site's database."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from django.db.models import Count, QuerySet

from voting_site.outbox import channels
from voting_site.outbox.models import (
    EMAIL,
    NOT_WRITTEN,
    PENDING,
    TEXT,
    UNREACHABLE,
    Mailing,
    Message,
    Priority,
    State,
)

SMALLEST_TOTAL: Final = 10
"""Failed reminders are counted in tens: one failure would tell that the voter with a known bad address abstains."""
SMALLEST_MAJORITY: Final = 5
"""If most of them failed, that is told from this many on: fewer could all be addresses that are known to be bad."""


@dataclass(frozen=True)
class Progress:
    """A mailing's totals. Those of invitations are in `reach`.

    Attributes:
        is_pending: Whether it is scheduled, or has messages to send.
        is_stalled: Whether those wait for a provider that fails, or is at its daily limit.
        has_failed: Whether it was tried for everybody, and the provider confirmed nothing.
        has_mostly_failed: Whether most of a reminder's messages failed, while `unconfirmed` is rounded to 0.
        cause: If `has_failed`, the most frequent status of its messages; empty if that is secret or unknown.
        addressed: How many voters it has concerned so far.
        sent: For how many of them the provider accepted it; None if that is secret or unknown.
        unconfirmed: For how many it refused, also for now, or did not answer.
        unreachable: How many are blocked, or have no working address; 0 if that is secret or unknown.
    """

    is_pending: bool
    is_stalled: bool
    has_failed: bool
    has_mostly_failed: bool
    cause: str
    addressed: int
    sent: int | None
    unconfirmed: int
    unreachable: int


def progress_of(mailing: Mailing) -> Progress:
    """Return a mailing's totals."""
    is_scheduled = mailing.stage == Mailing.Stage.SCHEDULED
    pending = mailing.messages.filter(state__in=PENDING)
    retried = pending.filter(attempts__gt=0).exclude(status=NOT_WRITTEN)
    untried, retries = pending.exclude(pk__in=retried), retried.exclude(status=UNREACHABLE).count()
    addressed, unconfirmed = mailing.addressed + retried.count(), mailing.unconfirmed + retries
    is_tried = not (is_scheduled or untried.exists())
    has_failed = (
        mailing.kind != Mailing.Kind.INVITATION and mailing.sent == 0 and unconfirmed > 0 and is_tried
    )
    sent, has_mostly_failed = mailing.sent, False
    if mailing.is_confidential:
        is_most = is_tried and 2 * unconfirmed > addressed
        has_mostly_failed = is_most and SMALLEST_MAJORITY <= unconfirmed < SMALLEST_TOTAL
        sent, unconfirmed = None, unconfirmed // SMALLEST_TOTAL * SMALLEST_TOTAL
        # Staying unfinished for one known bad address would tell that its owner abstains.
        if not has_failed and retries < SMALLEST_TOTAL:
            pending = untried
    return Progress(
        is_pending=is_scheduled or pending.exists(),
        is_stalled=any(_is_held(name) and pending.filter(channel=name).exists() for name in (EMAIL, TEXT)),
        has_failed=has_failed,
        has_mostly_failed=has_mostly_failed,
        cause=_main_cause(mailing) if has_failed else "",
        addressed=addressed,
        sent=sent,
        unconfirmed=unconfirmed,
        unreachable=0 if sent is None else addressed - sent - unconfirmed,
    )


def unsent_messages(mailing: Mailing) -> QuerySet[Message]:
    """Return a reminder's or an announcement's messages that were tried, and are not known to have left."""
    return mailing.messages.exclude(state=State.SENDING).exclude(state=State.QUEUED, attempts=0)


def _main_cause(mailing: Mailing) -> str:
    """Return the most frequent status. In a reminder, a rare one could be recognised as one voter's."""
    failed = unsent_messages(mailing).exclude(status__in=("", NOT_WRITTEN, UNREACHABLE))
    counted = failed.values("status").annotate(count=Count("pk")).order_by("-count", "status")
    shown = counted.filter(count__gte=SMALLEST_TOTAL if mailing.is_confidential else 1)
    return next((row["status"] for row in shown[:1]), "")


def _is_held(channel: str) -> bool:
    health = channels.health_of(channel)
    return bool(health.failures) or channels.lowest_priority(health) < Priority.BULK
