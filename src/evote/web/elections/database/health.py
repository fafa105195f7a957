# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections.check` for the votes in a database. It opens no board, since a large roll takes seconds."""

from __future__ import annotations

import secrets
from collections.abc import Callable, Iterator
from functools import partial
from typing import TYPE_CHECKING, Final

from evote.board.erasable_keys import NO_KEY
from evote.errors import CouldNotCheck
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import unpurged_keys
from evote.storage.sql_board.table import SqlTable
from evote.web._hosting.host import describe_failure
from evote.web._hosting.installation import restart_notice
from evote.web.elections.database.erasures import overdue_erasures
from evote.web.elections.database.memories import vanished_votes
from evote.web.elections.database.near_misses import near_miss_problems
from evote.web.elections.database.served_url import unserved_sentences
from evote.web.elections.database.stage import Stage
from evote.web.elections.health import HealthCheck, silent_scheduler_sentences, with_cause

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

_OTHER_KEY: Final = Phrase(
    "No running scheduler has the first key of this EVOTE_KEY, so votes may neither open nor close. Give the "
    "scheduler the same EVOTE_KEY, and restart it."
)
_NO_NOTIFY: Final = Phrase(
    "No running scheduler has notify, so nobody is told anything. Start one with the same arguments as this process."
)


class DatabaseHealth(HealthCheck):
    """Its only lasting write stores a vote's key under the newest site key."""

    def __init__(self, votes: DatabaseVotes) -> None:
        super().__init__(votes.settings.language)
        self._votes = votes

    def _sources(self) -> dict[str, Callable[[], Iterator[Phrase]]]:
        self._votes.scheduler.set_clock()
        return {name: partial(self._of_vote, name) for name in self._votes.names()}

    def _of_host(self) -> Iterator[Phrase]:
        if notice := restart_notice():
            yield notice
        heartbeat, database = self._votes.scheduler.heartbeat, self._votes.database()
        if database is None:  # where no scheduler can leave a trace
            if heartbeat.problems():
                yield Phrase(
                    "No vote was ever created in this database. If you expect one, check its address."
                )
            return
        # A scheduler cannot show that it runs while no write succeeds.
        yield from [*_try_a_write(database)] or silent_scheduler_sentences(heartbeat)
        if heartbeat.lacks_own_key():
            yield _OTHER_KEY
        running = heartbeat.running()
        if self._votes.settings.notify and running and not any("notify" in one.callbacks for one in running):
            yield _NO_NOTIFY
        yield from vanished_votes(database)
        yield from unpurged_keys(database)
        yield from overdue_erasures(self._votes, database)

    def _of_vote(self, name: str) -> Iterator[Phrase]:
        if self._votes.has(name):
            yield from self._votes.act(name, lambda stage: list(_of_stage(stage)))


def _try_a_write(database: Database) -> Iterator[Phrase]:
    """A database that is full or read-only still answers every query."""
    table, row = SqlTable(database, "", "probe"), secrets.token_hex(16)
    try:
        with database.begin(takes_lock=False):
            table.insert(row, b"")
            del table[row]
    except CouldNotCheck as error:
        yield Phrase(
            "The database takes no write, so nobody can vote. Make room in it, or make it writable. {reason}",
            reason=describe_failure(error),
        )


def _of_stage(stage: Stage) -> Iterator[Phrase]:
    entry = stage.rows.current_entry()
    if entry.stage != "closed":
        if stage.rows.key_ids() and not stage.rows.has_site_key():
            yield NO_KEY
            return
        stage.rows.renew_key()
    if not entry.is_settled:
        problems = stage.check()
        yield from map(with_cause, problems)
        if stage.expects_voters() and all(problem.kind != "copy" for problem in problems):
            yield from unserved_sentences(stage)
            yield from map(with_cause, near_miss_problems(stage.rows))
