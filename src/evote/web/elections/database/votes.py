# SPDX-License-Identifier: GPL-3.0-or-later
"""The votes of an `Elections` that was given a database's address, and the stage of each that a process holds open.

Spec: BBD-20
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import replace
from datetime import date
from typing import Final, NoReturn

from starlette.types import ASGIApp

from evote._core.manifest.draft import Draft
from evote._core.record import paths
from evote._internal.clock import Clock, system_clock
from evote._internal.host_process import notice_fork, reset_after_fork
from evote.board.running import Caller
from evote.board.tables import RECORD
from evote.errors import CouldNotCheck, EncodingError, EvoteError, StateError, WrongFile
from evote.office.archive.hold import verify_no_hold_in
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.remote.saved_problems import Problem
from evote.storage.sql_board.address import checked_address
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import create_tables
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, VoteRows, read_entry, vote_list
from evote.storage.sql_board.table import ROWS
from evote.web._hosting import job_runner
from evote.web.elections.database import creation, damage, erasures, served_url
from evote.web.elections.database.closed_file import ClosedFile
from evote.web.elections.database.health import DatabaseHealth
from evote.web.elections.database.jobs import DatabaseJobs
from evote.web.elections.database.memories import Memories, give_up_vanished
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import Preparation
from evote.web.elections.database.stage import Stage, T
from evote.web.elections.database.trustees import VoteExchange
from evote.web.elections.database.vote import DatabaseVote
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.site_settings import SiteSettings, is_name
from evote.web.elections.votes import Prepare, Votes, deleted_error, file_kept_error
from evote.web.trustee_app import shared_trustee_app

_STAGES: Final[dict[str, type[Stage]]] = {
    "preparation": Preparation,
    "board": OnBoard,
    "closed": ClosedFile,
}
_REVIEW_SECONDS: Final = 60
_IDLE_SECONDS: Final = 15 * 60


class DatabaseVotes(Votes):
    """Making it opens nothing, and only `create` and `hosting.host_folder` make a file or a table.

    Attributes:
        address: The database's. It may hold a password.
        given_clock: The host's own, which replaces the database's.
        serves_url: As for `Context`.
    """

    def __init__(self, address: str, settings: SiteSettings) -> None:
        self._is_sqlite = checked_address(address).get_backend_name() == "sqlite"
        self.address = address
        self.given_clock: Clock | None = None if settings.clock is system_clock else settings.clock
        self.settings = replace(settings, clock=self.given_clock or self._database_time)
        self.serves_url = True
        self.memories = Memories()
        self._database: Database | None = None
        self._has_table = False
        self._trustee_apps: dict[str, ASGIApp] = {}
        self._next_review = time.monotonic() + _REVIEW_SECONDS
        self._open: dict[str, Stage] = {}
        self.scheduler = DatabaseJobs(self)
        self._health = DatabaseHealth(self)
        reset_after_fork(self, DatabaseVotes._forget_inherited)

    def _forget_inherited(self) -> object:
        """A forked child lacks the threads that may hold an inherited stage's locks."""
        inherited, self._open = self._open, {}
        return inherited

    def _connect(self) -> Database | None:
        if self._database is None:
            with suppress(WrongFile):  # SQLite has no file yet
                self._database = Database(self.address, create=False)
        return self._database

    def database(self) -> Database | None:
        """Return the database, unless no vote was ever created in it."""
        database = self._connect()
        if not self._has_table and database and database.has_table(ROWS):
            create_tables(database)
            self._has_table = True
        return database if self._has_table else None

    def _database_time(self) -> float:
        database = None if self._is_sqlite else self._connect()
        return (database and database.now()) or system_clock()

    def verify_ready(self) -> None:
        """Raise `StateError` unless the host is fit for a new real vote."""
        self.settings.verify_https()
        self._verify_backups_chosen()

    def _verify_backups_chosen(self) -> None:
        """Raise `StateError` if a real vote would lie in a file that nobody was asked to back up (BAK-43)."""
        if self._is_sqlite and self.settings.backups and not self.settings.is_trial:
            raise StateError(
                "A lost disk would lose this real vote, since nobody backs up an SQLite file unasked. Use PostgreSQL "
                "or MariaDB. Or back the file up yourself, and say so with Elections(…, backups=False).",
                argument="backups",
                check="BAK-43",
            )

    # The list

    def has(self, name: object) -> bool:
        """Tell whether a vote has this name."""
        return is_name(name) and self.stage(name) is not None

    def names(self) -> list[str]:
        """Return the names of all votes, sorted."""
        database = self.database()
        return vote_list(database).names("") if database else []

    def stage(self, name: str) -> Stage | None:
        """Return a vote at the stage that the database now has, if there is such a vote. It reads no secret."""
        notice_fork()
        self.review_open_stages()
        database = self.database() if is_name(name) else None
        if stage := self._follow(name, read_entry(database, name) if database else None):
            stage.last_used = time.monotonic()
        return stage

    def _follow(self, name: str, entry: VoteEntry | None) -> Stage | None:
        """Hold open the stage of this entry, in place of any other."""
        if entry is None:
            self._open.pop(name, None)
            self._trustee_apps.pop(name, None)
            return None
        former = self._open.get(name)
        if former and former.rows.entry.is_same_stage(entry):
            return former
        # With a `Database` of its own, in which only this vote's writers queue.
        rows = VoteRows(Database(self.address, create=False), name, entry, self.settings.key.keys)
        fresh = _STAGES[entry.stage](self, rows)
        if former and self._open.get(name) is former:
            self._open.pop(name, None)
        return self._open.setdefault(name, fresh)  # of two threads, one wins

    def review_open_stages(self) -> None:
        """Once a minute, drop the secrets of erased votes, and of finished ones that nobody asks about."""
        if time.monotonic() < self._next_review or not (database := self.database()):
            return
        self._next_review = time.monotonic() + _REVIEW_SECONDS
        listed = vote_list(database).rows("")
        for name, held in self._open.copy().items():
            with suppress(EncodingError):  # that vote's own requests and jobs report it
                entry = VoteEntry.from_bytes(listed[name]) if name in listed else None
                # The list may be older than what another thread has opened since.
                if not (entry and entry.is_same_stage(held.rows.entry)):
                    self._follow(name, read_entry(database, name))
                elif entry.is_settled and time.monotonic() - held.last_used > _IDLE_SECONDS:
                    self._open.pop(name, None)
        with suppress(EvoteError):  # the next review tries again
            self.memories.review(database, listed)

    def act(self, name: str, step: Callable[[Stage], T]) -> T:
        """Run a step on a vote, and again if the vote reaches its next stage meanwhile."""
        for _ in _STAGES:
            with suppress(Superseded):
                return _run(step, self._existing(name))
        return _run(step, self._existing(name))

    def _existing(self, name: str) -> Stage:
        if (stage := self.stage(name)) is None:
            raise deleted_error(name)
        return stage

    def advance(self, name: str, caller: Caller) -> bool:
        """Take a vote's due steps, through as many stages as they lead; False if another process is taking one."""

        def step(stage: Stage) -> bool:
            is_done = stage.advance(caller)
            stage.rows.current_entry()
            return is_done

        return self.act(name, step)

    def vote(self, name: str) -> DatabaseVote:
        """Return an existing vote."""
        return DatabaseVote(self, name)

    def create(
        self,
        name: str,
        draft: Draft,
        roll: PreparedRoll | None,
        attachments: Mapping[str, bytes],
        prepare: Prepare,
    ) -> None:
        """Stage a vote in memory, and store it in one transaction."""
        creation.create_vote(self, name, draft, roll, attachments, prepare)

    def delete(self, name: str) -> None:
        """Delete all of a vote's rows. The list of used keys and the note of its erasure stay."""
        if not (is_name(name) and (database := self.database())):
            raise KeyError(name)
        was_missed = give_up_vanished(database, name)
        try:
            is_there = self.has(name)
        except CouldNotCheck as error:
            if error.check != "BBD-20":
                raise
            damage.delete_unlisted(self, database, name)
        else:
            if is_there:
                self.act(name, self._delete)
            elif not was_missed:
                raise KeyError(name)
        self._open.pop(name, None)

    def _delete(self, stage: Stage) -> None:
        rows, now = stage.rows, self.settings.clock()

        def is_kept(entry: VoteEntry) -> bool:
            return entry.mode == "REAL" and entry.stage == "board" and RECORD + paths.OPEN in rows.public

        is_lost = is_kept(rows.entry) and (not rows.has_site_key() or damage.is_damaged(stage))
        with rows.locked() as entry:
            verify_no_hold_in(rows.private)
            if is_kept(entry):
                if not is_lost:
                    raise file_kept_error(rows.name)
                damage.verify_appeals_over(rows, now)
                erasures.note_erasure(rows, now)
            rows.delete()

    def note_backups_erased(self, before: date | str) -> None:
        """Stop reminding of the backups that were made before a day."""
        if database := self.database():
            erasures.forget_erasures(self, database, before)

    # Serving

    def served(self, name: str) -> MountedElection | None:
        """Return a vote as it is sealed now, if it is."""
        if (stage := self.stage(name)) is None:
            return None
        stage.verify_not_a_copy()
        if isinstance(stage, Preparation):
            stage.rows.key  # noqa: B018 - a vote that no key opens is not "being prepared"
        return stage.served()

    def trustee_app(self, name: str) -> ASGIApp:
        """Return an application that follows the vote through its stages."""
        apps = self._trustee_apps
        return apps.get(name) or apps.setdefault(name, shared_trustee_app(VoteExchange(self, name)))

    def note_served(self, folder: str) -> bool:
        """Note it in the database, once that has a vote."""
        with suppress(EvoteError):  # the request meets the same failure
            if not (database := self.database()):
                return False
            for url in (self.settings.url, f"{self.settings.url}/{folder}".rstrip("/")):
                served_url.note_served(database, url)
        return True

    def note_waiting(self, name: str) -> None:
        """Take the step, unless a scheduler does."""
        if stage := self.stage(name):
            stage.advance_soon()

    # The scheduler

    def report(self, name: str, job: str, found: Iterable[Problem]) -> None:
        """Save what is wrong with a vote."""
        self.scheduler.problems.report(name, job, found)

    def check(self) -> list[str]:
        """Return what is wrong now."""
        return self._health.sentences()

    def tick(self) -> None:
        """Do what is due."""
        self.scheduler.tick()

    def run(self) -> NoReturn:
        """Do what is due, for ever."""
        while True:
            self.scheduler.start_due()
            time.sleep(job_runner.POLL_SECONDS)

    def close(self) -> None:
        """Drop every open vote, and with the last the connections."""
        self._open.clear()
        self._database, self._has_table = None, False


def _run(step: Callable[[Stage], T], stage: Stage) -> T:
    try:
        return step(stage)
    except (StateError, WrongFile):
        stage.rows.current_entry()  # a board reads no entry, and finds only that its rows are gone or another's
        raise
