# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote in a database as one process holds it open: what its three stages have in common.

Spec: BBD-20, BBD-13
"""

from __future__ import annotations

import json
import logging
import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from functools import cached_property
from typing import TYPE_CHECKING, Final, TypeVar

from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote.board.running import Caller
from evote.errors import EvoteError
from evote.office.remote.saved_problems import JobProblems, Problem
from evote.office.remote.status import STEP_FAILED, ExchangeStatus, alert_of
from evote.storage.sql_board.leases import Leases
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, VoteRows
from evote.web._board.background_passes import BackgroundPasses
from evote.web._board.organiser import BoardOrganiser
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.host import describe_failure
from evote.web._hosting.notifications import UNDELIVERED, Message
from evote.web.elections.callbacks import job_context
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.trustee_accounts import TrusteeAccounts
from evote.web.elections.vote import Vote
from evote.web.served_interfaces import ServedExchange

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

log = logging.getLogger("evote.web")
T = TypeVar("T")
Organiser = Vote | BoardOrganiser
"""What takes the organiser's decisions, before and after the vote has its board."""

SECRET: Final = "secret"  # noqa: S105 - the name of a row
ROLL: Final = "roll"
NAMES: Final = "names"
DRAFT: Final = "draft"
ACCOUNTS: Final = "accounts"
NOTIFIED: Final = "notified"
REPORTED: Final = "reported"
_PROBLEMS: Final = "problems"
_UNDELIVERED: Final = "undelivered/"
_POLL_SECONDS: Final = 0.5
_PATIENCE_SECONDS: Final = 5


def try_briefly(attempt: Callable[[], bool]) -> bool:
    """Repeat an attempt while another process's step is in its way, but not for long: other votes wait meanwhile."""
    deadline = time.monotonic() + _PATIENCE_SECONDS
    while not (is_done := attempt()) and time.monotonic() < deadline:
        time.sleep(_POLL_SECONDS)
    return is_done


class Stage(ABC):
    """One vote at one stage. Threads can share it. Any member may raise `Superseded`.

    Attributes:
        last_used: By the monotonic clock.
        last_marks: Those of `Context`. They pass from stage to stage, since a restore may undo the whole board.
    """

    def __init__(self, votes: DatabaseVotes, rows: VoteRows) -> None:
        self.votes = votes
        self.rows = rows
        self.name = rows.name
        # At any stage, since the step that leads to the next one must release its lease too.
        self.leases = Leases(rows.database, rows.private, lambda: rows.locked(at_any_stage=True))
        self.last_used = time.monotonic()
        self.last_marks: dict[str, int] = {}
        self._passes = BackgroundPasses()

    # What the vote is

    @property
    @abstractmethod
    def plan(self) -> Election:
        """The draft, or the manifest that is proposed or sealed."""

    @cached_property
    def draft(self) -> Draft:
        """The draft as it was submitted."""
        return Draft.from_bytes(self.rows.read(DRAFT))

    @cached_property
    def accounts(self) -> TrusteeAccounts:
        """The host's ids of the trustees."""
        return TrusteeAccounts.from_bytes(self.rows.read(ACCOUNTS))

    @cached_property
    def names(self) -> Mapping[str, str]:
        """The names on the roll, by id."""
        names: dict[str, str] = json.loads(self.rows.read(NAMES))
        return names

    @abstractmethod
    def served(self) -> MountedElection | None:
        """Return the vote as its pages see it, once it is sealed."""

    # Decisions, and the trustees' requests

    @abstractmethod
    def organise(self, step: Callable[[Organiser], T]) -> T:
        """Ask a question of the organiser's, or take a decision. The step may be repeated."""

    @abstractmethod
    def exchange(self, step: Callable[[ServedExchange], T]) -> T:
        """Make one call of a trustee's request. The step may be repeated."""

    def own_status(self) -> ExchangeStatus:
        """Return where the vote stands, without the saved problems."""
        return self.organise(lambda organiser: organiser.status())

    def status(self) -> ExchangeStatus:
        """Return where the vote stands."""
        status = self.own_status()
        return replace(
            status,
            alerts=(*status.alerts, *map(alert_of, (*self.problems(status), *self.failed_deliveries()))),
        )

    def problems(self, _status: ExchangeStatus) -> tuple[Problem, ...]:
        """Return what is wrong, besides the alerts of `own_status`."""
        return self.saved_problems().problems

    @abstractmethod
    def messages(self, status: ExchangeStatus, deliveries: StoredDeliveries) -> Iterable[Message]:
        """Yield all that anybody must have been told by now, given `own_status`."""

    def offer(self, _message: Message, _deliveries: StoredDeliveries, deliver: Callable[[], bool]) -> bool:
        """Deliver one of those messages."""
        return deliver()

    def note_delivery(self, job: str, *, has_failed: bool) -> None:
        """Let every process see whether `notify` fails. Why is only logged, since it may name a voter."""
        row = _UNDELIVERED + job
        with suppress(EvoteError):  # `check` then reports the database
            if has_failed != (row in self.rows.plain):
                with self.rows.locked():
                    del self.rows.plain[row]
                    if has_failed:
                        self.rows.plain[row] = b""

    def failed_deliveries(self) -> tuple[Problem, ...]:
        """Return that problem, of which `notify` and `on_change` are not told."""
        return (UNDELIVERED,) if self.rows.plain.names(_UNDELIVERED) else ()

    @property
    def is_finished(self) -> bool:
        """Whether no step can become due any more."""
        return False

    def settle(self, entry: VoteEntry) -> None:
        """Note that a finished vote has told everybody everything; the caller holds the lock."""
        self.rows.write_entry(entry.replace(is_settled=True))

    # Steps

    @abstractmethod
    def advance(self, caller: Caller) -> None:
        """Take every due step. A web worker leaves one to whoever is taking it; the scheduler waits briefly."""

    def advance_soon(self, *, again: bool = False) -> None:
        """Advance in the background, as a web worker, and wait briefly for that."""
        self._passes.start(self._advance_for_request, again=again)

    def _advance_for_request(self) -> None:
        try:
            with job_context(self.votes.settings, in_background=True):
                self.advance("request")
        except Superseded:
            pass
        except Exception as error:  # noqa: BLE001 - the text of an unforeseen one may hold anything
            log.error("The vote %s could not advance: %s", self.name, describe_failure(error))  # noqa: TRY400

    def _under_lease(
        self, lease: str, caller: Caller, is_due: Callable[[], bool], step: Callable[[], Iterable[Problem]]
    ) -> None:
        """Take a step in one process at a time, and save what it finds wrong, or why it has failed."""

        def try_step() -> bool:
            if not is_due():
                return True
            with self.leases.holding(lease, caller, is_due) as is_ours:
                if is_ours:
                    self._attempt(step)
            return is_ours

        if caller == "request":
            try_step()
        else:
            try_briefly(try_step)

    def _attempt(self, step: Callable[[], Iterable[Problem]]) -> None:
        try:
            found = JobProblems(tuple(step()))
        except Superseded:
            raise
        except Exception as error:
            failure = Problem("failure", STEP_FAILED, cause=describe_failure(error))
            with suppress(Exception):  # the database may be what has failed
                self._save_problems(JobProblems(failure=failure))
            raise
        with suppress(Superseded):  # by this very step
            self._save_problems(found._replace(retry_at=self.votes.settings.clock() if found.found else 0))

    def saved_problems(self) -> JobProblems:
        """Return the outcome of the last step under a lease, with its time if it has found anything."""
        data = self.rows.plain.get(_PROBLEMS)
        return JobProblems.from_bytes(data) if data else JobProblems()

    def _save_problems(self, problems: JobProblems) -> None:
        if problems.to_bytes() != self.saved_problems().to_bytes():
            with self.rows.locked():
                self.rows.plain[_PROBLEMS] = problems.to_bytes()

    def forget_problems(self) -> None:
        """Delete the saved problems; the caller holds the lock."""
        del self.rows.plain[_PROBLEMS]
