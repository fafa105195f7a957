# SPDX-License-Identifier: GPL-3.0-or-later
"""Distributing the parts of a log to this process, local workers or a cluster.

Spec: SEL-5
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterator
from concurrent.futures import CancelledError, Executor, Future
from dataclasses import dataclass, field, replace
from functools import cache
from typing import Final

from evote.record.election import PublicElection
from evote.record.log_tiles import TILE_WIDTH
from evote.software import software_digest
from evote.verify.parallel.work_units import LogPart, PartResult, verify_part

_MAX_BUNDLES: Final = 16  # per part; bounds a worker's memory
_QUEUED_PER_WORKER: Final = 2
_MAX_WAITS: Final = 180  # half an hour for one part
_POLL_SECONDS: Final = 10  # between checks that the workers are alive


_own_software: Final = cache(software_digest)


def verify_part_in_worker(software: bytes, part: LogPart) -> PartResult | None:
    """Verify a part of a log in a worker; return None if the worker's software differs from the caller's.

    Spec: REC-9
    """
    return verify_part(part) if software == _own_software() else None


def _always_alive() -> bool:
    return True


@dataclass(frozen=True, slots=True)
class Engine:
    """The workers that verify a log's ballots: this process by default, or a process pool or cluster.

    Attributes:
        executor: Any `concurrent.futures` executor, including a cluster's; None for this process.
        workers: How many parts it works on at once.
        source: Folder or address at which the workers find the record; "" for the path that is verified.
        least: Logs with fewer new entries are verified by this process: workers take time to start.
        alive: Tells whether the workers are still running; called when a part takes a long time.
    """

    executor: Executor | None = None
    workers: int = 1
    source: str = ""
    least: int = 0
    alive: Callable[[], bool] = _always_alive

    def for_entries(self, entries: int) -> Engine:
        """Return this engine, or one without workers if a log has too few new entries to be worth starting them."""
        return self if entries >= self.least else Engine()

    def part_entries(self, entries: int) -> int:
        """Return how many log entries to put in each part: whole bundles, with some work for every worker."""
        bundles = -(-entries // TILE_WIDTH)
        return TILE_WIDTH * max(1, min(_MAX_BUNDLES, -(-bundles // self.workers)))


@dataclass(slots=True)
class PartQueue:
    """A queue that sends parts of a log to the workers and returns their results in order.

    If a worker dies, cannot read the record or runs other software, its part is verified here and counted in `redone`.
    `election` spares this process from reading it again for such parts.
    """

    engine: Engine
    election: PublicElection | None = None
    redone: int = 0
    _waiting: deque[tuple[LogPart, bytes, Future[PartResult | None] | None]] = field(default_factory=deque)

    def submit(self, part: LogPart, root: bytes) -> Iterator[tuple[LogPart, bytes, PartResult]]:
        """Submit a part of the log, and yield finished results until the queue has room again."""
        future = None
        if self.engine.executor is not None:
            try:
                remote = replace(part, source=self.engine.source or part.source)
                future = self.engine.executor.submit(verify_part_in_worker, _own_software(), remote)
            except Exception:  # noqa: BLE001 - the executor is broken, shut down or gone, each kind in its own words
                self.redone += 1
        self._waiting.append((part, root, future))
        while len(self._waiting) > (self.engine.workers * _QUEUED_PER_WORKER if self.engine.executor else 0):
            yield self._next_result()

    def drain(self) -> Iterator[tuple[LogPart, bytes, PartResult]]:
        """Wait for the parts still queued, and yield their results in order."""
        while self._waiting:
            yield self._next_result()

    def _next_result(self) -> tuple[LogPart, bytes, PartResult]:
        """Return the oldest queued part's result, verifying the part in this process if no worker did."""
        part, root, future = self._waiting.popleft()
        result = None if future is None else self._wait_for(future)
        if result is None or result.error:  # the worker is lost, or could not read the bundles
            self.redone += future is not None
            result = verify_part(part, self.election)
        return part, root, result

    def _wait_for(self, future: Future[PartResult | None]) -> PartResult | None:
        """Wait for a worker's result; return None if it failed in any way, even one that would end this process."""
        for _ in range(_MAX_WAITS):
            try:
                result = None if future.exception(_POLL_SECONDS) is not None else future.result()
                return result if isinstance(result, PartResult) else None
            except CancelledError:
                return None
            except TimeoutError:
                if not self.engine.alive():
                    break
        self.engine = Engine()  # this process does the rest
        self._waiting = deque((part, root, None) for part, root, _ in self._waiting)
        self.redone += len(self._waiting)
        return None
