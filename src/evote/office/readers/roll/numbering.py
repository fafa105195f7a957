# SPDX-License-Identifier: GPL-3.0-or-later
"""Numbering the people of a table that has no ids, so that each keeps the number of an earlier import.

Proxies, voting codes, blocks and sign-in links hang on that number.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from dataclasses import dataclass, field
from difflib import SequenceMatcher
from itertools import count
from typing import Final, NamedTuple, TypeVar

from evote._core.encoding.text_decoding import name_key

FIRST_VOTER_NUMBER: Final = 1001
"""The id of the first voter of a table that has no ids."""
NEW: Final = "new"
"""The answer that a line is none of the earlier people."""
_MAX_SPELLINGS_COMPARED: Final = 100_000
_SIMILAR: Final = 0.85
_NATIONAL_DIGITS: Final = 9
_Key = TypeVar("_Key")


class Person(NamedTuple):
    """What a table says of who somebody is.

    `details`, such as a college, only tell namesakes apart. Where all four are alike, `row_digest` stands for the
    other cells, such as a date of birth, which are not kept.
    """

    name: str
    email: str = ""
    phone: str = ""
    details: str = ""
    row_digest: str = ""

    def describe(self) -> str:
        """Return all that is known, for a question."""
        return ", ".join(dict.fromkeys(filter(None, (self.name, self.email, self.phone, self.details))))


class UnclearPerson(NamedTuple):
    """A line that may be one of the `earlier` people, who are given by number."""

    line: int
    person: Person
    earlier: Mapping[str, Person]


class _Traits(NamedTuple):
    """A person in the form that is compared."""

    written: Person
    name: tuple[str, ...]
    email: str
    phone: str

    @classmethod
    def of(cls, person: Person) -> _Traits:
        # In an address that stands for a name, punctuation counts.
        name = (person.name.lower(),) if "@" in person.name else name_key(person.name)
        email = person.email.strip().lower().rpartition("<")[2].removesuffix(">").removeprefix("mailto:")
        return cls(person, name, email, re.sub(r"\D", "", person.phone)[-_NATIONAL_DIGITS:])

    def may_be(self, other: _Traits) -> bool:
        """Tell whether neither the names nor the contacts differ. An address that stands for a name is none."""
        is_nameless = "@" in self.written.name or "@" in other.written.name
        return (is_nameless or self.name == other.name) and not self.contradicts(other)

    def contradicts(self, other: _Traits) -> bool:
        if self.email and other.email:
            return self.email != other.email
        return bool(self.phone and other.phone) and self.phone != other.phone


_IDENTITIES: Final[tuple[Callable[[_Traits], object], ...]] = (
    lambda each: each.written,
    lambda each: each.email and (each.name, each.email),
    lambda each: each.phone and (each.name, each.phone),
    lambda each: each.written.details and (each.name, each.written.details),
    lambda each: each.name,
    lambda each: each.email,
)
"""What may identify a person, the surest first."""


@dataclass(frozen=True)
class GivenNumbers:
    """The numbers that an election has used.

    Attributes:
        people: By number, everybody who ever had one.
        present: The numbers on the present roll, in the order of its table.
    """

    people: Mapping[str, Person] = field(default_factory=dict)
    present: Collection[str] = ()

    def match(
        self, lines: Mapping[int, Person], answers: Mapping[int, str]
    ) -> tuple[dict[int, str], list[UnclearPerson]]:
        """Return the numbers of the lines that are earlier people, and the lines about which somebody must be asked.

        An answer is one of the numbers that the line's question offers, or `NEW`. Any other leaves the question open.
        """
        if not self.people:
            return {}, []
        if list(lines.values()) == [self.people.get(number) for number in self.present]:
            return dict(zip(lines, self.present, strict=True)), []  # even namesakes are where they were
        traits = {person: _Traits.of(person) for person in {*lines.values(), *self.people.values()}}
        new = {line: traits[person] for line, person in lines.items()}
        old = {number: traits[person] for number, person in self.people.items()}
        present = {number: old[number] for number in self.present if number in old}
        numbers = _sure_matches(new, present, old)
        used = set(numbers.values())
        free = _Unmatched({number: each for number, each in old.items() if number not in used}, present)
        waiting = [line for line in new if line not in numbers]
        by_spelling = len(waiting) * len(free.leaving) <= _MAX_SPELLINGS_COMPARED
        offers = {line: free.resembling(new[line], by_spelling=by_spelling) for line in waiting}
        for line, offered in offers.items():
            if (answer := answers.get(line, "")) in offered and answer not in used:
                numbers[line] = answer
                used.add(answer)
        unclear = [
            UnclearPerson(line, lines[line], {number: self.people[number] for number in offered})
            for line, offered in offers.items()
            if line not in numbers and answers.get(line) != NEW
            # Two lines that were given one number are a mistake, and do not make the second a new person.
            if answers.get(line) or not used.issuperset(offered)
            if offered
        ]
        return numbers, unclear

    def unused(self, taken: Collection[str] = ()) -> Iterator[str]:
        """Yield the numbers that nobody has had, and that are not `taken`. At sign-in, leading zeros do not count."""
        used = {number.lstrip("0") for number in (*self.people, *taken)}
        return (number for number in map(str, count(FIRST_VOTER_NUMBER)) if number not in used)


def same_people(unclear: Collection[UnclearPerson]) -> dict[int, str]:
    """Return the answers that each line is the earlier person, wherever they resemble only each other."""
    lines = defaultdict(list)
    for each in unclear:
        for number in each.earlier:
            lines[number].append(each)
    return {
        each.line: number
        for number, (each, *rivals) in lines.items()
        if not rivals and len(each.earlier) == 1
    }


def _sure_matches(
    new: Mapping[int, _Traits], present: Mapping[str, _Traits], old: Mapping[str, _Traits]
) -> dict[int, str]:
    """Pair the lines and numbers that alone have an identity, on either side."""
    numbers, used = dict[int, str](), set[str]()
    for identify in _IDENTITIES:
        wanted = {identify(each) for line, each in new.items() if line not in numbers}
        wanted &= {identify(each) for number, each in old.items() if number not in used}
        if not any(wanted):
            continue
        lines = _unique(new, identify, wanted)
        for earlier in (present, old) if len(present) < len(old) else (old,):
            for identity, number in _unique(earlier, identify, wanted).items():
                line = lines.get(identity)
                if line is None or line in numbers or number in used or not new[line].may_be(old[number]):
                    continue
                numbers[line] = number
                used.add(number)
    return numbers


def _unique(
    people: Mapping[_Key, _Traits], identify: Callable[[_Traits], object], wanted: Collection[object]
) -> dict[object, _Key]:
    keys = defaultdict(list)
    for key, each in people.items():
        if (identity := identify(each)) in wanted:
            keys[identity].append(key)
    return {identity: found[0] for identity, found in keys.items() if identity and len(found) == 1}


class _Unmatched:
    """The earlier people whom no line surely is."""

    def __init__(self, people: Mapping[str, _Traits], present: Collection[str]) -> None:
        self.leaving = {number: each for number, each in people.items() if number in present}
        self._index = defaultdict[object, list[str]](list)
        for number, each in people.items():
            for trait in filter(None, (each.name, each.email, each.phone)):
                self._index[trait].append(number)

    def resembling(self, person: _Traits, *, by_spelling: bool) -> list[str]:
        """Return the numbers of those with this name, address or phone; failing that, with a similar name."""
        traits = (person.name, person.email, person.phone)
        found = [number for trait in traits for number in self._index.get(trait, ())]
        if by_spelling and not found:
            found = [number for number, each in self.leaving.items() if _may_be_renamed(each, person)]
        return list(dict.fromkeys(found))


def _may_be_renamed(old: _Traits, new: _Traits) -> bool:
    """Tell whether a name may have been corrected, or changed in part, as by a marriage."""
    if not old.contradicts(new) and not set(old.name).isdisjoint(new.name):
        return True
    spelling = SequenceMatcher(None, " ".join(old.name), " ".join(new.name))
    return spelling.quick_ratio() >= _SIMILAR and spelling.ratio() >= _SIMILAR
