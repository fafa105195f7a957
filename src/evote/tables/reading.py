# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the rows of a table in any format, and reporting how it was understood.

Spec: BOX-1, MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import chain, islice
from typing import Final

from evote.notices import notice
from evote.phrases import Joined, Phrase, printable
from evote.tables.formats.delimited_text import read_csv
from evote.tables.formats.detection import read_workbook
from evote.tables.formats.merged_cells import Covered
from evote.tables.formats.sheet import Rows, Sheet, Unreadable
from evote.tables.header import TITLE_LINES, Column, Header, column_letter, find_header, heading_key
from evote.tables.row_errors import BadLine, Faults

_PREVIEW_ROWS: Final = 3
_MAX_HEADINGS_SHOWN: Final = 60
_NEVER_SHARED: Final = frozenset(
    {"voter_id", "voter", "name", "first_name", "candidate", "giver", "weight", "email", "phone"}
)
"""The columns in which a cell merged across rows counts once, since a repetition would add a person or votes."""


@dataclass
class TableReader:
    """A CSV, `.xlsx`, `.xls` or `.ods` file, and a person's choices on how to read it. Every import takes one.

    After an import, even a refused one, it tells how the file was understood.

    Attributes:
        data: The file; untrusted.
        choices: Column name -> its heading, letter or index from 0; "" to do without that column. The other columns
            are found by their headings.
        sheet: The sheet to read; by default the one that has the header.
        header_line: The line of the headings; by default it is searched for.
        skip_lines: Lines to leave out, such as a total.
        skip_hidden: Whether to leave out the rows that are hidden, by hand or by a filter.
        progress: Called now and then with ("lines", done, total).
        columns: The columns that the import looked for.
        header: The header that was found.
        sheets: The names of a workbook's visible sheets, the one that was read first.
        is_sheet_unclear: Whether several sheets hold such a table, and none was chosen.
        preview: The first rows below the header.
        hidden_rows: How many hidden rows were met.
    """

    data: bytes = field(repr=False)
    choices: Mapping[str, str | int] = field(default_factory=dict)
    sheet: str = ""
    header_line: int = 0
    skip_lines: Collection[int] = ()
    skip_hidden: bool = False
    progress: Callable[[str, int, int], None] | None = None
    columns: Sequence[Column] = field(default=(), init=False)
    header: Header = field(default_factory=lambda: Header(0, (), ()), init=False)
    sheets: list[str] = field(default_factory=list, init=False)
    is_sheet_unclear: bool = field(default=False, init=False)
    preview: list[list[str]] = field(default_factory=list, init=False, repr=False)
    hidden_rows: int = field(default=0, init=False)

    def open(self, columns: Sequence[Column], faults: Faults, limit: int) -> Iterator[tuple[int, list[str]]]:
        """Find the header, even an incomplete one; return the line number and raw cells of each row that is not empty.

        Use it to ask about columns, or to keep faulty rows for correction. The arguments are those of `read_rows`.
        """
        if len(self.data) > limit:
            raise faults.error(Phrase("the file exceeds the limit of {size} MiB", size=limit >> 20))
        self.columns, self.hidden_rows = columns, 0
        find = partial(
            find_header, columns=columns, choices=self._choices_by_name(faults), line=self.header_line
        )
        try:
            sheets = read_workbook(self.data, limit)
            self.header, sheet = (
                self._choose_sheet(sheets, find) if sheets else read_csv(self.data, find, faults)
            )
        except Unreadable as error:
            raise faults.error(error.phrase) from None
        for name in self.header.substituted:
            notice(
                "The table has no names, so people are shown under their {heading!r}.",
                heading=self.header.heading_of(name),
            )
        rows = self._rows(sheet, faults)
        first = list(islice(rows, _PREVIEW_ROWS))
        self.preview = [[printable(" ".join(cell[:60].split())) for cell in cells] for _line, cells in first]
        return chain(first, rows)

    def _choices_by_name(self, faults: Faults) -> dict[str, str | int]:
        """Return the choices under the columns' own names; a person may use any accepted heading for one."""
        names = {heading_key(heading): column.name for column in self.columns for heading in column.also}
        names |= {heading_key(column.name): column.name for column in self.columns}
        for name in self.choices:
            if heading_key(name) not in names:
                known = ", ".join(column.name for column in self.columns)
                raise faults.error(
                    Phrase("{name!r} is none of the columns that are read ({known})", name=name, known=known)
                )
        return {names[heading_key(name)]: choice for name, choice in self.choices.items()}

    def _choose_sheet(self, sheets: dict[str, Sheet], find: Callable[[Rows], Header]) -> tuple[Header, Sheet]:
        headers = {}
        for name, sheet in sheets.items():
            if self.sheet in ("", name):
                top = list(islice(sheet.rows, TITLE_LINES))
                headers[name] = header = find(iter(top))
                sheet.rows = chain([row for row in top if row[0] > header.line], sheet.rows)
        if not headers:
            known = printable(", ".join(sheets))
            raise Unreadable(
                Phrase("it has no sheet {sheet!r}, but {sheets}", sheet=self.sheet, sheets=known)
            )
        best = max(headers, key=lambda name: (not headers[name].missing, headers[name].score))
        least = min(2, len(headers[best].positions))
        self.is_sheet_unclear = (
            sum(not found.missing and len(found.positions) >= least for found in headers.values()) > 1
        )
        self.sheets = [best, *(name for name in sheets if name != best)]
        return headers[best], sheets[best]

    def _rows(self, sheet: Sheet, faults: Faults) -> Rows:
        used: set[int] = set()
        try:
            for line, cells in sheet.rows:
                if self.progress and line % 1000 == 0:
                    self.progress("lines", line, sheet.length)
                if (
                    any(map(str.strip, cells))
                    and not self.header.is_repeated(cells)
                    and line not in self.skip_lines
                ):
                    self.hidden_rows += line in sheet.hidden
                    if not (self.skip_hidden and line in sheet.hidden):
                        yield line, self._with_fallbacks(self._with_merged(cells), used)
        except Unreadable as error:
            raise faults.error(error.phrase) from None

    def _with_merged(self, cells: list[str]) -> list[str]:
        """Give a row the values of the cells that it shares with the rows above, as the sheet shows them."""
        if Covered not in map(type, cells):
            return cells
        positions = self.header.positions
        own = {place for name, place in positions.items() if name in _NEVER_SHARED}
        if (first := positions.get("first_name", len(cells))) < len(cells) and cells[first].strip():
            own -= {positions.get("name"), positions.get("candidate")}  # a family shares its name
        return [
            cell.shown
            if isinstance(cell, Covered) and cell.top > self.header.line and place not in own
            else str(cell)
            for place, cell in enumerate(cells)
        ]

    def _with_fallbacks(self, cells: list[str], used: set[int]) -> list[str]:
        for place, other in self.header.fallbacks.items():
            cells = [*cells, *[""] * (max(place, other) + 1 - len(cells))]
            if not cells[place].strip() and cells[other].strip():
                cells[place], headings = cells[other], self.header.headings
                if place not in used:
                    notice(
                        "Where {heading!r} is empty, {other!r} was read.",
                        heading=headings[place],
                        other=headings[other],
                    )
                used.add(place)
        return cells

    @property
    def is_unclear(self) -> bool:
        """Whether there is something for a person to choose: the sheet, or a column that is missing or in doubt."""
        return self.is_sheet_unclear or bool(self.header.missing or self.header.doubts)

    def verify_header(self, faults: Faults) -> None:
        """Refuse the table unless its sheet and its required and chosen columns are clear; note what is ignored."""
        header = self.header
        if self.is_sheet_unclear:
            sheets = printable(", ".join(self.sheets))
            raise faults.error(
                Phrase("several sheets hold such a table; choose one of {sheets}", sheets=sheets)
            )
        absent = {
            column.name: " / ".join([column.name, *column.also[-1:]])
            for column in self.columns
            if column.name in header.missing
        }
        absent |= {
            name: repr(choice)
            for name, choice in self._choices_by_name(faults).items()
            if choice != "" and name not in header.positions
        }
        if missing := ", ".join(words for name, words in absent.items() if name not in header.twice):
            found = self.list_headings(range(len(header.headings))) or "–"
            faults.add(
                header.line,
                BadLine("the header has no column {columns} (found: {found})", columns=missing, found=found),
            )
        if twice := ", ".join(header.twice):
            faults.add(header.line, BadLine("the header has the column {columns} twice", columns=twice))
        faults.refuse_if_any()
        if len(self.sheets) > 1:
            notice("Only the sheet {sheet!r} was read.", sheet=self.sheets[0])
        if header.unread:
            notice("These columns were ignored: {columns}.", columns=", ".join(header.unread))
        for name, places in header.doubts.items():
            notice(
                "No column was read as {column}; it may be among: {found}.",
                column=name,
                found=self.list_headings(places),
            )

    def list_headings(self, places: Sequence[int]) -> str:
        """Return the letters and headings of these columns, to choose from."""
        headings = self.header.headings
        return ", ".join(
            f"[{column_letter(place)}] {headings[place]}"
            for place in places[:_MAX_HEADINGS_SHOWN]
            if headings[place]
        )

    def describe_columns(self) -> Phrase:
        """Say which heading was read as which column."""
        names = sorted(self.header.positions, key=self.header.positions.__getitem__)
        read = (
            Phrase("{heading!r} as {column}", heading=self.header.heading_of(name), column=name)
            for name in names
        )
        return Phrase(
            "Columns read, from line {line}: {columns}.", line=self.header.line, columns=Joined(", ", read)
        )

    def describe_hidden_rows(self) -> Phrase:
        """Say what became of the hidden rows."""
        if self.skip_hidden:
            return Phrase(
                "{number} hidden row was left out.", "{number} hidden rows were left out.", self.hidden_rows
            )
        return Phrase("{number} hidden row was read.", "{number} hidden rows were read.", self.hidden_rows)

    def clean_rows(
        self, rows: Iterator[tuple[int, list[str]]], faults: Faults, least: int = 2
    ) -> Iterator[tuple[int, dict[str, str]]]:
        """Verify the header, and turn the rows that `open` returned into those of `read_rows`."""
        self.verify_header(faults)
        for line, cells in rows:
            try:
                yield line, self.header.read(cells, least)
            except BadLine as fault:
                faults.add(line, fault)
        if self.hidden_rows:
            notice("{remark}", remark=self.describe_hidden_rows())


def read_rows(
    data: bytes | TableReader, columns: Sequence[Column], faults: Faults, limit: int, *, least: int = 2
) -> Iterator[tuple[int, dict[str, str]]]:
    """Read a table; yield the line number and the cells, by column name, of each well-formed row.

    Args:
        data: CSV, `.xlsx`, `.xls` or `.ods`; untrusted.
        columns: The columns to read.
        faults: Collects the malformed rows.
        limit: Maximum size in bytes, also once unpacked.
        least: A row with fewer cells filled in is taken for a note or a total.

    Raises:
        ParameterError: The file is too large, is unreadable, or lacks a column.
    """
    reader = data if isinstance(data, TableReader) else TableReader(data)
    yield from reader.clean_rows(reader.open(columns, faults, limit), faults, least)
