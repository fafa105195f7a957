# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler: it runs each vote's jobs by the clock, and stores what becomes of one that fails or hangs.

A vote is a folder, or a name in a database. A job that has found nothing to do is idle until the vote changes, or one
of its times comes. Several processes may run the same jobs.

Spec: RMT-18
"""

from __future__ import annotations

import logging
import math
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import ExitStack
from functools import partial
from threading import Thread
from time import monotonic
from typing import Final, Generic, NamedTuple

from evote._internal.clock import Clock
from evote.phrases import Phrase
from evote.web._hosting.host import describe_failure
from evote.web._hosting.jobs.job import BaseJob, BusyError, Run
from evote.web._hosting.problems import StoredProblems, V

log = logging.getLogger("evote.web")
POLL_SECONDS: Final = 2
RETRY_SECONDS: Final = 30
MAX_IDLE_SECONDS: Final = 600
"""A job runs this often in any case, since a failing disk changes no time stamp."""
HUNG: Final = Phrase(
    "A task has not finished in time. A disk, a database, a process or the site's own callback may be hanging. If "
    "this lasts, restart the scheduler."
)
Versions = tuple[object, ...]
"""What changes whenever a vote does. With a None among them, it may have changed unseen."""


class LockHeldError(Exception):
    """Another thread or process holds a job's lock, and would keep it if it froze."""


class _Idle(NamedTuple):
    """A period in which a job has nothing to do, as long as the vote keeps these versions."""

    versions: Versions
    since: float
    until: float


class JobRunner(ABC, Generic[V]):
    """Runs the jobs of all votes: under `tick` in this thread, and under `start_due` each in its own.

    Attributes:
        jobs: By name.
    """

    def __init__(self, jobs: Iterable[BaseJob[V]], problems: StoredProblems[V], clock: Clock) -> None:
        self.jobs = {job.name: job for job in jobs}
        self.problems = problems
        self._clock = clock
        self._threads: dict[tuple[V, str], Thread] = {}
        self._idle: dict[tuple[V, str], _Idle] = {}
        self._deadlines: dict[tuple[V, str], float] = {}
        self._runs: dict[tuple[V, str], Run[V]] = {}
        self._unfinished: set[tuple[V, str]] = set()

    @abstractmethod
    def _work(self) -> Mapping[V, Sequence[str]]:
        """Return the names of each vote's jobs, in order."""

    @abstractmethod
    def _versions(self, vote: V) -> Versions:
        """Return the versions of what a vote's jobs depend on."""

    @abstractmethod
    def _enter(self, run: Run[V], stack: ExitStack) -> bool:
        """Enter the context of a run, and tell whether there is anything to work on."""

    @abstractmethod
    def _excuse(self, run: Run[V], error: Exception) -> float | None:
        """Return until when a job is idle after an error that is no failure; None for a failure."""

    def _describe(self, error: Exception) -> Phrase:
        return describe_failure(error)

    def _is_vote(self, vote: V) -> bool:  # noqa: ARG002
        return True

    def _give_up(self, vote: V, job: str) -> None:
        """Let another run take the place of one that has missed its deadline, if that is possible."""

    def start_due(self) -> list[Thread]:
        """Report the jobs that hang, start those that are neither running nor idle, and return the new threads."""
        self._threads = {key: thread for key, thread in self._threads.items() if thread.is_alive()}
        started = self._report_overdue()
        for vote, jobs in self._work().items():
            versions = self._versions(vote)
            for job in jobs:
                if not (self._is_idle(key := (vote, job), versions) or key in self._threads):
                    self._idle.pop(key, None)
                    started.append(self._start(key, partial(self._run, key, versions, in_background=True)))
        return started

    def tick(self) -> None:
        """Run the jobs that are not idle, one after another in this thread. An unfinished one is never idle."""
        for vote, jobs in self._work().items():
            versions = self._versions(vote)
            for job in jobs:
                if (key := (vote, job)) in self._unfinished or not self._is_idle(key, versions):
                    self._run(key, versions, in_background=False)
                    before, versions = versions, self._versions(vote)  # it may have made the next job due
                    if versions != before:  # which a restore could bring back before the next tick
                        self._idle.pop(key, None)

    def wait_for(self, job: str, seconds: float) -> None:
        """Wait until this process's runs of a job have ended, for at most this long."""
        deadline = monotonic() + seconds
        for (_, name), thread in self._threads.copy().items():
            if name == job and thread.is_alive():
                thread.join(max(0, deadline - monotonic()))

    def _report_overdue(self) -> list[Thread]:
        """In threads, since the disk or the database may be what hangs."""
        overdue = [key for key, deadline in self._deadlines.copy().items() if monotonic() > deadline]
        return [
            self._start((vote, f"{job} hung"), partial(self._report_hung, vote, job))
            for vote, job in overdue
            if self._deadlines.pop((vote, job), None) is not None
        ]

    def _report_hung(self, vote: V, job: str) -> None:
        self._fail(vote, job, self.jobs[job].when_hung or HUNG)
        self._give_up(vote, job)

    def _start(self, key: tuple[V, str], work: Callable[[], object]) -> Thread:
        thread = self._threads[key] = Thread(target=work, daemon=True)
        thread.start()
        return thread

    def _is_idle(self, key: tuple[V, str], versions: Versions) -> bool:
        idle = self._idle.get(key)  # `since` is compared too, as a clock can be set back
        return bool(idle and idle.versions == versions and idle.since <= self._clock() < idle.until)

    def _forget(self, vote: V) -> None:
        self.problems.forget(vote)
        for name, job in self.jobs.items():
            job.forget(vote)
            self._idle.pop((vote, name), None)
            self._deadlines.pop((vote, name), None)
            self._unfinished.discard((vote, name))

    def _run(self, key: tuple[V, str], versions: Versions, *, in_background: bool) -> None:
        since, is_unchanged = self._clock(), None not in versions
        until = self._run_job(*key, in_background=in_background, is_unchanged=is_unchanged)
        if is_unchanged:
            self._idle[key] = _Idle(versions, since, min(until, since + MAX_IDLE_SECONDS))

    def _run_job(self, vote: V, name: str, *, in_background: bool, is_unchanged: bool) -> float:
        """Run a job, and return the time before which it need not run again."""
        job, key, is_held_elsewhere = self.jobs[name], (vote, name), False

        def renew() -> bool:
            if is_current := self._runs.get(key) is run:
                self._deadlines[key] = monotonic() + job.time_allowed(vote)
            return is_current

        run = Run(vote, name, self.problems, in_background, is_unchanged, self._is_vote(vote), renew)
        was_waiting = key in self._deadlines
        self._runs[key] = run
        self._unfinished.add(key)
        self._deadlines.setdefault(key, monotonic() + job.deadline)
        with ExitStack() as stack:
            try:
                retry_at = self.problems.of_job(vote, name).retry_at
                if in_background and 0 < retry_at - self._clock() <= RETRY_SECONDS:
                    return 0
                if not self._enter(run, stack):
                    return math.inf
                renew()
                until = job.run(run)
            except LockHeldError:
                is_held_elsewhere = True  # the deadline runs on, since the holder may be frozen
                if not was_waiting:
                    renew()
                if not in_background and monotonic() > self._deadlines.get(key, math.inf):
                    self._fail(vote, name, HUNG)
            except BusyError as busy:
                return busy.until
            except Exception as error:  # noqa: BLE001 - whatever it is, the organiser is told and other votes go on
                if (excused := self._excuse(run, error)) is not None:
                    return excused
                waits = in_background and not job.retries_at_once
                self._fail(vote, name, self._describe(error), self._clock() + RETRY_SECONDS if waits else 0)
            else:
                self.problems.set_failure(vote, name, None)
                self._unfinished.discard(key)
                return until
            finally:
                if self._runs.get(key) is run:
                    self._runs.pop(key, None)
                    if not is_held_elsewhere:
                        self._deadlines.pop(key, None)
        return 0

    def _fail(self, vote: V, name: str, cause: Phrase, retry_at: float = 0) -> None:
        log.error(
            "The job %s of the vote %s failed, and will be tried again: %s",
            name,
            self.problems.name_of(vote),
            cause,
        )
        if failure := self.jobs[name].failure:
            self.problems.set_failure(vote, name, failure._replace(cause=cause), retry_at)
