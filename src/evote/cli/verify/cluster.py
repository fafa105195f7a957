# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying ballots on a dask.distributed cluster, with a timeout on every request.

Spec: REC-9
"""

from __future__ import annotations

import logging
import warnings
from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager, suppress
from threading import Thread
from typing import Any, Final, TypeVar, cast

from evote.cli.terminal.i18n import Refusal
from evote.errors import CouldNotCheck
from evote.notices import notice
from evote.phrases import printable
from evote.verify import Engine

_SECONDS: Final = 10
T = TypeVar("T")


def _with_timeout(question: Callable[[], T]) -> T:
    """Run a call in a thread that is abandoned if it hangs; dask's own timeouts do not cover every step."""
    answer = Future[T]()

    def ask() -> None:
        try:
            answer.set_result(question())
        except Exception as error:  # noqa: BLE001 - it is raised in the thread that waits
            answer.set_exception(error)

    Thread(target=ask, daemon=True).start()
    return answer.result(_SECONDS)


class _Workers:
    """The workers of a Dask cluster, as reported by its scheduler."""

    def __init__(self, client: Any) -> None:
        self._client = client
        self._seen: dict[str, float] = {}

    def all(self) -> dict[str, Any]:
        """Return the scheduler's information on each worker, by address."""
        return dict(_with_timeout(lambda: self._client.sync(self._client.scheduler.identity))["workers"])

    def are_alive(self) -> bool:
        """Tell whether every worker with tasks is running and has sent a heartbeat since the last call."""
        try:
            workers, held = self.all(), _with_timeout(self._client.processing)
        except Exception:  # noqa: BLE001 - the scheduler is gone, however that shows
            return False
        before, self._seen = self._seen, {name: worker["last_seen"] for name, worker in workers.items()}
        working = {name for name in _running_threads(workers) if self._seen[name] != before.get(name)}
        return bool(working) and all(name in working for name, tasks in held.items() if tasks)


def _running_threads(workers: dict[str, Any]) -> dict[str, int]:
    """Return the number of threads of each worker that is not paused."""
    return {name: worker["nthreads"] for name, worker in workers.items() if worker["status"] == "running"}


@contextmanager
def cluster_engine(address: str, source: str) -> Iterator[Engine]:
    """Yield a verification engine on a Dask cluster; raise `CouldNotCheck` if it is unreachable or empty."""
    try:
        from distributed import Client
    except ImportError:
        raise Refusal("A cluster needs dask; to install it: pip install distributed") from None
    logging.disable()  # the report mentions lost workers, and the cluster keeps its own logs
    warnings.filterwarnings("ignore", module="distributed")
    try:
        client = _with_timeout(lambda: cast("Any", Client)(address, timeout=_SECONDS, set_as_default=False))
        workers = _Workers(client)
        found = workers.all()
    except Exception as error:  # noqa: BLE001 - each mistake in an address has an error of its own
        raise CouldNotCheck(
            "There is no cluster at {address} ({kind}).",
            address=printable(address),
            kind=type(error).__name__,
        ) from None
    try:
        if not found:
            raise CouldNotCheck(
                "The cluster at {address} has no workers; start some.", address=printable(address)
            )
        if threads := sum(_running_threads(found).values()):
            yield Engine(client.get_executor(), threads, source, alive=workers.are_alive)
        else:
            notice("All workers of the cluster are paused, so everything was verified here.")
            yield Engine()
    finally:
        with suppress(Exception):  # a failed disconnection does not affect the verdict
            _with_timeout(client.close)
