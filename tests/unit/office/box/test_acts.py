# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import hashlib
import sqlite3
from collections.abc import Callable
from contextlib import closing
from pathlib import Path

import pytest

from evote._core.crypto.signed_notes import NoteKey, open_note
from evote._core.protocol.casting_rules import floor_to_minute
from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import Closing, Opening
from evote.box import BallotBox, Phase
from evote.errors import EvoteError, NotOpen, StateError, StorageError
from evote.office.box import vote_opening_and_closing
from evote.office.box.closing_marks import read_closing_marks
from evote.office.box.roll_proofs import build_unit_trees
from evote.office.box.scheduled_ballot_publishing import publish_rest
from evote.office.box.stores.interfaces import PublishedBallot
from evote.office.setup import election_folder_creation
from evote.office.setup.sealing import seal_election
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from evote.verify.signed_acts import verify_opening_act
from support.forgery import refused
from support.honest_server import put
from support.simulator import LAWFUL
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, ROLL, World, encrypt


def _vote(box: BallotBox) -> None:
    for voter, contest in (("ada-lovelace", "board"), ("bea", "council"), ("cyd", "council")):
        box.cast(voter, encrypt(box, voter, contest).to_bytes())


def _refused(box: BallotBox, act: str, error: type[EvoteError], check: str) -> str:
    with pytest.raises(error) as caught:
        getattr(box, act)()
    assert caught.value.check == check
    return str(caught.value)


@pytest.mark.on_disk
def test_vote_opening_certifies_empty_ballot_box_and_empty_attendance_list(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    world.clock.now = OPENS - 100
    box = world.enter()
    act = box.open_vote()
    assert (act.ballots, act.marks, act.early, act.time) == (0, 0, True, OPENS - 100)
    verify_opening_act(box.public, act)
    assert box.phase == Phase.OPEN
    assert audit_record(world.record, until="open").verified
    _refused(box, "open_vote", StateError, "ACT-2")


def test_unsealed_election_cannot_be_opened_or_closed(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    box = world_of(drafted).enter()
    assert box.phase == Phase.DRAFT
    _refused(box, "open_vote", StateError, "ACT-1")
    _refused(box, "close_vote", NotOpen, "ACT-3")


@pytest.mark.on_disk
def test_real_vote_opens_only_when_signed_and_at_opening_time(
    world_of: Callable[[Path], World], sealed_for_real: Path
) -> None:
    world = world_of(sealed_for_real)
    box = world.enter()
    world.clock.now = OPENS - 3600
    _refused(box, "open_vote", StateError, "ACT-8")  # proposed before the hour, for the hour
    assert box.propose_opening().time == OPENS
    world.sign("open")
    _refused(box, "open_vote", NotOpen, "ACT-2")
    assert not (world.record / "open.json").exists()
    world.clock.now = OPENS
    act = box.open_vote()
    assert (act.time, act.early, act.signers) == (OPENS, False, LAWFUL)
    assert not list((world.directory / "acts").glob("*.json"))
    assert not list((world.directory / "inbox").rglob("*.json"))


@pytest.mark.on_disk
def test_vote_opening_resumes_after_crash(world_of: Callable[[Path], World], sealed: Path) -> None:
    world = world_of(sealed)
    act = world.enter().open_vote()
    copy = world_of(sealed)
    (copy.record / "open.json").write_bytes(act.to_bytes())  # written, and the log has nothing
    copy.clock.now += 500
    box = copy.enter()
    assert box.phase == Phase.SEALED
    assert box.open_vote() == act
    assert audit_record(copy.record, until="open").verified


def _full(*_: object) -> None:
    raise StorageError("No space left.")


@pytest.mark.on_disk
def test_election_can_be_resealed_after_failed_vote_opening(
    world_of: Callable[[Path], World], sealed: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = world_of(sealed)
    with monkeypatch.context() as disk:
        disk.setattr(RecordFolder, "write", _full)
        with pytest.raises(StorageError):
            world.enter().open_vote()
    election_folder_creation.import_roll(world.directory, ROLL.replace("Eve", "Eva").encode())
    seal_election(world.directory, reason="A name was misspelt.")
    box = world.enter()
    box.open_vote()
    assert box.phase == Phase.OPEN


def test_vote_does_not_open_with_non_empty_ballot_box(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    world.context().ballots.store.add([PublishedBallot(b"d" * 32, b"s" * 32, 1, b"ballot")])
    _refused(world.enter(), "open_vote", StateError, "ACT-2")


def test_vote_does_not_open_with_non_empty_attendance_list(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    world.context().register.connect("bea", "board", 60)
    _refused(world.enter(), "open_vote", StateError, "ACT-2")


@pytest.mark.on_disk
def test_vote_does_not_open_if_roll_was_reimported_after_sealing(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    election_folder_creation.import_roll(world.directory, ROLL.encode())
    _refused(world.enter(), "open_vote", StateError, "ACT-2")


@pytest.mark.on_disk
def test_closing_publishes_ballots_commits_to_attendance_and_ends_casting(world: World) -> None:
    """BOX-10"""
    box = world.enter()
    _vote(box)
    world.clock.now = CLOSES + 5
    act = box.close_vote()
    assert [(one.unit, one.voters, one.weight) for one in act.marks] == [
        ("council-north", 1, 3),
        ("council-south", 1, 2),
        ("board", 1, 1),
    ]
    trees = build_unit_trees(world.context())
    assert [one.root for one in act.marks] == [tree.attendance_root(box.public.id) for tree in trees.values()]
    assert (box.phase, act.early) == (Phase.CLOSED, False)
    assert audit_record(world.record, until="closed").verified
    assert box.close_vote() == act
    assert not (world.directory / "private" / "slot.key").exists()
    with pytest.raises(NotOpen) as caught:
        box.cast("eve", encrypt(box, "eve", "council").to_bytes())
    assert caught.value.check == "BOX-8"
    assert "is closed" in str(caught.value)
    assert box.status("eve")["council"] == "not voted"
    with pytest.raises(StateError) as late:
        box.receipt(next(world.context().ballots.store.bodies())[1])
    assert late.value.check == "BOX-6"


@pytest.mark.on_disk
def test_vote_does_not_close_if_register_differs_from_sealed_roll(world: World) -> None:
    box = world.enter()
    _vote(box)
    path = world.directory / "private" / "register.db"
    with sqlite3.connect(path) as changed:
        changed.execute("UPDATE entitlements SET weight = 2 WHERE voter = 'eve'")
    changed.close()
    assert "not the sealed one" in _refused(box, "close_vote", StateError, "ATT-3")
    assert not (world.record / "close.json").exists()


@pytest.mark.on_disk
def test_election_without_ballots_closes_and_verifies(world: World) -> None:
    act = world.enter().close_vote()
    assert act.early
    assert sum(one.voters for one in act.marks) == 0
    assert audit_record(world.record, until="closed").verified


def _opened_for_real(world: World) -> BallotBox:
    """Open a real election, as the bureau signs it."""
    box = world.enter()
    world.clock.now = OPENS
    box.propose_opening()
    world.sign("open")
    box.open_vote()
    return box


def test_real_vote_cannot_close_early_with_voters_in_progress_or_unsigned(
    world_of: Callable[[Path], World], sealed_for_real: Path
) -> None:
    world = world_of(sealed_for_real)
    box = _opened_for_real(world)
    ballot = encrypt(box, "bea", "board").to_bytes()
    world.clock.now = CLOSES - 1
    _refused(box, "close_vote", NotOpen, "ACT-3")
    world.clock.now = CLOSES
    assert "in progress: 1;" in _refused(box, "close_vote", StateError, "ACT-3")
    box.cast("bea", ballot)
    _refused(box, "close_vote", StateError, "ACT-8")
    world.sign("close")
    assert not box.close_vote().early


def test_closing_after_grace_period_ignores_voters_in_progress(
    world_of: Callable[[Path], World], sealed_for_real: Path
) -> None:
    world = world_of(sealed_for_real)
    box = _opened_for_real(world)
    box.slot("bea", "board")
    world.clock.now = GRACE_ENDS
    box.propose_closing()
    world.sign("close")
    assert sum(one.voters for one in box.close_vote().marks) == 0


@pytest.mark.parametrize("fault", ["mark", "ballot"])
def test_vote_does_not_close_if_attendance_marks_and_ballots_differ(world: World, fault: str) -> None:
    box = world.enter()
    _vote(box)
    context = world.context()
    if fault == "mark":
        assert context.register.reserve("dan", "council", b"t", OPENS)
        context.register.confirm("dan", "council", b"t")
        numbers = ("2 attendance marks of weight 3", "1 ballot of weight 2")
    else:
        body = encrypt(box, "dan", "council").to_bytes()
        assert put(context.ballots, body, b"s" * 32, 1) == "stored"
        numbers = ("1 attendance mark of weight 2", "2 ballots of weight 3")
    before = world.files()
    sentence = _refused(box, "close_vote", StateError, "ACT-4")
    assert all(number in sentence for number in numbers)
    assert world.files() == before
    assert box.phase == Phase.OPEN


@pytest.mark.parametrize("steps", range(6))
@pytest.mark.on_disk
def test_vote_closing_resumes_after_crash_at_any_step(world: World, steps: int) -> None:
    box = world.enter()
    _vote(box)
    context = world.context()
    act = None
    if steps > 0:
        with context.log() as log:
            ballots = sorted(context.ballots.sealed(), key=lambda one: one[1].digest)[:2]
            log.append([(Entry(Kind.BALLOT, ballot.digest), ballot.body) for _, ballot in ballots])
    if steps > 1:
        publish_rest(context)
    if steps > 2:
        act = vote_opening_and_closing._make_closing(context, read_closing_marks(context), context.clock())
        context.record.write(paths.CLOSE, act)
        assert box.phase == Phase.CLOSED
    if steps > 3 and act:
        with context.log() as log:
            log.append([(Entry.of(Kind.CLOSE, act.to_bytes()), b"")])
    if steps > 4 and act:
        vote_opening_and_closing._log_closing(context, act, "service")
        context.ballots.store.rebuild()
    world.clock.now += 60
    closed = world.enter().close_vote()
    assert act in (None, closed)
    assert context.record.read(paths.CLOSE, Closing) == closed
    assert audit_record(world.record, until="closed").verified


@pytest.mark.on_disk
def test_lost_closing_checkpoint_is_rebuilt_despite_later_log_entries(world: World) -> None:
    box, context = world.enter(), world.context()
    _vote(box)
    act = box.close_vote()
    (world.record / paths.CLOSING_CHECKPOINT).unlink()  # as if the process had died before it was kept
    context.record_operation("integrity-checked")
    assert world.enter().close_vote() == act
    assert audit_record(world.record, until="closed").verified


def test_closing_does_not_count_cast_interrupted_before_ballot_was_stored(world: World) -> None:
    box = world.enter()
    ballot = encrypt(box, "ada-lovelace", "board").to_bytes()
    context = world.context()
    key = context.ballots.keys.current()
    ticket = key.ticket(key.seal(ballot, bytes(32), FIRST).head)
    assert context.register.reserve("ada-lovelace", "board", ticket, floor_to_minute(world.clock.now))
    assert sum(one.voters for one in box.close_vote().marks) == 0


def test_attendance_proof_is_issued_only_after_voting_and_identifies_no_ballot(world: World) -> None:
    box = world.enter()
    with pytest.raises(StateError) as caught:
        box.attendance_note("bea", "council")
    assert caught.value.check == "BOX-7"
    _vote(box)
    key = NoteKey.from_text(box.public.seal.register_key)
    lines = open_note(box.attendance_note("bea", "council"), [key]).splitlines()
    assert lines[0] == "evote/attendance/v1"
    assert lines[3:] == ["council", "bea", str(OPENS + 60)]


def test_turnout_is_counted_by_contest_and_by_hour(world: World) -> None:
    """BOX-11"""
    box = world.enter()
    _vote(box)
    assert box.turnout() == {"council": 2, "board": 1}
    assert box.turnout_by_hour() == {"council": {OPENS: 2}, "board": {OPENS: 1}}


@pytest.mark.on_disk
def test_stored_vote_opening_document_has_time_of_opening(world: World) -> None:
    assert world.context().record.read(paths.OPEN, Opening).time == OPENS + 60


@pytest.mark.on_disk
def test_opening_and_closing_are_journalled_once_with_actor(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    world.clock.now = CLOSES
    box = world.enter()
    _refused(box, "close_vote", NotOpen, "ACT-3")
    _refused(box, "open_vote", StateError, "ACT-2")
    world.clock.now = CLOSES - 1
    box.open_vote(actor="anne")
    world.clock.now = OPENS  # the clock went back
    assert box.close_vote(actor="bob").time == CLOSES - 1
    box.close_vote(actor="carl")
    _refused(box, "propose_closing", StateError, "ACT-3")
    events = list(Journal(world.directory / "private").events())
    assert [(one.operation, one.actor) for one in events[-2:]] == [("opened", "anne"), ("closed", "bob")]


@pytest.mark.on_disk
def test_closing_erases_voter_connection_times_and_ballot_arrival_periods(world: World) -> None:
    """BOX-10"""
    box = world.enter()
    _vote(box)
    box.slot("eve", "council")

    def kept() -> list[int]:
        found = []
        for file, query in (
            ("register.db", "SELECT connected_at FROM entitlements"),
            ("box.db", "SELECT slot FROM ballots UNION SELECT slot FROM sealed"),
        ):
            with closing(sqlite3.connect(world.directory / "private" / file)) as database:
                found += [value for (value,) in database.execute(query) if value]
        return found

    assert kept() == [OPENS + 60, FIRST]
    box.close_vote()
    assert kept() == []


@pytest.mark.on_disk
def test_vote_does_not_close_if_logged_ballot_was_replaced_in_database(world: World) -> None:
    box = world.enter()
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    box.publish(forced=True)
    other = encrypt(box, "ada-lovelace", "board").to_bytes()
    with closing(sqlite3.connect(world.directory / "private" / "box.db")) as database, database:
        database.execute("UPDATE ballots SET digest = ?, body = ?", (hashlib.sha256(other).digest(), other))
    assert "the log holds 1 ballot that" in _refused(box, "close_vote", StateError, "BOX-4")
    assert box.phase == Phase.OPEN


def test_proposed_closing_becomes_invalid_when_register_changes(world: World) -> None:
    world.enter().propose_closing()
    context = world.context()
    assert vote_opening_and_closing.is_pending_closing_valid(context)
    with refused(StateError, "ATT-11"):
        world.enter().export_attendance(actor="anne", reason="too early")
    context.register.reserve("dan", "council", b"t", OPENS)
    assert not vote_opening_and_closing.is_pending_closing_valid(context)
