# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading `.xlsx` sheets as rows of text; the only module that uses openpyxl."""

from __future__ import annotations

import io
import re
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import date
from typing import Any, Final
from zipfile import ZipFile

from evote.notices import notice
from evote.phrases import Phrase
from evote.tables.row_errors import Faults

Rows = Iterator[tuple[int, list[str]]]
"""Line numbers and cells."""
MOST_COLUMNS: Final = 256
_MOST_ROWS: Final = 1 << 20  # the format's limit
_MOST_SHEETS: Final = 100
_EXACT: Final = 10**15  # spreadsheets keep fifteen digits
_MAX_COMPRESSION_RATIO: Final = 100  # maximum compression ratio; real tables reach 10 to 30
_NOT_COMPUTED: Final = re.compile(rb'(?<!t="str")><f\b[^<]*</f>(<v ?/>|<v></v>)?</c>')
_FORMAT: Final = re.compile(r'"([^"]*)"|\\(.)|[_*].|\[[^]]*\]|([-+ ()/])|(.)')
UNREADABLE: Final = Phrase(
    "the file is in another format (.ods, .xls), has a password, or is damaged; in the spreadsheet, save it as .xlsx"
)


def read_sheets(data: bytes, faults: Faults, limit: int) -> dict[str, Rows]:
    """Return the rows of each visible sheet of an `.xlsx` workbook, by sheet name.

    Raises `ParameterError` if the workbook is invalid, or too large once unpacked.
    """
    from openpyxl import load_workbook

    with _parse_errors_as_unreadable(faults), ZipFile(io.BytesIO(data)) as archive:
        size = sum(part.file_size for part in archive.infolist())
    limit = min(limit, (1 << 20) + _MAX_COMPRESSION_RATIO * len(data))
    if size > limit:
        raise faults.error(
            Phrase("unpacked, the workbook has more than {size} MiB; save it as CSV", size=limit >> 20)
        )
    with _parse_errors_as_unreadable(faults), ZipFile(io.BytesIO(data)) as archive:
        sheets = {name for name in archive.namelist() if "worksheets/" in name}
        if any(_NOT_COMPUTED.search(archive.read(name)) for name in sheets):
            notice(
                "Some formulas were never computed, and read as empty; open the workbook in a spreadsheet and save it."
            )
        book = load_workbook(io.BytesIO(data), read_only=True, data_only=True, keep_links=False)
    if len(book.worksheets) > _MOST_SHEETS:
        raise faults.error(Phrase("the workbook has more than {most} sheets", most=_MOST_SHEETS))
    return {sheet.title: _rows(sheet, faults) for sheet in book.worksheets if sheet.sheet_state == "visible"}


@contextmanager
def _parse_errors_as_unreadable(faults: Faults) -> Iterator[None]:
    """Turn any error in parsing a workbook into a `ParameterError` that calls the file unreadable.

    The file is read from memory, so no I/O can fail.
    """
    try:
        with warnings.catch_warnings(action="ignore"):  # about unsupported styles and extensions
            yield
    except (MemoryError, ImportError):
        raise
    except Exception:  # noqa: BLE001 - zip, zlib, XML and the library each have their own
        raise faults.error(UNREADABLE) from None


def _rows(sheet: Any, faults: Faults) -> Rows:
    sheet.reset_dimensions()  # some programs write wrong dimensions, which would lose rows
    rows = sheet.iter_rows()
    for line in range(1, _MOST_ROWS + 2):
        with _parse_errors_as_unreadable(faults):
            if (row := next(rows, None)) is None:
                return
            cells = [_cell_text(cell) for cell in row[:MOST_COLUMNS]]
        while cells and not cells[-1]:
            cells.pop()
        yield line, cells
    raise faults.error(UNREADABLE)


def _cell_text(cell: Any) -> str:
    value = cell.value
    if value is None or isinstance(value, str):
        return (value or "").replace("_x000D_", "")
    if isinstance(value, date):
        return value.isoformat()[:10]
    if type(value) not in (int, float) or value % 1:
        return str(value)
    if value >= _EXACT:
        return f"{value:E}"
    return _apply_number_format(int(value), cell.number_format)


def _apply_number_format(number: int, form: str) -> str:
    """Format a cell's integer with its zero-padded spreadsheet format, as for postcodes; ignore other formats."""
    parts = _FORMAT.findall(form.partition(";")[0]) if form != "General" else []
    if not re.fullmatch("0[0#]+", places := "".join(part[3] for part in parts)):
        return str(number)
    digits = str(number).zfill(len(places))
    beyond = len(digits) - len(places) + 1
    following = iter([digits[:beyond], *digits[beyond:]])
    return "".join(next(following) if part[3] else "".join(part) for part in parts)
