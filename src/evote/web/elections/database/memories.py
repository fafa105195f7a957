# SPDX-License-Identifier: GPL-3.0-or-later
"""What a process remembers of each vote for the rule on gaps, and the real votes that have vanished with their ballots.

A memory outlasts its vote's rows, since a restore may empty the table for a while, or go back to the preparation.

Spec: GAP-1
"""

from __future__ import annotations

import logging
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Final, NamedTuple

from evote._core.protocol.gaps import Memory
from evote.errors import EncodingError
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.named_votes import VoteEntry, VoteRows, read_entry
from evote.storage.sql_board.table import SqlTable
from evote.web.elections.database.erasures import is_erased

log = logging.getLogger("evote.web")
_VANISHED: Final = Phrase(
    "The vote {name} had ballots, and is no longer in the database. Restore data that has it. To give it up, call "
    "{call}."
)


class _Known(NamedTuple):
    name: str
    is_real: bool
    memory: set[Memory]


class Memories:
    """One process's memories, by the random id of each vote."""

    def __init__(self) -> None:
        self._known: dict[bytes, _Known] = {}
        self._may_vanish: set[bytes] = set()  # closed, or reported already

    def of(self, rows: VoteRows) -> set[Memory]:
        """Return a vote's memory, which all its stages share."""
        return self._known.setdefault(
            rows.entry.id, _Known(rows.name, rows.entry.mode == "REAL", set())
        ).memory

    def review(self, database: Database, listed: Mapping[str, bytes]) -> None:
        """Forget the unlisted votes that may have been deleted, and have `check` name the others."""
        for vote_id, known in self._known.copy().items():
            if known.name in listed and _is_closed(listed[known.name]):  # its erasure is not noted for ever
                self._may_vanish.add(vote_id)
            if known.name in listed or vote_id in self._may_vanish:
                continue
            has_ballots = any(memory.ballots for memory in known.memory.copy())
            if not (known.is_real and has_ballots) or is_erased(database, vote_id):
                self._known.pop(vote_id, None)
                continue
            log.error("%s", _sentence(known.name))
            with database.begin():
                _vanished(database)[known.name] = vote_id
            self._may_vanish.add(vote_id)


def _is_closed(entry: bytes) -> bool:
    with suppress(EncodingError):  # that vote's own requests and jobs report it
        return VoteEntry.from_bytes(entry).stage == "closed"
    return False


def _vanished(database: Database) -> SqlTable:
    return SqlTable(database, "", "missing")


def _sentence(name: str) -> Phrase:
    return _VANISHED.filled(name=name, call=f'votes.delete("{name}")')


def vanished_votes(database: Database) -> Iterator[Phrase]:
    """Yield a sentence for each such vote that is not back."""
    return (_sentence(name) for name in _vanished(database).names("") if not read_entry(database, name))


def give_up_vanished(database: Database, name: str) -> bool:
    """Stop naming a vote, and tell whether it was named."""
    table = _vanished(database)
    if is_named := name in table:
        with database.begin():
            del table[name]
    return is_named
