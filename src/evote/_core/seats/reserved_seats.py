# SPDX-License-Identifier: GPL-3.0-or-later
"""Who fills the seats that the lists have won, when some seats are reserved for a category of staff.

Spec: SEA-23
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from fractions import Fraction
from typing import NamedTuple

from evote._core.manifest.ballot_options import Candidate
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.seats.elected_candidates import order_names


class Contender(NamedTuple):
    """A candidate who can take a seat, with the index and mean votes of their list, and their own votes."""

    party: int
    mean: Fraction
    votes: int
    person: Candidate


class ReservedStep(NamedTuple):
    """A reserved seat that the ordinary rules did not fill: who takes it, and who gives way, if anybody."""

    category: str
    entering: Contender | None
    leaving: Contender | None


def contenders(
    question: Question, votes: Sequence[int], struck: Sequence[Sequence[int]], full_members: Collection[str]
) -> list[list[Contender]]:
    """Return each list's candidates in the order in which they take seats, without full members (SEA-14, SEA-19)."""
    rule = question.result.struck if isinstance(question.result, SeatsRule) else ""
    lists = []
    for party, (option, ballots, times) in enumerate(zip(question.options, votes, struck, strict=True)):
        mean = ballots - Fraction(sum(times), len(times))
        lists.append(
            [
                Contender(party, mean, ballots - times[place], option.candidates[place])
                for place in order_names(times, ballots, rule)
                if option.candidates[place].name not in full_members
            ]
        )
    return lists


def fill_reserved_seats(
    question: Question, lists: Sequence[Sequence[Contender]], won: Sequence[int]
) -> tuple[list[list[str]], list[ReservedStep]]:
    """Return the names elected from each list, given the seats that it has won, and what the reservations changed."""
    elected = {each for people, seats in zip(lists, won, strict=True) for each in people[:seats]}
    spare = question.seats - len(elected)
    steps = []
    for category, seats in question.reserved.items():
        for _ in range(seats - sum(each.person.category == category for each in elected)):
            step = _next_step(category, question, lists, elected, has_spare_seat=spare > 0)
            if step.leaving:
                elected.remove(step.leaving)
            else:
                spare -= 1
            if step.entering:
                elected.add(step.entering)
            steps.append(step)
    return [[each.person.name for each in people if each in elected] for people in lists], steps


def _next_step(
    category: str,
    question: Question,
    lists: Sequence[Sequence[Contender]],
    elected: Collection[Contender],
    *,
    has_spare_seat: bool,
) -> ReservedStep:
    held = Counter(each.person.category for each in elected)
    needed = {name for name, seats in question.reserved.items() if held[name] <= seats}
    # 1. Each list's last member who can give way, and its first candidate of the category.
    last: dict[int, Contender] = {}
    first: dict[int, Contender] = {}
    for each in (each for people in lists for each in people):
        if each in elected and each.person.category not in needed:
            last[each.party] = each
        elif each not in elected and each.person.category == category and each.votes > 0:
            first.setdefault(each.party, each)
    # 2. Lists keep their number of seats wherever that is possible.
    by_age = question.reserved_to == "oldest-candidate"
    entering = max(
        first.values(),
        key=lambda each: (each.party in last, 0 if by_age else each.votes, -each.person.age_order),
        default=None,
    )
    if entering and entering.party in last:
        return ReservedStep(category, entering, last[entering.party])
    # 3. Otherwise a seat that nobody fills is used, or the one held with the lowest average.
    filled = Counter(each.party for each in elected)
    leaving = min(
        () if has_spare_seat else last.values(),
        key=lambda each: (Fraction(each.mean, filled[each.party]), each.mean, -each.person.age_order),
        default=None,
    )
    return ReservedStep(category, entering, leaving)
