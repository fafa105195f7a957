# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the lines of a table that give one person twice."""

from __future__ import annotations

import re
from array import array
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Sequence
from functools import cached_property, lru_cache
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import name_key
from evote.storage.tables.header import Header, heading_words

_SEPARATOR: Final = "\x1f"
_BIRTH_HEADING: Final = re.compile(
    "(date (de )?)?naiss(ance)?|ne( ?e)? le|ddn|date of birth|birth ?(date|day)|born( on)?|d ?o ?b"
    "|geburts(datum|tag)|geboortedatum|fecha (de )?nacimiento|data (di nascita|de nascimento)"
)
_DATE_PART: Final = re.compile(r"[1-9][0-9]*|[^\W\d]{3,}")


class Entry(NamedTuple):
    """What tells a line's person from the others."""

    line: int
    voter_id: str
    address: str
    birth: str
    name: str


def person_key(name: str, address: str) -> tuple[tuple[str, ...], str]:
    """Return what two lines have in common if they give one person: the name in any spelling, and the address."""
    return name_key(name), address.strip().lower()


def birth_place(header: Header) -> int | None:
    """Return the index of the dates of birth, even if the import does not read them."""
    words = map(heading_words, header.headings)
    return next((place for place, each in enumerate(words) if _BIRTH_HEADING.fullmatch(each)), None)


def _birth_key(cell: str) -> str:
    """Return what «10/03/1980» and «1980-3-10» have in common; "" for a cell such as «unknown»."""
    key = " ".join(sorted(_DATE_PART.findall(cell[:40].lower())))
    return key if key[:1].isdigit() else ""


def repeated_hashes(hashes: Sequence[int]) -> set[int]:
    """Return the hashes that occur more than once, except 0, which stands for none."""
    return {key for key, times in Counter(hashes).items() if times > 1} - {0}


class Doubles:
    """Collects the people of a table, and then tells who is there twice.

    The same name and address twice is a double, with or without ids. Without ids, so is the same name where one of the
    lines has no address. Relatives who share an address are two people.
    """

    def __init__(self, *, has_ids: bool) -> None:
        self._has_ids = has_ids
        # Most people have no double, so they are packed: an object for each would add a fifth to an import's memory.
        self._hashes, self._ends, self._texts = array("q"), array("Q", [0]), bytearray()
        self._birth_hashes = array("q")
        self._birth_key = lru_cache(1 << 14)(_birth_key)  # in a large roll, many share a date

    def add(self, line: int, voter_id: str, address: str, name: str, birth: str = "") -> None:
        """Note one line's person."""
        address, birth = address.lower(), birth and self._birth_key(birth)
        if self._has_ids and not (address or birth):
            return
        key = name_key(name) if birth or not self._has_ids else ()
        self._hashes.append(hash(address if self._has_ids else key) if address or not self._has_ids else 0)
        self._birth_hashes.append(hash((key, birth)) if birth else 0)
        self._texts += _SEPARATOR.join((str(line), voter_id, address, birth, name)).encode(errors="replace")
        self._ends.append(len(self._texts))

    @cached_property
    def _groups(self) -> list[list[Entry]]:
        return self._grouped(self._hashes)

    @cached_property
    def _birth_groups(self) -> list[list[Entry]]:
        return self._grouped(self._birth_hashes)

    def _grouped(self, hashes: Sequence[int]) -> list[list[Entry]]:
        """Return the entries that have the same hash as another, together."""
        repeated = repeated_hashes(hashes)
        groups = defaultdict(list)
        for index, key in enumerate(hashes):
            if key in repeated:
                line, *cells = (
                    self._texts[self._ends[index] : self._ends[index + 1]].decode().split(_SEPARATOR, 4)
                )
                groups[key].append(Entry(int(line), *cells))
        return list(groups.values())

    @property
    def has_any(self) -> bool:
        """Whether any two lines may be one person's. Like the methods below, it is for after the last `add`."""
        return bool(self._groups or self._birth_groups)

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

    def same_births(self, ignored: Collection[int]) -> Iterator[tuple[Entry, int]]:
        """Yield each entry with the name and the date of birth of an earlier line, and that line."""
        for group in self._birth_groups:
            entries = [entry for entry in group if entry.line not in ignored]
            for entry in entries[1:]:
                if not self._has_ids or entry.voter_id.casefold() != entries[0].voter_id.casefold():
                    yield entry, entries[0].line

    def namesakes(self, ignored: Collection[int]) -> Iterator[tuple[Entry, int]]:
        """Yield each entry that only its address tells from an earlier line, and that line."""
        for first, *others in self._namesakes(ignored):
            for entry in others:
                if (
                    entry.address != first.address
                    and "@" not in entry.name
                    and not (entry.birth and first.birth)
                ):
                    yield entry, first.line

    def _namesakes(self, ignored: Collection[int]) -> Iterator[list[Entry]]:
        for group in self._groups:
            by_name = defaultdict(list)
            for entry in group:
                if entry.line not in ignored:
                    by_name[name_key(entry.name)].append(entry)
            yield from (entries for entries in by_name.values() if len(entries) > 1)
