# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.check` for the votes in a folder."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from evote.phrases import Phrase
from evote.web._hosting.host_key_checks import clear_code_warnings, wrong_key_warnings
from evote.web._hosting.installation import restart_notice
from evote.web._hosting.jobs.backup import BackupJob
from evote.web._hosting.jobs.job import JobRun, MissingVoteError
from evote.web._hosting.jobs.probe import ProbeJob
from evote.web._hosting.notifications import ROOT_CAUSES
from evote.web._hosting.problems import Problem
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.backups import backup_warnings
from evote.web.elections.databases import database_warnings
from evote.web.elections.deletion import DeletionJob, unfinished_deletions
from evote.web.elections.health import HealthCheck, silent_scheduler_sentences, status_problems, with_cause
from evote.web.elections.restoring.set_aside import restore_leftovers
from evote.web.elections.settings import Settings
from evote.web.elections.setup.staging import setup_warnings


class FolderHealth(HealthCheck):
    """It probes each running vote's databases and disk, and looks at the backups."""

    def __init__(self, settings: Settings, scheduler: VoteScheduler) -> None:
        super().__init__(settings.language)
        self._settings = settings
        self._scheduler = scheduler

    def _sources(self) -> dict[str, Callable[[], Iterator[Phrase]]]:
        return {folder.name: partial(self._of_vote, folder) for folder in self._scheduler.host.folders()}

    def _of_host(self) -> Iterator[Phrase]:
        yield from silent_scheduler_sentences(self._scheduler.heartbeat)
        if notice := restart_notice():
            yield notice
        yield from backup_warnings(self._settings, self._explains_failed_backup)
        yield from setup_warnings(self._settings)
        yield from restore_leftovers(self._settings)
        for folder in unfinished_deletions(self._settings):
            if failure := self._scheduler.problems.of_job(folder, DeletionJob.name).failure:
                yield Phrase("{vote}: {problem}", vote=folder.name, problem=with_cause(failure))
        yield from database_warnings(self._settings)

    def _explains_failed_backup(self, folder: Path) -> bool:
        problems = self._scheduler.problems
        return bool(problems.of_job(folder, BackupJob.name).found) or _has_root_cause(problems.of(folder))

    def _of_vote(self, folder: Path) -> Iterator[Phrase]:
        host, problems = self._scheduler.host, self._scheduler.problems
        try:
            if not host.has(folder):
                return
        except MissingVoteError as missing:
            yield with_cause(missing.problem)
            return
        with host.working_on(folder, in_background=True):
            saved = [its for job, its in problems.by_job(folder).items() if job != ProbeJob.name]
            known = [problem for its in saved for problem in its.found]
            yield from map(with_cause, known)
            try:
                for problem in ProbeJob(host).find(JobRun(folder, ProbeJob.name, problems)) or ():
                    if all(problem.kind != other.kind for other in known):
                        known.append(problem)
                        yield with_cause(problem)
            finally:  # a probe that raises explains no failure
                for failure in filter(None, (its.failure for its in saved)):
                    if failure.kind == "delivery" or not _has_root_cause(known):
                        yield with_cause(failure)
            yield from wrong_key_warnings(folder, self._settings.key)
            yield from clear_code_warnings(folder, self._settings.key)
            yield from map(with_cause, status_problems(folder.name, host.exchange(folder).status()))


def _has_root_cause(problems: list[Problem]) -> bool:
    return any(problem.kind in ROOT_CAUSES for problem in problems)
