# SPDX-License-Identifier: GPL-3.0-or-later
"""The source of the current time, which callers may replace."""

from __future__ import annotations

import time
from collections.abc import Callable

Clock = Callable[[], float]
"""Returns the time in POSIX seconds."""


def system_clock() -> float:
    """Return this machine's time in POSIX seconds."""
    return time.time()
