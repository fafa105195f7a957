# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a spreadsheet of voter accounts."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from itertools import islice
from typing import Final

from evote.cli.terminal.i18n import translated
from evote.errors import ParameterError
from evote.notices import notice
from evote.office import EligibilityRules
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER, Person
from evote.phrases import Phrase
from evote.storage.tables.cell_shapes import cell_at
from evote.storage.tables.cell_text_cleaning import read_id
from evote.storage.tables.common_columns import EMAIL, FIRST_NAME, LAST_NAME, PHONE, VOTER_ID
from evote.storage.tables.header import Column, Header
from evote.storage.tables.people.email_addresses import mail_address
from evote.storage.tables.people.names import name_parts, whole_name
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.rpps import ORDRE_HEADING, RPPS_HEADING, RppsNumbers, rpps_place
from evote.storage.tables.postal_columns import find_postal_columns, postal_address, tidy_postal_cell
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults
from voting_site.accounts.account_numbers import RPPS, doctor_numbers
from voting_site.accounts.contact_validation import read_cell
from voting_site.accounts.countries import country_in
from voting_site.accounts.identifier_normalisation import (
    normal_identifier,
    normal_number,
    number_field,
    verify_id_fits,
)
from voting_site.accounts.models import Account, read_number
from voting_site.accounts.national_phones import describe_phones, read_phone
from voting_site.accounts.voter_usernames import voter_id, voter_users
from voting_site.languages import LANGUAGE_HEADINGS, read_language
from voting_site.office.account_import import (
    CLEARED_FIELDS,
    Fields,
    ImportRefused,
    account_of,
    by_moved_id,
    stored_fields,
)
from voting_site.office.corrections import new_identifier
from voting_site.office.roll_index import RollIndex
from voting_site.votes import current_vote

_ROLL_ONLY: Final = tuple(
    replace(column, filled=False, tidy=str.strip)
    for column in ROLL_COLUMNS
    if column.holds not in ("id", "name", "first_name")
)
"""No account has these. They are looked for so that the roll's options apply, and its lines are judged alike."""
COLUMNS: Final = (
    Column("identifier", ("identifiant",), optional=True),
    Column("number", ("numéro", "numéro ordinal"), optional=True, similar=(ORDRE_HEADING,)),
    Column("rpps", ("numéro RPPS",), optional=True, similar=(RPPS_HEADING,)),
    # Not tidied, so that `RollIndex.find` can try the exact text first.
    replace(
        VOTER_ID, name="voter", also=("voter_id", "électeur", *VOTER_ID.also), tidy=str.strip, optional=True
    ),
    LAST_NAME,
    FIRST_NAME,
    PHONE,
    EMAIL,
    Column("openid", optional=True),
    Column("language", LANGUAGE_HEADINGS[1:], optional=True),
    *_ROLL_ONLY,
)
MAX_BYTES: Final = 256 << 20
_NAMED: Final = 10
_Row = dict[str, str]


def read_table(
    reader: TableReader,
    roll: RollIndex,
    *,
    electors_only: bool = False,
    rules: EligibilityRules | None = None,
) -> dict[str, Fields]:
    """Read a spreadsheet of voter accounts and return the fields of each account, by voter id.

    Without a column of identifiers, voters keep theirs while their addresses stay the same, and otherwise get a new
    one. A table without ids is numbered as the roll is. Those who are on no roll are left out if the table has the
    whole roll, or with `electors_only`. So is an elector's further line that the roll's `rules` exclude.

    Raises:
        EvoteError: The file cannot be read, or has bad lines, which are named.
        ImportRefused: The site would ask for a doctor's number, and the voters have none.
    """
    faults = Faults("The table of accounts is refused: {reason}.", "", "accounts")
    people = _open(reader, roll, faults)
    is_numbered = "voter" not in reader.header.positions
    users = () if "identifier" in reader.header.positions else voter_users().select_related("account")
    vote = current_vote()
    stored = {voter_id(user, vote): account_of(user) for user in users}
    found: dict[str, Fields] = {}
    phones: list[tuple[str, str, str]] = []
    lines: dict[tuple[str, str | None], int] = {}
    others: dict[int, str] = {}
    names: dict[str, str] = {}
    for line, row in _rows(reader, people, faults, roll, others, names, rules):
        try:
            voter, name = roll.find(row["voter"]), whole_name(row["first_name"], row["name"])
            if is_numbered:
                roll.verify_name(voter, name)
            fields = _with_kept_identifier(parse_account_row(_completed(row, voter)), stored.get(voter))
            unique = {"voter": voter, "identifier": fields["identifier"], "openid": row["openid"]}
            for column, value in unique.items():
                if value and (first := lines.setdefault((column, value), line)) != line:
                    raise BadLine("it has the same {column} as line {first}", column=column, first=first)
            found[voter] = fields
            if fields["phone"] != row["phone"] or (row["phone"] and country_in(row)):
                phones.append((name, row["phone"], country_in(row)))
        except BadLine as fault:
            faults.add(line, fault)
    # A table with the whole roll lacks nobody, so its other lines, such as a total, need no decision.
    leaves_out_others = electors_only or roll.is_covered_by(names)
    if others and not leaves_out_others:
        _refuse_strangers(others, roll, people, faults)
    people.finish(others, strict=is_numbered or not leaves_out_others)
    faults.refuse_if_any()
    reader.lines.people -= len(others)
    if is_numbered:
        notice(
            "The table has no voter ids, so its rows were numbered from {first}.",
            first=str(FIRST_VOTER_NUMBER),
        )
    if others:
        first_lines = translated("; ").join(
            translated("line {line}: {cell!r}", line=line, cell=cell[:40])
            for line, cell in islice(others.items(), _NAMED)
        )
        named = first_lines + translated("; …") * (len(others) > _NAMED)
        notice("People who are on no roll were left out: {count} ({named}).", count=len(others), named=named)
    if "number" not in reader.header.positions and _have_only_rpps(found):
        notice(
            "No column was read as Ordre numbers, so every doctor signs in with their RPPS number, which is "
            "public. If the table has Ordre numbers, head their column «N° ordinal» and load it again.",
        )
    for sentence in (*describe_phones(phones), *_describe_shared_numbers(found)):
        notice("{remark}", remark=sentence)
    return found


def _refuse_strangers(
    others: Mapping[int, str], roll: RollIndex, people: PeopleReader, faults: Faults
) -> None:
    """Refuse a table for those of its people who are on no roll, and name its other bad lines too."""
    try:
        for line, cell in others.items():
            try:
                roll.find(cell)
            except BadLine as fault:
                faults.add(line, fault)
        people.finish()
        faults.refuse_if_any()
    except ParameterError as error:
        raise ParameterError(
            "{error} It is not the file that gave the roll: it lacks voters, or has other names. If its ids are "
            "right, leave out those who are on no roll with: --electors-only.",
            error=error,
        ) from error


def _open(reader: TableReader, roll: RollIndex, faults: Faults) -> PeopleReader:
    """Find the table's columns, with the voters' ids where the roll finds them."""
    people = PeopleReader(reader, COLUMNS, faults, MAX_BYTES, is_elector=roll.has_similar)
    reader.verify_encoding(faults, has_option=True)
    positions = reader.header.positions
    # Where no other column has the ids, «Identifiant» is no secret, and «Numéro» or «RPPS» is the id too.
    place = Header(0, reader.header.headings, [VOTER_ID]).positions.get(VOTER_ID.name)
    is_taken = "voter" not in positions and place in positions.values()
    if _has_rpps_as_ids(reader, roll):
        place, is_taken = rpps_place(reader.header), True
    if is_taken and place is not None:
        choices = {name: choice for name, choice in reader.choices.items() if positions.get(name) != place}
        reader.choices = {"voter": place, **choices}
        people = PeopleReader(reader, COLUMNS, faults, MAX_BYTES, is_elector=roll.has_similar)
        if positions.get("rpps") == place:
            reader.header.assign("rpps", place)
    header = reader.header
    for column in _ROLL_ONLY:
        header.doubts.pop(column.name, None)
        header.twice = [name for name in header.twice if name != column.name]
    header.missing += ["voter"] * ("voter" in header.doubts)
    # Without their addresses, everybody would be reached by letter.
    header.missing += ["email"] * {"email", "phone"}.isdisjoint([*header.positions, *reader.choices])
    return people


def _has_rpps_as_ids(reader: TableReader, roll: RollIndex) -> bool:
    """Tell whether the roll was made from a table's RPPS numbers, and not from the column that is read as its ids."""
    place, read = rpps_place(reader.header), reader.header.positions.get("voter")
    if place in (None, read) or (
        read is not None and Header(0, list(reader.choices), COLUMNS).place_of("id") is not None
    ):
        return False
    on_roll = {at for cells in reader.preview for at, cell in enumerate(cells) if roll.has_similar(cell)}
    return read not in on_roll and all(map(RPPS.fullmatch, roll.voters))


def _exclusion_test(header: Header, rules: EligibilityRules | None) -> Callable[[list[str]], bool]:
    """Return a function that tells whether the rules exclude a row. A table of accounts may lack their columns."""
    if rules is None or not (tested := Header(0, header.headings, rules.with_columns([]))).positions:
        return lambda _cells: False

    def is_excluded(cells: list[str]) -> bool:
        try:
            return rules.rule_for(tested.read(cells, least=0)).excludes
        except BadLine:
            return False

    return is_excluded


def _person(header: Header, cells: list[str]) -> Person:
    """Return who a row is, as the import of the roll has noted it."""
    cell = {name: cell_at(cells, place).strip() for name, place in header.positions.items()}
    name = whole_name(cell.get("first_name", ""), cell.get("name", ""))
    return Person(
        name, cell_at(cells, header.address_place), "", cell.get("college") or cell.get("contests", "")
    )


def _rows(
    reader: TableReader,
    people: PeopleReader,
    faults: Faults,
    roll: RollIndex,
    others: dict[int, str],
    names: dict[str, str],
    rules: EligibilityRules | None,
) -> Iterator[tuple[int, _Row]]:
    """Yield each person's line and cleaned cells.

    The ids of those who are on no roll go to `others`, by line. The rest go to `names`, even if their line is bad.
    """
    place = reader.header.positions.get("voter")
    postal, more = find_postal_columns(reader, {}, always_country=True), dict[int, _Row]()
    rpps, numbers, is_excluded = (
        rpps_place(reader.header),
        RppsNumbers(),
        _exclusion_test(reader.header, rules),
    )

    def electors() -> Iterator[tuple[int, list[str], str]]:
        excluded = []
        rows = people.rows() if place is not None else list(people.rows())
        given = (
            {}
            if place is not None
            else roll.numbers_of({line: _person(people.header, cells) for line, cells in rows})
        )
        for line, cells in rows:
            voter = given[line] if place is None else cell_at(cells, place)
            if not roll.has_similar(voter):
                others[line] = voter  # before its cells are cleaned: what is wrong with them does not matter
            elif is_excluded(cells):
                excluded.append((line, cells, voter))
            else:
                yield line, cells, voter
        # The roll decides who votes. The rules only tell an elector's former post from their present one.
        for line, cells, voter in excluded:
            if voter.strip() in names:
                others[line] = voter
            else:
                yield line, cells, voter

    def wanted() -> Iterator[tuple[int, list[str]]]:
        for line, cells, voter in electors():
            if rpps is not None and rpps != place and rpps < len(cells):
                with faults.on_line(line):
                    numbers.add(line, cells[rpps])
            more[line] = {name: tidy_postal_cell(cells[at]) for name, at in postal.items() if at < len(cells)}
            more[line]["voter"] = voter.strip()
            names.setdefault(voter.strip(), "")
            yield line, cells

    for line, row in reader.clean_rows(wanted(), faults, 1 if place is None else 2):
        row.update(more.pop(line))
        names[row["voter"]] = whole_name(row["first_name"], row["name"])
        yield line, row


def _completed(row: _Row, voter: str) -> _Row:
    """Give a row the roll's id, and the identifier and the number for which the table has no column."""
    row["voter"] = voter
    if "identifier" not in row:
        row["identifier"] = new_identifier()
    if "number" not in row and ("rpps" not in row or current_vote().number_name):
        row["number"] = voter
        try:
            read_number(voter)
        except ValueError:
            raise ImportRefused(
                Phrase(
                    "Voters sign in with a doctor's number on this site, and {voter} is none. For other ids, name them "
                    'in the setting NUMBER_NAME, such as "Numéro d’adhérent | Member number".',
                    voter=voter,
                )
            ) from None
    return row


def with_own_identifiers(table: Mapping[str, Fields], moves: Mapping[str, str]) -> dict[str, Fields]:
    """Return a table without a column of identifiers anew, with those that its people keep despite the `moves`."""
    users = by_moved_id(voter_users().select_related("account"), moves)
    stored = {voter: account_of(user) for voter, user in users.items()}
    return dict(table) | {
        voter: _with_kept_identifier({**table[voter], "identifier": new_identifier()}, stored.get(voter))
        for voter in table.keys() & {*moves, *moves.values()}
    }


def _with_kept_identifier(fields: Fields, account: Account | None) -> Fields:
    """Return an account's fields with the identifier that it had at these addresses, if any."""
    for old in (stored_fields(account.user), account.imported) if account else ():
        if old.get("identifier") and all(old[name] == fields[name] for name in ("email", "phone")):
            fields = {**fields, "identifier": old["identifier"]}
    return fields


def _have_only_rpps(accounts: Mapping[str, Fields]) -> bool:
    """Tell whether the voters are doctors of whom none has an Ordre number."""
    return bool(accounts) and not any(fields["professional_number"] for fields in accounts.values())


def _describe_shared_numbers(accounts: Mapping[str, Fields]) -> Iterator[str]:
    """Name the voters who sign in with one number. Doctors of different departments often do."""
    firsts: dict[str | None, str] = {}
    pairs = [
        translated("{first} and {voter}", first=first, voter=voter)
        for voter, fields in accounts.items()
        if (first := firsts.setdefault(fields["professional_number"], voter)) != voter
    ]
    if pairs and current_vote().number_name:
        named = ", ".join(pairs[:_NAMED]) + f" (+{len(pairs) - _NAMED})" * (len(pairs) > _NAMED)
        yield translated(
            "These voters sign in with the same number, since capitals, spaces, hyphens and leading zeros do not "
            "count: {named}.",
            named=named,
        )


def _numbers(row: _Row) -> dict[str, str]:
    if current_vote().number_name:
        if number := read_cell(row, "number", read_number):
            return {"professional_number": number}
    else:
        typed = {read_cell(row, column, normal_number) for column in ("number", "rpps")} - {""}
        numbers = doctor_numbers(row["voter"], *typed)
        if any(numbers.values()) and len(set(map(number_field, typed))) == len(typed):
            return numbers
    raise BadLine("it needs a professional number, an RPPS number, or one of each")


def parse_account_row(row: dict[str, str]) -> Fields:
    """Validate one row of the spreadsheet of voter accounts and return the account's fields.

    Raises:
        BadLine: A value is missing or invalid.
    """
    verify_id_fits(row["voter"])
    if len(row["first_name"] + row["name"]) > 150:
        raise BadLine("name has more than 150 characters")
    try:
        identifier = read_id(normal_identifier(row["identifier"]), "identifier", 20)
    except BadLine:  # it is secret, and not repeated
        raise BadLine("identifier is empty, longer than 20 characters, or formatted as a number") from None
    numbers = _numbers(row)
    first, last = name_parts(row["first_name"], row["name"])
    return {
        "first_name": first,
        "last_name": last,
        "email": read_cell(row, "email", mail_address),
        **CLEARED_FIELDS,
        **numbers,
        "identifier": identifier,
        "phone": read_cell(row, "phone", lambda cell: read_phone(cell, country_in(row)).number),
        "postal_address": postal_address(row),
        "language": read_language(row.get("language", "")),
        "openid_subject": row["openid"] and read_id(row["openid"], "openid", 200),
    }
