# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of the outbox in words, for voters, the office and `evote-site check`."""

from __future__ import annotations

import math
from collections.abc import Iterator
from datetime import timedelta

from django.conf import settings
from django.utils import timezone
from django.utils.translation import gettext as _

from evote.web._hosting.screens.time_formatting import duration
from voting_site.outbox import channels
from voting_site.outbox.bounces import reads_bounces
from voting_site.outbox.models import EMAIL, NOT_WRITTEN, TEXT, Channel, Mailing, Message, Priority, State
from voting_site.outbox.reports import BOUNCE_MAILBOX
from voting_site.providers.outcomes import NOT_UNDERSTOOD
from voting_site.votes import current_vote


def _channels() -> tuple[str, ...]:
    return (EMAIL, TEXT) if settings.SEND_TEXT else (EMAIL,)


def problems(*, invitations: bool = True) -> Iterator[str]:
    """Yield a sentence for each reason why messages do not leave, or bounces are not seen.

    `invitations` adds those of the current vote that failed or came back.
    """
    for name in _channels():
        health = channels.health_of(name)
        provider = _("The mail server") if name == EMAIL else _("The text message service")
        for words in _channel_problems(health):
            yield words % {"provider": provider, "status": health.status}
    retried = Message.objects.filter(vote=current_vote().key, state=State.QUEUED, attempts__gt=0)
    if retried.filter(status=NOT_WRITTEN).exists():
        yield _("The site could not write some messages, and keeps trying. Tell its administrator.")
    if reads_bounces() and (health := channels.health_of(BOUNCE_MAILBOX)).failures:
        yield _("The mailbox for returned emails cannot be read (%(status)s).") % {"status": health.status}
    if invitations:
        yield from _invitation_problems()
    if reads_bounces() and (count := _unmatched_bounces()):
        yield _(
            "Returned emails that the site could not match to a voter: at least %(count)s. Ask its administrator to "
            "read them in the sender’s inbox, and then to move them out of it."
        ) % {"count": count}
    if minutes := code_wait_minutes():
        words = _("At the provider’s rate limit, a sign-in code now waits for %(time)s.")
        yield words % {"time": duration(minutes)}


def _invitation_problems() -> Iterator[str]:
    invitations = Message.objects.filter(vote=current_vote().key, account__identifier__isnull=False)
    refused = invitations.filter(state=State.FAILED).exclude(status="")
    if count := refused.count():
        statuses = refused.order_by("status").values_list("status", flat=True).distinct()[:5]
        yield _(
            "Invitations that failed although the address may be right: %(count)s (%(status)s). Tell the site’s "
            "administrator."
        ) % {"count": count, "status": ", ".join(statuses)}
    if count := invitations.filter(state=State.UNKNOWN, status=NOT_UNDERSTOOD).count():
        yield _(
            "Returned emails that the site could not understand: %(count)s. Their voters are listed under "
            "“Unknown whether sent”."
        ) % {"count": count}


def _unmatched_bounces() -> int:
    """Count in tens after a reminder: one more could tell that the voter with a known bad address abstains."""
    now, count = timezone.now(), channels.health_of(BOUNCE_MAILBOX).unmatched
    recent = Mailing.objects.filter(start__range=(now - timedelta(days=40), now))
    return count // 10 * 10 if count and any(mailing.is_confidential for mailing in recent) else count


def _channel_problems(health: Channel) -> Iterator[str]:
    if health.stopped_for:
        yield _(
            "%(provider)s refuses the site’s account (%(status)s), so sending has stopped. It resumes when the "
            "site’s settings are corrected."
        )
    elif health.failures and Message.objects.filter(state=State.QUEUED, channel=health.name).exists():
        yield _("%(provider)s is not taking messages (%(status)s). The site keeps trying.")
    elif channels.is_down(health) and health.failures:
        yield _("%(provider)s failed a moment ago (%(status)s).")
    if (allowed := channels.within_daily_limit(health)) == channels.NOTHING:
        yield _("%(provider)s has reached its daily limit. Even sign-in codes must wait.")
    elif allowed < Priority.BULK:
        yield _("%(provider)s is near its daily limit. The rest is kept for sign-in codes; mailings wait.")


def resume_all() -> None:
    """Try every provider again at once."""
    for name in (EMAIL, TEXT, BOUNCE_MAILBOX):
        if status := channels.health_of(name).status:
            held = Message.objects.filter(state=State.QUEUED, channel=name, status=status)
            held.filter(due__gt=timezone.now()).update(due=timezone.now())
        channels.resume(name)


def code_wait_minutes() -> int:
    """Return how long a sign-in code may wait. It is the same for everybody, and so reveals no account (A54)."""
    seconds = (
        each * Message.objects.filter(state=State.QUEUED, priority=Priority.CODE, channel=name).count()
        for name in _channels()
        if (each := channels.interval(channels.limits_of(name)))
    )
    return round(max(seconds, default=0) / 60)


def minutes_for(count: int, name: str = EMAIL) -> int:
    """Return how long the provider's limits make a mailing of `count` messages last; 0 if it has none."""
    limits = channels.limits_of(name)
    daily = max(1, int(limits.per_day * channels.DAILY_SHARES[Priority.BULK]))
    days, rest = divmod(count, daily) if limits.per_day else (0, count)
    each = channels.interval(limits) / 60
    return math.ceil(max(count * each, days * 25 * 60 + rest * each))
