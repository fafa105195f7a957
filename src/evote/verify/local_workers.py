# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification with local worker processes and this user's certificates."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from evote.cpu_count import free_cores
from evote.crypto.thread_pool import thread_limit
from evote.storage.location import Location
from evote.verify.options import VerifyOptions
from evote.verify.parallel.cache import VerificationCache
from evote.verify.parallel.engine import Engine
from evote.verify.parallel.process_pool import RespawningPool

_WORTH_WORKERS = 1000  # entries; fewer take less time than starting a worker


def workers_for(folder: Location, workers: int | None) -> int | None:
    """Return how many workers can verify an election: other processes reach only a folder on a disk."""
    return workers if isinstance(folder, Path) else 1


@contextmanager
def local_engine(workers: int | None) -> Iterator[Engine]:
    """Start worker processes, none for a single worker, and use no more threads than workers in the block."""
    with thread_limit(workers), _processes(workers or free_cores()) as engine:
        yield engine


@contextmanager
def _processes(count: int) -> Iterator[Engine]:
    if count == 1:
        yield Engine()
        return
    try:
        pool = RespawningPool(count)
    except (OSError, ImportError):  # no semaphores on this machine: use one process
        yield Engine()
        return
    try:
        yield Engine(pool, count, least=_WORTH_WORKERS)
    finally:
        pool.shutdown(cancel_futures=True)


@contextmanager
def options_with_cache(workers: int | None = 1) -> Iterator[VerifyOptions]:
    """Verify with local workers, and skip what this user has verified before."""
    with local_engine(workers) as engine:
        yield VerifyOptions(engine, VerificationCache.of_user(), trusting=True)
