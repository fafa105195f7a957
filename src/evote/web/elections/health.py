# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.check`: everything that is wrong now, for the host's monitoring."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from threading import Lock, Thread
from typing import Final

from evote.errors import EvoteError
from evote.languages import translate
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Joined, Phrase
from evote.web._hosting.clock import VoteClock
from evote.web._hosting.host_key_checks import clear_code_warnings, wrong_key_warnings
from evote.web._hosting.installation import restart_notice
from evote.web._hosting.jobs.backup import BackupJob
from evote.web._hosting.jobs.job import JobRun, MissingVoteError
from evote.web._hosting.jobs.probe import ProbeJob
from evote.web._hosting.notifications import ROOT_CAUSES
from evote.web._hosting.problems import Problem, Translated, exchange_alerts
from evote.web.elections.backups import backup_warnings
from evote.web.elections.callbacks import with_remedy
from evote.web.elections.databases import database_warnings
from evote.web.elections.deletion import DeletionJob, unfinished_deletions
from evote.web.elections.restoring.set_aside import restore_leftovers
from evote.web.elections.settings import Settings
from evote.web.elections.setup.staging import setup_warnings

WAIT_SECONDS: Final = 20
_HUNG: Final = Phrase("A task has not finished in time. A disk, a database or a process may be hanging.")


class _Inquiry(Thread):
    """Collects sentences in a thread, since a disk or a database may hang."""

    def __init__(
        self, source: Callable[[], Iterator[Phrase]], describe: Callable[[Exception], Phrase]
    ) -> None:
        super().__init__(daemon=True)
        self._source, self._describe, self._found = source, describe, list[Phrase]()
        self.start()

    def run(self) -> None:
        try:
            self._found.extend(self._source())
        except Exception as error:  # noqa: BLE001 - a monitor gets a sentence, whatever has failed
            self._found.append(
                Phrase("Could not be checked or finished: {reason}", reason=self._describe(error))
            )

    def answer(self, deadline: float) -> list[Phrase]:
        self.join(max(0, deadline - time.monotonic()))
        return [*self._found, _HUNG] if self.is_alive() else self._found


class HealthCheck:
    """Probes all votes at once. It waits for no job's lock, saves no finding and notifies nobody."""

    def __init__(self, settings: Settings, clock: VoteClock) -> None:
        self._settings, self._clock = settings, clock
        self._inquiries: dict[str, _Inquiry] = {}
        self._lock = Lock()

    def sentences(self) -> list[str]:
        """Return what is wrong with the host, and then with each vote, after its name."""
        host, language = self._clock.host, self._settings.language
        try:
            votes = {f"{folder.name}: ": partial(self._of_vote, folder) for folder in host.folders()}
        except (EvoteError, OSError) as error:  # the failure is the answer
            return [translate(language, host.describe(error))]
        sources: dict[str, Callable[[], Iterator[Phrase]]] = {"": self._of_host, **votes}
        with self._lock:  # what still hangs gets no second thread
            running = {prefix: inquiry for prefix, inquiry in self._inquiries.items() if inquiry.is_alive()}
            inquiries = self._inquiries = {
                prefix: running.get(prefix) or _Inquiry(source, host.describe)
                for prefix, source in sources.items()
            }
        deadline = time.monotonic() + WAIT_SECONDS
        answers = {prefix: inquiry.answer(deadline) for prefix, inquiry in inquiries.items()}
        general = answers.pop("")
        of_votes = [(prefix, sentence) for prefix, its in answers.items() for sentence in its]
        # A fault of the host is left out where a vote gives it as its cause.
        of_host = [("", one) for one in general if not any(f" {one}" in str(its) for _, its in of_votes)]
        found = (prefix + translate(language, sentence) for prefix, sentence in (*of_host, *of_votes))
        return list(dict.fromkeys(found))

    def _of_host(self) -> Iterator[Phrase]:
        yield from map(with_cause, self._clock.heartbeat.problems())
        if notice := restart_notice():
            yield notice
        yield from backup_warnings(self._settings, self._explains_failed_backup)
        yield from setup_warnings(self._settings)
        yield from restore_leftovers(self._settings)
        for folder in unfinished_deletions(self._settings):
            if failure := self._clock.problems.of_job(folder, DeletionJob.name).failure:
                yield Phrase("{vote}: {problem}", vote=folder.name, problem=with_cause(failure))
        yield from database_warnings(self._settings)

    def _explains_failed_backup(self, folder: Path) -> bool:
        problems = self._clock.problems
        return bool(problems.of_job(folder, BackupJob.name).found) or _has_root_cause(problems.of(folder))

    def _of_vote(self, folder: Path) -> Iterator[Phrase]:
        host, problems = self._clock.host, self._clock.problems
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
            yield from alert_sentences(folder.name, host.exchange(folder).status())


def alert_sentences(name: str, status: ExchangeStatus) -> Iterator[Phrase]:
    """Yield a vote's own alerts, each with its remedy and its cause."""
    if not status.abandoned:
        for alert in exchange_alerts(status):
            cause = Translated(alert.detail("en"), alert.detail("fr"))
            text = with_remedy(alert.kind, alert.text, name)
            yield with_cause(Problem(alert.kind, text, cause=cause))


def _has_root_cause(problems: list[Problem]) -> bool:
    return any(problem.kind in ROOT_CAUSES for problem in problems)


def with_cause(problem: Problem) -> Phrase:
    """Return a problem as the operator reads it."""
    return Joined(" ", filter(None, (problem.text, problem.cause)))
