# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to an SQLite or PostgreSQL database through SQLAlchemy Core.

To hide the order of arrival, SQLite runs without `rowid` or a write-ahead log and overwrites freed pages. In both
databases `rebuild` rewrites everything, so that neither a row's position nor its transaction id dates it.

Spec: BOX-2, BOX-10
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from pathlib import Path
from typing import Any, ClassVar, Final, LiteralString
from weakref import WeakSet

import sqlalchemy as sa
from sqlalchemy.dialects.postgresql import TEXT
from sqlalchemy.exc import SQLAlchemyError

from evote._internal.host_process import notice_fork
from evote.errors import StorageError, WrongFile, storage_error
from evote.office.box.stores import postgresql, sqlite_replacement_check
from evote.office.box.stores.database_errors import commit, database_error, unavailable
from evote.office.box.stores.election_schemas import find_schema, schema_lock
from evote.office.box.stores.shared_pools import SharedPool
from evote.phrases import printable
from evote.storage.database import sqlite
from evote.storage.database.engine import reconnect_after_fork
from evote.storage.database.postgresql import write_wal_marker
from evote.storage.files import hold_lock, is_file, make_folder

_POSTGRESQL: Final = "postgresql"
_LOCK: Final = 0x65766F7465  # "evote"
_LOCK_SECONDS: Final = 60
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

    `engine` is private; `name` holds no secret and appears in messages. `schema` holds the tables in PostgreSQL, and
    is "" for the default schema and for SQLite. SQL that is written as text must use `postgresql.qualified_name`.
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
        pool: SharedPool | None = None,
        schema: str = "",
    ) -> None:
        """Open the database, and create its tables if they are missing.

        Args:
            engine: Used for this database only; its new connections are configured here.
            owner: Identifies the election folder. It is stored with the tables, and must match from then on.
            create: Whether an empty database is acceptable.
            in_memory: The engine comes from `memory_database`: it has no file, and only this object writes to it.
            pool: The engine is this pool's instead, which other elections use too.
            schema: In a shared folder, the election's schema. Elsewhere `find_schema` chooses it.

        Raises:
            StorageError: It cannot be opened, is another kind of store, or is empty when it must not be (BOX-2).
        """
        self._owner = owner
        self._pool = pool
        self._counted_in = ""  # the server and database that the guard last counted
        self._is_postgresql = engine.dialect.name == _POSTGRESQL
        self._in_memory = in_memory
        self._path = None if self._is_postgresql or in_memory else Path(engine.url.database or "")
        self.name = printable(self._path or engine.url.database or self._kind)
        self._guard: Callable[[Callable[[], int]], None] | None = None
        if self._path is not None:
            self._fingerprint = sqlite_replacement_check.FileFingerprint(self._path, self._lock)
        if not self._is_postgresql:
            sqlite.configure(engine, self._path, lock_seconds=_LOCK_SECONDS)
        elif not pool:
            postgresql.configure(engine)
        if not in_memory:
            reconnect_after_fork(engine)
        self.engine = self._readers = engine
        self.schema = schema
        self._advisory_lock = _LOCK
        try:
            with self._converting_errors():
                if self._is_postgresql:
                    self._use_schema()
                self._prepare(create=create)
        except BaseException:
            self.close()
            raise

    def _use_schema(self) -> None:
        """Find the election's schema in PostgreSQL, and have every later statement name it."""
        if self._owner and not self.schema:
            with self.engine.connect() as connection:
                self.schema = find_schema(connection, self._kind, self._owner)
        if self.schema:
            self.engine = self.engine.execution_options(schema_translate_map={None: self.schema})
            self._advisory_lock = schema_lock(self.schema)
        self._readers = self.engine.execution_options(isolation_level="AUTOCOMMIT")

    def _prepare(self, *, create: bool) -> None:
        """Check that the database is this election's register or ballot store, as expected; if empty, create tables."""
        if self._path is not None:
            self._make_file(self._path, create=create)
        with self.transaction() as connection:
            if self._is_postgresql:  # two processes may start at once
                connection.execute(sa.text(f"SELECT pg_advisory_xact_lock({self._advisory_lock + 1})"))
            if sa.inspect(connection).has_table(_KIND.name, self.schema or None):
                found = [tuple(row) for row in connection.execute(sa.select(_KIND)).all()]
                if [kind for kind, _ in found] != [self._kind]:
                    raise self._wrong_database("{name}: is not the store expected here.")
                if (
                    found != [(self._kind, self._owner)]
                    and self._is_postgresql
                    and create
                    and not self.schema
                ):
                    raise self._wrong_database(
                        "{name}: holds another election, and this role cannot create a schema; grant it CREATE on "
                        "the database."
                    )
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
            if self.schema:
                connection.execute(sa.schema.CreateSchema(self.schema, if_not_exists=True))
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

    def _system_error(self, error: OSError) -> StorageError:
        return storage_error(error, "{name}: {reason}.", name=self.name, check="BOX-2", subject=self.name)

    @contextmanager
    def _converting_errors(self) -> Iterator[None]:
        """Convert database errors into this library's, leaving out any statement they quote."""
        notice_fork()  # every use of a connection begins here
        try:
            with sqlite.delaying_forks() if self._path else nullcontext():
                yield
        except SQLAlchemyError as error:
            raise database_error(self.name, error) from None
        except StorageError:
            raise
        except OSError as error:
            raise self._system_error(error) from None

    def guard(self, verify: Callable[[Callable[[], int]], None]) -> None:
        """Register a rollback check, to run before the next change whenever others may have written to the database."""
        if not self._in_memory:  # no backup can be restored there, and `verify` would keep the storage alive
            self._guard = verify

    def role(self) -> str:
        """Return the database's user and server, or "" for SQLite."""
        url = self.engine.url
        hosts = url.normalized_query.get("host", (f"{url.host or ''}:{url.port or ''}",))
        return f"{url.username or ''}@{','.join(hosts)}" if self._is_postgresql else ""

    def identity(self) -> str:
        """Return a value that two stores share if they are in one PostgreSQL database, or "" for SQLite."""
        if not self._is_postgresql:
            return ""
        with self._converting_errors(), self._readers.connect() as connection:
            return postgresql.server_identity(connection)

    @contextmanager
    def transaction(self) -> Iterator[sa.Connection]:
        """Yield a connection for writing; commit at the end, or roll back on any exception.

        Raises `StorageError` on failure or after a minute's wait for a lock. A failed commit may have taken effect.
        """
        with self._converting_errors(), self._write_lock(), self.engine.connect() as connection:
            if not self._is_postgresql:
                connection.exec_driver_sql(sqlite.BEGIN)
            is_verified = self._verify_no_rollback(connection)
            yield connection
            commit(connection, self.name)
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
        with self._converting_errors(), self.engine.connect() as connection:
            connection.execute(sa.text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ READ ONLY"))
            connection.execute(sa.select(1))  # the first query takes the snapshot
            yield self._converting_errors()(lambda: int(connection.execute(self._counted).scalar_one()))

    def write(self, statement: sa.Executable) -> int:
        """Run a statement in its own transaction; return the number of rows it changed."""
        with self.transaction() as connection:
            return connection.execute(statement).rowcount

    def rows(self, statement: sa.Executable, **values: object) -> Sequence[sa.Row[Any]]:
        """Return all rows of a query, given the values of its bound parameters."""
        with self._converting_errors(), self._readers.connect() as connection:
            return connection.execute(statement, values).all()

    def first_row(self, statement: sa.Executable) -> sa.Row[Any] | None:
        """Return the first row of a query, or None."""
        with self._converting_errors(), self._readers.connect() as connection:
            return connection.execute(statement).first()

    @contextmanager
    def alone(self) -> Iterator[None]:
        """Take an exclusive database lock across machines, waiting up to a minute. A local SQLite file needs none."""
        if not self._is_postgresql:
            yield
            return
        engine = self._pool.lock_engine if self._pool else self.engine
        with ExitStack() as held:
            with self._converting_errors():
                if self._pool:
                    held.enter_context(self._pool.holding_lock())
                connection = engine.connect()
                held.callback(postgresql.release_advisory_lock, connection, self._advisory_lock)
                connection.execution_options(isolation_level="AUTOCOMMIT")
                connection.execute(sa.text(f"SELECT pg_advisory_lock({self._advisory_lock})"))
            yield

    def wait_for_others(self) -> None:
        """Wait until every transaction that wrote to one of the tables is committed or rolled back.

        PostgreSQL completes the commit of a dead process, and may wait for a standby to do so. After a cancelled wait
        or a restart, visible rows may not have reached the standby yet, so this waits for them too.

        Raises:
            StorageError: A transaction took a minute, or the database fails.
        """
        if self._is_postgresql:
            with self.transaction() as connection:
                if not postgresql.wait_for_writers(connection, self.tables):
                    raise unavailable(
                        "{name}: another transaction has been under way for a minute; try again.",
                        name=self.name,
                    )
                write_wal_marker(connection)

    def wait_for_copy(self) -> None:
        """Wait, without blocking other writers, until any standby server has every row that is visible here."""
        if self._is_postgresql:
            with self.transaction() as connection:
                write_wal_marker(connection)

    def _rewrite(self, *, on_disk: bool = False) -> None:
        """Rewrite all tables in key order to erase the order of arrival.

        `on_disk` lets SQLite use a temporary file; set it only for large, public data.

        Spec: BOX-10
        """
        if self._is_postgresql:
            with (
                self.transaction() as connection,
                self._pool.allowing_slow_statements(connection) if self._pool else nullcontext(),
            ):
                for table in self._tables.sorted_tables:
                    postgresql.rewrite(connection, table)
            return
        with self._converting_errors(), self._write_lock(), self.engine.connect() as connection:
            connection.exec_driver_sql(f"PRAGMA temp_store={'FILE' if on_disk and self._path else 'MEMORY'}")
            connection.exec_driver_sql("VACUUM")

    def close(self) -> None:
        """Close all connections. A shared pool or a database in memory stays open for its other users."""
        notice_fork()
        if self._pool:
            self._pool.close()
        elif not self._in_memory:
            self.engine.dispose()
