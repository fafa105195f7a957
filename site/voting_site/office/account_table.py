# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a spreadsheet of voter accounts."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from evote.frontend.tables import (
    EMAIL,
    FIRST_NAME,
    LAST_NAME,
    PHONE,
    VOTER_ID,
    BadLine,
    Column,
    Faults,
    TableReader,
    clean_cell,
    find_postal_columns,
    postal_address,
    read_id,
)
from evote.frontend.text import notice
from evote.record import MAX_VOTER_ID_LENGTH
from voting_site.accounts.contact_validation import (
    describe_phone_repairs,
    mail_address,
    phone_number,
    read_cell,
)
from voting_site.accounts.identifier_normalisation import ORDRE_HEADING, normal_identifier, number_field
from voting_site.accounts.models import read_number
from voting_site.accounts.voter_usernames import voter_id, voter_users
from voting_site.languages import LANGUAGE_HEADINGS, read_language
from voting_site.office.account_import import CLEARED_FIELDS, Fields, account_of, stored_fields
from voting_site.office.corrections import new_identifier
from voting_site.votes import current_vote

COLUMNS = (
    Column("identifier", ("identifiant",), optional=True),
    Column("number", ("numéro", "numéro ordinal"), optional=True, similar=(ORDRE_HEADING,)),
    Column("rpps", ("numéro RPPS",), optional=True),
    # Not tidied, so that `RollIndex.find` can try the exact text first.
    replace(VOTER_ID, name="voter", also=("voter_id", "électeur", *VOTER_ID.also), tidy=str.strip),
    LAST_NAME,
    FIRST_NAME,
    PHONE,
    EMAIL,
    Column("openid", optional=True),
    Column("language", LANGUAGE_HEADINGS[1:], optional=True),
)
MAX_BYTES = 256 << 20


class RollIndex:
    """Looks up spreadsheet cells among the voter ids on the rolls of the site's elections."""

    def __init__(self, voters: Iterable[str]) -> None:
        self.voters = set(voters)
        self._by_normal_form = {self._normal_form(voter): voter for voter in self.voters}

    def find(self, cell: str) -> str:
        """Return the voter id in a spreadsheet cell, after checking that it is on an electoral roll.

        Raises:
            BadLine: The id is on no roll; the message suggests a similar one.
        """
        for normalise in (str, clean_cell):
            if normalise(cell) in self.voters:
                return str(normalise(cell))
        voter = read_id(clean_cell(cell), "voter", MAX_VOTER_ID_LENGTH)
        if similar := self._by_normal_form.get(self._normal_form(voter)):
            raise BadLine(
                "voter {voter} is on no roll, but {like} is: leading zeros and letter case count",
                voter=voter,
                like=similar,
            )
        raise BadLine("voter {voter} is not on any roll", voter=voter)

    def has_similar(self, cell: str) -> bool:
        """Tell whether a cell is on a roll, apart from leading zeros, letter case and the marks of a text cell."""
        return self._normal_form(cell.strip().strip("='\"")) in self._by_normal_form

    @staticmethod
    def _normal_form(voter: str) -> str:
        return voter.casefold().lstrip("0")


def read_table(reader: TableReader, roll: RollIndex, *, electors_only: bool = False) -> dict[str, Fields]:
    """Read a spreadsheet of voter accounts and return the fields of each account, by voter id.

    Without a column of identifiers, voters keep theirs while their addresses stay the same, and otherwise get a new
    one. `electors_only` leaves out those who are on no roll.

    Raises:
        EvoteError: The file cannot be read, or has bad lines, which are named.
    """
    faults = Faults("The table of accounts is refused: {reason}.", "", "accounts")
    found: dict[str, Fields] = {}
    phones: list[tuple[str, str]] = []
    lines: dict[tuple[str, str | None], int] = {}
    rows, header = reader.open(COLUMNS, faults, MAX_BYTES), reader.header
    # Without their addresses, everybody would be reached by letter.
    header.missing += ["email"] * {"email", "phone"}.isdisjoint([*header.positions, *reader.choices])
    users = () if "identifier" in header.positions else voter_users().select_related("account")
    vote, addresses = current_vote(), dict[int, str]()
    stored = {voter_id(user, vote): account_of(user) for user in users}
    rows = _noting_addresses(rows, find_postal_columns(reader, {}), addresses)
    if electors_only:
        place = header.positions.get("voter", 0)
        rows = (
            (line, cells) for line, cells in rows if place < len(cells) and roll.has_similar(cells[place])
        )
    for line, row in reader.clean_rows(rows, faults):
        try:
            voter = roll.find(row["voter"])
            if "identifier" not in row:
                row["identifier"] = new_identifier()
            if "rpps" not in row:
                row.setdefault("number", voter)
            fields, account = parse_account_row(row), stored.get(voter)
            for old in (stored_fields(account.user), account.imported) if account else ():
                if old.get("identifier") and all(old[name] == fields[name] for name in ("email", "phone")):
                    fields = {**fields, "identifier": old["identifier"]}
            unique = {"voter": voter, "identifier": fields["identifier"], "openid": row["openid"]}
            for column, value in unique.items():
                if value and (first := lines.setdefault((column, value), line)) != line:
                    raise BadLine("it has the same {column} as line {first}", column=column, first=first)
            found[voter] = {**fields, "postal_address": addresses[line]}
            if fields["phone"] != row["phone"]:
                phones.append((f"{row['first_name']} {row['name']}".strip(), row["phone"]))
        except BadLine as fault:
            faults.add(line, fault)
    faults.refuse_if_any()
    if repairs := describe_phone_repairs(phones):
        notice("{remark}", remark=repairs)
    return found


def _noting_addresses(
    rows: Iterable[tuple[int, list[str]]], columns: Mapping[str, int], addresses: dict[int, str]
) -> Iterator[tuple[int, list[str]]]:
    """Yield the rows, and put each one's postal address into `addresses` by line."""
    for line, cells in rows:
        addresses[line] = postal_address(
            {name: cells[place] for name, place in columns.items() if place < len(cells)}
        )
        yield line, cells


def parse_account_row(row: dict[str, str]) -> Fields:
    """Validate one row of the spreadsheet of voter accounts and return the account's fields.

    Raises:
        BadLine: A value is missing or invalid.
    """
    if len(row["first_name"] + row["name"]) > 150:
        raise BadLine("name has more than 150 characters")
    try:
        identifier = read_id(normal_identifier(row["identifier"]), "identifier", 20)
    except BadLine:  # it is secret, and not repeated
        raise BadLine("identifier is empty, longer than 20 characters, or formatted as a number") from None
    columns = ("number",) if current_vote().number_name else ("number", "rpps")
    typed = {read_cell(row, column, read_number) for column in columns} - {""}
    numbers = {number_field(number): number for number in typed}
    if not numbers or len(numbers) < len(typed):
        raise BadLine("it needs a professional number, an RPPS number, or one of each")
    first, _, last = (
        (row["first_name"], "", row["name"]) if row["first_name"] else row["name"].rpartition(" ")
    )
    return {
        "first_name": first,
        "last_name": last,
        "email": read_cell(row, "email", mail_address),
        **CLEARED_FIELDS,
        **numbers,
        "identifier": identifier,
        "phone": read_cell(row, "phone", phone_number),
        "language": read_language(row.get("language", "")),
        "openid_subject": row["openid"] and read_id(row["openid"], "openid", 200),
    }
