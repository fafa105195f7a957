# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the jobs of many elections by the clock. Several processes may do so; their jobs take file locks.

A job that has found nothing to do is skipped until one of the election's files changes, or one of its times comes.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Sequence
from pathlib import Path
from threading import Thread
from typing import Final, NamedTuple

from evote._internal.clock import Clock, system_clock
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
        jobs: The names of an election's jobs.
        shared_files: What every job depends on, besides its election's folder.
        clock: Returns the time in POSIX seconds.
    """

    def __init__(
        self, jobs: Sequence[str], shared_files: Iterable[Path] = (), clock: Clock = system_clock
    ) -> None:
        self._jobs, self._clock = jobs, clock
        self._threads: dict[tuple[Path, str], Thread] = {}
        self._failed_at: dict[tuple[Path, str], float] = {}
        self._idle: dict[tuple[Path, str], _Idle] = {}
        self._watches: dict[Path, FileWatch] = {}
        self._shared_watch = FileWatch(*shared_files)

    @abstractmethod
    def _run_job(self, folder: Path, job: str, *, is_unchanged: bool) -> float:
        """Run a job, and return the time before which it need not run again. That counts only if `is_unchanged`."""

    @abstractmethod
    def _log_failure(self, folder: Path, job: str, error: Exception) -> None:
        """Tell the operator that a job has raised an exception."""

    def start_due(self, folders: Iterable[Path]) -> list[Thread]:
        """Start the jobs that are not running, idle or waiting to be retried, and return their threads."""
        started = []
        for folder, watch, shared_version in self._watch(folders):
            versions = (shared_version, watch.version())
            for job in self._jobs:
                if self._is_due(key := (folder, job), versions):
                    self._threads[key] = Thread(target=self._run, args=(*key, versions), daemon=True)
                    self._threads[key].start()
                    started.append(self._threads[key])
        return started

    def run_due(self, folders: Iterable[Path]) -> None:
        """Run the jobs that are not idle, one after another in this thread. A failed one is tried again at once."""
        for folder, watch, shared_version in self._watch(folders):
            versions = (shared_version, watch.version())
            for job in self._jobs:
                if not self._is_idle((folder, job), versions):
                    self._run(folder, job, versions)
                    versions = (shared_version, watch.version())  # it may have made the next job due

    def _watch(self, folders: Iterable[Path]) -> list[tuple[Path, FileWatch, object]]:
        self._watches = {folder: self._watches.get(folder) or FileWatch(folder) for folder in folders}
        shared_version = self._shared_watch.version()
        return [(folder, watch, shared_version) for folder, watch in self._watches.items()]

    def _is_idle(self, key: tuple[Path, str], versions: tuple[object, ...]) -> bool:
        idle = self._idle.get(key)  # `since` is compared too, as a clock can be set back
        return bool(idle and idle.versions == versions and idle.since <= self._clock() < idle.until)

    def _is_due(self, key: tuple[Path, str], versions: tuple[object, ...]) -> bool:
        if self._is_idle(key, versions):
            return False
        is_running = key in self._threads and self._threads[key].is_alive()
        return not is_running and abs(self._clock() - self._failed_at.get(key, 0)) >= RETRY_SECONDS

    def _run(self, folder: Path, job: str, versions: tuple[object, ...]) -> None:
        since, is_unchanged = self._clock(), None not in versions
        try:
            until = self._run_job(folder, job, is_unchanged=is_unchanged)
            if is_unchanged:
                self._idle[folder, job] = _Idle(versions, since, min(until, since + MAX_IDLE_SECONDS))
        except Exception as error:  # noqa: BLE001 - whatever it is, the other elections go on
            self._failed_at[folder, job] = self._clock()
            self._log_failure(folder, job, error)
