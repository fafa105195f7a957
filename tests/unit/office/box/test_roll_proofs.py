# SPDX-License-Identifier: GPL-3.0-or-later
"""Roll inclusion proofs come from cached Merkle trees and always match the sealed roll."""

from __future__ import annotations

import shutil
import sqlite3
import stat
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from evote._core.crypto.merkle import inclusion_proof, leaf_hash, root_of, verify_inclusion
from evote._core.record.attendance import roll_entry
from evote.box import BallotBox
from evote.errors import BoardInconsistency, NotEligible, StateError, StorageError
from evote.office.box.roll_proofs import CachedTree, cache_missing_trees, cache_tree, prove_roll_entry
from evote.office.box.shared_box_resources import BoxContext
from evote.office.setup import election_folder_creation
from evote.office.setup.sealing import seal_election
from support.small_election import CLOSES, ROLL, World, encrypt

pytestmark = pytest.mark.on_disk

VOTERS = (("ada-lovelace", "council"), ("bea", "council"), ("cyd", "council"), ("ada-lovelace", "board"))


def _verify(context: BoxContext, voter: str, contest: str) -> None:
    slot = context.entitlement(voter, contest).slot
    sealed = next(one for one in context.manifest.roll if one.unit == slot.unit)
    place, salt, path = prove_roll_entry(context, contest, voter)
    entry = roll_entry(slot.unit, voter, slot.section, slot.weight, salt)
    verify_inclusion(place, sealed.voters, leaf_hash(entry), path, sealed.root)


def _trees(world: World) -> list[Path]:
    return sorted((world.directory / "private" / "trees").iterdir())


def _read_no_roll(monkeypatch: pytest.MonkeyPatch) -> None:
    def read(_: object) -> Iterator[object]:
        raise AssertionError("the whole roll was read for one voter")

    monkeypatch.setattr("evote.office.box.stores.sql_voter_register.SqlRegister.voters", read)
    monkeypatch.setattr("evote.office.box.stores.sql_voter_register.SqlRegister.roll_rows", read)


@pytest.mark.parametrize("stage", ["sealed", "opened"])
def test_roll_proofs_verify_after_sealing_without_reading_whole_roll(
    world_of: Callable[[Path], World],
    request: pytest.FixtureRequest,
    monkeypatch: pytest.MonkeyPatch,
    stage: str,
) -> None:
    context = world_of(request.getfixturevalue(stage)).context()
    _read_no_roll(monkeypatch)
    for voter, contest in VOTERS:
        _verify(context, voter, contest)
    with pytest.raises(NotEligible):
        prove_roll_entry(context, "board", "eve")


def test_roll_salt_is_cached_only_once_it_has_proved_right(world: World, monkeypatch) -> None:
    context = world.context()
    read = MagicMock(side_effect=[bytes(32), context.register.roll_salt()])
    monkeypatch.setattr(context.register, "roll_salt", read)
    with pytest.raises(StateError, match="not the sealed one"):
        _verify(context, "bea", "council")
    for _ in range(2):
        _verify(context, "bea", "council")
    assert read.call_count == 2


def test_attendance_proof_does_not_read_whole_roll(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    world.clock.now = CLOSES
    box.close_vote()
    _read_no_roll(monkeypatch)
    assert [box.prove_attendance(voter, "council").present for voter in ("bea", "eve")] == [True, False]


def test_cached_roll_merkle_trees_are_owner_only_and_hold_no_voter_id(world: World) -> None:
    files = _trees(world)
    assert len(files) == 3
    for path in files:
        assert stat.S_IMODE(path.stat().st_mode) == 0o600
        assert b"bea" not in path.read_bytes()
    assert stat.S_IMODE(files[0].parent.stat().st_mode) == 0o700


def _remove(path: Path) -> None:
    shutil.rmtree(path.parent)


def _empty(path: Path) -> None:
    path.write_bytes(b"")


def _damage(path: Path) -> None:
    path.write_bytes(bytes(byte ^ 1 for byte in path.read_bytes()))


def _cut(path: Path) -> None:
    path.write_bytes(path.read_bytes()[:40])


@pytest.mark.parametrize("harm", [_remove, _empty, _damage, _cut])
def test_missing_or_damaged_cached_roll_merkle_trees_are_rebuilt(
    world: World, harm: Callable[[Path], None]
) -> None:
    before = {path: path.read_bytes() for path in _trees(world)}
    for path in before:
        if path.exists():
            harm(path)
    context = world.context()
    with ThreadPoolExecutor(4) as threads:
        list(threads.map(lambda one: _verify(context, *one), VOTERS * 4))
    assert {path: path.read_bytes() for path in _trees(world)} == before


def test_unreadable_cached_roll_merkle_tree_raises_storage_error_without_rebuild(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    def refuse(*_: object) -> int:
        raise OSError(24, "Too many open files")

    context = world.context()
    before = {path: path.stat().st_ino for path in _trees(world)}
    assert context.manifest
    monkeypatch.setattr("evote.office.box.roll_proofs.open_plain", lambda _: MagicMock(read=refuse))
    with pytest.raises(StorageError):
        prove_roll_entry(context, "council", "bea")
    assert {path: path.stat().st_ino for path in _trees(world)} == before


def test_roll_proof_fails_if_register_entry_differs_from_seal(world: World) -> None:
    with sqlite3.connect(world.directory / "private" / "register.db") as changed:
        changed.execute("UPDATE entitlements SET weight = 4 WHERE voter = 'bea'")
    changed.close()
    context = world.context()
    with pytest.raises(StateError) as caught:
        prove_roll_entry(context, "council", "bea")
    assert caught.value.check == "ATT-3"
    _verify(context, "cyd", "council")


def test_resealing_removes_cached_merkle_trees_of_previous_roll(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    before = set(_trees(world))
    election_folder_creation.import_roll(world.directory, ROLL.encode())  # a new salt
    seal_election(world.directory, reason="another roll")
    assert not before & set(_trees(world))
    _verify(world.context(), "bea", "council")


def test_startup_builds_missing_cached_roll_merkle_trees(world: World) -> None:
    shutil.rmtree(world.directory / "private" / "trees")
    with BallotBox.open(world.directory, clock=world.clock):
        assert len(_trees(world)) == 3
    cache_missing_trees(world.context())


@pytest.mark.parametrize("size", [1, 2, 3, 7, 8, 100])
def test_cached_merkle_tree_gives_same_inclusion_proofs_as_direct_computation(
    tmp_path: Path, size: int
) -> None:
    entries = sorted(leaf_hash(bytes([number])) for number in range(size))
    leaves = [leaf_hash(entry) for entry in entries]
    root = root_of(leaves)
    cache_tree(tmp_path, root, entries)
    with CachedTree.open(tmp_path, root, size) as tree:
        assert tree is not None
        assert tree.is_intact()
        for place, entry in enumerate(entries):
            assert tree.find(entry) == place
            assert list(tree.prove(place, entry)) == inclusion_proof(leaves, place)
            with pytest.raises(BoardInconsistency):
                tree.prove(place, leaf_hash(entry))
        with pytest.raises(BoardInconsistency):
            tree.prove(tree.find(b"\xff" * 32), b"\xff" * 32)
