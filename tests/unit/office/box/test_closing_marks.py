# SPDX-License-Identifier: GPL-3.0-or-later
"""A closing hashes the register once, and notices every later change to it."""

from __future__ import annotations

import pickle
import sqlite3
from contextlib import closing
from unittest.mock import Mock

import pytest

from evote.box import BallotBox
from evote.errors import EvoteError
from evote.office.box import closing_marks, register_rows
from evote.office.box.closing_marks import read_closing_marks
from evote.office.box.stores.sql_voter_register import SqlRegister
from support.small_election import CLOSES, World, encrypt

pytestmark = pytest.mark.on_disk


@pytest.fixture
def voted(world: World, monkeypatch) -> BallotBox:
    monkeypatch.setattr(closing_marks, "_latest", {})
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    world.clock.now = CLOSES
    return box


def test_closing_hashes_register_once_and_keeps_no_id_or_salt(world: World, voted, monkeypatch) -> None:
    monkeypatch.setattr(register_rows, "hash_units", hashing := Mock(wraps=register_rows.hash_units))
    salt = read_closing_marks(world.context()).salt
    kept = pickle.dumps(closing_marks._latest)
    assert salt not in kept
    assert b"lovelace" not in kept.lower()
    voted.close_vote()
    assert voted.prove_attendance("bea", "council").present
    assert (hashing.call_count, closing_marks._latest) == (1, {})


@pytest.mark.parametrize(
    ("change", "check"),
    [
        ("UPDATE entitlements SET weight = 9 WHERE voter = 'eve'", "ATT-3"),
        ("UPDATE entitlements SET section = 'west' WHERE voter = 'eve'", "BOX-1"),
        ("UPDATE entitlements SET state = 2, voted_at = 60 WHERE voter = 'eve'", "ACT-4"),
        ("UPDATE entitlements SET state = 0 WHERE voter = 'bea'", "ACT-4"),
        ("UPDATE entitlements SET voter_key = 'AAAA' WHERE voter = 'eve'", "ATT-3"),
        ("DELETE FROM voters WHERE voter = 'eve'", "ATT-3"),
        ("UPDATE salts SET salt = zeroblob(32)", "ATT-3"),
    ],
)
def test_register_changed_after_proposal_stops_closing(world: World, voted, change: str, check: str) -> None:
    voted.propose_closing()
    with closing(sqlite3.connect(world.directory / "private" / "register.db")) as register, register:
        register.execute(change)
    with pytest.raises(EvoteError) as caught:
        voted.close_vote()
    assert caught.value.check == check


@pytest.mark.parametrize("batch", [1, 2, 3])
def test_digest_covers_every_row_whatever_its_place_in_a_batch(world: World, monkeypatch, batch: int) -> None:
    monkeypatch.setattr(register_rows, "_ROWS_PER_UPDATE", batch)
    register = register_rows.RegisterRows(world.context())
    rows, digests = register.rows, {register.digest()}
    assert len(rows) > 2 * batch
    for index, (_, *rest) in enumerate(rows):
        register.rows = [*rows[:index], ("changed", *rest), *rows[index + 1 :]]
        digests.add(register.digest())
    assert len(digests) == 1 + len(rows)


@pytest.mark.usefixtures("voted")
def test_trees_past_limit_are_not_kept_and_any_register_gives_the_same(world: World, monkeypatch) -> None:
    monkeypatch.setattr(closing_marks, "_MAX_KEPT_BYTES", 32)
    expected = read_closing_marks(world.context())
    assert not closing_marks._latest
    monkeypatch.delattr(SqlRegister, "roll_rows")
    assert read_closing_marks(world.context()) == expected


def test_mark_moved_to_an_equal_voter_after_proposal_stops_closing(world: World) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    world.clock.now = CLOSES
    box.propose_closing()
    with closing(sqlite3.connect(world.directory / "private" / "register.db")) as register, register:
        register.execute(
            "UPDATE entitlements SET state = 2 * (voter != 'bea'), voted_at = (SELECT max(voted_at) FROM entitlements)"
            " WHERE contest = 'board'"
        )
    with pytest.raises(EvoteError, match="no longer matches"):
        box.close_vote()


@pytest.mark.usefixtures("voted")
def test_caller_cannot_change_the_kept_trees(world: World) -> None:
    trees = read_closing_marks(world.context()).trees
    for mapping in (trees, *(tree.marked for tree in trees.values())):
        mapping.clear()
    assert sum(tree.marked.total() for tree in read_closing_marks(world.context()).trees.values()) == 1
