# SPDX-License-Identifier: GPL-3.0-or-later
"""Database rollbacks, lost files and changes after sealing are detected and rejected."""

from __future__ import annotations

import json
import secrets
import shutil
import sqlite3
from contextlib import closing, suppress
from dataclasses import replace
from types import SimpleNamespace

import pytest

from evote._core.record.log_entry import Entry, Kind
from evote.errors import NotEligible, StateError, StorageError, WrongFile
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.rollback_detection import HighWaterMark, RollbackDetector, verify_not_fewer
from evote.office.box.stores.sql_voter_register import SqlRegister
from support.forgery import refused
from support.small_election import CLOSES, OPENS, Clock, encrypt

pytestmark = pytest.mark.on_disk


def test_rollback_of_both_databases_across_publication_blocks_startup(world_of, opened) -> None:
    """A voter whose ballot is in the log would vote a second time."""
    world = world_of(opened)
    backup = world.directory.with_name("backup")
    shutil.copytree(world.directory / "private", backup)
    with world.enter() as box:
        box.cast("bea", encrypt(box, "bea", "council").to_bytes())
        assert box.publish(forced=True) == 1
    with world.enter() as box:
        assert box.status("bea")["council"] == "voted"
    for name in ("register.db", "box.db"):
        shutil.copy(backup / name, world.directory / "private" / name)
    with pytest.raises(StateError) as caught:
        world.enter()
    assert caught.value.check == "BOX-15"  # another slot key: a publication was done since


@pytest.mark.parametrize("name", ["register.db", "box.db"])
def test_missing_database_raises_storage_error_and_is_not_recreated(world_of, opened, name: str) -> None:
    world = world_of(opened)
    path = world.directory / "private" / name
    path.unlink()
    with pytest.raises(StorageError) as caught:
        world.enter()
    assert caught.value.check == "BOX-2"
    assert not path.exists()


def test_interrupted_cast_is_not_recovered_with_wrong_publication_slot_key(world_of, opened) -> None:
    """With a foreign key the ballot's own ticket would look like a cast that never reached the box."""
    world = world_of(opened)
    box = world.enter()
    ballot = encrypt(box, "bea", "council").to_bytes()
    context = world.context()
    with context.exclusive_lock():
        context.register.reserve("bea", "council", secrets.token_bytes(32), OPENS)
    key = world.directory / "private" / "slot.key"
    own = key.read_bytes()
    key.write_bytes(secrets.token_bytes(len(own)))
    with pytest.raises(StateError) as caught:
        world.enter()
    assert caught.value.check == "BOX-15"
    key.write_bytes(own)
    box = world.enter()
    assert box.status("bea")["council"] == "in progress"
    box.cast("bea", ballot)


def test_vote_does_not_open_if_manifest_or_keys_changed_after_sealing(world_of, sealed) -> None:
    for change in ("draft", "hours", "keys"):
        world = world_of(sealed)
        draft = world.directory / "manifest.json"
        if change == "draft":
            draft.write_text(draft.read_text().replace('"TEST"', '"REAL"', 1))
        elif change == "hours":
            plan = json.loads(draft.read_text())
            plan["timetable"]["closes"] = CLOSES + 60
            plan["timetable"]["grace_ends"] = CLOSES + 120
            draft.write_text(json.dumps(plan))
        else:
            keys = world.directory / "ceremony" / "keys.json"
            keys.write_bytes(keys.read_bytes().replace(b'"Anne', b'"Enna'))
        box = world.enter()
        with pytest.raises((StateError, ValueError)) as caught:
            box.open_vote()
        assert caught.value.check in ("ACT-2", "MAN-11")
        assert not (world.record / "open.json").exists()


def test_vote_does_not_open_if_software_differs_from_seal(world_of, sealed, monkeypatch) -> None:
    world = world_of(sealed)
    box = world.enter()
    monkeypatch.setattr(
        "evote.office.box.store_consistency.software",
        lambda: box.public.manifest.software.replace(release="other"),
    )
    with pytest.raises(StateError) as caught:
        box.open_vote()
    assert (caught.value.check, caught.value.subject) == ("ACT-2", "software")
    monkeypatch.undo()
    box.open_vote()


def test_vote_does_not_open_after_closing_time(world_of, sealed) -> None:
    world = world_of(sealed)
    world.clock.now = CLOSES + 86_400
    box = world.enter()
    with pytest.raises(StateError) as caught:
        box.open_vote()
    assert caught.value.check == "ACT-2"


def test_voter_id_with_lone_surrogate_raises_not_eligible(world_of, opened) -> None:
    box = world_of(opened).enter()
    with pytest.raises(NotEligible) as caught:
        box.slot(voter="\ud800", contest="council")
    assert caught.value.check == "BOX-7"


def test_database_rollback_between_two_publications_blocks_startup(world_of, opened) -> None:
    """No publication was done between, the slot key is the right one, and marks and ballots agree."""
    world = world_of(opened)
    box = world.enter()
    backup = world.directory.with_name("noon")
    shutil.copytree(world.directory / "private", backup)
    box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    for name in ("register.db", "box.db"):
        shutil.copy(backup / name, world.directory / "private" / name)
    with pytest.raises(StateError) as caught:
        world.enter()
    assert caught.value.check == "BOX-4"


def test_database_rollback_to_before_opening_blocks_startup(world_of, sealed) -> None:
    world = world_of(sealed)
    for name in ("register.db", "box.db"):
        shutil.copy(world.directory / "private" / name, world.directory / name)
    world.enter().open_vote()
    for name in ("register.db", "box.db"):
        shutil.copy(world.directory / name, world.directory / "private" / name)
    with pytest.raises(StateError) as caught:
        world.enter()
    assert caught.value.check == "BOX-4"


@pytest.mark.parametrize("left", ["slot.key", "slot.key.next", ".slot.key.0123456789abcdef.tmp"])
def test_leftover_publication_slot_key_is_erased_at_startup_after_closing(world_of, opened, left) -> None:
    world = world_of(opened)
    world.enter().close_vote()
    path = world.directory / "private" / left
    path.write_bytes(secrets.token_bytes(32))
    world.enter()
    assert not path.exists()


def test_interrupted_cast_rolled_back_at_startup_is_not_reported_as_lost_ballot(world_of, opened) -> None:
    """It was under way while another cast noted how many ballots there are."""
    world = world_of(opened)
    box = world.enter()
    assert world.context().register.reserve("bea", "council", secrets.token_bytes(32), OPENS)
    box.cast("cyd", encrypt(box, "cyd", "council").to_bytes())
    assert world.context().high_water.read() == 1
    world.enter()  # undoes the other one
    assert box.status("bea")["council"] == "in progress"
    world.enter()


def test_interrupted_cast_is_not_undone_after_ballot_database_rollback(world_of, opened, monkeypatch) -> None:
    world = world_of(opened)
    box = world.enter()
    path = world.directory / "private" / "box.db"
    shutil.copy(path, world.directory / "old.db")
    box.cast("cyd", encrypt(box, "cyd", "council").to_bytes())
    ballot = encrypt(box, "bea", "council")
    with monkeypatch.context() as patched:
        patched.setattr(SqlRegister, "confirm", lambda *_: (_ for _ in ()).throw(StorageError("away")))
        with pytest.raises(StorageError):
            box.cast("bea", ballot.to_bytes())
    shutil.copy(path, world.directory / "new.db")
    shutil.copyfile(world.directory / "old.db", path)
    with pytest.raises(StateError) as caught:
        box.cast("bea", ballot.to_bytes())
    assert caught.value.check == "BOX-4"
    shutil.copyfile(world.directory / "new.db", path)
    ballot.check_receipt(box.cast("bea", ballot.to_bytes()))


@pytest.mark.parametrize(
    "change",
    ["state = 2, voted_at = 60 WHERE voter = 'eve'", "state = 0, voted_at = 0 WHERE voter = 'bea'"],
    ids=["more", "fewer"],
)
def test_startup_fails_if_attendance_marks_and_ballots_differ(world, change: str) -> None:
    with world.enter() as box:
        box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    with closing(sqlite3.connect(world.directory / "private" / "register.db")) as database, database:
        database.execute(f"UPDATE entitlements SET {change}")
    with refused(StateError, "BOX-4"):
        world.enter()


def test_startup_fails_if_database_lacks_logged_ballot(world) -> None:
    body = encrypt(world.enter(), "bea", "council").to_bytes()
    with world.context().log() as log:
        log.append([(Entry.of(Kind.BALLOT, body), body)])
    with pytest.raises(StateError, match="the log holds 1 ballot that the box does not"):
        world.enter()


def test_log_is_not_writable_unless_consistent_with_database_checkpoint(world) -> None:
    context = world.context()
    store = context.ballots.store
    state = store.state()
    for change in ({"log_root": bytes(32)}, {"log_size": state.log_size + 100}):
        assert store.set_state(store.state(), replace(state, **change))
        with refused(StateError, "BOX-4"):
            context.log()


def test_ballot_high_water_counter_never_decreases(tmp_path) -> None:
    counter = HighWaterMark(tmp_path)
    assert counter.read() == 0
    counter.raise_to(5)
    counter.raise_to(3)
    counter.add()
    assert counter.read() == 6
    counter.verify(lambda: 6)
    with refused(StateError, "BOX-4"):
        counter.verify(lambda: 5)
    for damage in (b"six", b"-1", b"0" * 21):
        (tmp_path / "ballots.most").write_bytes(damage)
        with refused(WrongFile, "BOX-4"):
            counter.read()


@pytest.mark.parametrize(("marks", "ballots"), [(1, 2), (2, 1)])
def test_rollback_detector_fails_until_ballot_counts_recover_and_rate_limits_alerts(
    world, monkeypatch, marks: int, ballots: int
) -> None:
    private, alerts, clock = world.directory / "private", [], Clock(0)
    monkeypatch.setattr("evote.office.box.rollback_detection.time", SimpleNamespace(monotonic=clock))
    HighWaterMark(private).raise_to(2)
    register, box = SimpleNamespace(confirmed=lambda: marks), SimpleNamespace(count=lambda: ballots)
    watch = RollbackDetector(private, register, box, alerts.append)
    with suppress(StateError):  # the count runs in the background, and may or may not be over
        watch.verify_periodically()
    watch.join()
    for clock.now in (0, 5):
        with refused(StateError, "BOX-4"):
            watch.verify_periodically()
    assert [alert.kind for alert in alerts] == [AlertKind.BALLOT_LOST]
    clock.now = 61
    with refused(StateError, "BOX-4"):
        watch.verify_now()
    assert len(alerts) == 2
    marks = ballots = 2
    watch.verify_periodically()
    watch.join()


def test_cast_is_rejected_when_database_rollback_is_detected(world, monkeypatch) -> None:
    box = world.enter()
    monkeypatch.setattr(RollbackDetector, "verify_periodically", lambda _: verify_not_fewer(1, 0))
    with refused(StateError, "BOX-4"):
        box.cast("bea", encrypt(box, "bea", "council").to_bytes())
    assert box.turnout()["council"] == 0


def test_damaged_or_missing_database_binding_file_blocks_startup(world) -> None:
    path = world.directory / "private" / "place"
    path.write_bytes(b"no mark")
    with pytest.raises(StateError, match="place"):
        world.enter()
    path.unlink()
    with refused(StateError, "BOX-2", "place"):
        world.enter()
    assert not path.exists()
