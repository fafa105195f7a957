# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the issuer's tables: voters, lost letters and mandates. One bad line refuses the whole table."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Final

from evote.box.proxies import Proxy, ProxyChecker
from evote.encoding.text_decoding import name_key
from evote.issuer.state import Recipient, State
from evote.notices import notice
from evote.office.setup.proxy_import import VoterIndex, identify_proxies, read_proxy_rows
from evote.office.setup.roll_import import FIRST_VOTER_NUMBER, MAX_ROLL_BYTES, person_id, person_name
from evote.office.setup.table_input import Table, table_reader
from evote.phrases import Phrase
from evote.record.ballot import Slot
from evote.record.roll import RegisteredVoter
from evote.tables import FIRST_NAME, LAST_NAME, VOTER_ID, BadLine, Column, Faults
from evote.tables.people.stray_rows import StrayRows
from evote.tables.postal_columns import POSTAL_COLUMNS, find_postal_columns, postal_address

_VOTERS: Final = (
    replace(VOTER_ID, optional=True),
    LAST_NAME,
    FIRST_NAME,
    Column("contests", ("contest", "scrutin", "scrutins"), optional=True),
)
_LOST: Final = (VOTER_ID, replace(LAST_NAME, optional=True), FIRST_NAME)
_SAVED_SLOT: Final = re.compile("([a-z0-9-]+):[a-z0-9-]+:[0-9]+")
_MOST_NAMED: Final = 10


def read_voters(
    table: Table, known: Mapping[str, Recipient], renamed: Collection[str]
) -> dict[str, Recipient]:
    """Return a table's voters under the ids that `read_roll` gives them; a known id must have kept its name."""
    faults, found = Faults("No letter was made: {reason}.", "ELG-3", "voters"), {}
    spellings = {_person_key(voter, recipient): voter for voter, recipient in known.items()}
    for line, voter, recipient in _people(table, _VOTERS, faults):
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
    for line, voter, recipient in _people(table, _LOST, faults):
        if (old := known.get(voter)) is None:
            faults.add(line, BadLine("{voter} has had no letter", voter=voter))
        elif not set(name_key(recipient.name)) <= set(name_key(old.name)):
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
    index, checker, signed = VoterIndex(voters), ProxyChecker(voters, limit), state.proxies()
    checker.add_stored(Proxy.make(giver=giver, holder=holder, names=()) for giver, holder in signed.items())
    for line, giver, holder in identify_proxies(read_proxy_rows(table, faults), index, faults):
        proxy = Proxy.make(giver=giver, holder=holder, names=())
        if checker.accepted.get(proxy.giver) != proxy and (reason := checker.add(proxy)):
            faults.add(line, BadLine("{fault}", fault=reason))
    return {giver: proxy.holder for giver, proxy in checker.accepted.items() if giver not in signed}


def name_some(voters: Sequence[str]) -> str:
    """Join the first ids for a message, with the total if there are more."""
    return ", ".join(voters[:_MOST_NAMED]) + (f"… ({len(voters)})" if len(voters) > _MOST_NAMED else "")


def _people(table: Table, columns: Sequence[Column], faults: Faults) -> Iterator[tuple[int, str, Recipient]]:
    """Yield each row's line, id and person. At the end, refuse the table if there are faults, the caller's included."""
    reader = table_reader(table, MAX_ROLL_BYTES)
    chosen = [column for column in POSTAL_COLUMNS if column.name in reader.choices]
    rows, header = dict(reader.open([*columns, *chosen], faults, MAX_ROLL_BYTES)), reader.header
    postal = find_postal_columns(
        reader, {column.name: header.positions.get(column.name, "") for column in chosen}
    )
    header.positions |= postal  # so that they are reported as read
    is_numbered = "voter_id" not in header.positions
    header.missing += ["voter_id"] * (is_numbered and "voter_id" in header.doubts)
    least = 2 if LAST_NAME in columns and not is_numbered else 1
    lines: dict[str, int] = {}
    strays = StrayRows(header)
    for number, (line, row) in enumerate(
        reader.clean_rows(strays.watch(iter(rows.items())), faults, least), FIRST_VOTER_NUMBER
    ):
        try:
            voter, name = _id_and_name({"voter_id": str(number), **row})
        except BadLine as fault:
            faults.add(line, fault)
            continue
        if (first := lines.setdefault(voter.casefold(), line)) != line:
            faults.add(line, BadLine("voter {voter} is already on line {first}", voter=voter, first=first))
        address = postal_address(
            {column: rows[line][at] for column, at in postal.items() if at < len(rows[line])}
        )
        yield line, voter, Recipient(name, address, _contests(row.get("contests", "")))
    strays.refuse(faults)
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
    return voter.casefold().lstrip("0"), *name_key(recipient.name)


def _id_and_name(row: Mapping[str, str]) -> tuple[str, str]:
    name = person_name(row)
    return person_id(row, name), name


def _contests(cell: str) -> list[str]:
    """Return the contests of a saved roll. Any other spelling could be understood only with the manifest."""
    slots = [_SAVED_SLOT.fullmatch(item) for item in cell.split(";")]
    return [slot[1] for slot in slots if slot] if all(slots) else []
