# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of every column that identifies a person, whether or not the import reads it. They refuse nothing.

Spec: BOX-1
"""

from __future__ import annotations

import re
from array import array
from collections import defaultdict
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from typing import Final

from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.common_columns import PHONE, VOTER_ID
from evote.storage.tables.header import Header, column_letter, heading_words
from evote.storage.tables.line_report import format_lines
from evote.storage.tables.people.doubles import repeated_hashes
from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.people.rpps import ORDRE_HEADING, read_rpps, rpps_place
from evote.storage.tables.row_errors import BadLine

_NUMBER_HEADING: Final = re.compile(
    f"{VOTER_ID.similar[0]}|{ORDRE_HEADING}|id|identifiant( national)?"
    "|((n|no|num|numero) (de )?)?(adeli|nir|ss|secu|securite sociale)"
)
_SIGNS: Final = re.compile(r"[.,]0$|[\W_]")
_NOT_DIGITS: Final = re.compile("[^0-9]")
_PHONE_DIGITS: Final = 8  # the shortest number; so many at the end are the same with any prefix
_MAX_SHOWN: Final = 30


def _number(cell: str) -> str:
    key = (cell if cell.isalnum() else _SIGNS.sub("", cell)).lstrip("0").lower()
    return "" if key.isalpha() else key  # such as «en cours»


def _address(cell: str) -> str:
    try:
        return mail_address(cell).lower()  # most need no cleaning
    except ValueError:
        return (text := clean_cell(cell)) and mail_address(text).lower()


def _phone(cell: str) -> str:
    digits = cell.replace(" ", "")
    digits = digits if digits.isdigit() else _NOT_DIGITS.sub("", cell)
    if (len(digits) < _PHONE_DIGITS or "E+" in cell) and clean_cell(cell):
        raise ValueError(cell)
    return digits[-_PHONE_DIGITS:]


def _rpps(cell: str) -> str:
    if not read_rpps(cell) and clean_cell(cell):
        raise ValueError(cell)
    return ""  # `RppsNumbers` refuses the repeats


class PersonalColumns:
    """Collects the people of a table, and then tells which lines share a number or an address, or have a bad one."""

    def __init__(self, header: Header) -> None:
        self._header, words = header, list(map(heading_words, header.headings))
        self._names = header.place_of("name"), header.place_of("first_name")
        phone = Header(0, header.headings, [PHONE]).positions.get(PHONE.name)
        numbers = [place for place, each in enumerate(words) if _NUMBER_HEADING.fullmatch(each)]
        readers: dict[int | None, Callable[[str], str]] = dict.fromkeys(
            [header.place_of("id"), *numbers], _number
        )
        readers |= {phone: _phone, header.address_place: _address, rpps_place(header): _rpps}
        self._phone = phone  # different people share a switchboard, so it counts only under the same name
        # Hashes take a tenth of the memory of the cells.
        self._columns = [(place, read, array("q")) for place, read in readers.items() if place is not None]
        self._lines = array("q")
        self._invalid: dict[int, list[int]] = defaultdict(list)

    def watching(self, rows: Iterable[tuple[int, list[str]]]) -> Iterator[tuple[int, list[str]]]:
        """Yield the rows of `PeopleReader.rows`, and note each."""
        last, first = self._names
        for line, cells in rows:
            self._lines.append(line)
            name = "" if self._phone is None else f"{cell_at(cells, last)} {cell_at(cells, first)}".lower()
            for place, read, hashes in self._columns:
                try:
                    key = read(cell_at(cells, place))
                except (ValueError, BadLine):
                    key = ""
                    self._invalid[place].append(line)
                hashes.append(hash((key, name) if place == self._phone else key) if key else 0)
            yield line, cells

    def _heading(self, place: int) -> str:
        return self._header.headings[place] or column_letter(place)

    def repeats(self, but: Container[int | None] = ()) -> dict[str, list[list[int]]]:
        """Return, by heading, the groups of lines that have the same value; `but` has indices of columns to omit."""
        found = {}
        for place, _, hashes in self._columns:
            repeated = repeated_hashes(hashes)
            if repeated and place not in but:
                groups = defaultdict(list)
                for line, key in zip(self._lines, hashes, strict=True):
                    if key in repeated:
                        groups[key].append(line)
                found[self._heading(place)] = list(groups.values())
        return found

    def describe_invalid(self, is_elector: Callable[[int], bool]) -> Iterator[Phrase]:
        """Name the electors' lines whose email address, phone number or RPPS number cannot be one."""
        for place, lines in self._invalid.items():
            if own := list(filter(is_elector, lines)):
                yield Phrase(
                    "{heading!r} is not valid on line {lines}. Correct it before the voters' accounts are made.",
                    "{heading!r} is not valid on lines {lines}. Correct them before the voters' accounts are made.",
                    len(own),
                    heading=self._heading(place),
                    lines=format_lines(own),
                )

    @staticmethod
    def describe_repeats(
        repeats: dict[str, list[list[int]]], is_elector: Callable[[int], bool]
    ) -> Iterator[Phrase]:
        """Word the result of `repeats`, for the lines that are electors'."""
        for heading, groups in repeats.items():
            own = (list(map(str, filter(is_elector, lines))) for lines in groups)
            if shown := [_shortened(" = ", lines) for lines in own if len(lines) > 1]:
                yield Phrase(
                    "These lines have the same {heading!r}, so one person could vote twice: {lines}.",
                    heading=heading,
                    lines=_shortened(", ", shown),
                )


def _shortened(separator: str, items: Sequence[str]) -> str:
    more = len(items) - _MAX_SHOWN
    return separator.join(items[:_MAX_SHOWN]) + f" (+{more})" * (more > 0)
