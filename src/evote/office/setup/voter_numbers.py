# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembering who had which id, so that what is theirs stays theirs when a roll is imported again.

The file holds names and addresses, so it is in `private/`, where the purge finds it.
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import count
from typing import Final

from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError, StorageError
from evote.notices import notice, plain_notice
from evote.office.readers.roll.numbering import NEW, GivenNumbers, Person, UnclearPerson
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES, roll_faults
from evote.office.readers.who_is_who import IdentifiedRoll, Reload, identify
from evote.phrases import Joined, Phrase, printable
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_FILE: Final = "voter-numbers.json"
_OWN_IDS: Final = ""
"""No voter has this id. It is in the file if the last table had ids."""
_MAX_SHOWN: Final = 20


class UnclearPeopleError(ParameterError):
    """A roll was not imported, since nobody has said who the lines of `unclear` are."""

    unclear: Sequence[UnclearPerson] = ()


def given_numbers(directory: Location, voters: Iterable[RegisteredVoter]) -> GivenNumbers:
    """Return the numbers that were used, given the present roll. Of a roll with ids, only the names are known."""
    (people, keys), names = _read(directory), {voter.id: voter.name for voter in voters}
    people.pop(_OWN_IDS, None)
    for number, name in names.items():
        # An id that has changed hands is known better here: its import may have been interrupted.
        if number not in people or (people[number].name != name and number not in keys):
            people[number] = Person(name)
    return GivenNumbers(people, [number for number in people if number in names])


def reload_of(directory: Location, before: Iterable[RegisteredVoter], prepared: PreparedRoll) -> Reload:
    """Say who is who on a roll that is about to replace `before`. One without ids must have its kept numbers."""
    if isinstance(prepared, IdentifiedRoll):
        return prepared.reload
    given = given_numbers(directory, before)
    if prepared.numbered:
        return Reload.by_id(given, prepared.people())
    return identify(given, {voter.id: Person(voter.name) for voter in prepared.roll.entries}, count(), {})


def remember_numbers(directory: Location, reload: Reload) -> None:
    """Store the people of a roll by id, in their order, after those who have left."""
    moves, earlier_keys = reload.moves, person_keys(directory)
    known = {moves.get(number, number): person for number, person in reload.given.people.items()}
    keys = {moves.get(number, number): earlier_keys.get(number, number) for number in reload.given.people}
    used = set(keys.values())
    for number, person in reload.people.items():
        old = known.pop(number, None)
        known[number] = old if old and person == Person(old.name) else person  # it may have given no address
        if number in used and not old:
            keys[number] = secrets.token_hex(8)
    cells = {
        number: person if keys.get(number, number) == number else (*person, keys[number])
        for number, person in known.items()
    }
    if not reload.is_numbered:
        cells[_OWN_IDS] = Person("")
    write_durably(ElectionFolder(directory).private / _FILE, json.dumps(cells).encode(), mode=0o600)


def made_up_numbers(directory: Location) -> dict[str, Person]:
    """Return the people of the last table that was remembered, unless it had ids."""
    people = _read(directory)[0]
    return {} if _OWN_IDS in people else people


def person_keys(directory: Location) -> dict[str, str]:
    """Return id -> a key that stays with the person, where they differ. It is their first id, if that was unused."""
    return _read(directory)[1]


def has_numbers(directory: Location) -> bool:
    """Tell whether people are remembered, as they are once a roll had no ids, or other ones."""
    return is_file(ElectionFolder(directory).private / _FILE)


def carry_numbers(first: Location, second: Location) -> None:
    """Give a second round the numbers that the first has used."""
    if has_numbers(first):
        data = read_bounded(ElectionFolder(first).private / _FILE, MAX_ROLL_BYTES)
        write_durably(ElectionFolder(second).private / _FILE, data, mode=0o600)


def _read(directory: Location) -> tuple[dict[str, Person], dict[str, str]]:
    if not has_numbers(directory):
        return {}, {}
    data, size = read_bounded(ElectionFolder(directory).private / _FILE, MAX_ROLL_BYTES), len(Person._fields)
    try:
        stored = json.loads(data).items()
        people = {number: Person(*map(str, cells[:size])) for number, cells in stored}
        return people, {number: str(cells[size]) for number, cells in stored if cells[size:]}
    except (ValueError, TypeError, LookupError, AttributeError, RecursionError):
        raise StorageError("{path} is damaged. Restore it from a backup.", path=f"private/{_FILE}") from None


def keep_numbers(prepared: PreparedRoll, given: GivenNumbers, answers: Mapping[int, str]) -> PreparedRoll:
    """Return a roll that was numbered by its lines with everybody's earlier number, or else one that nobody has had.

    Raises `UnclearPeopleError`. Unlike a question on a column, this one cannot wait for the sealing: the import would
    part people from their voting codes and proxies.
    """
    if prepared.has_kept_numbers or not (prepared.numbered and given.people):
        return prepared
    lines = {prepared.numbered[number][0]: person for number, person in prepared.people().items()}
    kept, unclear = given.match(lines, answers)
    if unclear:
        raise _refusal(unclear)
    _note_unused_answers(answers, kept)
    unused = given.unused()
    numbers = {number: kept.get(row[0]) or next(unused) for number, row in prepared.numbered.items()}
    is_renumbered = any(old != new for old, new in numbers.items())
    if is_renumbered:
        plain_notice(
            Phrase(
                "The electors keep their earlier numbers, which no longer follow the table's lines. For letters and "
                "for the committee's check, use the roll that --save or `PreparedRoll.to_csv` writes."
            )
        )
    return replace(
        prepared,
        roll=replace(
            prepared.roll,
            entries=tuple(replace(voter, id=numbers[voter.id]) for voter in prepared.roll.entries),
        ),
        excluded=tuple(person._replace(voter="") for person in prepared.excluded),
        last_names={numbers[number]: name for number, name in prepared.last_names.items()},
        numbered={numbers[number]: row for number, row in prepared.numbered.items()},
        has_kept_numbers=True,
        is_renumbered=is_renumbered,
    )


def _note_unused_answers(answers: Mapping[int, str], kept: Mapping[int, str]) -> None:
    """Only a line that is asked about takes an answer. Refusing the others would stop a command that is run again."""
    if unused := [f"{line}={answer}" for line, answer in answers.items() if kept.get(line, NEW) != answer]:
        notice(
            "These answers on who is who were not followed: {answers}. Their lines raised no question. To decide "
            "such a number yourself, give the table a column voter_id.",
            answers=printable(", ".join(unused[:_MAX_SHOWN])),
        )


def _refusal(unclear: Sequence[UnclearPerson]) -> UnclearPeopleError:
    questions = [
        Phrase(
            "line {line} ({person}) may be the earlier elector {earlier}",
            line=each.line,
            person=printable(each.person.describe()),
            earlier=printable(" / ".join(f"{key} ({old.describe()})" for key, old in each.earlier.items())),
        )
        for each in unclear[:_MAX_SHOWN]
    ]
    advice = Phrase(
        "say who is who ({count:,} in all) with --number {line}={number}, --number {line}=new or --same-people, or in "
        "Python with the argument `numbers` of `import_roll`",
        count=len(unclear),
        line=str(unclear[0].line),
        number=printable(next(iter(unclear[0].earlier))),
    )
    error = roll_faults().error(Joined("; ", [*questions, advice]))
    refusal = UnclearPeopleError(error.phrase, check=error.check, subject=error.subject)
    refusal.unclear = unclear
    return refusal
