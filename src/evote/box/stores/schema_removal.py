# SPDX-License-Identifier: GPL-3.0-or-later
"""Dropping the PostgreSQL schemas of an election that is deleted or purged.

Spec: BOX-2, SRV-19
"""

from __future__ import annotations

from contextlib import closing

from evote.box.stores.database_locations import STORES_FILE, StoresFile, database_owner_id, has_database_owner
from evote.box.stores.shared_locations import shared_schema
from evote.phrases import printable
from evote.storage.file_location_type import Location
from evote.storage.files import read_document, walk_files
from evote.storage.shared_folder import SharedFolder, require_driver


def drop_shared_stores(directory: Location) -> None:
    """Drop the PostgreSQL schemas of every election in or under a folder, before that folder is deleted.

    It leaves SQLite files and tables in a database's default schema alone, and is safe to repeat.

    Raises:
        CouldNotCheck: This server is the standby, or a database failed. Keep the folder and try again.

    Spec: BOX-2, SRV-19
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
    for kind, url in stores.urls().items():
        if kind in (stores.schemas or ()):
            _drop_schema(url, kind, database_owner_id(private, create=False))


def _drop_schema(location: str, kind: str, owner: str) -> None:
    # Elections without a schema need not load SQLAlchemy.
    from sqlalchemy.exc import SQLAlchemyError
    from sqlalchemy.schema import DropSchema

    from evote.box.stores import postgresql
    from evote.box.stores.connect import connect, read_url
    from evote.box.stores.database_errors import commit, database_error
    from evote.box.stores.election_schemas import schema_name
    from evote.box.stores.shared_pools import pool_for_url

    url = read_url(location)
    if url.get_backend_name() != "postgresql":  # an operator has edited the file
        return
    name = printable(url.database or "")
    try:
        with closing(pool_for_url(url, connect)) as pool, pool.engine.connect() as connection:
            connection.execute(DropSchema(schema_name(kind, owner), cascade=True, if_exists=True))
            postgresql.write_wal_marker(connection)  # an earlier attempt may have missed the standby
            commit(connection, name)
    except SQLAlchemyError as error:
        raise database_error(name, error) from None
