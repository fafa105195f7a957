# SPDX-License-Identifier: GPL-3.0-or-later
"""Grouping the columns of a table of proxies by the person whom their cells name on each line."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from contextlib import suppress
from itertools import combinations
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote.office.readers.proxies.headings import Side, meaning_of
from evote.office.readers.proxies.voter_index import VoterIndex
from evote.storage.tables.cell_shapes import ColumnSample, Sample, Shape, cell_at
from evote.storage.tables.cell_text_cleaning import clean_name
from evote.storage.tables.common_columns import VOTER_ID
from evote.storage.tables.formats.sheet import MAX_COLUMNS
from evote.storage.tables.header import heading_words
from evote.storage.tables.row_errors import BadLine
from evote.storage.tables.voter_files import may_be_weights

_TICKS: Final = frozenset(
    {"", "x", "o", "n", "y", "oui", "non", "yes", "no", "vrai", "faux", "true", "false"}
)
_MOST_COLUMNS: Final = 24
_OPEN_SIDES: Final = (Side.UNKNOWN, Side.MEMBER)


def plain_cell(cells: Sequence[str], place: int | None) -> str:
    """Return a cleaned cell; "" if it is damaged."""
    with suppress(BadLine):
        return clean_name(", ".join(cell_at(cells, place)[:400].splitlines()))
    return ""


class Party:
    """The columns that name one person on each line. It starts as one column.

    Attributes:
        places: The index of its "number", "name" and "first_name", as far as it has them.
        side: Whom its headings speak of.
        electors: For each line of the sample, those whom it may name; None where it is empty.
        names_electors: Whether many of its cells do.
        is_whole: Whether it has whole names.
        may_be_counts: Whether it has only small numbers, which may be ids by chance.
        is_count: Whether, besides, it has a heading that suggests no id, such as «Voix» or «Lot».
    """

    def __init__(self, place: int, heading: str, sample: Sample, index: VoterIndex) -> None:
        self.meaning = meaning_of(heading)
        self.side, self.is_exact = self.meaning.side, self.meaning.is_exact
        self.cells = [plain_cell(row, place) for row in sample]
        self.electors = [index.candidates(cell) if cell else None for cell in self.cells]
        named = [cell for cell, found in zip(self.cells, self.electors, strict=True) if found]
        column = ColumnSample([[cell] for cell in self.cells], 0)
        self.names_electors = bool(named) and 3 * len(named) >= len(column.cells)
        self.is_whole = 2 * sum(bool(index.called(cell)) for cell in named) > len(named)
        self._has_first_names = 2 * sum(map(index.begins_name, named)) > len(named)
        self.may_be_counts = may_be_weights(column)
        is_unlike_ids = bool(heading) and not re.search(VOTER_ID.possible, heading_words(heading))
        self.is_count = self.may_be_counts and self.side is Side.UNKNOWN and is_unlike_ids
        has_numbers = all(map(index.numbered, named)) if named else column.shape in (Shape.NUMBER, Shape.CODE)
        self.places = {self.meaning.detail or ("number" if has_numbers else "name"): place}

    @property
    def place(self) -> int:
        """The index of the column that stands for it."""
        return self.places.get("name", min(self.places.values()))

    def has_room_for(self, other: Party) -> bool:
        """Tell whether it lacks all that another has."""
        return self.places.keys().isdisjoint(other.places)

    def add(self, other: Party) -> None:
        """Take the columns of another. Of two columns of names, one gives the first names."""
        if self._has_first_names and "name" in self.places and "name" in other.places:
            self.places["first_name"] = self.places.pop("name")
        for detail, place in other.places.items():
            self.places["first_name" if detail in self.places else detail] = place
        if self.side is Side.UNKNOWN or other.side not in _OPEN_SIDES:
            self.side = other.side
        self.electors = [
            theirs if own is None else (own & theirs if theirs else None) or own
            for own, theirs in zip(self.electors, other.electors, strict=True)
        ]
        self.names_electors |= other.names_electors
        self.is_whole |= other.is_whole or {"name", "first_name"} <= self.places.keys()
        self.may_be_counts &= other.may_be_counts

    def distance_to(self, other: Party) -> int:
        """Return how many columns away another is; 1 for a neighbour."""
        return min(abs(own - theirs) for own in self.places.values() for theirs in other.places.values())

    def agreement(self, other: Party) -> float:
        """Return the share of the lines on which the two may name the same elector, among those where both name one."""
        pairs = zip(self.electors, other.electors, strict=True)
        same = [not own.isdisjoint(theirs) for own, theirs in pairs if own and theirs]
        return sum(same) / len(same) if same else 0

    def may_be_joined_by(self, other: Party) -> bool:
        """Tell whether another may have this person's number, their name, or the rest of their name."""
        if self.side not in _OPEN_SIDES and other.side not in (*_OPEN_SIDES, self.side):
            return False
        if {"number"} in (self.places.keys(), other.places.keys()):
            return self.has_room_for(other) and not (self.is_count or other.is_count)
        if self.is_whole or other.is_whole or (self.places.keys() & other.places.keys()) - {"name"}:
            return False
        # Relatives often give each other their proxies, so the same last name twice is two people's.
        pairs = zip(self.cells, other.cells, strict=True)
        repeats = [name_key(own) == name_key(theirs) for own, theirs in pairs if own and theirs]
        return 2 * sum(repeats) < len(repeats)


def find_parties(
    headings: Sequence[str], sample: Sample, index: VoterIndex, chosen: Collection[int]
) -> list[Party]:
    """Return the people whom a table's lines name, each with their columns."""
    columns = [Party(place, heading, sample, index) for place, heading in enumerate(headings[:MAX_COLUMNS])]
    has_members = any(column.side is Side.MEMBER for column in columns)
    useful = [
        column
        for column in columns
        if column.place in chosen or _may_name_people(column, has_members=has_members)
    ]
    useful.sort(key=lambda column: (column.place not in chosen, column.side is Side.UNKNOWN))
    parties: list[Party] = []
    for column in sorted(
        useful[:_MOST_COLUMNS], key=lambda column: (not column.names_electors, column.place)
    ):
        # Columns that their headings give to one person are that person's, even if their cells disagree.
        owners = [party for party in parties if party.side is column.side and party.has_room_for(column)]
        if owners and column.side not in _OPEN_SIDES:
            min(owners, key=column.distance_to).add(column)
        else:
            parties.append(column)
    while pairs := [
        (one, other)
        for one, other in combinations(parties, 2)
        if one.may_be_joined_by(other) and one.agreement(other) >= 0.5
    ]:
        one, other = min(pairs, key=_order_of_joining)
        one.add(other)
        parties.remove(other)
    return parties


def _order_of_joining(pair: tuple[Party, Party]) -> tuple[float, bool, int]:
    """Make names whole first: a last name alone also fits a relative's number."""
    one, other = pair
    return -one.agreement(other), "number" in {*one.places, *other.places}, one.distance_to(other)


def _may_name_people(column: Party, *, has_members: bool) -> bool:
    """Leave out ticks, the numbers of the rows, and whatever neither its heading nor its cells speak for."""
    filled = [cell for cell in column.cells if cell]
    if has_members and column.side in (Side.REPRESENTED, Side.PROXY):
        is_ticked = bool(filled) and set(filled) <= {"0", "1"}
        if is_ticked or (column.side is Side.REPRESENTED and not column.names_electors):
            return False
    if column.names_electors:
        counts_rows = len(filled) > 1 and filled == [str(number + 1) for number in range(len(filled))]
        return not (counts_rows and column.side is Side.UNKNOWN)
    if filled and {heading_words(cell) for cell in filled} <= _TICKS:
        return False
    return column.is_exact
