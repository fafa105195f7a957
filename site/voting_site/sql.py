# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs written SQL on the site's database, for the statements that every voter causes.

Building such a statement with the ORM costs several times as much as running it. Each must suit both SQLite and
PostgreSQL, and is a literal: values go in as `%s`.
"""

from __future__ import annotations

from datetime import datetime
from typing import LiteralString, TypeVar

from django.db import connection
from django.db.models import Model

_Row = TypeVar("_Row", bound=Model)
_Value = str | int | datetime | None


def select(model: type[_Row], query: LiteralString, *values: _Value) -> list[_Row]:
    """Return the rows of a `SELECT * FROM` query as objects of a model, at less cost than Django's `raw`."""
    table, fields = model._meta.db_table, model._meta.concrete_fields  # noqa: SLF001 - Django's Meta API
    # In the model's order, and with the table's name, without which SQLite takes a missing column for a string.
    columns = ", ".join(f'{table}."{field.column}"' for field in fields)
    with connection.cursor() as cursor:
        cursor.execute(query.replace("*", columns, 1), _adapted(values))
        rows = [list(row) for row in cursor.fetchall()]
        database = cursor.db
    for place, field in enumerate(fields):
        column = field.cached_col
        for convert in database.ops.get_db_converters(column) + column.get_db_converters(database):
            for row in rows:
                row[place] = convert(row[place], column, database)
    return [model.from_db(database.alias, [field.attname for field in fields], row) for row in rows]


def exists(query: LiteralString, *values: _Value) -> bool:
    """Tell whether a query finds a row."""
    with connection.cursor() as cursor:
        cursor.execute(f"{query} LIMIT 1", _adapted(values))
        return cursor.fetchone() is not None


def change(statement: LiteralString, *values: _Value) -> int:
    """Run a statement, and return how many rows it changed."""
    with connection.cursor() as cursor:
        cursor.execute(statement, _adapted(values))
        return int(cursor.rowcount)


def _adapted(values: tuple[_Value, ...]) -> list[_Value]:
    return list(map(connection.ops.adapt_unknown_value, values))
