# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses, validates and corrects the desk's spreadsheet of voters. `voter_import` stores it."""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.frontend.tables import (
    EMAIL,
    FIRST_VOTER_NUMBER,
    MAX_ROLL_BYTES,
    PHONE,
    POSTAL_COLUMNS,
    POSTAL_NAMES,
    ROLL_COLUMNS,
    BadLine,
    Column,
    ContestName,
    EligibilityRules,
    Header,
    PeopleReader,
    PreparedRoll,
    RollBuilder,
    TableReader,
    Verbatim,
    clean_cell,
    find_postal_columns,
    is_total_row,
    person_key,
    tidy_postal_cell,
    whole_name,
    write_table,
)
from evote.frontend.text import name_key, plain_words
from evote.manifest import Election
from voting_site.accounts.account_numbers import ORDRE_HEADING, RPPS, RPPS_HEADING
from voting_site.accounts.contact_validation import (
    without_decimals,
)
from voting_site.accounts.countries import country_in
from voting_site.accounts.national_phones import describe_phones
from voting_site.desk.election_templates import LICENCES, MEMBERS, STAFF
from voting_site.desk.roll.account_validation import CONTACTS, validate_account
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS, FaultsWithHeadings, with_headings
from voting_site.form_validation import FormError, as_sentence
from voting_site.languages import language_column, read_language

MAX_TABLE_BYTES: Final = 64 << 20
_NUMBER_NAMES: Final = {
    "licence": LICENCES,
    "matricule": STAFF,
    "staff": STAFF,
    "adherent": MEMBERS,
    "membership": MEMBERS,
}
_FOR_MESSAGES: Final = frozenset({*POSTAL_NAMES, "voter_language"})
_ORDRE: Final = Column("ordre_number", optional=True)
Row = dict[str, str]


@dataclass
class VoterTable:
    """The rows of an uploaded spreadsheet of voters, which may still contain errors.

    Attributes:
        rows: The rows by their line in the file. The key `doubt` marks a row whose cells did not fit the columns.
        numbered: Whether the desk assigned the voters' numbers, because the file has none.
        number_name: The label for the voters' number that the heading implies, if any.
        rules: The eligibility rules that apply to the rows, as CSV.
        excluded: The fields of an `Exclusion` for each person who was taken out of `rows` as no elector.
        asks_weights: Whether the organiser has yet to confirm that a column holds numbers of votes.
        month_first: Whether its dates have the month first; None while the organiser may have to be asked.
        kept: The lines of which the organiser has said that they are people.
        has_own_numbers: Whether its numbers are no doctors', however many of them have eleven digits.
        pasted: The text of the box that it was read from, until it is imported. Its `file` is then empty.
        box_lines: For a pasted list, the line of the box that each row comes from: one line may name many people.
    """

    file: str
    rows: dict[str, Row] = field(default_factory=dict)
    numbered: bool = False
    number_name: str = ""
    rules: str = ""
    excluded: list[list[Any]] = field(default_factory=list)
    asks_weights: bool = False
    month_first: bool | None = False
    kept: list[int] = field(default_factory=list)
    has_own_numbers: bool = False
    pasted: str = ""
    box_lines: dict[str, int] = field(default_factory=dict)

    @classmethod
    def from_json(cls, stored: dict[str, Any]) -> VoterTable:
        """Load a stored table. Earlier releases kept colleges under `contests`, and took an empty weight for 1."""
        for row in () if "rules" in stored else stored["rows"].values():
            if ":" not in row.get("contests", ":") and (college := row.pop("contests")):
                row["college"] = college
            if row.get("weight") == "":
                row["weight"] = "1"
        for row in () if "kept" in stored else stored["rows"].values():
            if row.pop("stray", None):  # such a row awaited the organiser's decision, and still does
                row["doubt"] = " ; ".join(row.values())
        for line in stored.pop("verbatim_ids", ()):
            stored["rows"][line]["voter_id"] = Verbatim(stored["rows"][line]["voter_id"])
        return cls(**stored)

    def to_json(self) -> dict[str, Any]:
        """Return what `from_json` loads. An id that was marked as text, such as `'1.000`, stays so."""
        lines = [line for line, row in self.rows.items() if isinstance(row["voter_id"], Verbatim)]
        return vars(self) | {"verbatim_ids": lines}

    @property
    def source(self) -> str:
        """What to call the table: the name of its file, or the label of the box."""
        return self.file or _("List of electors")

    def line_shown(self, line: str) -> str:
        """Return the line of the file or of the box on which the organiser finds a row."""
        return str(self.box_lines.get(line, line))

    @property
    def eligibility_rules(self) -> EligibilityRules | None:
        """The parsed `rules`, if there are any."""
        return EligibilityRules.read(self.rules) if self.rules else None

    @property
    def labels(self) -> dict[str, object]:
        """The name to show for each column."""
        rules = self.eligibility_rules
        tested = (
            {rules.own_columns.get(name, name): text for name, text in rules.headings.items()}
            if rules
            else {}
        )
        return {**VOTER_HEADINGS, **tested}

    @property
    def are_doctors(self) -> bool:
        """Whether most voters' numbers have 11 digits, as in the French register of health professionals (RPPS)."""
        if self.has_own_numbers:
            return False
        return 2 * sum(bool(RPPS.fullmatch(row["voter_id"])) for row in self.rows.values()) > len(self.rows)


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


def read_table(
    name: str, reader: TableReader, election: Election, rules: str = "", *, for_doctors: bool = False
) -> VoterTable:
    """Parse a spreadsheet of voters, keeping invalid rows for correction.

    It has no rows while the organiser has to choose a column, or to say whether a line is a person.
    """
    faults = FaultsWithHeadings("The roll was not imported: {reason}.", "", "", headings=VOTER_HEADINGS)
    table = VoterTable(name, rules=rules, month_first=None, kept=sorted(reader.keep_lines))
    builder = RollBuilder(election, table.eligibility_rules)
    # The college is read even for a single ballot, since others may be added later.
    more = [EMAIL, PHONE, *(column for column in ROLL_COLUMNS if column.name == "college" and not rules)]
    columns = {column.name: column for column in builder.columns}
    columns |= {column.name: column for column in more if column.name not in columns}
    if for_doctors:
        columns["voter_id"] = _preferring_rpps(columns["voter_id"])
    postal_choices = {column: choice for column, choice in reader.choices.items() if column in POSTAL_NAMES}
    ordre_choice = reader.choices.get(_ORDRE.name)
    reader.choices = {column: choice for column, choice in reader.choices.items() if column in columns}
    people, header = PeopleReader(reader, list(columns.values()), faults, MAX_ROLL_BYTES), reader.header
    if not (reader.preview or reader.skip_lines or header.people_above):
        faults.refuse_if_any()
        raise FormError(_("This table names nobody."), "table")
    header.missing += ["college"] * builder.lacks_colleges(reader)
    header.missing += ["email"] * {"email", "phone"}.isdisjoint([*header.positions, *reader.choices])
    postal = find_postal_columns(reader, postal_choices, always_country=True)
    ordre = _ordre_places(header, ordre_choice)
    if not reader.is_unclear:
        _read_rows(table, people, postal, ordre)
        faults.refuse_if_any()
        if people.settle(_excluded_lines(table, election)).doubts:
            table.rows.clear()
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


def _preferring_rpps(column: Column) -> Column:
    """Return the column of voters' numbers, for which a heading of RPPS numbers now wins over «Matricule»."""
    usual = (" ".join(plain_words(heading)) for heading in (*column.also[-1:], *column.also))
    return replace(column, also=(), similar=(RPPS_HEADING, *usual, *column.similar))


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


def _read_rows(table: VoterTable, people: PeopleReader, postal: Mapping[str, int], ordre: list[int]) -> None:
    header = people.header
    table.numbered = "voter_id" not in header.positions
    heading = plain_words(header.heading_of("voter_id"))
    table.number_name = next((_NUMBER_NAMES[word] for word in _NUMBER_NAMES if word in heading), "")
    language = language_column(header.headings)
    for number, (line, cells) in enumerate(people.rows(), FIRST_VOTER_NUMBER):
        row = {
            column: _tidied(cells[index]) if index < len(cells) else ""
            for column, index in header.positions.items()
        }
        row |= {name: tidy_postal_cell(cells[index]) for name, index in postal.items() if index < len(cells)}
        if ordre and ordre[0] < len(cells):
            row["ordre_number"] = without_decimals(_tidied(cells[ordre[0]]))
        if language is not None and language < len(cells):
            row["voter_language"] = _tidied(cells[language])[:40]
        if header.is_too_long(cells):
            row["doubt"] = " ; ".join(cells)[:300]
        table.rows[str(line)] = {"voter_id": str(number)} | row
    if (table.number_name or header.program) and "rpps" not in heading and not ordre:
        table.has_own_numbers = not all(RPPS.fullmatch(row["voter_id"]) for row in table.rows.values())
    if ordre and not table.are_doctors:  # they sign in with a staff number
        for row in table.rows.values():
            row.pop("ordre_number", None)


def roll_cells(row: Row) -> Row:
    """Return a row without its postal address and language, which have no bearing on whether it is valid."""
    return {column: cell for column, cell in row.items() if column not in _FOR_MESSAGES}


def _tidied(cell: str) -> str:
    """Return a spreadsheet cell's cleaned text; an unusable cell is only stripped, for the organiser to correct."""
    try:
        return clean_cell(cell)
    except BadLine:
        return cell.strip()


def apply_corrections(table: VoterTable, form: Mapping[str, Any]) -> None:
    """Update an uploaded table of voters with the row corrections and removals that the organiser submitted."""
    columns = table.labels
    for line in [column for column in table.rows if f"{column}-name" in form]:
        row = table.rows[line]
        row.pop("doubt", None)
        row |= {column: _tidied(form[key]) for column in columns if (key := f"{line}-{column}") in form}
        if f"{line}-remove" in form:
            del table.rows[line]


def assign_colleges(table: VoterTable, colleges: Mapping[str, str | None]) -> None:
    """Replace values of the college column by the colleges that the organiser chose; None is for no elector."""
    for line, row in list(table.rows.items()):
        if (value := row.get("college", "")) not in colleges:
            continue
        if (college := colleges[value]) is None:
            table.excluded.append([int(line), row["voter_id"], full_name(row), value or _("No college"), 0])
            del table.rows[line]
        else:
            row["college"] = college


def full_name(row: Row) -> str:
    """Return the voter's first and last name from a row of the voters' spreadsheet."""
    return whole_name(row.get("first_name", ""), row["name"])


def address_of(row: Row) -> str:
    """Return a voter's email address for comparison: in lower case, without a name or `mailto:` around it."""
    return row.get("email", "").lower().rpartition("<")[2].removesuffix(">").removeprefix("mailto:")


def comparable_name(row: Row) -> object:
    """Return a voter's name in any spelling. An address in its place is kept whole, since its punctuation counts."""
    name = full_name(row)
    return name.lower() if is_nameless(row) else name_key(name)


def name_and_contacts(row: Row) -> object:
    """Return what tells people apart in a table without numbers; a missing cell counts as an empty one."""
    return person_key(full_name(row), row.get("email", "")), row.get("phone", "")


def check_rows(table: VoterTable, election: Election) -> tuple[PreparedRoll, list[RowError]]:
    """Return the roll that a table gives, and the first error of every invalid row.

    Raises `ParameterError` if its rules name a ballot that the election no longer has.
    """
    builder, errors = RollBuilder(election, table.eligibility_rules, month_first=table.month_first), []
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


def is_nameless(row: Row) -> bool:
    """Tell whether a voter is shown under their email address."""
    return "@" in full_name(row)


def _verify_cells(row: Row) -> None:
    if "doubt" in row:
        words = _("This line has more cells than there are columns: “%(cells)s”. Check each field.")
        raise FormError(words % {"cells": row["doubt"]}, "name")
    for column, cell in row.items():
        try:
            if column not in CONTACTS:
                clean_cell(cell)
        except BadLine as fault:  # such as a formula error or garbled accents
            raise FormError(as_sentence(fault.phrase), column) from None
    if not (row["name"] or is_total_row(row)) or len(row.get("first_name", "") + row["name"]) > 150:
        raise FormError(_("The name is missing, or far too long."), "name")


def phone_warnings(rows: Iterable[Row]) -> Iterator[str]:
    """Name the electors whose phone number is not stored as it is written, or should have a country code."""
    return describe_phones(
        (full_name(row), row["phone"], country_in(row)) for row in rows if row.get("phone")
    )


def table_warnings(table: VoterTable) -> Iterator[str]:
    """Yield warnings about missing or shared email addresses, repaired phone numbers and unknown languages."""
    yield from phone_warnings(table.rows.values())
    languages = {row.get("voter_language", "") for row in table.rows.values()}
    if unknown := sorted(cell for cell in languages if cell and not read_language(cell)):
        words = _("These languages are not available, so the invitation’s language is used instead: %s.")
        yield words % abbreviated(unknown)
    by_address: dict[str, list[str]] = defaultdict(list)
    by_letter: list[str] = []
    for row in table.rows.values():
        has_contact = row.get("email") or row.get("phone")
        (by_address[row.get("email", "").lower()] if has_contact else by_letter).append(full_name(row))
    if by_letter:
        words = _("On the roll, and reached by letter, since they have neither email nor phone: %s.")
        yield words % abbreviated(by_letter)
    if without := by_address.pop("", None):
        words = _("No email address, so they need their voter ID by letter: %s.")
        yield words % abbreviated(without)
    if sharing := [name for names in by_address.values() if len(names) > 1 for name in names]:
        words = _("These people share an email address, so one could vote for another: %s.")
        yield words % abbreviated(sharing)


def doctor_warnings(table: VoterTable) -> Iterator[str]:
    """Yield a warning if, in an election for doctors, the electors lack either of their two numbers."""
    if not table.are_doctors:
        yield _(
            "These electors have no RPPS numbers, so they can sign in neither with an Ordre registration number "
            "nor with Pro Santé Connect. Read the column of RPPS numbers as “Number”."
        )
    elif without := [full_name(row) for row in table.rows.values() if not row.get("ordre_number")]:
        words = _("No Ordre registration number, so they sign in with their RPPS number: %s.")
        yield words % abbreviated(without)


def abbreviated(names: list[str]) -> str:
    """Join the first ten names, and count the others."""
    return ", ".join(names[:10]) + f" (+{len(names) - 10})" * (len(names) > 10)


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
