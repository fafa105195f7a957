# SPDX-License-Identifier: GPL-3.0-or-later
"""Matching a table's headings to the expected columns."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Final

from evote.encoding.text import plain_words
from evote.tables.cells import clean_cell
from evote.tables.row_errors import BadLine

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
