# SPDX-License-Identifier: GPL-3.0-or-later
"""SQLite databases in memory: the register and the ballot box of an election in a `MemoryStorage`.

Spec: BOX-2, STO-3
"""

from __future__ import annotations

import sqlite3
import threading
from typing import Final, TypeVar, cast
from weakref import WeakKeyDictionary, finalize

from sqlalchemy import QueuePool, create_engine

from evote.box.stores.database import Database
from evote.storage.interface import Storage

_Sql = TypeVar("_Sql", bound=Database)
_LOCK: Final = threading.Lock()
# A database must never refer to its storage, or neither would be freed.
_DATABASES: Final[WeakKeyDictionary[Storage, dict[tuple[type, str], Database]]] = WeakKeyDictionary()


class _LastingConnection(sqlite3.Connection):
    """A connection that stays open when its pool discards it, since closing it would erase the database."""

    def close(self) -> None:
        self.rollback()


def memory_database(storage: Storage, kind: type[_Sql], owner: str, *, create: bool) -> _Sql:
    """Return the register or box of the election folder `owner`; it lasts as long as the storage object."""
    with _LOCK:
        databases = _DATABASES.setdefault(storage, {})
        if (kind, owner) not in databases:
            connection = sqlite3.connect(":memory:", check_same_thread=False, factory=_LastingConnection)
            finalize(storage, sqlite3.Connection.close, connection).atexit = False
            # The pool lends its only connection to one thread at a time, which isolates transactions.
            engine = create_engine(
                "sqlite://",
                creator=lambda: connection,
                poolclass=QueuePool,
                pool_size=1,
                max_overflow=0,
                hide_parameters=True,
            )
            databases[kind, owner] = kind(engine, owner, create=create, in_memory=True)
        return cast("_Sql", databases[kind, owner])
