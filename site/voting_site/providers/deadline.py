# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a call that may hang in a thread of its own, and stops waiting for it at a deadline."""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Future, wait
from threading import BoundedSemaphore, Thread
from typing import TypeVar

from voting_site.providers.outcomes import DeliveryError, OutcomeUnknown, Unavailable, Unexplained

_Result = TypeVar("_Result")


class Deadline:
    """A time limit for calls of one kind. A thread cannot be stopped, so their number is limited too."""

    def __init__(self, seconds: float, threads: int = 128) -> None:
        self.seconds = seconds
        self._threads = BoundedSemaphore(threads)

    def call(self, function: Callable[[], _Result]) -> _Result:
        """Return what `function` returns, or raise its DeliveryError.

        Raises:
            OutcomeUnknown: It is still running.
            Unavailable: It raised another error, or too many earlier calls hang.
        """
        if not self._threads.acquire(blocking=False):
            raise Unavailable("no answer to earlier messages")
        outcome: Future[_Result] = Future()
        Thread(target=self._run, args=(function, outcome), daemon=True).start()
        if wait([outcome], self.seconds).not_done:
            raise OutcomeUnknown("no answer")
        return outcome.result()

    def _run(self, function: Callable[[], _Result], outcome: Future[_Result]) -> None:
        try:
            outcome.set_result(function())
        except DeliveryError as error:
            outcome.set_exception(error)
        except (Exception, SystemExit) as error:  # noqa: BLE001 - its text may hold an address or a key
            outcome.set_exception(Unexplained(type(error).__name__))
        finally:
            self._threads.release()
