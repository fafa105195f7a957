# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the next message of a channel, and hands it to a free connection at the provider's pace."""

from __future__ import annotations

import time
from collections.abc import Callable
from concurrent.futures import Future
from dataclasses import dataclass
from functools import partial
from typing import Final

from django.db import connection as database
from django.db.models import QuerySet
from django.utils import timezone

from voting_site import sql
from voting_site.outbox import channels, outcomes
from voting_site.outbox.models import PENDING, Channel, Message, Priority, State
from voting_site.sending.delivery import Connection

IDLE_SECONDS: Final = 10
STALL_SECONDS: Final = 10
_BATCH: Final = 50
Submit = Callable[[Callable[[], bool | None]], "Future[bool | None]"]


@dataclass(frozen=True)
class _Job:
    """What a connection is busy with: a message, or else closing."""

    connection: Connection
    future: Future[bool | None]
    message: Message | None = None
    started: float = 0


def _if_queued(key: int) -> Message | None:
    found = sql.select(
        Message, "SELECT * FROM outbox_message WHERE id = %s AND state = %s", key, State.QUEUED
    )
    return found[0] if found else None


class Dispatcher:
    """Drains one channel. The site has one for each, used by one thread; `submit` runs a function in another."""

    def __init__(self, channel: str, submit: Submit, clock: Callable[[], float] = time.monotonic) -> None:
        self._channel, self._submit, self._clock = channel, submit, clock
        self._jobs: list[_Job] = []
        self._idle: list[tuple[Connection, float]] = []
        self._last_start = clock()  # an earlier process may have just sent one
        self._next_tidying = clock()
        self.has_backlog = False  # whether a message was left waiting

    @property
    def is_busy(self) -> bool:
        """Whether a connection is at work."""
        return any(not job.future.done() for job in self._jobs)

    def step(self) -> float | None:
        """Start at most one message. Return in how many seconds another may start, or None if that is not known."""
        self._collect()
        if self._clock() >= self._next_tidying:
            self.tidy()
        limits = channels.limits_of(self._channel)
        if len(self._jobs) >= limits.connections:
            self.has_backlog = True
            return None
        if (wait := self._last_start + channels.interval(limits) - self._clock()) > 0:
            return wait
        due = self._next_two()
        self.has_backlog = bool(due)
        message = _if_queued(due[0]) if due else None
        if message is None:
            return None
        health = channels.health_of(self._channel)
        if channels.is_down(health):
            self._divert(health)
        if not self._may_start(message, health, limits.connections):
            return None
        self.has_backlog = len(due) > 1
        connection = self._idle.pop()[0] if self._idle else Connection(self._channel)
        self._last_start = self._clock()
        future = self._submit(partial(connection.deliver, message, is_probe=bool(health.failures)))
        self._jobs.append(_Job(connection, future, message, self._last_start))
        return 0

    def _next_two(self) -> list[int]:
        """Return the keys of the two most urgent messages that are due. This runs too often for the ORM."""
        busy = [job.message.pk for job in self._jobs if job.message]
        now = database.ops.adapt_datetimefield_value(timezone.now())
        with database.cursor() as cursor:
            cursor.execute(
                "SELECT id FROM outbox_message WHERE state = %s AND channel = %s AND due <= %s "
                "ORDER BY priority, due, id LIMIT %s",
                [State.QUEUED.value, self._channel, now, len(busy) + 2],
            )
            return [pk for (pk,) in cursor.fetchall() if pk not in busy][:2]

    def _may_start(self, message: Message, health: Channel, connections: int) -> bool:
        if message.priority > channels.lowest_priority(health) or (health.stopped_for and self._jobs):
            return False
        codes = [job for job in self._jobs if job.message and job.message.priority <= Priority.CODE]
        if message.priority == Priority.BULK and any(
            self._clock() < job.started + STALL_SECONDS for job in codes
        ):
            return False  # it could overtake a code that has to open its connection first
        # One connection is kept for sign-in codes, so that other messages that stall do not delay them.
        others = sum(job.message is not None and job.message.priority > Priority.CODE for job in self._jobs)
        return message.priority <= Priority.CODE or others < max(1, connections - 1)

    def _collect(self) -> None:
        """Take back the connections whose jobs have ended."""
        for job in [job for job in self._jobs if job.future.done()]:
            self._jobs.remove(job)
            if job.message:
                self._idle.append((job.connection, self._clock()))
            if not job.future.result() and job.message and job.started == self._last_start:
                self._last_start -= 3600  # nothing left, so the next message need not wait

    def _divert(self, health: Channel) -> None:
        """Send by their other route the messages that have one, and tell voters why their code does not come."""
        queued = self._others().filter(state=State.QUEUED, priority__lt=Priority.BULK)
        for message in queued.filter(has_fallback=True).order_by("priority", "pk")[:_BATCH]:
            if not outcomes.fall_back(message):
                break
        for message in queued.filter(priority=Priority.CODE, attempts=0)[:_BATCH]:
            outcomes.record_delay(message, health.status)

    def tidy(self) -> None:
        """Settle what a dead process left under way, give up on expired messages, and close idle connections."""
        self._collect()
        self._next_tidying = self._clock() + 5
        for message in self._others().filter(state=State.SENDING):
            outcomes.record_unknown(message, "the site was interrupted")
        expired = self._others().filter(expires__lt=timezone.now())
        for message in expired.filter(state=State.QUEUED):
            outcomes.finish(message, State.FAILED, message.status)
        if (finished := expired.filter(account=None).exclude(state__in=PENDING)).exists():
            finished.delete()
        self.close_idle(IDLE_SECONDS)

    def close_idle(self, seconds: float) -> None:
        """Close the connections that have been idle for this long."""
        self._collect()
        while self._idle and self._idle[0][1] + seconds <= self._clock():
            connection, _ = self._idle.pop(0)
            self._jobs.append(_Job(connection, self._submit(connection.close)))

    def _others(self) -> QuerySet[Message]:
        """Return the channel's messages but those that a connection has."""
        busy = [job.message.pk for job in self._jobs if job.message]
        return Message.objects.filter(channel=self._channel).exclude(pk__in=busy)
