# SPDX-License-Identifier: GPL-3.0-or-later
"""Locks on files, which the operating system releases when a process dies.

Spec: STO-2
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from evote.storage.interface import AcquireLock
from evote.storage.ownership import open_owned


@contextmanager
def lock_path(path: Path) -> Iterator[AcquireLock]:
    """Implement `Storage.lock` with `flock`."""
    import fcntl  # POSIX only, and not needed to read a record

    def acquire(*, shared: bool = False, wait: bool = True) -> bool:
        try:
            fcntl.flock(
                descriptor, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | (0 if wait else fcntl.LOCK_NB)
            )
        except BlockingIOError:
            return False
        return True

    descriptor = open_owned(path)
    try:
        yield acquire
    finally:
        fcntl.flock(descriptor, fcntl.LOCK_UN)  # also for a child that was forked meanwhile
        os.close(descriptor)
