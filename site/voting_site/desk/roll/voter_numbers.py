# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies the library's numbering to a `VoterTable` without numbers, and reads the answers on who is who."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import Any, Final

from evote.office.readers.roll.numbering import GivenNumbers, Person, UnclearPerson, same_people
from evote.office.setup.voter_numbers import given_numbers, has_numbers, remember_numbers
from evote.storage.tables.postal_columns import postal_address
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import issued_numbers
from voting_site.desk.roll.voter_table import Row, VoterTable, full_name

MAX_SHOWN: Final = 50


def person_of(row: Row) -> Person:
    """Return what a row says of who somebody is."""
    details = " ".join(f"{row.get('college', '')} {postal_address(row)}".split())
    return Person(full_name(row), row.get("email", ""), row.get("phone", ""), details)


def _by_number(rows: Iterable[Row]) -> dict[str, Person]:
    return {row["voter_id"]: person_of(row) for row in rows}


def given(desk_election: DeskElection, imported: VoterTable | None) -> GivenNumbers:
    """Return the numbers that were used, with those that are reserved for a letter."""
    known = given_numbers(desk_election.folder, desk_election.office.voters())
    # The table has the addresses of a roll with its own numbers, or of one that an earlier release has numbered.
    rows = _by_number(imported.rows.values() if imported else ())
    present = set(known.present)
    rows = {number: person for number, person in rows.items() if number in present}
    people = _by_number(issued_numbers.issued(desk_election).values()) | dict(known.people) | rows
    return GivenNumbers(people, dict.fromkeys([*rows, *known.present]))


def remember(desk_election: DeskElection, table: VoterTable, imported: VoterTable | None) -> None:
    """Store the numbers of a table that is about to replace the `imported` one."""
    if table.numbered or has_numbers(desk_election.folder):
        remember_numbers(
            desk_election.folder, given(desk_election, imported), _by_number(table.rows.values())
        )


def renumbered(
    table: VoterTable, known: GivenNumbers, excluded: Collection[int]
) -> tuple[VoterTable, list[UnclearPerson]]:
    """Return a table whose electors have their earlier numbers, and the lines about which the organiser is asked."""
    if not known.people:
        return table, []
    electors = {int(line): person_of(row) for line, row in table.rows.items() if int(line) not in excluded}
    numbers, unclear = known.match(electors, {int(line): answer for line, answer in table.who_is_who.items()})
    unused = known.unused()
    for line in (*electors, *excluded):
        numbers[line] = numbers.get(line) or next(unused)
    rows = {line: row | {"voter_id": numbers[int(line)]} for line, row in table.rows.items()}
    return replace(table, rows=rows), unclear


def answers_in(form: Mapping[str, Any], unclear: Collection[UnclearPerson]) -> dict[str, str]:
    """Return the submitted answers by line. One that was chosen counts before "All are the same people"."""
    answers = same_people(unclear) if "same-people" in form else {}
    answers |= {each.line: answer for each in unclear if (answer := form.get(f"who-{each.line}"))}
    return {str(line): answer for line, answer in answers.items()}
