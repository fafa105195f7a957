# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's two tables: their lock, the state of the election, and commits that discard a stale step.

The public table has `record/`, and under `acts/` the act that awaits signatures. The private table has these rows:

    lock               random bytes
    state              a `State`
    step/N             the state's `history` after its step N
    note               a `Note`, which every cast and pass rewrites
    documents          the digest of each file of the record outside the log
    voted/…            the minute of a vote and any encrypted signature, named by a keyed hash of contest and voter
    issuer-notes       with voting codes, the encrypted `IssuerNotes`
    tree/UNIT          the Merkle tree of a unit's salted marks, from the proposal of the closing
    waiting/TIME/…     a ballot under its batch's key, named by a keyed hash of it, until its publication at TIME
    seen/…             that keyed hash and TIME, named by a keyed hash of the squared ciphertext, until then too
    batch/TIME         the mark of that key
    key/…              an erasable key. A database keeps these rows in a table of their own.
    published          for each published ballot, 40 bytes: digests of its square and of itself, and TIME
    published-digest   the SHA-256 of that row
    connected/…        the minute of a voter's last visit, named by a keyed hash, while it could admit them late
    proxies            all proxies, encrypted
    lease, scheduled   on an `SqlBoard`, who takes a long step, and when a scheduler last ended a pass
    shares/…, lots/…   what the count has received
    decisions          the lines for the minutes
    committee          those of them that the station has posted
    notes, failure     a `Notes`, and why the last pass has failed
    dropped/…          empty; named by an amendment or a paper act that did not take effect
    events/…           the journal of operations
    share-file/…       a trustee's encrypted share file, under an erasable key
    server-share       likewise the share of a server-held key, until the minutes are fixed or the vote is cancelled
    proposed/…         the attachments of a further seal, until it takes effect
    superseded/…       the records that such seals have replaced
    token/…            the SHA-256 of a participant's token
    inbox/…            the decryption shares of a trustee who is still sending, and statements about key shares
    changes/…          how often a trustee's remarks have changed the proposed minutes

A name is ASCII, and has at most 300 characters. A bundle of 256 ballots has 4.4 MB for ten lists, and an attachment up
to 64 MiB. Attachments travel in the secret, until the commit that proposes the seal checks them against the manifest
(REC-4) and writes them into the record.

Spec: BBD-1, BBD-2
"""

from __future__ import annotations

import secrets
from collections.abc import Callable, Collection, ItemsView, Iterator, Mapping
from contextlib import contextmanager, suppress
from hashlib import sha256
from types import MappingProxyType
from typing import BinaryIO, Final, TypeVar

from evote._core.protocol.gaps import Identity
from evote._core.protocol.stored_time_note import StoredTimeNote
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.paths import EVENTS, PROFESSIONS, event_path
from evote.board.state import State, StoredState
from evote.board.transactions import (
    Table,
    Transactions,
    delete_from,
    identity_of_row,
    insert_into,
    names_in,
    open_in,
    present_in,
    rows_in,
    sizes_in,
)
from evote.errors import CouldNotCheck, EncodingError, EvoteError, ParameterError, StateError

RECORD: Final = "record/"
LOCK: Final = "lock"
STATE: Final = "state"
NOTE: Final = "note"
INBOX: Final = "inbox/"
KEY: Final = "key/"
VOTED: Final = "voted/"
STORED_TIME_NOTE: Final = "time-note"
DOCUMENTS: Final = "documents"
_LOG: Final = ("tile/", "ballots/")
_ATTEMPTS: Final = 20
_LOCK_BYTES: Final = 8

Rows = Mapping[str, bytes | None]
"""Rows to write; None deletes one."""
NO_ROWS: Final[Rows] = MappingProxyType({})
T = TypeVar("T")


class _Stale(Exception):
    """Another process has changed the state from which a step was computed."""


class ReadOnlyView(Mapping[str, bytes]):
    """The rows of a table whose names have a prefix, without that prefix."""

    def __init__(self, table: Mapping[str, bytes], prefix: str = "") -> None:
        self._table = table
        self._prefix = prefix

    def __getitem__(self, name: str) -> bytes:
        return bytes(self._table[self._prefix + name])  # some drivers give a `memoryview`

    def __contains__(self, name: object) -> bool:
        return isinstance(name, str) and self._prefix + name in self._table

    def __iter__(self) -> Iterator[str]:
        return iter(self.names(""))

    def names(self, prefix: str) -> list[str]:
        """Return the names that begin with a further prefix, in order."""
        return [name.removeprefix(self._prefix) for name in names_in(self._table, self._prefix + prefix)]

    def rows(self, prefix: str) -> dict[str, bytes]:
        """Return those rows, read at once and in that order."""
        found = rows_in(self._table, self._prefix + prefix)
        return {name.removeprefix(self._prefix): data for name, data in found.items()}

    def sizes(self, prefix: str) -> dict[str, int]:
        """Return their lengths, without reading them."""
        found = sizes_in(self._table, self._prefix + prefix)
        return {name.removeprefix(self._prefix): size for name, size in found.items()}

    def present(self, names: Collection[str]) -> set[str]:
        """Return those of a few names that exist, from one query."""
        found = present_in(self._table, [self._prefix + name for name in names])
        return {name.removeprefix(self._prefix) for name in found}

    def open(self, name: str) -> BinaryIO:
        """Open a row without reading it whole; raise `KeyError` if there is none."""
        return open_in(self._table, self._prefix + name)

    def __len__(self) -> int:
        return sum(1 for _ in self)

    def items(self) -> ItemsView[str, bytes]:
        """Return the rows as of one call of the table's own `items`, which can be a single query."""
        rows = ((name, data) for name, data in list(self._table.items()) if name.startswith(self._prefix))
        return {name.removeprefix(self._prefix): bytes(data) for name, data in rows}.items()


class Tables:
    """A board's two tables. They are written only here, and only under the lock.

    Attributes:
        public: All that trustees read.
        record: Its folder `record`.
        private: The rest.
        keys: Its erasable keys.
        url: That of the site for which this process works, or "".
    """

    def __init__(
        self,
        public: Table,
        private: Table,
        transactions: Transactions,
        secret: bytes,
        keys: Table | None = None,
    ) -> None:
        self._keys = private if keys is None else keys
        self.keys = ReadOnlyView(self._keys, KEY)
        self._public = public
        self._private = private
        self._transactions = transactions
        self._secret = secret
        # A cast reads the state twice, and seldom finds it changed.
        self._parsed = (b"", State.make(secret=secret))
        self.url = ""
        self.public = ReadOnlyView(public)
        self.record = ReadOnlyView(public, RECORD)
        self.private = ReadOnlyView(private)
        if public is private or STATE in public or CHECKPOINT in ReadOnlyView(private, RECORD):
            raise ParameterError("The public and the private table are the same, or swapped.", check="BBD-1")
        self.state()

    def state(self) -> State:
        """Read the state without the lock; raise `StateError` if it is another election's."""
        if (data := self.private.get(STATE)) is None:
            return State.make(secret=self._secret)
        known, state = self._parsed
        if not data or data != known:
            state = read_state(data, self.private)
            if data == state.to_bytes():  # an earlier release's also depends on its time note
                self._parsed = data, state
        if state.secret != self._secret:
            raise StateError(
                "These tables belong to another election, or to another secret. Make the secret only once, keep its "
                "bytes, and read those at every start.",
                check="BRD-18",
            )
        return state

    def is_copy(self, state: State) -> bool:
        """Tell whether another site runs this vote, or has run it."""
        return state.is_foreign_to(self.url)

    def verify_url(self, state: State) -> None:
        """Raise `StateError` if so: a copy that went on would give a second result (GAP-1)."""
        if self.is_copy(state):
            raise StateError(state.describe_copy(self.url), check="GAP-1")

    def identity(self, row: str) -> Identity:
        """Return what the database says of itself, and of a private row; the caller holds the lock."""
        return identity_of_row(self._private, row)

    def verify_new(self) -> None:
        """Before anybody signs, check that the public table is empty: without a state, nothing says whose it is."""
        if self.public:
            raise different_ages()

    def confirm(self) -> None:
        """Return once no failure can lose the rows that were read. Call it without the lock."""
        self._transactions.confirm()

    @contextmanager
    def locked(self) -> Iterator[State]:
        """Hold the lock in a transaction of its own, and yield the state.

        A transaction alone excludes nobody: at READ COMMITTED, a cast and the closing would each miss the other's
        rows. Writing one row before reading any makes the database queue the other writers behind this one.
        """
        with self._transactions.begin():
            self._private[LOCK] = secrets.token_bytes(_LOCK_BYTES)
            state = self.state()
            # Nothing is written to tables of different ages (BRD-18).
            if state.checkpoint != self.record.get(CHECKPOINT, b""):
                raise different_ages()
            yield state

    def write(self, public: Rows = NO_ROWS, private: Rows = NO_ROWS) -> None:
        """Write rows; the caller holds the lock."""
        keys = {name: data for name, data in private.items() if name.startswith(KEY)}
        others = {name: data for name, data in private.items() if name not in keys}
        for table, rows in ((self._public, public), (self._private, others), (self._keys, keys)):
            delete_from(table, [name for name, data in rows.items() if data is None])
            for name, data in rows.items():
                if data is not None:
                    table[name] = data

    def add(self, private: Mapping[str, bytes]) -> None:
        """Write private rows that are known to be new, in few statements; the caller holds the lock."""
        insert_into(self._keys, {name: data for name, data in private.items() if name.startswith(KEY)})
        insert_into(self._private, {name: data for name, data in private.items() if not name.startswith(KEY)})

    def commit(
        self,
        state: State,
        public: Rows = NO_ROWS,
        private: Rows = NO_ROWS,
        *,
        unless: Callable[[], bool] = lambda: False,
        **changes: object,
    ) -> State:
        """Write rows and change the state, if that is still the `state` from which they were computed.

        Call it only within `retrying`, which also starts again if `unless` holds under the lock. It returns the new
        state.
        """
        checkpoint = public.get(RECORD + CHECKPOINT) or state.checkpoint
        added = "".join(_document_lines(public)).encode()
        if added:
            listed = self._listed(state) + added
            private = {**private, DOCUMENTS: listed}
            changes = {**changes, "documents": sha256(listed).digest()}
        self.verify_url(state)
        new = state.after_step(private, **changes, checkpoint=checkpoint)
        with self.locked() as current:
            if current != state or unless():
                raise _Stale
            self.write(public, {**private, **state_rows(new)})
        return new

    def take_step(self, state: State, private: Rows = NO_ROWS, **changes: object) -> State:
        """Change the state that the caller has read under the lock. Any step that is being computed starts again."""
        new = state.after_step(private, **changes)
        self.write(private={**private, **state_rows(new)})
        return new

    def retrying(self, step: Callable[[State], T]) -> T:
        """Run a step on the current state, and again if it fails after another process has changed that.

        A step reads and computes without the lock, so any error may come from rows of two states.
        """
        for _ in range(_ATTEMPTS):
            with self.locked() as state:
                pass
            try:
                return step(state)
            except _Stale:
                continue
            except Exception:
                if self.state() == state:
                    raise
        raise CouldNotCheck("Another process keeps changing this board; try again.", check="BRD-17")

    def reading(self, read: Callable[[State], T]) -> T:
        """Read rows without ever taking the lock, and again if that fails after the state has changed."""
        for _ in range(_ATTEMPTS - 1):
            state = self.state()
            try:
                return read(state)
            except EvoteError:
                if self.state() == state:
                    raise
        return read(self.state())

    def documents(self, state: State) -> dict[str, bytes]:
        """Return the record's files but the log and attachments, each checked to be as it was written (ANS-4)."""
        files, digests = {}, self.digests(state)
        events = self.record.rows(f"{EVENTS}/") if event_path(1) in digests else {}  # in one query
        for name, digest in digests.items():
            if name.startswith(f"{PROFESSIONS}/"):  # each may have 64 MiB, and no step builds on its contents
                continue
            files[name] = events.get(name) or self.file(name)
            if sha256(files[name]).digest() != digest:
                raise damaged_row(RECORD + name)
        return files

    def digests(self, state: State) -> dict[str, bytes]:
        """Return the SHA-256 that each of the record's files outside the log had when the board wrote it."""
        lines = (line.partition(" ") for line in self._listed(state).decode().splitlines())
        latest = {name: digest for digest, _, name in lines}
        return {name: bytes.fromhex(digest) for name, digest in latest.items() if digest}

    def _listed(self, state: State) -> bytes:
        listed = self.private.get(DOCUMENTS, b"")
        if sha256(listed).digest() != state.documents:
            raise damaged_row(DOCUMENTS)
        return listed

    def file(self, name: str) -> bytes:
        """Return a file that the record must have."""
        if (data := self.record.get(name)) is None:
            raise damaged_row(RECORD + name)
        return data


def read_state(data: bytes, private: Mapping[str, bytes]) -> State:
    """Parse the row `state` of a private table. One of an earlier release gets the gaps of its time note."""
    with suppress(EncodingError):  # the earlier layout is tried next
        return State.from_bytes(data)
    try:
        stored = StoredState.from_bytes(data)
    except EncodingError:
        raise CouldNotCheck(
            "The private table is damaged, or a later release of evote has written it.", check="BBD-1"
        ) from None
    note = read_stored_time_note(private)
    return stored.upgraded(note.gaps() if note else ())


def read_stored_time_note(private: Mapping[str, bytes]) -> StoredTimeNote | None:
    """Return the time note that release 0.7.0 has left, if any."""
    data = private.get(STORED_TIME_NOTE)
    try:
        return None if data is None else StoredTimeNote.from_bytes(data)
    except EncodingError:  # it vouches for no time
        return StoredTimeNote.make(time=0)


def state_rows(state: State) -> Rows:
    """Return the private rows that a step leaves."""
    return {STATE: state.to_bytes(), step_row(state.step): state.history}


def step_row(step: int) -> str:
    """Return the name of the row by which a process finds a step that it remembers."""
    return f"step/{step}"


def _document_lines(public: Rows) -> Iterator[str]:
    """Yield a line of the row `documents` for each file that these rows add to the record, or remove from it."""
    for row, data in public.items():
        if not row.startswith(RECORD):
            continue
        name = row.removeprefix(RECORD)
        if name == CHECKPOINT or name.startswith(_LOG):  # the state's checkpoint already covers the log
            continue
        yield f" {name}\n" if data is None else f"{sha256(data).hexdigest()} {name}\n"


def inbox_row(trustee: str, name: str) -> str:
    """Return the name of a trustee's file, in an answer and in the private table (EXC-1)."""
    return f"{INBOX}{trustee}/{name}"


def damaged_row(name: str) -> StateError:
    """Return the error for a row that the board has written, and that is now missing or altered."""
    return StateError(
        "The row {name} is missing or damaged, so nothing can be added; put a good copy back.",
        name=name,
        check="ANS-4",
        subject=name,
    )


def different_ages() -> StateError:
    """Return the error for tables that do not belong to one moment."""
    return StateError("The two tables do not match. Was only one restored from a backup?", check="BRD-18")
