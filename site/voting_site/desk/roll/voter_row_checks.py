# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks each row of a `VoterTable`, and builds the roll from the valid ones."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass

from django.utils.translation import gettext as _

from evote._core.manifest.model import Election
from evote.office.readers.roll.builder import RollBuilder
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.storage.tables.cell_text_cleaning import clean_cell, clean_name
from evote.storage.tables.people.stray_rows import is_total_row
from evote.storage.tables.row_errors import BadLine
from voting_site.desk.roll.account_validation import CONTACTS, validate_account
from voting_site.desk.roll.voter_table import (
    NAME_COLUMNS,
    Row,
    VoterTable,
    address_of,
    is_nameless,
    name_and_contacts,
    roll_cells,
)
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS, with_headings
from voting_site.form_validation import FormError, as_sentence


@dataclass(frozen=True)
class RowError:
    """An invalid row of the voter table, with the column to correct, the message, and `BadLine.unknown`."""

    line: str
    row: Row
    column: str
    text: str
    unknown: str | None = None

    @property
    def is_total(self) -> bool:
        """Whether this row of the voters' spreadsheet is a line of totals rather than a voter."""
        return is_total_row(self.row)


def check_rows(table: VoterTable, election: Election) -> tuple[PreparedRoll, list[RowError]]:
    """Return the roll that a table gives, and the first error of every invalid row.

    Raises `ParameterError` if its rules name a ballot that the election no longer has.
    """
    builder, errors = RollBuilder(election, table.eligibility_rules, month_first=table.month_first), []
    builder.headings = table.headings
    doctors, lines = table.are_doctors, dict[object, str]()
    texts, kept, addresses = dict[object, str](), set(map(str, table.kept)), dict[str, str]()
    for line, row in table.rows.items():
        cells = roll_cells(row)
        try:
            _verify_cells(cells)
            if builder.add(int(line), cells, is_person=line in kept) is None:
                continue
            number = validate_account(defaultdict(str, row), doctors=doctors)
            # A correction or a late elector may make a double that the reader of people has not seen.
            if (
                table.numbered
                and (first := lines.setdefault(name_and_contacts(row), line)) != line
                and line not in kept
            ):
                raise _repeated(table, first)
            if table.pasted and line not in kept:
                _verify_pasted(table, line, addresses)
            if (first := lines.setdefault(number, line)) != line:
                words = _(
                    "%(number)s signs in like %(other)s on line %(line)s: capitals, spaces, hyphens and leading "
                    "zeros do not count. Change one of them."
                )
                values = {"number": row["voter_id"], "other": table.rows[first]["voter_id"], "line": first}
                raise FormError(words % values, "voter_id")
        except BadLine as fault:
            if (key := line if fault.unknown is None else (fault.column, fault.unknown)) not in texts:
                texts[key] = as_sentence(with_headings(fault, VOTER_HEADINGS).phrase)
            errors.append(RowError(line, cells, fault.column, texts[key], fault.unknown))
        except FormError as form_error:
            errors.append(RowError(line, cells, form_error.field_id, str(form_error)))
    return builder.result(), errors


def _repeated(table: VoterTable, first: str) -> FormError:
    return FormError(
        _("This person is already on line %(line)s.") % {"line": table.line_shown(first)}, "name"
    )


def _verify_pasted(table: VoterTable, line: str, addresses: dict[str, str]) -> None:
    """Refuse the mistakes of adding a line by hand. `addresses` collects the first line of each address."""
    row = table.rows[line]
    if not (address := address_of(row)):
        if is_nameless(row):
            raise FormError(_("The email address is not in the same column as the others."), "name")
        return
    first = addresses.setdefault(address, line)
    # Relatives may share an address, but only their names tell them from one person given twice.
    if table.numbered and first != line and (is_nameless(row) or is_nameless(table.rows[first])):
        raise _repeated(table, first)


def _verify_cells(row: Row) -> None:
    if "doubt" in row:
        words = _("This line has more cells than there are columns: “%(cells)s”. Check each field.")
        raise FormError(words % {"cells": row["doubt"]}, "name")
    for column, cell in row.items():
        try:
            if column in NAME_COLUMNS:
                clean_name(cell)
            elif column not in CONTACTS and column != "rpps":
                clean_cell(cell)
        except BadLine as fault:  # such as a formula error or garbled accents
            raise FormError(as_sentence(fault.phrase), column) from None
    if not (row["name"] or is_total_row(row)) or len(row.get("first_name", "") + row["name"]) > 150:
        raise FormError(_("The name is missing, or far too long."), "name")
