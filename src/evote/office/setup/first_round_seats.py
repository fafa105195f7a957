# SPDX-License-Identifier: GPL-3.0-or-later
"""Which seats a first round has filled, once nobody holds both a full member's and a substitute's seat.

Spec: BOX-21, SEA-19
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.record.tally import AnyOutcome, QuestionOutcome
from evote._core.seats.elected_candidates import double_mandates, elected_names, elected_places, order_names
from evote.phrases import Phrase


@dataclass(frozen=True, slots=True)
class FilledSeats:
    """Who won the seats of one first-round question, corrected so that nobody is both full member and substitute.

    Attributes:
        elected: The names of the winners.
        leaving: Option id -> positions of its candidates who do not stand again. Options that won whole are absent.
        vacant: The number of seats left vacant.
        reserved: How many of these are reserved, by category.
    """

    question: Question
    elected: tuple[str, ...]
    leaving: Mapping[str, set[int]]
    vacant: int
    reserved: Mapping[str, int]


def fill_seats(sealed: Election, outcomes: Mapping[str, AnyOutcome]) -> dict[str, FilledSeats]:
    """Allocate the seats of every question, by question name, under the one-seat-per-person rule (SEA-19).

    Records of versions 1 and 2 did not apply that rule.
    """
    pairs, found = sealed.pairs, {}
    for contest in sealed.contests:
        members = elected_names(outcomes[pairs[contest.id]]) if contest.id in pairs else []
        for (name, question), outcome in zip(
            contest.by_name.items(), outcomes[contest.id].questions, strict=True
        ):
            found[name] = _fill_question(question, outcome, set(map(name_key, members)))
    return found


def _fill_question(
    question: Question, outcome: QuestionOutcome, members: set[tuple[str, ...]]
) -> FilledSeats:
    """Allocate one question's seats, skipping `members`: the people who already won a full seat."""
    rule, elected, leaving = question.result, list[str](), {}
    reserved = Counter(question.reserved)
    for index, option in enumerate(question.options):
        names = [candidate.name for candidate in option.candidates]
        if option.id in outcome.winners:
            elected += names
            continue
        leaving[option.id] = {position for position, name in enumerate(names) if name_key(name) in members}
        if isinstance(rule, SeatsRule):
            struck, won = outcome.struck[index] if outcome.struck else [0] * len(names), outcome.lists[index]
            order = order_names(struck, won.votes, rule.struck)
            positions = [position for position in order if position not in leaving[option.id]][: won.won]
            if rule.reserved:
                positions = list(elected_places(question, outcome, index))
                reserved -= Counter(option.candidates[position].category or "" for position in positions)
            elected += [names[position] for position in positions]
            leaving[option.id].update(positions)
    vacant = rule.seats - len(elected) if isinstance(rule, SeatsRule) else outcome.vacant
    return FilledSeats(question, tuple(elected), leaving, vacant, reserved)


def double_seat_warnings(
    sealed: Election, outcomes: Mapping[str, AnyOutcome], filled: Mapping[str, FilledSeats]
) -> Iterator[Phrase]:
    """Yield a warning for each person proclaimed elected to two seats, and for each who inherits the freed seat."""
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
                "{name} is next on that list and takes the seat in {contest}; the committee must proclaim this.",
                name=name,
                contest=contest.title,
            )
    for name, contests in double_mandates(sealed, outcomes):
        if pairs.get(contests[1]) != contests[0]:
            yield Phrase(
                "{name} was proclaimed in both {first} and {second}. If they can hold only one of these seats, the "
                "committee must settle the other.",
                name=name,
                first=sealed.contest(contests[0]).title,
                second=sealed.contest(contests[1]).title,
            )
