# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the rows of a CSV or `.xlsx` file, after matching its headings to the expected columns.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

import csv
import io
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import Final

from evote.encoding.text_decoding import decode_text, encoding_of, plain_words
from evote.notices import notice
from evote.phrases import Phrase, printable
from evote.tables.cell_text_cleaning import clean_cell
from evote.tables.row_errors import BadLine, Faults
from evote.tables.xlsx_sheet_reader import UNREADABLE, Rows, read_sheets

_SEPARATORS: Final = ",;\t|"
_TITLE_LINES: Final = 100
_HEADER_LINES: Final = 15  # headings may be wrapped
_LONGEST_HEADER: Final = 1 << 13
_OTHER_FORMATS: Final = (b"\xd0\xcf\x11\xe0", b"%PDF", b"{\\rtf", b"\x1f\x8b")


_MAX_HEADING_LENGTH: Final = 100


@dataclass(frozen=True, slots=True)
class Column:
    """A column to read from a table.

    Attributes:
        name: Its documented heading.
        also: Other accepted headings. The last is the documented French one, and is preferred to the rest.
        optional: Whether a table may lack it.
        filled: Whether a table that has it must fill it in on every line.
        tidy: Cleans a cell's text.
    """

    name: str
    also: tuple[str, ...] = ()
    optional: bool = False
    filled: bool = False
    tidy: Callable[[str], str] = clean_cell


FIRST_NAME: Final = Column("first_name", ("prénom", "prénoms"), optional=True)
"""An optional column for first names."""


def _normalise(heading: str) -> str:
    """Reduce a heading to lower-case letters and digits without accents, for comparison."""
    return "".join(plain_words(heading[:_MAX_HEADING_LENGTH])) if heading else ""


class Header:
    """The row of a table that holds the column headings.

    Attributes:
        positions: Column name -> index.
        missing: Required columns that are absent.
        twice: Duplicated columns.
        unread: Ignored headings.
    """

    def __init__(self, line: int, cells: Sequence[str], columns: Sequence[Column]) -> None:
        keys = [_normalise(cell) for cell in cells]
        self.line = line
        self.positions: dict[str, int] = {}
        self.twice: list[str] = []
        for column in columns:
            names = map(_normalise, (column.name, *column.also[-1:], *column.also))
            if key := next((key for key in names if key in keys), None):
                self.positions[column.name] = keys.index(key)
                if keys.count(key) > 1:
                    self.twice.append(column.name)
        self.missing = [
            " / ".join([column.name, *column.also[-1:]])
            for column in columns
            if not column.optional and column.name not in self.positions
        ]
        named = [place for place, cell in enumerate(cells) if cell.strip()]
        self.unread = [
            cells[place].strip()[:_MAX_HEADING_LENGTH]
            for place in named
            if place not in self.positions.values()
        ]
        self._cells, self._width = cells, max(named, default=-1) + 1
        self._read = [
            (column, self.positions[column.name]) for column in columns if column.name in self.positions
        ]
        self._empty = dict.fromkeys(self.positions, "")

    def heading(self, column: str) -> str:
        """Return a column's heading as the file spells it, or "" if the file lacks the column."""
        return self._cells[self.positions[column]] if column in self.positions else ""

    def is_repeated(self, cells: Sequence[str]) -> bool:
        """Tell whether a row repeats this header, as in concatenated files."""
        return cells[1:] == self._cells[1:] and _normalise(cells[0]) == _normalise(self._cells[0])

    def read(self, cells: Sequence[str], least: int = 2) -> dict[str, str]:
        """Return a row's cleaned cells by column name, with "" for absent columns.

        Raises:
            BadLine: The row is misaligned or corrupt, or fewer than `least` of its cells are filled in.
        """
        beyond = self._width
        if len(cells) > len(self._cells) and beyond - 1 not in self.positions.values():
            beyond -= 1  # a split cell may have spilled into an ignored column
        if any(map(str.strip, cells[beyond:])):
            raise BadLine(
                "it has more cells than the header; give every column a heading, and put a cell that holds the "
                "separator in quotation marks"
            )
        row = {column.name: column.tidy(cells[place]) for column, place in self._read if place < len(cells)}
        if sum(map(bool, row.values())) < least:
            raise BadLine("its columns are not filled in; if it is a note or a total, delete it")
        for column, _ in self._read:
            if column.filled and not row.get(column.name):
                raise BadLine(
                    "{column} is empty; fill it in on every line, without merged cells", column=column.name
                )
        return defaultdict(str, self._empty | row)


def read_rows(
    data: bytes, columns: Sequence[Column], faults: Faults, limit: int, *, least: int = 2
) -> Iterator[tuple[int, dict[str, str]]]:
    """Read a CSV or `.xlsx` table; yield the line number and the cells, by column name, of each well-formed row.

    Args:
        data: CSV or `.xlsx`; untrusted.
        columns: The columns to read.
        faults: Collects the malformed rows.
        limit: Maximum size in bytes.
        least: A row with fewer cells filled in is taken for a note or a total.

    Raises:
        ParameterError: The file is too large, is unreadable, or lacks a column.
    """
    header, rows = read_cells(data, columns, faults, limit)
    for line, cells in rows:
        try:
            yield line, header.read(cells, least)
        except BadLine as fault:
            faults.add(line, fault)


def read_cells(data: bytes, columns: Sequence[Column], faults: Faults, limit: int) -> tuple[Header, Rows]:
    """Return a table's header, and the line number and raw cells of each row that is not empty.

    Use it to keep faulty rows for correction. The arguments and errors are those of `read_rows`.
    """
    if len(data) > limit:
        raise faults.error(Phrase("the file exceeds the limit of {size} MiB", size=limit >> 20))
    if data.startswith(_OTHER_FORMATS):
        raise faults.error(UNREADABLE)
    if data.startswith(b"PK\x03\x04"):
        header, rows = _read_workbook(read_sheets(data, faults, limit), columns, faults)
    else:
        header, rows = _read_csv(_decode(data, faults), columns, faults)
    _verify_header(header, faults)
    return header, (
        (line, cells) for line, cells in rows if any(map(str.strip, cells)) and not header.is_repeated(cells)
    )


def _match_score(header: Header) -> tuple[int, int]:
    return -len(header.missing), len(header.positions)


def _find_header(rows: Rows, columns: Sequence[Column]) -> Header:
    """Read a table's first rows until one has all required column headings; return it, or else the closest match."""
    best = Header(1, [], columns)
    for line, cells in islice(rows, _TITLE_LINES):
        best = max(best, Header(line, cells, columns), key=_match_score)
        if not best.missing:
            break
    return best


def _verify_header(header: Header, faults: Faults) -> None:
    if missing := ", ".join(header.missing):
        faults.add(header.line, BadLine("the header has no column {columns}", columns=missing))
    if twice := ", ".join(header.twice):
        faults.add(header.line, BadLine("the header has the column {columns} twice", columns=twice))
    faults.refuse_if_any()
    if header.unread:
        notice("These columns were ignored: {columns}.", columns=printable(", ".join(header.unread)))


def _read_workbook(
    sheets: Mapping[str, Rows], columns: Sequence[Column], faults: Faults
) -> tuple[Header, Rows]:
    headers = {name: _find_header(rows, columns) for name, rows in sheets.items()}
    if not headers:
        raise faults.error(UNREADABLE)
    if len(tables := [name for name, header in headers.items() if not header.missing]) > 1:
        raise faults.error(
            Phrase(
                "several sheets hold such a table ({sheets}); put all into one, or hide the others",
                sheets=printable(", ".join(tables)),
            )
        )
    name = max(headers, key=lambda name: _match_score(headers[name]))
    if tables and len(sheets) > 1:
        notice("Only the sheet {sheet!r} was read.", sheet=name)
    return headers[name], sheets[name]


def _decode(data: bytes, faults: Faults) -> str:
    try:
        text = decode_text(data)
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise faults.error(
            Phrase("line {line}: not UTF-8; in the spreadsheet, save it as 'CSV UTF-8'", line=line)
        ) from None
    if not (encoding := encoding_of(data)).startswith("utf"):
        notice(
            "The file was read as {encoding}, with these accents: {signs}. If they are wrong, save it as "
            "'CSV UTF-8' and load it again.",
            encoding=encoding,
            signs=" ".join(
                sorted(
                    character
                    for character in set(text)
                    if character.isprintable() and not character.isascii()
                )
            ),
        )
    return text


def _read_csv(text: str, columns: Sequence[Column], faults: Faults) -> tuple[Header, Rows]:
    """Detect a CSV text's separator and header, and return the header and the rows below it.

    Parsing restarts at each line, since a title may have an unclosed quote.
    """
    lines = io.StringIO(text)
    top = [line[:_LONGEST_HEADER] for line in islice(lines, _TITLE_LINES)]

    def rows_with(separator: str) -> Rows:
        for start in range(len(top)):
            reader = csv.reader(
                top[start : start + _HEADER_LINES], delimiter=separator, skipinitialspace=True
            )
            cells = next(reader)
            yield start + reader.line_num, cells

    headers = {candidate: _find_header(rows_with(candidate), columns) for candidate in _SEPARATORS}
    separator, header = max(headers.items(), key=lambda found: _match_score(found[1]))
    lines.seek(0)
    return header, _rows_below(header, islice(lines, header.line, None), separator, faults)


def _rows_below(header: Header, lines: Iterable[str], separator: str, faults: Faults) -> Rows:
    trimmed = (line.rstrip(" \n") + "\n" for line in lines)
    reader = csv.reader(trimmed, delimiter=separator, skipinitialspace=True, strict=True)
    unclosed = BadLine("a quotation mark is not closed at the end of its cell, or the cell is far too long")
    line = header.line + 1
    try:
        for cells in reader:
            last = header.line + reader.line_num
            if last > line and _has_merged_rows(cells, separator, header):
                faults.add(line, unclosed)
            else:
                yield line, cells
            line = last + 1
    except csv.Error:
        faults.add(line, unclosed)


def _has_merged_rows(cells: Sequence[str], separator: str, header: Header) -> bool:
    """Tell whether two stray quotation marks have merged several rows into one cell."""
    read = header.positions.values()
    return any(
        (cell if place in read else cell.partition("\n")[2]).count(separator) >= len(read) - 1
        for place, cell in enumerate(cells)
        if "\n" in cell
    )
