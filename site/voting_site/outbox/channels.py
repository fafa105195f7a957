# SPDX-License-Identifier: GPL-3.0-or-later
"""When a channel may send: its provider's limits, pauses after failures, and stops after refused credentials."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from datetime import timedelta
from typing import Final

from django.db import transaction
from django.utils import timezone

from voting_site import sql
from voting_site.accounts.rate_limits import this_hour
from voting_site.outbox.mail import mail_fingerprint, mail_limits
from voting_site.outbox.models import EMAIL, Channel, Priority
from voting_site.providers.outcomes import Limits
from voting_site.providers.texts import text_fingerprint, text_limits

MAX_BACK_OFF_SECONDS: Final = 60
MAX_PAUSE_SECONDS: Final = 3600
STOP_SECONDS: Final = 900
"""A stopped channel tries one sign-in code or alert this often: too seldom to lock an account, yet a provider's own
passing fault does not end the vote."""
FIRST_STOP_SECONDS: Final = 10
"""The first try comes soon, in case the refusal concerned only one message."""
DOWN_SECONDS: Final = 5
"""If a channel pauses for longer, messages that have another route take it."""
DAILY_SHARES: Final = {Priority.REQUESTED: 0.9, Priority.NOTICE: 0.6, Priority.BULK: 0.6}
"""The part of a daily limit after which such messages wait, so that the rest is left for sign-in codes."""
NOTHING: Final = -1


def limits_of(name: str) -> Limits:
    """Return a channel's limits. A low rate gets few connections, since `interval` takes one message off for each."""
    limits = mail_limits() if name == EMAIL else text_limits()
    most = max(2, limits.per_minute // 10) if limits.per_minute > 2 else 1
    connections = min(limits.connections, most) if limits.per_minute else limits.connections
    return Limits(connections, limits.per_minute, limits.per_day)


def interval(limits: Limits) -> float:
    """Return the seconds between the starts of two messages.

    A provider counts a message when it arrives, so its minute may also hold one from before on each connection.
    """
    return 60.5 / max(1, limits.per_minute - limits.connections) if limits.per_minute else 0


def health_of(name: str) -> Channel:
    """Return a channel's stored health. A stop ends when the settings that were refused change."""
    stored = sql.select(Channel, "SELECT * FROM outbox_channel WHERE name = %s", name)
    channel = stored[0] if stored else Channel(name)
    if channel.stopped_for and channel.stopped_for != _fingerprint(name):
        resume(name)
        return Channel(name, usage=channel.usage)
    return channel


def lowest_priority(channel: Channel) -> int:
    """Return the last `Priority` that may be sent now, or NOTHING."""
    if channel.is_paused_at(timezone.now()):
        return NOTHING
    return min(within_daily_limit(channel), Priority.CODE if channel.stopped_for else Priority.BULK)


def within_daily_limit(channel: Channel) -> int:
    """Return the last `Priority` for which the daily limit leaves room, or NOTHING."""
    limits = limits_of(channel.name)
    used = sum(_last_day(channel).values()) + limits.connections  # those under way may not be counted yet
    allowed = (
        one for one in Priority if not limits.per_day or used <= limits.per_day * DAILY_SHARES.get(one, 1)
    )
    return max(allowed, default=NOTHING)


def takes(name: str, priority: int) -> bool:
    """Tell whether a message of this priority may be sent now."""
    return priority <= lowest_priority(health_of(name))


def is_down(channel: Channel) -> bool:
    """Tell whether even a sign-in code would have to wait for longer than a moment."""
    soon = timezone.now() + timedelta(seconds=DOWN_SECONDS)
    return channel.is_paused_at(soon) or within_daily_limit(channel) == NOTHING


def count_message(name: str) -> None:
    """Count a message towards the daily limit, if there is one."""
    if limits_of(name).per_day:
        with _changing(name) as channel:
            usage, hour = _last_day(channel), str(this_hour())
            channel.usage = usage | {hour: usage.get(hour, 0) + 1}


def pause(name: str, status: str, at_least: float) -> None:
    """Pause a channel after a failure, for twice as long as the last time."""
    with _changing(name) as channel:
        now = timezone.now()
        channel.failures += not channel.is_paused_at(now)  # connections that fail together count once
        back_off = min(2 ** min(channel.failures - 1, 10), MAX_BACK_OFF_SECONDS)
        until = now + timedelta(seconds=max(back_off, min(at_least, MAX_PAUSE_SECONDS)))
        channel.paused_until = max(until, channel.paused_until or now)
        channel.status = channel.status if channel.stopped_for else status


def stop(name: str, status: str) -> None:
    """Stop a channel whose provider refuses the site's account."""
    with _changing(name) as channel:
        seconds = STOP_SECONDS if channel.stopped_for else FIRST_STOP_SECONDS
        channel.failures += 1
        channel.status, channel.stopped_for = status, _fingerprint(name)
        channel.paused_until = timezone.now() + timedelta(seconds=seconds)


def resume(name: str) -> None:
    """End a channel's pause or stop."""
    Channel.objects.filter(name=name).update(paused_until=None, failures=0, status="", stopped_for="")


def _fingerprint(name: str) -> str:
    return mail_fingerprint() if name == EMAIL else text_fingerprint()


def _last_day(channel: Channel) -> dict[str, int]:
    return {hour: count for hour, count in channel.usage.items() if int(hour) >= this_hour() - 24}


@contextmanager
def _changing(name: str) -> Iterator[Channel]:
    with transaction.atomic():
        channel, _ = Channel.objects.select_for_update().get_or_create(name=name)
        yield channel
        channel.save()
