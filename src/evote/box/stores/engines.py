# SPDX-License-Identifier: GPL-3.0-or-later
"""Database URLs and engines.

Spec: BOX-2
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from sqlalchemy import Engine, create_engine, make_url
from sqlalchemy.engine import URL
from sqlalchemy.exc import SQLAlchemyError

from evote.box.stores import postgresql
from evote.errors import CouldNotCheck, ParameterError

_SQLITE: Final = "sqlite"
_POSTGRESQL: Final = "postgresql"
_DRIVERS: Final = {_SQLITE: "pysqlite", _POSTGRESQL: "psycopg"}
_WAIT_SECONDS: Final = 60
_FILE_CONNECTIONS: Final = 40  # an SQLite file has no limit of its own


def read_url(url: str) -> URL:
    """Parse a database URL.

    Args:
        url: `sqlite:///relative.db` (to the working folder), `sqlite:////absolute.db` or
            `postgresql+psycopg://role@host/database`; secret if it holds a password.

    Raises:
        ParameterError: Another kind of database, or no database is named (BOX-2).
    """
    try:
        found = make_url(
            url.replace("postgres://", "postgresql://", 1) if url.startswith("postgres://") else url
        )
        backend, name = found.get_backend_name(), found.drivername
    except (SQLAlchemyError, ValueError):
        found, backend, name = URL.create("none"), "", ""
    driver = f"{backend}+{_DRIVERS.get(backend, '')}"
    if backend not in _DRIVERS or name not in (backend, driver) or not found.database:
        raise _unsupported()
    return verify_durable(found.set(drivername=driver))


def verify_durable(url: URL) -> URL:
    """Return the URL, unless it names an SQLite database in memory, which would lose ballots at a restart (BOX-2)."""
    in_memory = ":memory:" in (url.database or ":memory:") or {"memory", "memdb"} & set(url.query.values())
    if url.get_backend_name() == _SQLITE and in_memory:
        raise _unsupported()
    return url


def _unsupported() -> ParameterError:
    return ParameterError(
        "Specify a database as sqlite:///path or postgresql+psycopg://role@host/database.", check="BOX-2"
    )


def sqlite_url(path: Path) -> URL:
    """Return the URL of an SQLite file."""
    return URL.create(f"{_SQLITE}+{_DRIVERS[_SQLITE]}", database=str(path))


def connect(url: URL) -> Engine:
    """Create an SQLAlchemy engine; fails if `EVOTE_CONNECTIONS` is invalid or the driver is missing (BOX-2)."""
    is_file = url.get_backend_name() == _SQLITE
    try:
        return create_engine(
            url,
            hide_parameters=True,
            pool_size=_FILE_CONNECTIONS if is_file else postgresql.pool_size(),
            max_overflow=0,
            pool_timeout=_WAIT_SECONDS,
            pool_use_lifo=is_file,  # the last connection used has a warm cache
            pool_pre_ping=not is_file,  # the server may have been replaced by its standby
        )
    except ImportError:
        raise CouldNotCheck(
            "PostgreSQL needs psycopg; to install it: pip install 'psycopg[binary,pool]'", check="BOX-2"
        ) from None
