# SPDX-License-Identifier: GPL-3.0-or-later
"""A table's header: its headings, matched to the columns that an import needs."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Final, Literal

from evote._core.encoding.text_decoding import plain_words
from evote.phrases import printable
from evote.storage.tables.cell_shapes import Shape
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.row_errors import BadLine

SEVERAL_LETTERS: Final = re.compile(r"[A-Z]{1,3}(\+[A-Z]{1,3})+")
"""A choice of columns that are joined, such as "D+E"."""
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
        holds: What it tells of a person. A table with a column that holds "name" is also judged by its cells, and may
            have no headings. A "group", such as a list, is shared by several people.
        dispensable: Whether it is left unread, instead of refusing the table, if its heading appears twice.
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
    holds: Literal["", "id", "name", "first_name", "email", "phone", "weight", "group"] = ""
    dispensable: bool = False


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

    A table without headings has empty `cells`, and a `width`.

    Attributes:
        line: Its number in the file; the second, if it has two rows. Without headings, the line above the table.
        first_line: The table's first line, whether that holds headings or a person.
        has_headings: Whether the table has any.
        is_start_unclear: Whether no heading is known, and the first line may as well be headings as a person.
        is_known: Whether the headings alone gave all the required columns.
        above: The rows above the table, with their lines.
        people_above: The lines among them that are written like its people.
        headings: The heading of each column, fit to be shown.
        positions: Column name -> index.
        doubts: Name of a column that is not read -> the indices at which it may be.
        fallbacks: Index of a column -> index of the one that fills its empty cells.
        parts: Index of a column -> the indices of all the columns that are joined to make it.
        address_place: The index of people's email addresses, even if the import does not read them.
        name_shape: How most names are written.
        has_whole_names: Whether the column of names also holds the first names, which have a column of their own.
        program: The voting software whose voter file this is, if any.
        complete: Fills in what that software implies for an empty field.
        added_places: The indices of that software's fields that lie beyond the file's last column.
        substituted: The names of the columns for which a substitute is read.
        missing: The names of the required columns that are not read.
        twice: The names of the columns whose heading, or whose chosen index, appears twice.
        score: Greater for a row that is more likely to be the header.
    """

    def __init__(
        self,
        line: int,
        cells: Sequence[str],
        columns: Sequence[Column],
        choices: Choices | None = None,
        *,
        width: int = 0,
    ) -> None:
        self.has_headings, cells = not width, cells or [""] * width
        self.line = self.first_line = line
        self._cells, self._columns = cells, columns
        self.is_start_unclear = self.is_known = self.has_whole_names = False
        self.above: list[tuple[int, list[str]]] = []
        self.people_above: set[int] = set()
        self.parts: dict[int, list[int]] = {}
        self.address_place: int | None = None
        self.name_shape = Shape.TEXT
        self.program = ""
        self.complete: Callable[[list[str]], list[str]] | None = None
        self.added_places: list[int] = []
        named = [place for place, cell in enumerate(cells) if cell.strip()]
        self._width = max(named, default=width - 1) + 1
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
        self._index()
        # In «Nom : | Ateliers Tilleul», above a table, the first cell is a label and not a heading.
        labels = sum(cells[place].rstrip().endswith(":") for place in named)
        is_form = 0 < labels < len(named) <= 2 * labels
        self.score = (
            0
            if is_form
            else len(set(self.positions.values())) + len(self.twice) - len(self.missing) + len(columns),
            len(named) or width,
        )

    def _index(self) -> None:
        columns, positions = self._columns, self.positions
        self.missing = [
            column.name for column in columns if not column.optional and column.name not in positions
        ]
        self._read = [(column, positions[column.name]) for column in columns if column.name in positions]
        # Ids aside, most cells of a large table repeat one above them.
        self._cleaners = [
            (column.name, place, column.tidy if column.holds == "id" else lru_cache(1024)(column.tidy))
            for column, place in self._read
        ]
        self._empty = dict.fromkeys(positions, "")

    def assign(self, name: str, place: int) -> None:
        """Read the column at this index under this name."""
        self.positions[name] = place
        self.doubts.pop(name, None)
        if name in self.substituted:
            self.substituted.remove(name)
        self._index()

    def reassign(self, positions: Mapping[str, int]) -> None:
        """Read exactly these columns, by name and index."""
        self.positions = dict(positions)
        self._index()

    def widen(self, width: int) -> None:
        """Give a table without headings at least this many columns."""
        self.added_places += range(self._width, width)
        self._width = max(self._width, width)
        self.headings = [""] * self._width
        self._cells = [""] * max(self._width, len(self._cells))

    def place_of(self, holds: str) -> int | None:
        """Return the index of the column that holds this detail of a person (see `Column.holds`), if it is read."""
        usual = "voter_id" if holds == "id" else holds
        return self.positions.get(
            next((column.name for column in self._columns if column.holds == holds), usual)
        )

    @property
    def group_places(self) -> list[int]:
        """The indices of the columns that hold a group."""
        return [place for column, place in self._read if column.holds == "group"]

    @property
    def places_read(self) -> set[int]:
        """The indices of the columns that are read."""
        return {*self.positions.values(), *(place for places in self.parts.values() for place in places)}

    def places_known_as_other_than(self, *names: str) -> set[int]:
        """Return the indices whose heading is that of another column of this import, whether or not it is read."""
        others = [column for column in self._columns if column.name not in names]
        keys = {heading_key(heading) for column in others for heading in (column.name, *column.also)}
        return {place for place, heading in enumerate(self.headings) if heading_key(heading) in keys}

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
            places = self._places_of(choice)
            if not places and SEVERAL_LETTERS.fullmatch(str(choice)):
                parts = [place for letter in str(choice).split("+") for place in self._lettered(letter)]
                if len(parts) > str(choice).count("+"):
                    self.parts[parts[0]], places = parts, parts[:1]
                    for place in parts:
                        free.pop(place, None)
            assign(name, places)
        for column in unmatched():
            keys = {place: words.replace(" ", "") for place, words in free.items()}
            accepted = map(heading_key, (column.name, *column.also[-1:], *column.also))
            best = next((key for key in accepted if key in keys.values()), None)
            places = [place for place, key in keys.items() if key == best]
            assign(column.name, places, exact=not column.dispensable)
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
            or self._lettered(choice)
            or [place for place in places if heading_key(self._cells[place]) == heading_key(choice)]
        )

    def _lettered(self, letter: str) -> list[int]:
        return [place for place in range(self._width) if column_letter(place) == letter]

    @property
    def unread(self) -> list[str]:
        """The headings of the columns that are ignored; their letters, if the table has no headings."""
        read = self.places_read
        if self.program:  # its other fields mean nothing here
            return []
        return [
            heading or column_letter(place)
            for place, heading in enumerate(self.headings)
            if (heading or not self.has_headings) and place not in read
        ]

    def label(self, place: int) -> str:
        """Return a column's letter and heading."""
        return f"[{column_letter(place)}] {self.headings[place]}".rstrip()

    def heading_of(self, column: str) -> str:
        """Return a column's heading as the file spells it, or "" if the file lacks the column."""
        if (place := self.positions.get(column)) is None:
            return ""
        return " + ".join(
            self.headings[part] or column_letter(part) for part in self.parts.get(place, [place])
        )

    def is_repeated(self, cells: Sequence[str]) -> bool:
        """Tell whether a row repeats this header, as in concatenated files."""
        own = self._cells
        return (
            self.has_headings
            and bool(own)
            and cells[1:] == own[1:]
            and heading_key(cells[0]) == heading_key(own[0])
        )

    def is_too_long(self, cells: Sequence[str]) -> bool:
        """Tell whether a row has values beyond the last heading, so that its cells may be in the wrong columns."""
        beyond = self._width
        if len(cells) > len(self._cells) and beyond - 1 not in self.places_read:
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
        width = len(cells)
        row = {name: tidy(cells[place]) for name, place, tidy in self._cleaners if place < width}
        if sum(map(bool, row.values())) < least:
            raise BadLine("its columns are not filled in; if it is a note or a total, delete it")
        for column, _ in self._read:
            if column.filled and not row.get(column.name):
                raise BadLine(
                    "{column} is empty; fill it in on every line, without merged cells", column=column.name
                )
        return defaultdict(str, self._empty | row)
