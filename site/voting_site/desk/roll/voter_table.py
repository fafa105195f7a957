# SPDX-License-Identifier: GPL-3.0-or-later
"""`VoterTable`: the rows of the desk's list of voters, as they are stored and as the organiser corrects them."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, Final

from django.utils.translation import gettext as _

from evote._core.encoding.text_decoding import name_key
from evote.office import EligibilityRules
from evote.storage.tables.cell_text_cleaning import Verbatim, clean_cell
from evote.storage.tables.common_columns import LAST_NAME
from evote.storage.tables.people.doubles import person_key
from evote.storage.tables.people.names import whole_name
from evote.storage.tables.postal_columns import POSTAL_NAMES
from evote.storage.tables.row_errors import BadLine
from voting_site.accounts.account_numbers import RPPS
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS

MAX_TABLE_BYTES: Final = 64 << 20
NAME_COLUMNS = ("name", "first_name")
_FOR_MESSAGES: Final = frozenset({*POSTAL_NAMES, "voter_language"})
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
        repeats: The file's `PersonalColumns.repeats`.
        doubts: What `collect_doubts` found while it was read.
        headings: The file's headings by column name, if rules apply.
        who_is_who: By line, the earlier number that the organiser gave an unclear person, or `NEW`.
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
    repeats: dict[str, list[list[int]]] = field(default_factory=dict)
    doubts: list[dict[str, str]] = field(default_factory=list)
    headings: dict[str, str] = field(default_factory=dict)
    who_is_who: dict[str, str] = field(default_factory=dict)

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


def roll_cells(row: Row) -> Row:
    """Return a row without its postal address and language, which have no bearing on whether it is valid."""
    return {column: cell for column, cell in row.items() if column not in _FOR_MESSAGES}


def tidy_cell(cell: str, column: str = "") -> str:
    """Return a spreadsheet cell's cleaned text; an unusable cell is only stripped, for the organiser to correct."""
    try:
        return LAST_NAME.tidy(cell) if column in NAME_COLUMNS else clean_cell(cell)
    except BadLine:
        return cell.strip()


def apply_corrections(table: VoterTable, form: Mapping[str, Any]) -> None:
    """Update an uploaded table of voters with the row corrections and removals that the organiser submitted."""
    columns = table.labels
    for line in [column for column in table.rows if f"{column}-name" in form]:
        row = table.rows[line]
        row.pop("doubt", None)
        row |= {
            column: tidy_cell(form[key], column) for column in columns if (key := f"{line}-{column}") in form
        }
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


def is_nameless(row: Row) -> bool:
    """Tell whether a voter is shown under their email address."""
    return "@" in full_name(row)
