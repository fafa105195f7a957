# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler's votes in folders: their jobs, the locks of those, and the files that they watch.

Spec: RMT-18, BOX-9
"""

from __future__ import annotations

import logging
import math
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from threading import Lock
from typing import Final

from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import hold_lock, try_lock
from evote.storage.server_term import NotActive
from evote.web._hosting.file_watch import FileWatch
from evote.web._hosting.heartbeat import Heartbeat
from evote.web._hosting.host import Host
from evote.web._hosting.host_key_checks import OLDER_KEYS_UNUSED, are_older_keys_unused
from evote.web._hosting.job_runner import JobRunner, LockHeldError, Versions
from evote.web._hosting.jobs.advance import AdvanceJob
from evote.web._hosting.jobs.backup import BackupJob
from evote.web._hosting.jobs.check import CheckJob
from evote.web._hosting.jobs.grace import GraceJob
from evote.web._hosting.jobs.job import Job, JobRun, MissingVoteError
from evote.web._hosting.jobs.last_pass import LastPassJob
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
    LastPassJob,
    NotifyJob,
)
"""In the order in which `tick` runs them, and `paused` takes their locks."""


class VoteScheduler(JobRunner[Path]):
    """The library's jobs, and the host's `own_jobs`. Those that deliver come last."""

    jobs: dict[str, Job]  # type: ignore[assignment]

    def __init__(self, host: Host, own_jobs: Iterable[Job] = ()) -> None:
        jobs = sorted(
            [*(job(host) for job in JOBS), *own_jobs], key=lambda job: (job.delivers, not job.delivers_first)
        )
        super().__init__(jobs, Problems(), host.clock)
        self.host, self.heartbeat = host, Heartbeat(host.heartbeat_file, host.clock)
        self._shared_watch = FileWatch(*host.shared_files)
        self._shared_version: object = None
        self._votes: dict[Path, FileWatch] = {}
        self._first_looks: dict[Path, Lock] = {}
        self._seen: set[Path] = set()
        self._units: set[Path] = set()
        self._has_freed_older_keys = False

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

    def _work(self) -> dict[Path, list[str]]:
        self._shared_version = self._shared_watch.version()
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
            log.warning(OLDER_KEYS_UNUSED, self.host.key.keys[0].id)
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

    def _versions(self, vote: Path) -> Versions:
        watch = self._votes.get(vote)
        return self._shared_version, watch.version() if watch else "", self.problems.version(vote)

    def _is_vote(self, vote: Path) -> bool:
        return vote in self._votes

    def _forget(self, vote: Path) -> None:
        self._seen.discard(vote)
        self._first_looks.pop(vote, None)
        super()._forget(vote)

    def _look_first(self, folder: Path) -> None:
        with self._first_looks.setdefault(folder, Lock()):
            if folder not in self._seen:
                self._seen.add(folder)
                for job in self.jobs.values():
                    job.first_look(folder)

    def _describe(self, error: Exception) -> Phrase:
        return self.host.describe(error)

    def _excuse(self, run: JobRun, error: Exception) -> float | None:
        if isinstance(error, MissingVoteError):
            run.report([error.problem] if run.job == ProbeJob.name else ())
            return math.inf  # its return changes the watched files
        if _is_lost_lease(error):
            return 0
        self._probe_first(run)
        return None

    def _probe_first(self, failed: JobRun) -> None:
        """Look for the cause of a new failure before `notify` can see it, so that the organiser gets one message."""
        probe = self.jobs.get(ProbeJob.name)
        if not (isinstance(probe, ProbeJob) and failed.is_vote) or failed.job == probe.name:
            return
        if self.jobs[failed.job].writes and not self.problems.of_job(failed.vote, failed.job).failure:
            with suppress(Exception):  # the failure is then told by itself
                run = replace(failed, job=probe.name)
                run.report(probe.find(run, is_failing=True) or ())

    def _enter(self, run: JobRun, stack: ExitStack) -> bool:
        job = self.jobs[run.job]
        stack.enter_context(self.host.working_on(run.vote, in_background=run.in_background))
        try:
            if run.is_vote and not self.host.has(run.vote):
                return False
            if (run.is_vote or not job.delivers) and not stack.enter_context(
                try_lock(job.lock_path(run.vote))
            ):
                raise LockHeldError
            if run.is_vote:
                if not self.host.has(run.vote):  # the last holder of the lock has deleted it
                    return False
                self._look_first(run.vote)
        except (EvoteError, OSError) as error:
            if _is_lost_lease(error) or not job.delivers:
                raise
        return True


def _is_lost_lease(error: BaseException) -> bool:
    """Tell whether an error is or stems from `NotActive`, which a refused write turns into a `StorageError`."""
    return isinstance(error, NotActive) or bool(error.__context__ and _is_lost_lease(error.__context__))
