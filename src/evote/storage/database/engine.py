# SPDX-License-Identifier: GPL-3.0-or-later
"""Engines with a small pool that queues, and whose errors show no values.

Spec: BOX-2, BBD-11
"""

from __future__ import annotations

import os
import re
import time
from typing import Any, Final

import sqlalchemy as sa

from evote._internal.host_process import reset_after_fork
from evote.errors import CouldNotCheck, ParameterError, StorageError

QUEUE_SECONDS: Final = 60
_REFUSED_SECONDS: Final = 10
_RETRY_SECONDS: Final = 0.05
_POOL_SIZE_VARIABLE: Final = "EVOTE_CONNECTIONS"
_CONNECTIONS: Final = 4
_FEWEST: Final = 2  # a lock occupies one
_CONNECTION_LIMIT: Final = re.compile(
    "too many (clients|connections)|connection slots|max_user_connections|trop de (clients|connexions)"
    "|emplacements de connexion",
    re.IGNORECASE,
)


def pool_size() -> int:
    """Return how many connections a process keeps to a database on a server.

    Raises `ParameterError` for an invalid setting (BOX-2).
    """
    given = os.environ.get(_POOL_SIZE_VARIABLE) or str(_CONNECTIONS)
    if not (given.isascii() and given.isdigit() and _FEWEST <= int(given) <= 1000):
        raise ParameterError(
            "{setting} sets the connections per process and database: {fewest} or more.",
            setting=_POOL_SIZE_VARIABLE,
            fewest=_FEWEST,
            check="BOX-2",
        )
    return int(given)


class _QueuePool(sa.QueuePool):
    """If the server allows fewer connections than the pool's size, requests queue for those that it has allowed."""

    def connect(self) -> sa.PoolProxiedConnection:
        deadline = time.monotonic() + _REFUSED_SECONDS
        while True:
            try:
                return super().connect()
            except Exception as error:  # each driver has its own
                has_others = self.checkedin() + self.checkedout() > 0
                if not (has_others and _CONNECTION_LIMIT.search(str(error)) and time.monotonic() < deadline):
                    raise
            time.sleep(_RETRY_SECONDS)


def make_engine(url: sa.URL, size: int, **options: Any) -> sa.Engine:
    """Return an engine with at most `size` connections, without connecting; `ImportError` if its driver is missing."""
    is_file = url.get_backend_name() == "sqlite"
    return sa.create_engine(
        url,
        hide_parameters=True,
        pool_size=size,
        pool_timeout=QUEUE_SECONDS,
        pool_use_lifo=is_file,  # the last connection used has a warm cache
        pool_pre_ping=not is_file,  # the server may have been replaced by its standby
        **{"max_overflow": 0, "poolclass": _QueuePool, **options},
    )


def reconnect_after_fork(engine: sa.Engine) -> None:
    """Give a forked child connections of its own: on a shared one, each process would read the other's answers."""
    reset_after_fork(engine, _replace_pool)


def _replace_pool(engine: sa.Engine) -> sa.Pool:
    inherited = engine.pool
    engine.dispose(close=False)
    return inherited


def shortage_error(name: str, error: sa.exc.SQLAlchemyError, check: str) -> StorageError | None:
    """Return the error that says which setting to change, if this one comes from a lack of connections."""
    if isinstance(error, sa.exc.TimeoutError):
        return CouldNotCheck(
            "{name}: all connections of this process are busy. A commit waiting for its standby ties up "
            "one; {setting} sets their number.",
            name=name,
            setting=_POOL_SIZE_VARIABLE,
            check=check,
            subject=name,
        )
    if (
        isinstance(error, sa.exc.DBAPIError)
        and not error.statement
        and _CONNECTION_LIMIT.search(str(error.orig))
    ):
        return CouldNotCheck(
            "{name}: the server accepts no more connections. Lower {setting}, which applies per "
            "process and database, or raise the server's max_connections.",
            name=name,
            setting=_POOL_SIZE_VARIABLE,
            check=check,
            subject=name,
        )
    return None
