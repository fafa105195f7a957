# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored ballots are not read under the exclusive lock, so cast latency does not grow with the box."""

from __future__ import annotations

import random
from collections.abc import Callable, Iterator
from collections.abc import Set as AbstractSet
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest

from evote._core.protocol.casting_rules import floor_to_minute
from evote._core.protocol.slot_key import SlotKey
from evote.box import BallotBox
from evote.errors import StateError
from evote.office.box import locks
from evote.office.box.stores import sql_voter_register
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.box.stores.sql_box import SqlBox
from support.small_election import FIRST, World, encrypt
from support.waiting import DEADLINE

pytestmark = pytest.mark.on_disk

VOTES = (("ada-lovelace", "council"), ("ada-lovelace", "board"), ("bea", "council"), ("bea", "board"))


class Watch:
    """Counts what is done while somebody is alone."""

    def __init__(self, patch: pytest.MonkeyPatch) -> None:
        self.alone, self.read = False, 0
        original = locks.exclusive_lock

        @contextmanager
        def alone(private: Path) -> Iterator[None]:
            with original(private):
                self.alone = True
                try:
                    yield
                finally:
                    self.alone = False

        patch.setattr(locks, "exclusive_lock", alone)
        patch.setattr(SlotKey, "open", self._counted(SlotKey.open))
        patch.setattr(SqlBox, "published", self._counted(SqlBox.published))
        patch.setattr(SqlBox, "digests", self._counted(SqlBox.digests))
        patch.setattr(SqlBox, "bodies", self._counted(SqlBox.bodies))

    def _counted(self, method: Callable[..., object]) -> Callable[..., object]:
        def counted(*arguments: object) -> object:
            self.read += self.alone
            return method(*arguments)

        return counted


@pytest.fixture
def full(world: World) -> BallotBox:
    """A box with ballots, some of them published."""
    box = world.enter()
    for voter, contest in VOTES[:2]:
        box.cast(voter, encrypt(box, voter, contest).to_bytes())
    box.publish(forced=True)
    for voter, contest in VOTES[2:]:
        box.cast(voter, encrypt(box, voter, contest).to_bytes())
    return box


def test_worker_startup_reads_no_ballot_under_exclusive_lock(
    world: World, full: BallotBox, monkeypatch
) -> None:
    watch = Watch(monkeypatch)
    assert world.enter().phase == full.phase
    assert watch.read == 0


def test_worker_starts_and_accepts_ballot_while_sequencer_lock_is_held(
    world: World, full: BallotBox, monkeypatch
) -> None:
    monkeypatch.setattr(locks, "_TRY_SECONDS", 0.0, raising=False)
    ballot = encrypt(full, "eve", "council").to_bytes()
    with ThreadPoolExecutor(1) as worker, locks.sequencer_lock(world.directory / "private"):
        receipt = worker.submit(lambda: world.enter().cast("eve", ballot)).result(DEADLINE)
    assert full.receipt(ballot) == receipt


def test_worker_startup_detects_lost_ballots_while_sequencer_lock_is_held(
    world: World, full: BallotBox, monkeypatch
) -> None:
    monkeypatch.setattr(locks, "_TRY_SECONDS", 0.0)
    world.context().high_water.add()
    with (
        locks.sequencer_lock(world.directory / "private"),
        pytest.raises(StateError, match="held 5 ballots"),
    ):
        world.enter()


@pytest.mark.parametrize("stretch", [1, 2, 3])
def test_attendance_mark_totals_do_not_depend_on_batch_size(
    world: World, full: BallotBox, monkeypatch, stretch: int
) -> None:
    register = world.context().register
    at_once = register.marks()
    monkeypatch.setattr(sql_voter_register, "_RANGE_ROWS", stretch)
    assert register.marks() == at_once
    assert full.turnout() == {"council": 2, "board": 2}


def test_chunked_sort_of_digests_matches_plain_sort(world: World) -> None:
    items = [random.Random(seed).randbytes(32) for seed in range(10_000)]
    assert list(world.context().ballots.sort_in_batches(iter(items))) == sorted(items)


def test_integrity_check_reads_no_ballot_under_exclusive_lock(full: BallotBox, monkeypatch) -> None:
    watch = Watch(monkeypatch)
    assert full.check_integrity().sound
    assert watch.read == 0


@pytest.mark.parametrize("forced", [True, False])
def test_publication_reads_no_ballot_under_exclusive_lock(
    world: World, full: BallotBox, monkeypatch, *, forced: bool
) -> None:
    """Also those that stay, and without searching each of them among all that are published."""
    watch, add, turn = Watch(monkeypatch), SqlBox.add, SealedBallots.rotate_key
    left = [encrypt(full, "eve", "council").to_bytes()]
    world.clock.now = world.clock.now if forced else FIRST + 1

    def cast_first(*arguments: object) -> None:
        if left:
            full.cast("eve", left.pop())
        add(*arguments)

    def check_first(urn: SealedBallots, published: object, *arguments: object) -> None:
        assert isinstance(published, AbstractSet)
        turn(urn, published, *arguments)

    monkeypatch.setattr(SqlBox, "add", cast_first)
    monkeypatch.setattr(SealedBallots, "rotate_key", check_first)
    assert full.publish(forced=forced) == 2
    assert watch.read == 0
    assert full.status("eve") == {"council": "voted"}


def test_ballots_cast_during_publication_are_not_lost(world: World, full: BallotBox, monkeypatch) -> None:
    """At every write of the box's database but the last, somebody casts; all of them are there in the end."""
    waiting = [("cyd", "council"), ("dan", "council"), ("eve", "council")]
    ballots = {voter: encrypt(full, voter, contest).to_bytes() for voter, contest in waiting}
    receipts = {}

    def casting(method: Callable[..., None]) -> Callable[..., None]:
        def cast_first(*arguments: object) -> None:
            if ballots:
                voter, ballot = ballots.popitem()
                receipts[voter] = full.cast(voter, ballot), ballot
            method(*arguments)
            if ballots:
                voter, ballot = ballots.popitem()
                receipts[voter] = full.cast(voter, ballot), ballot

        return cast_first

    with monkeypatch.context() as patch:
        patch.setattr(SqlBox, "add", casting(SqlBox.add))
        patch.setattr(SqlBox, "forget", casting(SqlBox.forget))
        assert full.publish(forced=True) == 2
    assert len(receipts) == 3
    assert all(full.receipt(ballot) == receipt for receipt, ballot in receipts.values())
    assert full.publish(forced=True) == 3
    assert full.check_integrity().sound


def test_interrupted_cast_recovery_scans_ballots_outside_exclusive_lock(
    world: World, full: BallotBox, monkeypatch
) -> None:
    context, key = world.context(), full._context.ballots.keys.current()
    ballot = encrypt(full, "eve", "council").to_bytes()
    ticket = key.ticket(key.seal(ballot, bytes(32), FIRST).head)
    assert context.register.reserve("eve", "council", ticket, floor_to_minute(world.clock.now))
    watch, seen = Watch(monkeypatch), []
    tickets = type(context.ballots).tickets
    monkeypatch.setattr(
        type(context.ballots), "tickets", lambda urn: seen.append(watch.alone) or tickets(urn)
    )
    with context.exclusive_lock():
        assert context.register.in_flight() == []
    assert seen == [False]
    assert full.cast("eve", ballot)
