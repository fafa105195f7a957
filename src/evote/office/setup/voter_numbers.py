# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembering who had which number, so that a roll without ids can be imported again.

The file holds names and addresses, so it is in `private/`, where the purge finds it.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Final

from evote._core.record.roll import RegisteredVoter
from evote.errors import ParameterError, StorageError
from evote.notices import notice, plain_notice
from evote.office.readers.roll.numbering import NEW, GivenNumbers, Person, UnclearPerson
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES, roll_faults
from evote.phrases import Joined, Phrase, printable
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

_FILE: Final = "voter-numbers.json"
_MAX_SHOWN: Final = 20


class UnclearPeopleError(ParameterError):
    """A roll was not imported, since nobody has said who the lines of `unclear` are."""

    unclear: Sequence[UnclearPerson] = ()


def given_numbers(directory: Location, voters: Iterable[RegisteredVoter]) -> GivenNumbers:
    """Return the numbers that were used, given the present roll. Of a roll with ids, only the names are known."""
    people, names = _read(directory), {voter.id: voter.name for voter in voters}
    for number, name in names.items():
        if number not in people or people[number].name != name:
            people[number] = Person(name)
    return GivenNumbers(people, [number for number in people if number in names])


def remember_numbers(directory: Location, given: GivenNumbers, people: Mapping[str, Person]) -> None:
    """Store the people of a roll by number, in their order, after those who have left."""
    left = {number: person for number, person in given.people.items() if number not in people}
    write_durably(
        ElectionFolder(directory).private / _FILE, json.dumps(left | dict(people)).encode(), mode=0o600
    )


def has_numbers(directory: Location) -> bool:
    """Tell whether a roll without ids was ever imported."""
    return is_file(ElectionFolder(directory).private / _FILE)


def carry_numbers(first: Location, second: Location) -> None:
    """Give a second round the numbers that the first has used."""
    if has_numbers(first):
        remember_numbers(second, GivenNumbers(), _read(first))


def _read(directory: Location) -> dict[str, Person]:
    if not has_numbers(directory):
        return {}
    data = read_bounded(ElectionFolder(directory).private / _FILE, MAX_ROLL_BYTES)
    try:
        return {number: Person(*map(str, cells)) for number, cells in json.loads(data).items()}
    except (ValueError, TypeError, AttributeError, RecursionError):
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
