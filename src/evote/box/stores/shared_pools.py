# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's schema in a shared database, reached through connections that all elections of a process share.

Spec: SRV-17, SRV-18
"""

from __future__ import annotations

import os
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from hashlib import sha256
from typing import Any, Final
from weakref import WeakSet, WeakValueDictionary

import sqlalchemy as sa

from evote.box.stores import postgresql
from evote.storage.server_term import Term, not_active
from evote.storage.shared_folder import SharedFolder, require_driver

_SELECTED: Final = "evote_schema"
_WAIT_SECONDS: Final = 60
_REWRITE_SECONDS: Final = 3600


class _Pools:
    """A process's connections to one database, in one term."""

    def __init__(self, folder: SharedFolder, database: str, term: Term) -> None:
        size = postgresql.postgresql_pool_size()
        self.work = _engine(folder, database, term, pool_size=size, max_overflow=0)
        # In one pool, the holders of several elections' locks could take every connection, then wait for another.
        self.locks = _engine(
            folder, database, term, pool_size=1, max_overflow=size - 1, isolation_level="AUTOCOMMIT"
        )
        self.users: WeakSet[SharedSchema] = WeakSet()


_LOCK: Final = threading.Lock()
_POOLS: Final[WeakValueDictionary[tuple[object, ...], _Pools]] = WeakValueDictionary()


def _engine(folder: SharedFolder, database: str, term: Term, **settings: Any) -> sa.Engine:
    require_driver()
    from evote.storage.shared_connections import connect, connection_options, database_errors

    with database_errors(database):
        address = connection_options(folder, database)
    # The URL only names the database and its role in messages.
    hosts = sorted(address.get("host", "").split(","))
    url = sa.URL.create("postgresql+psycopg", address.get("user"), host=",".join(hosts), database=database)
    engine = sa.create_engine(
        url, hide_parameters=True, pool_timeout=_WAIT_SECONDS, pool_pre_ping=True, **settings
    )

    @sa.event.listens_for(engine, "do_connect")
    def connect_through_fence(_: object, __: object, ___: object, options: dict[str, Any]) -> object:
        connection = connect(folder, database, context=options.get("context"))
        try:
            if folder.term() != term:  # this process took over again, but its open elections are out of date
                raise not_active(folder.root)
            connection.execute("; ".join(postgresql.SESSION))
            connection.autocommit = False
        except BaseException:
            connection.close()
            raise
        return connection

    return engine


class SharedSchema:
    """The place of one election's register or box.

    Attributes:
        engine: Shared with the other elections; call `select` on each of its connections.
        lock_engine: The same, for connections that only hold the advisory lock.
        lock: The election's advisory lock. It is even, so that the next number is the election's too.
    """

    def __init__(self, folder: SharedFolder, database: str, name: str) -> None:
        term = folder.term()
        key = (os.getpid(), folder, database, term)
        with _LOCK:
            self._pools = _POOLS[key] = _POOLS.get(key) or _Pools(folder, database, term)
            self._pools.users.add(self)
        self._name = name
        self.engine, self.lock_engine = self._pools.work, self._pools.locks
        self.lock = int.from_bytes(sha256(name.encode()).digest()[:7]) * 2

    def select(self, connection: sa.Connection) -> None:
        """Make a connection that was just taken from the pool see this election's tables, and no others."""
        if connection.info.get(_SELECTED) != self._name:
            connection.info.pop(_SELECTED, None)
            connection.exec_driver_sql(f"SET search_path = {self._name}")
            connection.commit()  # or a rollback would bring back another election's tables
            connection.info[_SELECTED] = self._name

    def create(self, connection: sa.Connection) -> None:
        """Create the schema unless it exists."""
        connection.exec_driver_sql(f"CREATE SCHEMA IF NOT EXISTS {self._name}")

    @contextmanager
    def allowing_slow_statements(self, connection: sa.Connection) -> Iterator[None]:
        """Wait longer than usual for answers, as rewriting a large table requires."""
        driver: Any = connection.connection.driver_connection
        usual, driver.timeout = driver.timeout, _REWRITE_SECONDS
        try:
            yield
        finally:
            driver.timeout = usual

    def close(self) -> None:
        """Close the connections, unless another election of this process uses them."""
        with _LOCK:
            self._pools.users.discard(self)
            if not self._pools.users:
                self.engine.dispose()
                self.lock_engine.dispose()
