# SPDX-License-Identifier: GPL-3.0-or-later
"""ACT-3, ACT-4, MAN-12: both verifiers refuse totals that no voters on the roll can have made."""

from __future__ import annotations

from collections import Counter

import pytest

from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.protocol.encrypted_unit_totals import _fits_roll
from records.honest import sealed
from support.second_verifier import second_report
from support.simulator import contest


@pytest.mark.parametrize(
    ("roll", "weights", "until", "rule"),
    [
        pytest.param((12, 13), [2] * 6, "closed", "ACT-3", id="six absent voters weigh 1 together"),
        pytest.param((4, 6), [2, 2], "closed", "", id="each absent voter weighs 1"),
        pytest.param((2, 5), [2, 2], "closed", "ACT-3", id="weight is left over though all voted"),
        pytest.param((2, 5), [2, 3], "closed", "", id="all voted"),
        pytest.param((0, 5), [], "sealed", "MAN-12", id="a roll of nobody weighs something"),
        pytest.param((2, 2), [1] * 3, "open", "ACT-4", id="open, more ballots than voters"),
        pytest.param((4, 5), [2, 2], "open", "ACT-4", id="open, too little weight is left"),
        pytest.param(Counter({1: 3, 2: 1}), [2, 2], "open", "ACT-4", id="open, too many of one weight"),
        pytest.param(Counter({1: 1, 2: 1}), [1, 2], "open", "", id="open, all voted"),
    ],
)
def test_both_verifiers_reject_ballot_totals_only_when_impossible_for_the_roll(
    tmp_path, roll, weights: list[int], until: str, rule: str
) -> None:
    world = sealed(tmp_path, {"one-all": roll}, (contest("one", lists=1, seats=1),))
    world.open()
    for weight in weights:
        world.vote({"one-all": "a"}, weight)
    if until == "closed":
        world.close()
    first = [one.check for one in world.audit(until=until).failures]
    second = [one[0] for one in second_report(world.record.path, until).findings]
    assert first == second == [rule] * bool(rule)


@pytest.mark.parametrize(("voters", "weight", "fits"), [(2, 2, True), (2, 1, False), (0, 1, False)])
def test_marked_voters_weigh_at_least_their_number_and_nothing_if_there_are_none(
    voters: int, weight: int, fits: bool
) -> None:
    roll = RollCommitment.of("one-all", Counter({2: 5}), bytes(32), sealed=False)
    assert _fits_roll(roll, voters, weight, Counter()) is fits
