# SPDX-License-Identifier: GPL-3.0-or-later
"""The scheduler's votes in a database: which have changed, the leases of their jobs, and the jobs that write.

Spec: BBD-13
"""

from __future__ import annotations

import logging
import math
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from evote._internal.clock import system_clock
from evote.errors import EvoteError, StorageError
from evote.phrases import Phrase
from evote.storage.sql_board.key_table import purge_keys
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, read_versions, vote_list
from evote.web._hosting.job_runner import JobRunner, Versions
from evote.web._hosting.jobs.job import BaseJob, BusyError, Run
from evote.web.elections.callbacks import job_context
from evote.web.elections.database.integrity_job import IntegrityJob
from evote.web.elections.database.job_rows import RowHeartbeat, RowProblems
from evote.web.elections.database.key_renewal import KeyRenewal
from evote.web.elections.database.message_jobs import MessageJob, message_jobs
from evote.web.elections.database.stage import Stage

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

log = logging.getLogger("evote.web")
_PURGE_AGAIN_SECONDS: Final = 60  # casts wait during each attempt
_STEP_SECONDS: Final = 3600  # as long as a step's lease is renewed


class _AdvanceJob(BaseJob[str]):
    """Takes the vote's due steps. The long ones have leases of their own."""

    name = "advance"
    deadline = _STEP_SECONDS

    def __init__(self, runner: DatabaseJobs) -> None:
        self._runner = runner

    def run(self, run: Run[str]) -> float:
        votes, now = self._runner.votes, self._runner.now()
        if not votes.advance(run.vote, "program"):
            raise BusyError
        next_time, next_pass = votes.act(run.vote, lambda stage: (stage.next_time(now), stage.next_pass(now)))
        # A restore may change nothing that is watched, and ticks are far apart anyway.
        return min(next_time, next_pass) if run.in_background or next_pass == math.inf else 0


class _SettleJob(BaseJob[str]):
    """Notes that a finished vote has told everybody everything, so that no scheduler opens it again."""

    name = "settle"
    failure = None

    def __init__(self, runner: DatabaseJobs) -> None:
        self._runner = runner

    def run(self, run: Run[str]) -> float:
        runner = self._runner
        if not (versions := runner.versions_when_done(run.vote)):
            raise BusyError
        stage = runner.stage(run.vote)
        if stage.is_finished:
            with stage.rows.locked(is_bookkeeping=True):
                if read_versions(stage.rows.database, [run.vote])[run.vote] in versions:
                    stage.settle(stage.rows.current_entry())
        return math.inf


class DatabaseJobs(JobRunner[str]):
    """The jobs of the votes that are not settled. Two queries tell which of those have changed."""

    def __init__(self, votes: DatabaseVotes) -> None:
        self.votes = votes
        self.heartbeat = RowHeartbeat(votes, self.now)
        self._key_renewal = KeyRenewal(votes, self.heartbeat)
        self._entries: dict[str, bytes] = {}
        self._stages: dict[str, Stage] = {}
        self._fresh_versions: dict[str, object] = {}
        self._clock_offset = 0.0
        self._next_purge = 0.0
        jobs = (_AdvanceJob(self), IntegrityJob(self), *message_jobs(self), _SettleJob(self))
        super().__init__(jobs, RowProblems(lambda name: self.stage(name).rows), self.now)

    def now(self) -> float:
        """Return the database's time as of the last `set_clock`, so that it costs no query, and outlasts a failure."""
        given = self.votes.given_clock
        return given() if given else system_clock() + self._clock_offset

    def set_clock(self) -> None:
        """Read the database's clock."""
        self._clock_offset = self.votes.settings.clock() - system_clock()

    def stage(self, name: str) -> Stage:
        """Return a vote; while the database is away, as it last was. Raises `Superseded` if it is gone."""
        try:
            stage = self.votes.stage(name)
        except EvoteError:
            if name not in self._stages:
                raise
            return self._stages[name]
        if stage is None:
            raise Superseded
        if name in self._entries:  # only those are dropped again
            self._stages[name] = stage
        return stage

    @contextmanager
    def holding(self, run: Run[str], stage: Stage, *, or_without: bool = False) -> Iterator[None]:
        """Hold a job's lease until its run is given up, or raise `BusyError`.

        With `or_without`, a database that takes no write does not stop the job.
        """

        def is_in_time(_age: int) -> bool:
            for report in self._report_overdue():  # under `tick`, no other thread watches the deadline
                report.join()
            return self._runs.get((run.vote, run.job)) is run

        with ExitStack() as stack:
            try:
                lease = stage.leases.holding(f"lease/{run.job}", "program", is_in_time=is_in_time)
                is_ours = stack.enter_context(lease)
            except StorageError as error:
                if isinstance(error, Superseded) or not or_without:
                    raise
                is_ours = True
            if not is_ours:
                raise BusyError
            yield

    def versions_when_done(self, name: str) -> Versions | None:
        """Return a vote's versions, if its steps have not failed and all its messages are delivered under them."""
        keys = [(name, job.name) for job in self.jobs.values() if isinstance(job, MessageJob)]
        if not self._unfinished.isdisjoint([*keys, (name, _AdvanceJob.name)]):
            return None
        versions = self._versions(name)
        return versions if all(self._is_idle(key, versions) for key in keys) else None

    def _work(self) -> dict[str, list[str]]:
        try:
            self._list_votes()
        except EvoteError as error:  # the jobs of the known votes will fail too, and say so
            log.error("The votes could not be listed: %s", error)  # noqa: TRY400
            self._fresh_versions = dict.fromkeys(self._entries)
        return {name: list(self.jobs) for name in self._entries}

    def _list_votes(self) -> None:
        self.set_clock()
        self.heartbeat.beat()
        database = self.votes.database()
        listed = vote_list(database).rows("") if database else {}
        unsettled = {name: data for name, data in listed.items() if not _is_settled(data)}
        for name, data in self._entries.items():
            if name not in unsettled or _id_of(data) != _id_of(unsettled[name]):
                self._stages.pop(name, None)
                self._forget(name)
        self._entries = unsettled
        self._fresh_versions = dict(read_versions(database, unsettled)) if database else {}
        self._key_renewal.run(listed)
        self.votes.review_open_stages()
        if database and time.monotonic() >= self._next_purge and not purge_keys(database):
            self._next_purge = time.monotonic() + _PURGE_AGAIN_SECONDS

    def _versions(self, vote: str) -> Versions:
        """The first call after `_work` costs no query."""
        if vote in self._fresh_versions:
            rows = self._fresh_versions.pop(vote, None)
        else:
            rows = None
            with suppress(EvoteError):  # no job is then idle
                if database := self.votes.database():
                    rows = read_versions(database, [vote])[vote]
        return rows, self.problems.version(vote)

    def _enter(self, run: Run[str], stack: ExitStack) -> bool:
        stack.enter_context(job_context(self.votes.settings, in_background=run.in_background))
        return True

    def _describe(self, error: Exception) -> Phrase:
        """`check` shows it in other processes, whose key or url may be right."""
        return Phrase("In the scheduler: {cause}", cause=super()._describe(error))

    def _excuse(self, run: Run[str], error: Exception) -> float | None:
        with suppress(EvoteError):  # the error is then a failure
            if isinstance(error, Superseded) or not self.votes.has(run.vote):
                return 0
        return None

    def _give_up(self, vote: str, job: str) -> None:
        """Only a callback is tried again beside its hung call. A step that is merely slow would get slower."""
        hung = self.jobs[job]
        if isinstance(hung, MessageJob):
            self._runs.pop((vote, job), None)
            hung.give_up(vote)
            self._threads.pop((vote, job), None)


@lru_cache(maxsize=4096)
def _parsed(entry: bytes) -> VoteEntry | None:
    with suppress(EvoteError):  # that vote's own jobs report it
        return VoteEntry.from_bytes(entry)
    return None


def _is_settled(data: bytes) -> bool:
    entry = _parsed(data)
    return bool(entry and entry.is_settled)


def _id_of(data: bytes) -> bytes:
    entry = _parsed(data)
    return entry.id if entry else b""
