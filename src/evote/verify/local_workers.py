# SPDX-License-Identifier: GPL-3.0-or-later
"""Local worker processes for verification, in a pool that survives the death of a worker.

The system kills processes when memory is short, which permanently breaks a `concurrent.futures` pool.

Spec: SEL-5
"""

from __future__ import annotations

import os
import signal
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Executor, Future, ProcessPoolExecutor
from concurrent.futures.process import BrokenProcessPool
from contextlib import ExitStack, contextmanager, suppress
from functools import partial
from multiprocessing import get_context, parent_process
from multiprocessing.process import BaseProcess
from pathlib import Path
from typing import Any, Final, ParamSpec, TypeVar

from evote._internal.cpu_count import free_cores
from evote.crypto.thread_pool import thread_limit
from evote.storage.file_location_type import Location
from evote.verify.options_and_state import VerifyOptions
from evote.verify.parallel.cache import VerificationCache
from evote.verify.parallel.engine import Engine

_MIN_ENTRIES_FOR_WORKERS = 1000  # entries; fewer take less time than starting a worker
_ATTEMPTS: Final = 3  # give up on a call that keeps killing its process
_OOM_SCORE_ADJ: Final = "500"  # when memory is short, workers are killed before their parent
Arguments = ParamSpec("Arguments")
T = TypeVar("T")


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
        engine, count = Engine(), workers or free_cores()
        if count != 1:
            with suppress(OSError, ImportError):  # no semaphores on this machine: use one process
                pool = RespawningPool(count)
                stack.callback(pool.shutdown, cancel_futures=True)
                engine = Engine(pool, count, least=_MIN_ENTRIES_FOR_WORKERS)
        yield engine


@contextmanager
def options_with_cache(workers: int | None = 1) -> Iterator[VerifyOptions]:
    """Yield verification options with local workers, which skip the work recorded in this user's cache."""
    with local_engine(workers) as engine:
        yield VerifyOptions(engine, VerificationCache.of_user(), trusting=True)


def _do_nothing() -> None:
    pass


class RespawningPool(Executor):
    """A process pool that replaces dead workers and retries their calls.

    A call whose process dies gets three attempts in all, then fails with `BrokenProcessPool`.

    Args:
        lost: Called from any thread when processes die; must not raise.
        first: The initial pool.
    """

    def __init__(
        self,
        count: int,
        *,
        lost: Callable[[], object] = _do_nothing,
        first: ProcessPoolExecutor | None = None,
    ) -> None:
        self._count = min(count, 61) if os.name == "nt" else count  # Windows cannot wait for more processes
        self._lost = lost
        self._lock = threading.RLock()
        self._pool_started_at = time.monotonic()
        self._pool = first or self._start()

    def _start(self) -> ProcessPoolExecutor:
        self._pool_started_at = time.monotonic()
        return ProcessPoolExecutor(self._count, mp_context=get_context("spawn"), initializer=_init_worker)

    def submit(
        self, call: Callable[Arguments, T], /, *args: Arguments.args, **kwargs: Arguments.kwargs
    ) -> Future[T]:
        """Schedule a call in a worker process; raise RuntimeError if this pool was shut down."""
        outer: Future[T] = Future()
        self._submit(outer, _ATTEMPTS, partial(call, *args, **kwargs))
        return outer

    def _submit(self, outer: Future[Any], attempts: int, call: Callable[[], Any]) -> None:
        with self._lock, _sigint_blocked():
            try:
                inner = self._pool.submit(call)
            except BrokenProcessPool:
                self._lost()
                self.kill()  # a worker that started as the pool broke would wait for ever, and block our exit
                self._pool = self._start()
                inner = self._pool.submit(call)
        inner.add_done_callback(partial(self._forward_outcome, outer, attempts - 1, call))

    def _forward_outcome(
        self, outer: Future[Any], attempts: int, call: Callable[[], Any], inner: Future[Any]
    ) -> None:
        """Pass a call's outcome to the caller's future, or retry the call if its worker died; must not block."""
        error = None if inner.cancelled() else inner.exception()
        if isinstance(error, BrokenProcessPool) and attempts:
            try:
                threading.Thread(target=self._submit_again, args=(outer, attempts, call)).start()
            except RuntimeError as other:  # no memory for a thread
                error = other
            else:
                return
        if inner.cancelled():
            outer.cancel()
        if not outer.set_running_or_notify_cancel():
            return
        if error is not None:
            outer.set_exception(error)
        else:
            outer.set_result(inner.result())

    def _submit_again(self, outer: Future[Any], attempts: int, call: Callable[[], Any]) -> None:
        try:
            self._submit(outer, attempts, call)
        except (OSError, RuntimeError) as error:  # no process can be started, or this executor was shut down
            if outer.set_running_or_notify_cancel():
                outer.set_exception(error)

    def kill(self, older: float = 0.0) -> None:
        """Kill all worker processes, unless the pool is less than `older` seconds old; their calls are retried."""
        with self._lock:
            if time.monotonic() - self._pool_started_at < older:
                return
            for process in self._running().values():
                process.kill()

    def _running(self) -> dict[int, BaseProcess]:
        """Return the pool's processes by their ids."""
        return dict(self._pool._processes or {})  # noqa: SLF001 - the pool has no public way to reach them

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Stop the worker processes; see `Executor.shutdown`."""
        self._pool.shutdown(wait, cancel_futures=cancel_futures)


@contextmanager
def _sigint_blocked() -> Iterator[None]:
    """Block SIGINT, so that a worker started in the block cannot be interrupted while it loads."""
    if not hasattr(signal, "pthread_sigmask"):
        yield
        return
    before = signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGINT})
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, before)


def _init_worker() -> None:
    """Make a worker ignore interrupts and exit whenever its parent does."""
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with suppress(OSError):  # not Linux
        Path("/proc/self/oom_score_adj").write_text(_OOM_SCORE_ADJ)

    def wait() -> None:
        parent = parent_process()
        if parent is not None:
            parent.join()
        os._exit(0)

    threading.Thread(target=wait, daemon=True).start()
