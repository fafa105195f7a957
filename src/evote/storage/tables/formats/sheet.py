# SPDX-License-Identifier: GPL-3.0-or-later
"""What the readers of all formats share: a sheet of rows, the limits of a workbook, and cells as text."""

from __future__ import annotations

import io
import re
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date
from functools import lru_cache
from typing import Final
from zipfile import ZIP_DEFLATED, ZIP_STORED, ZipFile

from evote.phrases import Phrase

Rows = Iterator[tuple[int, list[str]]]
"""Line numbers and cells."""
MAX_COLUMNS: Final = 256
MAX_ROWS: Final = 1 << 20  # the limit of spreadsheets
MAX_LINES: Final = 2_000_000  # of a text file
MAX_SHEETS: Final = 100
MAX_CELLS: Final = 10_000_000
_MAX_COMPRESSION_RATIO: Final = 100  # real tables reach 10 to 60
_EXACT: Final = 10**15  # spreadsheets keep fifteen digits
_FORMAT: Final = re.compile(r'"([^"]*)"|\\(.)|[_*].|\[[^]]*\]|([-+ ()/])|(.)')
DAMAGED: Final = Phrase("the file is damaged, or is no spreadsheet; open it, and save it as .xlsx")
ENCRYPTED: Final = Phrase("the workbook has a password; save a copy without one")
TOO_MANY_LINES: Final = Phrase(
    "the file exceeds the limit of {most:,} lines; delete any empty ones, or hold separate elections by body or region",
    most=MAX_LINES,
)
TOO_LARGE: Final = Phrase(
    "the workbook has too many rows, cells, styles or sheets (at most {rows:,} rows, {cells:,} cells, counting the "
    "empty ones between others, and {sheets} sheets); copy its table to a new workbook, or save it as CSV",
    rows=MAX_ROWS,
    cells=MAX_CELLS,
    sheets=MAX_SHEETS,
)


class Unreadable(Exception):
    """A whole file cannot be read as a table, for the reason in `phrase`."""

    def __init__(self, phrase: Phrase) -> None:
        super().__init__(phrase)
        self.phrase = phrase


class Struck(str):
    """The text of a cell that is struck through, wholly or in part."""

    __slots__ = ()


class SeveralAddresses(str):
    """A person with their first email address, from a line that has several."""

    __slots__ = ()


@dataclass(slots=True)
class Sheet:
    """The rows of one visible sheet.

    Attributes:
        length: About how many lines it has, for showing progress.
        hidden: The lines that are hidden, by hand or by a filter; a line is known once it has been read.
        source_lines: As in `TableReader`.
    """

    rows: Rows
    length: int
    hidden: set[int] = field(default_factory=set)
    source_lines: dict[int, int] = field(default_factory=dict)


@contextmanager
def parsing() -> Iterator[None]:
    """Turn any error of a workbook's parser into `Unreadable`. The file is in memory, so no I/O can fail."""
    try:
        with warnings.catch_warnings(action="ignore"):  # about unsupported styles and extensions
            yield
    except (MemoryError, ImportError, Unreadable):
        raise
    except Exception:  # noqa: BLE001 - zip, zlib, XML and the libraries each have their own
        raise Unreadable(DAMAGED) from None


def guarded(rows: Rows) -> Rows:
    """Pass on a parser's rows without their trailing empty cells; raise `Unreadable` if it fails or passes a limit."""
    cells_read = 0
    while True:
        with parsing():
            if (row := next(rows, None)) is None:
                return
        line, cells = row
        cells_read += len(cells)
        if line > MAX_ROWS or cells_read > MAX_CELLS:
            raise Unreadable(TOO_LARGE)
        while cells and not cells[-1]:
            cells.pop()
        yield line, cells


def open_archive(data: bytes, limit: int) -> ZipFile:
    """Open a zipped workbook, unless it unpacks to more than `limit` bytes, or far more than its own size."""
    archive = ZipFile(io.BytesIO(data))
    limit = min(limit, (1 << 20) + _MAX_COMPRESSION_RATIO * len(data))
    if sum(part.file_size for part in archive.infolist()) > limit:
        raise Unreadable(
            Phrase("unpacked, the workbook has more than {size} MiB; save it as CSV", size=limit >> 20)
        )
    if any(part.compress_type not in (ZIP_STORED, ZIP_DEFLATED) for part in archive.infolist()):
        raise Unreadable(DAMAGED)  # zipfile cannot bound the output of the other methods
    return archive


def read_part(archive: ZipFile, name: str) -> bytes:
    """Unpack one file of an archive. Unlike `ZipFile.read`, stop at its declared size, which may be false."""
    with archive.open(name) as part:
        return part.read(archive.getinfo(name).file_size)


def cell_text(value: object, number_format: str = "General") -> str:
    """Return a cell's value as text: a date in ISO form, a number with its format's leading zeros or percent sign."""
    if isinstance(value, date):
        return value.isoformat()[:10]
    if isinstance(value, bool) or not isinstance(value, int | float):
        return str(value)
    parts, places = _parse_format(number_format[:100])
    if "%" in places:
        return f"{value * 100:.10g}%"
    if value % 1:
        return str(value)
    if value >= _EXACT:
        return f"{value:E}"
    if not re.fullmatch("0[0#]+", places):
        return str(int(value))
    digits = str(int(value)).zfill(len(places))
    beyond = len(digits) - len(places) + 1
    following = iter([digits[:beyond], *digits[beyond:]])
    return "".join(next(following) if part[3] else "".join(part) for part in parts)


@lru_cache(maxsize=256)
def _parse_format(number_format: str) -> tuple[list[tuple[str, ...]], str]:
    """Split a number format into literals and placeholders; also return the placeholders alone."""
    parts = _FORMAT.findall(number_format.partition(";")[0])
    return parts, "".join(part[3] for part in parts)
