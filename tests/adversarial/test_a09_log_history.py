# SPDX-License-Identifier: GPL-3.0-or-later
"""A9: the log is truncated, forked or rewritten; any earlier checkpoint detects it."""

from __future__ import annotations

import shutil

import pytest

from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Kind
from evote.errors import BoardInconsistency
from support.folders import copy_folder
from support.simulator import World, small_world


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    made = small_world(
        tmp_path_factory.mktemp("a9") / "w", votes={"one-all": ["a", "b", "a"], "two-x": ["c"]}
    )
    assert made.audit(until="open").verified
    return made


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


def refuse(world: World, earlier: Checkpoint) -> None:
    """The rewritten log is whole in itself; what it said before convicts it."""
    world.reader().verify_log()
    with pytest.raises(BoardInconsistency) as caught:
        world.reader().verify_extends(earlier)
    assert caught.value.check == "BRD-15"


def test_appended_log_is_consistent_with_earlier_checkpoint(world) -> None:
    earlier = world.reader().checkpoint
    world.reader().verify_extends(earlier)
    world.publish([world.encrypt("two-y", "a")])
    world.reader().verify_extends(earlier)


def test_truncated_log_is_rejected_against_earlier_checkpoint(world) -> None:
    earlier = world.reader().checkpoint
    world.carry_upwards(world.items()[:-1])
    refuse(world, earlier)


def test_forked_log_of_same_size_is_rejected_against_earlier_checkpoint(world) -> None:
    earlier = world.reader().checkpoint
    world.carry_upwards([*world.items()[:-1], (Kind.BALLOT, world.encrypt("one-all", "c"))])
    assert world.reader().checkpoint.size == earlier.size
    refuse(world, earlier)


def test_longer_forked_log_is_rejected_against_earlier_checkpoint(world) -> None:
    earlier = world.reader().checkpoint
    more = [(Kind.BALLOT, world.encrypt("one-all", choice)) for choice in ("c", "c", "c")]
    world.carry_upwards([*world.items()[:-1], *more])
    assert world.reader().checkpoint.size > earlier.size
    refuse(world, earlier)


def test_reordered_log_is_rejected_against_earlier_checkpoint(world) -> None:
    earlier = world.reader().checkpoint
    seal, opening, *ballots = world.items()
    world.carry_upwards([seal, opening, *reversed(ballots)])
    refuse(world, earlier)


def test_checkpoint_with_another_log_origin_is_rejected(world) -> None:
    here = world.reader().checkpoint
    refuse(world, Checkpoint("vote.example.org/other", here.size, here.root))


def test_audit_rejects_stale_checkpoint_with_current_log_files(world) -> None:
    old = (world.record.path / "checkpoint").read_bytes()
    world.publish([world.encrypt("two-y", "a")])
    assert world.audit(until="open").verified
    world.write("checkpoint", old)
    assert {one.check for one in world.audit(until="open").failures} & {
        "BRD-11",
        "BRD-10",
        "BRD-14",
    }


def test_audit_rejects_current_checkpoint_with_stale_log_files(world, tmp_path) -> None:
    before = world.copy(tmp_path / "before")
    world.publish([world.encrypt("two-y", "a")])
    for name in ("tile", "ballots"):
        shutil.rmtree(world.record.path / name)
        copy_folder(before.record.path / name, world.record.path / name)
    assert {one.check for one in world.audit(until="open").failures} & {
        "BRD-11",
        "BRD-10",
    }


def test_ballot_dropped_after_closing_contradicts_closing_checkpoint(world) -> None:
    world.close()
    assert world.audit(until="closed").verified
    kept = world.record.bytes_of(paths.CLOSING_CHECKPOINT)
    rest = world.items()
    del rest[2]
    world.carry_upwards(rest)
    world.write(paths.CLOSING_CHECKPOINT, kept)  # what witnesses and trustees were shown
    assert {one.check for one in world.audit(until="closed").failures} == {
        "ACT-4",
        "ACT-5",
    }
