# SPDX-License-Identifier: GPL-3.0-or-later
"""Votes in the clear, and their count. This imports nothing from evote, and follows the specification's definitions."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field
from fractions import Fraction
from itertools import permutations
from random import Random
from typing import Any

GRADES = ("Good", "Fair", "Poor")
Vote = Any
"""None is the blank vote. Otherwise, by kind of question:

lists, strike-outs  a list, and the candidates who are struck out on it
people              the names that are ticked
motion, grades      one option
ranking             all options, the preferred one first
judgment            a grade for each option
"""


@dataclass(frozen=True)
class Question:
    """A question. `options` has each one's candidates; a person is their own only candidate, and an answer has none."""

    title: str
    kind: str
    options: dict[str, tuple[str, ...]]
    seats: int = 0

    @property
    def has_lists(self) -> bool:
        return self.kind in ("lists", "strike-outs")

    @property
    def people(self) -> list[str]:
        return [person for candidates in self.options.values() for person in candidates]


@dataclass(frozen=True)
class Ballot:
    """A contest. Its `quorum` is "everybody" if all electors must vote, or "half-valid" for a works council's."""

    title: str
    questions: tuple[Question, ...]
    quorum: str = ""


@dataclass
class Count:
    """The result of one question.

    Attributes:
        votes: Each option's votes. For a ranking or a judgment, its row of the published table.
        elected: Those who win whatever the tie rule; for a motion its answer, and for grades the median.
        tied: Each option that is tied for the last seat, with the person who would take it.
    """

    blank: int
    votes: dict[str, Any]
    struck: Counter[str] = field(default_factory=Counter)
    has_quorum: bool = True
    elected: list[str] = field(default_factory=list)
    tied: dict[str, str] = field(default_factory=dict)


def random_vote(question: Question, random: Random, blank_share: float) -> Vote:
    names = list(question.options)
    if random.random() < blank_share:
        return None
    if question.has_lists:
        chosen = random.choice(names)
        strikes = question.kind == "strike-outs" and random.random() < 0.3
        return chosen, [random.choice(question.options[chosen])] if strikes else []
    if question.kind == "people":
        return random.sample(names, random.randint(1, question.seats))
    if question.kind == "ranking":
        return random.sample(names, len(names))
    if question.kind == "judgment":
        return {name: random.choice(GRADES) for name in names}
    return random.choice(names)


def count(ballot: Ballot, cast: Sequence[tuple[int, Sequence[Vote]]], registered: int) -> list[Count]:
    """Count the ballots of one contest, each given as its weight and its votes; `registered` is the roll's weight."""
    counts = []
    for place, question in enumerate(ballot.questions):
        votes = [answers[place] for weight, answers in cast for _ in range(weight)]
        valid = [vote for vote in votes if vote is not None]
        result = _add_up(question, valid, blank=len(votes) - len(valid))
        if ballot.quorum == "everybody":
            result.has_quorum = len(votes) == registered
        elif ballot.quorum == "half-valid":
            result.has_quorum = 2 * len(valid) >= registered
        if result.has_quorum and valid:
            _decide(question, result)
        counts.append(result)
    return counts


def _add_up(question: Question, valid: list[Vote], blank: int) -> Count:
    names, struck = list(question.options), Counter[str]()
    if question.kind == "ranking":
        votes = {a: [sum(vote.index(a) < vote.index(b) for vote in valid) for b in names] for a in names}
    elif question.kind == "judgment":
        votes = {name: [sum(vote[name] == grade for vote in valid) for grade in GRADES] for name in names}
    elif question.has_lists:
        votes = {name: sum(chosen == name for chosen, _ in valid) for name in names}
        struck.update(person for _, people in valid for person in people)
    elif question.kind == "people":
        votes = {name: sum(name in vote for vote in valid) for name in names}
    else:
        votes = {name: valid.count(name) for name in names}
    return Count(blank, votes, struck)


def _decide(question: Question, result: Count) -> None:
    votes = result.votes
    if question.kind == "motion":
        result.elected = [name for name in votes if 2 * votes[name] > sum(votes.values())]
        return
    if question.kind == "grades":
        given = [name for name in votes for _ in range(votes[name])]
        result.elected = [given[len(given) // 2]]
        return
    claims = sorted(_claims(question, result), key=lambda claim: claim[0], reverse=True)
    winning, others = claims[: question.seats], claims[question.seats :]
    last = winning[-1][0]
    if others and others[0][0] == last:
        result.tied = {option: person for strength, option, person in claims if strength == last}
        winning = [claim for claim in winning if claim[0] != last]
    result.elected = [person for _, _, person in winning]


def _claims(question: Question, result: Count) -> list[tuple[Any, str, str]]:
    """Return every claim to a seat as its strength, its option and its person."""
    votes = result.votes
    if question.has_lists:
        return [claim for name in votes if votes[name] for claim in _list_claims(question, result, name)]
    if question.kind == "ranking":
        paths = _strongest_paths(votes)
        return [(all(paths[a, b] >= paths[b, a] for b in votes if b != a), a, a) for a in votes]
    if question.kind == "judgment":
        return [(_majority_value(votes[name]), name, name) for name in votes]
    return [(votes[name], name, name) for name in votes if votes[name]]


def _list_claims(question: Question, result: Count, name: str) -> list[tuple[Any, str, str]]:
    """Highest averages, and then most votes. Names that a tenth have struck out go behind (SEA-13, SEA-14)."""
    people, ballots, struck = question.options[name], result.votes[name], result.struck
    mean = ballots - Fraction(sum(struck[person] for person in people), len(people))
    order = sorted(people, key=lambda person: struck[person] if 10 * struck[person] >= ballots else 0)
    return [((mean / seat, mean), name, person) for seat, person in enumerate(order, 1)]


def _strongest_paths(table: dict[str, list[int]]) -> dict[tuple[str, str], int]:
    """Schulze's method."""
    prefer = {(a, b): number for a, row in table.items() for b, number in zip(table, row, strict=True)}
    paths = {(a, b): prefer[a, b] if prefer[a, b] > prefer[b, a] else 0 for a, b in prefer}
    for through, a, b in permutations(table, 3):
        paths[a, b] = max(paths[a, b], min(paths[a, through], paths[through, b]))
    return paths


def _majority_value(profile: list[int]) -> list[int]:
    """Return the median grades that appear as median votes are set aside one by one; a greater list is better."""
    given = [-place for place, number in enumerate(profile) for _ in range(number)]
    return [given.pop(len(given) // 2) for _ in range(len(given))]
