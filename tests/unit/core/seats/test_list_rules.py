# SPDX-License-Identifier: GPL-3.0-or-later
"""SEA-30 to SEA-32: a threshold, a bonus, Sainte-Laguë and a tie for the youngest."""

from __future__ import annotations

import random
from fractions import Fraction

import pytest
from votelib.evaluate.core import Tie
from votelib.evaluate.proportional import HighestAverages, LargestRemainder
from votelib.evaluate.threshold import RelativeThreshold

from evote.errors import ParameterError
from evote.manifest import Contest, Threshold
from evote.seats import Allocation, ListTally, allocate_seats
from records.outcomes import random_contest
from support.list_rules import EXAMPLES

VOTELIB = {
    "highest-average": HighestAverages("d_hondt"),
    "sainte-lague": HighestAverages("sainte_lague"),
    "largest-remainder": LargestRemainder("hare"),
}


def allocate(contest: Contest, votes: dict[str, int]) -> Allocation:
    """A drawing of lots, if one is needed, is in alphabetical order."""
    lists = [
        ListTally(one.id, votes[one.id], len(one.candidates), tuple(each.age_rank for each in one.candidates))
        for one in contest.lists
    ]
    rules = {name: getattr(contest, name) for name in ("method", "incomplete", "threshold", "bonus_seats")}
    return allocate_seats(contest.seats, lists, contest.tie_rule, lots=sorted(votes), **rules)


@pytest.mark.parametrize("name", EXAMPLES)
def test_example_gives_its_seats(name: str) -> None:
    example = EXAMPLES[name]
    contest = example.contest()
    votes = {one.id: number for one, number in zip(contest.lists, example.votes, strict=True)}
    assert allocate(contest, votes).seats == example.filled


def test_seats_add_up_and_go_only_to_admitted_lists_in_any_order() -> None:
    source = random.Random(8)
    for _ in range(600):
        contest = random_contest(source)
        votes = {one.id: source.randint(0, source.choice((3, 12, 1000))) for one in contest.lists}
        found = allocate(contest, votes)
        assert sum(found.seats) + found.vacant == contest.seats
        least = contest.threshold.fraction * sum(votes.values()) if contest.threshold else 0
        is_strict = contest.threshold and contest.threshold.strict
        admitted = [
            number > 0 and (number > least if is_strict else number >= least) for number in votes.values()
        ]
        assert all(is_admitted or not won for is_admitted, won in zip(admitted, found.won, strict=True))
        is_undecided = contest.bonus_seats and [*votes.values()].count(max(votes.values())) > 1
        if contest.incomplete == "vacant":
            assert sum(found.won) == (contest.seats if any(admitted) and not is_undecided else 0)
        assert allocate(contest.replace(lists=contest.lists[::-1]), votes).seats == found.seats[::-1]


@pytest.mark.parametrize("method", VOTELIB)
def test_seats_agree_with_votelib(method: str) -> None:
    """It has no bonus, so it is asked to share the other seats."""
    source = random.Random(method)
    compared = 0
    for _ in range(300):
        votes = dict(zip("abcdefg", source.sample(range(1, 900), source.randint(2, 7)), strict=False))
        seats = source.randint(1, 30)
        bonus = 0 if method == "sainte-lague" else source.choice((0, seats // 4, seats // 2))
        share = Fraction(source.choice((3, 5, 10)), 100)
        is_strict = source.random() < 0.5
        admitted = RelativeThreshold(share, accept_equal=not is_strict).evaluate(votes)
        theirs = VOTELIB[method].evaluate({name: votes[name] for name in admitted}, seats - bonus)
        if any(isinstance(winner, Tie) for winner in theirs):
            continue
        expected = tuple(theirs.get(name, 0) + bonus * (votes[name] == max(votes.values())) for name in votes)
        lists = [ListTally(name, number, seats) for name, number in votes.items()]
        threshold = Threshold.more_than(share) if is_strict else share
        assert (
            allocate_seats(seats, lists, ["lot"], method=method, threshold=threshold, bonus_seats=bonus).seats
            == expected
        )
        compared += 1
    assert compared > 280


@pytest.mark.parametrize(
    ("check", "rules"),
    [
        ("SEA-30", {"threshold": Fraction(3, 5)}),
        ("SEA-30", {"threshold": Threshold.of_number(3)}),
        ("SEA-31", {"bonus_seats": 4}),
        ("SEA-31", {"bonus_seats": -1}),
        ("SEA-31", {"bonus_seats": 1, "method": "sainte-lague"}),
        ("SEA-31", {"bonus_seats": 1, "incomplete": "second"}),
        ("SEA-5", {"tie_rule": ["oldest-candidate", "youngest-candidate"]}),
    ],
)
def test_rules_that_do_not_fit_are_refused(check: str, rules: dict) -> None:
    with pytest.raises(ParameterError) as refusal:
        allocate_seats(3, [ListTally("a", 5, 1, (1,))], **{"tie_rule": ["lot"]} | rules)
    assert refusal.value.check == check


def test_tie_for_the_youngest_needs_ages() -> None:
    with pytest.raises(ParameterError, match="age rank"):
        allocate_seats(3, [ListTally("a", 5, 1)], ["youngest-candidate"])
