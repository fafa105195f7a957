# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the issuer's tables: voters, lost letters and mandates. One bad line refuses the whole table."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter
from evote.board.proxies import Proxy, ProxyChecker
from evote.notices import notice
from evote.office.issuer.state import Recipient, State
from evote.office.readers.proxies.parties import plain_cell
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES, read_proxy_table
from evote.office.readers.proxies.voter_index import number_key
from evote.office.readers.roll.builder import person_id, person_name
from evote.office.readers.roll.columns import ROLL_COLUMNS
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.office.readers.table_input import Table, table_reader
from evote.phrases import Phrase
from evote.storage.tables.common_columns import FIRST_NAME, LAST_NAME, VOTER_ID
from evote.storage.tables.header import Column, heading_key
from evote.storage.tables.people.names import without_form_of_address
from evote.storage.tables.people.reader import PeopleReader
from evote.storage.tables.people.unread_columns import UnreadColumns
from evote.storage.tables.postal_columns import POSTAL_COLUMNS, find_postal_columns, postal_address
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import BadLine, Faults, RepeatedId

_TELL_WHO_IS_A_PERSON: Final = ("voter_id", "name", "first_name", "contests", "weight")
_LOST: Final = (VOTER_ID, replace(LAST_NAME, optional=True, substitutes=()), FIRST_NAME)
_SAVED_SLOT: Final = re.compile("([a-z0-9-]+):[a-z0-9-]+:[0-9]+")
_MOST_NAMED: Final = 10


def read_voters(
    table: Table, known: Mapping[str, Recipient], renamed: Collection[str]
) -> dict[str, Recipient]:
    """Return a table's voters under the ids that `read_roll` gives them; a known id must have kept its name."""
    faults, found = Faults("No letter was made: {reason}.", "ELG-3", "voters"), {}
    reader = table_reader(table, MAX_ROLL_BYTES)
    spellings = {_person_key(voter, recipient): voter for voter, recipient in known.items()}
    for line, voter, recipient in _people(reader, _voter_columns(reader), faults):
        if voter not in known and (spelling := spellings.get(_person_key(voter, recipient))):
            faults.add(
                line,
                BadLine("{voter} has a letter as {old}; write the id that way", voter=voter, old=spelling),
            )
        old = known.get(voter, recipient)
        if voter not in renamed and name_key(old.name) != name_key(recipient.name):
            fault = BadLine(
                "the letter of {voter} was made for {old}, not {new} (if that is one person: --renamed {voter})",
                voter=voter,
                old=old.name,
                new=recipient.name,
            )
            faults.add(line, fault)
        found[voter] = replace(recipient, address=recipient.address or old.address)
    absent = {name_key(known[voter].name) for voter in known if voter not in found and known[voter].name}
    if moved := [voter for voter in found if voter not in known and name_key(found[voter].name) in absent]:
        notice(
            "Check these new ids, whose names already have a letter under another id: {voters}.",
            voters=name_some(moved),
        )
    if 0 < len(lacking := [voter for voter in found if not found[voter].address]) < len(found):
        notice("These voters have no postal address: {voters}.", voters=name_some(lacking))
    return found


def read_lost(table: Table, known: Mapping[str, Recipient]) -> dict[str, Recipient]:
    """Return the voters whose letters are to be replaced, with their new address if the table has one."""
    faults, found = Faults("No letter was made: {reason}.", "ELG-9", "voters"), {}
    reader, spellings = table_reader(table, MAX_ROLL_BYTES), {number_key(voter): voter for voter in known}

    def is_known(cells: list[str]) -> bool:
        return plain_cell(cells, reader.header.place_of("id")) in known

    for line, voter, recipient in _people(reader, _LOST, faults, is_known):
        old = known.get(voter)
        if old is None and (spelling := spellings.get(number_key(voter))):
            faults.add(
                line,
                BadLine("{voter} has a letter as {old}; write the id that way", voter=voter, old=spelling),
            )
        elif old is None:
            faults.add(line, BadLine("{voter} has had no letter", voter=voter))
        elif not set(name_key(without_form_of_address(recipient.name))) <= set(name_key(old.name)):
            fault = BadLine(
                "the letter of {voter} was made for {old}, not {new}",
                voter=voter,
                old=old.name,
                new=recipient.name,
            )
            faults.add(line, fault)
        else:
            found[voter] = replace(old, address=recipient.address or old.address)
    return found


def read_mandates(table: Table, state: State, limit: int, *, check_contests: bool) -> dict[str, str]:
    """Return the holder of each giver whose proxy is not yet signed, subject to PRX-2."""
    faults = Faults("No proxy was signed: {reason}.", "PRX-2", "proxies")
    check_contests = check_contests and all(recipient.contests for recipient in state.recipients.values())
    voters = [
        RegisteredVoter(
            voter,
            recipient.name,
            tuple(Slot(contest, "", "", 1) for contest in recipient.contests if check_contests),
        )
        for voter, recipient in state.recipients.items()
    ]
    checker, signed = ProxyChecker(voters, limit), state.proxies()
    checker.add_stored(Proxy.make(giver=giver, holder=holder, names=()) for giver, holder in signed.items())
    for line, giver, holder in read_proxy_table(table_reader(table, MAX_PROXIES_BYTES), voters, faults):
        proxy = Proxy.make(giver=giver, holder=holder, names=())
        if checker.accepted.get(proxy.giver) != proxy and (reason := checker.add(proxy)):
            faults.add(line, BadLine("{fault}", fault=reason))
    faults.refuse_if_any()
    return {giver: proxy.holder for giver, proxy in checker.accepted.items() if giver not in signed}


def name_some(voters: Sequence[str]) -> str:
    """Join the first ids for a message, with the total if there are more."""
    return ", ".join(voters[:_MOST_NAMED]) + (f"… ({len(voters)})" if len(voters) > _MOST_NAMED else "")


def _voter_columns(reader: TableReader) -> list[Column]:
    """Return the roll's columns, so that the same file and choices give the same people."""
    chosen = set(map(heading_key, reader.choices))
    return [
        replace(column, filled=False)
        for column in ROLL_COLUMNS
        if column.name in _TELL_WHO_IS_A_PERSON or chosen & set(map(heading_key, (column.name, *column.also)))
    ]


def _people(
    reader: TableReader,
    columns: Sequence[Column],
    faults: Faults,
    is_known: Callable[[list[str]], bool] | None = None,
) -> Iterator[tuple[int, str, Recipient]]:
    """Yield each row's line, id and person. At the end, refuse the table if there are faults, the caller's included."""
    chosen = [column for column in POSTAL_COLUMNS if column.name in reader.choices]
    people = PeopleReader(
        reader, [*columns, *chosen], faults, MAX_ROLL_BYTES, doubles=not is_known, is_known=is_known
    )
    reader.verify_encoding(faults, has_option=True)  # letters are printed at once
    rows, header = dict(people.rows()), reader.header
    postal = find_postal_columns(
        reader, {column.name: header.positions.get(column.name, "") for column in chosen}
    )
    header.positions |= postal  # so that they are reported as read
    sentence = Phrase(
        "These columns were not read, so they keep nobody from getting a letter: {columns}.", columns=""
    )
    rows = dict(UnreadColumns(reader).noting(rows.items(), sentence))
    is_numbered = "voter_id" not in header.positions
    if is_numbered and "voter_id" in header.doubts and "voter_id" not in header.missing:
        header.missing.append("voter_id")
    least = 1 if is_known or is_numbered else 2
    lines: dict[str, int] = {}
    for number, (line, row) in enumerate(
        reader.clean_rows(iter(rows.items()), faults, least), FIRST_VOTER_NUMBER
    ):
        try:
            voter, name = _id_and_name({"voter_id": str(number), **row})
        except BadLine as fault:
            faults.add(line, fault)
            continue
        if (first := lines.setdefault(voter.casefold(), line)) != line:
            faults.add(line, RepeatedId(voter, first))
            reader.lines.repeated_ids.append(line)
        address = postal_address(
            {column: rows[line][at] for column, at in postal.items() if at < len(rows[line])}
        )
        yield line, voter, Recipient(name, address, _contests(row.get("contests", "")))
    people.finish()
    faults.refuse_if_any()
    if not lines:
        raise faults.error(Phrase("it names no voter"))
    if is_numbered:
        notice(
            "The table has no voter ids, so its rows were numbered from {first}.",
            first=str(FIRST_VOTER_NUMBER),
        )


def _person_key(voter: str, recipient: Recipient) -> tuple[str, ...]:
    """Return what stays the same when a spreadsheet drops an id's leading zeros or changes its case."""
    return number_key(voter), *name_key(recipient.name)


def _id_and_name(row: Mapping[str, str]) -> tuple[str, str]:
    name = person_name(row)
    return person_id(row, name), name


def _contests(cell: str) -> list[str]:
    """Return the contests of a saved roll. Any other spelling could be understood only with the manifest."""
    slots = [_SAVED_SLOT.fullmatch(item) for item in cell.split(";")]
    return [slot[1] for slot in slots if slot] if all(slots) else []
