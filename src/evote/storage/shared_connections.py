# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to a shared folder's databases: fenced, limited in time, and strict about the database's standby.

This module needs psycopg, so others import it only when they connect.

SRV-15: Every connection of a worker or command takes the advisory lock of its term, and closes unless the fence has
its token. Both servers must use the same roles, and a pooler must not share connections between clients.

SRV-16: On a shared database, a commit fails if its wait for the database's standby was cancelled, and a statement
fails if it gets no answer in time. That commit may or may not have taken effect.

Spec: SRV-15, SRV-16
"""

from __future__ import annotations

import time
from collections.abc import Generator, Iterator, Mapping
from contextlib import ExitStack, contextmanager
from typing import TYPE_CHECKING, Any, Final

import psycopg
from psycopg.conninfo import conninfo_attempts, conninfo_to_dict

from evote.errors import CouldNotCheck
from evote.storage.postgresql_failover import (
    SET_UP_ERRORS,
    WAL_MARKER,
    complete_options,
    note_answer,
    postgresql_service_options,
    synchronous_commit,
    watch_cancelled_waits,
)
from evote.storage.server_term import Term, not_active

if TYPE_CHECKING:
    from evote.storage.shared_folder import SharedFolder

FENCE_LOCK: Final = 0x65766F74  # "evot"
_TIMEOUT: Final = 70  # seconds; longer than the wait for a lock, and than a database's failover
# An outage too short for a takeover makes clients give up their connections unheard. By default, the database
# would keep those, and their locks, for two hours.
_SESSION: Final = f"""{synchronous_commit()}; SET lock_timeout = '60s';
    SET tcp_keepalives_idle = 10; SET tcp_keepalives_interval = 3; SET tcp_keepalives_count = 5"""
_ADDRESS: Final = ("service", "host", "port", "dbname", "user", "password")


class SharedConnection(psycopg.Connection[Any]):
    """A connection that fails and closes if an answer is late, or a commit may have missed the standby.

    Attributes:
        timeout: Seconds to wait for each answer.
    """

    timeout: float = _TIMEOUT

    def __init__(self, *arguments: Any, **options: Any) -> None:
        super().__init__(*arguments, **options)
        self._cancelled_waits = watch_cancelled_waits(self)

    def wait(self, gen: Any, *arguments: Any, **options: Any) -> Any:
        """Run one exchange with the server. Every statement and commit comes here, in autocommit mode too."""
        try:
            result = super().wait(_within(self.timeout, gen), *arguments, **options)
        except _Late:
            self.pgconn.finish()
            raise psycopg.OperationalError(f"no answer within {self.timeout:g} s") from None
        if self._cancelled_waits:
            self.pgconn.finish()
            raise psycopg.OperationalError(
                "the wait for the standby was cancelled, so it may not have the data"
            )
        return result


class _Late(Exception):
    """The server did not answer in time."""


def _within(seconds: float, steps: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
    """Limit the silence in one of psycopg's exchanges; psycopg resumes it several times a second even without news.

    TCP's timeouts miss a frozen server, and `statement_timeout` misses a commit that waits for its standby.
    """
    end = time.monotonic() + seconds
    try:
        awaited = next(steps)
        while True:
            ready = yield awaited
            if ready:  # a long answer is not a late one
                end = time.monotonic() + seconds
            elif time.monotonic() > end:
                raise _Late
            awaited = steps.send(ready)
    except StopIteration as done:
        return done.value


@contextmanager
def database_errors(database: str) -> Iterator[None]:
    """Convert psycopg's errors into `CouldNotCheck`, leaving out the server's messages that could quote data."""
    try:
        yield
    except psycopg.Error as error:
        is_connection = isinstance(error, psycopg.OperationalError) and not error.sqlstate
        is_quotable = is_connection or error.sqlstate in SET_UP_ERRORS
        reason = str(error).strip().partition("\n")[0].rstrip(".") if is_quotable else type(error).__name__
        raise CouldNotCheck(
            "Could not use the shared database {name} ({reason}).",
            name=database,
            reason=reason,
            check="SRV-16",
        ) from None


def connect(
    folder: SharedFolder, database: str, *, fenced: bool = True, timeout: float = _TIMEOUT, **options: Any
) -> SharedConnection:
    """Connect to one of a shared folder's databases.

    Args:
        folder: Gives the address, and this process's term.
        database: "site", "register", "box" or "files".
        fenced: False only for what a standby does too.
        timeout: Seconds to wait for each answer.
        options: For `psycopg.connect`; `autocommit` is on by default.

    Raises:
        NotActive: This process has no term, or not the one that the database was last fenced for.
        CouldNotCheck: The database failed.
    """
    term = folder.term() if fenced else None
    autocommit = options.pop("autocommit", True)
    with database_errors(database):
        options |= connection_options(folder, database)
        connection = SharedConnection.connect(autocommit=True, **options)
        try:
            note_answer(connection)
            connection.timeout = timeout
            connection.execute(_SESSION)
            if term is not None and not _passes_fence(connection, term):
                raise not_active(folder.root)
            connection.autocommit = autocommit
        except BaseException:
            connection.close()
            raise
    return connection


def _passes_fence(connection: SharedConnection, term: Term) -> bool:
    # Two transactions, in this order: either a takeover sees the lock, or this connection sees its token.
    connection.execute("SELECT pg_advisory_lock_shared(%s::int, %s::int)", (FENCE_LOCK, term.number))
    row = connection.execute("SELECT token FROM fence WHERE NOT pg_is_in_recovery()").fetchone()
    if row is None:
        raise psycopg.OperationalError("the server is not the primary")
    return bool(row[0] == term.token)


def connection_class(folder: SharedFolder, database: str) -> type[psycopg.Connection[Any]]:
    """Return a `connection_class` with which a psycopg pool, such as Django's, makes fenced connections."""

    class Fenced(SharedConnection):
        @classmethod
        def connect(cls, conninfo: str = "", **options: Any) -> Any:  # noqa: ARG003 - the folder has the address
            kept = {name: value for name, value in options.items() if name not in _ADDRESS}
            return connect(folder, database, **{"autocommit": False, **kept})

    return Fenced


def wait_for_standby(connection: psycopg.Connection[Any]) -> None:
    """Write only to the write-ahead log, so that the commit waits until the database's standby has all earlier data."""
    connection.execute(WAL_MARKER)


def connection_options(folder: SharedFolder, database: str) -> dict[str, Any]:
    """Return the libpq options for one of the databases; they may contain a password."""
    return primary_options(conninfo_to_dict(folder.conninfo(database)))


def primary_options(given: Mapping[str, Any]) -> dict[str, Any]:
    """Complete libpq options, so that they find the primary among several hosts and give up a silent one."""
    options = dict(given)
    if "service" in options:
        options = postgresql_service_options(options["service"]) | options
    options.setdefault("target_session_attrs", "read-write")
    complete_options(options)
    return options


def connect_to_primary(given: Mapping[str, Any], *, timeout: float) -> SharedConnection:
    """Connect to the first host that takes writes, even through a pooler, unless the options choose otherwise.

    libpq would believe what the server reports at the login. PgBouncer keeps repeating a standby's report after its
    promotion, so each host is asked in a statement.
    """
    refusals = []
    for attempt in conninfo_attempts(primary_options({"target_session_attrs": "any", **given})):
        with ExitStack() as unless_chosen:
            try:
                connection = SharedConnection.connect(prepare_threshold=None, **attempt)  # type: ignore[arg-type]
                unless_chosen.callback(connection.close)
                connection.timeout = timeout
                if "target_session_attrs" not in given:
                    _verify_writable(connection)
            except psycopg.OperationalError as error:
                refusals.append(str(error).partition("\n")[0])
            else:
                unless_chosen.pop_all()
                return connection
    # One line for all, since any host could be the one that should have worked.
    raise psycopg.OperationalError("; ".join(refusals))


def _verify_writable(connection: SharedConnection) -> None:
    answer = connection.execute("SHOW transaction_read_only").fetchone()
    connection.rollback()
    if answer != ("off",):
        server = connection.info
        raise psycopg.OperationalError(f"the server at {server.host}, port {server.port}, is read-only")
