# SPDX-License-Identifier: GPL-3.0-or-later
"""Audit of the hourly turnout in a closing act."""

from __future__ import annotations

from collections import Counter

import pytest

from evote._core.record import paths
from evote._core.record.signed_acts import HOUR, Closing, ContestTurnout, TurnoutCell
from evote.errors import VerificationError
from evote.verify.signed_acts import verify_turnout
from support.forgery import refused
from support.simulator import CLOSES, OPENS, World, contest, draft, in_memory, sealed_manifest

END = CLOSES + HOUR
VOTES = {"one-all": ["a"] * 6, "two-x": ["a"] * 2, "two-y": ["b"] * 2}
ONE = ((OPENS, OPENS + HOUR, 3), (OPENS + HOUR, END, 3))
TWO = ((OPENS, END, 4),)


def turnout(contest_id: str, *cells: tuple[int, int, int]) -> ContestTurnout:
    return ContestTurnout.make(
        contest=contest_id,
        cells=tuple(TurnoutCell.make(start=start, end=end, voters=voters) for start, end, voters in cells),
    )


@pytest.fixture(scope="module")
def voted() -> World:
    plan = draft((contest("one"), contest("two", sections=("x", "y"))), minimum=3)
    manifest = sealed_manifest(plan, dict.fromkeys(VOTES, (9, 9)))
    world = World(in_memory(), manifest)
    world.open()
    world.publish([world.encrypt(unit, choice) for unit, choices in VOTES.items() for choice in choices])
    return world


def checks(voted: World, *turnouts: ContestTurnout) -> list[str]:
    world = voted.copy(in_memory())
    world.close(turnout=turnouts)
    return [one.check for one in world.audit(until="closed").failures]


def test_correct_hourly_turnout_passes_audit(voted) -> None:
    assert checks(voted, turnout("one", *ONE), turnout("two", *TWO)) == []


@pytest.mark.parametrize(
    "one",
    [
        (ONE[0], (OPENS + HOUR, END, 4)),  # another sum
        ((OPENS, OPENS + HOUR, 2), (OPENS + HOUR, END, 4)),  # fewer than the minimum
        ((OPENS, OPENS + HOUR, 6), (OPENS + HOUR, END, 0)),  # nobody is fewer than the minimum
        (ONE[0], (OPENS + 2 * HOUR, END, 3)),  # a gap
        (ONE[0], (OPENS, END, 3)),  # an overlap
        (ONE[0], (OPENS + HOUR, OPENS + HOUR, 3)),  # no time at all
        ((OPENS - HOUR, OPENS + HOUR, 3), ONE[1]),  # from before the opening
        ((OPENS + HOUR, OPENS + 2 * HOUR, 3), (OPENS + 2 * HOUR, END, 3)),  # from after it
        (ONE[0], (OPENS + HOUR, END + HOUR, 3)),  # until after the end
        (ONE[0], (OPENS + HOUR, CLOSES, 3)),  # until before the end
    ],
)
def test_inconsistent_hourly_turnout_fails_audit(voted, one) -> None:
    assert checks(voted, turnout("one", *one), turnout("two", *TWO)) == ["ACT-9"]


@pytest.mark.parametrize(
    "contests", [("one",), ("two", "one"), ("one", "one"), ("one", "three"), ("one", "two", "two")]
)
def test_turnout_with_missing_repeated_or_unordered_contests_fails_audit(voted, contests) -> None:
    cells = {"one": ONE, "two": TWO}
    assert checks(voted, *(turnout(one, *cells.get(one, TWO)) for one in contests)) == ["ACT-9"]


def test_empty_period_between_consecutive_ones_is_rejected(voted) -> None:
    world = voted.copy(in_memory())
    cells = (ONE[0], (OPENS + HOUR, OPENS + HOUR, 3), ONE[1])
    marks = {"one-all": (9, 9), "two-x": (2, 2), "two-y": (2, 2)}
    world.close(marks, turnout=(turnout("one", *cells), turnout("two", *TWO)))
    with refused(VerificationError, "ACT-9", "one"):
        verify_turnout(world.election.manifest, world.record.read(paths.CLOSE, Closing))


def test_ballots_cast_by_proxy_may_equal_the_marks_but_not_exceed_them() -> None:
    """PRX-4. The roll and the limit would allow ten."""
    manifest = sealed_manifest(draft((contest("one"),), proxy_limit=1), {"one-all": Counter({1: 20})})
    world = World(in_memory(), manifest)
    world.open()
    world.close({"one-all": Counter({1: 4})})
    act = world.record.read(paths.CLOSE, Closing)
    (stated,) = act.turnout
    verify_turnout(manifest, act.replace(turnout=(stated.replace(represented=4),)))
    with refused(VerificationError, "PRX-4", "one"):
        verify_turnout(manifest, act.replace(turnout=(stated.replace(represented=5),)))
