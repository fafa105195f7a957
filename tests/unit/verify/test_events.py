# SPDX-License-Identifier: GPL-3.0-or-later
"""A record whose operations were dropped, moved, changed or made up is refused (EVT-1, REC-1, REC-3)."""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import Event
from evote.storage.files import (
    move,
    remove_file,
    write_durably,
)
from support.simulator import OPENS, World, in_memory, read_bytes, small_world

EVENTS = 4


@pytest.fixture(scope="module")
def base() -> World:
    """An open election with ballots before, between and after four events."""
    # The roll of a unit has two more voters than its votes here.
    made = small_world(in_memory(), votes={"one-all": ["a", "b"]})
    for number in range(EVENTS):
        made.note(now=OPENS + 60 * number, detail=str(number))
        made.publish([made.encrypt(("two-x", "two-y")[number % 2], "a")])
    assert made.audit(until="open").failures == []
    return made


@pytest.fixture
def world(base) -> World:
    return base.copy(in_memory())


def checks(world: World, **options) -> list[str]:
    report = world.audit(until="open", **options)
    assert not report.verified
    return [finding.check for finding in report.failures]


def path(world: World, number: int):
    return world.record.path / paths.event_path(number)


def items(world: World) -> list[tuple[Kind, bytes]]:
    """Return kind and bytes of every entry, with the events as their files are now."""
    names = {Kind.SEAL: paths.SEAL, Kind.OPEN: paths.OPEN}
    numbers = iter(range(1, EVENTS + 1))
    return [
        (
            item.entry.kind,
            item.ballot
            or world.record.bytes_of(names.get(item.entry.kind) or paths.event_path(next(numbers))),
        )
        for item in world.reader().items()
    ]


def signed_anew(world: World, changed: list[tuple[Kind, bytes]]) -> list[str]:
    """Let the log's own key sign another history; return what is found."""
    world.carry_upwards(changed)
    return checks(world)


def test_audit_counts_events_and_notes_alerts(world) -> None:
    report = world.audit(until="open")
    assert next(step.count for step in report.steps if step.checks == "EVT") == EVENTS
    assert not any("Alerts" in note for note in report.notes)
    world.note("alert", detail="late-publication")
    report = world.audit(until="open")
    assert report.verified
    assert any(note.startswith("Alerts in the log of operations: 1.") for note in report.notes)


@pytest.mark.parametrize("number", [1, 3, 4])
def test_missing_event_file_fails_audit(world, number) -> None:
    remove_file(path(world, number))
    assert checks(world) == ["REC-3", "EVT-1"]


def test_altered_event_file_fails_audit(world) -> None:
    changed = Event.from_bytes(read_bytes(path(world, 2))).replace(actor="nobody")
    write_durably(path(world, 2), changed.to_bytes())
    assert checks(world) == ["REC-3", "REC-3", "EVT-1"]


def test_event_removed_from_log_and_folder_fails_audit(world) -> None:
    """The chain shows a gap even to whoever never saw the log before."""
    kept = [one for one in items(world) if one[1] != read_bytes(path(world, 2))]
    remove_file(path(world, 2))
    for number in (3, 4):
        move(path(world, number), path(world, number - 1))
    assert signed_anew(world, kept) == ["EVT-1"]


def test_reordered_events_in_log_fail_audit(world) -> None:
    found = items(world)
    places = [place for place, (kind, _) in enumerate(found) if kind == Kind.EVENT]
    found[places[0]], found[places[2]] = found[places[2]], found[places[0]]
    assert signed_anew(world, found) == ["EVT-1"]


def test_altered_event_fails_audit_even_with_log_signed_again(world) -> None:
    changed = Event.from_bytes(read_bytes(path(world, 2))).replace(reason="because")
    write_durably(path(world, 2), changed.to_bytes())
    assert signed_anew(world, items(world)) == ["EVT-1"]


def test_event_with_decreasing_time_fails_audit(world) -> None:
    last = Event.from_bytes(read_bytes(path(world, 4)))
    write_durably(path(world, 4), last.replace(time=OPENS - 60).to_bytes())
    assert signed_anew(world, items(world)) == ["EVT-1"]


def test_event_of_other_election_fails_audit(base, world) -> None:
    other = small_world(in_memory(), votes={})
    other.note(now=OPENS + 600)
    write_durably(path(world, 4), other.record.bytes_of(paths.event_path(1)))
    assert signed_anew(world, items(world)) == ["EVT-1"]


def test_event_file_missing_from_log_fails_audit(world) -> None:
    last = Event.from_bytes(read_bytes(path(world, 4)))
    more = last.replace(number=5, previous=last.digest())
    write_durably(path(world, 5), more.to_bytes())
    assert checks(world) == ["REC-3", "EVT-1"]


def test_event_logged_twice_fails_audit(world) -> None:
    found = items(world)
    place = next(place for place, (kind, _) in enumerate(found) if kind == Kind.EVENT)
    assert signed_anew(world, [*found, found[place]]) == ["REC-3", "REC-3", "EVT-1"]


@pytest.mark.parametrize("name", ["events/05.json", "events/x.json", "events/100001.json", "events/a/1.json"])
def test_invalid_event_file_name_fails_audit(world, name) -> None:
    world.write(name, read_bytes(path(world, 4)))
    assert "REC-1" in checks(world)


def test_event_file_containing_ballot_fails_audit(world) -> None:
    """One ballot under the name of an event, named by the log as an event."""
    write_durably(path(world, 4), world.ballots[0])
    assert signed_anew(world, items(world)) == ["ENC-5"]


def test_event_log_entry_without_file_fails_audit(world) -> None:
    world.append(Kind.EVENT, b"{}")
    assert checks(world) == ["REC-3", "EVT-1"]
    assert Entry.of(Kind.EVENT, b"{}") in [item.entry for item in world.reader().items()]
