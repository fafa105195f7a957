# SPDX-License-Identifier: GPL-3.0-or-later
"""The job that calls `on_change`."""

from __future__ import annotations

import json
import math
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Final, get_args

from evote.errors import EvoteError
from evote.office.lifecycle import ExchangeStage
from evote.office.remote.status import ExchangeStatus
from evote.storage.files import read_bounded, write_durably
from evote.storage.server_term import NotActive
from evote.web._hosting import job_runner
from evote.web._hosting.host import Host
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.problems import exchange_alerts
from evote.web._hosting.result_publishing import is_published
from evote.web.elections.callbacks import call_on_change, news_of

_FILE: Final = "reported.json"
_UNKNOWN: Final = ExchangeStatus(
    stage="preparation", event="", mode="", participants=(), duties={}, awaited=(), act="", signers=(), decrypted=(),
    hold=False, frozen=True, server_held=False, has_key=False, meeting="", attempt="", stores_shares=False,
    remarks={}, remarks_closed=False, can_end=False, alerts=(),
)  # fmt: skip


class ReportJob(Job):
    """Reports each vote's status when it is news, even if the vote's files cannot be read or written."""

    name = "report"
    writes = False  # its callback may delete the vote
    delivers = True
    failure = None  # an alert would be a change, and so cause another call

    def __init__(self, host: Host, on_change: Callable[[str, ExchangeStatus], object]) -> None:
        super().__init__(host)
        self._on_change = on_change
        self._last_read: dict[Path, ExchangeStatus] = {}
        self._unsaved: dict[Path, bytes] = {}
        self._failed_at: dict[Path, float] = {}

    def forget(self, folder: Path) -> None:
        """Drop what is in memory about a vote."""
        for kept in (self._last_read, self._unsaved, self._failed_at):
            kept.pop(folder, None)

    def run(self, run: JobRun) -> float:
        """Call `on_change` if the status is news, and note that only after it has returned."""
        folder = run.folder
        if not run.is_vote:
            return math.inf
        if (
            run.in_background
            and 0 <= self.host.clock() - self._failed_at.get(folder, -math.inf) < job_runner.RETRY_SECONDS
        ):
            return 0
        until = self.next_step_time(run)
        if not (status := self._status(run)):
            return until
        report = news_of(status)
        if report != self._last_report(folder):
            if not call_on_change(self._on_change, folder.name, status):
                self._failed_at[folder] = self.host.clock()
                return 0
            self._unsaved[folder] = report
        with suppress(EvoteError, OSError):  # it stays in memory
            if folder in self._unsaved and self.host.has(folder):  # the callback may have deleted the vote
                write_durably(folder / _FILE, report)
            self._unsaved.pop(folder, None)
        return until

    def _last_report(self, folder: Path) -> bytes:
        try:
            return self._unsaved.get(folder) or read_bounded(folder / _FILE, 1 << 16)
        except (EvoteError, OSError):  # a repeated report is better than a lost one
            return b""

    def _status(self, run: JobRun) -> ExchangeStatus | None:
        """Return the status with every job's problems, or None if there is nothing to say yet."""
        folder = run.folder
        # That `notify` fails is no news about the vote.
        alerts = tuple(alert for alert in run.problems.alerts(folder) if alert.kind != "delivery")
        try:
            status = self.host.exchange(folder).status()
            if status.stage == "ended" and not is_published(folder):  # `ended` promises a result
                if not alerts:
                    return None
                status = replace(status, stage="minutes")
        except NotActive:
            raise
        except (EvoteError, OSError):  # the job `advance` fails on it too
            last = unknown_status(folder.name, self._last_report(folder), self._last_read.get(folder))
            return replace(last, alerts=alerts) if alerts else None
        self._last_read[folder] = status
        return replace(status, alerts=(*exchange_alerts(status), *alerts))


def unknown_status(name: str, last_report: bytes, last_read: ExchangeStatus | None = None) -> ExchangeStatus:
    """Return a status with the last reported stage, in which nobody is awaited. All processes agree on those."""
    status = last_read or replace(_UNKNOWN, event=name)
    with suppress(ValueError, TypeError, LookupError):
        if (stage := json.loads(last_report)[0]) in get_args(ExchangeStage):
            status = replace(status, stage=stage)
    return replace(status, act="", awaited=())
