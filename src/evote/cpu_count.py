# SPDX-License-Identifier: GPL-3.0-or-later
"""The number of processor cores: the only question that the core asks the operating system, apart from randomness."""

from __future__ import annotations

import os


def free_cores() -> int:
    """Return how many cores this process may use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
