# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with each served vote. It is saved when possible, and otherwise kept in memory."""

from __future__ import annotations

import logging
from abc import ABC, abstractmethod
from collections.abc import Hashable, Iterable
from pathlib import Path
from typing import Generic, TypeVar

from evote.office.remote.saved_problems import JobProblems, read_problems, save_problems
from evote.office.remote.saved_problems import Problem as Problem  # noqa: PLC0414 - for jobs and hosts
from evote.office.remote.status import Alert, ExchangeStatus
from evote.phrases import Translated as Translated  # noqa: PLC0414

log = logging.getLogger("evote.web")


V = TypeVar("V", bound=Hashable)
"""A vote, as a scheduler knows it: its folder, or its name in a database."""


class StoredProblems(ABC, Generic[V]):
    """The problems of all votes, as one process knows them. No method raises because of a disk or a database."""

    def __init__(self) -> None:
        self._unsaved: dict[V, dict[str, JobProblems]] = {}

    @abstractmethod
    def name_of(self, vote: V) -> str:
        """Return a vote's name, for the log."""

    @abstractmethod
    def _read(self, vote: V) -> dict[str, JobProblems]:
        """Return the saved problems by job."""

    @abstractmethod
    def _save(self, vote: V, job: str, known: JobProblems) -> bool:
        """Replace a job's saved problems, and tell whether that was possible."""

    def by_job(self, vote: V) -> dict[str, JobProblems]:
        """Return what is known from each job that has problems."""
        return self._read(vote) | self._unsaved.get(vote, {})

    def of_job(self, vote: V, job: str) -> JobProblems:
        """Return what is known from one job."""
        return self.by_job(vote).get(job, JobProblems())

    def of(self, vote: V) -> list[Problem]:
        """Return all of a vote's problems."""
        return [problem for known in self.by_job(vote).values() for problem in known.problems]

    def version(self, vote: V) -> object:
        """Return a value that changes with the problems that are not saved."""
        return tuple(self._unsaved.get(vote, {}).values())

    def report(self, vote: V, job: str, found: Iterable[Problem]) -> None:
        """Replace everything that a job has found. What is new is logged."""
        before, found = self.of_job(vote, job), tuple(found)
        for problem in found:
            if all(problem.kind != known.kind for known in before.found):
                text = f"{problem.text} {problem.cause or ''}".strip()
                log.error("The vote %s: %s", self.name_of(vote), text)
        self._replace(vote, job, before, before._replace(found=found))

    def set_failure(self, vote: V, job: str, failure: Problem | None, retry_at: float = 0) -> None:
        """Note why a job has not finished, or with None that it has. Its earlier findings stay."""
        before = self.of_job(vote, job)
        self._replace(vote, job, before, JobProblems(before.found, failure, retry_at))

    def retry_now(self, vote: V) -> None:
        """Have every process run the jobs that have problems again, without the usual delay."""
        for job, known in self.by_job(vote).items():
            self._save(vote, job, known._replace(retry_at=0))

    def forget(self, vote: V) -> None:
        """Drop what is in memory about a vote that is gone."""
        self._unsaved.pop(vote, None)

    def _replace(self, vote: V, job: str, before: JobProblems, after: JobProblems) -> None:
        unsaved, is_changed = self._unsaved.setdefault(vote, {}), before.to_bytes() != after.to_bytes()
        if is_changed:
            unsaved[job] = after  # first, since the disk may hang
        if job in unsaved and self._save(vote, job, after):
            unsaved.pop(job, None)


class Problems(StoredProblems[Path]):
    """Those of the votes in folders."""

    def name_of(self, vote: Path) -> str:
        """Return the folder's name."""
        return vote.name

    def _read(self, vote: Path) -> dict[str, JobProblems]:
        return read_problems(vote)

    def _save(self, vote: Path, job: str, known: JobProblems) -> bool:
        return save_problems(vote, job, known)


def exchange_alerts(status: ExchangeStatus) -> list[Alert]:
    """Return those alerts of a status that are not a job's saved problems."""
    return [alert for alert in status.alerts if not isinstance(alert.text, Translated)]
