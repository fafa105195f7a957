# SPDX-License-Identifier: GPL-3.0-or-later
"""Setting up a verification with local worker processes and this user's cache."""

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

_MIN_ENTRIES_FOR_WORKERS = 1000  # entries; fewer take less time than starting a worker


def workers_for(folder: Location, workers: int | None) -> int | None:
    """Return how many workers can verify an election: other processes reach only a folder on a disk."""
    return workers if isinstance(folder, Path) else 1


@contextmanager
def local_engine(workers: int | None) -> Iterator[Engine]:
    """Yield an engine with this many worker processes (None: one per free core), and limit threads likewise.

    One worker means this process: none is started.
    """
    with thread_limit(workers), _process_engine(workers or free_cores()) as engine:
        yield engine


@contextmanager
def _process_engine(count: int) -> Iterator[Engine]:
    if count == 1:
        yield Engine()
        return
    try:
        pool = RespawningPool(count)
    except (OSError, ImportError):  # no semaphores on this machine: use one process
        yield Engine()
        return
    try:
        yield Engine(pool, count, least=_MIN_ENTRIES_FOR_WORKERS)
    finally:
        pool.shutdown(cancel_futures=True)


@contextmanager
def options_with_cache(workers: int | None = 1) -> Iterator[VerifyOptions]:
    """Yield verification options with local workers, which skip the work recorded in this user's cache."""
    with local_engine(workers) as engine:
        yield VerifyOptions(engine, VerificationCache.of_user(), trusting=True)
