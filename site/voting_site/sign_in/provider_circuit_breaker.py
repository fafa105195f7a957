# SPDX-License-Identifier: GPL-3.0-or-later
"""Timeouts, a concurrency limit and a circuit breaker for calls to the OpenID provider."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from typing import TypeVar

COOLDOWN_SECONDS = 30.0
"""How long a service counts as unresponsive after a timeout."""
HEALTHY_SECONDS = 2.0
"""The time within which a healthy service answers."""
MAX_TIMEOUTS = 40
"""Consecutive timeouts, each of which leaks a thread, after which only one call per cooldown is tried."""
Result = TypeVar("Result")


class ExternalService:
    """Guards calls to a service that may hang, with a timeout, a concurrency limit and a circuit breaker.

    Args:
        at_once: The most calls in progress. A further call waits for a free slot, unless one of them is slow.
        seconds: The timeout of each call.
    """

    def __init__(self, at_once: int, seconds: float) -> None:
        self._at_once, self._seconds = at_once, seconds
        self._condition = threading.Condition()
        self._start_times: list[float] = []
        self._timeouts = 0
        self._last_timeout = -math.inf

    @property
    def is_unresponsive(self) -> bool:
        """Whether a call to the external service timed out within the last `COOLDOWN_SECONDS`."""
        return time.monotonic() < self._last_timeout + COOLDOWN_SECONDS

    def call(self, function: Callable[..., Result], *args: object) -> Result:
        """Run a function that calls the external service in its own thread; return its result or raise its exception.

        Raises:
            TimeoutError: The call timed out, or too many are slow already. It may still take effect later.
        """
        future: Future[Result] = Future()

        def run() -> None:
            try:
                try:
                    result = function(*args)
                finally:
                    with self._condition:
                        self._timeouts = 0
            except BaseException as error:  # noqa: BLE001 - re-raised in the calling thread
                future.set_exception(error)
            else:
                future.set_result(result)

        with self._slot():
            threading.Thread(target=run, daemon=True).start()  # a hung daemon does not block the exit
            try:
                return future.result(self._seconds)
            except TimeoutError:
                with self._condition:
                    self._last_timeout = time.monotonic()
                    self._timeouts += 1
                raise

    @contextmanager
    def _slot(self) -> Iterator[None]:
        """Count a call towards the limit on concurrent calls during the `with` block, first waiting for room.

        Raise TimeoutError if the service is too slow to take another call. A call that timed out no longer counts.
        """
        with self._condition:
            if self._timeouts >= MAX_TIMEOUTS and (self.is_unresponsive or self._start_times):
                raise TimeoutError
            now = time.monotonic()
            max_wait = min(self._start_times, default=now) + HEALTHY_SECONDS - now
            if not self._condition.wait_for(lambda: len(self._start_times) < self._at_once, max_wait):
                raise TimeoutError
            self._start_times.append(started := time.monotonic())
        try:
            yield
        finally:
            with self._condition:
                self._start_times.remove(started)
                self._condition.notify_all()
