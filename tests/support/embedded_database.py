# SPDX-License-Identifier: GPL-3.0-or-later
"""`Elections` on a database's address inside the smallest host, with a clock that the test sets."""

from __future__ import annotations

import secrets
from contextlib import nullcontext
from typing import Any

import sqlalchemy as sa

from evote import KeyPolicy
from evote.board import gaps
from evote.board.api import context_of
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import KEYS, create_tables
from evote.storage.sql_board.table import ROWS
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Notification, Vote
from evote.web.elections.database.on_board import OnBoard
from support.embedded import MEMBERS, Host
from support.hosted import OPENS, START, hosted_draft
from support.known_primes import known_primes

SERVER_HELD = KeyPolicy.server_held("The club")
OLD_KEY, NEW_KEY = secrets.token_hex(32), secrets.token_hex(32)


class DatabaseHost(Host):
    """One server of a site. `told` has every notification."""

    def __init__(self, address: str, **options: Any) -> None:
        self.address, self.told = address, list[Notification]()
        super().__init__(address, **{"key": OLD_KEY, "notify": self.told.append, "backups": False} | options)

    def another(self, **options: Any) -> DatabaseHost:
        """Start another server on the same database, at the same time."""
        other = DatabaseHost(self.address, **options)
        other.clock.now = self.clock.now
        return other

    def create(self, name: str = "agm", draft=None, members: dict = MEMBERS, **options: Any) -> Vote:
        vote = self.votes.create(name, draft or hosted_draft(SERVER_HELD), voters=members, **options)
        self.votes._votes.note_served("")  # as the first visit would
        return vote

    def stage(self, name: str = "agm"):
        return self.votes._votes.stage(name)

    def at(self, now: float) -> None:
        """Let the time pass under a scheduler, so without a gap."""
        self.clock.now = now
        for name in self.votes:
            if isinstance(stage := self.stage(name), OnBoard):
                gaps.skip_to(context_of(stage.board), int(now))
        self.votes.tick()

    def open(self, name: str = "agm", draft=None, members: dict = MEMBERS) -> Vote:
        self.clock.now = START
        vote = self.create(name, draft, members, prepare=draw_lists)
        with known_primes("evote-3072") if vote.draft.mode == "REAL" else nullcontext():
            self.at(START)
        self.at(OPENS)
        assert vote.status().stage == "voting"
        return vote

    def play(self, trustees: SimulatedTrustees, name: str = "agm") -> None:
        """Have the trustees do all that awaits them."""
        while True:
            self.votes.tick()
            stage = self.stage(name)
            if isinstance(stage, OnBoard):
                has_acted = trustees.act_on_board(stage.board, stage.status(), self.clock.now)
            else:
                has_acted = stage.prepare(trustees.act)
            if not has_acted:
                return

    def kinds(self, audience: str) -> list[str]:
        return [one.kind for one in self.told if one.audience == audience]


def draw_lists(vote: Vote) -> None:
    for lists in vote.lists_to_draw() if vote.draft.mode == "REAL" else ():
        vote.draw_by_hand(lists.id, list(lists.options), witnesses=["Ada"])


def dump(address: str) -> list[dict]:
    """Return every row, as a backup holds it."""
    with Database(address, create=False).begin() as connection:
        tables = [table for table in (ROWS, KEYS) if sa.inspect(connection).has_table(table.name)]
        return [
            {**row._mapping, "table": table.name}
            for table in tables
            for row in connection.execute(sa.select(table))
        ]


def load(address: str, rows: list[dict]) -> str:
    """Make a database hold just these rows, and return its address."""
    create_tables(database := Database(address, create=True))
    with database.begin() as connection:
        for table in (ROWS, KEYS):
            connection.execute(sa.delete(table))
            if own := [row for row in rows if row.get("table", ROWS.name) == table.name]:
                connection.execute(
                    sa.insert(table), [{one.name: row[one.name] for one in table.c} for row in own]
                )
    return address
