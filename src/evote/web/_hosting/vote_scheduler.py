# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler that keeps a host's votes safe: its jobs, their locks, and what becomes of one that fails or hangs.

Spec: RMT-18, BOX-9
"""

from __future__ import annotations

import logging
import math
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from functools import partial
from pathlib import Path
from threading import Lock, Thread
from time import monotonic
from typing import Final

from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import hold_lock, try_lock
from evote.storage.server_term import NotActive
from evote.web._hosting import job_runner
from evote.web._hosting.file_watch import FileWatch
from evote.web._hosting.heartbeat import Heartbeat
from evote.web._hosting.host import Host
from evote.web._hosting.host_key_checks import OLDER_KEYS_UNUSED, are_older_keys_unused
from evote.web._hosting.jobs.advance import AdvanceJob
from evote.web._hosting.jobs.backup import BackupJob
from evote.web._hosting.jobs.check import CheckJob
from evote.web._hosting.jobs.grace import GraceJob
from evote.web._hosting.jobs.job import BusyError, Job, JobRun, MissingVoteError
from evote.web._hosting.jobs.note import NoteJob
from evote.web._hosting.jobs.notify import NotifyJob
from evote.web._hosting.jobs.probe import ProbeJob
from evote.web._hosting.jobs.publish import PublishJob
from evote.web._hosting.problems import Problems

log = logging.getLogger("evote.web")
JOBS: Final[tuple[type[Job], ...]] = (
    NoteJob,
    PublishJob,
    GraceJob,
    AdvanceJob,
    ProbeJob,
    CheckJob,
    BackupJob,
    NotifyJob,
)
"""In the order in which `tick` runs them, and `paused` takes their locks."""
_HUNG: Final = Phrase("A task has not finished in time. A disk, a database or a process may be hanging.")


class VoteScheduler(job_runner.JobRunner):
    """Runs the jobs of all votes: under `tick` in this thread, and under `start_due` each in its own.

    Attributes:
        jobs: By name: the library's, and the host's `own_jobs`. Those that deliver come last.
    """

    def __init__(self, host: Host, own_jobs: Iterable[Job] = ()) -> None:
        super().__init__(host.shared_files, host.clock)
        jobs = sorted(
            [*(job(host) for job in JOBS), *own_jobs], key=lambda job: (job.delivers, not job.delivers_first)
        )
        self.host, self.jobs = host, {job.name: job for job in jobs}
        self.problems, self.heartbeat = Problems(), Heartbeat(host.heartbeat_file, host.clock)
        self._votes: dict[Path, FileWatch] = {}
        self._first_looks: dict[Path, Lock] = {}
        self._seen: set[Path] = set()
        self._units: set[Path] = set()
        self._has_freed_older_keys = False
        self._deadlines: dict[tuple[Path, str], float] = {}

    @contextmanager
    def paused(self, folder: Path) -> Iterator[None]:
        """Wait for the jobs that may change a vote, and keep every process from starting one within this block."""
        with ExitStack() as locks:
            for job in self.jobs.values():
                if job.writes and job.units() is None:
                    locks.enter_context(hold_lock(job.lock_path(folder)))
            yield

    def adopt(self, folder: Path) -> None:
        """Take in a vote that has just been created or restored. Whatever happens to it from now on is news."""
        self._forget(folder)
        self._look_first(folder)

    def start_due(self) -> list[Thread]:
        """Start the jobs that are due, report those that hang, and return the new threads."""
        # In threads, since the disk may be what hangs.
        reports = [
            self._start((folder, f"{name} hung"), partial(self._fail, folder, name, _HUNG))
            for folder, name in self._overdue()
        ]
        return reports + super().start_due()

    def _overdue(self) -> Iterator[tuple[Path, str]]:
        for key, deadline in self._deadlines.copy().items():
            if monotonic() > deadline and self._deadlines.pop(key, 0):
                yield key

    def _work(self) -> dict[Path, list[str]]:
        try:
            folders = self.host.folders()
        except NotActive:
            self._deadlines.clear()
            return {}
        except (EvoteError, OSError) as error:  # the jobs of the known votes will fail too, and say so
            if not self._votes:
                raise
            log.error("The votes could not be listed: %s", error)  # noqa: TRY400
            folders = list(self._votes)
        self.heartbeat.beat()
        if not self._has_freed_older_keys and are_older_keys_unused(folders, self.host.key):
            self._has_freed_older_keys = True
            log.warning(OLDER_KEYS_UNUSED)
        for gone in self._votes.keys() - folders:
            self._forget(gone)
        self._votes = {folder: self._votes.get(folder) or FileWatch(folder) for folder in folders}
        of_votes: list[str] = []
        of_units: dict[Path, list[str]] = {}
        for name, job in self.jobs.items():
            if (units := job.units()) is None:
                of_votes.append(name)
            for folder in list(of_units) if job.delivers else units or ():
                of_units.setdefault(folder, []).append(name)
        for gone in self._units - of_units.keys():
            self._forget(gone)
        self._units = set(of_units)
        work = dict.fromkeys(folders, of_votes)
        for folder, names in of_units.items():  # a unit may also be a vote
            work[folder] = [name for name in self.jobs if name in names or name in work.get(folder, ())]
        return work

    def _versions(self, folder: Path) -> tuple[object, ...]:
        watch = self._votes.get(folder)
        return watch.version() if watch else "", self.problems.version(folder)

    def _forget(self, folder: Path) -> None:
        self._seen.discard(folder)
        self._first_looks.pop(folder, None)
        self.problems.forget(folder)
        for name, job in self.jobs.items():
            job.forget(folder)
            self._idle.pop((folder, name), None)
            self._deadlines.pop((folder, name), None)

    def _look_first(self, folder: Path) -> None:
        with self._first_looks.setdefault(folder, Lock()):
            if folder not in self._seen:
                self._seen.add(folder)
                for job in self.jobs.values():
                    job.first_look(folder)

    def _run_job(self, folder: Path, name: str, *, in_background: bool, is_unchanged: bool) -> float:
        job, is_held_elsewhere = self.jobs[name], False
        run = JobRun(folder, name, self.problems, in_background, is_unchanged, folder in self._votes)
        was_waiting = (folder, name) in self._deadlines
        self._deadlines.setdefault((folder, name), monotonic() + job.deadline)
        with ExitStack() as stack:
            try:
                retry_at = self.problems.of_job(folder, name).retry_at
                if in_background and 0 < retry_at - self._clock() <= job_runner.RETRY_SECONDS:
                    return 0
                stack.enter_context(self.host.working_on(folder, in_background=in_background))
                if not self._enter(job, run, stack):
                    return math.inf
                self._deadlines[folder, name] = monotonic() + job.time_allowed(folder)
                until = job.run(run)
            except MissingVoteError as missing:
                run.report([missing.problem] if name == ProbeJob.name else ())
                return math.inf  # its return changes the watched files
            except _LockHeldError:
                is_held_elsewhere = True  # the deadline runs on, since the holder may be frozen
                if not was_waiting:
                    self._deadlines[folder, name] = monotonic() + job.time_allowed(folder)
                if not in_background and monotonic() > self._deadlines.get((folder, name), math.inf):
                    self._fail(folder, name, _HUNG)
            except BusyError:
                pass
            except Exception as error:  # noqa: BLE001 - whatever it is, the organiser is told and other votes go on
                if _is_lost_lease(error):
                    return 0
                self._probe_first(run)
                waits = in_background and not job.retries_at_once
                self._fail(
                    folder,
                    name,
                    self.host.describe(error),
                    self._clock() + job_runner.RETRY_SECONDS if waits else 0,
                )
            else:
                self.problems.set_failure(folder, name, None)
                return until
            finally:
                if not is_held_elsewhere:
                    self._deadlines.pop((folder, name), None)
        return 0

    def _probe_first(self, failed: JobRun) -> None:
        """Look for the cause of a new failure before `notify` can see it, so that the organiser gets one message."""
        probe = self.jobs.get(ProbeJob.name)
        if not (isinstance(probe, ProbeJob) and failed.is_vote) or failed.job == probe.name:
            return
        if self.jobs[failed.job].writes and not self.problems.of_job(failed.folder, failed.job).failure:
            with suppress(Exception):  # the failure is then told by itself
                run = replace(failed, job=probe.name)
                run.report(probe.find(run, is_failing=True) or ())

    def _enter(self, job: Job, run: JobRun, stack: ExitStack) -> bool:
        """Take a job's lock, and tell whether there is anything to work on."""
        try:
            if run.is_vote and not self.host.has(run.folder):
                return False
            if (run.is_vote or not job.delivers) and not stack.enter_context(
                try_lock(job.lock_path(run.folder))
            ):
                raise _LockHeldError
            if run.is_vote:
                if not self.host.has(run.folder):  # the last holder of the lock has deleted it
                    return False
                self._look_first(run.folder)
        except (EvoteError, OSError) as error:
            if _is_lost_lease(error) or not job.delivers:
                raise
        return True

    def _fail(self, folder: Path, name: str, cause: Phrase, retry_at: float = 0) -> None:
        log.error("The job %s of the vote %s failed, and will be tried again: %s", name, folder.name, cause)
        if failure := self.jobs[name].failure:
            self.problems.set_failure(folder, name, failure._replace(cause=cause), retry_at)


def _is_lost_lease(error: BaseException) -> bool:
    """Tell whether an error is or stems from `NotActive`, which a refused write turns into a `StorageError`."""
    return isinstance(error, NotActive) or bool(error.__context__ and _is_lost_lease(error.__context__))


class _LockHeldError(Exception):
    """Another thread or process holds a job's lock."""
