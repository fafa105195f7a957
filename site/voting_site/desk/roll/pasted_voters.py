# SPDX-License-Identifier: GPL-3.0-or-later
"""The box of voters: its limit, and the text that shows a table in it."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Final

from django.utils.translation import gettext as _

from evote._core.manifest.model import Election
from evote.errors import ParameterError
from evote.notices import collect_notices
from evote.storage.tables.reading import TableReader
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.roll.voter_spreadsheet_parsing import read_table
from voting_site.desk.roll.voter_table import Row, VoterTable
from voting_site.form_validation import FormError

FIELD: Final = "voters"
MAX_CHARACTERS: Final = 250_000
"""At four bytes each, they still fit the megabyte that Django allows a form's fields. `voters-box.html` repeats it."""
_MAX_ROWS_SHOWN: Final = 2000


def too_long() -> str:
    """Return the refusal of a text that exceeds `MAX_CHARACTERS`."""
    return _("This list is too long to paste: save it as a file, and choose that file instead.")


def as_file(text: str) -> bytes:
    """Return pasted text as a file with the same lines."""
    return text.encode("utf-8-sig", errors="replace")


def as_text(table: VoterTable, election: Election) -> str | None:
    """Return a text from which the same electors are read again; None if there is none, or if it is too long."""
    if table.excluded or not 0 < len(table.rows) <= _MAX_ROWS_SHOWN:
        return None
    rows = _filled_cells(table)
    columns = {column for row in rows for column in row} - ({"voter_id"} if table.numbered else set())
    try:
        if columns <= {"name", "email"} and all("email" in row for row in rows):
            text = "\n".join(_as_line(row["name"], row["email"]) for row in rows)
        else:
            text = _as_cells(table, rows, columns)
        with collect_notices():  # they were shown at the import
            # Whoever is on the roll is a person: the organiser has answered any doubt.
            reader = TableReader(as_file(text), keep_lines=range(len(rows) + 2))
            again = read_table("", reader, election, table.rules)
    except (FormError, ParameterError):
        return None
    is_same = _filled_cells(again) == rows and _numbering(again) == _numbering(table)
    return text if is_same and len(text) <= MAX_CHARACTERS else None


def _as_line(name: str, address: str) -> str:
    if name == address:
        return address
    if re.search(r'[,;"<>]', name):
        name = '"' + re.sub(r'(["\\])', r"\\\1", name) + '"'
    return f"{name} <{address}>"


def _as_cells(table: VoterTable, rows: Sequence[Row], columns: set[str]) -> str:
    labels = table.labels
    if table.number_name:  # it is written in French, and then in English
        french, _bar, english = table.number_name.partition(" | ")
        labels["voter_id"] = french if language() == "fr" else english
    shown = [column for column in labels if column in columns]
    lines = [
        [str(labels[column]) for column in shown],
        *([row.get(column, "") for column in shown] for row in rows),
    ]
    return "\n".join(map("\t".join, lines))


def _filled_cells(table: VoterTable) -> list[Row]:
    """Return the rows without their empty cells, and without the numbers that the desk gave."""
    return [
        {
            column: cell
            for column, cell in row.items()
            if cell and not (table.numbered and column == "voter_id")
        }
        for row in table.rows.values()
    ]


def _numbering(table: VoterTable) -> object:
    return table.numbered, table.number_name, table.are_doctors
