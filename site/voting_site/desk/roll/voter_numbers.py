# SPDX-License-Identifier: GPL-3.0-or-later
"""Has the library say who is who in a `VoterTable`, given people's present addresses, and reads the answers."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from typing import Any, Final

from evote.office.readers.roll.numbering import GivenNumbers, Person, UnclearPerson, same_people
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.who_is_who import Reload, identify, with_present_addresses
from evote.office.setup.voter_numbers import given_numbers, has_numbers, person_keys, remember_numbers
from evote.storage.tables.postal_columns import postal_address
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import issued_numbers
from voting_site.desk.roll.account_validation import CONTACTS
from voting_site.desk.roll.voter_table import Row, VoterTable, full_name

MAX_SHOWN: Final = 50


def person_of(row: Row) -> Person:
    """Return what a row says of who somebody is."""
    details = " ".join(f"{row.get('college', '')} {postal_address(row)}".split())
    return Person(full_name(row), row.get("email", ""), row.get("phone", ""), details)


def _by_number(rows: Iterable[Row]) -> dict[str, Person]:
    return {row["voter_id"]: person_of(row) for row in rows}


def with_present_contacts(desk_election: DeskElection, imported: VoterTable) -> VoterTable:
    """Return the imported table with the addresses and phones that the help desk has corrected."""
    if not (corrected := _corrected_rows(desk_election, imported)):
        return imported
    rows = {line: corrected.get(row["voter_id"], row) for line, row in imported.rows.items()}
    return replace(imported, rows=rows)


def _corrected_rows(desk_election: DeskElection, imported: VoterTable) -> dict[str, Row]:
    changes = backend().corrected_contacts(desk_election)
    return {
        row["voter_id"]: row | {name: changed[name] for name in CONTACTS if name in changed}
        for row in imported.rows.values()
        if (changed := changes.get(row["voter_id"]))
    }


def given(desk_election: DeskElection, imported: VoterTable | None, rows: Iterable[Row] = ()) -> GivenNumbers:
    """Return the numbers that were used, with those that are reserved for a letter, to compare with new `rows`."""
    known = given_numbers(desk_election.folder, desk_election.office.voters())
    # The table has the addresses of a roll with its own numbers, or of one that an earlier release has numbered.
    listed, present = _by_number(imported.rows.values() if imported else ()), set(known.present)
    moved = person_keys(desk_election.folder)  # after an interruption, the table may be older than these
    listed = {
        number: person for number, person in listed.items() if number in present and number not in moved
    }
    people = _by_number(issued_numbers.issued(desk_election).values()) | dict(known.people) | listed
    corrected = _by_number(_corrected_rows(desk_election, imported).values()) if imported else {}
    numbers = GivenNumbers(people, dict.fromkeys(known.present if moved else [*listed, *known.present]))
    return with_present_addresses(numbers, corrected, map(person_of, rows))


def reload_of(desk_election: DeskElection, table: VoterTable, imported: VoterTable | None) -> Reload:
    """Say who is who in a table of electors that is to replace the `imported` one; `renumbered`, if it has no ids."""
    known, people = given(desk_election, imported, table.rows.values()), _by_number(table.rows.values())
    if table.numbered:
        return Reload.by_id(known, people)
    return identify(known, people, map(int, table.rows), _answers(table), _parties(desk_election))


def questions(desk_election: DeskElection, reload: Reload) -> list[UnclearPerson]:
    """Return the unclear lines of a table with ids that may be somebody with an account or a proxy."""
    if not reload.unclear or backend().vote_of(desk_election.folder):
        return list(reload.unclear)
    return reload.questions_on(_parties(desk_election))


def _parties(desk_election: DeskElection) -> set[str]:
    return {voter for pair in desk_election.office.proxies().items() for voter in pair}


def import_roll(
    desk_election: DeskElection, table: VoterTable, prepared: PreparedRoll, reload: Reload, **options: Any
) -> None:
    """Do `Office.import_roll` with a table's roll, and remember the numbers that were given or are left."""
    if (table.numbered or reload.leaving) and not has_numbers(desk_election.folder):
        # The import keeps this file up to date, once it exists.
        remember_numbers(desk_election.folder, Reload.by_id(reload.given, {}))
    desk_election.office.import_roll(reload.applied_to(prepared), **options)


def _answers(table: VoterTable) -> dict[int, str]:
    return {int(line): answer for line, answer in table.who_is_who.items()}


def renumbered(
    table: VoterTable, known: GivenNumbers, excluded: Collection[int]
) -> tuple[VoterTable, list[UnclearPerson]]:
    """Return a table whose electors have their earlier numbers, and the lines about which the organiser is asked."""
    if not known.people:
        return table, []
    electors = {int(line): person_of(row) for line, row in table.rows.items() if int(line) not in excluded}
    numbers, unclear = known.match(electors, _answers(table))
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
