# SPDX-License-Identifier: GPL-3.0-or-later
"""Who holds which seat after a first round, and which seats are vacant, whatever the version of its record.

Spec: BOX-21
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from evote.manifest import Election, Question, SeatsRule
from evote.manifest.candidate_checks import person
from evote.phrases import Phrase
from evote.record.tally import AnyOutcome, QuestionOutcome
from evote.seats.mandates import double_mandates, elected_names
from evote.seats.strike_outs import order_names


@dataclass(frozen=True, slots=True)
class Filled:
    """A question of the first round, with one seat for each person.

    Attributes:
        elected: Who fills its seats.
        leaving: For each option that has not won as a whole, the places of those who do not stand again.
    """

    question: Question
    elected: tuple[str, ...]
    leaving: Mapping[str, set[int]]
    vacant: int


def fill_seats(sealed: Election, outcomes: Mapping[str, AnyOutcome]) -> dict[str, Filled]:
    """Return every question by name, as SEA-19 fills it; records of versions 1 and 2 did not apply that rule."""
    pairs, found = sealed.pairs, {}
    for contest in sealed.contests:
        members = elected_names(outcomes[pairs[contest.id]]) if contest.id in pairs else []
        for (name, question), outcome in zip(
            contest.by_name.items(), outcomes[contest.id].questions, strict=True
        ):
            found[name] = _filled(question, outcome, set(map(person, members)))
    return found


def _filled(question: Question, outcome: QuestionOutcome, members: set[tuple[str, ...]]) -> Filled:
    rule, elected, leaving = question.result, list[str](), {}
    for index, one in enumerate(question.options):
        names = [each.name for each in one.candidates]
        if one.id in outcome.winners:
            elected += names
            continue
        leaving[one.id] = {place for place, name in enumerate(names) if person(name) in members}
        if isinstance(rule, SeatsRule):
            struck, won = outcome.struck[index] if outcome.struck else [0] * len(names), outcome.lists[index]
            order = order_names(struck, won.votes, rule.struck)
            places = [place for place in order if place not in leaving[one.id]][: won.won]
            elected += [names[place] for place in places]
            leaving[one.id].update(places)
    vacant = rule.seats - len(elected) if isinstance(rule, SeatsRule) else outcome.vacant
    return Filled(question, tuple(elected), leaving, vacant)


def proclaimed_twice(
    sealed: Election, outcomes: Mapping[str, AnyOutcome], filled: Mapping[str, Filled]
) -> Iterator[Phrase]:
    """Say where the lawful seats differ from those of the record."""
    pairs = sealed.pairs
    for contest in map(sealed.contest, pairs):
        lawful = filled[sealed.question(contest.id)[0]].elected
        proclaimed = elected_names(outcomes[contest.id])
        for name in (name for name in proclaimed if name not in lawful):
            yield Phrase(
                "{name} was proclaimed both full member and substitute, and keeps only the full seat. The seat in "
                "{contest} goes to the next on that list or, if there is none, to the second round.",
                name=name,
                contest=contest.title,
            )
        for name in (name for name in lawful if name not in proclaimed):
            yield Phrase(
                "{name} is next on that list and takes the seat in {contest}; the bureau must proclaim this.",
                name=name,
                contest=contest.title,
            )
    for name, contests in double_mandates(sealed, outcomes):
        if pairs.get(contests[1]) != contests[0]:
            yield Phrase(
                "{name} was proclaimed in both {first} and {second}. If they can hold only one of these seats, the "
                "bureau must settle the other.",
                name=name,
                first=sealed.contest(contests[0]).title,
                second=sealed.contest(contests[1]).title,
            )
