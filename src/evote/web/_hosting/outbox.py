# SPDX-License-Identifier: GPL-3.0-or-later
"""Offering each message to the host once: again after a failure, and not at all if another explains it.

A message for voters goes to one at a time, so that one person's failure repeats nobody else's mail.
"""

from __future__ import annotations

import hashlib
import math
from collections import deque
from collections.abc import Callable
from dataclasses import replace
from itertools import chain
from typing import Final

from evote._internal.clock import Clock
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import Progress, StoredDeliveries
from evote.web._hosting.jobs.job import BusyError
from evote.web._hosting.notifications import Message, is_explained

Offer = Callable[[Message, str], bool | None]
"""Delivers a message under an id, or raises. It returns False if the message must wait, and None to skip a voter."""
_SAVED_EVERY: Final = 100
_SLOWLY_SAVED_EVERY: Final = 10
"""The same, if that many take a second. A save after each call would show which voters a reminder skips."""
_MOST_FAILURES_IN_A_ROW: Final = 10
_LONGEST_DELAY: Final = 3600


class _Delivery:
    """One message on its way to its recipients, who are numbered."""

    def __init__(self, deliveries: StoredDeliveries, message: Message, clock: Clock) -> None:
        self._deliveries, self._message, self._clock = deliveries, message, clock
        self._id = deliveries.id_of(message)
        self.size = len(message.recipients) if message.audience == "voters" else 1
        self._load()
        self.error: Exception | None = None

    def _load(self) -> None:
        self.saved = self._deliveries.progress(self._message)
        self._position, self._failed = self.saved.position, deque(self.saved.failed)

    def run(self, offer: Offer, renew: Callable[[], bool]) -> None:
        """Offer it to those who were not tried yet, or else to those for whom it has failed."""
        is_retry = self._position >= self.size
        in_a_row, saved_at = 0, self._clock()
        for count in range(1, 1 + (len(self._failed) if is_retry else self.size - self._position)):
            number = self._failed.popleft() if is_retry else self._position
            self._position += not is_retry
            self._failed.append(number)  # already, since the call may never return
            try:
                is_delivered = offer(*self._part(number))
            except Exception as error:  # noqa: BLE001 - it delays nobody else
                self.error = self.error or error
                in_a_row += 1
            else:
                self._failed.pop()
                if is_delivered is False:
                    self._wait_before(number, is_retry=is_retry)
                    return
                if is_delivered:  # a skipped voter says nothing of the mail server
                    in_a_row = 0
            if not renew():
                self._note_late_return(number, has_failed=in_a_row > 0)
                raise BusyError
            if in_a_row == _MOST_FAILURES_IN_A_ROW:  # the mail server is probably down
                break
            if count % (_SLOWLY_SAVED_EVERY if self._clock() >= saved_at + 1 else _SAVED_EVERY) == 0:
                self._save(self.saved.rounds, retry_at=0)
                saved_at = self._clock()
        self.pause()

    def _wait_before(self, number: int, *, is_retry: bool) -> None:
        """Save the progress up to a recipient, so that nobody before them gets it again."""
        if is_retry:
            self._failed.appendleft(number)
        else:
            self._position = number
        if (self._position, tuple(self._failed)) != (self.saved.position, self.saved.failed):
            self._save(self.saved.rounds, retry_at=0)

    def _part(self, number: int) -> tuple[Message, str]:
        if self.size == 1:
            return self._message, self._id
        voter = self._message.recipients[number]
        own_id = hashlib.sha256(f"{self._id} {voter}".encode()).hexdigest()[:32]
        return replace(self._message, recipients=(voter,)), own_id

    def pause(self) -> None:
        """Save the progress. The delay doubles once nobody is left but those for whom it has failed."""
        rounds = self.saved.rounds
        delay = min(job_runner.RETRY_SECONDS << min(rounds, 20), _LONGEST_DELAY)
        # Each run may reach only a few of them.
        runs = math.ceil(len(self._failed) / _MOST_FAILURES_IN_A_ROW) or 1
        delay = max(delay // runs, job_runner.RETRY_SECONDS)
        self._save(rounds + (self._position >= self.size), retry_at=self._clock() + delay)

    def _note_late_return(self, number: int, *, has_failed: bool) -> None:
        """Another run has taken over, and counts this call as failed."""
        self._deliveries.load()
        self._load()
        if not has_failed and number in self._failed:
            self._failed.remove(number)
            self._save(self.saved.rounds, self.saved.retry_at)

    def _save(self, rounds: int, retry_at: float) -> None:
        if self._position >= self.size and not self._failed:
            self._deliveries.note(self._message, self._clock())
        else:
            progress = Progress(self._position, tuple(self._failed), rounds, retry_at)
            self._deliveries.note_progress(self._message, progress)


class Outbox:
    """What one process knows of the messages that are not delivered yet."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._explained: dict[str, float] = {}  # by id: until when a failure is no news
        self._under_way: dict[StoredDeliveries, _Delivery] = {}

    def deliver(
        self,
        deliveries: StoredDeliveries,
        messages: list[Message],
        offer: Offer,
        *,
        in_background: bool,
        renew: Callable[[], bool] = lambda: True,
    ) -> None:
        """Offer every new message, and only then raise the first exception, or `BusyError` if one must wait.

        `renew` is that of the job's run, and is called after each offer.
        """
        errors: list[Exception] = []
        news, waits = self._news(deliveries, messages)
        # What has failed comes after the rest, since it may hang again. Some of the rest may have waited for it.
        fresh = [one for one in news if not deliveries.progress(one).rounds]
        failed = [one for one in news if deliveries.progress(one).rounds]
        waiting = (
            one
            for one in fresh
            if failed and not (deliveries.is_told(one) or deliveries.progress(one).failed)
        )
        for message in chain(fresh, failed, waiting):
            delivery = _Delivery(deliveries, message, self._clock)
            saved = delivery.saved
            is_delayed = saved.failed and 0 < saved.retry_at - self._clock() <= _LONGEST_DELAY
            if is_delayed and (in_background or delivery.size > 1):
                waits.append(saved.retry_at)
                continue
            self._under_way[deliveries] = delivery
            try:
                delivery.run(offer, renew)
            finally:
                del self._under_way[deliveries]
            if delivery.error:
                errors.append(delivery.error)
            elif delivery.size > 1 and not deliveries.is_told(message):  # earlier failures are left
                waits.append(deliveries.progress(message).retry_at)
        deliveries.save()
        if errors:
            raise errors[0]
        if waits:
            raise BusyError(min(waits))

    def give_up(self, deliveries: StoredDeliveries) -> None:
        """Count an offer that hangs as failed, so that the next run goes on after it."""
        if delivery := self._under_way.get(deliveries):
            delivery.pause()

    def _news(
        self, deliveries: StoredDeliveries, messages: list[Message]
    ) -> tuple[list[Message], list[float]]:
        """Return the messages to offer, and the times at which others may become news."""
        # Causes come before the failures that they explain, and what was told before what is new.
        messages = sorted(
            {message.key: message for message in messages}.values(),
            key=lambda one: (bool(one.cause), not deliveries.is_told(one)),
        )
        news, waits = [], []
        for index, message in enumerate(messages):
            if deliveries.is_told(message):
                continue
            message_id = deliveries.id_of(message)
            if message.cause and any(is_explained(message, one) for one in messages[:index]):
                self._explained[message_id] = math.inf
            elif self._is_recovering(message_id):
                waits.append(self._explained[message_id])
            else:
                news.append(message)
        return news, waits

    def _is_recovering(self, message_id: str) -> bool:
        """Tell whether the cause of a failure has only just ended, so that its job may not have run again yet."""
        if self._explained.get(message_id) == math.inf:
            self._explained[message_id] = self._clock() + 2 * job_runner.RETRY_SECONDS
        return self._clock() < self._explained.get(message_id, -math.inf)
