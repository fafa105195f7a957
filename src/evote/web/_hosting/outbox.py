# SPDX-License-Identifier: GPL-3.0-or-later
"""Offering each message to the host once: again after a failure, and not at all if another explains it."""

from __future__ import annotations

import math
from collections.abc import Callable

from evote._internal.clock import Clock
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.notifications import Message, is_explained


class Outbox:
    """What one process knows of the messages that are not delivered yet."""

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._failed_at: dict[str, float] = {}
        self._explained: dict[str, float] = {}  # by id: until when a failure is no news

    def deliver(
        self,
        deliveries: StoredDeliveries,
        messages: list[Message],
        offer: Callable[[Message, str], bool],
        *,
        in_background: bool,
    ) -> bool:
        """Offer every new message with its id, and only then raise the first exception. False if one must wait."""
        errors: list[Exception] = []
        is_waiting = False
        # Causes come before the failures that they explain, and what was told before what is new.
        messages = sorted(
            {message.key: message for message in messages}.values(),
            key=lambda one: (bool(one.cause), not deliveries.is_told(one)),
        )
        for index, message in enumerate(messages):
            if deliveries.is_told(message):
                continue
            now, message_id = self._clock(), deliveries.id_of(message)
            if message.cause and any(is_explained(message, one) for one in messages[:index]):
                self._explained[message_id] = math.inf
            elif self._is_recovering(message_id, now) or (
                in_background
                and 0 <= now - self._failed_at.get(message_id, -math.inf) < job_runner.RETRY_SECONDS
            ):
                is_waiting = True
            else:
                try:
                    if offer(message, message_id):
                        deliveries.note(message, now)
                    self._failed_at.pop(message_id, None)
                except Exception as error:  # noqa: BLE001 - a failing message delays no other
                    self._failed_at[message_id] = self._clock()
                    errors.append(error)
        deliveries.save()
        if errors:
            raise errors[0]
        return not is_waiting

    def _is_recovering(self, message_id: str, now: float) -> bool:
        """Tell whether the cause of a failure has only just ended, so that its job may not have run again yet."""
        if self._explained.get(message_id) == math.inf:
            self._explained[message_id] = now + 2 * job_runner.RETRY_SECONDS
        return now < self._explained.get(message_id, -math.inf)
