# SPDX-License-Identifier: GPL-3.0-or-later
"""Seats: worked examples, the real case, properties, refused input."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from fractions import Fraction
from itertools import count
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.seats.allocation import INCOMPLETE_RULES, LARGEST_REMAINDER, METHODS, Claim
from evote.errors import ParameterError, StateError
from evote.seats import ListTally, allocate_seats

LOCAL = ("most-votes", "most-candidates", "lot")
HOSPITAL = ("most-votes", "most-candidates", "oldest-candidate")
NAMES = "abcdefgh"


def tallies(
    votes: Sequence[int], candidates: Sequence[int], ranks: Sequence[tuple[int, ...]] = ()
) -> list[ListTally]:
    """Lists a, b, c, …; without `ranks` the candidates are ranked in the order of the lists."""
    number = count(1)
    ages = ranks or [tuple(next(number) for _ in range(k)) for k in candidates]
    return [ListTally(NAMES[i], v, candidates[i], ages[i]) for i, v in enumerate(votes)]


def test_seat_allocation_steps_show_every_average() -> None:
    found = allocate_seats(10, tallies((5214, 4106, 1903, 777), (10,) * 4), LOCAL)
    assert found.quotient == (12000, 10)
    assert found.by_quotient == (4, 3, 1, 0)
    ninth, tenth = found.steps
    assert ninth.claims == (
        Claim("a", 5214, 5),
        Claim("b", 4106, 4),
        Claim("c", 1903, 2),
        Claim("d", 777, 1),
    )
    assert (ninth.seat, ninth.winner, ninth.how, ninth.tied) == (9, "a", "average", ())
    assert (tenth.seat, tenth.winner, tenth.claims[0]) == (10, "b", Claim("a", 5214, 6))


def test_seat_allocation_step_names_tied_lists() -> None:
    (step,) = allocate_seats(2, tallies((40, 20, 1), (2, 2, 2)), LOCAL).steps
    assert (step.winner, step.how, step.tied) == ("a", "most-votes", ("a", "b"))


def test_seat_allocation_steps_show_every_remainder() -> None:
    lists = tallies((47, 16, 15, 22), (5,) * 4)
    found = allocate_seats(5, lists, LOCAL, method=LARGEST_REMAINDER)
    assert (found.quotient, found.by_quotient) == ((100, 5), (2, 0, 0, 1))
    fourth, fifth = found.steps
    assert fourth.claims == (Claim("a", 35, 5), Claim("b", 80, 5), Claim("c", 75, 5), Claim("d", 10, 5))
    assert (fourth.seat, fourth.winner, fourth.how, fourth.tied) == (4, "b", "remainder", ())
    assert fifth.claims == (Claim("a", 35, 5), Claim("c", 75, 5), Claim("d", 10, 5))  # b waits
    assert (fifth.seat, fifth.winner) == (5, "c")


def test_largest_remainder_starts_second_pass_when_seats_remain() -> None:
    lists = tallies((60, 30, 10), (1, 5, 5))
    found = allocate_seats(6, lists, LOCAL, method=LARGEST_REMAINDER, incomplete="second")
    assert (found.by_quotient, found.seats) == ((1, 1, 0), (1, 3, 2))
    b, c = Claim("b", 80, 6), Claim("c", 60, 6)
    assert [(step.claims, step.winner) for step in found.steps] == [((b, c), "b"), ((c,), "c")] * 2


def test_zero_votes_leave_all_seats_vacant() -> None:
    found = allocate_seats(2, tallies((0, 0), (2, 2)), LOCAL)
    assert (found.quotient, found.by_quotient, found.steps, found.vacant) == ((0, 2), (0, 0), (), 2)


def test_list_with_too_few_candidates_wins_unfillable_seats_only_if_they_stay_vacant() -> None:
    lists = tallies((60, 30, 10), (2, 5, 5))
    vacant = allocate_seats(5, lists, LOCAL)
    assert (vacant.by_quotient, vacant.won, vacant.seats) == ((3, 1, 0), (4, 1, 0), (2, 1, 0))
    second = allocate_seats(5, lists, LOCAL, incomplete="second")
    assert (second.by_quotient, second.won, second.seats) == ((2, 1, 0), (2, 3, 0), (2, 3, 0))
    assert [a.id for a in second.steps[0].claims] == ["b", "c"]


def test_seat_allocation_reproduces_cspm_2024_college_2() -> None:
    for fourth in range(592):
        votes = (3608, 2290, 800, fourth, 591 - fourth)
        found = allocate_seats(5, tallies(votes, (5,) * 5), LOCAL)
        assert (found.seats, found.by_quotient) == ((3, 2, 0, 0, 0), (2, 1, 0, 0, 0))
        assert [step.winner for step in found.steps] == ["a", "b"]


def test_quotient_seats_avoid_floating_point_error() -> None:
    assert int(9 / (9 / 7)) == 6  # what floats would do
    assert allocate_seats(7, tallies((9,), (7,)), LOCAL).by_quotient == (7,)


# --- properties -------------------------------------------------------------------------------------

SEATS = st.integers(1, 12)
INCOMPLETE = st.sampled_from(("vacant", "second"))
METHOD = st.sampled_from(METHODS)


@st.composite
def contests(draw: st.DrawFn) -> list[ListTally]:
    """Small numbers, so that ties, caps and zeros are frequent."""
    size = draw(st.integers(1, 5))
    votes = draw(st.lists(st.integers(0, 12) | st.integers(0, 5000), min_size=size, max_size=size))
    candidates = draw(st.lists(st.integers(0, 6), min_size=size, max_size=size))
    ages = iter(draw(st.permutations(range(1, sum(candidates) + 1))))
    return tallies(votes, candidates, [tuple(next(ages) for _ in range(k)) for k in candidates])


def dhondt(seats: int, claims: list[tuple[Any, str]]) -> dict[str, int]:
    """Sort all claims at once and take the first ones: knows neither quotient nor steps."""
    winners = [name for _, name in sorted(claims)[:seats]]
    return {name: winners.count(name) for name in NAMES}


@given(SEATS, contests(), st.permutations(NAMES[:5]), INCOMPLETE)
def test_highest_average_with_lots_matches_dhondt_oracle(
    seats: int, lists: list[ListTally], order: list[str], incomplete: str
) -> None:
    lots = [name for name in order if name in {entry.id for entry in lists}]
    found = allocate_seats(seats, lists, LOCAL, incomplete=incomplete, lots=lots)
    claims = [
        ((-Fraction(e.votes, d), -e.votes, -e.candidates, lots.index(e.id)), e.id)
        for e in lists
        for d in range(1, seats + 1)
        if e.votes and (incomplete == "vacant" or d <= e.candidates)
    ]
    expected = dhondt(seats, claims)
    assert found.seats == tuple(min(expected[e.id], e.candidates) for e in lists)
    assert sum(found.seats) + found.vacant == seats


@given(SEATS, contests(), INCOMPLETE, st.sampled_from((HOSPITAL, HOSPITAL[1:], HOSPITAL[2:])))
def test_highest_average_with_age_tie_break_matches_dhondt_oracle(
    seats: int, lists: list[ListTally], incomplete: str, rule: tuple[str, ...]
) -> None:
    found = allocate_seats(seats, lists, rule, incomplete=incomplete)

    def claim(e: ListTally, d: int) -> tuple[Any, ...]:
        age = e.ranks[d - 1] if d <= e.candidates else 1000
        keys = {"most-votes": -e.votes, "most-candidates": -e.candidates, "oldest-candidate": age}
        return (-Fraction(e.votes, d), *(keys[name] for name in rule))

    claims = [
        (claim(e, d), e.id)
        for e in lists
        for d in range(1, seats + 1)
        if e.votes and (incomplete == "vacant" or d <= e.candidates)
    ]
    expected = dhondt(seats, claims)
    assert found.seats == tuple(min(expected[e.id], e.candidates) for e in lists)


@given(SEATS, contests(), INCOMPLETE, METHOD)
def test_seat_allocation_needs_at_most_one_drawing_of_lots(
    seats: int, lists: list[ListTally], incomplete: str, method: str
) -> None:
    options = {"method": method, "incomplete": incomplete}
    try:
        found = allocate_seats(seats, lists, LOCAL, **options)
    except StateError as error:
        found = allocate_seats(seats, lists, LOCAL, **options, lots=error.subject.split(","))
        assert found.lots_used
    else:
        assert not found.lots_used


@given(SEATS, contests(), INCOMPLETE, METHOD, st.data())
def test_seat_allocation_is_independent_of_list_order(
    seats: int, lists: list[ListTally], incomplete: str, method: str, data: st.DataObject
) -> None:
    other = data.draw(st.permutations(lists))
    lots = [entry.id for entry in lists]
    first = allocate_seats(seats, lists, LOCAL, method=method, incomplete=incomplete, lots=lots)
    again = allocate_seats(seats, other, LOCAL, method=method, incomplete=incomplete, lots=lots)
    assert dict(zip(lots, first.seats, strict=True)) == {
        entry.id: filled for entry, filled in zip(other, again.seats, strict=True)
    }


@given(SEATS, contests(), INCOMPLETE, METHOD)
def test_seat_allocation_totals_and_steps_are_consistent(
    seats: int, lists: list[ListTally], incomplete: str, method: str
) -> None:
    lots = [entry.id for entry in lists]
    found = allocate_seats(seats, lists, LOCAL, method=method, incomplete=incomplete, lots=lots)
    assert sum(found.seats) + found.vacant == seats
    assert sum(found.won) == sum(found.by_quotient) + len(found.steps)
    for entry, filled in zip(lists, found.seats, strict=True):
        assert filled <= entry.candidates
        assert entry.votes or not filled
    for step in found.steps:
        greatest = max(Fraction(one.numerator, one.denominator) for one in step.claims)
        (winner,) = [one for one in step.claims if one.id == step.winner]
        assert Fraction(winner.numerator, winner.denominator) == greatest


@given(SEATS, contests(), METHOD)
def test_list_wins_at_least_its_quotient_seats(seats: int, lists: list[ListTally], method: str) -> None:
    lots = [entry.id for entry in lists]
    found = allocate_seats(seats, lists, LOCAL, method=method, lots=lots)
    total = sum(entry.votes for entry in lists)
    for entry, won in zip(lists, found.won, strict=True):
        if total:
            lower = entry.votes * seats // total
            assert won >= lower
            if method == LARGEST_REMAINDER:  # the quota rule, which averages may break upwards
                assert won <= lower + 1


# --- lots -------------------------------------------------------------------------------------------


@pytest.mark.parametrize("lots", [(), ("a",), ("c", "a")])
def test_seat_tie_without_complete_drawing_raises_state_error(lots: tuple[str, ...]) -> None:
    with pytest.raises(StateError) as caught:
        allocate_seats(1, tallies((10, 10, 1), (2, 2, 2)), LOCAL, lots=lots)
    assert (caught.value.check, caught.value.subject) == ("SEA-6", "a,b")


def test_seat_allocation_reports_unneeded_lots_as_unused() -> None:
    assert not allocate_seats(1, tallies((10, 9), (2, 2)), LOCAL, lots=("b", "a")).lots_used


def test_seat_tie_that_no_rule_breaks_raises_parameter_error() -> None:
    with pytest.raises(ParameterError) as caught:
        allocate_seats(1, tallies((10, 10, 1), (2, 2, 2)), LOCAL[:2])
    assert (caught.value.check, caught.value.subject) == ("SEA-5", "a,b")


# --- refused input: each one change away from the accepted call ---------------------------------------

GOOD: dict[str, Any] = {"seats": 2, "lists": tallies((40, 20), (2, 2)), "tie_rule": HOSPITAL}
A, B = GOOD["lists"]


def test_allocate_seats_accepts_valid_arguments() -> None:
    assert allocate_seats(**GOOD).seats == (2, 0)


@pytest.mark.parametrize(
    ("change", "check"),
    [
        ({"seats": 0}, "SEA-1"),
        ({"seats": -1}, "SEA-1"),
        ({"seats": 2.0}, "SEA-1"),
        ({"seats": True}, "SEA-1"),
        ({"lists": [A, replace(B, id="a")]}, "SEA-1"),
        ({"lists": [A, replace(B, votes=-1)]}, "SEA-1"),
        ({"lists": [A, replace(B, votes=20.0)]}, "SEA-1"),
        ({"lists": [A, replace(B, candidates=-2)]}, "SEA-1"),
        ({"lists": [A, replace(B, candidates=3)]}, "SEA-1"),
        ({"lists": [A, replace(B, ranks=())]}, "SEA-1"),
        ({"lists": [A, replace(B, ranks=(3,))]}, "SEA-1"),
        ({"lists": [A, replace(B, ranks=(3, 3))]}, "SEA-1"),
        ({"lists": [A, replace(B, ranks=(0, 3))]}, "SEA-1"),
        ({"lists": [A, replace(B, ranks=(2, 3))]}, "SEA-1"),
        ({"tie_rule": ("most-votes", "tallest-candidate")}, "SEA-5"),
        ({"tie_rule": ("most-votes", "most-votes")}, "SEA-5"),
        ({"tie_rule": ("lot", "most-votes")}, "SEA-5"),
        ({"lots": ("a", "x")}, "SEA-6"),
        ({"lots": ("a", "a")}, "SEA-6"),
        ({"incomplete": "third"}, "SEA-7"),
        ({"method": "lowest-average"}, "SEA-10"),
    ],
)
def test_allocate_seats_rejects_invalid_arguments(change: dict[str, Any], check: str) -> None:
    with pytest.raises(ParameterError) as caught:
        allocate_seats(**{**GOOD, **change})
    assert caught.value.check == check


def test_age_ranks_are_optional_without_age_tie_rule() -> None:
    lists = [replace(A, ranks=()), replace(B, ranks=())]
    assert allocate_seats(2, lists, LOCAL).seats == (2, 0)
    with pytest.raises(ParameterError) as caught:
        allocate_seats(2, [replace(A, ranks=(1,)), lists[1]], LOCAL)
    assert caught.value.check == "SEA-1"


def test_strike_outs_must_be_in_range_and_use_highest_average() -> None:
    rivals = [ListTally("a", 2, 3, struck=6), ListTally("b", 1, 3)]
    assert allocate_seats(2, rivals, ["lot"]).seats == (0, 2)  # every name of a is struck on every ballot
    for check, lists, method in (
        ("SEA-1", [ListTally("a", 2, 3, struck=7)], "highest-average"),
        ("SEA-1", [ListTally("a", 2, 3, struck=-1)], "highest-average"),
        ("SEA-10", rivals, "largest-remainder"),
    ):
        with pytest.raises(ParameterError) as caught:
            allocate_seats(2, lists, ["lot"], method=method)
        assert caught.value.check == check


def test_each_tie_rule_picks_its_expected_winner() -> None:
    """Three lists have an average of 10 for the last seat; the rule alone says which of them gets it."""
    lists = tallies((20, 10, 10), (2, 3, 2), ((5, 6), (2, 3, 4), (1, 7)))
    winners = {}
    rules = ("most-votes", "most-candidates", "oldest-candidate", "lot")
    for rule in rules:
        order = (rule,) if rule == "lot" else (rule, "lot")
        found = allocate_seats(2, lists, order, lots=("b", "a", "c"))
        winners[rule] = (found.steps[-1].winner, found.steps[-1].how)
    assert winners == {rule: (name, rule) for rule, name in zip(rules, "abcb", strict=True)}


def test_seats_a_list_cannot_fill_stay_vacant_or_go_to_other_lists_as_configured() -> None:
    lists = tallies((90, 10), (1, 3))
    filled = {rule: allocate_seats(3, lists, HOSPITAL, incomplete=rule).seats for rule in INCOMPLETE_RULES}
    assert filled == {"vacant": (1, 0), "second": (1, 2)}
