# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to an SQLite or PostgreSQL database through SQLAlchemy Core.

To hide the order of arrival, SQLite runs without `rowid` or a write-ahead log and overwrites freed pages. In both
databases `rebuild` rewrites everything, so that neither a row's position nor its transaction id dates it.

Spec: BOX-2, BOX-10
"""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, nullcontext
from pathlib import Path
from typing import Any, ClassVar, Final, LiteralString
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import TEXT
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.exc import TimeoutError as PoolTimeout

from evote.box.stores import postgresql, sqlite_replacement_check
from evote.box.stores.shared_pools import SharedSchema
from evote.errors import CouldNotCheck, StorageError, WrongFile, storage_error
from evote.phrases import printable
from evote.storage.files import hold_lock, is_file, make_folder
from evote.storage.postgresql_failover import SET_UP_ERRORS

_POSTGRESQL: Final = "postgresql"
_LOCK: Final = 0x65766F7465  # "evote"
_VERIFIED: Final = "evote_known"
_KIND: Final = sa.Table(
    "evote_store",
    sa.MetaData(),
    sa.Column("kind", sa.String(20), primary_key=True),
    sa.Column("owner", sa.String(64), nullable=False),
)
CODE_POINTS: Final = sa.Text().with_variant(TEXT(collation="C"), _POSTGRESQL)
"""Text that sorts by code points, whatever the server's locale."""


class Database:
    """The base class of the SQL voter register and ballot store; safe across threads and processes.

    `engine` is private; `name` holds no secret and appears in messages.
    """

    _kind: ClassVar[str]  # tells a register from a box
    _tables: ClassVar[sa.MetaData]
    _counted: ClassVar[sa.Executable]  # selects the number of marks or ballots, which never falls

    def __init__(
        self,
        engine: sa.Engine,
        owner: str = "",
        *,
        create: bool = True,
        in_memory: bool = False,
        schema: SharedSchema | None = None,
    ) -> None:
        """Open the database, and create its tables if they are missing.

        Args:
            engine: Used for this database only; its new connections are configured here.
            owner: Identifies the election folder. It is stored with the tables, and must match from then on.
            create: Whether an empty database is acceptable.
            in_memory: The engine comes from `memory_database`: it has no file, and only this object writes to it.
            schema: In a shared folder, the election's schema. The engine is then its own, and already configured.

        Raises:
            StorageError: It cannot be opened, is another kind of store, or is empty when it must not be (BOX-2).
        """
        self.engine = engine
        self._owner = owner
        self._schema = schema
        self._advisory_lock = schema.lock if schema else _LOCK
        self._counted_in = ""  # the server and database that the guard last counted
        self._is_postgresql = engine.dialect.name == _POSTGRESQL
        self._in_memory = in_memory
        self._path = None if self._is_postgresql or in_memory else Path(engine.url.database or "")
        self.name = printable(self._path or engine.url.database or self._kind)
        self._readers = (
            engine.execution_options(isolation_level="AUTOCOMMIT") if self._is_postgresql else engine
        )
        self._guard: Callable[[Callable[[], int]], None] | None = None
        if self._is_postgresql and not schema:
            postgresql.configure_failover(engine)
        elif self._path is not None:
            sqlite_replacement_check.reconnect_on_replacement(engine, self._path)
            self._fingerprint = sqlite_replacement_check.FileFingerprint(self._path, self._lock)
        if not schema:
            sa.event.listen(engine, "connect", self._configure)
        try:
            with self._converting_errors():
                self._prepare(create=create)
        except BaseException:
            self.close()
            raise

    def _configure(self, connection: Any, _: object) -> None:
        """Configure a new database connection to commit durably and leave as few traces as the database can."""
        if isinstance(connection, sqlite3.Connection):
            connection.isolation_level = None  # `transaction` issues BEGIN itself
        try:
            cursor = connection.cursor()
            for setting in postgresql.SESSION if self._is_postgresql else sqlite_replacement_check.SESSION:
                cursor.execute(setting)
            cursor.close()
            if self._is_postgresql:
                connection.commit()
        except BaseException:
            connection.close()  # it is not in the pool yet
            raise

    def _connect(self, engine: sa.Engine) -> sa.Connection:
        connection = engine.connect()
        if self._schema:
            try:
                self._schema.select(connection)
            except BaseException:
                connection.close()
                raise
        return connection

    def _prepare(self, *, create: bool) -> None:
        """Check that the database is this election's register or ballot store, as expected; if empty, create tables."""
        if self._path is not None:
            self._make_file(self._path, create=create)
        with self.transaction() as connection:
            if self._is_postgresql:  # two processes may start at once
                connection.execute(sa.text(f"SELECT pg_advisory_xact_lock({self._advisory_lock + 1})"))
            if sa.inspect(connection).has_table(_KIND.name):
                found = [tuple(row) for row in connection.execute(sa.select(_KIND)).all()]
                if [kind for kind, _ in found] != [self._kind]:
                    raise self._wrong_database("{name}: is not the store expected here.")
                if found != [(self._kind, self._owner)]:
                    raise self._wrong_database(
                        "{name}: belongs to another election's folder; give each election its own databases."
                    )
                self._migrate(connection)
                return
            if not create:
                raise self._wrong_database(
                    "{name}: is empty, but the election is sealed and needs its store: restore it."
                )
            if self._schema:
                self._schema.create(connection)
            _KIND.create(connection)
            connection.execute(sa.insert(_KIND).values(kind=self._kind, owner=self._owner))
            self._tables.create_all(connection)

    def _migrate(self, connection: sa.Connection) -> None:
        """Bring the tables of an earlier release up to date."""

    def _make_file(self, path: Path, *, create: bool) -> None:
        if not create and not is_file(path):
            raise self._wrong_database(
                "{name}: is missing, but the election is sealed and needs it: restore it."
            )
        try:
            make_folder(path.parent, mode=0o700)
            sqlite_replacement_check.create_private_file(path)
        except OSError as error:
            raise self._system_error(error) from None

    def _wrong_database(self, sentence: LiteralString, /, **values: object) -> StorageError:
        """Return the error for a database that is not the expected one."""
        return WrongFile(sentence, name=self.name, check="BOX-2", subject=self.name, **values)

    def _unavailable(self, sentence: LiteralString, /, **values: object) -> StorageError:
        """Return the error for a database that failed or timed out."""
        return CouldNotCheck(sentence, name=self.name, check="BOX-2", subject=self.name, **values)

    def _system_error(self, error: OSError) -> StorageError:
        return storage_error(error, "{name}: {reason}.", name=self.name, check="BOX-2", subject=self.name)

    @contextmanager
    def _converting_errors(self) -> Iterator[None]:
        """Convert database errors into this library's, leaving out any statement they quote."""
        try:
            yield
        except SQLAlchemyError as error:
            raise self._failed(error) from None
        except StorageError:
            raise
        except OSError as error:
            raise self._system_error(error) from None

    def _failed(self, error: SQLAlchemyError) -> StorageError:
        """Translate an SQLAlchemy error into a `StorageError` that quotes no data."""
        cause = getattr(error, "orig", None)
        if isinstance(cause, sqlite3.Error):
            return self._unavailable("{name}: {reason}.", reason=str(cause))
        if isinstance(error, PoolTimeout):
            return self._unavailable(
                "{name}: all connections of this process are busy. A commit waiting for its standby ties up "
                "one; {setting} sets their number.",
                setting=postgresql.POOL_SIZE_VARIABLE,
            )
        if cause is not None and getattr(error, "statement", None) is None:  # while connecting
            if postgresql.is_connection_limit(str(cause)):
                return self._unavailable(
                    "{name}: the server accepts no more connections. Lower {setting}, which applies per "
                    "process and database, or raise the server's max_connections.",
                    setting=postgresql.POOL_SIZE_VARIABLE,
                )
            first_line = str(cause).strip().partition("\n")[0]
            return self._unavailable("{name}: {reason}.", reason=first_line.rstrip("."))
        state = getattr(cause, "sqlstate", None) or type(cause or error).__name__
        if state in SET_UP_ERRORS:  # trying again would not help
            return self._unavailable("{name}: {reason}.", reason=str(cause).partition("\n")[0])
        return self._unavailable("{name}: the database failed ({state}); try again.", state=state)

    def guard(self, verify: Callable[[Callable[[], int]], None]) -> None:
        """Register a rollback check, to run before the next change whenever others may have written to the database."""
        if not self._in_memory:  # no backup can be restored there, and `verify` would keep the storage alive
            self._guard = verify

    def role(self) -> str:
        """Return the database's user and server, or "" for SQLite."""
        url = self.engine.url
        hosts = url.normalized_query.get("host", (f"{url.host or ''}:{url.port or ''}",))
        return f"{url.username or ''}@{','.join(hosts)}" if self._is_postgresql else ""

    @contextmanager
    def transaction(self) -> Iterator[sa.Connection]:
        """Yield a connection for writing; commit at the end, or roll back on any exception.

        Raises `StorageError` on failure or after a minute's wait for a lock. A failed commit may have taken effect.
        """
        with self._converting_errors(), self._write_lock(), self._connect(self.engine) as connection:
            if not self._is_postgresql:
                connection.exec_driver_sql("BEGIN IMMEDIATE")
            is_verified = self._verify_no_rollback(connection)
            yield connection
            self._commit(connection)
            if is_verified and self._path is not None:
                self._fingerprint.renew()

    def _verify_no_rollback(self, connection: sa.Connection) -> bool:
        """Run the rollback check if others may have written to the database; return whether it is trusted.

        A new connection may reach a different server, or one restarted from a backup.
        """
        is_verified = (
            self._fingerprint.is_current() if self._path else self in connection.info.get(_VERIFIED, ())
        )
        if not is_verified and self._guard is not None:
            where = postgresql.server_identity(connection) if self._is_postgresql else ""
            if not where or where != self._counted_in:
                self._guard(lambda: int(connection.execute(self._counted).scalar_one()))
                self._counted_in = where
            connection.info.setdefault(_VERIFIED, WeakSet()).add(self)  # it may serve several elections
            is_verified = True
        return is_verified

    def _commit(self, connection: sa.Connection) -> None:
        if not self._is_postgresql:
            connection.commit()
        elif not postgresql.commit(connection, self.name):
            raise self._unavailable(
                "{name}: the wait for the standby was cancelled, so it may not have the data; try again."
            )

    def _write_lock(self) -> AbstractContextManager[None]:
        """Return the lock file that queues an SQLite file's writers; SQLite's own busy handler is slow and unfair."""
        return nullcontext() if self._path is None else hold_lock(self._lock)

    @property
    def _lock(self) -> Path:
        return Path(f"{self._path}.lock")

    @property
    def tables(self) -> Sequence[sa.Table]:
        """The tables that hold the store's data."""
        return self._tables.sorted_tables

    def count(self) -> int:
        """Return the number of confirmed attendance marks (in a voter register) or of ballots (in a ballot store)."""
        return int(self.rows(self._counted)[0][0])

    @contextmanager
    def snapshot(self) -> Iterator[Callable[[], int]]:
        """Yield a function that returns the number of attendance marks or ballots that the database holds now.

        PostgreSQL counts when the function is called, SQLite at once.
        """
        if not self._is_postgresql:
            number = self.count()
            yield lambda: number
            return
        with self._converting_errors(), self._connect(self.engine) as connection:
            connection.execute(sa.text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY"))
            connection.execute(sa.select(1))  # the first query takes the snapshot
            yield self._converting_errors()(lambda: int(connection.execute(self._counted).scalar_one()))

    def write(self, statement: sa.Executable) -> int:
        """Run a statement in its own transaction; return the number of rows it changed."""
        with self.transaction() as connection:
            return connection.execute(statement).rowcount

    def rows(self, statement: sa.Executable, **values: object) -> Sequence[sa.Row[Any]]:
        """Return all rows of a query, given the values of its bound parameters."""
        with self._converting_errors(), self._connect(self._readers) as connection:
            return connection.execute(statement, values).all()

    def first_row(self, statement: sa.Executable) -> sa.Row[Any] | None:
        """Return the first row of a query, or None."""
        with self._converting_errors(), self._connect(self._readers) as connection:
            return connection.execute(statement).first()

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Take an exclusive database lock across machines, waiting up to a minute. A local SQLite file needs none."""
        if not self._is_postgresql:
            yield
            return
        with self._converting_errors():
            connection = (self._schema.lock_engine if self._schema else self._readers).connect()
        try:
            with self._converting_errors():
                connection.execute(sa.text(f"SELECT pg_advisory_lock({self._advisory_lock})"))
            yield
        finally:
            postgresql.release_advisory_lock(connection, self._advisory_lock)

    def wait_for_others(self) -> None:
        """Wait until every transaction that wrote to one of the tables is committed or rolled back.

        PostgreSQL completes the commit of a dead process, and may wait for a standby to do so. After a cancelled wait
        or a restart, visible rows may not have reached the standby yet, so this waits for them too.

        Raises:
            StorageError: A transaction took a minute, or the database fails.
        """
        if self._is_postgresql:
            with self.transaction() as connection:
                if not postgresql.wait_for_writers(connection, self._tables.tables):
                    raise self._unavailable(
                        "{name}: another transaction has been under way for a minute; try again."
                    )
                postgresql.write_wal_marker(connection)

    def wait_for_copy(self) -> None:
        """Wait, without blocking other writers, until any standby server has every row that is visible here."""
        if self._is_postgresql:
            with self.transaction() as connection:
                postgresql.write_wal_marker(connection)

    def _rewrite(self, *, on_disk: bool = False) -> None:
        """Rewrite all tables in key order to erase the order of arrival.

        `on_disk` lets SQLite use a temporary file; set it only for large, public data.

        Spec: BOX-10
        """
        if self._is_postgresql:
            with (
                self.transaction() as connection,
                self._schema.allowing_slow_statements(connection) if self._schema else nullcontext(),
            ):
                for table in self._tables.sorted_tables:
                    postgresql.rewrite(connection, table)
            return
        with self._converting_errors(), self._write_lock(), self._connect(self.engine) as connection:
            connection.exec_driver_sql(f"PRAGMA temp_store={'FILE' if on_disk and self._path else 'MEMORY'}")
            connection.exec_driver_sql("VACUUM")

    def close(self) -> None:
        """Close all connections. A database in memory stays open for its other users."""
        if self._schema:
            self._schema.close()
        elif not self._in_memory:
            self.engine.dispose()
