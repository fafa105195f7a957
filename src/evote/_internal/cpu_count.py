# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the processor cores that are available to this process."""

from __future__ import annotations

import os


def free_cores() -> int:
    """Return how many cores this process may use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
