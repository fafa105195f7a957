# SPDX-License-Identifier: GPL-3.0-or-later
"""Says who is who when a table with ids replaces a roll. Its people may have had other ids, and its ids other people.

A table without ids needs none of this, since `GivenNumbers.match` gives everybody their earlier number.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from functools import cached_property
from typing import Final

from evote._core.encoding.text_decoding import name_key
from evote.office.readers.roll.numbering import NEW, GivenNumbers, Person, UnclearPerson
from evote.office.readers.roll.prepared_roll import PreparedRoll

_MAX_TWINS_OFFERED: Final = 20


@dataclass(frozen=True)
class Reload:
    """How the people of a new table relate to those who were `given` an id before.

    Attributes:
        people: The table's people, by id.
        earlier: New id -> earlier id, for those who surely are, or were said to be, an earlier person.
        guessed: The same, for those who only may be. Nothing follows them to another id.
        unclear: The questions about the `guessed`.
        is_numbered: Whether the table had no ids.
    """

    given: GivenNumbers
    people: Mapping[str, Person]
    earlier: Mapping[str, str]
    guessed: Mapping[str, str] = field(default_factory=dict)
    unclear: Sequence[UnclearPerson] = ()
    is_numbered: bool = False

    @classmethod
    def by_id(cls, given: GivenNumbers, people: Mapping[str, Person]) -> Reload:
        """Return the reload of a table without ids, in which every earlier person was given their earlier one."""
        earlier = {voter: voter for voter in people if voter in given.people}
        return cls(given, people, earlier, is_numbered=True)

    @cached_property
    def moves(self) -> dict[str, str]:
        """Earlier id -> new id, where they differ. Whoever has left, and whose id is taken, gets an unused one."""
        moves = {old: new for new, old in self.earlier.items() if old != new}
        placed, unused = set(self.earlier.values()), self.given.unused(self.people)
        for voter in self.people:
            if voter in self.given.people and voter not in placed and self.guessed.get(voter) != voter:
                moves[voter] = next(unused)
        return moves

    @property
    def leaving(self) -> list[str]:
        """The ids on the present roll of those whom the table lacks."""
        staying = set(self.earlier.values()) | {
            old
            for new, old in self.guessed.items()
            if old == new or is_named_alike(self.given.people[old], self.people[new])
        }
        return [voter for voter in self.given.present if voter not in staying]

    def questions_on(self, voters: Collection[str]) -> list[UnclearPerson]:
        """Return the questions that concern one of these earlier ids, on which something hangs."""
        return [each for each in self.unclear if any(voter in voters for voter in each.earlier)]

    def applied_to(self, prepared: PreparedRoll) -> IdentifiedRoll:
        """Return the table's roll, for an import that follows this reload."""
        return IdentifiedRoll(*(getattr(prepared, each.name) for each in fields(PreparedRoll)), reload=self)


@dataclass(frozen=True, slots=True)
class IdentifiedRoll(PreparedRoll):
    """A roll from a front end that knows its people's addresses, and has asked who is who."""

    reload: Reload = field(kw_only=True, compare=False, repr=False)


def identify(
    given: GivenNumbers,
    people: Mapping[str, Person],
    lines: Iterable[int],
    answers: Mapping[int, str],
    parties: Collection[str] = (),
) -> Reload:
    """Find the earlier people among a table's, who are on these `lines`.

    Args:
        answers: As in `GivenNumbers.match`.
        parties: The earlier ids of those who give or hold a proxy. Another name under such an id is never taken for a
            correction, since a relative may have the same address.
    """
    old = given.people
    if not old:
        return Reload(given, people, {})

    # 1. Those who have the same id, name and address.
    same_name = {
        voter for voter, person in people.items() if voter in old and is_named_alike(old[voter], person)
    }
    # Unless most people keep their id, that a few do is chance, and does not tell namesakes apart.
    are_ids_kept = 2 * len(same_name) > min(len(given.present), len(people))
    if same_name and not are_ids_kept:
        same_name -= _namesakes(old) | _namesakes(people)
    sure = {
        voter: voter
        for voter in given.present
        if voter in same_name and old[voter].email.lower() == people[voter].email.lower()
    }
    ids = {line: voter for line, voter in zip(lines, people, strict=False) if voter not in sure}
    if not ids:
        return Reload(given, people, sure)

    # 2. Those who are recognised under any id. Where ids are kept, a similar spelling under another one means nothing,
    # and `match` looks for that only among the present.
    twins = defaultdict[Person, list[str]](list)
    for voter, person in old.items():
        # Each line is offered all who are alike, and a roll may give everybody one placeholder for a name.
        if voter not in sure and len(twins[person]) < _MAX_TWINS_OFFERED:
            twins[person].append(voter)
    rest = {voter: person for person, alike in twins.items() for voter in alike}
    leaving = [] if are_ids_kept else [voter for voter in given.present if voter in rest]
    found, unclear = GivenNumbers(rest, leaving).match({line: people[ids[line]] for line in ids}, {})
    offers = {each.line: list(each.earlier) for each in unclear}
    old_namesakes, new_namesakes = (_namesakes(rest), _namesakes(people)) if found else (set(), set())
    for line, voter in found.items():
        # A name alone will not do if one elector leaves and another comes, each with an id of their own.
        has_new_id = not are_ids_kept or voter in people
        is_unique = voter not in old_namesakes and ids[line] not in new_namesakes
        alike = twins[old[voter]]  # `match` pairs these by their order, which a new column of ids may change
        if len(alike) == 1 and (_share_contact(old[voter], people[ids[line]]) or (has_new_id and is_unique)):
            sure[ids[line]] = voter
        else:
            offers[line] = [voter, *alike]

    # 3. Those who have the same id, and either the same name or the same address.
    claimed, present = set(sure.values()), set(given.present)
    for voter in ids.values():
        if voter not in old or voter in claimed or (voter in sure and voter not in present):
            continue
        may_be_renamed = are_ids_kept and voter not in sure and voter not in parties
        if voter in same_name or (may_be_renamed and _share_contact(old[voter], people[voter])):
            sure[voter] = voter
    open_ids = {line: voter for line, voter in ids.items() if voter not in sure}
    return _with_answers(Reload(given, people, sure), open_ids, offers, answers)


def _with_answers(
    reload: Reload, ids: Mapping[int, str], offers: Mapping[int, Sequence[str]], answers: Mapping[int, str]
) -> Reload:
    """Settle the lines that may be the earlier holder of their id, or somebody whom they resemble."""
    old, earlier, unclear = reload.given.people, dict(reload.earlier), []
    free = old.keys() - earlier.values()
    for line, voter in ids.items():
        candidates = {each: old[each] for each in (voter, *offers.get(line, ())) if each in free}
        unclear.append(UnclearPerson(line, reload.people[voter], candidates))
    for line, _, offered in unclear:
        if (answer := answers.get(line, "")) in offered and answer in free:
            earlier[ids[line]] = answer
            free.remove(answer)
    unclear = [
        each
        for each in unclear
        if ids[each.line] not in earlier and answers.get(each.line) != NEW and each.earlier
        # Two lines that were given one id are a mistake, and do not make the second a new person.
        if answers.get(each.line) or not free.isdisjoint(each.earlier)
    ]
    guessed = {ids[each.line]: ids[each.line] for each in unclear if ids[each.line] in free}
    free -= guessed.keys()
    for line, _, offered in unclear:
        if ids[line] not in guessed and (guess := next(filter(free.__contains__, offered), None)):
            guessed[ids[line]] = guess
            free.remove(guess)
    return replace(reload, earlier=earlier, guessed=guessed, unclear=unclear)


def with_present_addresses(
    given: GivenNumbers, corrected: Mapping[str, Person], table: Iterable[Person]
) -> GivenNumbers:
    """Return the earlier people as they were `corrected` since, unless the table still has their former address."""
    if not corrected:
        return given
    listed, people = {_name_and_address(person) for person in table}, dict(given.people)
    for voter, person in corrected.items():
        if voter in people and _name_and_address(people[voter]) not in listed:
            people[voter] = person
    return replace(given, people=people)


def _name_and_address(person: Person) -> object:
    return name_key(person.name), person.email.lower() or person.phone


def is_named_alike(old: Person, new: Person) -> bool:
    """Tell whether two names do not differ. A roll may give none, and an id is then all that is known."""
    return old.name == new.name or not (old.name and new.name) or name_key(old.name) == name_key(new.name)


def _share_contact(old: Person, new: Person) -> bool:
    if old.email and new.email:
        return old.email.lower() == new.email.lower()
    return bool(old.phone) and old.phone == new.phone


def _namesakes(people: Mapping[str, Person]) -> set[str]:
    names = {voter: name_key(person.name) for voter, person in people.items() if person.name}
    counts = Counter(names.values())
    return {voter for voter, name in names.items() if counts[name] > 1}
