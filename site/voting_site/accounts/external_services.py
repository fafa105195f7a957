# SPDX-License-Identifier: GPL-3.0-or-later
"""Services that others run, and that may hang: messages, mail, identities."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from typing import TypeVar

REST = 30.0
BRIEFLY = 2.0  # seconds within which a healthy service answers
MOST_UNANSWERED = 40  # in a row, each of which keeps a thread; then one call is tried after each rest
Answer = TypeVar("Answer")


class Outside:
    """A service that is asked by few threads at once, and waited for shortly. That it was silent is remembered.

    Args:
        at_once: How many calls are waited for. Another one waits for its turn, unless one of them is slow.
        seconds: How long an answer may take.
    """

    def __init__(self, at_once: int, seconds: float) -> None:
        self._at_once, self._seconds = at_once, seconds
        self._turns = threading.Condition()
        self._begun: list[float] = []
        self._unanswered = 0
        self._given_up = -math.inf

    @property
    def silent(self) -> bool:
        """Whether an answer took too long some seconds ago."""
        return time.monotonic() < self._given_up + REST

    def ask(self, call: Callable[..., Answer], *given: object) -> Answer:
        """Return what a call returns, or raise what it raises.

        Raises:
            TimeoutError: It takes too long, or too many do already. What was asked for may still happen.
        """
        answer: Future[Answer] = Future()

        def run() -> None:
            try:
                try:
                    found = call(*given)
                finally:
                    with self._turns:
                        self._unanswered = 0
            except BaseException as error:  # noqa: BLE001 - it is raised where it was asked
                answer.set_exception(error)
            else:
                answer.set_result(found)

        with self._turn():
            threading.Thread(target=run, daemon=True).start()  # one that hangs keeps no process from ending
            try:
                return answer.result(self._seconds)
            except TimeoutError:
                with self._turns:
                    self._given_up = time.monotonic()
                    self._unanswered += 1
                raise

    @contextmanager
    def _turn(self) -> Iterator[None]:
        """Hold a place as long as an answer is waited for: a call that was given up holds none."""
        with self._turns:
            if self._unanswered >= MOST_UNANSWERED and (self.silent or self._begun):
                raise TimeoutError
            now = time.monotonic()
            patience = min(self._begun, default=now) + BRIEFLY - now
            if not self._turns.wait_for(lambda: len(self._begun) < self._at_once, patience):
                raise TimeoutError
            self._begun.append(begun := time.monotonic())
        try:
            yield
        finally:
            with self._turns:
                self._begun.remove(begun)
                self._turns.notify_all()
