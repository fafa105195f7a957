# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that calls `on_change`."""

from __future__ import annotations

import json
import math
from abc import abstractmethod
from collections.abc import Callable, Iterable
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from pathlib import Path
from typing import Final, get_args

from evote._internal.clock import Clock
from evote.errors import EvoteError
from evote.office.lifecycle import ExchangeStage
from evote.office.remote.status import Alert, ExchangeStatus, alert_of
from evote.storage.files import is_file, read_bounded, write_durably
from evote.storage.server_term import NotActive
from evote.web._hosting.host import Host
from evote.web._hosting.job_runner import RETRY_SECONDS
from evote.web._hosting.jobs.job import BaseJob, BusyError, Job, JobRun, Run
from evote.web._hosting.problems import Problem, V, exchange_alerts
from evote.web._hosting.result_publishing import is_published
from evote.web.elections.callbacks import call_on_change, news_of

_FILE: Final = "reported.json"
_UNKNOWN: Final = ExchangeStatus(
    stage="preparation", event="", mode="", participants=(), duties={}, awaited=(), act="", signers=(), decrypted=(),
    hold=False, frozen=True, server_held=False, has_key=False, meeting="", attempt="", stores_shares=False,
    remarks={}, remarks_closed=False, can_end=False, alerts=(),
)  # fmt: skip


class BaseReportJob(BaseJob[V]):
    """Reports each vote's status when it is news, even if the vote cannot be read or written."""

    name = "report"
    failure: Problem | None = None  # an alert would be a change, and so cause another call

    def __init__(self, on_change: Callable[[str, ExchangeStatus], object] | None, clock: Clock) -> None:
        self._on_change, self._clock = on_change, clock
        self._last_read: dict[V, ExchangeStatus] = {}
        self._last_known: dict[V, bytes] = {}
        self._unsaved: set[V] = set()
        self._failed_at: dict[V, float] = {}

    @abstractmethod
    def _next_time(self, run: Run[V]) -> float:
        """Return when the status may next change by itself."""

    @abstractmethod
    def _read_status(self, run: Run[V]) -> tuple[ExchangeStatus, bool]:
        """Return the status with every job's problems, and whether the results are published."""

    @abstractmethod
    def _problems(self, run: Run[V]) -> list[Problem]:
        """Return what is known to be wrong without a status."""

    @abstractmethod
    def _read_report(self, vote: V) -> bytes:
        """Return the last report that was saved."""

    @abstractmethod
    def _save_report(self, vote: V, report: bytes) -> None:
        """Save a report."""

    def _holding(self, run: Run[V]) -> AbstractContextManager[object]:  # noqa: ARG002
        """Return a context that keeps other schedulers out, unless the whole run does."""
        return nullcontext()

    def forget(self, vote: V) -> None:
        """Drop what is in memory about a vote."""
        self._unsaved.discard(vote)
        for kept in (self._last_read, self._last_known, self._failed_at):
            kept.pop(vote, None)

    def run(self, run: Run[V]) -> float:
        """Call `on_change` if the status is news, and note that only after it has returned."""
        vote = run.vote
        if not run.is_vote:
            return math.inf
        if run.in_background and 0 <= self._clock() - self._failed_at.get(vote, -math.inf) < RETRY_SECONDS:
            raise BusyError
        until = self._next_time(run)
        status = self._status(run)
        if status and (vote in self._unsaved or news_of(status) != self._last_report(vote)):
            with self._holding(run):
                self._report(run, status)
        return until

    def _report(self, run: Run[V], status: ExchangeStatus) -> None:
        vote, report = run.vote, news_of(status)
        if self._on_change and report != self._last_report(vote):  # the last holder may have reported it
            if not call_on_change(self._on_change, run.problems.name_of(vote), status):
                self._failed_at[vote] = self._clock()
                raise BusyError
            if not run.renew():  # a later status may have been reported meanwhile
                raise BusyError
            self._last_known[vote] = report
            self._unsaved.add(vote)
        with suppress(EvoteError, OSError):  # it stays in memory
            if vote in self._unsaved:
                self._save_report(vote, report)
            self._unsaved.discard(vote)

    def _last_report(self, vote: V) -> bytes:
        if vote not in self._unsaved:
            with suppress(EvoteError, OSError):  # what is in memory is used
                self._last_known[vote] = self._read_report(vote)
        return self._last_known.get(vote, b"")

    def _status(self, run: Run[V]) -> ExchangeStatus | None:
        """Return the status to report, or None if there is nothing to say yet."""
        vote = run.vote
        try:
            status, has_results = self._read_status(run)
        except NotActive:
            raise
        except (EvoteError, OSError):  # the job `advance` fails on it too
            name = run.problems.name_of(vote)
            status = _unknown_status(name, self._last_report(vote), self._last_read.get(vote))
            alerts = _without_delivery(map(alert_of, self._problems(run)))
            return replace(status, alerts=alerts) if alerts else None
        status = replace(status, alerts=_without_delivery(status.alerts))
        if status.stage == "ended" and not has_results:  # `ended` promises a result
            if not status.alerts:
                return None
            status = replace(status, stage="minutes")
        self._last_read[vote] = status
        return status


class ReportJob(Job, BaseReportJob[Path]):
    """That job for the votes in folders."""

    writes = False  # its callback may delete the vote
    delivers = True

    def __init__(self, host: Host, on_change: Callable[[str, ExchangeStatus], object]) -> None:
        Job.__init__(self, host)
        BaseReportJob.__init__(self, on_change, host.clock)

    def _next_time(self, run: JobRun) -> float:
        return self.next_step_time(run)

    def _read_status(self, run: JobRun) -> tuple[ExchangeStatus, bool]:
        status = self.host.exchange(run.vote).status()
        alerts = (*exchange_alerts(status), *map(alert_of, self._problems(run)))
        return replace(status, alerts=alerts), status.stage == "ended" and is_published(run.vote)

    def _problems(self, run: JobRun) -> list[Problem]:
        return run.problems.of(run.vote)

    def _read_report(self, vote: Path) -> bytes:
        return read_bounded(vote / _FILE, 1 << 16) if is_file(vote / _FILE) else b""

    def _save_report(self, vote: Path, report: bytes) -> None:
        if self.host.has(vote):  # the callback may have deleted the vote
            write_durably(vote / _FILE, report)


def _without_delivery(alerts: Iterable[Alert]) -> tuple[Alert, ...]:
    """That `notify` fails is no news about the vote."""
    return tuple(alert for alert in alerts if alert.kind != "delivery")


def _unknown_status(name: str, last_report: bytes, last_read: ExchangeStatus | None) -> ExchangeStatus:
    """Return a status with the last reported stage, in which nobody is awaited. All processes agree on those."""
    status = last_read or replace(_UNKNOWN, event=name)
    with suppress(ValueError, TypeError, LookupError):
        if (stage := json.loads(last_report)[0]) in get_args(ExchangeStage):
            status = replace(status, stage=stage)
    return replace(status, act="", awaited=())
