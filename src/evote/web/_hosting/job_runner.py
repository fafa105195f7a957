# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the jobs of many elections by the clock. Several processes may do so; their jobs take file locks.

A job that has found nothing to do is skipped until one of the election's files changes, or one of its times comes.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import partial
from pathlib import Path
from threading import Thread
from time import monotonic
from typing import Final, NamedTuple

from evote._internal.clock import Clock
from evote.web._hosting.file_watch import FileWatch

POLL_SECONDS: Final = 2
RETRY_SECONDS: Final = 30
MAX_IDLE_SECONDS: Final = 600
"""A job runs this often in any case, since a failing disk changes no time stamp."""


class _Idle(NamedTuple):
    """A period in which a job has nothing to do, as long as the files keep these versions."""

    versions: tuple[object, ...]
    since: float
    until: float


class JobRunner(ABC):
    """Runs each election's jobs in threads of their own, so that a slow or failing one delays no other.

    Args:
        shared_files: What every job depends on, besides its election's folder.
        clock: Returns the time in POSIX seconds.
    """

    def __init__(self, shared_files: Iterable[Path], clock: Clock) -> None:
        self._clock = clock
        self._threads: dict[tuple[Path, str], Thread] = {}
        self._idle: dict[tuple[Path, str], _Idle] = {}
        self._shared_watch = FileWatch(*shared_files)

    @abstractmethod
    def _work(self) -> Mapping[Path, Sequence[str]]:
        """Return the names of each folder's jobs, in order."""

    @abstractmethod
    def _versions(self, folder: Path) -> tuple[object, ...]:
        """Return the versions, as `FileWatch` gives them, of what a folder's jobs depend on."""

    @abstractmethod
    def _run_job(self, folder: Path, name: str, *, in_background: bool, is_unchanged: bool) -> float:
        """Run a job, and return the time before which it need not run again. That counts only if `is_unchanged`."""

    def start_due(self) -> list[Thread]:
        """Start the jobs that are neither running nor idle, and return their threads."""
        self._threads = {key: thread for key, thread in self._threads.items() if thread.is_alive()}
        started, shared_version = [], self._shared_watch.version()
        for folder, jobs in self._work().items():
            versions = (shared_version, *self._versions(folder))
            for job in jobs:
                if not (self._is_idle(key := (folder, job), versions) or key in self._threads):
                    self._idle.pop(key, None)
                    started.append(self._start(key, partial(self._run, key, versions, in_background=True)))
        return started

    def tick(self) -> None:
        """Run the jobs that are not idle, one after another in this thread. A failed one is tried again at once."""
        shared_version = self._shared_watch.version()
        for folder, jobs in self._work().items():
            versions = (shared_version, *self._versions(folder))
            for job in jobs:
                if not self._is_idle((folder, job), versions):
                    self._run((folder, job), versions, in_background=False)
                    versions = (shared_version, *self._versions(folder))  # it may have made the next job due

    def wait_for(self, job: str, seconds: float) -> None:
        """Wait until this process's runs of a job have ended, for at most this long."""
        deadline = monotonic() + seconds
        for (_, name), thread in self._threads.copy().items():
            if name == job and thread.is_alive():
                thread.join(max(0, deadline - monotonic()))

    def _start(self, key: tuple[Path, str], work: Callable[[], object]) -> Thread:
        thread = self._threads[key] = Thread(target=work, daemon=True)
        thread.start()
        return thread

    def _is_idle(self, key: tuple[Path, str], versions: tuple[object, ...]) -> bool:
        idle = self._idle.get(key)  # `since` is compared too, as a clock can be set back
        return bool(idle and idle.versions == versions and idle.since <= self._clock() < idle.until)

    def _run(self, key: tuple[Path, str], versions: tuple[object, ...], *, in_background: bool) -> None:
        since, is_unchanged = self._clock(), None not in versions
        until = self._run_job(*key, in_background=in_background, is_unchanged=is_unchanged)
        if is_unchanged:
            self._idle[key] = _Idle(versions, since, min(until, since + MAX_IDLE_SECONDS))
