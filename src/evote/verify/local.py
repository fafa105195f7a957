# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification with local worker processes and this user's certificates."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager

from evote.verify.state import Means
from evote.verify.work.certificate import Certificates
from evote.verify.work.engine import Engine
from evote.verify.work.processes import Processes

_WORTH_WORKERS = 1000  # entries; fewer take less time than starting a worker


def free_cores() -> int:
    """Return how many cores this process may use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1


@contextmanager
def local_engine(workers: int | None) -> Iterator[Engine]:
    """Start worker processes; none for a single worker."""
    count = workers or free_cores()
    if count == 1:
        yield Engine()
        return
    try:
        pool = Processes(count)
    except (OSError, ImportError):  # no semaphores on this machine: use one process
        yield Engine()
        return
    try:
        yield Engine(pool, count, least=_WORTH_WORKERS)
    finally:
        pool.shutdown(cancel_futures=True)


@contextmanager
def trusting_means(workers: int | None = 1) -> Iterator[Means]:
    """Verify with local workers, and skip what this user has verified before."""
    with local_engine(workers) as engine:
        yield Means(engine, Certificates.of_user(), trusting=True)
