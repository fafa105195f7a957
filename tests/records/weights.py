# SPDX-License-Identifier: GPL-3.0-or-later
"""Elections in which weights or few people would tell how somebody voted: what the seal must not hold, and lies on it."""

from __future__ import annotations

import copy
from collections import Counter
from pathlib import Path

from evote._core.manifest.roll_commitment import RollCommitment
from records.honest import Election, sealed
from support.simulator import contest


def name_a_weight_of_nobody(world: Election) -> None:
    """Tell a voter that they weigh 3, and encrypt by a roll on which somebody does."""
    honest, other = world.election, copy.copy(world.election)
    other.__dict__.pop("_weights", None)
    first, second = honest.manifest.roll
    roll = (RollCommitment.of(first.unit, Counter({1: 8, 3: 8}), first.root, sealed=True), second)
    object.__setattr__(other, "manifest", honest.manifest.replace(roll=roll))
    world.election = other
    world.vote({"one-x": "b"}, 3)
    world.election = honest


def exchange_weights(world: Election) -> None:
    """Mark two voters of weight 1 and one of 4 where ballots weigh 2, 2 and 2."""
    world.close({**world.count_ballots(), "one-all": Counter({1: 2, 4: 1})})


def three_weights(folder: Path) -> Election:
    """Return an election with votes that weigh 2 each, of voters who weigh 1, 2 or 4."""
    world = sealed(folder, {"one-all": Counter({1: 3, 2: 3, 4: 3})}, (contest("one", seats=1),))
    world.open()
    world.vote({"one-all": "aab"}, 2)
    return world


def with_a_rare_weight(folder: Path) -> Election:
    """Return an election in which one voter alone has their weight."""
    rolls = {"one-all": Counter({1: 9, 5: 1})}
    return sealed(folder, rolls, (contest("one", accept_small=False),), minimum=3)


def with_a_lone_voter(folder: Path) -> Election:
    """Return an election with a unit of one voter beside another one."""
    rolls = {"one-x": Counter({1: 9}), "one-y": Counter({1: 1})}
    return sealed(folder, rolls, (contest("one", sections=("x", "y"), accept_small=False),), minimum=3)
