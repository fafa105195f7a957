# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the ballots of an election's old box without changing it: it may be damaged, or on a read-only disk.

Spec: BAK-29
"""

from __future__ import annotations

from contextlib import closing
from pathlib import Path
from typing import Final

import sqlalchemy as sa
from sqlalchemy.exc import SQLAlchemyError

from evote.errors import CouldNotCheck
from evote.office.box.stores.connect import connect, read_url, sqlite_url
from evote.office.box.stores.database_locations import (
    STORES_FILE,
    StoresFile,
    database_owner_id,
    has_database_owner,
)
from evote.office.box.stores.election_schemas import find_schema
from evote.office.box.stores.shared_locations import shared_schema
from evote.storage.database import postgresql
from evote.storage.files import is_file, read_document
from evote.storage.shared_folder import SharedFolder, require_driver

_COUNT: Final = "SELECT (SELECT count(*) FROM sealed) + (SELECT count(*) FROM ballots)"


def count_old_box(private: Path, *, on_server: bool) -> int | None:
    """Return the number of ballots: 0 if the box is lost, and None if its SQLite file is there but cannot be read.

    A box on a database server is counted only with `on_server`.
    """
    if schema := shared_schema(private):
        return _count_shared(private, schema) if on_server else 0
    stores = private / STORES_FILE
    named = read_document(stores, StoresFile).box_url if is_file(stores) else ""
    url = read_url(named) if named else sqlite_url(private / "box.db")
    if url.get_backend_name() != "sqlite":
        return count_box_on_server(url, private) if on_server else 0
    if not is_file(file := Path(url.database or "").absolute()):
        return 0
    return _count(sa.create_engine(url.set(database=file.as_uri(), query={"mode": "ro", "uri": "true"})))


def count_box_on_server(url: sa.URL, private: Path) -> int:
    """Return the number of an election's ballots in a PostgreSQL database, or 0 if they cannot be read."""
    owner = database_owner_id(private, create=False) if has_database_owner(private) else ""
    postgresql.configure(engine := connect(url))  # it sets the timeouts
    return _count(engine, owner) or 0


def _count(engine: sa.Engine, owner: str = "") -> int | None:
    try:
        with engine.connect() as connection:
            if owner and (schema := find_schema(connection, "box", owner)):
                connection.execute(sa.text(f"SET LOCAL search_path = {schema}"))
            return int(connection.execute(sa.text(_COUNT)).scalar_one())
    except SQLAlchemyError:
        return None
    finally:
        engine.dispose()


def _count_shared(private: Path, schema: str) -> int:
    if not (folder := SharedFolder.find(private)):
        return 0
    require_driver()
    from evote.storage import shared_connections as shared

    try:
        with (
            shared.database_errors("box"),
            closing(shared.connect(folder, "box", fenced=False)) as connection,
        ):
            connection.execute("SELECT set_config('search_path', %s, false)", (schema,))
            ((count,),) = connection.execute(_COUNT)
    except CouldNotCheck:  # the usual reason for restoring a shared site
        return 0
    return int(count)
