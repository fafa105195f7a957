# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the text of the box of voters into a table for the importer, and a table back into that text."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Final

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.frontend.tables import TableReader, column_letter, write_table
from evote.frontend.text import collect_notices
from evote.manifest import Election
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.roll import address_list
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


def cells_as_file(lines: Sequence[str]) -> bytes:
    """Return pasted cells as a file with the same lines."""
    return "\n".join(lines).encode("utf-8-sig", errors="replace")


def verify_unmixed(lines: Sequence[str]) -> None:
    """Refuse addresses that stand outside a spreadsheet's cells: the reader could take them for a title."""
    if not any("\t" in line for line in lines):
        return
    for number, line in enumerate(lines, 1):
        if "@" in line and "\t" not in line:
            words = _(
                "Line %(line)s has an address, but no cells like the other lines. Paste either a list of addresses "
                "or cells from a spreadsheet, not both."
            )
            raise FormError(words % {"line": number}, FIELD)


def name_columns(doubts: dict[str, list[int]], rows: Sequence[Sequence[str]]) -> str:
    """Return the letters of two neighbouring columns without headings that hold first and last names; or else ""."""
    places = doubts.get("name", [])
    if len(places) != 2 or places[0] + 1 != places[1]:
        return ""
    # Beside whole names, the other column is rather a role or a town.
    if all(any(len(row[place].split()) == 1 for row in rows) for place in places):
        return "+".join(map(column_letter, places))
    return ""


def read_list(lines: Sequence[str], election: Election, rules: str) -> VoterTable:
    """Read names and addresses as the importer reads a file with these two columns."""
    entries = list(address_list.read_list(lines))
    if not entries:
        raise FormError(_("Paste the voters’ email addresses, or choose a file."), FIELD)
    rows = [("name", "email"), *((entry.name or entry.address[:100], entry.address) for entry in entries)]
    # A list has no totals or footers to ask about: whatever is no person is reported as a mistake.
    people = range(2, len(rows) + 1)
    reader = TableReader(write_table(rows, mark=True, quote=True), header_line=1, keep_lines=people)
    table = read_table("", reader, election, rules)
    if not table.rows:
        words = _(
            "Names and addresses do not say who votes on which ballot. Paste cells from a spreadsheet, with their "
            "headings, or choose a file."
        )
        raise FormError(words, FIELD)
    box_lines = {str(row): entry.line for row, entry in zip(people, entries, strict=True)}
    return replace(table, kept=[], box_lines=box_lines)


def as_text(table: VoterTable, election: Election) -> str | None:
    """Return a text from which the same electors are read again; None if there is none, or if it is too long."""
    if table.excluded or not 0 < len(table.rows) <= _MAX_ROWS_SHOWN:
        return None
    rows = _filled_cells(table)
    columns = {column for row in rows for column in row} - ({"voter_id"} if table.numbered else set())
    try:
        if columns <= {"name", "email"} and all("email" in row for row in rows):
            text = "\n".join(address_list.as_line(row["name"], row["email"]) for row in rows)
        else:
            text = _as_cells(table, rows, columns)
        lines = address_list.clean_lines(text)
        with collect_notices():  # they were shown at the import
            if address_list.is_table(lines):
                again = read_table("", TableReader(cells_as_file(lines)), election, table.rules)
            else:
                again = read_list(lines, election, table.rules)
    except (FormError, ParameterError):
        return None
    is_same = _filled_cells(again) == rows and _numbering(again) == _numbering(table)
    return text if is_same and len(text) <= MAX_CHARACTERS else None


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
