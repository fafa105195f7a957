# SPDX-License-Identifier: GPL-3.0-or-later
"""Passes that requests start, in one thread at a time, so that a long step outlasts the request."""

from __future__ import annotations

import threading
import time
from collections.abc import Callable
from typing import Final

from evote._internal.host_process import notice_fork, reset_after_fork

_PAUSE_SECONDS: Final = 1.0
_MAX_PAUSE_SECONDS: Final = 30.0
_WAIT_SECONDS: Final = 2.0


class BackgroundPasses:
    """The passes of one kind over one vote."""

    def __init__(self) -> None:
        self._reset()
        reset_after_fork(self, BackgroundPasses._reset)

    def _reset(self) -> None:
        self._lock = threading.Lock()
        self._is_running = False
        self._is_due_again = False
        self._not_before = float("-inf")

    def start(self, step: Callable[[], object], *, again: bool = False) -> None:
        """Start a pass, which must not raise, unless one is running or has just ended; and wait briefly for it.

        With `again` there is always another pass.
        """
        notice_fork()
        with self._lock:
            if self._is_running:
                self._is_due_again |= again
                return
            if not again and time.monotonic() < self._not_before:
                return
            thread = threading.Thread(target=self._run, args=(step,), name="evote-board", daemon=True)
            thread.start()
            self._is_running = True
        thread.join(_WAIT_SECONDS)

    def _run(self, step: Callable[[], object]) -> None:
        while True:
            started = time.monotonic()
            step()
            ended = time.monotonic()
            with self._lock:
                if not self._is_due_again:
                    self._is_running = False
                    # A pass that finds a tie, or fails late, is long each time, and must not take a whole core.
                    self._not_before = ended + min(max(_PAUSE_SECONDS, ended - started), _MAX_PAUSE_SECONDS)
                    return
                self._is_due_again = False
