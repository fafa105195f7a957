# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the binary `.xls` workbooks of Excel 97 to 2003, with xlrd."""

from __future__ import annotations

from contextlib import suppress
from itertools import pairwise
from typing import Any

import xlrd

from evote.storage.tables.formats._xls_loading import load_workbook
from evote.storage.tables.formats.merged_cells import Merge, without_covered
from evote.storage.tables.formats.sheet import (
    ENCRYPTED,
    MAX_CELLS,
    MAX_COLUMNS,
    MAX_SHEETS,
    TOO_LARGE,
    Rows,
    Sheet,
    Struck,
    Unreadable,
    cell_text,
    guarded,
)


def read_sheets(data: bytes) -> dict[str, Sheet]:
    """Return the visible sheets of a workbook, by name."""
    try:
        book = load_workbook(data)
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
            merges = (Merge(above + 1, *others) for above, *others in sheet.merged_cells)
            rows = guarded(_rows(book, sheet))
            sheets[sheet.name] = Sheet(without_covered(rows, merges), sheet.nrows, hidden)
    return sheets


def _rows(book: Any, sheet: Any) -> Rows:
    fonts = {font.font_index for font in book.font_list if font.struck_out}
    struck = {style.xf_index for style in book.xf_list if style.font_index in fonts}
    rich = sheet.rich_text_runlist_map
    for index, row in enumerate(sheet.get_rows()):
        cells = [_text(book, cell) for cell in row[:MAX_COLUMNS]]
        for place, text in enumerate(cells if fonts else ()):
            if row[place].xf_index in struck or _has_struck_text(text, rich.get((index, place), []), fonts):
                cells[place] = Struck(text)
        yield index + 1, cells


def _has_struck_text(text: str, runs: list[tuple[int, int]], fonts: set[int]) -> bool:
    """Tell whether part of a cell has one of these fonts. A run is the offset at which a font begins, and that font."""
    return any(
        font in fonts and text[start:end].strip()
        for (start, font), (end, _) in pairwise([*runs, (len(text), 0)])
    )


def _text(book: Any, cell: Any) -> str:
    if cell.ctype == xlrd.XL_CELL_ERROR:
        return str(xlrd.error_text_from_code[cell.value])
    if cell.ctype == xlrd.XL_CELL_DATE:
        with suppress(OverflowError):
            return cell_text(xlrd.xldate_as_datetime(cell.value, book.datemode))
    if cell.ctype == xlrd.XL_CELL_NUMBER:
        return cell_text(cell.value, book.format_map[book.xf_list[cell.xf_index].format_key].format_str or "")
    return cell_text(bool(cell.value) if cell.ctype == xlrd.XL_CELL_BOOLEAN else cell.value)
