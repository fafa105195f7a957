# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts messages into the outbox, and tells what became of them. Any process may do so."""

from __future__ import annotations

import time
from collections.abc import Sequence
from datetime import datetime, timedelta
from threading import Condition, Event
from typing import Any, Final

from django.db import connection, transaction
from django.utils import timezone

from voting_site.outbox import channels
from voting_site.outbox.content import Content, Route
from voting_site.outbox.models import EMAIL, PENDING, Message, Priority, State
from voting_site.outbox.rehearsal_messages import keep_message
from voting_site.votes import current_vote

POLL_SECONDS: Final = 0.25
"""How soon one process notices what another has queued or sent."""
LIFETIMES: Final = {
    Priority.BUREAU: timedelta(days=1),
    Priority.CODE: timedelta(minutes=14),  # less than the code's own, so that its page can still say so
    Priority.REQUESTED: timedelta(hours=6),
    Priority.NOTICE: timedelta(hours=6),
}
work_arrived, attempt_ended = Event(), Condition()


def enqueue(
    routes: Sequence[Route],
    priority: Priority,
    *,
    limit_key: str = "",
    is_fallback: bool = False,
    expires: datetime | None = None,
    **fields: Any,
) -> str:
    """Queue a message of the current vote, and return its reference. See `Content` and `Message` for the rest.

    A message without a route is stored like any other and then dropped, so that a request for an unknown voter takes
    as long as one for a real voter (A54).
    """
    vote = current_vote()
    if vote.rehearsal and routes:
        keep_message(vote, ", ".join(routes[0].to), routes[0].body)
    is_queued = bool(routes) and not vote.rehearsal
    content = Content(list(routes), limit_key=limit_key, is_fallback=is_fallback) if is_queued else Content()
    expires = expires or timezone.now() + LIFETIMES[priority]
    message = Message.objects.create(
        vote=vote.key,
        channel=routes[0].channel if routes else EMAIL,
        has_fallback=len(routes) > 1,
        priority=priority,
        state=State.QUEUED if is_queued else State.SENT if routes else State.FAILED,
        expires=expires if is_queued else timezone.now() + timedelta(minutes=1),
        content=content.encrypt(),
        **fields,
    )
    transaction.on_commit(wake_sender)
    return str(message.reference)


def wake_sender() -> None:
    """Spare the sender its polling interval, if it runs in this process."""
    work_arrived.set()


def state_of(reference: str) -> State:
    """Return the state of a tracked message."""
    return State(
        Message.objects.filter(reference=reference).values_list("state", flat=True).first() or "unknown"
    )


def wait_for(reference: str, seconds: float) -> State:
    """Return the state of a tracked message once it has been tried, or cannot be now, or after `seconds`."""
    end = time.monotonic() + seconds
    while True:
        message = Message.objects.filter(reference=reference).first()
        if message is None:
            return State.UNKNOWN
        is_held = message.state == State.QUEUED and (
            message.attempts or not channels.takes(message.channel, message.priority)
        )
        if message.state not in PENDING or is_held or time.monotonic() >= end:
            return state_of(reference)
        connection.close()  # the pool is small
        with attempt_ended:
            attempt_ended.wait(POLL_SECONDS)


def stop_tracking(reference: str) -> None:
    """Keep nothing of a message once it has left."""
    messages = Message.objects.filter(reference=reference)
    messages.update(is_tracked=False)
    messages.exclude(state__in=PENDING).delete()


def withdraw(reference: str) -> State:
    """Delete a tracked message, and return its outcome: FAILED if it was still queued, UNKNOWN if under way."""
    messages = Message.objects.filter(reference=reference)
    messages.filter(state=State.QUEUED).update(state=State.FAILED)
    state = state_of(reference)
    messages.delete()
    return State.UNKNOWN if state == State.SENDING else state
