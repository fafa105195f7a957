# SPDX-License-Identifier: GPL-3.0-or-later
"""Looking at an election's tables in PostgreSQL without creating them, and setting damaged ones aside.

Each call makes a new connection, and so also tests the password.

BAK-37: A restored vote keeps the tables that have survived, if they agree with the backup. Any others need
`accept_loss`, and then move to a schema `evote_set_aside_…`.

Spec: BAK-37
"""

from __future__ import annotations

import secrets
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Final, Literal

import sqlalchemy as sa
from sqlalchemy.exc import ProgrammingError, SQLAlchemyError

from evote.errors import WrongFile
from evote.office.box.stores import postgresql
from evote.office.box.stores.connect import connect, read_url
from evote.office.box.stores.database_errors import commit, database_error
from evote.office.box.stores.election_schemas import find_schema
from evote.phrases import printable

_TABLES: Final = {"register": {"voters", "entitlements", "salts"}, "box": {"sealed", "ballots", "state"}}
_OWNER_TABLE: Final = "evote_store"
_SET_ASIDE: Final = "evote_set_aside_"


def database_name(url: str) -> str:
    """Return a database's name, for messages."""
    return printable(read_url(url).database or "")


def verify_reachable(url: str) -> None:
    """Raise `CouldNotCheck` unless a database accepts a connection."""
    with _connected(url):
        pass


def store_state(url: str, kind: str, owner: str) -> Literal["empty", "filled", "incomplete"]:
    """Tell whether an election's "register" or "box" has no rows, has some, or has lost a table."""
    with _connected(url) as connection:
        tables = _own_tables(connection, url, kind, owner)
        if tables and tables != {*_TABLES[kind], _OWNER_TABLE}:
            return "incomplete"
        queries = (sa.select(sa.exists().select_from(sa.table(name))) for name in tables - {_OWNER_TABLE})
        return "filled" if any(map(connection.scalar, queries)) else "empty"


def set_store_aside(url: str, kind: str, owner: str) -> None:
    """Move a store's tables, if there are any, into a new schema that no election uses."""
    with _connected(url) as connection:
        if tables := _own_tables(connection, url, kind, owner):
            connection.execute(sa.schema.CreateSchema(schema := _SET_ASIDE + secrets.token_hex(8)))
            for table in sorted(tables):
                connection.execute(sa.text(f"ALTER TABLE {table} SET SCHEMA {schema}"))
            commit(connection, database_name(url))


def schemas_set_aside(url: str) -> list[str]:
    """Return the schemas that `set_store_aside` has made in a database."""
    with _connected(url) as connection:
        return [name for name in sa.inspect(connection).get_schema_names() if name.startswith(_SET_ASIDE)]


def owners_set_aside(url: str) -> dict[str, str]:
    """Return the election's id for each of `schemas_set_aside`; "" if that is lost, or this role may not read it."""
    owners = dict.fromkeys(schemas_set_aside(url), "")
    with _connected(url) as connection:
        for schema in owners:
            with suppress(ProgrammingError), connection.begin_nested():
                table = sa.table(_OWNER_TABLE, sa.column("owner"), schema=schema)
                owners[schema] = connection.scalar(sa.select(table)) or ""
    return owners


def drop_set_aside(url: str, owner: str) -> None:
    """Drop the schemas in which an election's tables were set aside."""
    for schema, found in owners_set_aside(url).items():
        if found == owner:
            with _connected(url) as connection:
                connection.execute(sa.schema.DropSchema(schema, cascade=True))
                commit(connection, database_name(url))


def _own_tables(connection: sa.Connection, url: str, kind: str, owner: str) -> set[str]:
    """Have the transaction use a store's schema, and return its tables. Another store's are refused."""
    if schema := find_schema(connection, kind, owner):
        connection.execute(sa.text(f"SET LOCAL search_path = {schema}"))
    tables = {*_TABLES[kind], _OWNER_TABLE}.intersection(
        sa.inspect(connection).get_table_names(schema or None)
    )
    if _OWNER_TABLE in tables:
        is_own = [*map(tuple, connection.execute(sa.text("SELECT kind, owner FROM evote_store")))] == [
            (kind, owner)
        ]
    else:
        is_own = bool(schema) or not tables  # the schema's name has the owner
    if not is_own:
        raise WrongFile("{name}: is not the store expected here.", name=database_name(url), check="BOX-2")
    return tables


@contextmanager
def _connected(url: str) -> Iterator[sa.Connection]:
    postgresql.configure(engine := connect(read_url(url)))
    try:
        with engine.connect() as connection:
            yield connection
    except SQLAlchemyError as error:
        raise database_error(database_name(url), error) from None
    finally:
        engine.dispose()
