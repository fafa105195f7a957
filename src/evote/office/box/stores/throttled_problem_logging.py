# SPDX-License-Identifier: GPL-3.0-or-later
"""Logging problems for the operator, at most once a minute each, however many voters are affected.

A line names files, databases and settings. It never holds a voter or anything of a ballot.

Spec: BOX-20
"""

from __future__ import annotations

import logging
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final

log = logging.getLogger("evote.box")
_SECONDS: Final = 60.0
_POLL_SECONDS: Final = 0.25
_LOCK: Final = threading.Lock()
_MAX_CLOCK_STEP: Final = 30.0  # seconds: more than a normal clock synchronisation step
_logged_at: dict[str, float] = {}


def log_for_operator(problem: object) -> None:
    """Log a problem as an error, unless the same text was logged in the last minute."""
    sentence, now = str(problem), time.monotonic()
    with _LOCK:
        if now - _logged_at.get(sentence, float("-inf")) < _SECONDS:
            return
        for old in [line for line, moment in _logged_at.items() if now - moment >= _SECONDS]:
            del _logged_at[old]
        _logged_at[sentence] = now
    log.error("%s", sentence)


class _Deadlines:
    """The deadlines of operations that are logged if slow, all watched by one thread.

    A thread per commit would slow every cast.
    """

    def __init__(self) -> None:
        self.waiting: dict[object, tuple[float, object]] = {}
        self._thread: threading.Thread | None = None

    def add(self, block: object, seconds: float, problem: object) -> None:
        with _LOCK, suppress(RuntimeError):  # out of threads: run the block unwatched
            self.waiting[block] = time.monotonic() + seconds, problem
            if self._thread is None or not self._thread.is_alive():
                self._thread = threading.Thread(target=self._watch, daemon=True)
                self._thread.start()

    def _watch(self) -> None:
        while not threading.Event().wait(_POLL_SECONDS):
            for block, (end, problem) in self.waiting.copy().items():
                if end < time.monotonic() and self.waiting.pop(block, None) is not None:
                    log_for_operator(problem)
            with _LOCK:
                if not self.waiting:
                    self._thread = None
                    return


_deadlines: Final = _Deadlines()


@contextmanager
def log_if_slow(seconds: float, problem: object) -> Iterator[None]:
    """Log `problem` for the operator if the block takes longer than `seconds`."""
    _deadlines.add(block := object(), seconds, problem)
    try:
        yield
    finally:
        _deadlines.waiting.pop(block, None)


class ClockJumpDetector:
    """Detects that the clock was changed or the machine was suspended."""

    def __init__(self) -> None:
        self._offset = time.time() - time.monotonic()

    def check(self) -> None:
        """Log any clock jump since the last call."""
        offset = time.time() - time.monotonic()
        if abs(leap := offset - self._offset) > _MAX_CLOCK_STEP:
            log_for_operator(
                f"The machine's clock has leapt by {leap:+.0f} s. Hours of voting go by it: is it right?"
            )
        self._offset = offset
