# SPDX-License-Identifier: GPL-3.0-or-later
"""`tick` and `run` for the votes in a database. Any number of processes may run them; leases spare them the same work.

Spec: BBD-13, BBD-21
"""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from threading import Thread
from typing import TYPE_CHECKING, NoReturn

from evote._internal.clock import system_clock
from evote.errors import EvoteError
from evote.office.remote.saved_problems import Problem
from evote.office.remote.status import STEP_FAILED
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, vote_list
from evote.web._hosting import job_runner
from evote.web._hosting.host import describe_failure
from evote.web._hosting.host_key_checks import OLDER_KEYS_UNUSED
from evote.web.elections.callbacks import job_context
from evote.web.elections.database.heartbeat import RowHeartbeat
from evote.web.elections.database.notifier import Notifier
from evote.web.elections.database.proof_rows import ProofRows
from evote.web.elections.database.stage import Stage
from evote.web.elections.proof_by_mail import ProofSender

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

log = logging.getLogger("evote.web")


class Scheduler:
    """Advances each vote, and has the host told what is new."""

    def __init__(self, votes: DatabaseVotes) -> None:
        self._votes = votes
        self.heartbeat = RowHeartbeat(votes)
        # Of the unsettled votes; while the database is away, as they last were.
        self._stages: dict[str, Stage] = {}
        self._notifiers: dict[str, Notifier] = {}
        self._senders: dict[str, ProofSender] = {}
        self._failures: dict[str, Problem] = {}
        self._retry_at: dict[tuple[str, str], float] = {}
        self._threads: dict[tuple[str, str], Thread] = {}
        self._has_freed_older_keys = False

    def tick(self) -> None:
        """Do what is due in every vote, in this thread."""
        for name in self._look():
            self._advance(name, in_background=False)
            self._notify(name, in_background=False)
            self._send_proofs(name, in_background=False)

    def run(self) -> NoReturn:
        """Start each vote's jobs again and again, each in a thread of its own."""
        while True:
            self.start_due()
            time.sleep(job_runner.POLL_SECONDS)

    def start_due(self) -> list[Thread]:
        """Start the jobs that are not running, and return their threads."""
        self._threads = {key: thread for key, thread in self._threads.items() if thread.is_alive()}
        jobs: dict[str, Callable[..., None]] = {
            "advance": self._advance,
            "notify": self._notify,
            "proofs": self._send_proofs,
        }
        started = []
        for name in self._look():
            for job, work in jobs.items():
                is_due = time.monotonic() >= self._retry_at.get((name, job), 0)
                if is_due and (name, job) not in self._threads:
                    thread = Thread(target=partial(work, name, in_background=True), daemon=True)
                    self._threads[name, job] = thread
                    thread.start()
                    started.append(thread)
        return started

    def _look(self) -> list[str]:
        """Return the names of the votes that may have something to do."""
        try:
            self.heartbeat.beat()
            database = self._votes.database()
            entries = vote_list(database).rows("") if database else {}
            names = [name for name, entry in entries.items() if not _is_settled(entry)]
            # Even afterwards, a worker that lags may create a vote under an older key.
            self._renew_keys(names if self._has_freed_older_keys else list(entries))
            self._votes.review_open_stages()
        except EvoteError as error:  # the jobs of the known votes will fail too, and say so
            log.error("The votes could not be listed: %s", error)  # noqa: TRY400
            return list(self._stages)
        for gone in self._stages.keys() - names:
            for kept in (self._stages, self._notifiers, self._senders, self._failures):
                kept.pop(gone, None)
        return names

    def _renew_keys(self, names: list[str]) -> None:
        """Store every vote's key under the newest site key, and say when the others can go."""
        if len(self._votes.settings.key.keys) < 2:
            return
        stored = [self._renew_key(name) for name in names]
        if None in stored or self._has_freed_older_keys:
            return
        # Not while the other keys are only announced, as in OLD,NEW: they are then about to be needed.
        used = {key for ids in stored for key in ids or ()}
        if not used or used & {key.id for key in self._votes.settings.key.keys[1:]}:
            self._has_freed_older_keys = True
            log.warning(OLDER_KEYS_UNUSED)

    def _renew_key(self, name: str) -> list[str] | None:
        """Return the ids of the site keys that open a vote; None if the newest may not."""
        with suppress(EvoteError):  # `check` names it
            stage = self._votes.stage(name)
            if stage is None or stage.rows.entry.stage == "closed":
                return []
            stage.rows.renew_key()
            return stage.rows.key_ids()
        return None

    def _advance(self, name: str, *, in_background: bool) -> None:
        try:
            with job_context(self._votes.settings, in_background=in_background):
                if stage := self._votes.stage(name):
                    self._stages[name] = stage
                    self._votes.advance(name, "program")
        except Exception as error:  # noqa: BLE001 - whatever it is, the organiser is told and other votes go on
            cause = describe_failure(error)
            log.error("The vote %s could not advance, and will be tried again: %s", name, cause)  # noqa: TRY400
            self._failures[name] = Problem("failure", STEP_FAILED, cause=cause)
            self._retry_at[name, "advance"] = time.monotonic() + job_runner.RETRY_SECONDS
        else:
            self._failures.pop(name, None)

    def _notify(self, name: str, *, in_background: bool) -> None:
        stage, now = self._stages.get(name), system_clock()
        with suppress(EvoteError):  # the organiser must hear of that too
            stage, now = self._votes.stage(name), self._votes.settings.clock()
        if stage is None:
            return
        self._stages[name] = stage
        notifier = self._notifiers.get(name)
        if notifier is None or notifier.vote_id != stage.rows.entry.id:
            notifier = self._notifiers[name] = Notifier(stage)
        try:
            with job_context(self._votes.settings, in_background=in_background):
                self._notify_and_settle(stage, notifier, now, in_background=in_background)
        except Superseded:
            pass
        except Exception as error:  # noqa: BLE001 - the callback's own was logged, and other votes go on
            log.error("A message of the vote %s was not sent: %s", name, describe_failure(error))  # noqa: TRY400
            stage.note_delivery("notify", has_failed=True)

    def _notify_and_settle(
        self, stage: Stage, notifier: Notifier, now: float, *, in_background: bool
    ) -> None:
        before = None
        with suppress(EvoteError):  # it is then not settled
            before = stage.rows.current_entry() if stage.is_finished else None  # first: that makes news
        if not notifier.run(stage, self._failures.get(stage.name), now, in_background=in_background):
            return
        stage.note_delivery("notify", has_failed=False)
        if before:
            with stage.rows.locked() as entry:
                if entry == before and not ProofRows(stage.rows).read():
                    stage.settle(entry)

    def _send_proofs(self, name: str, *, in_background: bool) -> None:
        stage, has_entries = self._stages.get(name), False
        with suppress(EvoteError):  # the other jobs report a database that is away
            has_entries = bool(stage and ProofRows(stage.rows).read())
        try:
            if stage and has_entries and (served := self._votes.served(name)):
                sender = self._senders.setdefault(name, ProofSender(self._votes.settings))
                holding = partial(stage.leases.holding, "lease/proofs", "program")
                with job_context(self._votes.settings, in_background=in_background):
                    if sender.run(served, in_background=in_background, holding=holding):
                        stage.note_delivery("proofs", has_failed=False)
        except Superseded:
            pass
        except Exception as error:  # noqa: BLE001 - the callback's own was logged, and other votes go on
            log.error("A proof of voting in the vote %s was not sent: %s", name, describe_failure(error))  # noqa: TRY400
            if stage:
                stage.note_delivery("proofs", has_failed=True)


def _is_settled(entry: bytes) -> bool:
    with suppress(EvoteError):  # that vote's own jobs report it
        return VoteEntry.from_bytes(entry).is_settled
    return False
