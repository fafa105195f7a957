# SPDX-License-Identifier: GPL-3.0-or-later
"""The votes of `Elections` in a database: their list, their keys, and their encrypted rows.

Each vote has a random key, which encrypts all that could name a voter, and is stored under the site's keys. Its rows
have the origin `vote NAME`, which no election can have, in four parts:

    vote       Under the vote key: secret, roll, names, draft, accounts, and during the preparation index and file/….
               In clear: what was notified, and each job's problems. In `evote_keys`, key/ID: the vote key under a
               site key.
    private    the lock, the leases, the row that wakes the scheduler, and the board's private table
    public     the board's public table
    results    the minutes and tables, once the record has been verified

Every request reads the vote's entry in the list, and every write reads it again under the vote's lock. So workers drop
a vote that was replaced or erased. A process that opens a vote by an older site key adds a row for the first key. Older
rows stay, so workers can be replaced one by one.

Spec: BBD-20, BBD-21
"""

from __future__ import annotations

import secrets
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property
from typing import Final, Literal

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes, Digest, Time
from evote.board.erasable_keys import NO_KEY, missing_key_error, renewed_row
from evote.board.tables import KEY, LOCK, STATE, damaged_row
from evote.errors import CouldNotCheck, EncodingError, StorageError, WrongFile
from evote.phrases import Phrase
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import KeyTable
from evote.storage.sql_board.table import SqlTable, read_of_origins

_CHANGED: Final = "changed"


class VoteEntry(Document):
    """What the list of votes says of one, in clear.

    Attributes:
        id: Random, to tell apart the votes that have had one name.
        stage: The key is being made, the vote has its board, or its file is closed.
        handover: Random. A database that is put back to the preparation gets a second board, with another secret.
        closes: The planned closing time.
        source: For a hosted folder, the random mark in its note.
        is_settled: Whether the scheduler has nothing left to do.
        asks_destruction: Whether `close_file` has asked the trustees to destroy their shares.
        abandoned: Once the file is closed, the reason for which the vote was abandoned.
    """

    type: Literal["evote/named-vote"] = "evote/named-vote"
    version: Literal[1] = 1
    id: Digest
    stage: Literal["preparation", "board", "closed"]
    handover: Bytes = b""
    mode: Literal["TEST", "REAL"]
    closes: Time
    source: Bytes = b""
    is_settled: bool = False
    asks_destruction: bool = False
    abandoned: str = ""

    def is_same_stage(self, other: VoteEntry) -> bool:
        """Tell whether what a process has opened under this entry holds under the other."""
        return (self.id, self.stage, self.handover) == (other.id, other.stage, other.handover)


class Superseded(CouldNotCheck):
    """Another process has moved a vote to its next stage, replaced it or deleted it."""

    def __init__(self) -> None:
        super().__init__(Phrase("This vote has just changed; try again."), check="BRD-17")


def vote_list(database: Database) -> SqlTable:
    """Return the entries by name. Each is written only under its vote's lock."""
    return SqlTable(database, "", "votes")


def read_entry(database: Database, name: str) -> VoteEntry | None:
    """Return a vote's entry, if there is such a vote."""
    data = vote_list(database).get(name)
    try:
        return None if data is None else VoteEntry.from_bytes(data)
    except EncodingError:
        raise CouldNotCheck(
            "The list of votes is damaged, or a later release of evote has written it.", check="BBD-20"
        ) from None


def read_versions(database: Database, names: Collection[str]) -> dict[str, dict[str, bytes]]:
    """Return, for each of these votes, rows that change with all that its jobs depend on. A cast changes none."""
    found = read_of_origins(database, [_origin_of(name) for name in names], "private", (STATE, _CHANGED))
    return {name: found[_origin_of(name)] for name in names}


def _origin_of(name: str) -> str:
    return f"vote {name}"


class VoteRows:
    """The rows of one vote at one stage. Threads can share it.

    Attributes:
        entry: As it was when the vote was opened. Only `id`, `stage` and `handover` are sure to be current.
        plain: The part `vote`.
    """

    def __init__(
        self, database: Database, name: str, entry: VoteEntry, site_keys: Sequence[WrappingKey]
    ) -> None:
        self.database = database
        self.name = name
        self.entry = entry
        self.origin = _origin_of(name)
        self.plain = SqlTable(database, self.origin, "vote")
        self.private = SqlTable(database, self.origin, "private")
        self.public = SqlTable(database, self.origin, "public")
        self.results = SqlTable(database, self.origin, "results")
        self.site_keys = site_keys
        self._vote_keys = KeyTable(database, self.origin, "vote")
        self._board_keys = KeyTable(database, self.origin, "private")

    @contextmanager
    def locked(self, *, is_bookkeeping: bool = False) -> Iterator[VoteEntry]:
        """Hold the lock that the board uses too, in a transaction, and yield the entry; or raise `Superseded`.

        A job's own bookkeeping wakes no job, and is also done after the vote has reached its next stage.
        """
        with self.database.begin():
            try:
                self.private[LOCK] = secrets.token_bytes(8)
            except WrongFile:
                raise Superseded from None
            entry = self.current_entry(at_any_stage=is_bookkeeping)
            if not is_bookkeeping:
                self._note_change()
            yield entry

    def _note_change(self) -> None:
        self.private[_CHANGED] = secrets.token_bytes(8)

    def current_entry(self, *, at_any_stage: bool = False) -> VoteEntry:
        """Read the entry again; raise `Superseded` unless it is this vote's, at this stage."""
        entry = read_entry(self.database, self.name)
        if entry is None or not (
            entry.id == self.entry.id if at_any_stage else entry.is_same_stage(self.entry)
        ):
            raise Superseded
        return entry

    def write_entry(self, entry: VoteEntry) -> None:
        """Replace the entry; the caller holds the lock."""
        vote_list(self.database)[self.name] = entry.to_bytes()

    def wake(self) -> None:
        """Have the scheduler look at the vote again, even if it is settled; the caller holds the lock."""
        self._note_change()
        if (entry := self.current_entry()).is_settled:
            self.write_entry(entry.replace(is_settled=False))

    def begin(self) -> None:
        """Take the name, and store a new vote key, in the caller's transaction. The primary key stops a rival."""
        self.private.insert(LOCK, b"")
        vote_list(self.database).insert(self.name, self.entry.to_bytes())
        self.erase_keys()  # those of a former vote, whose other rows alone were put back
        self._store_key(self.key)

    def delete(self) -> None:
        """Delete every row, and free the name; the caller holds the lock."""
        for table in (self.plain, self.public, self.results, self.private):
            table.delete_all(table.names(""))
        self.erase_keys()
        del vote_list(self.database)[self.name]

    def erase_keys(self) -> None:
        """Delete the vote key and the board's keys; the caller holds the lock."""
        for table in (self._vote_keys, self._board_keys):
            table.delete_all(table.names(""))

    # The vote key

    def generate_key(self) -> None:
        """Make the key of a vote that is not stored yet."""
        self.key = WrappingKey(secrets.token_bytes(32))

    @cached_property
    def key(self) -> WrappingKey:
        """The vote key. Read it before you take the lock, since it may have to be stored under the newest site key."""
        wrapped = self._wrapped_keys()
        for site_key in self.site_keys:
            row = KEY + site_key.id
            if (stored := wrapped.get(row)) is None:
                continue
            if (secret := site_key.decrypt(stored, self._purpose(row))) is None:
                self.current_entry()
                raise damaged_row(row)
            if site_key is not self.site_keys[0]:
                with suppress(StorageError):  # the scheduler tries again
                    self._add_newest_key(WrappingKey(secret))
            return WrappingKey(secret)
        self.current_entry()
        raise CouldNotCheck(NO_KEY, check="BBD-21") if wrapped else missing_key_error(self.origin)

    def _wrapped_keys(self) -> dict[str, bytes]:
        """Return the rows of the vote key. Release 0.7.0 kept them among the others, from where they are moved."""
        former = self.plain.rows(KEY)
        if former:
            with suppress(StorageError), self.locked(is_bookkeeping=True):  # the next process tries again
                for row, data in self.plain.rows(KEY).items():
                    self._vote_keys[row] = data
                    del self.plain[row]
        return former | self._vote_keys.rows(KEY)

    def has_site_key(self) -> bool:
        """Tell whether the vote key is stored under any key that this site has."""
        return not set(self.key_ids()).isdisjoint(key.id for key in self.site_keys)

    def renew_key(self) -> None:
        """Store every key under the newest site key, unless it is. The older copies stay, for workers that lag."""
        key = self.key
        if self.site_keys[0].id not in self.key_ids() or self._renewed_board_keys():
            self._add_newest_key(key)

    def _renewed_board_keys(self) -> dict[str, bytes]:
        stored = self._board_keys.rows("")
        renewed = {row: renewed_row(self.site_keys, row, data) for row, data in stored.items()}
        return {row: data for row, data in renewed.items() if data != stored[row]}

    def _add_newest_key(self, key: WrappingKey) -> None:
        with self.locked():  # which refuses after an erasure
            self._store_key(key)
            self._board_keys.update(self._renewed_board_keys())

    def _store_key(self, key: WrappingKey) -> None:
        newest = self.site_keys[0]
        self._vote_keys[KEY + newest.id] = newest.encrypt(key.secret, self._purpose(KEY + newest.id))

    def key_ids(self) -> list[str]:
        """Return the ids of all the site keys under which the vote key is, and so any backup may hold it."""
        return [
            row.removeprefix(KEY) for row in sorted({*self.plain.names(KEY), *self._vote_keys.names(KEY)})
        ]

    # Encrypted rows

    def read(self, row: str) -> bytes:
        """Return an encrypted row that the vote must have at this stage."""
        stored = self.plain.get(row)
        data = None if stored is None else self.key.decrypt(stored, self._purpose(row))
        if data is None:
            self.current_entry()
            raise damaged_row(row)
        return data

    def write(self, row: str, data: bytes) -> None:
        """Encrypt and store a row; the caller holds the lock."""
        self.plain[row] = self.key.encrypt(data, self._purpose(row))

    def _purpose(self, row: str) -> bytes:
        return b"evote/vote-row\0%s\0%s\0%s" % (self.name.encode(), row.encode(), self.entry.id)
