# SPDX-License-Identifier: GPL-3.0-or-later
"""What the register and the box need of PostgreSQL: a session's settings, locks, and rewriting a table.

Spec: BOX-2
"""

from __future__ import annotations

import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.exc import SQLAlchemyError

from evote.office.box.stores.throttled_problem_logging import log_if_slow
from evote.storage.database import postgresql as server
from evote.storage.postgresql_failover import synchronous_commit

_SLOW_SECONDS: Final = 10
_TIMEOUT: Final = 60  # seconds
_POLL_SECONDS: Final = 0.005
_ROWS_AT_ONCE: Final = 512
SESSION: Final = (
    synchronous_commit(),
    f"SET lock_timeout = '{_TIMEOUT}s'",
    "SET max_parallel_workers_per_gather = 0",  # a count leaves the other cores to the casts
    "SET plan_cache_mode = force_custom_plan",  # a plan made for an empty table would read all of a full one
    "SET jit = off",
    """SELECT set_config(name, least(32, max_val::int)::text, false) FROM pg_settings
        WHERE name = 'backend_flush_after'""",  # flush pages steadily, not all at once before a commit
)
"""Settings for every new connection."""


def configure(engine: sa.Engine) -> None:
    """Give an engine's new connections the timeouts and the settings that a store needs."""
    server.configure(engine)

    @sa.event.listens_for(engine, "connect")
    def apply_settings(connection: Any, _: object) -> None:
        try:
            cursor = connection.cursor()
            for setting in SESSION:
                cursor.execute(setting)
            cursor.close()
            connection.commit()
        except BaseException:
            connection.close()  # it is not in the pool yet
            raise


def commit(connection: sa.Connection, name: str) -> bool:
    """Commit a transaction, and log if that is slow; return False if the standby may not have it."""
    slow = f"{name}: a commit takes more than {_SLOW_SECONDS} s. Is the standby away? Voters wait."
    with log_if_slow(_SLOW_SECONDS, slow):
        return server.commit(connection)


def release_advisory_lock(connection: sa.Connection, lock: int) -> None:
    """Release a PostgreSQL advisory lock, keeping the connection if possible: voters would wait for a new one."""
    is_free = False
    try:
        with suppress(SQLAlchemyError):
            is_free = bool(connection.execute(sa.text(f"SELECT pg_advisory_unlock({lock})")).scalar_one())
    finally:
        if not is_free:
            connection.invalidate()  # closing the session releases the lock
        connection.close()


def server_identity(connection: sa.Connection) -> str:
    """Return a value that identifies the PostgreSQL server; a restart or a recreated database changes it."""
    query = "SELECT pg_postmaster_start_time()::text || ' ' || oid FROM pg_database WHERE datname = current_database()"
    return str(connection.execute(sa.text(query)).scalar_one())


def qualified_name(connection: sa.Connection, table: sa.Table) -> str:
    """Return a table's name for SQL that is written as text, to which SQLAlchemy does not add the election's schema."""
    schema = connection.schema_for_object(table)
    return f"{schema}.{table.name}" if schema else table.name


def wait_for_writers(connection: sa.Connection, tables: Iterable[sa.Table]) -> bool:
    """Wait for other transactions that wrote to these tables to end; return False after a minute.

    A table lock would also wait for vacuums, and block all writers meanwhile.
    """
    names = ", ".join(f"'{qualified_name(connection, table)}'::regclass::oid" for table in tables)
    writers = sa.text(
        f"SELECT count(*) FROM pg_locks WHERE relation IN ({names}) AND pid IS DISTINCT FROM pg_backend_pid() "  # noqa: S608 - names of our own
        "AND mode IN ('RowExclusiveLock', 'ExclusiveLock', 'AccessExclusiveLock') AND granted AND database = "
        "(SELECT oid FROM pg_database WHERE datname = current_database())"
    )
    end = time.monotonic() + _TIMEOUT
    while connection.execute(writers).scalar_one():
        if time.monotonic() > end:
            return False
        time.sleep(_POLL_SECONDS)
    return True


def replace_rows(connection: sa.Connection, table: sa.Table, rows: Sequence[Mapping[str, object]]) -> None:
    """Replace all rows of a table keyed by bytes, without being slowed by previously deleted rows."""
    (key,) = table.primary_key
    for scan in ("seqscan", "bitmapscan"):  # unlike an index scan, these read deleted rows
        connection.execute(sa.text(f"SET LOCAL enable_{scan} = off"))
    connection.execute(table.delete().where(key >= b""))
    names = table.columns.keys()
    arrays = ", ".join(f"%b::{column.type.compile(connection.dialect)}[]" for column in table.columns)
    target = qualified_name(connection, table)
    statement = f"INSERT INTO {target} ({', '.join(names)}) SELECT * FROM unnest({arrays})"  # noqa: S608 - names of our own
    for first in range(0, len(rows), _ROWS_AT_ONCE):
        batch = rows[first : first + _ROWS_AT_ONCE]
        connection.exec_driver_sql(statement, [tuple([row[name] for row in batch] for name in names)])


def rewrite(connection: sa.Connection, table: sa.Table) -> None:
    """Rewrite a table in key order into new files, keeping its name and grants."""
    name, copy = qualified_name(connection, table), f"pg_temp.{table.name}_old"
    keys = ", ".join(column.name for column in table.primary_key)
    for statement in (
        f"CREATE TEMPORARY TABLE {copy} ON COMMIT DROP AS SELECT * FROM {name}",  # noqa: S608 - names of our own
        f"TRUNCATE {name}",
        f"INSERT INTO {name} SELECT * FROM {copy} ORDER BY {keys}",  # noqa: S608
    ):
        connection.execute(sa.text(statement))
