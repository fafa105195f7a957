# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's transactions: one at a time in each thread, with deadlines, and with errors that quote no row.

Spec: BBD-2, BBD-11
"""

from __future__ import annotations

import logging
import secrets
from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager, nullcontext, suppress
from threading import Lock, local
from typing import Any, Final

import sqlalchemy as sa

from evote._core.protocol.gaps import Identity
from evote._internal.host_process import notice_fork, reset_after_fork
from evote.errors import CouldNotCheck, ParameterError, StorageError
from evote.phrases import printable
from evote.storage.database import mariadb, postgresql, sqlite
from evote.storage.database.engine import shortage_error
from evote.storage.postgresql_failover import SET_UP_ERRORS
from evote.storage.sql_board.address import IDLE_SECONDS, LOCK_SECONDS, Creation, find_pool

log = logging.getLogger("evote.board")
TABLE: Final = "evote_board"
_TURN_SECONDS: Final = 2
_CONFIRM: Final = {
    "postgresql": (postgresql.CONFIRM,),
    "mysql": (  # InnoDB flushes its log only for a transaction that has written
        f"INSERT INTO {TABLE} VALUES ('', 'confirm', :name, 0, '')",  # noqa: S608 - a name of our own
        f"DELETE FROM {TABLE} WHERE origin = '' AND part = 'confirm' AND name = :name",  # noqa: S608
    ),
}
_IDENTITY: Final = {
    "postgresql": (
        postgresql.TIMELINE,
        f"(SELECT xmin FROM {TABLE} WHERE origin = :of_origin AND part = :of_part AND name = :of_name)",  # noqa: S608
        postgresql.TRANSACTION,
        postgresql.IS_SYNCHRONOUS,
    ),
    "mysql": (mariadb.TIMELINE, "NULL", "NULL", "NULL"),
}
"""The fields of an `Identity`."""


class Database:
    """The `Transactions` of an `SqlBoard`. Threads and forked processes can share it."""

    def __init__(self, address: str, *, create: Creation) -> None:
        self._pool = find_pool(address, create=create)
        self._engine = self._pool.engine
        self._thread = local()
        self.is_sqlite = self._engine.dialect.name == "sqlite"
        self.is_postgresql = self._engine.dialect.name == "postgresql"
        self._server = postgresql if self.is_postgresql else mariadb
        self._reset_turn()
        reset_after_fork(self, Database._reset_turn)

    def _reset_turn(self) -> None:
        self._turn = Lock()

    @contextmanager
    def _taking_turn(self) -> Iterator[None]:
        """Queue for the board's lock in this process, but not for long: the thread ahead may have a silent connection.

        If a process is frozen, each of its writers that waits in the server gets the lock for `IDLE_SECONDS`.
        """
        turn = self._turn
        has_turn = turn.acquire(timeout=_TURN_SECONDS)
        try:
            yield
        finally:
            if has_turn:
                turn.release()

    @contextmanager
    def begin(self, *, takes_lock: bool = True) -> Iterator[sa.Connection]:
        """Run this thread's statements in one transaction. If its commit fails, it may still have taken effect.

        A server ends a transaction that sends nothing for `IDLE_SECONDS`, so compute nothing long in one.
        """
        turn = self._taking_turn() if takes_lock else nullcontext()
        with self._using(), self._pool.writing(), self._engine.connect() as connection, turn:
            try:
                with connection.begin():
                    connection.exec_driver_sql(self._begin_statement())
                    self._thread.connection = connection
                    yield connection
            except sa.exc.DBAPIError as error:
                if postgresql.is_lock_timeout(error):
                    with suppress(sa.exc.SQLAlchemyError):  # the role may lack the right
                        postgresql.end_stalled_writers(connection, TABLE, IDLE_SECONDS)
                raise
            finally:
                self._thread.connection = None

    def _begin_statement(self) -> str:
        if self.is_sqlite:
            return sqlite.BEGIN
        if self.is_postgresql:
            return postgresql.begin_statement(idle_seconds=IDLE_SECONDS, lock_seconds=LOCK_SECONDS)
        return mariadb.begin_statement(
            self._engine.dialect, idle_seconds=IDLE_SECONDS, lock_seconds=LOCK_SECONDS
        )

    def read(self, query: sa.Executable, values: Mapping[str, object]) -> Sequence[Sequence[Any]]:
        """Return the rows of a query, within this thread's transaction if it has one."""
        with self._connection() as connection:
            return connection.execute(query, values).all()

    def write(
        self, statement: sa.Executable, values: Mapping[str, object] | Sequence[Mapping[str, object]]
    ) -> int:
        """Run a statement in this thread's transaction, and return how many rows it has changed."""
        connection: sa.Connection = self._thread.connection
        return connection.execute(statement, values).rowcount

    def now(self) -> float | None:
        """Return the server's present time in POSIX seconds, also within a transaction. SQLite has none."""
        return None if self.is_sqlite else float(self.read(sa.text(self._server.NOW), {})[0][0])

    def prepare_identity(self) -> None:
        """Find out, once in a process, what `identity` may ask. A refusal would end a transaction, so none is open."""
        fields = _IDENTITY.get(self._engine.dialect.name)
        if fields and self._pool.identity_query is None:
            allowed = (field if self._is_allowed(field) else "NULL" for field in fields)
            self._pool.identity_query = sa.text(f"SELECT {', '.join(allowed)}")

    def _is_allowed(self, field: str) -> bool:
        with self._connection() as connection:
            try:
                connection.execute(
                    sa.text(f"SELECT {field}"), {"of_origin": "", "of_part": "", "of_name": ""}
                )
            except sa.exc.DBAPIError as error:
                if not postgresql.is_refusal(error):
                    raise
                log.warning(
                    "A failover or a restore may pass unseen, since the database says: %s", _reason(error)
                )
                return False
        return True

    def identity(self, row: Mapping[str, object]) -> Identity:
        """Return what the server says of itself and of a row, within this thread's transaction."""
        if (query := self._pool.identity_query) is None:
            return Identity()
        timeline, writer, transaction, is_synchronous = (
            "" if value is None else str(value) for value in self.read(query, row)[0]
        )
        return Identity(timeline, writer, transaction, is_synchronous=bool(is_synchronous))

    def confirm(self) -> None:
        """Return once all that was read is on the disk, and on any synchronous standby. Call it outside `begin`.

        Others can see a commit before it is safe. A later commit waits for all that precedes it in the server's log.
        """
        if statements := _CONFIRM.get(self._engine.dialect.name):
            with self.begin(takes_lock=False):
                name = secrets.token_hex(16)
                for statement in statements:
                    self.write(sa.text(statement), {"name": name})

    def has_table(self, table: sa.Table) -> bool:
        """Tell whether the database has a table; raise `ParameterError` if it would only seem to be empty."""
        with self._connection() as connection:
            if not sa.inspect(connection).has_table(table.name):
                return False
            if self.is_postgresql and postgresql.hides_every_row(connection, table.name):
                raise ParameterError(
                    "PostgreSQL's row security hides the table {table} from this user. Connect as the table's owner, "
                    "or as a member of that role.",
                    table=table.name,
                    argument="url",
                    check="BBD-11",
                )
            return True

    def verify_durable(self) -> None:
        """Raise `ParameterError` if the server could forget a commit after a power cut."""
        if self.is_sqlite:
            return
        with self._connection() as connection:
            missing = self._server.missing_settings(connection)
        if missing:
            raise ParameterError(
                "This database could lose a ballot after its receipt; a real election needs {setting}.",
                setting=", ".join(missing),
                argument="url",
                check="BBD-11",
            )

    @contextmanager
    def _connection(self) -> Iterator[sa.Connection]:
        """Yield the connection of this thread's transaction, or else any."""
        if connection := getattr(self._thread, "connection", None):
            yield connection
            return
        with self._using(), self._engine.connect() as connection:
            yield connection

    @contextmanager
    def _using(self) -> Iterator[None]:
        notice_fork()
        try:
            with sqlite.delaying_forks() if self.is_sqlite else nullcontext():
                yield
        except sa.exc.SQLAlchemyError as error:
            if postgresql.is_without_schema(error):
                raise ParameterError(
                    "The database has no schema for evote's table. Create the one that `search_path` names, and let "
                    "this user create tables in it.",
                    argument="url",
                    check="BBD-11",
                ) from None
            raise shortage_error(TABLE, error, "BBD-11") or _failure(_reason(error)) from None
        except StorageError:
            raise
        except OSError as error:  # the file of SQLite has gone
            raise _failure(error.strerror or type(error).__name__) from None


def _reason(error: sa.exc.SQLAlchemyError) -> str:
    """Say why a database has failed. A server's text on a failed statement could quote a row."""
    if not (isinstance(error, sa.exc.DBAPIError) and error.orig):
        return type(error).__name__
    is_set_up = getattr(error.orig, "sqlstate", "") in SET_UP_ERRORS
    if error.orig.args and (
        error.statement is None or is_set_up or isinstance(error, sa.exc.OperationalError)
    ):
        return str(error.orig.args[-1]).strip().partition("\n")[0].rstrip(".")  # PyMySQL puts a number first
    return type(error.orig).__name__


def _failure(reason: str) -> StorageError:
    return CouldNotCheck("The database has failed: {reason}.", reason=printable(reason), check="BBD-11")
