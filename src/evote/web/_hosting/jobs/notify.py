# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that has the host deliver each message once.

It is needed most when the rest fails, so it works without the vote's status, its databases and a writable disk.

Spec: RMT-15
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import TypeVar

from evote.errors import EvoteError
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.server_term import NotActive
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import Deliveries
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.notifications import (
    UNDELIVERED,
    Message,
    alert_messages,
    problem_messages,
    result_messages,
    trustee_messages,
)
from evote.web._hosting.outbox import Outbox

_Item = TypeVar("_Item")


class NotifyJob(Job):
    """Tells the organiser, the trustees and the voters what they must know."""

    name = "notify"
    writes = False  # its callback may delete the vote
    delivers = retries_at_once = True  # each message has its own delay
    failure = UNDELIVERED

    def __init__(self, host: Host) -> None:
        super().__init__(host)
        self._deliveries: dict[Path, Deliveries] = {}
        self._outbox = Outbox(host.clock)

    def first_look(self, folder: Path) -> None:
        """Note what has already happened to a vote from an earlier release, so that nothing old is announced."""
        with suppress(EvoteError, OSError):  # `run` tries again
            self._begin(folder, Deliveries(folder))

    def forget(self, folder: Path) -> None:
        """Drop the deliveries that are in memory."""
        self._deliveries.pop(folder, None)

    def _begin(self, folder: Path, deliveries: Deliveries) -> None:
        if not (deliveries.load() or is_voter_data_purged(folder)):
            events = list(self._events(folder))
            told = self.host.told_earlier(folder, events)
            if not deliveries.load():  # another process may have begun, and taken steps since
                deliveries.begin(told, {event.key for event in events})

    def _events(self, folder: Path) -> Iterator[Message]:
        """Yield everything that has happened to a vote and is told once."""
        if not is_voter_data_purged(folder):  # which also erases the deliveries
            yield from result_messages(folder)

    def _states(self, folder: Path) -> Iterator[Message]:
        if self.host.is_managed(folder):
            status, now = self.host.exchange(folder).status(), self.host.clock()
            yield from alert_messages(folder, status, now)
            yield from trustee_messages(folder, status, now)

    def run(self, run: JobRun) -> float:
        """Deliver what is new, and forget the states that have ended."""
        folder, until = run.vote, math.inf
        deliveries = self._deliveries.setdefault(folder, Deliveries(folder))
        messages = list(problem_messages(run.problems.by_job(folder)))

        def events() -> Iterator[Message]:
            self._begin(folder, deliveries)
            return self._events(folder)

        is_complete = True
        if run.is_vote:
            with suppress(EvoteError, OSError):  # `_states` meets it too
                until = self.next_step_time(run) if self.host.is_managed(folder) else math.inf
            is_complete = collect(messages, lambda: self._states(folder)) & collect(messages, events)
        now = self.host.clock()
        if is_complete:
            until = min(until, deliveries.forget_ended({message.key for message in messages}, now))
        else:
            until = min(until, now + job_runner.RETRY_SECONDS)
        self._deliver(run, deliveries, messages)
        return until

    def _offer(self, folder: Path, message: Message, message_id: str) -> bool:
        return self.host.deliver(folder, message, message_id)

    def _deliver(self, run: JobRun, deliveries: Deliveries, messages: list[Message]) -> None:
        """Offer every new message, and only then raise the first exception."""
        offer = partial(self._offer, run.vote)
        self._outbox.deliver(deliveries, messages, offer, in_background=run.in_background, renew=run.renew)


def collect(found: list[_Item], source: Callable[[], Iterable[_Item]]) -> bool:
    """Add as much as a source yields from a vote's files, and tell whether that was all."""
    try:
        found.extend(source())
    except NotActive:
        raise
    except Exception:  # noqa: BLE001 - the other jobs fail on it too, and that is what is told
        return False
    return True
