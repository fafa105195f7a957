# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the people of a table of accounts on the electoral rolls."""

from __future__ import annotations

from collections.abc import Container, Iterable, Mapping

from evote._core.encoding.text_decoding import name_key
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH
from evote._core.record.roll import RegisteredVoter
from evote.office.readers.roll.numbering import FIRST_VOTER_NUMBER, GivenNumbers, Person, same_people
from evote.storage.tables.cell_text_cleaning import clean_cell, read_id
from evote.storage.tables.row_errors import BadLine


class RollIndex:
    """Looks up spreadsheet cells among the voter ids on the rolls of the site's elections."""

    def __init__(self, voters: Iterable[RegisteredVoter], given: GivenNumbers | None = None) -> None:
        self._given = given or GivenNumbers()
        self._names = {voter.id: voter.name for voter in voters}
        self.voters = self._names.keys()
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

    def names_without(self, voters: Container[str]) -> dict[str, str]:
        """Return the names of all other voters, by id."""
        return {voter: name for voter, name in self._names.items() if voter not in voters}

    def has_similar(self, cell: str) -> bool:
        """Tell whether a cell is on a roll, apart from leading zeros, letter case and the marks of a text cell."""
        return self._similar(cell) is not None

    def is_covered_by(self, names: Mapping[str, str]) -> bool:
        """Tell whether a table, given as its names by the cell of their id, may be the one that gave the rolls.

        It has every voter, so no id was mistyped. Most have the roll's name, so the ids are not other people's.
        """
        found = {voter: name for cell, name in names.items() if (voter := self._similar(cell))}
        if len(found) < len(self._by_normal_form):
            return False
        alike = sum(name_key(name) == name_key(self._names[voter]) for voter, name in found.items())
        return 2 * alike > len(found)

    def _similar(self, cell: str) -> str | None:
        return self._by_normal_form.get(self._normal_form(cell.strip().strip("='\""))) if cell else None

    def numbers_of(self, lines: Mapping[int, Person]) -> dict[int, str]:
        """Number the people of a table without ids as the roll did, which keeps numbers when it is imported again."""
        given = self._given
        counted = {str(number): line for number, line in enumerate(lines, FIRST_VOTER_NUMBER)}
        places = [
            counted[number]
            for number in given.present
            if number in counted and lines[counted[number]][:2] == given.people[number][:2]
        ]
        # Namesakes fit each other's lines, so the roll's own table must have been in this order too.
        if len(places) == len(given.present) and places == sorted(places):
            return {line: number for number, line in counted.items()}
        # This table may correct an address. `verify_name` refuses another name.
        numbers, unused = given.match(lines, same_people(given.match(lines, {})[1]))[0], given.unused()
        return {line: numbers.get(line) or next(unused) for line in lines}

    def verify_name(self, voter: str, name: str) -> None:
        """Raise `BadLine` unless the roll gives this name to an id that was only counted, not read."""
        if name_key(name) != name_key(self._names[voter]):
            raise BadLine(
                "without ids, {name} would be voter {voter}, who is {other} on the roll; "
                "load the file that gave the roll with the same options, or add the ids",
                name=name,
                voter=voter,
                other=self._names[voter],
            )

    @staticmethod
    def _normal_form(voter: str) -> str:
        return voter.casefold().lstrip("0")
