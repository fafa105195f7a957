# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding a table's header, and matching its headings to the columns that an import needs."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from itertools import chain, islice, pairwise, zip_longest
from typing import Final

from evote.encoding.text_decoding import plain_words
from evote.phrases import printable
from evote.tables.cell_text_cleaning import clean_cell
from evote.tables.formats.sheet import Rows
from evote.tables.row_errors import BadLine

TITLE_LINES: Final = 100
_MAX_HEADING_LENGTH: Final = 100
Choices = Mapping[str, str | int]


@dataclass(frozen=True, slots=True)
class Column:
    """A column to read from a table.

    Patterns are regular expressions for a heading's words, in lower case, without accents, joined by spaces.

    Attributes:
        name: Its documented heading.
        also: Other accepted headings. The last is the documented French one, and is preferred to the rest.
        optional: Whether a table may lack it.
        filled: Whether a table that has it must fill it in on every line.
        tidy: Cleans a cell's text.
        similar: Patterns for whole headings, tried in order if none of the above is there. If one matches several
            headings, the person must choose.
        possible: A pattern for part of a heading that may be this column, but is not read unless it is chosen.
        fallback: A pattern for the heading of a column that fills this one's empty cells.
        unless: The name of a column that makes this one needless.
        substitutes: Patterns for headings. If a table lacks this column, and all its unread headings match one of them,
            the column that matches the first is read instead.
    """

    name: str
    also: tuple[str, ...] = ()
    optional: bool = False
    filled: bool = False
    tidy: Callable[[str], str] = clean_cell
    similar: tuple[str, ...] = ()
    possible: str = ""
    fallback: str = ""
    unless: str = ""
    substitutes: tuple[str, ...] = ()


def heading_words(heading: str) -> str:
    """Return a heading's words in lower case and without accents, joined by spaces."""
    return _words(heading[:_MAX_HEADING_LENGTH])


@lru_cache(maxsize=1024)
def _words(heading: str) -> str:
    return " ".join(plain_words(heading))


def heading_key(heading: str) -> str:
    """Reduce a heading to lower-case letters and digits without accents, for comparison."""
    return heading_words(heading).replace(" ", "")


def column_letter(place: int) -> str:
    """Return the letters by which spreadsheets name the column with this index, from 0."""
    return (column_letter(place // 26 - 1) if place >= 26 else "") + chr(ord("A") + place % 26)


class Header:
    """The row of a table that holds the column headings. `choices` are those of `TableReader`.

    Attributes:
        line: Its number in the file; the second, if it has two rows.
        headings: The heading of each column, fit to be shown.
        positions: Column name -> index.
        doubts: Name of a column that is not read -> the indices at which it may be.
        fallbacks: Index of a column -> index of the one that fills its empty cells.
        substituted: The names of the columns for which a substitute is read.
        missing: The names of the required columns that are not read.
        twice: The names of the columns whose heading, or whose chosen index, appears twice.
        score: Greater for a row that is more likely to be the header.
    """

    def __init__(
        self, line: int, cells: Sequence[str], columns: Sequence[Column], choices: Choices | None = None
    ) -> None:
        self.line, self._cells = line, cells
        named = [place for place, cell in enumerate(cells) if cell.strip()]
        self._width = max(named, default=-1) + 1
        self.headings = [
            printable(" ".join(cell[:_MAX_HEADING_LENGTH].split())) for cell in cells[: self._width]
        ]
        self.positions: dict[str, int] = {}
        self.doubts: dict[str, list[int]] = {}
        self.twice: list[str] = []
        self.fallbacks: dict[int, int] = {}
        self.substituted: list[str] = []
        words = {place: heading_words(cells[place]) for place in named}
        self._match(columns, choices or {}, dict(words))
        self._match_alternatives(columns, words)
        self.missing = [
            column.name for column in columns if not column.optional and column.name not in self.positions
        ]
        self._read = [
            (column, self.positions[column.name]) for column in columns if column.name in self.positions
        ]
        self._empty = dict.fromkeys(self.positions, "")
        # In «Nom : | Ateliers Tilleul», above a table, the first cell is a label and not a heading.
        labels = sum(cells[place].rstrip().endswith(":") for place in named)
        is_form = 0 < labels < len(named) <= 2 * labels
        self.score = (
            0
            if is_form
            else len(set(self.positions.values())) + len(self.twice) - len(self.missing) + len(columns),
            len(named),
        )

    def _match(self, columns: Sequence[Column], choices: Choices, free: dict[int, str]) -> None:
        """Give each column its place: first the chosen ones, then by exact heading, then by pattern."""

        def assign(name: str, places: list[int], *, exact: bool = True) -> None:
            if len(places) == 1 and places[0] not in self.positions.values():
                self.positions[name] = places[0]
                free.pop(places[0], None)
            elif places:
                self.doubts[name] = places
                self.twice += [name] * exact

        def unmatched() -> Iterator[Column]:
            for column in columns:
                if (
                    column.name not in (*choices, *self.positions, *self.doubts)
                    and column.unless not in self.positions
                ):
                    yield column

        for name, choice in choices.items():
            assign(name, self._places_of(choice))
        for column in unmatched():
            keys = {place: words.replace(" ", "") for place, words in free.items()}
            accepted = map(heading_key, (column.name, *column.also[-1:], *column.also))
            best = next((key for key in accepted if key in keys.values()), None)
            assign(column.name, [place for place, key in keys.items() if key == best])
        for column in unmatched():
            found = (
                [place for place in free if re.fullmatch(pattern, free[place])] for pattern in column.similar
            )
            assign(column.name, next(filter(None, found), []), exact=False)
        for column in unmatched():
            if places := [
                place for place in free if column.possible and re.search(column.possible, free[place])
            ]:
                self.doubts[column.name] = places

    def _match_alternatives(self, columns: Sequence[Column], words: Mapping[int, str]) -> None:
        """Find the fallbacks and the substitutes, which may also be read as columns of their own."""

        def matching(*patterns: str) -> set[int]:
            return {place for place in words for pattern in patterns if re.fullmatch(pattern, words[place])}

        for column in columns:
            if (own := self.positions.get(column.name)) is not None:
                if column.fallback and (others := matching(column.fallback) - {own}):
                    self.fallbacks[own] = max(others)
            elif len(places := matching(*column.substitutes[:1])) == 1:
                unread = words.keys() - self.positions.values()
                if unread <= matching(*column.substitutes):
                    self.positions[column.name] = places.pop()
                    self.substituted.append(column.name)

    def _places_of(self, choice: str | int) -> list[int]:
        """Return the indices that a choice names: by index, heading as written, letter, or heading in any spelling."""
        places = range(self._width)
        if isinstance(choice, int) or not choice:
            return [place for place in places if place == choice]
        return (
            [place for place in places if self.headings[place] == choice]
            or [place for place in places if column_letter(place) == choice]
            or [place for place in places if heading_key(self._cells[place]) == heading_key(choice)]
        )

    @property
    def unread(self) -> list[str]:
        """The headings of the columns that are ignored."""
        return [
            heading
            for place, heading in enumerate(self.headings)
            if heading and place not in self.positions.values()
        ]

    def heading_of(self, column: str) -> str:
        """Return a column's heading as the file spells it, or "" if the file lacks the column."""
        place = self.positions.get(column)
        return "" if place is None else self.headings[place] or column_letter(place)

    def is_repeated(self, cells: Sequence[str]) -> bool:
        """Tell whether a row repeats this header, as in concatenated files."""
        own = self._cells
        return bool(own) and cells[1:] == own[1:] and heading_key(cells[0]) == heading_key(own[0])

    def is_too_long(self, cells: Sequence[str]) -> bool:
        """Tell whether a row has values beyond the last heading, so that its cells may be in the wrong columns."""
        beyond = self._width
        if len(cells) > len(self._cells) and beyond - 1 not in self.positions.values():
            beyond -= 1  # a split cell may have spilled into an ignored column
        return any(map(str.strip, cells[beyond:]))

    def read(self, cells: Sequence[str], least: int = 2) -> dict[str, str]:
        """Return a row's cleaned cells by column name, with "" for absent columns.

        Raises:
            BadLine: The row is misaligned or corrupt, or fewer than `least` of its cells are filled in.
        """
        if self.is_too_long(cells):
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


def find_header(rows: Rows, columns: Sequence[Column], choices: Choices, line: int = 0) -> Header:
    """Return the header on this line, or else the first row that has all required headings, or the closest to it."""
    # An index or a letter fits every row, so only chosen headings help to find the header.
    named = {name: choice for name, choice in choices.items() if isinstance(choice, str) and len(choice) > 2}
    best, best_cells = Header(line or 1, [], columns), list[str]()
    for (number, upper), (below, lower) in pairwise(chain(islice(rows, TITLE_LINES), [(0, list[str]())])):
        if line and number != line:
            continue
        header, cells = Header(number, upper, columns, named), upper
        if header.positions and below == number + 1:
            # A heading that spans two rows is in the upper; below the title of a group, it is in the lower.
            both = [low if low.strip() else high for high, low in zip_longest(upper, lower, fillvalue="")]
            merged = Header(below, both, columns, named)
            if len(merged.positions) > len(header.positions) or _has_subheadings(header, lower):
                header, cells = merged, both
        # Right below a complete header may come the real one, as below «Trié par | Nom | Prénom».
        is_complete = not best.missing and len(best.positions) > 1
        if is_complete and header.headings and header.score[0] <= best.score[0]:
            break
        if line or header.score > best.score:
            best, best_cells = header, cells
    return Header(best.line, best_cells, columns, choices)


def _has_subheadings(header: Header, cells: Sequence[str]) -> bool:
    """Tell whether a row only divides headings that are not read, as «Email» and «Portable» divide «Coordonnées»."""
    filled = {place for place, cell in enumerate(cells) if cell.strip()}
    named = {place for place, heading in enumerate(header.headings) if heading}
    has_data = re.search("[0-9]{2}|@", " ".join(cells))
    return (
        bool(filled & named and filled - named)
        and filled.isdisjoint(header.positions.values())
        and not has_data
    )
