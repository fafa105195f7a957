# SPDX-License-Identifier: GPL-3.0-or-later
"""Waiting for another process, where it offers no event to wait for."""

from __future__ import annotations

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")
DEADLINE = 600.0
"""Seconds after which something is taken to hang. No test may rely on reaching it, or on staying far below it."""


def wait_until(condition: Callable[[], T], what: str | Callable[[], str] = "") -> T:
    """Poll a condition until it returns something true, and return that; `what` describes it if it never does."""
    end, pause = time.monotonic() + DEADLINE, 0.005
    while not (found := condition()):
        if time.monotonic() > end:
            raise AssertionError(f"Waited in vain: {what() if callable(what) else what or condition}")
        time.sleep(pause := min(2 * pause, 0.1))  # noqa: TID251 - the one place that polls
    return found
