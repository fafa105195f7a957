# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a spreadsheet of voters into a `VoterTable`, and writes the template for one. `voter_import` stores it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Final

from django.utils.translation import gettext as _

from evote._core.encoding.csv_writing import write_table
from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.model import Election
from evote.office import EligibilityRules
from evote.office.readers.body_names import ContestName
from evote.office.readers.roll.builder import RollBuilder
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.readers.swapped_tables import note_swap
from evote.storage.tables.common_columns import EMAIL, PHONE
from evote.storage.tables.formats.sheet import Rows
from evote.storage.tables.header import Column, Header
from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.people.personal_columns import PersonalColumns
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.rpps import ORDRE_HEADING, rpps_place
from evote.storage.tables.people.unread_columns import UnreadRollColumns
from evote.storage.tables.postal_columns import (
    POSTAL_COLUMNS,
    POSTAL_NAMES,
    find_postal_columns,
    tidy_postal_cell,
)
from evote.storage.tables.reading import TableReader
from voting_site.accounts.account_numbers import RPPS
from voting_site.accounts.contact_validation import without_decimals
from voting_site.desk.election_templates import LICENCES, MEMBERS, STAFF
from voting_site.desk.roll.voter_row_checks import check_rows
from voting_site.desk.roll.voter_table import VoterTable, tidy_cell
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS, FaultsWithHeadings
from voting_site.form_validation import FormError
from voting_site.languages import language_column

_NUMBER_NAMES: Final = {
    "licence": LICENCES,
    "matricule": STAFF,
    "staff": STAFF,
    "adherent": MEMBERS,
    "membership": MEMBERS,
}
_ORDRE: Final = Column("ordre_number", optional=True)


def read_table(
    name: str, reader: TableReader, election: Election, rules: str = "", *, for_doctors: bool = False
) -> VoterTable:
    """Parse a spreadsheet of voters, keeping invalid rows for correction.

    It has no rows while the organiser has to choose a column, to say whether a line is a person, or to answer an
    open question (BOX-24).
    """
    faults = FaultsWithHeadings("The roll was not imported: {reason}.", "", "", headings=VOTER_HEADINGS)
    table = VoterTable(name, rules=rules, month_first=None, kept=sorted(reader.keep_lines))
    builder = RollBuilder(election, table.eligibility_rules, prefers_rpps=for_doctors)
    # The college is read even for a single ballot, since others may be added later.
    more = [EMAIL, PHONE, *(column for column in ROLL_COLUMNS if column.name == "college" and not rules)]
    columns = {column.name: column for column in builder.columns}
    columns |= {column.name: column for column in more if column.name not in columns}
    postal_choices = {column: choice for column, choice in reader.choices.items() if column in POSTAL_NAMES}
    ordre_choice = reader.choices.get(_ORDRE.name)
    reader.choices = {column: choice for column, choice in reader.choices.items() if column in columns}
    people, header = PeopleReader(reader, list(columns.values()), faults, MAX_ROLL_BYTES), reader.header
    note_swap(reader)
    if not (reader.preview or reader.skip_lines or reader.skip_values or header.people_above):
        faults.refuse_if_any()
        raise FormError(_("This table names nobody."), "table")
    header.missing += ["college"] * builder.lacks_colleges(reader)
    header.missing += ["email"] * {"email", "phone"}.isdisjoint([*header.positions, *reader.choices])
    postal = find_postal_columns(reader, postal_choices, always_country=True)
    ordre = _ordre_places(header, ordre_choice)
    chosen = [place for place in postal_choices.values() if isinstance(place, int)]
    unread = UnreadRollColumns(
        reader, [*chosen, *ordre, language_column(header.headings), rpps_place(header)]
    )
    if not (reader.is_sheet_unclear or header.is_start_unclear or header.missing or header.twice):
        _read_rows(table, header, unread.watching(people.rows()), postal, ordre)
        faults.refuse_if_any()
        unread.ask_about_roll()
        if people.settle(_excluded_lines(table, election)).doubts or header.doubts or reader.questions:
            table.rows.clear()
        table.box_lines = {str(row): line for row, line in reader.source_lines.items()}
        table.asks_weights = any(row.get("weight", "1") != "1" for row in table.rows.values())
    # From here on, the reader only serves the preview and its menus.
    reader.columns, reader.choices = [*reader.columns, *POSTAL_COLUMNS], {**reader.choices, **postal_choices}
    header.positions |= {
        name: place for name, place in postal.items() if place not in header.positions.values()
    }
    if table.are_doctors or (ordre and not table.rows):
        reader.columns = [*reader.columns, _ORDRE]
        if ordre:
            header.positions[_ORDRE.name] = ordre[0]
    return table


def _ordre_places(header: Header, choice: str | int | None) -> list[int]:
    """Return the columns of doctors' Ordre numbers: the one that a menu names, or else those with such a heading."""
    if choice is not None:
        return [choice] if isinstance(choice, int) else []
    return [
        place
        for place, words in enumerate(map(plain_words, header.headings))
        if re.fullmatch(ORDRE_HEADING, " ".join(words)) and place not in header.positions.values()
    ]


def _excluded_lines(table: VoterTable, election: Election) -> Iterator[int]:
    """Yield the lines that the rules exclude: a former contract is no double of the present one."""
    if table.rules:
        yield from (person.line for person in check_rows(table, election)[0].excluded)


def _read_rows(
    table: VoterTable, header: Header, rows: Rows, postal: Mapping[str, int], ordre: list[int]
) -> None:
    if table.rules:
        table.headings = {name: header.heading_of(name) for name in header.positions}
    table.numbered = "voter_id" not in header.positions
    heading = plain_words(header.heading_of("voter_id"))
    table.number_name = next((_NUMBER_NAMES[word] for word in _NUMBER_NAMES if word in heading), "")
    language = language_column(header.headings)
    personal, rpps = PersonalColumns(header), rpps_place(header)
    for number, (line, cells) in enumerate(personal.watching(rows), FIRST_VOTER_NUMBER):
        row = {
            column: tidy_cell(cells[index], column) if index < len(cells) else ""
            for column, index in header.positions.items()
        }
        if row.get("email") == row["name"]:  # as in «Ada Roy <ada@example.org>»
            with suppress(ValueError):
                row |= {"name": whole_name("", row["name"]), "email": mail_address(row["email"])}
        row |= {name: tidy_postal_cell(cells[index]) for name, index in postal.items() if index < len(cells)}
        if rpps is not None and rpps != header.place_of("id") and rpps < len(cells):
            row["rpps"] = tidy_cell(cells[rpps])
        if ordre and ordre[0] < len(cells):
            row["ordre_number"] = without_decimals(tidy_cell(cells[ordre[0]]))
        if language is not None and language < len(cells):
            row["voter_language"] = tidy_cell(cells[language])[:40]
        if header.is_too_long(cells):
            row["doubt"] = " ; ".join(cells)[:300]
        table.rows[str(line)] = {"voter_id": str(number)} | row
    # Ids and addresses can be corrected on the page, so they are compared in the rows.
    table.repeats = personal.repeats(but=(header.place_of("id"), header.address_place))
    if (table.number_name or header.program) and "rpps" not in heading and not ordre:
        table.has_own_numbers = not all(RPPS.fullmatch(row["voter_id"]) for row in table.rows.values())
    if ordre and not table.are_doctors:  # they sign in with a staff number
        for row in table.rows.values():
            row.pop("ordre_number", None)


def template_csv(election: Election, rules: str = "", numbers: Sequence[str] = ()) -> bytes:
    """Return a CSV template of voters to fill in; with `rules`, only headings, of which `numbers` are the first."""
    if rules:
        headings = [*(numbers or [_("Number")]), _("Last name"), _("First name"), _("Email"), _("Phone")]
        headings += EligibilityRules.read(rules).headings.values()
        headings += [_("Section")] * any(ContestName.of(contest).section for contest in election.contests)
        return write_table([list(dict.fromkeys(headings))], separator=";", mark=True)
    colleges = list(dict.fromkeys(contest.college for contest in election.contests))
    rows = [
        [_("Number"), _("Last name"), _("First name"), _("Email"), _("College")],
        *(
            [str(1001 + index), _("Example"), "A.", f"a{index + 1}@example.org", slot]
            for index, slot in enumerate(colleges)
        ),
    ]
    return write_table([row[: 4 + (len(colleges) > 1)] for row in rows], separator=";", mark=True)
