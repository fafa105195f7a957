# SPDX-License-Identifier: GPL-3.0-or-later
"""Damaged files of the log are rebuilt byte for byte, or named (ANS-4)."""

from __future__ import annotations

import sqlite3
from contextlib import closing
from pathlib import Path

import pytest

from evote import Office
from evote.box import BallotBox
from evote.errors import StateError
from evote.office.box.integrity_problem_types import AlertKind
from support.small_election import World, encrypt

pytestmark = pytest.mark.on_disk


@pytest.fixture
def box(world: World) -> BallotBox:
    """A box with one published ballot."""
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    box.publish(forced=True)
    return box


def _file(world: World, pattern: str) -> Path:
    (found,) = world.record.glob(pattern)
    return found


def test_truncated_log_files_are_rebuilt_before_next_write(world: World, box: BallotBox) -> None:
    context, before = world.context(), world.files()
    for pattern in ("ballots/000.p/*", "tile/entries/000.p/*", "tile/0/000.p/*", "checkpoint"):
        _file(world, pattern).write_bytes(b"")
        with context.log():
            assert world.files() == before, pattern


def test_closing_rebuilds_emptied_event_file(world: World) -> None:
    path = min((world.record / "events").iterdir())
    whole = path.read_bytes()
    path.write_bytes(b"")
    world.enter().close_vote()
    assert path.read_bytes() == whole


def test_altered_ballot_bundle_raises_alert_pointing_to_evidence_folder(world: World, box: BallotBox) -> None:
    path = _file(world, "ballots/000.p/*")
    path.write_bytes(path.read_bytes().replace(b'"board"', b'"bored"'))
    alerts = box.check_integrity().alerts
    assert [(one.kind, one.subject) for one in alerts] == [(AlertKind.RECORD_WRONG, "private/evidence")]


def test_ballot_bundle_is_not_rebuilt_from_altered_ballot(world: World, box: BallotBox) -> None:
    with closing(sqlite3.connect(world.directory / "private" / "box.db")) as database, database:
        database.execute("UPDATE ballots SET body = ?", (b"another ballot",))
    path = _file(world, "ballots/000.p/*")
    path.write_bytes(b"")
    with pytest.raises(StateError, match=r"ballots/000\.p/"):
        box.close_vote()
    assert path.read_bytes() == b""


@pytest.mark.parametrize("name", ["seal.json", "manifest.json", "keys.json", "open.json"])
@pytest.mark.parametrize("length", [0, 50])
def test_emptied_or_truncated_bureau_act_file_is_repaired(world: World, name: str, length: int) -> None:
    whole = (world.record / name).read_bytes()
    (world.record / name).write_bytes(whole[:length])
    assert world.enter().check_integrity().sound
    assert (world.record / name).read_bytes() == whole


def test_running_service_repairs_emptied_amendment_file(world: World) -> None:
    office = Office(world.directory, clock=world.clock)
    office.suspend("board", reason="A mistake")
    office.amend()
    box, path = world.enter(), world.record / "amendments" / "1.json"
    whole = path.read_bytes()
    assert box.public.is_suspended("board")
    path.write_bytes(b"")
    assert box.check_integrity().sound
    assert path.read_bytes() == whole


def test_emptied_closing_proposal_is_repaired_and_signatures_still_count(world: World) -> None:
    proposed = world.enter().propose_closing()
    world.sign("close")
    (world.directory / "acts" / "close.json").write_bytes(b"")
    assert world.enter().close_vote().replace(signatures=()) == proposed


def test_bureau_act_file_is_not_repaired_from_tampered_copy(world: World) -> None:
    copy = world.directory / "private" / "copies" / "record" / "open.json"
    copy.write_bytes(copy.read_bytes().replace(b'"early":false', b'"early":true'))
    (world.record / "open.json").write_bytes(b"")
    assert [one.subject for one in world.enter().check_integrity().alerts] == ["open.json"]
    assert (world.record / "open.json").read_bytes() == b""
