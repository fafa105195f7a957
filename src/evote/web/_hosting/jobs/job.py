# SPDX-License-Identifier: GPL-3.0-or-later
"""What every job of the scheduler has in common.

A job derives what is due from what the vote has stored, so any process can repeat it after a crash.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Generic

from evote.office.remote.status import STEP_FAILED
from evote.phrases import Phrase
from evote.web._hosting.host import Host
from evote.web._hosting.problems import Problem, StoredProblems, V


class BusyError(Exception):
    """A job cannot finish just now. That is no new failure, and it runs again from `until`, or after a change."""

    def __init__(self, until: float = 0) -> None:
        super().__init__()
        self.until = until


class MissingVoteError(FileNotFoundError):
    """Raised by `Host.has` for a vote that has vanished without being deleted."""

    def __init__(self, problem: Problem) -> None:
        super().__init__(str(problem.text))
        self.problem = problem


@dataclass(frozen=True)
class Run(Generic[V]):
    """One run of a job.

    Attributes:
        vote: Its folder or its name, or one of the job's own units.
        job: The job's name.
        problems: What all jobs have found.
        in_background: Whether it has its own thread, and may start a process. Under `tick` it has not.
        is_unchanged: Whether the vote is as at the last look. If not, the time that the job returns is ignored.
        is_vote: Whether it is no unit.
        renew: Starts the time until the deadline again. It returns False once the run is given up.
    """

    vote: V
    job: str
    problems: StoredProblems[V]
    in_background: bool = False
    is_unchanged: bool = False
    is_vote: bool = True
    renew: Callable[[], bool] = lambda: True

    def report(self, found: Iterable[Problem]) -> None:
        """State everything that this job finds wrong now. It stands until the next call, in any process."""
        self.problems.report(self.vote, self.job, found)


JobRun = Run[Path]


class BaseJob(ABC, Generic[V]):
    """One duty towards every vote.

    Attributes:
        name: Names its lock or lease, and its saved problems.
        deadline: After how many seconds a run counts as hung.
        retries_at_once: Whether it runs at the next look after a failure, and not after `RETRY_SECONDS`.
        failure: What an exception or a missed deadline becomes; None if it is only logged.
        when_hung: The cause to give for a missed deadline, if it is known.
    """

    name: str
    deadline: float = 600
    retries_at_once = False
    failure: Problem | None = Problem("failure", STEP_FAILED)
    when_hung: Phrase | None = None

    def time_allowed(self, vote: V, /) -> float:  # noqa: ARG002
        """Return the deadline of a run that starts now. It never raises."""
        return self.deadline

    def forget(self, vote: V, /) -> None:
        """Drop what is in memory about a vote that is gone."""

    @abstractmethod
    def run(self, run: Run[V]) -> float:
        """Do what is due, and return the time before which nothing more is.

        It is called sooner if the vote changes, in another process, and after `MAX_IDLE_SECONDS`.
        """


class Job(BaseJob[Path]):
    """One that works on a folder, under a file lock.

    Attributes:
        writes: Whether it may change a vote, so that `VoteScheduler.paused` must wait for it.
        delivers: Whether it tells people of problems, and so runs even if its vote or its lock cannot be opened.
        delivers_first: Whether it starts before the other jobs that deliver.
    """

    writes = True
    delivers = False
    delivers_first = False

    def __init__(self, host: Host) -> None:
        self.host = host

    def units(self) -> Sequence[Path] | None:
        """Return the folders on which it works, if they are not the votes. Their files are not watched."""
        return None

    def lock_path(self, folder: Path) -> Path:
        """Return the file that is locked while it runs."""
        return self.host.lock_path(folder, self.name)

    def first_look(self, folder: Path) -> None:
        """Look at a vote, without a lock, before this process runs any job that may change it."""

    def next_step_time(self, run: JobRun) -> float:
        """Return when the vote's status may next change by itself. Ask before working, or a time may be missed."""
        try:
            return self.host.exchange(run.vote).idle_until() if run.is_unchanged else 0
        except Exception:  # noqa: BLE001 - `advance` meets it too, and repairs or reports it
            return 0
