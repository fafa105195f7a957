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
    """Return the rows of a query as objects of a model."""
    return list(model._default_manager.raw(query, values))  # noqa: SLF001 - documented by Django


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
