# SPDX-License-Identifier: GPL-3.0-or-later
"""read_closing accepts only the closing act that is in the record's signed log."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

import pytest

from evote._core.record import paths
from evote._core.record.signed_acts import Closing
from evote.errors import EvoteError
from evote.storage.files import (
    remove_file,
)
from evote.verify.claims.attendance_proof_checks import read_closing
from support.simulator import CLOSES, World, in_memory, small_world


@pytest.fixture(scope="module")
def closed() -> World:
    world = small_world(in_memory(), votes={"one-all": ["a", "b"]})
    world.close()
    return world


def resigned(world: World, **changes: object) -> None:
    act = world.record.read(paths.CLOSE, Closing).replace(**changes, register_signature=b"")
    world.record.write(paths.CLOSE, world._act(act))


def other_root(world: World) -> None:
    marks = world.record.read(paths.CLOSE, Closing).marks
    resigned(world, marks=(marks[0].replace(root=b"x" * 32), *marks[1:]))


def unsigned(world: World) -> None:
    act = world.record.read(paths.CLOSE, Closing)
    world.record.write(paths.CLOSE, act.replace(register_signature=b"s" * 64))


def more_marks(world: World) -> None:
    marks = world.record.read(paths.CLOSE, Closing).marks
    resigned(world, marks=(marks[0].replace(voters=5), *marks[1:]))


def open_checkpoint(world: World) -> None:
    """Name the opening's place as that of the closing."""
    from evote._core.record.checkpoint import Checkpoint

    reader = world.reader()
    early = Checkpoint(reader.checkpoint.origin, 2, reader.root_at(2))
    world.write(paths.CLOSING_CHECKPOINT, early.sign(world.log_signer))


def larger_checkpoint(world: World) -> None:
    from evote._core.record.checkpoint import Checkpoint

    reader = world.reader()
    late = Checkpoint(reader.checkpoint.origin, reader.checkpoint.size + 1, b"r" * 32)
    world.write(paths.CLOSING_CHECKPOINT, late.sign(world.log_signer))


@pytest.mark.parametrize(
    ("spoil", "check"),
    [
        (lambda world: remove_file(world.record.path / paths.CLOSE), "REC-2"),
        (other_root, "REC-3"),
        (unsigned, "ACT-3"),
        (more_marks, "ACT-3"),
        (lambda world: resigned(world, election=b"e" * 32), "ACT-3"),
        (lambda world: resigned(world, time=CLOSES - 1), "ACT-3"),
        (lambda world: resigned(world, marks=()), "ACT-3"),
        (open_checkpoint, "REC-3"),
        (larger_checkpoint, "ACT-5"),
    ],
)
def test_read_closing_rejects_missing_or_tampered_closing_act(
    closed: World, spoil: Callable[[World], object], check: str
) -> None:
    world = closed.copy(in_memory())
    act = world.record.read(paths.CLOSE, Closing)
    assert read_closing(world.record, world.record.election()) == act
    spoil(world)
    with pytest.raises(EvoteError) as caught:
        read_closing(world.record, world.record.election())
    assert caught.value.check == check


def test_read_closing_rejects_an_election_with_an_invalid_seal(closed: World) -> None:
    seal = closed.election.seal
    election = replace(closed.election, seal=seal.replace(reference_key=seal.log_key))
    with pytest.raises(EvoteError) as caught:
        read_closing(closed.record, election)
    assert caught.value.check == "ACT-1"
