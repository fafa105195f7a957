# SPDX-License-Identifier: GPL-3.0-or-later
"""Judging the columns of a table of people by their cells, where headings are absent, unknown or ambiguous.

A person's choice always stands. Where the cells allow two readings, the column is left in doubt.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import Final

from evote._core.encoding.text_decoding import name_key, plain_words
from evote.storage.tables.cell_shapes import (
    NAMES,
    ColumnSample,
    Sample,
    Shape,
    cell_at,
    column_samples,
    is_summary,
)
from evote.storage.tables.common_columns import EMAIL, OTHER_LAST_NAMES, read_sex
from evote.storage.tables.formats.sheet import MAX_COLUMNS
from evote.storage.tables.header import Choices, Column, Header, heading_words
from evote.storage.tables.voter_files import Layout, may_be_weights

_SOMEBODY_ELSES: Final = re.compile(
    r"\b(responsable|manager|superieur|hierarchique|parent|pere|mere|tuteur|guardian|urgence|emergency)s?\b"
)
_ANY_NAME: Final = re.compile("name|naam|nombre|nome")
_LAST_NAME: Final = re.compile(f"surname|(last|family) ?name|{OTHER_LAST_NAMES}")
_SHORT_FIRST: Final = re.compile("first|given")
_SHORT_LAST: Final = re.compile("last|family|sn")
_DISPLAY_NAME: Final = re.compile("display ?name|nom (d affichage|affiche)")
_PART_OF_LAST_NAME: Final = re.compile(
    "tussenvoegsels?( s)?|particule|namenszusatz|segundo apellido|apellido 2"
)


def judge_columns(
    header: Header, columns: Sequence[Column], choices: Choices, sample: Sample, layout: Layout | None
) -> None:
    """Complete and correct what a header's headings say, from the first rows below it."""
    judge = _Judge(header, columns, choices, [row for row in sample if not is_summary(row)])
    if layout:
        judge.apply_layout(layout)
    judge.find_addresses()
    if header.has_headings:
        judge.read_short_headings()
        judge.tell_names_apart()
        judge.drop_false_doubts()
        judge.accept_user_ids()
    elif not layout:
        judge.find_columns_without_headings()
    judge.find_missing_name()
    judge.describe_names()


class _Judge:
    def __init__(self, header: Header, columns: Sequence[Column], choices: Choices, sample: Sample) -> None:
        self._header, self._choices, self._sample = header, choices, sample
        self._columns: dict[str, Column] = {
            column.holds: column for column in reversed(columns) if column.holds
        }
        self._cells = column_samples(sample, min(len(header.headings), MAX_COLUMNS))
        self._words = list(map(heading_words, header.headings))

    def _is_open(self, role: str) -> bool:
        """Tell whether the import wants such a column, and the person has not chosen it."""
        return role in self._columns and self._columns[role].name not in self._choices

    def _free(self, *shapes: Shape) -> list[int]:
        read = self._header.places_read
        return [
            place for place, cells in enumerate(self._cells) if cells.shape in shapes and place not in read
        ]

    def _offer(self, role: str, places: list[int]) -> None:
        """Read the only column that fits a role, or leave several in doubt."""
        if len(places) == 1:
            self._header.assign(self._columns[role].name, places[0])
        elif places:
            self._header.doubts[self._columns[role].name] = places

    def apply_layout(self, layout: Layout) -> None:
        header = self._header
        header.program, header.complete = layout.program, layout.complete
        header.widen(max(layout.places.values()) + 1)
        for role, place in layout.places.items():
            # A menu may have chosen a field that only exists now, since every line ends before it.
            is_wanted = role in self._columns and self._choices.get(self._columns[role].name, place) == place
            if is_wanted and place not in header.places_read:
                header.assign(self._columns[role].name, place)
        header.address_place = layout.places["email"]

    def find_addresses(self) -> None:
        """A column full of addresses is the email, unless its heading says that they are somebody else's."""
        header = self._header
        own = [
            place
            for place, cells in enumerate(self._cells)
            if cells.shape is Shape.ADDRESS and not _SOMEBODY_ELSES.search(self._words[place])
        ]
        if "email" in self._columns and header.place_of("email") is None:
            name = self._columns["email"].name
            if self._is_open("email") and name not in header.twice:
                # Ids may be addresses too; then they are the email only if no other column is.
                self._offer("email", [place for place in own if place not in header.places_read] or own)
            elif (place := header.place_of("name")) in own:
                header.assign(name, place)
        by_heading = Header(header.line, header.headings, [EMAIL]).positions.values()
        places = [header.place_of("email"), header.address_place, *by_heading, *own]
        header.address_place = next((place for place in places if place is not None), None)

    def read_short_headings(self) -> None:
        """«First» and «Last» mean names only beside each other, and above names. A display name is the last resort."""
        header, names = self._header, self._free(*NAMES, Shape.LOGIN)
        first, last, shown = (
            [place for place in self._headed(pattern) if place in names]
            for pattern in (_SHORT_FIRST, _SHORT_LAST, _DISPLAY_NAME)
        )
        has_first = header.place_of("first_name") is not None
        if self._is_open("name") and header.place_of("name") is None:
            self._offer("name", last if last and (first or has_first) else shown)
        if self._is_open("first_name") and not has_first and header.place_of("name") is not None:
            self._offer("first_name", first)

    def tell_names_apart(self) -> None:
        """Beside «Surname», «Name» is the first name. A particle or a second surname belongs to the last name."""
        header = self._header
        if not self._is_open("name"):
            return
        name = self._columns["name"].name
        # «Nombre» is a first name in Spanish, but a number in French.
        numbers = self._free(Shape.NUMBER)
        given = [place for place in self._headed(_ANY_NAME) if place not in numbers]
        last = self._headed(_LAST_NAME)
        matched = header.doubts.get(name, [header.place_of("name")])
        is_pair = len(given) == len(last) == 1 and set(matched) <= {*given, *last}
        if is_pair and self._is_open("first_name") and header.place_of("first_name") is None:
            if self._contains(given[0], last[0]):
                header.assign(name, given[0])
                return
            header.assign(name, last[0])
            header.assign(self._columns["first_name"].name, given[0])
        if (place := header.place_of("name")) in last and (parts := self._headed(_PART_OF_LAST_NAME)):
            header.parts[place] = sorted([place, *parts])

    def _headed(self, pattern: re.Pattern[str]) -> list[int]:
        chosen = {self._header.positions.get(name) for name in self._choices}
        return [
            place
            for place, words in enumerate(self._words)
            if pattern.fullmatch(words) and place not in chosen
        ]

    def _contains(self, whole: int, part: int) -> bool:
        """Tell whether, in most rows, one column has all the words of another, and more."""
        pairs = [(cell_at(row, whole)[:200], cell_at(row, part)[:200]) for row in self._sample]
        within = [set(name_key(short)) < set(name_key(long)) for long, short in pairs if long and short]
        return 2 * sum(within) > len(within)

    def drop_false_doubts(self) -> None:
        """Forget the columns whose heading suggests what their cells cannot be."""
        header = self._header
        tests: dict[str, Callable[[ColumnSample], bool]] = {
            "id": lambda cells: cells.is_full and cells.is_distinct,
            "email": lambda cells: cells.shape in (Shape.ADDRESS, Shape.EMPTY),
        }
        # A title or a footer among the first rows leaves every column with an empty cell.
        filled = [sum(bool(cell.strip()) for cell in row) for row in self._sample]
        people = [row for row, number in zip(self._sample, filled, strict=True) if 2 * number > max(filled)]
        samples = column_samples(people, len(self._cells))
        for role, is_possible in tests.items():
            name = self._columns[role].name if role in self._columns else ""
            if people and name in header.doubts and name not in header.twice:
                places = header.doubts.pop(name)
                if places := [
                    place for place in places if place >= len(samples) or is_possible(samples[place])
                ]:
                    header.doubts[name] = places

    def accept_user_ids(self) -> None:
        """Read «User ID» as the id if its cells can be ids, and no other column's can."""
        places = self._header.doubts.get(self._columns["id"].name, []) if self._is_open("id") else []
        if len(places) == 1 and self._words[places[0]] == "user id":
            self._offer("id", places)

    def find_columns_without_headings(self) -> None:
        header = self._header
        if self._is_open("phone"):
            self._offer("phone", self._free(Shape.PHONE))
        numbers = self._free(Shape.NUMBER, Shape.CODE)
        # Small numbers are ids in the first column; further right, they may be votes.
        weights = [place for place in numbers if place > 0 and may_be_weights(self._cells[place])]
        if self._is_open("id"):
            ids = [
                place for place in numbers if self._cells[place].is_distinct and self._is_mostly_filled(place)
            ]
            self._offer("id", [place for place in ids if place not in weights])
        if self._is_open("name"):
            places = [place for place in self._free(*NAMES) if self._may_name_people(place)]
            if header.address_place is not None and self._are_parts_of_names(places):
                header.parts[places[0]], places = places, places[:1]
            self._offer("name", places)
            if not places and header.address_place is None and (texts := self._free(Shape.TEXT, Shape.LOGIN)):
                header.doubts[self._columns["name"].name] = texts  # the file may be no table at all

    def _are_parts_of_names(self, places: list[int]) -> bool:
        """Tell whether two columns hold first and last names. Beside whole names, the other is rather a role."""
        are_neighbours = len(places) == 2 and places[0] + 1 == places[1]
        return are_neighbours and all(self._cells[place].shape is Shape.NAME for place in places)

    def _is_mostly_filled(self, place: int) -> bool:
        return 2 * len(self._cells[place].cells) > len(self._sample)

    def _may_name_people(self, place: int) -> bool:
        """Leave out categories and sexes. A family shares its last name, so few rows prove nothing."""
        cells = self._cells[place]
        is_varied = cells.is_varied or len(cells.cells) < 8 or len(set(cells.cells)) >= 8
        return is_varied and self._is_mostly_filled(place) and not all(map(read_sex, cells.cells))

    def find_missing_name(self) -> None:
        """Show people under their first names or their addresses, unless a column that is not read may name them."""
        header, column = self._header, self._columns.get("name")
        if column is None or column.name in header.doubts or self._choices.get(column.name, "") != "":
            return
        if header.place_of("name") is not None and column.name not in header.substituted:
            return
        if self._is_open("name") and (
            places := [place for place in self._free(*NAMES) if self._names_people(place)]
        ):
            if len(self._cells) == 1:
                header.assign(column.name, 0)
            else:
                header.doubts[column.name] = places
        elif column.substitutes and not column.optional and header.address_place is not None:
            if (first_names := header.place_of("first_name")) is not None:
                del header.positions[self._columns["first_name"].name]
                header.assign(column.name, first_names)
            else:
                header.assign(column.name, header.address_place)
                header.substituted.append(column.name)
                # One such column may be of towns; two are more likely first and last names.
                words = [place for place in self._free(*NAMES) if self._cells[place].is_varied]
                if self._is_open("name") and len(words) > 1:
                    header.doubts[column.name] = words

    def _names_people(self, place: int) -> bool:
        """Tell whether a column under an unknown heading has whole or last names, or names that addresses repeat."""
        cells, addresses = self._cells[place], self._header.address_place
        if cells.is_varied and (
            cells.shape is Shape.WHOLE_NAME or self._header.place_of("first_name") is not None
        ):
            return True
        repeated = sum(
            any(
                len(word) > 2 and word in cell_at(row, addresses).partition("@")[0].lower()
                for word in plain_words(cell_at(row, place)[:200])
            )
            for row in self._sample
        )
        return 2 * repeated > len(cells.cells)

    def describe_names(self) -> None:
        header = self._header
        name, first_name = header.place_of("name"), header.place_of("first_name")
        if name is not None and name < len(self._cells):
            header.name_shape = self._cells[name].shape
        if name is not None and first_name is not None:
            header.has_whole_names = self._contains(name, first_name)
