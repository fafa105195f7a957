# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to a PostgreSQL database that all elections of a process share.

A connection belongs to no election: every statement names its schema, so nothing is set or reset between two uses.

SRV-18: All elections of a process share its connections: at most `EVOTE_CONNECTIONS` (4) to `box`, as many to
`register`, and as many again to hold advisory locks.

Spec: BOX-2, SRV-18
"""

from __future__ import annotations

import os
import threading
from collections.abc import Callable, Hashable, Iterator
from contextlib import contextmanager
from typing import Any, Final
from weakref import WeakSet, WeakValueDictionary

import sqlalchemy as sa
from sqlalchemy.exc import TimeoutError as PoolTimeout

from evote.office.box.stores import postgresql
from evote.storage.database.engine import QUEUE_SECONDS, make_engine, pool_size
from evote.storage.server_term import Term, not_active
from evote.storage.shared_folder import SharedFolder, require_driver

_REWRITE_SECONDS: Final = 3600


class _Pools:
    """A process's connections to one database: `locks` for those that only hold an advisory lock, `work` for the rest.

    The two may be one engine. The holders of several elections' locks could then take every connection and wait for
    another, so `lock_holders` must be less than its size.
    """

    def __init__(self, work: sa.Engine, locks: sa.Engine, lock_holders: int) -> None:
        self.work, self.locks = work, locks
        self.lock_holders = threading.BoundedSemaphore(lock_holders)
        self.users: WeakSet[SharedPool] = WeakSet()


_LOCK: Final = threading.Lock()
_POOLS: Final[WeakValueDictionary[tuple[int, Hashable], _Pools]] = WeakValueDictionary()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_LOCK.acquire, after_in_parent=_LOCK.release, after_in_child=_LOCK.release)


class SharedPool:
    """One store's access to the connections of its process, which stay open until the last store is closed.

    Attributes:
        engine: Shared with the other elections, and already configured.
        lock_engine: The same, for connections that only hold an advisory lock; use it inside `holding_lock`.
    """

    def __init__(self, database: Hashable, make: Callable[[], _Pools]) -> None:
        key = (os.getpid(), database)  # a forked process must not use its parent's connections
        with _LOCK:
            self._pools = _POOLS[key] = _POOLS.get(key) or make()
            self._pools.users.add(self)
        self.engine, self.lock_engine = self._pools.work, self._pools.locks

    @contextmanager
    def holding_lock(self) -> Iterator[None]:
        """Wait up to a minute until a connection can be spared for an advisory lock."""
        if not self._pools.lock_holders.acquire(timeout=QUEUE_SECONDS):
            raise PoolTimeout
        try:
            yield
        finally:
            self._pools.lock_holders.release()

    @contextmanager
    def allowing_slow_statements(self, connection: sa.Connection) -> Iterator[None]:
        """Wait longer than usual for answers, as rewriting a large table requires."""
        driver: Any = connection.connection.driver_connection
        if not hasattr(driver, "timeout"):  # only a shared folder's connections have a limit
            yield
            return
        usual, driver.timeout = driver.timeout, _REWRITE_SECONDS
        try:
            yield
        finally:
            driver.timeout = usual

    def close(self) -> None:
        """Close the connections, unless another store of this process uses them."""
        with _LOCK:
            self._pools.users.discard(self)
            if not self._pools.users:
                self.engine.dispose()
                self.lock_engine.dispose()


def pool_for_url(url: sa.URL, connect: Callable[[sa.URL], sa.Engine]) -> SharedPool:
    """Return the connections to a database that an operator chose; `connect` makes their engine if there is none."""

    def make() -> _Pools:
        engine = connect(url)
        postgresql.configure(engine)
        return _Pools(engine, engine, pool_size() - 1)

    return SharedPool(url, make)


def pool_for_folder(folder: SharedFolder, database: str) -> SharedPool:
    """Return the connections to one of a shared folder's databases, in the current term."""
    term = folder.term()

    def make() -> _Pools:
        size = pool_size()
        work = _fenced_engine(folder, database, term, size, overflow=0)
        locks = _fenced_engine(folder, database, term, 1, overflow=size - 1)
        return _Pools(work, locks, size)

    return SharedPool((folder, database, term), make)


def _fenced_engine(folder: SharedFolder, database: str, term: Term, size: int, overflow: int) -> sa.Engine:
    require_driver()
    from evote.storage.shared_connections import connect, connection_options, database_errors

    with database_errors(database):
        address = connection_options(folder, database)
    # The URL only names the database and its role in messages.
    hosts = sorted(address.get("host", "").split(","))
    url = sa.URL.create("postgresql+psycopg", address.get("user"), host=",".join(hosts), database=database)
    engine = make_engine(url, size, max_overflow=overflow)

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
