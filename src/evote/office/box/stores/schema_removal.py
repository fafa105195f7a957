# SPDX-License-Identifier: GPL-3.0-or-later
"""Dropping the PostgreSQL schemas of an election that is deleted or purged.

SRV-19: An election's shared schemas are dropped before it is deleted, and when its voters' data is purged.
PostgreSQL's write-ahead log and its own backups keep the rows until they expire.

Spec: BOX-2, SRV-19
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from typing import TYPE_CHECKING

from evote._core.record import paths
from evote.notices import notice
from evote.office.box.stores.database_locations import (
    STORES_FILE,
    StoresFile,
    database_owner_id,
    has_database_owner,
)
from evote.office.box.stores.shared_locations import shared_schema
from evote.phrases import printable
from evote.storage.election.replaced_folder import is_replaced
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, walk_files
from evote.storage.shared_folder import SharedFolder, require_driver

if TYPE_CHECKING:
    from sqlalchemy import Connection


def drop_shared_stores(directory: Location) -> None:
    """Drop the PostgreSQL schemas of every election in or under a folder, before that folder is deleted.

    It leaves SQLite files and tables in a database's default schema alone, and is safe to repeat. A copy of a folder
    has the same schemas, so one that was restored elsewhere drops nothing, nor does one that was never opened if they
    hold ballots.

    Raises:
        CouldNotCheck: This server is the standby, a database failed, or the spare folder is missing. Keep the folder
            and try again.

    Spec: BOX-2, SRV-19, BAK-40
    """
    folder = SharedFolder.find(directory)
    for entry in walk_files(directory, leftovers=True):
        private = entry.path.parent
        if (private.name, entry.name) != ("private", STORES_FILE):
            continue
        if folder:
            _drop_in_shared_folder(folder, shared_schema(private))
        elif has_database_owner(private):  # a purge removes that file once it has dropped the schemas
            _drop_in_chosen_databases(private)


def _drop_in_shared_folder(folder: SharedFolder, schema: str) -> None:
    if not schema:
        return
    require_driver()
    from evote.storage.shared_connections import connect, database_errors, wait_for_standby

    for database in ("register", "box"):
        with database_errors(database), closing(connect(folder, database)) as connection:
            connection.execute(f"DROP SCHEMA IF EXISTS {schema} CASCADE")
            wait_for_standby(connection)  # an earlier attempt may have dropped it on the primary only


def _drop_in_chosen_databases(private: Location) -> None:
    stores = read_document(private / STORES_FILE, StoresFile)
    urls = {
        kind: url
        for kind, url in stores.urls().items()
        if kind in (stores.schemas or ()) and url.startswith("postgres")
    }
    if urls and is_replaced(private):
        notice(
            "The databases of {path} belong to a restored copy of it, and are kept.", path=str(private.parent)
        )
        return
    owner, was_opened = (
        database_owner_id(private, create=False),
        is_file(private.parent / "record" / paths.OPEN),
    )
    if "box" in urls and not was_opened and _holds_ballots(urls["box"], owner):
        notice(
            "The databases of {path} hold the ballots of another copy of it, and are kept.",
            path=str(private.parent),
        )
        return
    for kind, url in urls.items():
        _drop_schema(url, kind, owner)


def _holds_ballots(location: str, owner: str) -> bool:
    from sqlalchemy import text

    from evote.office.box.stores.election_schemas import schema_name

    schema = schema_name("box", owner)
    with _connected(location) as (connection, _):
        if not connection.scalar(text("SELECT to_regclass(:table)"), {"table": f"{schema}.sealed"}):
            return False
        rows = f"SELECT FROM {schema}.sealed UNION ALL SELECT FROM {schema}.ballots"  # noqa: S608 - a checked id
        return bool(connection.scalar(text(f"SELECT EXISTS ({rows})")))


def _drop_schema(location: str, kind: str, owner: str) -> None:
    from sqlalchemy.schema import DropSchema

    from evote.office.box.stores.database_errors import commit
    from evote.office.box.stores.election_schemas import schema_name
    from evote.storage.database.postgresql import write_wal_marker

    with _connected(location) as (connection, name):
        connection.execute(DropSchema(schema_name(kind, owner), cascade=True, if_exists=True))
        write_wal_marker(connection)  # an earlier attempt may have missed the standby
        commit(connection, name)


@contextmanager
def _connected(location: str) -> Iterator[tuple[Connection, str]]:
    """Yield a connection and its database's name. The imports are late, since most elections have no schema."""
    from sqlalchemy.exc import SQLAlchemyError

    from evote.office.box.stores.connect import connect, read_url
    from evote.office.box.stores.database_errors import database_error
    from evote.office.box.stores.shared_pools import pool_for_url

    url = read_url(location)
    name = printable(url.database or "")
    try:
        with closing(pool_for_url(url, connect)) as pool, pool.engine.connect() as connection:
            yield connection, name
    except SQLAlchemyError as error:
        raise database_error(name, error) from None
