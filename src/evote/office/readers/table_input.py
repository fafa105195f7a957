# SPDX-License-Identifier: GPL-3.0-or-later
"""The forms in which a caller may give a table."""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable, Mapping
from typing import TypeGuard

from evote.errors import ParameterError, WrongFile
from evote.phrases import printable
from evote.storage.file_location_type import Location, as_location
from evote.storage.files import file_info, read_bounded
from evote.storage.tables.reading import TableReader

Table = TableReader | Location | str | bytes | Iterable[Mapping[str, object]]
"""A table to import: the path or bytes of a CSV file or a workbook, CSV text, dictionaries, or a `TableReader`."""


def read_table_file(file: Location | str, limit: int) -> bytes:
    """Return a table's bytes. A personnel export with many columns reaches `limit` before the limit on lines."""
    try:
        return read_bounded(file, limit)
    except WrongFile as error:
        if (found := file_info(as_location(file))) is None or found.size <= limit:
            raise
        raise WrongFile(
            "{path}: exceeds the limit of {size} MiB; delete the columns that the election does not need.",
            path=printable(file),
            size=limit >> 20,
            check=error.check,
            subject=error.subject,
        ) from None


def table_reader(table: Table, limit: int) -> TableReader:
    """Return a reader for a table in any form; a file is read up to `limit` bytes."""
    if isinstance(table, TableReader):
        return table
    if isinstance(table, bytes | bytearray):
        return TableReader(bytes(table))
    if isinstance(table, str) and "\n" in table:
        return TableReader(table.encode(), encoding="utf-8")
    if isinstance(table, str | Location):
        return TableReader(read_table_file(table, limit))
    rows, text = list_rows(table), io.StringIO()
    writer = csv.DictWriter(text, list(dict.fromkeys(key for row in rows for key in row)))
    writer.writeheader()
    writer.writerows(rows)
    data = text.getvalue().encode()
    # A program's rows are meant as they are: none is a heading, a total or a double.
    return TableReader(data, header_line=1, keep_lines=range(2, data.count(b"\n") + 1), encoding="utf-8")


def is_program_rows(table: Table) -> TypeGuard[Iterable[Mapping[str, object]]]:
    """Tell whether a table is given as dictionaries, and not as a file."""
    return not isinstance(table, TableReader | Location | str | bytes | bytearray)


def list_rows(table: Iterable[Mapping[str, object]]) -> list[Mapping[str, object]]:
    """Return a program's rows as a list; raise `ParameterError` unless they are dictionaries."""
    rows = list(table)
    if not all(isinstance(row, Mapping) for row in rows):
        raise ParameterError("Give each row as a dictionary whose keys name the columns.")
    return rows
