# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the binary `.xls` workbooks of Excel 97 to 2003, with xlrd."""

from __future__ import annotations

import io
import struct
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any, Final

import xlrd
from xlrd.compdoc import SIGNATURE, CompDoc

from evote.tables.formats.sheet import (
    DAMAGED,
    ENCRYPTED,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_SHEETS,
    TOO_LARGE,
    Rows,
    Sheet,
    Unreadable,
    cell_text,
    guarded,
)

_FOLDER: Final = 1  # the kind of directory entry that has children


class _CheckedContainer(CompDoc):  # type: ignore[misc]
    """Refuses the links that xlrd would follow until memory runs out: among sectors, and among directory entries."""

    def _get_stream(
        self, data: bytes, base: int, table: list[int], size: int, first: int, *more: Any, **named: Any
    ) -> bytes:
        _verify_tree(first, lambda sector: [table[sector]])
        stream: bytes = super()._get_stream(data, base, table, size, first, *more, **named)

        def linked(entry: int) -> tuple[int, ...]:
            kind, left, right, child = struct.unpack_from("<Bxiii", stream, 128 * entry + 66)
            return (child,) if entry == 0 else (left, right, child) if kind == _FOLDER else (left, right)

        if named.get("name") == "directory":
            _verify_tree(0, linked)
        return stream


def _verify_tree(root: int, linked: Callable[[int], Iterable[int]]) -> None:
    """Raise if the links reach a node twice. A negative number stands for no node."""
    seen, waiting = set(), [root]
    while waiting:
        if (node := waiting.pop()) in seen:
            raise Unreadable(DAMAGED)
        if node >= 0:
            seen.add(node)
            waiting += linked(node)


def read_sheets(data: bytes) -> dict[str, Sheet]:
    """Return the visible sheets of a workbook, by name."""
    if data.startswith(SIGNATURE):
        container = _CheckedContainer(data, io.StringIO())
        if not container.locate_named_stream("Workbook")[0]:
            container.locate_named_stream("Book")
    try:
        book = xlrd.open_workbook(
            file_contents=data, formatting_info=True, on_demand=True, ragged_rows=True, logfile=io.StringIO()
        )
    except xlrd.XLRDError as error:
        # An `.xlsx` with a password is stored in the container of this format.
        if "encrypted" in str(error) or "EncryptedPackage".encode("utf-16-le") in data:
            raise Unreadable(ENCRYPTED) from None
        raise
    if book.nsheets > MAX_SHEETS:
        raise Unreadable(TOO_LARGE)
    sheets, cells = {}, 0
    for sheet in book:
        cells += sum(sheet.row_len(row) + 1 for row in range(sheet.nrows))
        if cells > MAX_CELLS:
            raise Unreadable(TOO_LARGE)
        if not sheet.visibility:
            hidden = {row + 1 for row, info in sheet.rowinfo_map.items() if info.hidden}
            sheets[sheet.name] = Sheet(guarded(_rows(book, sheet)), sheet.nrows, hidden)
    return sheets


def _rows(book: Any, sheet: Any) -> Rows:
    for line, row in enumerate(sheet.get_rows(), 1):
        yield line, [_text(book, cell) for cell in row[:MAX_COLUMNS]]


def _text(book: Any, cell: Any) -> str:
    if cell.ctype == xlrd.XL_CELL_ERROR:
        return str(xlrd.error_text_from_code[cell.value])
    if cell.ctype == xlrd.XL_CELL_DATE:
        with suppress(OverflowError):
            return cell_text(xlrd.xldate_as_datetime(cell.value, book.datemode))
    if cell.ctype == xlrd.XL_CELL_NUMBER:
        return cell_text(cell.value, book.format_map[book.xf_list[cell.xf_index].format_key].format_str or "")
    return cell_text(bool(cell.value) if cell.ctype == xlrd.XL_CELL_BOOLEAN else cell.value)
