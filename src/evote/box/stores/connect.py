# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening the two stores of an election.

Spec: BOX-2
"""

from __future__ import annotations

from contextlib import ExitStack
from dataclasses import replace
from pathlib import Path
from typing import TypeVar

from sqlalchemy import Engine

from evote.box.stores.database import Database
from evote.box.stores.engines import connect, read_url, sqlite_url, verify_durable
from evote.box.stores.interfaces import BoxStore, RegisterStore
from evote.box.stores.locations import STORES_FILE, StoreLocations, StoresFile, database_owner_id
from evote.box.stores.memory_database import memory_database
from evote.box.stores.sql_box import SqlBox
from evote.box.stores.sql_register import SqlRegister
from evote.errors import ParameterError
from evote.phrases import printable
from evote.storage.files import is_file, read_document, write_durably
from evote.storage.location import Location, locate
from evote.storage.memory import MemoryStorage

_Sql = TypeVar("_Sql", bound=Database)
_Adapter = TypeVar("_Adapter")


def save_locations(private: Location, register: str, box: str, spare: str) -> None:
    """Save the locations of the stores; raise `ParameterError` for an unsupported URL.

    Spec: BOX-2
    """
    for url in filter(None, (register, box)):
        read_url(url)
    found = StoresFile.make(register_url=register, box_url=box, spare_folder=spare)
    write_durably(private / STORES_FILE, found.to_bytes(), mode=0o600)


def resolve_locations(private: Location, given: StoreLocations) -> StoreLocations:
    """Fill in missing locations from `stores.json`, or else with SQLite files in the private folder.

    In a `MemoryStorage` they stay empty, which `open_stores` takes for a database in memory.

    Raises:
        ParameterError: A URL is unsupported or, for another storage, missing; or both are one database (BOX-2).
        EncodingError: `stores.json` is damaged (ENC-5).
    """
    path = private / STORES_FILE
    if is_file(path):
        found = read_document(path, StoresFile)
        given = replace(
            given,
            register=given.register or found.register_url,
            box=given.box or found.box_url,
            spare=given.spare or found.spare_folder,
        )
    if isinstance(private, Path):  # SQLite needs a file system
        given = replace(
            given,
            register=given.register or connect(sqlite_url(private / "register.db")),
            box=given.box or connect(sqlite_url(private / "box.db")),
        )
    elif not (given.register and given.box) and not isinstance(private.storage, MemoryStorage):
        raise ParameterError(
            "{folder} is not a folder on a disk, so it cannot hold the register and the box: give a database "
            "URL or an adapter for each.",
            folder=printable(private.parent),
            check="BOX-2",
        )
    if (place := _database_of(given.register)) is not None and place == _database_of(given.box):
        raise ParameterError("The register and the box must be two databases.", check="BOX-2")
    return given


def _database_of(where: object) -> tuple[object, ...] | None:
    """Return a database's identity; None in memory, and for an adapter, which must ensure separation itself."""
    if not where or not isinstance(where, str | Engine):
        return None
    url = verify_durable(where.url) if isinstance(where, Engine) else read_url(where)
    if url.get_backend_name() == "sqlite":
        return (Path(url.database or "").resolve(),)
    return url.host, url.port, tuple(sorted(url.query.items())), url.database


def _engine(where: str | Engine) -> Engine:
    """Return an engine for a URL, or check the integrator's engine and drop its connections."""
    if not isinstance(where, Engine):
        return connect(read_url(where))
    if where.echo:
        raise ParameterError("An engine that echoes its statements would log who voted how.", check="BOX-2")
    where.dispose()  # existing connections lack our settings
    return where


def open_stores(
    private: Location, locations: StoreLocations, *, create: bool
) -> tuple[RegisterStore, BoxStore]:
    """Open register and box at the result of `resolve_locations`; refuse an empty database unless `create` (BOX-2)."""
    owner = database_owner_id(private, create=create)

    def open_store(kind: type[_Sql], where: str | Engine | _Adapter) -> _Sql | _Adapter:
        if not isinstance(where, str | Engine):
            return where
        if where:
            return kind(_engine(where), owner, create=create)
        return memory_database(locate(private)[0], kind, owner, create=create)

    with ExitStack() as opened:
        register: RegisterStore = open_store(SqlRegister, locations.register)
        opened.callback(register.close)
        box: BoxStore = open_store(SqlBox, locations.box)
        opened.pop_all()
    return register, box
