# SPDX-License-Identifier: GPL-3.0-or-later
"""Which candidates fill a list's seats, given strike-outs and the rule that a full member takes no substitute's seat.

Spec: SEA-14, SEA-19, SEA-27
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import NamedTuple

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.substitute_contest_pairing import is_proportional
from evote._core.record.tally import AnyOutcome, QuestionOutcome


class DoubleMandate(NamedTuple):
    """A person who is elected in two contests of one electoral college, such as full member and substitute.

    The full members' contest comes first, if it is known.
    """

    name: str
    contests: tuple[str, str]


def elected_names(outcome: AnyOutcome) -> list[str]:
    """Return the names of the candidates who are elected from a contest's lists."""
    return [name for question in outcome.questions for result in question.lists for name in result.elected]


def list_substitutes(option: Option, filled: int, per_seat: int) -> tuple[str, ...]:
    """Return the substitutes of a list that fills `filled` seats; fewer than are due if it is too short (SEA-27)."""
    return tuple(candidate.name for candidate in option.candidates[filled : filled * (1 + per_seat)])


def elected_places(question: Question, outcome: QuestionOutcome, index: int) -> tuple[int, ...]:
    """Return the positions, from 0, of the elected candidates of list number `index`, in seat order."""
    return tuple(place for place, elected in _seat_offers(question, outcome, index) if elected)


def passed_over_places(
    question: Question, outcome: QuestionOutcome, index: int, full_members: Collection[str] = ()
) -> tuple[int, ...]:
    """Return the list positions of candidates skipped for a substitute's seat as they were elected full members.

    With reserved seats others are skipped too, so the names of the `full_members` must be given.
    """
    if question.reserved:
        people = question.options[index].candidates
        skipped: list[int] = []
        for turn, (place, _) in enumerate(_seat_offers(question, outcome, index)):
            if people[place].name in full_members and turn - len(skipped) < outcome.lists[index].won:
                skipped.append(place)
        return tuple(skipped)
    return tuple(place for place, elected in _seat_offers(question, outcome, index) if not elected)


def _seat_offers(question: Question, outcome: QuestionOutcome, index: int) -> Iterator[tuple[int, bool]]:
    """Yield the position of each candidate who is in line for one of their list's seats, and whether they took it."""
    if not isinstance(question.result, SeatsRule):
        return
    people = question.options[index].candidates
    won = outcome.lists[index]
    filled = 0
    struck = outcome.struck[index] if outcome.struck else [0] * len(people)
    for place in order_names(struck, won.votes, question.result.struck):
        if filled == won.won and not question.reserved:  # a reserved seat may come on top of those won
            return
        elected = filled < won.seats and won.elected[filled] == people[place].name
        filled += elected
        yield place, elected


def double_mandates(election: Election, outcomes: Mapping[str, AnyOutcome]) -> list[DoubleMandate]:
    """Return the people who are elected in two contests of one electoral college (SEA-22).

    This can happen only if the contests are not paired as those of full members and substitutes.

    Args:
        outcomes: By contest id.
    """
    pairs = {frozenset(pair): (pair[1], pair[0]) for pair in election.pairs.items()}
    college = {
        contest.id: (contest.body, contest.college)
        for contest in election.contests
        if is_proportional(contest)
    }
    college |= {substitutes: college[full] for full, substitutes in pairs.values()}
    seats = defaultdict(list)
    for contest in filter(outcomes.__contains__, college):
        for name in dict.fromkeys(elected_names(outcomes[contest])):
            seats[college[contest], name].append(contest)
    return [
        DoubleMandate(name, pairs.get(frozenset(contests[:2]), (contests[0], contests[1])))
        for (_, name), contests in seats.items()
        if len(contests) > 1
    ]


def is_demoted(struck: int, ballots: int) -> bool:
    """Tell whether voters struck out a candidate's name on at least a tenth of the ballots for their list."""
    return struck > 0 and 10 * struck >= ballots


def order_names(struck: Sequence[int], ballots: int, rule: str) -> tuple[int, ...]:
    """Return a list's candidates, as positions from 0, in the order in which they take seats after strike-outs.

    Args:
        struck: How often each name was struck out.
        ballots: The list's ballots.
        rule: "behind" moves only demoted names; "by-votes" ranks all names once one is demoted.
    """
    demoted = [is_demoted(count, ballots) for count in struck]
    counted = [any(demoted)] * len(struck) if rule == "by-votes" else demoted
    return tuple(sorted(range(len(struck)), key=lambda place: struck[place] if counted[place] else 0))
