# SPDX-License-Identifier: GPL-3.0-or-later
"""The jobs that call `notify` and `on_change` for a vote in a database. Each takes its lease only when it has news.

The organiser's messages go out even while the database or the key is missing.

Spec: RMT-15, BBD-13
"""

from __future__ import annotations

import math
from contextlib import AbstractContextManager, suppress
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Final

from evote.errors import EvoteError, StateError
from evote.office.remote.saved_problems import Problem
from evote.office.remote.status import ExchangeStatus, alert_of
from evote.phrases import Phrase
from evote.storage.sql_board.named_votes import Superseded
from evote.web._hosting import job_runner
from evote.web._hosting.deliveries import Progress
from evote.web._hosting.heartbeat import SILENT_SECONDS
from evote.web._hosting.jobs.job import BaseJob, BusyError, Run
from evote.web._hosting.notifications import UNDELIVERED, Message
from evote.web._hosting.outbox import Outbox
from evote.web.elections.announce_job import note_proxy_offer
from evote.web.elections.callbacks import call_notify, make_notification
from evote.web.elections.database import mailings
from evote.web.elections.database.job_rows import REPORTED, RowDeliveries
from evote.web.elections.database.mailing_round import MailingRound
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.proof_rows import ProofRows
from evote.web.elections.database.served_url import organiser_page
from evote.web.elections.database.stage import FOR_CHECK, Stage
from evote.web.elections.proof_by_mail import ProofSender
from evote.web.elections.report_job import BaseReportJob

if TYPE_CHECKING:
    from evote.web.elections.database.jobs import DatabaseJobs

_CALL_SECONDS: Final = 120


class MessageJob(BaseJob[str]):
    """A job that calls the host. Its deadline is that of one call."""

    deadline: float = _CALL_SECONDS
    retries_at_once = True  # each message has its own delay
    failure: Problem | None = UNDELIVERED
    when_hung = Phrase(
        "A call of notify or on_change has not finished in time, and will be made again. Give its connections a "
        "timeout."
    )

    def __init__(self, runner: DatabaseJobs) -> None:
        self._runner = runner
        self._settings = runner.votes.settings

    def give_up(self, vote: str) -> None:
        """Learn that the present call has missed its deadline, and that another run will follow."""

    def _has_other(self, callback: str) -> bool:
        """Tell whether a scheduler has lately had a callback. What is for it then waits, even while it is down."""
        return any(callback in beat.callbacks for beat in self._runner.heartbeat.recent())

    def _wait(self) -> BusyError:
        return BusyError(self._runner.now() + job_runner.RETRY_SECONDS)


class _NotifyJob(MessageJob):
    """Tells the organiser and the trustees what they must know."""

    name = "notify"

    def __init__(self, runner: DatabaseJobs) -> None:
        super().__init__(runner)
        self._outbox = Outbox(runner.now)
        self._deliveries: dict[str, RowDeliveries] = {}
        self._titles: dict[str, str] = {}

    def forget(self, vote: str) -> None:
        self._deliveries.pop(vote, None)
        self._titles.pop(vote, None)

    def give_up(self, vote: str) -> None:
        if deliveries := self._deliveries.get(vote):
            self._deliveries[vote] = deliveries.successor()
            self._outbox.give_up(deliveries)

    def _load(self, stage: Stage) -> RowDeliveries:
        deliveries = self._deliveries.setdefault(stage.name, RowDeliveries(stage.rows))
        deliveries.load()
        return deliveries

    def run(self, run: Run[str]) -> float:
        stage, now = self._runner.stage(run.vote), self._runner.now()
        deliveries = self._load(stage)
        try:
            messages, until = self._read(run, stage, deliveries), stage.next_time(now)
        except Superseded:
            raise
        except EvoteError:  # the vote fails to advance for the same reason, and that is what is told
            self._deliver(run, stage, deliveries, list(map(_message_of, _failures(run))))
            raise self._wait() from None
        if copied := [message for message in messages if message.kind == "copy"]:
            messages = copied  # anything else is for the vote's own site to tell
        else:
            until = min(until, deliveries.forget_ended({message.key for message in messages}, now))
        self._deliver(run, stage, deliveries, messages)
        return until

    def _read(self, run: Run[str], stage: Stage, deliveries: RowDeliveries) -> list[Message]:
        status = stage.own_status()
        self._titles[run.vote] = status.event
        run.problems.report(run.vote, FOR_CHECK, stage.problems_for_check(status))
        problems = stage.problems(status, run.problems.by_job(run.vote))
        return [
            *stage.messages(status, deliveries),
            *(_message_of(problem) for problem in problems if problem.kind != "delivery"),
        ]

    def _deliver(
        self, run: Run[str], stage: Stage, deliveries: RowDeliveries, messages: list[Message]
    ) -> None:
        untold = [message for message in messages if not deliveries.is_told(message)]
        if not (untold and self._settings.notify):
            self._leave(deliveries, untold)
            deliveries.save()
            return
        # Without a lease every scheduler tells the organiser, which is better than none. Voters would be flooded.
        with self._runner.holding(run, stage, or_without=untold[0].audience != "voters"):
            deliveries.load()  # the last holder may have told some
            offer = partial(self._offer, stage, deliveries)
            self._outbox.deliver(
                deliveries, messages, offer, in_background=run.in_background, renew=run.renew
            )

    def _leave(self, deliveries: RowDeliveries, untold: list[Message]) -> None:
        """Leave messages to a scheduler that has `notify`. If none comes, adding it later must announce nothing old."""
        if untold and self._has_other("notify"):
            raise self._wait()
        now = self._runner.now()
        events = [message for message in untold if message.is_event]
        for message in events:
            if not (dropped_at := deliveries.progress(message).retry_at):
                deliveries.note_progress(message, Progress(retry_at=now + SILENT_SECONDS))
            elif now >= dropped_at:
                deliveries.note(message, now)
        if not all(map(deliveries.is_told, events)):
            raise self._wait()

    def _offer(
        self, stage: Stage, deliveries: RowDeliveries, message: Message, message_id: str
    ) -> bool | None:
        def deliver() -> bool:
            title = self._titles.get(stage.name, stage.name)
            page = organiser_page(stage) if message.audience == "organiser" else ""
            notification = make_notification(
                self._settings, stage.name, title, message, message_id, lambda: stage.accounts, page
            )
            call_notify(self._settings.notify, notification)
            return True

        if any(key not in deliveries.told_keys() for key in message.after):
            return False
        note_proxy_offer(deliveries, message)
        return stage.offer(message, deliveries, deliver)


def _failures(run: Run[str]) -> list[Problem]:
    """Return why a vote that cannot be read has not advanced. That its other jobs fail too is no news."""
    failures = (known.failure for known in run.problems.by_job(run.vote).values())
    return [failure for failure in failures if failure and failure.kind == "failure"]


def _message_of(problem: Problem) -> Message:
    cause = str(problem.cause) if problem.kind == "failure" else ""
    return Message(f"problem {problem.kind}", problem.kind, problem.text, cause=cause)


class _AnnounceJob(_NotifyJob):
    """Tells the voters. It runs apart, since a long roll must not delay the organiser's messages."""

    name = "announce"

    def run(self, run: Run[str]) -> float:
        stage = self._runner.stage(run.vote)
        deliveries = self._load(stage)
        try:
            stage.verify_not_a_copy()
            messages = stage.announcements(deliveries)
            self._titles[run.vote] = stage.plan.event if messages else ""
        except EvoteError:  # the job `advance` reports it
            raise self._wait() from None
        self._deliver(run, stage, deliveries, messages)
        return math.inf


class _MailingJob(_NotifyJob):
    """Delivers the mailings that were asked for. It runs apart, so that none delays the news of a cancellation."""

    name = mailings.JOB

    def __init__(self, runner: DatabaseJobs) -> None:
        super().__init__(runner)
        # By vote and key, so that a retry sorts no roll.
        self._rounds: dict[str, dict[str, MailingRound]] = {}

    def forget(self, vote: str) -> None:
        super().forget(vote)
        self._rounds.pop(vote, None)

    def run(self, run: Run[str]) -> float:
        stage = self._runner.stage(run.vote)
        deliveries = self._load(stage)
        try:
            # With the vote's key, the places at which a reminder has failed would tell who had not voted by then.
            deliveries.forget_progress(partial(mailings.is_past_reminder, stage))
            rounds = self._rounds[run.vote] = self._due(stage, deliveries)
            messages = [one.message for one in rounds.values()]
        except EvoteError:  # the job `advance` reports it
            raise self._wait() from None
        if messages:
            self._deliver(run, stage, deliveries, messages)
        return math.inf

    def _due(self, stage: Stage, deliveries: RowDeliveries) -> dict[str, MailingRound]:
        requests = mailings.read_requests(stage).values()
        untold = (one for one in requests if not deliveries.is_told(one.message))
        due = [one for one in untold if mailings.course_of(stage, one) == "due"]
        if not (due and isinstance(stage, OnBoard)):
            return {}
        stage.organiser.look_for_gaps()  # or this job could be the first to run after a restore
        known = self._rounds.get(stage.name, {}).values()
        kept = {one.request.key: one for one in known if one.stage is stage and one.request in due}
        return {one.key: kept.get(one.key) or MailingRound(stage, one) for one in due}

    def _leave(self, _deliveries: RowDeliveries, untold: list[Message]) -> None:
        """A mailing never counts as told without its calls."""
        if untold:
            raise self._wait() if self._has_other("notify") else StateError(mailings.NO_NOTIFY)

    def _offer(
        self, stage: Stage, deliveries: RowDeliveries, message: Message, message_id: str
    ) -> bool | None:
        mailing, (voter,) = self._rounds.get(stage.name, {}).get(message.key), message.recipients
        if not (mailing and mailing.is_due(self._runner.now())):
            return False
        if not mailing.concerns(voter):
            return None
        worded = replace(message, wording=partial(mailing.word, voter))
        return super()._offer(stage, deliveries, worded, mailing.secret_id(message_id))


class _ReportJob(MessageJob, BaseReportJob[str]):
    """Calls `on_change`. Only a call that hangs is a failure, of which `on_change` itself is not told."""

    def __init__(self, runner: DatabaseJobs) -> None:
        MessageJob.__init__(self, runner)
        BaseReportJob.__init__(self, self._settings.on_change, runner.now)

    def run(self, run: Run[str]) -> float:
        with suppress(EvoteError):  # the status is then reported as unknown
            if not (self._settings.on_change or self._has_other("on_change")):
                return math.inf
        return super().run(run)

    def _next_time(self, run: Run[str]) -> float:
        with suppress(EvoteError):  # `_read_status` meets it too
            return self._runner.stage(run.vote).next_time(self._runner.now())
        return self._wait().until

    def _read_status(self, run: Run[str]) -> tuple[ExchangeStatus, bool]:
        stage = self._runner.stage(run.vote)
        status = stage.own_status()
        problems = stage.problems(status, run.problems.by_job(run.vote))
        return replace(status, alerts=(*status.alerts, *map(alert_of, problems))), stage.is_published

    def _problems(self, run: Run[str]) -> list[Problem]:
        return _failures(run)

    def _holding(self, run: Run[str]) -> AbstractContextManager[object]:
        if not self._settings.on_change:
            raise self._wait()
        return self._runner.holding(run, self._runner.stage(run.vote), or_without=True)

    def _read_report(self, vote: str) -> bytes:
        return self._runner.stage(vote).rows.plain.get(REPORTED, b"")

    def _save_report(self, vote: str, report: bytes) -> None:
        rows = self._runner.stage(vote).rows
        with rows.locked(is_bookkeeping=True):
            rows.plain[REPORTED] = report


class _ProofJob(MessageJob):
    """Passes the proofs of voting to `notify`."""

    name = "proofs"

    def __init__(self, runner: DatabaseJobs) -> None:
        super().__init__(runner)
        self._senders: dict[str, ProofSender] = {}

    def forget(self, vote: str) -> None:
        self._senders.pop(vote, None)

    def run(self, run: Run[str]) -> float:
        stage = self._runner.stage(run.vote)
        try:
            served = self._runner.votes.served(run.vote) if ProofRows(stage.rows).read() else None
        except EvoteError:  # the job `advance` reports it
            raise self._wait() from None
        if served is None:
            return math.inf
        sender = self._senders.setdefault(run.vote, ProofSender(self._settings))
        holding = partial(self._runner.holding, run, stage)
        if not sender.run(served, in_background=run.in_background, holding=holding, renew=run.renew):
            raise BusyError  # so that the failure stands
        if ProofRows(stage.rows).read():  # they are still to expire
            run.problems.set_failure(run.vote, run.job, None)
            raise self._wait()
        return math.inf


def message_jobs(runner: DatabaseJobs) -> list[MessageJob]:
    """Return them all, in the order in which `tick` runs them."""
    return [job(runner) for job in (_ReportJob, _NotifyJob, _AnnounceJob, _MailingJob, _ProofJob)]
