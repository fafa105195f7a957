# SPDX-License-Identifier: GPL-3.0-or-later
"""What is left of a real vote whose key was erased: older backups, which the site's keys of that day still open.

Whatever lets a stateless server resume a vote lets a site key and a backup do so too. So each erasure is noted, in a
row that outlasts the vote, until those keys or those backups are gone.

Spec: BBD-21
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from datetime import date, datetime
from typing import TYPE_CHECKING, Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Time
from evote.errors import ParameterError
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.named_votes import VoteRows
from evote.storage.sql_board.table import SqlTable

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes

_REMINDER_SECONDS: Final = 90 * 86_400


class _Erasure(Document):
    type: Literal["evote/erasure"] = "evote/erasure"
    version: Literal[1] = 1
    name: str
    time: Time
    key_ids: tuple[str, ...]


def _erasures(database: Database) -> SqlTable:
    return SqlTable(database, "", "erased")


def note_erasure(rows: VoteRows, now: float) -> None:
    """Note that a vote's key is about to be deleted; the caller holds the lock. A test vote leaves nothing."""
    if rows.entry.mode == "REAL":
        erasure = _Erasure.make(name=rows.name, time=int(now), key_ids=rows.key_ids())
        _erasures(rows.database)[rows.entry.id.hex()] = erasure.to_bytes()


def is_erased(database: Database, vote_id: bytes) -> bool:
    """Tell whether a real vote's erasure is noted."""
    return vote_id.hex() in _erasures(database)


def describe_erasure(votes: DatabaseVotes, rows: VoteRows) -> list[Phrase]:
    """Say what backups still reveal of this vote, if anything."""
    data = _erasures(rows.database).get(rows.entry.id.hex())
    return list(_leftover(votes, _Erasure.from_bytes(data))) if data else []


def overdue_erasures(votes: DatabaseVotes, database: Database) -> Iterator[Phrase]:
    """Say the same of every vote that was erased long ago."""
    now = votes.settings.clock()
    for erasure in map(_Erasure.from_bytes, _erasures(database).rows("").values()):
        if now >= erasure.time + _REMINDER_SECONDS:
            yield from _leftover(votes, erasure)


def _leftover(votes: DatabaseVotes, erasure: _Erasure) -> Iterator[Phrase]:
    if any(key.id in erasure.key_ids for key in votes.settings.key.keys):
        day = _day(votes, erasure)
        yield Phrase(
            "With the site's key, a backup of the database from {day} or earlier still names the voters of {name}, "
            "links them to their encrypted ballots, and reveals their votes if the server held the key. Erase those "
            "backups, and from {after} on call note_backups_erased(before={after!r}). Or replace EVOTE_KEY, and "
            "destroy the old key.",
            day=day,
            name=erasure.name,
            after=date.fromordinal(day.toordinal() + 1).isoformat(),
        )


def _day(votes: DatabaseVotes, erasure: _Erasure) -> date:
    return datetime.fromtimestamp(erasure.time, votes.settings.zone).date()


def forget_erasures(votes: DatabaseVotes, database: Database, given: date | str) -> None:
    """Delete the notes of the votes that were erased before a day."""
    before = date.max
    with suppress(ValueError):
        before = date.fromisoformat(str(given))
    if before > datetime.fromtimestamp(votes.settings.clock(), votes.settings.zone).date():
        raise ParameterError(
            "before must be a day such as 2027-03-01, and not after today.", argument="before"
        )
    table = _erasures(database)
    covered = [row for row, data in table.rows("").items() if _day(votes, _Erasure.from_bytes(data)) < before]
    with database.begin():
        table.delete_all(covered)
