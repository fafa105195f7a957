# SPDX-License-Identifier: GPL-3.0-or-later
"""How messages name a table's columns: by the file's own heading, or else in the reader's language."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from gettext import NullTranslations

from evote.phrases import ENGLISH, Phrase
from evote.storage.tables.header import Column, Header


class ColumnName(Phrase):
    """A column's documented heading. It comes from no catalogue, so it is always one that the import accepts."""

    def __init__(self, column: Column, english: str = "") -> None:
        super().__init__("")
        self._english, self._french = english or column.name, (column.name, *column.also)[-1]

    def reworded(self, change: Callable[[str, str], str]) -> Phrase:  # noqa: ARG002
        """Return the name itself, which has no placeholders."""
        return self

    def render(self, translations: NullTranslations = ENGLISH) -> str:
        """Return the French heading for a French reader, and otherwise the English one."""
        return f"«\xa0{self._french}\xa0»" if translations.info().get("language") == "fr" else self._english


def documented_name(columns: Iterable[Column], name: str) -> Phrase:
    """Return the documented heading of the column with this name."""
    return ColumnName(next((column for column in columns if column.name == name), Column(name)))


def names_in_file(columns: Iterable[Column], header: Header) -> dict[str, Phrase | str]:
    """Return each column's heading or letter in a file; for one that it lacks, the documented heading."""
    return {column.name: header.heading_of(column.name) or ColumnName(column) for column in columns}
