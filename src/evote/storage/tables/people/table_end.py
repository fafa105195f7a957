# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding where a table of people ends: at other headings, or at the notes below it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import Final

from evote.storage.tables.cell_shapes import NAMES, Shape, cell_at, is_address, shape_of
from evote.storage.tables.common_columns import EMAIL, PHONE
from evote.storage.tables.header import Header, heading_key
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.reading import TableReader

Marked = tuple[int, list[str], LineReason | None]
"""A row's line and cells, and why it may not belong to the table."""

# A year alone is not enough: firms and clubs have one in their names.
_DATE: Final = re.compile(
    r"[0-9]{1,2}[-/.][0-9]{1,2}[-/.][0-9]{2}|\b[0-9]{1,2}(er|st|nd|rd|th|\.)?( [^\W\d_]{3,10}\.?,?|,) (19|20)[0-9]{2}\b"
)
_MAX_NOTE_LINES: Final = 20
_MAX_NOTE_LINES_IN_ONE_COLUMN: Final = 3
_MAX_GAPS: Final = 50  # from which gaps are how the file is written
_FIRST_CELLS: Final = 12


class TableEnd:
    """Marks the rows of an opened table that stand under other headings, or apart from it with a single cell."""

    def __init__(self, reader: TableReader) -> None:
        self._reader, self._header = reader, reader.header
        headings = [
            *self._header.headings,
            *(word for column in reader.columns for word in (column.name, *column.also)),
        ]
        self._headings = {heading.lower() for heading in headings if heading}
        self._least = min(2, len(self._header.headings))
        self._rows = self._single_cell_rows = self._gaps = 0

    def marked(self, rows: Iterator[tuple[int, list[str]]]) -> Iterator[Marked]:
        """Yield the rows. Those of a second table have their cells in the order of the first."""
        apart: list[tuple[int, list[str]]] = []
        places: list[int | None] | None = None
        for line, cells in rows:
            if line in self._reader.after_gap:
                self._gaps += 1
            is_apart = bool(apart) or line in self._reader.after_gap
            if other := self._as_header(line, cells, is_apart=is_apart):
                for row in apart:
                    yield *row, LineReason.UNLIKE if self._may_be_person(*row) else LineReason.HEADINGS
                yield line, cells, LineReason.HEADINGS
                apart, places = [], self._places_in(other)
            elif places is not None:
                yield line, [cell_at(cells, place) for place in places], LineReason.SECOND_TABLE
            elif is_apart and _has_one_cell(cells) and len(apart) < _MAX_NOTE_LINES:
                apart.append((line, cells))
            else:
                if apart:
                    yield from self._judged(apart, is_last=False)
                    apart = []
                if self._rows < 100:  # enough to tell how the table is written
                    self._rows += 1
                    self._single_cell_rows += _has_one_cell(cells)
                yield line, cells, LineReason.UNLIKE if is_apart and self._is_prose(cells) else None
        yield from self._judged(apart, is_last=True)

    def _may_be_person(self, line: int, cells: Sequence[str]) -> bool:
        """Tell whether a single cell above a second header is written like the people, rather than like its title."""
        header = self._header
        shape = shape_of(cell_at(cells, header.place_of("name")))
        is_like_names = shape is header.name_shape and header.place_of("first_name") is None
        return line in self._reader.keep_lines or (is_like_names and shape is not Shape.TEXT)

    def _is_prose(self, cells: Sequence[str]) -> bool:
        """Tell whether a row has a phrase where the others have a name, as in «Fait à Brest | Le secrétaire»."""
        header = self._header
        return (
            header.name_shape in NAMES
            and shape_of(cell_at(cells, header.place_of("name"))) is Shape.TEXT
            and not any(map(is_address, cells))
        )

    def _as_header(self, line: int, cells: Sequence[str], *, is_apart: bool) -> Header | None:
        """Return the headings in a row, if it names the people's column and another."""
        if "@" in cell_at(cells, self._header.address_place):
            return None
        # Matching patterns is slow, so in the midst of a table only known spellings start it.
        is_after_gap = is_apart and self._gaps <= _MAX_GAPS
        if (
            not is_after_gap
            and len(self._headings.intersection(map(str.lower, cells[:_FIRST_CELLS]))) < self._least
        ):
            return None
        if any(map(is_address, cells)) or line in self._reader.keep_lines:
            return None
        other = Header(line, cells, self._reader.columns)
        if other.place_of("name") is None:
            return None
        shared = {heading_key(heading) for heading in self._header.headings} & set(
            map(heading_key, other.headings)
        )
        known = set(other.positions.values())
        if is_apart:
            known.update(Header(line, cells, (EMAIL, PHONE)).positions.values())
        return other if max(len(known), len(shared - {""})) >= self._least else None

    def _places_in(self, other: Header) -> list[int | None] | None:
        """Return where each column of the table is in a second one; None if that has the same headings."""
        header = self._header
        keys = list(map(heading_key, other.headings))
        if keys == list(map(heading_key, header.headings)):
            return None
        places = [
            keys.index(key) if key and key in keys else None for key in map(heading_key, header.headings)
        ]
        for name, place in header.positions.items():
            places[place] = other.positions.get(name, places[place])
        return places

    def _judged(self, apart: Sequence[tuple[int, list[str]]], *, is_last: bool) -> Iterator[Marked]:
        """Judge the rows with a single cell that follow a gap."""
        if 2 * self._single_cell_rows > self._rows:
            is_doubtful = (
                is_last and self._gaps == 1 and len(apart) <= min(_MAX_NOTE_LINES_IN_ONE_COLUMN, self._rows)
            )
        else:
            is_doubtful = self._rows > 0
        texts = ["".join(cells).strip() for _, cells in apart]
        is_footer = is_last and any(_DATE.search(text) and not is_address(text) for text in texts)
        for (line, cells), text in zip(apart, texts, strict=True):
            if not is_doubtful or (is_address(text) and self._header.substituted):
                yield line, cells, None
            elif is_footer and shape_of(text) not in NAMES:
                yield line, cells, LineReason.FOOTER
            else:
                yield line, cells, LineReason.UNLIKE


def _has_one_cell(cells: Sequence[str]) -> bool:
    return sum(bool(cell.strip()) for cell in cells) == 1
