# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of a register or ballot store as bytes that depend neither on the database nor on the order of arrival.

A table is its number of columns, their names, and then the values of each row, in key order. A value is a tag, a signed
eight-byte number, and for text or bytes that many bytes.

Spec: BAK-11
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain, islice
from typing import Any, BinaryIO, Final

import sqlalchemy as sa

from evote.errors import WrongFile
from evote.office.box.stores.database import Database

_Rows = Iterable[Sequence[Any]]
_HEAD: Final = struct.Struct(">cq")
_BATCH: Final = 128  # rows: few enough not to hold up SQLite's writers
_MAX_VALUE_BYTES: Final = 64 << 20


def freeze_rows(register: Database, box: Database) -> dict[str, Iterator[bytes]]:
    """Read what casts change, and return each table's bytes by its name. No cast may be running.

    The ballots are read only when their bytes are, which needs no more than the log's lock.
    """
    rows: dict[sa.Table, _Rows] = {
        table: register.rows(sa.select(table).order_by(*table.primary_key)) for table in register.tables
    }
    for table in box.tables:
        rows[table] = _rows_with(box, table, _keys(box, table) if table.name == "sealed" else None)
    return {table.name: _encode_table(table, found) for table, found in rows.items()}


def _keys(store: Database, table: sa.Table) -> list[Any]:
    # Unordered, so that SQLite reads a small index and not the ballots.
    return [row[0] for row in store.rows(sa.select(*table.primary_key))]


def _rows_with(store: Database, table: sa.Table, keys: list[Any] | None) -> Iterator[Sequence[Any]]:
    """Yield the rows with these keys, by default all, in key order."""
    (key,) = table.primary_key
    ordered = sorted(_keys(store, table) if keys is None else keys)
    for start in range(0, len(ordered), _BATCH):
        batch = ordered[start : start + _BATCH]
        rows = store.rows(sa.select(table).where(key.in_(batch)).order_by(key))
        if len(rows) != len(batch):
            raise WrongFile("A ballot in the box was altered or removed.", check="BOX-4")
        yield from rows


def _encode_table(table: sa.Table, rows: _Rows) -> Iterator[bytes]:
    yield _encode(len(table.columns)) + b"".join(map(_encode, table.columns.keys()))
    rest = iter(rows)
    while batch := list(islice(rest, _BATCH)):
        yield b"".join(map(_encode, chain.from_iterable(batch)))


def _encode(value: int | str | bytes | None) -> bytes:
    if value is None:
        return _HEAD.pack(b"n", 0)
    if isinstance(value, int):
        return _HEAD.pack(b"i", value)
    tag, data = (b"t", value.encode()) if isinstance(value, str) else (b"b", value)
    return _HEAD.pack(tag, len(data)) + data


def _values(file: BinaryIO) -> Iterator[Any]:
    while head := file.read(_HEAD.size):
        tag, number = _HEAD.unpack(head)
        if tag in b"ni":
            yield number if tag == b"i" else None
        elif tag in b"tb" and 0 <= number <= _MAX_VALUE_BYTES and len(data := file.read(number)) == number:
            yield data.decode() if tag == b"t" else data
        else:
            raise ValueError(tag)


def _decode_table(table: sa.Table, file: BinaryIO) -> Iterator[dict[str, Any]]:
    values = _values(file)
    names = list(islice(values, next(values, 0)))
    if not names or not set(names) <= set(table.columns.keys()):
        raise ValueError(table.name)
    while row := list(islice(values, len(names))):
        yield dict(zip(names, row, strict=True))


def insert_rows(connection: sa.Connection, table: sa.Table, file: BinaryIO) -> None:
    """Insert a table's rows from their bytes. Columns that a later release has added stay null."""
    rows = read_rows(table, file)
    while batch := list(islice(rows, _BATCH)):
        connection.execute(sa.insert(table), batch)


def read_rows(table: sa.Table, file: BinaryIO) -> Iterator[dict[str, Any]]:
    """Yield a table's rows from their bytes."""
    try:
        yield from _decode_table(table, file)
    except (ValueError, struct.error):
        raise WrongFile(
            "The backup's table {table} is damaged, or comes from a later release.",
            table=table.name,
            check="BAK-11",
        ) from None


def has_rows(store: Database) -> bool:
    """Tell whether any table of a store holds a row."""
    return any(store.first_row(sa.select(*table.primary_key).limit(1)) for table in store.tables)
