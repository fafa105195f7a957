# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows in which a scheduler leaves what other processes must know: its problems, deliveries and heartbeat."""

from __future__ import annotations

import json
import math
from collections.abc import Callable
from contextlib import suppress
from hashlib import sha256
from typing import TYPE_CHECKING, Final, NamedTuple

from evote._internal.clock import Clock
from evote.errors import EvoteError
from evote.office.remote.saved_problems import JobProblems
from evote.storage.sql_board.named_votes import VoteRows
from evote.storage.sql_board.table import SqlTable
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.heartbeat import SILENT_SECONDS, Heartbeat
from evote.web._hosting.problems import StoredProblems

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

NOTIFIED: Final = "notified"
REPORTED: Final = "reported"
_PROBLEMS: Final = "problems/"
_MANY_ENTRIES: Final = 100
_REMEMBERED_SECONDS: Final = 7 * 86_400
_MALFORMED: Final = (ValueError, TypeError, RecursionError)


def read_problems(rows: VoteRows) -> dict[str, JobProblems]:
    """Return a vote's saved problems by job."""
    saved = {}
    for row, data in rows.plain.rows(_PROBLEMS).items():
        with suppress(*_MALFORMED):  # its job will write it again
            saved[row.removeprefix(_PROBLEMS)] = JobProblems.from_bytes(data)
    return saved


def save_problems(rows: VoteRows, job: str, known: JobProblems) -> None:
    """Replace a job's saved problems."""
    data = known.to_bytes() if known.problems else None
    if data != rows.plain.get(_PROBLEMS + job):
        with rows.locked():
            del rows.plain[_PROBLEMS + job]
            if data:
                rows.plain.insert(_PROBLEMS + job, data)


def forget_problems(rows: VoteRows) -> None:
    """Delete all of them; the caller holds the lock."""
    rows.plain.delete_all(rows.plain.names(_PROBLEMS))


class RowProblems(StoredProblems[str]):
    """The problems of the votes in a database. `rows_of` returns a vote's rows, or raises."""

    def __init__(self, rows_of: Callable[[str], VoteRows]) -> None:
        super().__init__()
        self._rows_of = rows_of

    def name_of(self, vote: str) -> str:
        """Return the name."""
        return vote

    def _read(self, vote: str) -> dict[str, JobProblems]:
        with suppress(EvoteError):  # the jobs fail on such a vote, and say so
            return read_problems(self._rows_of(vote))
        return {}

    def _save(self, vote: str, job: str, known: JobProblems) -> bool:
        with suppress(EvoteError):  # they stay in memory
            save_problems(self._rows_of(vote), job, known)
            return True
        return False


class RowDeliveries(StoredDeliveries):
    """The deliveries of a vote in a database. Proxies may add thousands, so each then gets a row until `save`."""

    def __init__(self, rows: VoteRows) -> None:
        super().__init__(rows.entry.id.hex())
        self._rows = rows
        self._found: list[str] = []
        self._is_appending = False

    def successor(self) -> RowDeliveries:
        """Return a copy for another thread. While the database is away, nothing else knows what was told."""
        other = RowDeliveries(self._rows)
        other._salt, other._entries, other._unsaved = self._salt, self._entries.copy(), self._unsaved.copy()
        return other

    def _read(self) -> bytes:
        self._is_appending = False
        found = self._rows.plain.rows(NOTIFIED)
        self._found = list(found)
        return b"\n".join(found.values())

    def _write(self) -> bool:
        with self._rows.locked(is_bookkeeping=True):
            self.load()  # another job has its messages in the same row
            self._rows.plain[NOTIFIED] = self._to_bytes()
            self._rows.plain.delete_all(set(self._found) - {NOTIFIED})
        return True

    def _may_have_changed(self) -> bool:
        return not self._is_appending  # the job's lease keeps others from its keys

    def _save_one(self, key: str) -> None:
        if len(self._entries) < _MANY_ENTRIES or NOTIFIED not in self._found:
            self.save()
            return
        line = json.dumps({key: self._entries[key].to_row()}).encode()
        with suppress(EvoteError):  # it stays in memory
            with self._rows.locked(is_bookkeeping=True):
                self._rows.plain[f"{NOTIFIED}/{sha256(key.encode()).hexdigest()[:32]}"] = line
            del self._unsaved[key]
            self._has_appended_lines = self._is_appending = True


class Beat(NamedTuple):
    """When a scheduler last looked, with the ids of its keys, the names of its callbacks, and its site's url."""

    time: int
    key_ids: list[str]
    callbacks: list[str]
    url: str


class RowHeartbeat(Heartbeat):
    """The heartbeats of one database. Schedulers that have the same keys, callbacks and url share a row."""

    def __init__(self, votes: DatabaseVotes, clock: Clock) -> None:
        super().__init__(None, clock)
        self._votes = votes
        self._has_row = False

    def beat(self) -> None:
        """Note that the scheduler runs; at once when the first vote has made the table."""
        if not self._has_row:
            self._last = -math.inf
        super().beat()

    def _write(self, data: bytes) -> None:
        if not (database := self._votes.database()):
            return
        self._has_row = True
        settings, table = self._votes.settings, SqlTable(database, "", "clock")
        callbacks = [name for name in ("notify", "on_change") if getattr(settings, name)]
        beat = Beat(int(data), [key.id for key in settings.key.keys], callbacks, settings.url)
        own = sha256(json.dumps(beat[1:]).encode()).hexdigest()[:16]
        with database.begin(takes_lock=False):  # of two at once, one may fail
            rows = table.rows("")
            table.delete_all(rows.keys() - self._remembered(rows) | {own})
            table.insert(own, json.dumps(beat).encode())

    def _read(self) -> bytes:
        return b"%d" % max(beat.time for beat in self.running())

    def _remembered(self, rows: dict[str, bytes]) -> dict[str, Beat]:
        beats = {}
        for name, data in rows.items():
            with suppress(*_MALFORMED):  # it is no heartbeat
                beat = Beat(*json.loads(data))
                if abs(self._clock() - beat.time) < _REMEMBERED_SECONDS:
                    beats[name] = beat
        return beats

    def recent(self) -> list[Beat]:
        """Return the beats of the last week."""
        database = self._votes.database()
        return list(self._remembered(SqlTable(database, "", "clock").rows("")).values()) if database else []

    def running(self) -> list[Beat]:
        """Return those of the schedulers that run now."""
        return [beat for beat in self.recent() if abs(self._clock() - beat.time) < SILENT_SECONDS]

    def lacks_own_key(self) -> bool:
        """Tell whether schedulers run, and none could open a vote that this process creates."""
        keys, running = self._votes.settings.key.keys, self.running()
        return bool(keys and running) and not any(keys[0].id in beat.key_ids for beat in running)
