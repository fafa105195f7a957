# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the elector whom a mandate names by number, by name, or by both.

Spec: PRX-2
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping
from functools import cached_property
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import name_key
from evote.storage.tables.people.names import without_form_of_address
from evote.storage.tables.row_errors import BadLine

_LONGEST: Final = 400
_SHOWN: Final = 100
_STEM: Final = 4  # the letters by which a misspelt word is still recognised
_NUMBER_IN_TEXT: Final = re.compile(r"(?:\b[Nn][°º] ?)?([^\s(),:]*[0-9][^\s(),:]*)")
_BETWEEN_PEOPLE: Final = re.compile("[,;/+&]| et | and ")


class Found(NamedTuple):
    """An elector's id, and whether the name beside their number only resembles theirs."""

    voter: str
    is_in_doubt: bool = False


def number_key(number: str) -> str:
    """Return what stays of an id when a spreadsheet drops its leading zeros or changes its case."""
    return number.casefold().lstrip("0")


class VoterIndex:
    """Finds electors by id or by whole name, since a mandate on paper often has only the name.

    Args:
        names: Each elector's name, by id.
    """

    def __init__(self, names: Mapping[str, str]) -> None:
        self._names = names
        self._by_name: dict[tuple[str, ...], list[str]] = defaultdict(list)
        self._by_bare_name: dict[tuple[str, ...], list[str]] = defaultdict(list)
        for voter, name in names.items():
            if key := name_key(name):
                self._by_name[key].append(voter)
            if (bare := without_form_of_address(name)) != name:
                self._by_bare_name[name_key(bare)].append(voter)

    @cached_property
    def _by_number(self) -> Mapping[str, set[str]]:
        return _grouped((number_key(voter), voter) for voter in self._names)

    @cached_property
    def _by_word(self) -> Mapping[str, set[str]]:
        return _grouped(
            (word, voter) for key, voters in self._by_name.items() for word in key for voter in voters
        )

    @cached_property
    def _by_stem(self) -> Mapping[str, set[str]]:
        return _grouped((word[:_STEM], voter) for word, voters in self._by_word.items() for voter in voters)

    def numbered(self, cell: str) -> set[str]:
        """Return the electors whose id a cell is, or would be with other leading zeros or in another case."""
        if cell in self._names:
            return {cell}
        return self._by_number.get(number_key(cell), set()) if cell else set()

    def called(self, name: str, first_name: str = "") -> list[str]:
        """Return the electors who have this whole name, with or without a form of address."""
        written = name_key(_joined(first_name, name))
        if found := self._by_name.get(written):
            return found
        bare = name_key(_joined(without_form_of_address(first_name), without_form_of_address(name)))
        return self._by_name.get(bare) or self._by_bare_name.get(written, [])

    def candidates(self, cell: str) -> set[str]:
        """Return the electors whom a cell may stand for, even if it is only a part of their name."""
        if cell not in self._names and (called := self.called(cell[:_LONGEST])):
            return set(called)
        cell = self.people_in(cell[:_LONGEST])[0]
        if found := self.numbered(cell) or set(self.called(self._split(cell)[1])):
            return found
        words = name_key(without_form_of_address(cell))
        if not any(len(word) > 1 and word.isalpha() for word in words):
            return set()
        first, *others = sorted((self._by_word.get(word, set()) for word in words), key=len)
        return first.intersection(*others)

    def begins_name(self, cell: str) -> bool:
        """Tell whether a cell is how an elector's name begins, as a first name is."""
        return any(
            self._names[voter].casefold().startswith(cell.casefold()) for voter in self.candidates(cell)
        )

    def people_in(self, cell: str) -> list[str]:
        """Split a cell that lists several electors; return any other as it is."""
        parts = [part.strip() for part in _BETWEEN_PEOPLE.split(cell) if part.strip()]
        if len(parts) < 2 or cell in self._names or self.called(cell):
            return [cell]
        return parts if any(map(self.called, parts)) or all(map(self.numbered, parts)) else [cell]

    def find(self, name: str, first_name: str = "", number: str = "") -> Found:
        """Return the elector whom these cells name, or raise `BadLine`. Without a `number`, `name` may be one."""
        if not number:
            number, name = self._split(name)
        if not number:
            return Found(self._only_one_called(name, first_name))
        if name == number:
            name = ""
        written = _joined(first_name, name)
        voter = number if number in self._names else self._meant_by(number, name, first_name)
        namesakes = self.called(name, first_name)
        if voter in namesakes:
            return Found(voter)
        if not (name and namesakes):
            words = name_key(_joined(without_form_of_address(first_name), without_form_of_address(name)))
            if self._agrees(voter, words):
                return Found(voter)
            if self._is_closest(voter, words):
                return Found(voter, is_in_doubt=True)
        raise BadLine(
            "{voter} is {name}, not {written}", voter=voter, name=self._names[voter], written=written[:_SHOWN]
        )

    def _split(self, cell: str) -> tuple[str, str]:
        """Return the number and the name in a cell, such as «Maëlle Aubert (0041)»; either may be empty."""
        if cell in self._names:
            return cell, ""
        if not self.called(cell) and (found := _NUMBER_IN_TEXT.search(cell[:_LONGEST])):
            rest = (cell[: found.start()] + cell[found.end() :]).strip(" ()-–,:")
            if not rest or self.called(rest):
                return found[1], rest
        return "", cell

    def _meant_by(self, number: str, name: str, first_name: str) -> str:
        """Return the elector for a number that is no id. Other leading zeros will do only beside the whole name."""
        if len(confirmed := self.numbered(number).intersection(self.called(name, first_name))) == 1:
            return confirmed.pop()
        return self._only_one_called(number, "" if name else first_name)

    def _only_one_called(self, name: str, first_name: str) -> str:
        found, written = self.called(name, first_name), _joined(first_name, name)[:_SHOWN]
        if len(found) == 1:
            return found[0]
        if found:
            raise BadLine("several electors are called {name}; give the number", name=written)
        if len(likely := self.numbered(name) or self.candidates(written)) == 1:
            (voter,) = likely
            raise BadLine(
                "{written} is not on the roll; did you mean {voter} ({name})?",
                written=repr(written),
                voter=voter,
                name=self._names[voter],
            )
        if "@" in written:  # the roll has no addresses, so its owner may well be an elector
            raise BadLine(
                "{voter} is not on the roll; name electors by number or by whole name, not by email address",
                voter=repr(written),
            )
        raise BadLine("{voter} is not on the roll", voter=repr(written))

    def _agrees(self, voter: str, words: Collection[str]) -> bool:
        """Tell whether a name is an elector's in short, as in «Y. Benali», or with a further part."""
        name = self._names[voter]
        own = set(name_key(without_form_of_address(name)))
        if "@" in name or own <= set(words):  # the roll may show them under their address, or have no name
            return True
        return set(words) <= own | {word[0] for word in own}

    def _is_closest(self, voter: str, words: Collection[str]) -> bool:
        """Tell whether a name is more like this elector's than any other's, as a misspelt or a married name is."""
        shared = Counter[str]()
        for stem in {word[:_STEM] for word in words if len(word) > 2}:
            shared.update(self._by_stem.get(stem, ()))
        own = shared.pop(voter, 0)
        return own > max(shared.values(), default=0)


def _joined(first_name: str, name: str) -> str:
    """Return a name with the first name before it, unless it has that already."""
    if first_name and not set(name_key(first_name)) < set(name_key(name)):
        return f"{first_name} {name}".strip()
    return name


def _grouped(pairs: Iterable[tuple[str, str]]) -> Mapping[str, set[str]]:
    groups = defaultdict(set)
    for key, voter in pairs:
        groups[key].add(voter)
    return groups
