# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of operations on disk: chained, whole after a crash at any write, and published once."""

from __future__ import annotations

import threading

import pytest

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import Event
from evote.errors import EncodingError, StateError
from evote.storage.election.operations_journal import Journal, read_chain
from evote.storage.files import (
    write_durably,
)
from support.forgery import refused
from support.kills import SLOW, deaths
from support.simulator import World, contest, draft, in_memory, sealed_manifest


@pytest.fixture
def journal(tmp_path) -> Journal:
    return Journal(tmp_path)


@pytest.fixture
def world(tmp_path) -> World:
    """A sealed election."""
    return World(tmp_path / "w", sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))


def filled(journal: Journal, count: int = 4) -> list[Event]:
    return [
        journal.record("sealed", actor="bea", now=60 * place, detail=str(place)) for place in range(count)
    ]


def logged(world: World) -> list[bytes]:
    return [item.entry.digest for item in world.reader().items() if item.entry.kind == Kind.EVENT]


def test_journal_events_are_read_back_numbered_and_hash_chained(journal) -> None:
    assert list(journal.events()) == []
    made = filled(journal)
    assert list(journal.events()) == made
    assert [one.number for one in made] == [1, 2, 3, 4]
    assert made[3].previous == made[2].digest()
    path = journal.folder / "4.json"
    assert Event.from_bytes(path.read_bytes()) == made[3]
    assert path.stat().st_mode & 0o777 == 0o600


def test_journal_times_are_whole_minutes_and_never_decrease(journal) -> None:
    times = [journal.record("settled", actor="a", now=now).time for now in (1000.9, 1019, 1020, 100, 2000)]
    assert times == [960, 960, 1020, 1020, 1980]


def test_journal_event_recorded_with_once_flag_is_not_written_twice(journal) -> None:
    first = journal.record("opened", actor="a", now=60, detail="x", once=True)
    assert journal.record("opened", actor="b", now=900, detail="x", once=True) == first
    assert journal.record("opened", actor="b", now=900, detail="y", once=True).number == 2
    assert journal.record("closed", actor="b", now=900, detail="x", once=True).number == 3
    assert journal.record("opened", actor="b", now=900, detail="x").number == 4


def test_journal_rejects_control_character_and_writes_nothing(journal) -> None:
    filled(journal, 1)
    with refused(EncodingError, "ENC-5"):
        journal.record("sealed", actor="a\x1b", now=60)
    assert len(list(journal.events())) == 1


def test_concurrent_journal_writes_get_consecutive_numbers(journal) -> None:
    threads = [threading.Thread(target=filled, args=(journal, 5)) for _ in range(6)]
    for one in threads:
        one.start()
    for one in threads:
        one.join()
    assert [one.number for one in journal.events()] == list(range(1, 31))


@pytest.mark.parametrize("number", [1, 2, 3])
@pytest.mark.parametrize("fault", ["gone", "cut", "empty", "changed", "other"])
def test_damaged_journal_is_rejected_until_repaired(journal, number, fault) -> None:
    made = filled(journal)
    path = journal.folder / f"{number}.json"
    whole = path.read_bytes()
    if fault == "gone":
        path.unlink()
    elif fault in ("cut", "empty"):
        path.write_bytes(whole[: len(whole) // 2 if fault == "cut" else 0])
    elif fault == "changed":
        path.write_bytes(made[number - 1].replace(actor="bob").to_bytes())
    else:
        path.write_bytes(made[3].to_bytes())
    with pytest.raises(StateError) as caught:
        list(journal.events())
    assert caught.value.check == "EVT-1"
    if number == 3 or fault == "gone":  # what a new event would follow
        with refused(StateError, "EVT-1"):
            journal.record("opened", actor="a", now=60)
    path.write_bytes(whole)
    assert journal.record("opened", actor="a", now=600).number == 5


def test_nearly_full_journal_rejects_routine_events_but_accepts_closing_event(journal, monkeypatch) -> None:
    monkeypatch.setattr(paths, "MAX_EVENTS", 1003)
    for _ in range(3):
        journal.record("integrity-checked", actor="a", now=60)
    with refused(StateError, "EVT-2"):
        journal.record("integrity-checked", actor="a", now=60)
    assert journal.record("closed", actor="a", now=60).number == 4
    monkeypatch.setattr(paths, "MAX_EVENTS", 4)
    with refused(StateError, "EVT-2"):
        journal.record("closed", actor="a", now=60)


@pytest.mark.resilience
def test_journal_write_is_atomic_when_process_is_killed(world, tmp_path) -> None:
    filled(Journal(world.private), 2)
    world.publish_events()
    found = deaths("record", world.folder, tmp_path)
    assert len(found) == 6  # a file and its new name: before, half way, after
    for one in found:
        assert (one["failures"], one["temporary"]) == ([], []), one
        assert one["operations"] == ["sealed", "sealed", "opened"], one


@pytest.mark.resilience
@pytest.mark.parametrize("every", [5, SLOW])
def test_event_publication_recovers_from_kill_at_any_write(world, tmp_path, every) -> None:
    filled(Journal(world.private), 3)
    found = deaths("publish", world.folder, tmp_path, every)
    assert len(found) >= 3 * 2 * 8 // every  # three events, two tiles and two bundles, state, checkpoint
    for one in found:
        assert (one["failures"], one["temporary"]) == ([], []), one


def test_half_written_journal_event_is_ignored_and_removed(journal) -> None:
    """EVT-3"""
    made = filled(journal, 2)
    write_durably(journal.folder / ".3.json.0123.tmp", made[1].to_bytes()[:50])
    assert list(journal.events()) == made
    assert journal.record("opened", actor="b", now=120).number == 3
    assert sorted(path.name for path in journal.folder.iterdir()) == ["1.json", "2.json", "3.json"]


def test_journal_events_are_published_to_log_once_and_in_order(world) -> None:
    made = filled(Journal(world.private))
    assert world.publish_events() == 4
    assert world.publish_events() == 0
    assert [one for one, _ in read_chain(world.record.path / paths.EVENTS)] == made
    assert logged(world) == [one.digest() for one in made]


def test_journal_events_are_not_published_to_ended_log() -> None:
    world = World(in_memory(), sealed_manifest(draft((contest("one"),)), {"one-all": (3, 3)}))
    world.open()
    world.close()
    world.tally()
    before = world.reader().checkpoint
    Journal(world.private).record("attendance-exported", actor="a", now=60)
    assert world.publish_events() == 0
    assert world.reader().checkpoint == before


@pytest.mark.parametrize("kept", [0, 1, 3])
def test_journal_rollback_blocks_event_publication(world, kept) -> None:
    journal = Journal(world.private)
    filled(journal)
    world.publish_events()
    whole = {path: path.read_bytes() for path in journal.folder.iterdir()}
    for path in whole:
        if int(path.stem) > kept:
            path.unlink()
    with refused(StateError, "EVT-1"):
        world.publish_events()
    for _ in range(4 - kept):  # as many, and others
        journal.record("settled", actor="a", now=600)
    with refused(StateError, "EVT-1"):
        world.publish_events()
    for path in whole:
        path.write_bytes((world.record.path / paths.EVENTS / path.name).read_bytes())
    journal.record("settled", actor="a", now=600)
    assert world.publish_events() == 1
