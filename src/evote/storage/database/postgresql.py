# SPDX-License-Identifier: GPL-3.0-or-later
"""PostgreSQL: failover, deadlines, and commits that a standby may have missed.

Spec: BOX-2, BBD-11
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any, Final

import sqlalchemy as sa

from evote.storage.postgresql_failover import (
    DURABLE_SETTINGS,
    HAS_OWN_STORAGE,
    POSTGRESQL_TIMEOUTS,
    WAL_MARKER,
    complete_options,
    note_answer,
    synchronous_commit,
    watch_cancelled_waits,
)

NOW: Final = "SELECT extract(epoch FROM clock_timestamp())"
TIMELINE: Final = "left(pg_walfile_name(pg_current_wal_lsn()), 8)"
TRANSACTION: Final = "mod(txid_current(), 4294967296)"  # as a row's `xmin` will have it
IS_SYNCHRONOUS: Final = """
    CASE WHEN current_setting('synchronous_standby_names') <> ''
    THEN nullif((SELECT count(*) FROM pg_stat_get_wal_senders()) = 1, false) END"""
"""True or null. Of two standbys, the one that is promoted may not be the one that was waited for."""
_CONFIRM_LOCK: Final = 0x65766F7463  # "evotc"
CONFIRM: Final = (
    # A commit goes on waiting for its standby after its client has left. The lock keeps those from filling the server.
    f"{WAL_MARKER}, pg_advisory_xact_lock({_CONFIRM_LOCK}) WHERE current_setting('synchronous_standby_names') <> ''"
)
"""Makes a commit wait until any synchronous standby has all that came before."""
_VALUES: Final = {
    "sslmode": "disable|allow|prefer|require|verify-ca|verify-full",
    "gssencmode": "disable|prefer|require",
    "channel_binding": "disable|prefer|require",
    "target_session_attrs": "any|read-write|read-only|primary|standby|prefer-standby",
    **dict.fromkeys(POSTGRESQL_TIMEOUTS, "-?[0-9]{1,9}"),
    "connect_timeout": r"-?[0-9]{1,9}(\.[0-9]+)?",  # psycopg reads this one
}
"""The values of the usual options. libpq refuses another only when it connects, like a server that is down."""
_CANCELLED: Final = "evote_cancelled"
_END_STALLED: Final = sa.text("""
    SELECT pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE datname = current_database() AND usename = session_user AND state = 'active' AND wait_event_type = 'Client'
        AND query_start < clock_timestamp() - make_interval(secs => :seconds)
        AND pid IN (SELECT pid FROM pg_locks WHERE relation = to_regclass(:table) AND mode = 'RowExclusiveLock')""")

_GRANTEES: Final = sa.text("""
    SELECT DISTINCT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END
    FROM pg_class, aclexplode(relacl) WHERE pg_class.oid = to_regclass(:table) AND grantee <> relowner""")
"""The other roles with a privilege on a table. Their names come quoted for a statement."""
_IS_HIDDEN: Final = sa.text("""
    SELECT row_security_active(to_regclass(:table))
        AND NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = to_regclass(:table))""")


def configure(engine: sa.Engine, *, silent_seconds: float | None = None) -> None:
    """Have an engine abandon an unreachable server within seconds, and find its standby. Its URL takes precedence.

    With `silent_seconds`, it also abandons a server that is reachable but says nothing, uses only a primary, and
    leaves nothing in a session, so that a pooler may share those.
    """
    if engine.driver != "psycopg":
        return

    @sa.event.listens_for(engine, "do_connect")
    def connect(_: object, __: object, ___: object, options: dict[str, Any]) -> object:
        if silent_seconds is None:
            complete_options(options)
            return None
        from evote.storage.shared_connections import connect_to_primary

        return connect_to_primary(options, timeout=silent_seconds)

    @sa.event.listens_for(engine, "connect")
    def listen(connection: Any, record: Any) -> None:
        note_answer(connection)
        record.info[_CANCELLED] = watch_cancelled_waits(connection)


def commit(connection: sa.Connection) -> bool:
    """Commit a transaction; return False if the wait for the standby was cancelled, so that a failover may lose it."""
    cancelled = connection.info.get(_CANCELLED, [])
    cancelled.clear()
    connection.commit()
    return not cancelled


def write_wal_marker(connection: sa.Connection) -> None:
    """Write only to the write-ahead log, so that the commit waits until the standby has all earlier data."""
    connection.execute(sa.text(WAL_MARKER))


def begin_statement(*, idle_seconds: float, lock_seconds: float) -> str:
    """Return what begins a transaction in autocommit mode.

    A pooler keeps no setting of a session. In one message, no transaction is ever without its deadlines.
    """
    return (
        "BEGIN ISOLATION LEVEL READ COMMITTED; "  # a read under a lock must see all that was committed before it
        f"SET LOCAL idle_in_transaction_session_timeout = {idle_seconds * 1000:.0f}; "
        f"SET LOCAL lock_timeout = {lock_seconds * 1000:.0f}; {synchronous_commit(is_local=True)}"
    )


def is_refusal(error: sa.exc.DBAPIError) -> bool:
    """Tell whether the server will never run a statement for this role: it lacks a right, a function or a setting."""
    return str(getattr(error.orig, "sqlstate", "")).startswith(("42", "0A", "55000", "XX000"))


def is_lock_timeout(error: sa.exc.DBAPIError) -> bool:
    """Tell whether a statement has waited too long for a lock."""
    return getattr(error.orig, "sqlstate", "") == "55P03"


def end_stalled_writers(connection: sa.Connection, table: str, seconds: float) -> None:
    """End this role's writers of a table whose client has stopped in the middle of a statement or of its answer.

    The server does not count them as idle, and `statement_timeout` does not interrupt their wait.
    """
    connection.execute(_END_STALLED, {"table": table, "seconds": seconds})


def keep_to_owner(connection: sa.Connection, table: str) -> None:
    """Close a new table to other roles. Row security outlasts a later grant or a restore, but allows `TRUNCATE`."""
    connection.execute(sa.text(f"ALTER TABLE {table} ENABLE ROW LEVEL SECURITY"))
    for role in connection.scalars(_GRANTEES, {"table": table}).all():
        connection.exec_driver_sql(
            f"REVOKE ALL ON {table} FROM {role}", execution_options={"no_parameters": True}
        )


def hides_every_row(connection: sa.Connection, table: str) -> bool:
    """Tell whether a table's row security applies to this role, and has no policy that could admit it."""
    return bool(connection.scalar(_IS_HIDDEN, {"table": table}))


def missing_settings(connection: sa.Connection) -> list[str]:
    """Return the settings that the server needs, and lacks, to keep its commits through a power cut."""
    if connection.scalar(sa.text(HAS_OWN_STORAGE)):
        return []
    query = sa.text("SELECT current_setting(:name)")
    return [f"{name} = on" for name in DURABLE_SETTINGS if connection.scalar(query, {"name": name}) != "on"]


def unknown_options(names: Iterable[str]) -> list[str]:
    """Return those options of an address that libpq does not have."""
    import psycopg

    known = {option.keyword.decode() for option in psycopg.pq.Conninfo.get_defaults()}
    return sorted(set(names) - known)


def wrong_options(options: Mapping[str, object]) -> list[str]:
    """Return those of the usual options of an address whose value libpq would refuse."""
    return [
        name
        for name, values in _VALUES.items()
        if name in options and not re.fullmatch(values, str(options[name]))
    ]


def is_without_schema(error: sa.exc.SQLAlchemyError) -> bool:
    """Tell whether a table could not be made because the search path has no schema that the role may use."""
    return isinstance(error, sa.exc.DBAPIError) and getattr(error.orig, "sqlstate", "") == "3F000"
