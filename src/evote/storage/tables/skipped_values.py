# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaving out the rows that have a chosen value in some column.

Spec: BOX-1
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import lru_cache
from typing import Final

from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.formats.sheet import Unreadable
from evote.storage.tables.header import Column, Header
from evote.storage.tables.row_errors import BadLine

FILLED: Final = "(filled)"
"""Stands for every value of a column, such as any date of leaving."""
_MAX_LENGTH: Final = 200


def cell_value(cell: str) -> str:
    """Return a cell as it is shown. A placeholder such as n/a is empty, and a damaged cell stays as it is."""
    try:
        return clean_cell(cell[:_MAX_LENGTH])
    except BadLine:
        return " ".join(cell[:_MAX_LENGTH].split())


@lru_cache(maxsize=1024)
def value_key(cell: str) -> str:
    """Return a cell for comparison, whatever its capitals and spaces."""
    return cell_value(cell).casefold()


class SkippedValues:
    """Applies `TableReader.skip_values`. Raises `Unreadable` if a column is not found."""

    def __init__(self, header: Header, chosen: Iterable[tuple[str | int, str]]) -> None:
        self._unused: dict[tuple[int, str], str] = {}
        for column, value in chosen:
            place = Header(0, header.headings, [Column("value")], {"value": column}).positions.get("value")
            if place is None:
                raise Unreadable(Phrase("no single column is called {heading!r}", heading=column))
            self._unused[place, value_key(value)] = value
        self._values = set(self._unused)

    def matches(self, cells: Sequence[str]) -> bool:
        """Tell whether a row has one of the values."""
        keys = {place: value_key(cell_at(cells, place)[:_MAX_LENGTH]) for place, _ in self._values}
        found = [
            (place, key)
            for place, key in self._values
            if keys[place] == key or (keys[place] and key == FILLED)
        ]
        for match in found:
            self._unused.pop(match, None)
        return bool(found)

    def places_used(self) -> set[int]:
        """Return the indices of the columns in which every chosen value has been met."""
        return {place for place, _ in self._values} - {place for place, _ in self._unused}

    def describe_unused(self) -> Iterable[Phrase]:
        """Name the values that no row had, and which may be mistyped."""
        for value in self._unused.values():
            yield Phrase("No line has the value {value!r}, so nobody was left out for it.", value=value)
