# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a time as the modification time of a lock file. That needs no room on the disk, and stays on this machine."""

from __future__ import annotations

import os
from pathlib import Path

from evote.storage.files import storing


def lock_time(path: Path) -> float:
    """Return the time that an existing lock file was last given, or else that of its creation."""
    with storing(path):
        return path.stat().st_mtime


def set_lock_time(path: Path, now: float) -> None:
    """Give an existing lock file a time."""
    with storing(path):
        os.utime(path, (now, now))
