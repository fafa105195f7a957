# SPDX-License-Identifier: GPL-3.0-or-later
"""The failures of a database as this library's errors, which quote neither data nor passwords.

Spec: BOX-2
"""

from __future__ import annotations

import sqlite3
from typing import LiteralString

import sqlalchemy as sa
from sqlalchemy.exc import SQLAlchemyError

from evote.errors import CouldNotCheck, StorageError
from evote.office.box.stores import postgresql
from evote.storage.database.engine import shortage_error
from evote.storage.postgresql_failover import SET_UP_ERRORS


def unavailable(sentence: LiteralString, /, name: str, **values: object) -> StorageError:
    """Return the error for a database that failed or timed out."""
    return CouldNotCheck(sentence, name=name, check="BOX-2", subject=name, **values)


def database_error(name: str, error: SQLAlchemyError) -> StorageError:
    """Translate an SQLAlchemy error into a `StorageError` that quotes no data."""
    cause = getattr(error, "orig", None)
    if isinstance(cause, sqlite3.Error):
        return unavailable("{name}: {reason}.", name=name, reason=str(cause))
    if shortage := shortage_error(name, error, "BOX-2"):
        return shortage
    if cause is not None and getattr(error, "statement", None) is None:  # while connecting
        first_line = str(cause).strip().partition("\n")[0]
        return unavailable("{name}: {reason}.", name=name, reason=first_line.rstrip("."))
    state = getattr(cause, "sqlstate", None) or type(cause or error).__name__
    if state in SET_UP_ERRORS:  # trying again would not help
        return unavailable("{name}: {reason}.", name=name, reason=str(cause).partition("\n")[0])
    return unavailable("{name}: the database failed ({state}); try again.", name=name, state=state)


def commit(connection: sa.Connection, name: str) -> None:
    """Commit a transaction; raise `CouldNotCheck` if PostgreSQL's standby may not have it."""
    if connection.dialect.name != "postgresql":
        connection.commit()
    elif not postgresql.commit(connection, name):
        raise unavailable(
            "{name}: the wait for the standby was cancelled, so it may not have the data; try again.",
            name=name,
        )
