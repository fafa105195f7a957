# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats records as they are derived: methods, common lists, withheld contests, no votes, ties by lot."""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction

import pytest

from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.outcome_derivation import tie_subject
from evote._core.record.tally import SeatsRecord
from evote.errors import StateError, TallyMismatch, VerificationError
from evote.manifest import Contest, drawn_by_hand
from support.forgery import refused
from support.list_seats import derive_seats, tied_lists
from support.simulator import World, contest, draft, in_memory, sealed_manifest

AVERAGES, REMAINDERS = "highest-average", "largest-remainder"


@pytest.fixture(scope="module")
def election():
    """Any sealed election: only its id and origin are looked at."""
    plan = draft((contest("one"),))
    return World(in_memory(), sealed_manifest(plan, {"one-all": (3, 3)})).election


def shape(method: str = AVERAGES, *, lists: int = 3, seats: int = 5, **changes: object) -> Contest:
    return contest("one", lists=lists, seats=seats).replace(method=method, **changes)


def filled(seats: SeatsRecord) -> list[int]:
    return [one.seats for one in seats.lists]


@pytest.mark.parametrize("method", [AVERAGES, REMAINDERS])
@pytest.mark.parametrize("counts", [None, (7, 0, 0, 0), (0, 0, 0, 0)])
def test_contest_without_valid_votes_leaves_all_seats_vacant(
    election, method: str, counts: Sequence[int] | None
) -> None:
    one = shape(method)
    seats = derive_seats(election, one, counts, None)
    assert (seats.withheld, seats.vacant, seats.steps, seats.votes_cast) == (counts is None, 5, (), 0)
    assert seats.blank == (counts[0] if counts else 0)
    assert {(union.numerator, union.denominator) for union in seats.unions} == {(0, 1)}
    assert tied_lists(election, one, counts) == ()


def test_seat_allocation_steps_are_exact_fractions_for_both_methods(election) -> None:
    counts = (5, 3608, 2290, 800, 591)
    by_average = derive_seats(election, shape(lists=4), counts, None)
    assert (by_average.method, filled(by_average)) == (AVERAGES, [3, 2, 0, 0])
    fourth = [(one.numerator, one.denominator) for one in by_average.steps[0].claims]
    assert fourth == [(3608, 3), (2290, 2), (800, 1), (591, 1)]
    by_remainder = derive_seats(election, shape(REMAINDERS, lists=4), counts, None)
    assert (by_remainder.method, filled(by_remainder)) == (REMAINDERS, [2, 2, 1, 0])
    first, second = by_remainder.steps
    quotient = Fraction(7289, 5)
    assert [Fraction(one.numerator, one.denominator) for one in first.claims] == [
        3608 - 2 * quotient,
        2290 - quotient,
        800,
        591,
    ]
    assert (first.winner, first.decided_by, second.winner) == ("b", "remainder", "c")
    assert SeatsRecord.from_bytes(by_remainder.to_bytes()) == by_remainder


@pytest.mark.parametrize("method", [AVERAGES, REMAINDERS])
def test_single_list_takes_all_seats(election, method: str) -> None:
    assert filled(derive_seats(election, shape(method, lists=1), (3, 1), None)) == [5]


def test_joint_list_votes_are_split_between_unions_by_published_shares(election) -> None:
    one = shape()
    first, second, third = one.lists
    key = (
        Partner.make(name="X", parts=3),
        Partner.make(name="Y", parts=2),
        Partner.make(name="Union c", parts=1),
    )
    one = one.replace(lists=(first.replace(unions=key), second, third))
    seats = derive_seats(election, one, (0, 100, 40, 7), None)
    votes = {union.union: Fraction(union.numerator, union.denominator) for union in seats.unions}
    assert votes == {"X": 50, "Y": Fraction(100, 3), "Union c": Fraction(50, 3) + 7, "Union b": 40}
    assert sum(votes.values()) == seats.votes_cast
    equal = derive_seats(
        election, one.replace(lists=(first.replace(unions=(key[0].replace(parts=1), key[1].replace(parts=1))), second, third)),
        (0, 25, 0, 0), None,
    )  # fmt: skip
    assert [(u.union, u.numerator, u.denominator) for u in equal.unions[:2]] == [("X", 25, 2), ("Y", 25, 2)]


def by_hand(election, one: Contest, order: str, tied: str) -> Drawing:
    return drawn_by_hand(tie_subject(election, one.id, tuple(tied)), tuple(order), ("Ada",), "")


@pytest.mark.parametrize("method", [AVERAGES, REMAINDERS])
def test_drawing_of_lots_is_accepted_only_for_exact_seat_tie(election, method: str) -> None:
    one = shape(method, seats=2, tie_rule=("most-votes", "lot"))
    counts = (1, 10, 10, 10)
    assert tied_lists(election, one, counts) == ("a", "b", "c")
    with refused(StateError, "SEA-6", "a,b,c"):
        derive_seats(election, one, counts, None)
    drawing = by_hand(election, one, "cab", "abc")
    seats = derive_seats(election, one, counts, drawing)
    assert (filled(seats), seats.lots, seats.drawing) == ([1, 0, 1], ("c", "a", "b"), (drawing.digest(),))
    with refused(VerificationError, "LOT-1", "one"):
        derive_seats(election, one, counts, by_hand(election, one, "ca", "ac"))
    with refused(TallyMismatch, "SEA-8", "one"):
        derive_seats(election, one, (1, 12, 11, 10), drawing)
    with refused(TallyMismatch, "SEA-8", "one"):
        derive_seats(election, one, None, drawing)


def test_lists_eliminated_by_earlier_tie_rule_are_excluded_from_drawing(election) -> None:
    """Four lists share the average; votes leave two of them, and only these are drawn."""
    one = shape(lists=4, seats=5, tie_rule=("most-votes", "lot"))
    counts = (0, 20, 20, 10, 10)  # by quotient 1, 1, 0, 0; then 10, 10, 10, 10 for three seats: a and b
    seats = derive_seats(election, one, counts, by_hand(election, one, "dc", "cd"))
    assert tied_lists(election, one, counts) == ("c", "d")
    assert filled(seats) == [2, 2, 0, 1]
    assert seats.steps[-1].decided_by == "lot"
