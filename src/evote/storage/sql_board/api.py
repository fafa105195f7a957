# SPDX-License-Identifier: GPL-3.0-or-later
"""`SqlBoard`: creating a board in a database, and opening it.

Spec: BBD-11, RMT-22
"""

from __future__ import annotations

import time
from collections.abc import Mapping
from datetime import datetime
from typing import Final, Self, cast

from evote._core.protocol.gaps import applies_to
from evote._core.record.ballot import Slot
from evote._internal.clock import Clock, system_clock
from evote.board.api import Board, identity_of, verify_needs_no_host, verify_secret
from evote.board.integrity import checked_rows
from evote.board.sealing import verify_can_propose
from evote.board.state import State
from evote.board.steps import Awaited, Pass, run_pass
from evote.board.tables import LOCK, STATE
from evote.errors import ParameterError, StateError, verify_type
from evote.keys.sealed_election import SealedElection
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.key_table import KeyTable, create_tables, insert_board, purge_keys
from evote.storage.sql_board.leases import Leases
from evote.storage.sql_board.running import SharedRunning
from evote.storage.sql_board.table import ROWS, SqlTable, no_board_error
from evote.storage.sql_board.used_keys import claim_key

_POLL_SECONDS: Final = 0.5


class SqlBoard(Board):
    """A `Board` in SQLite, PostgreSQL or MariaDB. `create` makes it once, and this opens it at every start.

    Threads and forked workers can share it. It takes no part in your transactions: the boards of a process share four
    connections of their own to an address, or `EVOTE_CONNECTIONS`. A database server takes the lock from a worker that
    is silent for 10 seconds; SQLite cannot.

    Elections can share the database, where all are in the tables `evote_board` and `evote_keys`. To delete one, stop
    the workers, and delete from both `WHERE origin = '…'`; the digest of its key stays. MySQL is accepted, but not
    tested.

    **A real vote follows the clock of PostgreSQL or MariaDB.** Pass your own present time as every `now`: it only tells
    how long a ballot has waited since it came. A real vote's batch is published, and the vote closed, 30 seconds after
    its time. While another process takes a long step, `advance` waits for it.

    Args:
        secret: The one that `create` was given. Keep it out of the database and its backups.
        url: Such as `sqlite:////srv/votes.db`, `postgresql://user:password@host/name`, which needs psycopg, or
            `mariadb://user:password@host/name`, which needs PyMySQL. Give SQLite a file that nothing else uses.
            PostgreSQL takes libpq's options and a list of hosts, also behind PgBouncer. MariaDB takes `unix_socket`,
            `connect_timeout`, `charset=utf8mb4`, `ssl_disabled`, and `ssl_ca`, `ssl_cert` and `ssl_key`, each of which
            turns on verified TLS, as does `ssl_verify_cert=true`. `ssl_verify_identity=false` waives the check of the
            server's name, and `ssl_verify_cert=false` both checks.

    Raises:
        ParameterError: The address is wrong, its driver is missing, or the database could forget a real ballot.
        StorageError: The database does not answer, or lacks this board. Every method can raise this.
        StateError: The board of this `origin` has another secret (BRD-18).

    Spec: BBD-11
    """

    def __init__(self, secret: SealedElection, url: str, /) -> None:
        # Never created here: a wrong address would start an empty board with the same election id, on which a voter
        # could get a second receipt.
        database = _connect(secret, url, create=False)
        origin = secret.election.manifest.origin
        if not database.has_table(ROWS):
            raise no_board_error(origin)
        create_tables(database)
        self._open(secret, database, origin, is_live=applies_to(secret.election.manifest))

    def _open(
        self,
        secret: SealedElection,
        database: Database,
        origin: str,
        *,
        is_live: bool,
        clock: Clock | None = None,
    ) -> None:
        if applies_to(secret.election.manifest):
            database.prepare_identity()
        public = SqlTable(database, origin, "public")
        private = SqlTable(database, origin, "private")
        leases = Leases(database, private, lambda: tables.locked())  # noqa: PLW0108 - they are made below
        self._running = SharedRunning(database, leases, is_live=is_live, clock=clock)
        self._database = database
        self._attach(secret, public, private, database, self._running, KeyTable(database, origin, "private"))
        tables = self._context.tables

    @classmethod
    def create(
        cls,
        secret: SealedElection,
        url: str,
        /,
        *,
        public: Mapping[str, bytes] | None = None,
        private: Mapping[str, bytes] | None = None,
    ) -> Self:
        """Make a new board, and open it. Call this once for an election, and never when a service starts.

        To move an `SqlBoard`, stop its workers, and use the database's own dump and restore, and answer the gap.
        After copying other tables, delete them once the new board runs: with the secret, they link voters to ballots.

        Args:
            secret: From `Office.propose_secret` or `propose_seal`. Save its `to_secret_bytes()`.
            public, private: The two tables of a board that has begun, at any stage. They are checked against the
                secret, and copied in one transaction. **Stop all that uses them first, and never use them again**:
                a ballot that they take afterwards is not counted.

        Raises:
            StateError: The database has a board of this `origin` (BBD-11), or has had one with this key (RMT-22).
                Or the tables are another election's (BRD-18), damaged (BRD-18, ANS-4, BOX-4) or in use (BRD-17).
            ParameterError: One table is missing, or they are swapped or hold no board (BBD-1). Or as for opening.
            StorageError: As for opening.
        """
        public_rows, private_rows = _first_rows(secret, public, private)
        database = _connect(secret, url, create=True)
        create_tables(database)
        origin = secret.election.manifest.origin
        with database.begin():  # of two that run at once, the primary key stops one
            if LOCK in SqlTable(database, origin, "private"):
                raise StateError(
                    "This database already has the board of {origin}. Open it with SqlBoard(secret, url), or give "
                    "the new election another origin.",
                    origin=origin,
                    check="BBD-11",
                )
            claim_key(database, secret.election.keys, origin)
            insert_board(database, origin, public_rows, {LOCK: b"", **private_rows})
        return cls(secret, url)

    def slot(self, voter: str, contest: str, now: datetime | float | None = None) -> Slot:
        """Return a voter's slot, as `Board.slot` does; by default at the present time."""
        return super().slot(voter, contest, system_clock() if now is None else now)

    def _advance(self, given: Pass) -> Awaited:
        started = time.monotonic()
        later = given
        while (outcome := run_pass(self._context, later)) == "busy":
            time.sleep(_POLL_SECONDS)
            later = given._replace(now=given.now + int(time.monotonic() - started))
        # Only now: a job that fails or is killed in every long step must not keep the web workers from taking it.
        is_from_person = given.drawings or given.remarks  # who will not call again
        if applies_to(self._context.secret.election.manifest) and not is_from_person:
            self._running.leases.note_scheduler()
        purge_keys(self._database)
        return cast("Awaited", outcome)  # it has no witnesses

    def continue_vote(
        self, now: datetime | float | None = None, *, reason: str, restored: bool, gap: str | None = None
    ) -> None:
        """Answer a gap, as `Board.continue_vote` does; by default at the present time."""
        now = system_clock() if now is None else now
        super().continue_vote(now, reason=reason, restored=restored, gap=gap)


def open_board(secret: SealedElection, database: Database, origin: str, clock: Clock | None) -> SqlBoard:
    """Open the board of a vote of `Elections`. In both modes it follows the database's clock, or else `clock`."""
    if secret.election.manifest.mode == "REAL":
        database.verify_durable()
    board = SqlBoard.__new__(SqlBoard)
    board._open(secret, database, origin, is_live=True, clock=clock)  # noqa: SLF001 - a second constructor
    return board


def _first_rows(
    secret: SealedElection, public: Mapping[str, bytes] | None, private: Mapping[str, bytes] | None
) -> tuple[dict[str, bytes], dict[str, bytes]]:
    verify_secret(secret)
    verify_needs_no_host(secret.election.manifest, private or {})
    if public is None and private is None:
        verify_can_propose(secret)
        return {}, {STATE: State.make(secret=identity_of(secret)).to_bytes()}
    if public is None or private is None:
        raise ParameterError("To copy a board, give both its tables: `public` and `private`.", check="BBD-1")
    return checked_rows(secret, identity_of(secret), public, private)


def _connect(secret: SealedElection, url: str, *, create: bool) -> Database:
    verify_secret(secret)
    verify_type("url", url, str)
    database = Database(url, create=create)
    if secret.election.manifest.mode == "REAL":
        database.verify_durable()
    return database
