# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening an election's register and ballot store: database URLs, engines, and databases in memory.

Spec: BOX-2, STO-3
"""

from __future__ import annotations

import sqlite3
import threading
from contextlib import ExitStack
from pathlib import Path
from typing import Final, TypeVar, cast
from weakref import WeakKeyDictionary, finalize

import sqlalchemy as sa
from sqlalchemy.engine import URL

from evote.errors import CouldNotCheck, ParameterError, verify_type
from evote.office.box.stores.database import Database
from evote.office.box.stores.database_locations import (
    STORES_FILE,
    StoreLocations,
    StoresFile,
    database_owner_id,
)
from evote.office.box.stores.interfaces import BoxStore, RegisterStore
from evote.office.box.stores.shared_locations import shared_locations
from evote.office.box.stores.shared_pools import pool_for_folder, pool_for_url
from evote.office.box.stores.sql_box import SqlBox
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.phrases import printable
from evote.storage.database.address import DRIVERS, has_usual_driver, parse_address
from evote.storage.database.engine import make_engine, pool_size
from evote.storage.file_location_type import Location, locate
from evote.storage.files import is_file, read_document, write_durably
from evote.storage.folder_or_address import checked_path
from evote.storage.interface import Storage
from evote.storage.memory import MemoryStorage

_Sql = TypeVar("_Sql", bound=Database)
_SQLITE: Final = "sqlite"
_POSTGRESQL: Final = "postgresql"
_FILE_CONNECTIONS: Final = 40  # an SQLite file has no limit of its own
_LOCK: Final = threading.Lock()
# A database must never refer to its storage, or neither would be freed.
_DATABASES: Final[WeakKeyDictionary[Storage, dict[tuple[type, str], Database]]] = WeakKeyDictionary()


def save_locations(
    private: Location, register: str, box: str, spare: str, opened: tuple[object, object] = (None, None)
) -> None:
    """Save the database URLs of the voter register and the ballot store, and the spare key folder, in `stores.json`.

    `opened` are the two stores at those URLs, whose schemas are noted. Raises `ParameterError` for an unsupported URL.

    Spec: BOX-2
    """
    for url in filter(None, (register, box)):
        read_url(url)
    found = StoresFile.make(register_url=register, box_url=box, spare_folder=spare)
    schemas = tuple(
        kind
        for kind, store in zip(("register", "box"), opened, strict=True)
        if kind in found.urls() and isinstance(store, Database) and store.schema
    )
    if schemas:
        found = found.replace(version=3, schemas=schemas)
    write_durably(private / STORES_FILE, found.to_bytes(), mode=0o600)


def resolve_locations(private: Location, given: StoreLocations) -> StoreLocations:
    """Fill in the missing locations of the voter register and the ballot store from `stores.json`.

    The default is SQLite files in the private folder; a shared folder has its own databases (SRV-17).

    In a `MemoryStorage` they stay empty, which `open_stores` takes for a database in memory.

    Raises:
        ParameterError: A URL is unsupported or, for another storage, missing; or both are one database (BOX-2).
        EncodingError: `stores.json` is damaged (ENC-5).
    """
    verify_type("register", given.register, str, sa.Engine)
    verify_type("box", given.box, str, sa.Engine)
    checked_path(given.spare)
    if shared := shared_locations(private, given):
        return shared
    register, box, spare = given.register, given.box, given.spare
    if is_file(path := private / STORES_FILE):
        found = read_document(path, StoresFile)
        register, box = register or found.register_url, box or found.box_url
        spare = spare or found.spare_folder
    if isinstance(private, Path):  # SQLite needs a file system
        register = register or connect(sqlite_url(private / "register.db"))
        box = box or connect(sqlite_url(private / "box.db"))
    elif not (register and box) and not isinstance(private.storage, MemoryStorage):
        raise ParameterError(
            "{folder} is not a folder on a disk, so it cannot hold the register and the box: give a database "
            "URL for each.",
            folder=printable(private.parent),
            check="BOX-2",
        )
    if (place := _database_of(register)) is not None and place == _database_of(box):
        raise ParameterError("The register and the box must be two databases.", check="BOX-2")
    return StoreLocations(register, box, spare)


def _database_of(where: str | sa.Engine) -> tuple[object, ...] | None:
    """Return a value that identifies a database, to check that register and ballot store are separate.

    Returns None for a database in memory.
    """
    if not where:
        return None
    url = verify_durable(where.url) if isinstance(where, sa.Engine) else read_url(where)
    if url.get_backend_name() == "sqlite":
        return (Path(url.database or "").resolve(),)
    return url.host, url.port, tuple(sorted(url.query.items())), url.database


def _engine(where: str | sa.Engine) -> sa.Engine:
    """Return an SQLAlchemy engine for a URL; given an engine instead, check it and drop its connections."""
    if not isinstance(where, sa.Engine):
        return connect(read_url(where))
    if where.echo:
        raise ParameterError("An engine that echoes its statements would log who voted how.", check="BOX-2")
    where.dispose()  # existing connections lack our settings
    return where


def open_stores(
    private: Location, locations: StoreLocations, *, create: bool
) -> tuple[RegisterStore, BoxStore]:
    """Open the voter register and the ballot store; refuse an empty database unless `create` is set (BOX-2).

    The locations are the result of `resolve_locations`.
    """
    owner = database_owner_id(private, create=create)

    def open_store(kind: type[_Sql], where: str | sa.Engine) -> _Sql:
        if locations.shared:
            folder, schema = locations.shared
            pool = pool_for_folder(folder, "register" if kind is SqlRegister else "box")
            return kind(pool.engine, owner, create=create, pool=pool, schema=schema)
        if where and isinstance(where, str) and (url := read_url(where)).get_backend_name() == _POSTGRESQL:
            pool = pool_for_url(url, connect)
            return kind(pool.engine, owner, create=create, pool=pool)
        if where:
            return kind(_engine(where), owner, create=create)
        return memory_database(locate(private)[0], kind, owner, create=create)

    with ExitStack() as opened:
        register: RegisterStore = open_store(SqlRegister, locations.register)
        opened.callback(register.close)
        box: BoxStore = open_store(SqlBox, locations.box)
        opened.pop_all()
    return register, box


def read_url(url: str) -> URL:
    """Parse a database URL.

    Args:
        url: `sqlite:///relative.db` (to the working folder), `sqlite:////absolute.db` or
            `postgresql+psycopg://role@host/database`; secret if it holds a password.

    Raises:
        ParameterError: Another kind of database, or no database is named (BOX-2).
    """
    try:
        found = parse_address(url)
    except ImportError:
        raise _missing_driver() from None
    if not (
        found
        and found.get_backend_name() in (_SQLITE, _POSTGRESQL)
        and has_usual_driver(found)
        and found.database
    ):
        raise _unsupported()
    return verify_durable(found)


def verify_durable(url: URL) -> URL:
    """Return a database URL unchanged; refuse SQLite in memory, which would lose ballots at a restart (BOX-2)."""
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
    return URL.create(f"{_SQLITE}+{DRIVERS[_SQLITE]}", database=str(path))


def connect(url: URL) -> sa.Engine:
    """Create an SQLAlchemy engine; fails if `EVOTE_CONNECTIONS` is invalid or the driver is missing (BOX-2)."""
    is_file = url.get_backend_name() == _SQLITE
    try:
        return make_engine(url, _FILE_CONNECTIONS if is_file else pool_size())
    except ImportError:
        raise _missing_driver() from None


def _missing_driver() -> CouldNotCheck:
    return CouldNotCheck(
        "PostgreSQL needs psycopg; to install it: pip install 'psycopg[binary,pool]'", check="BOX-2"
    )


class _LastingConnection(sqlite3.Connection):
    """A connection to an in-memory SQLite database that its pool cannot close, since that would erase the data."""

    def close(self) -> None:
        self.rollback()


def memory_database(storage: Storage, kind: type[_Sql], owner: str, *, create: bool) -> _Sql:
    """Return an election's in-memory voter register or ballot store, which lasts as long as the storage object.

    `owner` identifies the election folder.
    """
    with _LOCK:
        databases = _DATABASES.setdefault(storage, {})
        if (kind, owner) not in databases:
            connection = sqlite3.connect(":memory:", check_same_thread=False, factory=_LastingConnection)
            finalize(storage, sqlite3.Connection.close, connection).atexit = False
            # The pool lends its only connection to one thread at a time, which isolates transactions.
            engine = sa.create_engine(
                "sqlite://",
                creator=lambda: connection,
                poolclass=sa.QueuePool,
                pool_size=1,
                max_overflow=0,
                hide_parameters=True,
            )
            databases[kind, owner] = kind(engine, owner, create=create, in_memory=True)
        return cast("_Sql", databases[kind, owner])
