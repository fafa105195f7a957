# SPDX-License-Identifier: GPL-3.0-or-later
"""Local worker processes for verification.

Spec: SEL-5
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from evote._core.crypto.thread_pool import thread_limit
from evote._internal.cpu_count import free_cores
from evote._internal.host_process import can_start_python
from evote._internal.process_pool import RespawningPool
from evote.storage.file_location_type import Location
from evote.storage.tar_storage import is_on_disk
from evote.verify.options_and_state import VerifyOptions
from evote.verify.parallel.cache import VerificationCache
from evote.verify.parallel.engine import Engine

_MIN_ENTRIES_FOR_WORKERS = 1000  # entries; fewer take less time than starting a worker


def workers_for(folder: Location, workers: int | None) -> int | None:
    """Return how many worker processes can verify an election: just one unless its files are in a folder on a disk."""
    return workers if isinstance(folder, Path) else 1


@contextmanager
def local_engine(workers: int | None) -> Iterator[Engine]:
    """Yield a ballot verification engine with this many worker processes (None: one per free core).

    Threads are limited likewise.

    One worker means this process: none is started.
    """
    with thread_limit(workers), ExitStack() as stack:
        engine = Engine()
        count = workers or free_cores()
        if count != 1 and can_start_python():
            pool = RespawningPool(count)
            stack.callback(pool._abort)  # noqa: SLF001 - not for the users of `ProofProcesses`
            engine = Engine(pool, count, least=_MIN_ENTRIES_FOR_WORKERS)
        yield engine


@contextmanager
def options_with_cache(folder: Location, workers: int | None = 1) -> Iterator[VerifyOptions]:
    """Yield the options for verifying a folder with local workers, which skip the work in this user's cache."""
    with local_engine(workers_for(folder, workers)) as engine:
        yield VerifyOptions(engine, cache_for(folder), trusting=True)


def cache_for(folder: Location) -> VerificationCache | None:
    """Return this user's cache if a folder is on a disk.

    The verifier uses none for other folders, and finding the cache takes a digest of every installed file.
    """
    if not is_on_disk(folder):
        return None
    return VerificationCache.of_user()
