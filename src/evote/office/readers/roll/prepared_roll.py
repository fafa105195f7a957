# SPDX-License-Identifier: GPL-3.0-or-later
"""A roll that was read from a table, with what the organiser should check before and after importing it."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Final, NamedTuple

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.contests import title_with_college
from evote._core.manifest.model import Election
from evote._core.record.roll import RegisteredVoter, Roll
from evote._internal.translatable_count_phrases import voters_in_words
from evote.languages import Language, translate
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.readers.roll.numbering import Person
from evote.office.readers.roll.unknown_labels import UnknownLabel
from evote.phrases import Joined, Phrase

_MAX_REASONS_SHOWN: Final = 30
_HEADINGS: Final = {  # the trustees' page must recognise them too, so they are not in the catalogue
    "en": ("voter_id", "name", "contests", "titles"),
    "fr": ("Identifiant", "Nom", "Scrutins", "Intitulés"),
}
_MAX_PEOPLE_SHOWN: Final = 50
_DIGEST_LENGTH: Final = 16


class Exclusion(NamedTuple):
    """A person who is in the table, but is not an elector.

    Attributes:
        line: Their line in the table.
        reason: The rule's reason, or else the values that made it apply.
        rule: The line of that rule.
    """

    line: int
    voter: str
    name: str
    reason: str
    rule: int


@dataclass(frozen=True, slots=True)
class PreparedRoll:
    """An electoral roll that is ready to be imported.

    Attributes:
        excluded: Those whom the rules leave out. The reasons are personal data.
        rules: The rules that were applied, without those that name individuals.
        sexes: (contest, "F", "M" or "" for unknown) -> number of electors; empty if the table has no such column.
        date_doubts: Those whose ballots would differ if the table's dates had the month first, as they may.
        last_names: Voter id -> last name, for those whose first name was in a column of its own.
        doubtful_lines: The lines of the table of which nobody has said whether they are people.
        unknown_labels: The questions that keep rows off the roll of a `RollBuilder`.
        doubts: What the review will say of the reading, each as language -> text.
        line_doubts: Those of the `doubts` that describe the `doubtful_lines`.
        numbered: Voter id -> their line, email address, college and whole row, if the table has no ids.
        has_kept_numbers: Whether such voters have their earlier numbers back. Until then, the ids count the rows.
        is_renumbered: Whether that has given anybody another number than their row's.
        is_copy: Whether this is a stored roll again, and no new reading. It then answers no stored question.
    """

    roll: Roll
    excluded: tuple[Exclusion, ...] = ()
    rules: EligibilityRules | None = None
    sexes: Mapping[tuple[str, str], int] = field(default_factory=dict)
    date_doubts: tuple[str, ...] = ()
    last_names: Mapping[str, str] = field(default_factory=dict)
    doubtful_lines: tuple[int, ...] = ()
    unknown_labels: tuple[UnknownLabel, ...] = ()
    doubts: tuple[Mapping[str, str], ...] = field(default=(), compare=False)
    line_doubts: tuple[Mapping[str, str], ...] = field(default=(), compare=False)
    numbered: Mapping[str, tuple[int, str, str, str]] = field(default_factory=dict, compare=False, repr=False)
    has_kept_numbers: bool = field(default=False, compare=False)
    is_renumbered: bool = field(default=False, compare=False)
    is_copy: bool = field(default=False, compare=False)

    def people(self) -> dict[str, Person]:
        """Return who each numbered voter is. It is made on demand, since it would slow the reading of a large roll."""
        rows = ((voter, self.numbered.get(voter.id)) for voter in self.roll.entries)
        people = {voter.id: Person(voter.name, row[1], "", row[2]) for voter, row in rows if row}
        alike = Counter(people.values())
        for number, person in people.items():
            if alike[person] > 1:
                digest = hashlib.sha256(self.numbered[number][3].encode(errors="replace")).hexdigest()
                people[number] = person._replace(row_digest=digest[:_DIGEST_LENGTH])
        return people

    def describe_colleges(self, election: Election) -> Iterator[Phrase]:
        """Say how many electors each college has, empty ones included."""
        college_of = {contest.id: contest.college for contest in election.contests}
        voters = Counter(
            college
            for voter in self.roll.entries
            for college in {college_of[slot.contest] for slot in voter.slots}
        )
        for college in dict.fromkeys(college_of.values()):
            yield Phrase("{college}: {voters}", college=college, voters=voters_in_words(voters[college]))

    def describe_weights(self) -> Phrase | None:
        """Say how many votes the electors have, each at their greatest weight, with warnings; None if each has one."""
        weights = [max(slot.weight for slot in voter.slots) for voter in self.roll.entries]
        if max(weights, default=1) == 1:
            return None
        votes = Phrase(
            "Votes are weighted: {total:,} in all, from {least:,} to {most:,} for one elector.",
            total=sum(weights),
            least=min(weights),
            most=max(weights),
        )
        limit = Phrase(
            "Majorities then count votes, not people: one that also needs a majority of the members, as under "
            "article 26 of the French law on co-ownership, is not supported."
        )
        return Joined(" ", [votes, limit, *self._describe_majority_holders()])

    def _describe_majority_holders(self) -> Iterator[Phrase]:
        totals = Counter[str]()
        for voter in self.roll.entries:
            for slot in voter.slots:
                totals[slot.contest] += slot.weight
        holders = dict.fromkeys(
            (voter.name or voter.id, slot.weight, totals[slot.contest])
            for voter in self.roll.entries
            for slot in voter.slots
            if slot.weight < totals[slot.contest] < 2 * slot.weight
        )
        for name, votes, total in holders:
            yield Phrase(
                "{name} holds more than half of the votes, {votes:,} of {total:,}. In a French co-ownership, "
                "article 22 reduces them to {others:,}, the sum of the others: if it applies, write that in the table.",
                name=name,
                votes=votes,
                total=total,
                others=total - votes,
            )

    def describe_dates(self) -> Phrase | None:
        """Name those whose ballots depend on the order of day and month; None if there is nobody."""
        if not (people := self.date_doubts):
            return None
        more = len(people) - _MAX_PEOPLE_SHOWN
        return Phrase(
            "Dates were read day first, but may have the month first. The rules would then decide "
            "otherwise for: {people}.",
            people=", ".join(people[:_MAX_PEOPLE_SHOWN]) + f" (+{more})" * (more > 0),
        )

    def describe_exclusions(self) -> Iterator[Phrase]:
        """Say how many people are excluded for each reason, the most frequent first."""
        for reason, people in Counter(person.reason for person in self.excluded).most_common(
            _MAX_REASONS_SHOWN
        ):
            yield Phrase(
                "{number:,} person is not an elector: {reason}",
                "{number:,} people are not electors: {reason}",
                people,
                reason=reason,
            )

    def exclusions_csv(self, language: Language = "en") -> bytes:
        """Return a table of those who are excluded, each with the reason."""
        headings = (
            Phrase("Line"),
            Phrase("Personal number"),
            Phrase("Name"),
            Phrase("Reason"),
            Phrase("Line of the rule"),
        )
        return write_table(
            [[translate(language, heading) for heading in headings], *self.excluded], separator=";", mark=True
        )

    def to_csv(self) -> bytes:
        """Return the roll as a plain table, which needs no rules or choices, for the committee's check (ATT-10)."""
        rows = ((voter.id, voter.name, _slots_cell(voter)) for voter in self.roll.entries)
        return write_table([("voter_id", "name", "contests"), *rows], separator=";", mark=True)

    def to_titled_csv(self, election: Election, language: Language) -> bytes:
        """Return `to_csv` for people: with headings in their language, and a last column of the contests' titles."""
        titles = {each.id: title_with_college(each.title, each.college, " – ") for each in election.contests}
        rows = (
            (
                voter.id,
                voter.name,
                _slots_cell(voter),
                " ; ".join(titles[slot.contest] for slot in voter.slots),
            )
            for voter in self.roll.entries
        )
        return write_table([_HEADINGS[language], *rows], separator=";", mark=True)


def _slots_cell(voter: RegisteredVoter) -> str:
    return ";".join(f"{slot.contest}:{slot.section}:{slot.weight}" for slot in voter.slots)
