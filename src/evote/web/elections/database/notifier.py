# SPDX-License-Identifier: GPL-3.0-or-later
"""Calling `notify` and `on_change` for a vote in a database. It works even while the database or the key is missing.

Spec: RMT-15, BBD-13
"""

from __future__ import annotations

import math
from contextlib import ExitStack, suppress
from dataclasses import replace
from functools import partial
from typing import Final

from evote.errors import EvoteError, StorageError
from evote.office.remote.saved_problems import JobProblems, Problem
from evote.office.remote.status import ExchangeStatus, alert_of
from evote.storage.sql_board.named_votes import Superseded, VoteRows
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.notifications import Message, problem_messages
from evote.web._hosting.outbox import Outbox
from evote.web.elections.callbacks import call_notify, call_on_change, make_notification, news_of
from evote.web.elections.database.sealed import SealedStage
from evote.web.elections.database.stage import NOTIFIED, REPORTED, Stage
from evote.web.elections.report_job import unknown_status

_LEASE: Final = "lease/notify"


class _RowDeliveries(StoredDeliveries):
    def __init__(self, rows: VoteRows) -> None:
        super().__init__(rows.entry.id.hex())
        self.rows = rows

    def _read(self) -> bytes:
        return self.rows.plain.get(NOTIFIED, b"")

    def _write(self) -> bool:
        with self.rows.locked(at_any_stage=True):
            self.load()  # whoever forgets an old message holds no lease
            self.rows.plain[NOTIFIED] = self._to_bytes()
        return True


class Notifier:
    """What one scheduler knows of one vote's notifications."""

    def __init__(self, stage: Stage) -> None:
        self.vote_id = stage.rows.entry.id
        self._settings = stage.votes.settings
        self._deliveries = _RowDeliveries(stage.rows)
        self._outbox = Outbox(self._now)
        self._title = stage.name
        self._last_time = 0.0
        self._last_report = b""
        self._is_report_saved = True
        self._report_failed_at = -math.inf

    def _now(self) -> float:
        """Return the time of this run: the database may not answer now."""
        return self._last_time

    def run(self, stage: Stage, failure: Problem | None, now: float, *, in_background: bool) -> bool:
        """Deliver what is new, and tell whether that was all there is. `failure` is why the vote has not advanced."""
        self._last_time, self._deliveries.rows = now, stage.rows
        self._deliveries.load()
        status, messages = self._read(stage, failure)
        if status:
            self._deliveries.forget_ended({message.key for message in messages}, now)
        report = self._report_of(stage, status, failure)
        is_new = partial(self._is_new, stage, report)
        if all(map(self._deliveries.is_told, messages)) and not is_new():
            self._deliveries.save()
            return status is not None
        with ExitStack() as stack:
            try:
                if not stack.enter_context(stage.leases.holding(_LEASE, "program")):
                    return False
            except Superseded:
                raise
            except StorageError:  # then every scheduler tells the organiser, which is better than none
                pass
            self._deliveries.load()  # the last holder may have told some
            is_reported = not (report and is_new()) or self._report(
                stage, report, in_background=in_background
            )
            offer = partial(self._offer, stage)
            is_told = self._outbox.deliver(self._deliveries, messages, offer, in_background=in_background)
        return status is not None and is_reported and is_told

    def _read(self, stage: Stage, failure: Problem | None) -> tuple[ExchangeStatus | None, list[Message]]:
        """Return the status and every message; without a status, only the failure."""
        of_scheduler = list(problem_messages({"advance": JobProblems(failure=failure)}))
        try:
            status = stage.own_status()
            problems = stage.problems(status)
            messages = list(stage.messages(status, self._deliveries))
        except Superseded:
            raise
        except EvoteError:  # the vote fails to advance for the same reason, and that is what is told
            return None, of_scheduler
        self._title = status.event
        messages += [Message(f"problem {one.kind}", one.kind, one.text) for one in problems]
        status = replace(status, alerts=(*status.alerts, *map(alert_of, problems)))
        is_explained = any(alert.kind == "failure" for alert in status.alerts)
        return status, messages if is_explained else [*messages, *of_scheduler]

    def _offer(self, stage: Stage, message: Message, message_id: str) -> bool:
        """Without `notify`, every message counts as told, so that adding it later announces nothing old."""
        if not (notify := self._settings.notify):
            return True

        def deliver() -> bool:
            notification = make_notification(
                self._settings, stage.name, self._title, message, message_id, lambda: stage.accounts
            )
            call_notify(notify, notification)
            return True

        return stage.offer(message, self._deliveries, deliver)

    def _report_of(
        self, stage: Stage, status: ExchangeStatus | None, failure: Problem | None
    ) -> ExchangeStatus | None:
        """Return the status for `on_change`, or None if there is nothing to say yet."""
        if not self._settings.on_change:
            return None
        if status is None:
            last = unknown_status(stage.name, self._reported(stage))
            return replace(last, alerts=(alert_of(failure),)) if failure else None
        if status.stage == "ended" and not (isinstance(stage, SealedStage) and stage.is_published):
            return replace(status, stage="minutes") if status.alerts else None  # `ended` promises a result
        return status

    def _reported(self, stage: Stage) -> bytes:
        with suppress(EvoteError):  # what is in memory is used
            if self._is_report_saved:
                self._last_report = stage.rows.plain.get(REPORTED, b"")
        return self._last_report

    def _is_new(self, stage: Stage, report: ExchangeStatus | None) -> bool:
        return report is not None and news_of(report) != self._reported(stage)

    def _report(self, stage: Stage, status: ExchangeStatus, *, in_background: bool) -> bool:
        on_change = self._settings.on_change
        if in_background and 0 <= self._last_time - self._report_failed_at < job_runner.RETRY_SECONDS:
            return False
        if not (on_change and call_on_change(on_change, stage.name, status)):
            self._report_failed_at = self._last_time
            return False
        self._last_report, self._is_report_saved = news_of(status), False
        with suppress(EvoteError), stage.rows.locked(at_any_stage=True):  # it stays in memory
            stage.rows.plain[REPORTED] = self._last_report
            self._is_report_saved = True
        return True
