# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows by which other processes see that a scheduler runs, and which keys it has."""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.errors import StateError
from evote.storage.sql_board.table import SqlTable
from evote.web._hosting.heartbeat import Heartbeat

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class RowHeartbeat(Heartbeat):
    """The heartbeat of the schedulers of one database."""

    def __init__(self, votes: DatabaseVotes) -> None:
        super().__init__(None, votes.settings.clock)
        self._votes = votes

    def _write(self, data: bytes) -> None:
        if database := self._votes.database():
            table = SqlTable(database, "", "clock")
            with database.begin(takes_lock=False):  # of two at once, one may fail
                table["heartbeat"] = data
                table["key-ids"] = " ".join(key.id for key in self._votes.settings.key.keys).encode()

    def _read(self) -> bytes:
        return self._row("heartbeat")

    def _row(self, name: str) -> bytes:
        database = self._votes.database()
        return SqlTable(database, "", "clock").get(name, b"") if database else b""

    def verify_scheduler_has_key(self) -> None:
        """Raise `StateError` if a scheduler runs that could not open a vote which this process creates."""
        known = self._row("key-ids").decode().split()
        if known and self._votes.settings.key.keys[0].id not in known and not self.problems():
            raise StateError(
                "This database's scheduler does not have the first key of this EVOTE_KEY, so it could not open the "
                "vote. Give both the same key. If it has just been changed, restart the scheduler first.",
                argument="key",
                check="BBD-21",
            )
