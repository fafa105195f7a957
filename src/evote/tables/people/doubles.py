# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the lines of a table that give one person twice."""

from __future__ import annotations

from array import array
from collections import defaultdict
from collections.abc import Collection, Iterator
from functools import cached_property
from itertools import pairwise
from typing import Final, NamedTuple

from evote.encoding.text_decoding import name_key

_SEPARATOR: Final = "\x1f"


class Entry(NamedTuple):
    """What tells a line's person from the others."""

    line: int
    voter_id: str
    address: str
    name: str


def person_key(name: str, address: str) -> tuple[tuple[str, ...], str]:
    """Return what two lines have in common if they give one person: the name in any spelling, and the address."""
    return name_key(name), address.strip().lower()


class Doubles:
    """Collects the people of a table, and then tells who is there twice.

    The same name and address twice is a double, with or without ids. Without ids, so is the same name where one of the
    lines has no address. Namesakes with different addresses are two people, and so are relatives who share one.
    """

    def __init__(self, *, has_ids: bool) -> None:
        self._has_ids = has_ids
        # Most people have no double, so they are packed: an object for each would add a fifth to an import's memory.
        self._hashes, self._ends, self._texts = array("q"), array("Q", [0]), bytearray()

    def add(self, line: int, voter_id: str, address: str, name: str) -> None:
        """Note one line's person. In a table with ids, only those who have an address are to be added."""
        address = address.lower()
        self._hashes.append(hash(address if self._has_ids else name_key(name)))
        self._texts += f"{line}{_SEPARATOR}{voter_id}{_SEPARATOR}{address}{_SEPARATOR}{name}".encode(
            errors="replace"
        )
        self._ends.append(len(self._texts))

    @cached_property
    def _groups(self) -> list[list[Entry]]:
        """The entries that have the same hash as another, together."""
        repeated = {one for one, following in pairwise(sorted(self._hashes)) if one == following}
        groups = defaultdict(list)
        for index, key in enumerate(self._hashes):
            if key in repeated:
                line, *cells = (
                    self._texts[self._ends[index] : self._ends[index + 1]].decode().split(_SEPARATOR, 3)
                )
                groups[key].append(Entry(int(line), *cells))
        return list(groups.values())

    @property
    def has_any(self) -> bool:
        """Whether any two lines may be one person's. Like the methods below, it is for after the last `add`."""
        return bool(self._groups)

    def find(self, ignored: Collection[int]) -> Iterator[tuple[Entry, int]]:
        """Yield each double, with the first line of that person. The same id twice is left for the import to refuse."""
        for namesakes in self._namesakes(ignored):
            firsts: dict[str, Entry] = {}
            for entry in namesakes:
                first = firsts.get(entry.address) or firsts.get("")
                if first is None and not entry.address and firsts:
                    first = namesakes[0]
                if first is None:
                    firsts[entry.address] = entry
                elif not self._has_ids or first.voter_id.casefold() != entry.voter_id.casefold():
                    yield entry, first.line

    def namesakes(self, ignored: Collection[int]) -> list[str]:
        """Return the names that, in a table without ids, are on several lines with different addresses."""
        return [
            entries[0].name
            for entries in self._namesakes(ignored)
            if len({entry.address for entry in entries} - {""}) > 1 and "@" not in entries[0].name
        ]

    def _namesakes(self, ignored: Collection[int]) -> Iterator[list[Entry]]:
        for group in self._groups:
            by_name = defaultdict(list)
            for entry in group:
                if entry.line not in ignored:
                    by_name[name_key(entry.name)].append(entry)
            yield from (entries for entries in by_name.values() if len(entries) > 1)
