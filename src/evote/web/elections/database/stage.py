# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote in a database as one process holds it open: what its three stages have in common.

Spec: BBD-20, BBD-13
"""

from __future__ import annotations

import json
import logging
import math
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
from evote.board.tables import STATE, read_state
from evote.office.remote.saved_problems import JobProblems, Problem
from evote.office.remote.status import STEP_FAILED, ExchangeStatus, alert_of
from evote.office.setup.first_round_winners import FIRST_ROUND_FILE
from evote.storage.file_location_type import Location, StoragePath
from evote.storage.sql_board.leases import Leases
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, VoteRows
from evote.web._board.background_passes import BackgroundPasses
from evote.web._board.organiser import BoardOrganiser
from evote.web._board.row_storage import RowStorage
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.host import describe_failure
from evote.web._hosting.notifications import Message
from evote.web.elections.callbacks import job_context
from evote.web.elections.database.job_rows import read_problems, save_problems
from evote.web.elections.database.near_misses import near_miss_problems
from evote.web.elections.health import status_problems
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
LAST_NAMES: Final = "last-names"
DRAFT: Final = "draft"
ACCOUNTS: Final = "accounts"
FIRST_ROUND: Final = "first-round"
FOR_CHECK: Final = "status"
"""The name under which the scheduler saves `problems_for_check`."""
_STEP: Final = "step"  # that of the problems of a step under a lease, whichever process took it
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
    """

    def __init__(self, votes: DatabaseVotes, rows: VoteRows) -> None:
        self.votes = votes
        self.rows = rows
        self.name = rows.name
        # At any stage, since the step that leads to the next one must release its lease too.
        self.leases = Leases(rows.database, rows.private, lambda: rows.locked(is_bookkeeping=True))
        self.last_used = time.monotonic()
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

    def read_names(self) -> tuple[Mapping[str, str], Mapping[str, str]]:
        """Return those, and the last names that are known. A vote of release 0.7.0 has none."""
        return self.names, json.loads(self.rows.read(LAST_NAMES)) if LAST_NAMES in self.rows.plain else {}

    @property
    def first_round(self) -> Location:
        """A folder that has, for a second round, the file of the first round's winners."""
        files = {FIRST_ROUND_FILE: self.rows.read(FIRST_ROUND)} if FIRST_ROUND in self.rows.plain else {}
        return StoragePath(RowStorage(files))

    @abstractmethod
    def served(self) -> MountedElection | None:
        """Return the vote as its pages see it, once it is sealed."""

    def verify_not_a_copy(self) -> None:  # noqa: B027 - only a board has a url
        """Raise `StateError` if the vote belongs to a site at another url."""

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
        problems = self.problems(status, read_problems(self.rows))
        problems += [
            one for one in near_miss_problems(self.rows) if self.expects_voters()
        ]  # no job tells of them
        return replace(status, alerts=(*status.alerts, *map(alert_of, problems)))

    def expects_voters(self) -> bool:
        """Tell, without opening the board, whether the voting is still to come or under way."""
        if self.rows.entry.stage != "board":
            return self.rows.entry.stage == "preparation"
        state = read_state(self.rows.private[STATE], self.rows.private)
        return state.stage == "vote" or not state.is_opened

    def problems(self, status: ExchangeStatus, by_job: Mapping[str, JobProblems]) -> list[Problem]:
        """Return what is wrong besides the alerts of `own_status`, given what the jobs have saved."""
        saved = (known for job, known in by_job.items() if job != FOR_CHECK)
        return [*unexplained(saved, [alert.kind for alert in status.alerts]), *self._missing_links(status)]

    def _missing_links(self, _status: ExchangeStatus) -> Iterable[Problem]:
        return ()

    def check(self) -> list[Problem]:
        """Return all that is wrong, each with its remedy."""
        status = self.own_status()
        return [*status_problems(self.name, status), *self.problems(status, read_problems(self.rows))]

    def problems_for_check(self, _status: ExchangeStatus) -> Iterable[Problem]:
        """Return what `check` could not cheaply find out by itself."""
        return ()

    @abstractmethod
    def messages(self, status: ExchangeStatus, deliveries: StoredDeliveries) -> Iterable[Message]:
        """Yield all that anybody must have been told by now, given `own_status`."""

    def offer(self, _message: Message, _deliveries: StoredDeliveries, deliver: Callable[[], bool]) -> bool:
        """Deliver one of those messages."""
        return deliver()

    def announcements(self, _deliveries: StoredDeliveries) -> list[Message]:
        """Return what the voters have not all been told yet."""
        return []

    @property
    def is_published(self) -> bool:
        """Whether the record has been verified, and its results stored. They are committed together."""
        return "results.json" in self.rows.results

    @property
    def is_finished(self) -> bool:
        """Whether no step can become due any more."""
        return False

    def settle(self, entry: VoteEntry) -> None:
        """Note that a finished vote has told everybody everything; the caller holds the lock."""
        self.rows.write_entry(entry.replace(is_settled=True))

    # Steps

    @abstractmethod
    def advance(self, caller: Caller) -> bool:
        """Take every due step; False if one is left to whoever is taking it. The scheduler waits briefly for that."""

    @abstractmethod
    def next_time(self, now: float) -> float:
        """Return when the clock alone may next bring a step, a duty or an alert."""

    def next_pass(self, _now: float) -> float:
        """Return when the rule on gaps needs the next pass, if `next_time` does not say that."""
        return math.inf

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
    ) -> bool:
        """Take a step in one process at a time, and save what it finds wrong, or why it has failed."""

        def try_step() -> bool:
            if not is_due():
                return True
            with self.leases.holding(lease, caller, is_due) as is_ours:
                if is_ours:
                    self._attempt(step)
            return is_ours

        return try_step() if caller == "request" else try_briefly(try_step)

    def _attempt(self, step: Callable[[], Iterable[Problem]]) -> None:
        try:
            found = JobProblems(tuple(step()))
        except Superseded:
            raise
        except Exception as error:
            failure = Problem("failure", STEP_FAILED, cause=describe_failure(error))
            with suppress(Exception):  # the database may be what has failed
                save_problems(self.rows, _STEP, JobProblems(failure=failure))
            raise
        with suppress(Superseded):  # by this very step
            save_problems(
                self.rows, _STEP, found._replace(retry_at=self.votes.settings.clock() if found.found else 0)
            )

    def saved_problems(self) -> JobProblems:
        """Return the outcome of the last step under a lease, with its time if it has found anything."""
        return read_problems(self.rows).get(_STEP, JobProblems())


def unexplained(saved: Iterable[JobProblems], alerts: Iterable[str]) -> list[Problem]:
    """Return one saved problem of each kind, unless an alert of these kinds already tells of it."""
    known = {"failure" if kind == "copy" else kind for kind in alerts}
    problems = {problem.kind: problem for its in saved for problem in its.problems}
    if "disk" in problems:  # which is why no check is noted
        known.add("unchecked")
    return [problem for kind, problem in problems.items() if kind not in known]
