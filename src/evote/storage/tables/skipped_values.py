# SPDX-License-Identifier: GPL-3.0-or-later
"""Leaving out the rows that have a chosen value in some column.

Spec: BOX-1
"""

from __future__ import annotations

import unicodedata
from collections.abc import Iterable, Sequence

from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.formats.sheet import Unreadable
from evote.storage.tables.header import Column, Header


def value_key(cell: str) -> str:
    """Return a cell for comparison, whatever its capitals and spaces."""
    return unicodedata.normalize("NFC", " ".join(cell.casefold().split()))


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
        self.places = {place for place, _ in self._values}

    def matches(self, cells: Sequence[str]) -> bool:
        """Tell whether a row has one of the values."""
        found = [(place, key) for place, key in self._values if value_key(cell_at(cells, place)) == key]
        for match in found:
            self._unused.pop(match, None)
        return bool(found)

    def describe_unused(self) -> Iterable[Phrase]:
        """Name the values that no row had, and which may be mistyped."""
        for value in self._unused.values():
            yield Phrase("No line has the value {value!r}, so nobody was left out for it.", value=value)
