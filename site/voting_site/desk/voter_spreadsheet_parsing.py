# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses, validates and corrects the desk's spreadsheet of voters. `voter_import` stores it."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any, Final

from django.core.exceptions import ValidationError
from django.utils.translation import gettext as _

from evote.encoding import plain_words
from evote.manifest import Election
from evote.office import ROLL_COLUMNS, id_from_cell, read_voter
from evote.tables import BadLine, Column, clean_cell, read_cells, write_table
from voting_site.accounts.contact_validation import mail_address, phone_number
from voting_site.accounts.identifier_normalisation import plain_number
from voting_site.desk.election_templates import LICENCES, MEMBERS, STAFF, titles_of
from voting_site.desk.form_validation import FormError, as_sentence
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS, FaultsWithHeadings, with_headings

MAX_TABLE_BYTES: Final = 64 << 20
_NUMBER, _NAME, *_OTHERS = ROLL_COLUMNS
COLUMNS: Final = (
    replace(
        _NUMBER,
        also=(
            *("number", "numéro", "n°", "rpps", "staff number", "membership number", "member number"),
            *(
                f"{number}{of}"
                for number in ("", "n° ", "n° de ", "numéro de ")
                for of in ("licence", "membre")
            ),
            *("licence number", "n° adhérent", "n° d’adhérent", "numéro d’adhérent"),
            *_NUMBER.also,
        ),
        optional=True,
    ),
    replace(_NAME, also=("surname", *_NAME.also)),
    *(replace(cell, filled=False) for cell in _OTHERS),
    Column("contests", ("contest", "ballot", "scrutin", "scrutins", "college", "collège"), optional=True),
    Column(
        "email",
        ("mail", "adresse mail", "adresse email", "email address", "adresse électronique", "courriel"),
        optional=True,
    ),
    Column("phone", ("mobile", "téléphone", "tél", "portable"), optional=True),
)
_NUMBER_NAMES: Final = {"licence": LICENCES, "matricule": STAFF, "staff": STAFF, "adherent": MEMBERS}
_RPPS: Final = re.compile("[0-9]{11}")
Row = dict[str, str]


@dataclass
class VoterTable:
    """The rows of an uploaded spreadsheet of voters, which may still contain errors.

    Attributes:
        rows: The rows by their line in the file. The key `doubt` marks a row whose cells did not fit the columns.
        numbered: Whether the desk assigned the voters' numbers, because the file has none.
        number_name: The label for the voters' number that the heading implies, if any.
    """

    file: str
    rows: dict[str, Row] = field(default_factory=dict)
    numbered: bool = False
    number_name: str = ""

    @property
    def are_doctors(self) -> bool:
        """Whether most voters' numbers have 11 digits, as in the French register of health professionals (RPPS)."""
        return 2 * sum(bool(_RPPS.fullmatch(row["voter_id"])) for row in self.rows.values()) > len(self.rows)


@dataclass(frozen=True)
class RowError:
    """An invalid row of the voter table, with the column to correct and the message."""

    line: str
    row: Row
    column: str
    text: str

    @property
    def is_total(self) -> bool:
        """Whether this row of the voters' spreadsheet is a line of totals rather than a voter."""
        return any(_words(cell) in ({"total"}, {"totaux"}) for cell in self.row.values())


def read_table(name: str, data: bytes) -> VoterTable:
    """Parse a spreadsheet of voters, keeping invalid rows so that they can be corrected."""
    faults = FaultsWithHeadings("The roll was not imported: {reason}.", "", "", headings=VOTER_HEADINGS)
    header, lines = read_cells(data, COLUMNS, faults, MAX_TABLE_BYTES)
    if not {"email", "phone"} & set(header.positions):
        raise FormError(
            _(
                "This table has no column called Email or Phone. Voters need one to receive their sign-in code."
            ),
            "table",
        )
    found = VoterTable(name, numbered="voter_id" not in header.positions)
    heading = _words(header.heading("voter_id"))
    found.number_name = next((_NUMBER_NAMES[word] for word in _NUMBER_NAMES if word in heading), "")
    for number, (line, cells) in enumerate(lines, 1001):
        row = {
            column: _tidied(cells[index]) if index < len(cells) else ""
            for column, index in header.positions.items()
        }
        try:
            header.read(["x" if _cell_error(key) else key for key in cells], 1)
        except BadLine:
            row["doubt"] = " ; ".join(cells)[:300]
        found.rows[str(line)] = {"voter_id": str(number)} | row
    faults.refuse_if_any()
    if not found.rows:
        raise FormError(_("This table names nobody."), "table")
    return found


def _cell_error(cell: str) -> BadLine | None:
    """Return the error of an unusable spreadsheet cell, such as a formula error or garbled accents; None if fine."""
    try:
        clean_cell(cell)
    except BadLine as fault:
        return fault
    return None


def _tidied(cell: str) -> str:
    """Return a spreadsheet cell's cleaned text; an unusable cell is only stripped, for the organiser to correct."""
    return cell.strip() if _cell_error(cell) else clean_cell(cell)


def apply_corrections(table: VoterTable, form: Mapping[str, Any]) -> None:
    """Update an uploaded table of voters with the row corrections and removals that the organiser submitted."""
    for line in [column for column in table.rows if f"{column}-name" in form]:
        row = table.rows[line]
        row.pop("doubt", None)
        row |= {item.name: _tidied(form[key]) for item in COLUMNS if (key := f"{line}-{item.name}") in form}
        if f"{line}-remove" in form:
            del table.rows[line]


def full_name(row: Row) -> str:
    """Return the voter's first and last name from a row of the voters' spreadsheet."""
    return f"{row.get('first_name', '')} {row['name']}".strip()


def row_errors(table: VoterTable, election: Election, *, second_round: bool = False) -> Iterator[RowError]:
    """Yield the first error of every invalid row of a voter table."""
    doctors, lines = table.are_doctors, dict[object, str]()
    several = len({_words(row.get("contests", "")) for row in table.rows.values()} - {frozenset()}) > 1
    needs_college = len(election.contests) > 1 or second_round  # which may be for one college
    for line, row in table.rows.items():
        try:
            for column in (contest for contest in VOTER_HEADINGS if contest in row):
                if damage := _cell_error(row[column]):
                    raise FormError(as_sentence(damage.phrase), column)
            if "doubt" in row:
                words = _("This line has more cells than there are columns: “%(cells)s”. Check each field.")
                raise FormError(words % {"cells": row["doubt"]}, "name")
            number = _validate_row(defaultdict(str, row), election, doctors=doctors)
            if several and needs_college and not named_contests(row.get("contests", ""), election):
                words = _(
                    "This college has no ballots of its own. Name it on the page of ballots, or remove this column "
                    "if everybody has the same ballots."
                )
                raise FormError(words, "contests")
            same = (
                _words(f"{row['name']} {row.get('first_name', '')}"),
                row.get("email", "").lower(),
                row.get("phone"),
            )
            if table.numbered and (first := lines.setdefault(same, line)) != line:
                raise FormError(_("This person is already on line %(line)s.") % {"line": first}, "name")
            if (first := lines.setdefault(number, line)) != line:
                raise FormError(_("This number is already on line %(line)s.") % {"line": first}, "voter_id")
        except FormError as form_error:
            yield RowError(line, row, form_error.field_id, str(form_error))


def _validate_row(row: Row, election: Election, *, doctors: bool) -> str:
    """Validate a row of the voters' spreadsheet and return the normalised number that the voter signs in with.

    Raise a FormError that names the column if the row is invalid.
    """
    if not row["name"] or len(row["first_name"] + row["name"]) > 150:
        raise FormError(_("The name is missing, or far too long."), "name")
    column = "voter_id"
    try:
        number = sign_in_number(row["voter_id"], doctors=doctors)
        column = "email" if "email" in row else "phone"
        if not row["email"] and not row["phone"]:
            words = _(
                "Enter an email address or, failing that, a mobile number: the sign-in code is sent there. A letter "
                "alone does not let this person sign in."
            )
            raise FormError(words, column)
        for column, read in (("email", mail_address), ("phone", phone_number)):
            if row[column]:
                read(row[column])
        column = "contests"
        read_voter(roll_row(row, election), election)
    except BadLine as fault:
        raise FormError(as_sentence(with_headings(fault, VOTER_HEADINGS).phrase), column) from None
    except (ValueError, ValidationError):
        raise FormError(_invalid_message(column), column) from None
    return number


def _invalid_message(column: str) -> str:
    return {
        "email": _("This is not an email address."),
        "phone": _("This is not a phone number."),
    }.get(column, _("The number is missing, or is not one: up to ten letters and digits."))


def sign_in_number(cell: str, *, doctors: bool) -> str:
    """Return a voter's staff, membership or professional number, normalised as it is used for signing in."""
    if doctors and not _RPPS.fullmatch(cell):
        raise FormError(_("The other numbers have eleven digits."), "voter_id")
    return cell if doctors else plain_number(cell)


def roll_row(row: Row, election: Election) -> Row:
    """Convert a row of the voters' spreadsheet into the columns that the import of the electoral roll expects."""
    cells_by_column = {name: row.get(name, "") for name in ("voter_id", "name", "first_name", "section")}
    return cells_by_column | {
        "weight": row.get("weight") or "1",
        "contests": contest_ids(row.get("contests", ""), election),
    }


def contest_ids(cell: str, election: Election) -> str:
    """Return the ids of the contests that a voter may vote in, joined by semicolons, from their spreadsheet cell.

    If the cell names none, a voter gets every contest when there is one electoral college; otherwise FormError.
    """
    colleges = list(dict.fromkeys(contest.college for contest in election.contests))
    if (named := named_contests(cell, election)) or len(colleges) == 1:
        return ";".join(named or (contest.id for contest in election.contests))
    words = _("Say which college this person belongs to: %(colleges)s.")
    raise FormError(words % {"colleges": ", ".join(colleges)}, "contests")


def named_contests(cell: str, election: Election) -> list[str]:
    """Return the ids of the contests that a spreadsheet cell names by electoral college, title or id.

    The list is empty unless every name in the cell matches in full.
    """
    found = []
    for item in filter(str.strip, cell.split(";")):
        words, name = _words(item), id_from_cell(item.partition(":")[0])
        colleges = [contest for contest in election.contests if _words(contest.college) == words]
        titled = [contest.id for contest in election.contests if _words(contest.title) == words]
        if len({contest.college for contest in colleges}) == 1:
            found += [word.id for word in colleges]
        elif any(contest.id == name for contest in election.contests):
            found.append(item.strip())
        elif len(titled) == 1:
            found += titled
        else:
            return []
    return list(dict.fromkeys(found))


@lru_cache(maxsize=1024)
def _words(text: str) -> frozenset[str]:
    """Return the set of a name's words for loose matching, without a plural "s" and without the word «college»."""
    return frozenset(item.removesuffix("s") for item in plain_words(text)) - {"college"}


def table_warnings(table: VoterTable) -> Iterator[str]:
    """Yield warnings about voters who have no email address, or who share one."""
    by_address: dict[str, list[str]] = defaultdict(list)
    for row in table.rows.values():
        by_address[row.get("email", "").lower()].append(full_name(row))
    if without := by_address.pop("", None):
        words = _(
            "No email address, so they need their voter ID by letter, and a site that sends text messages: %s."
        )
        yield words % _abbreviated(without)
    if sharing := [name for names in by_address.values() if len(names) > 1 for name in names]:
        yield _("These people share an email address, so one could vote for another: %s.") % _abbreviated(
            sharing
        )


def _abbreviated(names: list[str]) -> str:
    return ", ".join(names[:10]) + f" (+{len(names) - 10})" * (len(names) > 10)


def voters_per_contest(table: VoterTable, election: Election) -> list[tuple[str, int]]:
    """Return each contest's title, and how many may vote in it."""
    items = (
        item
        for row in table.rows.values()
        for item in contest_ids(row.get("contests", ""), election).split(";")
    )
    voters = Counter(id_from_cell(college.partition(":")[0]) for college in items)
    return [(title, voters[name]) for name, title in titles_of(election).items()]


def template_csv(election: Election) -> bytes:
    """Return a CSV template of voters for the organiser to fill in."""
    colleges = list(dict.fromkeys(contest.college for contest in election.contests))
    rows = [
        [_("Number"), _("Last name"), _("First name"), _("Email"), _("College")],
        *(
            [str(1001 + index), _("Example"), "A.", "a@example.org", slot]
            for index, slot in enumerate(colleges)
        ),
    ]
    return write_table([row[: 4 + (len(colleges) > 1)] for row in rows], separator=";", mark=True)
