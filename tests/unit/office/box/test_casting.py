# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import hashlib
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote._core.protocol.ballot_verification import square_digest
from evote._core.protocol.casting_rules import floor_to_minute
from evote._core.record.ballot import Ballot
from evote.box import BallotBox, Phase
from evote.errors import (
    AlreadyVoted,
    CouldNotCheck,
    EvoteError,
    InvalidBallot,
    NotEligible,
    NotOpen,
    ParameterError,
    StateError,
    StorageError,
    WrongFile,
)
from evote.office.box import casting
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.storage.election.operations_journal import Journal
from support.forgery import refused
from support.honest_server import put
from support.small_election import CLOSES, FIRST, GRACE_ENDS, OPENS, SECOND, World, encrypt


def test_status_and_turnout_follow_a_cast(world: World) -> None:
    box = world.enter()
    assert box.status("bea") == {"council": "not voted", "board": "not voted"}
    ballot = encrypt(box, "bea", "council")
    with refused(InvalidBallot, "ENC-1"):
        box.cast("bea", ballot.to_bytes() + b"\n")
    assert box.status("bea")["council"] == "in progress"
    box.cast("bea", ballot.to_bytes())
    assert box.status("bea")["council"] == "voted"
    assert box.turnout() == {"council": 1, "board": 0}
    with refused(NotEligible, "BOX-7"):
        box.status("zoe")


def test_receipt_is_given_again_only_for_a_ballot_in_the_box(world: World) -> None:
    box = world.enter()
    ballot = encrypt(box, "ada-lovelace", "board").to_bytes()
    assert box.cast("ada-lovelace", ballot) == box.receipt(ballot)
    with pytest.raises(StateError) as absent:
        box.receipt(encrypt(box, "bea", "board").to_bytes())
    assert absent.value.check == "BOX-6"


@pytest.mark.parametrize("steps", [2, 3])
def test_cast_retry_after_closing_time_returns_receipt(world: World, steps: int) -> None:
    """The service died after the ballot was stored, before or after it confirmed the mark."""
    box = world.enter()
    ballot, other = (encrypt(box, "ada-lovelace", "board") for _ in range(2))
    _steps(world, ballot.to_bytes(), steps)
    for now in (CLOSES, GRACE_ENDS, GRACE_ENDS + 1, GRACE_ENDS + 3600):
        world.clock.now = now
        ballot.check_receipt(box.cast("ada-lovelace", ballot.to_bytes()))
        with pytest.raises(AlreadyVoted):
            box.cast("ada-lovelace", other.to_bytes())
    with pytest.raises(NotOpen):
        box.cast("bea", other.to_bytes())


def test_ballot_with_same_squared_ciphertext_is_rejected_as_duplicate(world: World) -> None:
    context, box = world.context(), world.enter()
    ballot = encrypt(box, "ada-lovelace", "board")
    number, _ = ballot.ballot.numbers(context.election.key)
    square = square_digest(context.election, context.election.key.square - number)
    assert put(context.ballots, b"another ballot", square, 1) == "stored"
    with pytest.raises(InvalidBallot) as caught:
        box.cast("ada-lovelace", ballot.to_bytes())
    assert caught.value.check == "BAL-4"


def test_only_already_connected_voters_can_cast_in_grace_period(world: World) -> None:
    box = world.enter()
    connected = encrypt(box, "ada-lovelace", "board").to_bytes()
    world.clock.now = CLOSES
    assert box.phase == Phase.GRACE
    late = encrypt(box, "bea", "board").to_bytes()
    with pytest.raises(NotOpen) as caught:
        box.cast("bea", late)
    assert caught.value.check == "BOX-8"
    assert box.status("bea")["board"] == "not voted"
    world.clock.now = GRACE_ENDS
    receipt = box.cast("ada-lovelace", connected)
    assert receipt.reference.publish_by == GRACE_ENDS + 600
    assert box.cast("ada-lovelace", connected) == receipt


def test_connecting_takes_a_sign_in_before_the_closing_and_ends_with_the_grace_period(world: World) -> None:
    box = world.enter()
    world.clock.now = GRACE_ENDS + 1
    box.connect("bea", signed_in_at=CLOSES - 1)
    world.clock.now = GRACE_ENDS
    box.connect("bea", signed_in_at=CLOSES)
    box.connect("nobody", signed_in_at=CLOSES - 1)
    assert set(box.status("bea").values()) == {"not voted"}
    box.connect("bea", signed_in_at=CLOSES - 1)
    assert set(box.status("bea").values()) == {"in progress"}
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())


def test_cast_within_a_second_after_a_time_of_publication_gets_the_next_deadline(world: World) -> None:
    world.clock.now = FIRST + 0.5
    box = world.enter()
    assert box.cast("bea", encrypt(box, "bea", "board").to_bytes()).reference.publish_by == SECOND + 600


def test_cast_before_opening_raises_not_open(world_of: Callable[[Path], World], sealed: Path) -> None:
    world = world_of(sealed)
    box = world.enter()
    assert box.phase == Phase.SEALED
    ballot = encrypt(box, "ada-lovelace", "board").to_bytes()
    assert box.status("ada-lovelace")["board"] == "not voted"
    with pytest.raises(NotOpen) as caught:
        box.cast("ada-lovelace", ballot)
    assert caught.value.check == "BOX-8"
    assert "not open yet" in str(caught.value)


_CASTER = """
import sys, time
from evote.box import BallotBox
from evote.errors import AlreadyVoted
directory, name, start = sys.argv[1:]
with BallotBox.open(directory, clock=lambda: float(start)) as box:
    data = open(name, "rb").read()
    print("ready", flush=True)
    sys.stdin.readline()
    try:
        box.cast("ada-lovelace", data)
    except AlreadyVoted:
        print("refused")
    else:
        print("taken")
"""


@pytest.mark.resilience
@pytest.mark.on_disk
def test_one_voter_casting_from_two_processes_stores_one_ballot(world: World, tmp_path: Path) -> None:
    box = world.enter()
    casters = []
    for i in range(2):
        file = tmp_path / f"ballot-{i}"
        file.write_bytes(encrypt(box, "ada-lovelace", "board").to_bytes())
        command = [sys.executable, "-c", _CASTER, str(world.directory), str(file), str(world.clock.now)]
        casters.append(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True))
    for caster in casters:
        assert caster.stdout
        assert caster.stdout.readline() == "ready\n"
    for caster in casters:
        assert caster.stdin
        caster.stdin.write("go\n")
        caster.stdin.flush()
    verdicts = sorted(caster.communicate()[0] for caster in casters)
    assert verdicts == ["refused\n", "taken\n"]
    assert world.context().ballots.store.count() == 1


def _steps(world: World, ballot: bytes, steps: int) -> None:
    """Do the first steps of a cast and crash."""
    context = world.context()
    hashlib.sha256(ballot).digest()
    key = context.ballots.keys.current()
    number, _ = Ballot.from_bytes(ballot).numbers(context.election.key)
    square = square_digest(context.election, number)
    sealed = key.seal(ballot, square, FIRST)
    ticket = key.ticket(sealed.head)
    if steps > 0:
        assert context.register.reserve("ada-lovelace", "board", ticket, floor_to_minute(world.clock.now))
    if steps > 1:
        assert context.ballots.put(key, sealed, ballot, square) == "stored"
    if steps > 2:
        context.register.confirm("ada-lovelace", "board", ticket)
    context.close()


@pytest.mark.parametrize("steps", [0, 1, 2, 3])
@pytest.mark.parametrize("reopen", [False, True])
def test_interrupted_cast_is_completed_or_rolled_back(world: World, steps: int, reopen: bool) -> None:
    box = world.enter()
    encrypted = encrypt(box, "ada-lovelace", "board")
    _steps(world, encrypted.to_bytes(), steps)
    if reopen:
        box = world.enter()
        assert box.status("ada-lovelace")["board"] == ("voted" if steps > 1 else "in progress")
        assert world.context().register.in_flight() == []
    encrypted.check_receipt(box.cast("ada-lovelace", encrypted.to_bytes()))
    context = world.context()
    assert (context.ballots.store.count(), box.turnout()["board"]) == (1, 1)
    assert context.register.in_flight() == []


@pytest.mark.parametrize(("steps", "status"), [(1, "in progress"), (2, "voted")])
def test_status_after_interrupted_cast_is_voted_only_if_ballot_was_stored(
    world: World, monkeypatch: pytest.MonkeyPatch, steps: int, status: str
) -> None:
    box = world.enter()
    _steps(world, encrypt(box, "ada-lovelace", "board").to_bytes(), steps)
    with monkeypatch.context() as patch:
        patch.setattr(
            "evote.office.box.shared_box_resources.BoxContext.exclusive_lock",
            Mock(side_effect=StorageError("The box is down.")),
        )
        assert box.status("ada-lovelace")["board"] == "in progress"
    assert box.status("ada-lovelace")["board"] == status


@pytest.mark.parametrize(("steps", "error"), [(1, None), (2, AlreadyVoted), (3, AlreadyVoted)])
def test_new_ballot_after_crash_is_accepted_only_if_first_was_not_stored(
    world: World, steps: int, error: type[EvoteError] | None
) -> None:
    box = world.enter()
    _steps(world, encrypt(box, "ada-lovelace", "board").to_bytes(), steps)
    second = encrypt(box, "ada-lovelace", "board").to_bytes()
    if error is None:
        box.cast("ada-lovelace", second)
    else:
        with pytest.raises(error):
            box.cast("ada-lovelace", second)
    assert world.context().ballots.store.count() == 1


@pytest.mark.on_disk
def test_recovering_interrupted_cast_without_publication_slot_key_raises_state_error(world: World) -> None:
    box = world.enter()
    _steps(world, encrypt(box, "ada-lovelace", "board").to_bytes(), 2)
    (world.directory / "private" / "slot.key").unlink()
    with pytest.raises(StateError) as caught:
        BallotBox.open(world.directory, clock=world.clock)
    assert caught.value.check == "BOX-15"


@pytest.mark.parametrize("reopen", [False, True])
def test_interrupted_cast_of_duplicate_ballot_leaves_no_attendance_mark(world: World, reopen: bool) -> None:
    """The ticket is of this cast, and not of the ballot that the box holds."""
    box = world.enter()
    stolen = encrypt(box, "ada-lovelace", "board").to_bytes()
    box.cast("ada-lovelace", stolen)
    context = world.context()
    key = context.ballots.keys.current()
    number, _ = Ballot.from_bytes(stolen).numbers(context.election.key)
    sealed = key.seal(stolen, square_digest(context.election, number), FIRST)
    assert context.register.reserve("bea", "board", key.ticket(sealed.head), floor_to_minute(world.clock.now))
    assert (
        context.ballots.put(key, sealed, stolen, square_digest(context.election, number)) == "copy"
    )  # and dies
    if reopen:
        box = world.enter()
        assert box.status("bea")["board"] == "in progress"
    own = encrypt(box, "bea", "board")
    own.check_receipt(box.cast("bea", own.to_bytes()))
    assert box.turnout()["board"] == 2
    assert box.check_integrity().sound


@pytest.mark.parametrize("by", ["cast", "receipt", "publication"])
@pytest.mark.on_disk
def test_interrupted_ballot_key_rotation_is_completed_by_cast_restart_or_publication(
    world: World, by: str
) -> None:
    """The disk was full: slot.key is overwritten, and the right key waits beside it."""
    box = world.enter()
    first = encrypt(box, "bea", "board")
    box.cast("bea", first.to_bytes())
    private = world.directory / "private"
    (private / "slot.key.next").write_bytes((private / "slot.key").read_bytes())
    (private / "slot.key").write_bytes(bytes(32))
    if by == "cast":
        ballot = encrypt(box, "ada-lovelace", "board")
        ballot.check_receipt(box.cast("ada-lovelace", ballot.to_bytes()))
    elif by == "receipt":
        with pytest.raises(StateError) as caught:
            box.receipt(first.to_bytes())
        assert caught.value.check == "BOX-15"  # not known, and not «not in the box»
        with pytest.raises(StateError) as again:
            box.cast("bea", first.to_bytes())
        assert again.value.check == "BOX-15"
        world.enter()
        first.check_receipt(box.receipt(first.to_bytes()))
    else:
        assert box.publish() == 0
        first.check_receipt(box.receipt(first.to_bytes()))
    assert box.check_integrity().sound


@pytest.mark.on_disk
def test_register_and_ballot_databases_hold_no_link_between_voter_and_ballot(world: World) -> None:
    box = world.enter()
    ballot = encrypt(box, "ada-lovelace", "board")
    box.cast("ada-lovelace", ballot.to_bytes())
    private = world.directory / "private"
    register, store = (private / "register.db").read_bytes(), (private / "box.db").read_bytes()
    digest = hashlib.sha256(ballot.to_bytes()).digest()
    key = world.context().ballots.keys.current()
    (head,) = world.context().ballots.store.sealed_heads()
    ticket = key.ticket(head)
    assert b"ada-lovelace" in register
    assert ballot.ballot.ciphertext not in register
    for secret in (digest, ballot.leaf_hash, ticket):
        assert secret not in register
    for name in (b"ada-lovelace", ticket):
        assert name not in store
    names = sorted(path.name for path in private.iterdir())
    assert not [name for name in names if name.endswith(("-wal", "-journal", "-shm"))]


@pytest.mark.on_disk
def test_ballot_is_not_stored_if_receipt_signing_key_is_missing(world: World) -> None:
    box = world.enter()
    ballot, key = encrypt(box, "bea", "council").to_bytes(), world.directory / "private" / "reference.key"
    aside = key.rename(key.with_suffix(".aside"))
    with refused(WrongFile, "BRD-5"):
        box.cast("bea", ballot)
    aside.rename(key)
    assert box.status("bea")["council"] == "in progress"
    assert box.turnout() == {"council": 0, "board": 0}
    box.cast("bea", ballot)
    assert box.turnout() == {"council": 1, "board": 0}


def test_opened_real_election_rejects_cast_before_opening_time(
    world_of: Callable[[Path], World], sealed_for_real: Path
) -> None:
    world = world_of(sealed_for_real)
    world.clock.now = OPENS
    box = world.enter()
    box.propose_opening()
    world.sign("open")
    box.open_vote()
    ballot = encrypt(box, "bea", "board")
    world.clock.now = OPENS - 1
    with refused(NotOpen, "BOX-8"):
        box.cast("bea", ballot.to_bytes())
    world.clock.now = OPENS
    ballot.check_receipt(box.cast("bea", ballot.to_bytes()))


def test_ballot_is_rejected_if_vote_ends_during_proof_verification(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    box, verify = world.enter(), casting.verify_proof
    ballot = encrypt(box, "bea", "board").to_bytes()

    def verify_slowly(*arguments: object) -> bytes:
        world.clock.now = GRACE_ENDS + 1
        return verify(*arguments)

    monkeypatch.setattr(casting, "verify_proof", verify_slowly)
    with refused(NotOpen, "BOX-8"):
        box.cast("bea", ballot)
    assert (box.turnout()["board"], world.context().ballots.store.count()) == (0, 0)


def test_cast_gives_up_after_three_failed_writes_without_attendance_mark(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    box = world.enter()
    monkeypatch.setattr(SealedBallots, "put", stale := Mock(return_value="stale"))
    with refused(CouldNotCheck, "BOX-6"):
        box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    assert (stale.call_count, box.status("bea")["board"]) == (3, "in progress")


@pytest.mark.on_disk
def test_ballot_is_accepted_even_if_ballot_counter_write_fails(
    world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    box = world.enter()
    ballot = encrypt(box, "bea", "board")
    with monkeypatch.context() as disk:
        disk.setattr(HighWaterMark, "add", Mock(side_effect=OSError))
        ballot.check_receipt(box.cast("bea", ballot.to_bytes()))
    counter = HighWaterMark(world.directory / "private")
    assert counter.read() == 0
    world.enter()
    assert counter.read() == 1


@pytest.mark.on_disk
def test_interrupted_cast_gets_no_attendance_proof_and_recovery_is_journalled(world: World) -> None:
    box = world.enter()
    _steps(world, encrypt(box, "ada-lovelace", "board").to_bytes(), 1)
    with refused(StateError, "BOX-7", "board"):
        box.attendance_note("ada-lovelace", "board")
    world.enter()
    assert list(Journal(world.directory / "private").events())[-1].operation == "settled"


def test_register_truncates_cast_time_to_minute(world: World) -> None:
    box = world.enter()
    world.clock.now = OPENS + 179.9
    box.cast("bea", encrypt(box, "bea", "board").to_bytes())
    assert world.context().entitlement("bea", "board").voted_at == OPENS + 120


def test_non_string_or_malformed_voter_id_is_rejected(world: World) -> None:
    box = world.enter()
    for voter in (1001, b"bea", None):
        with refused(ParameterError, "BOX-7"):
            box.status(voter)
    for voter in ("bea\0", "\udfff"):
        with refused(NotEligible, "BOX-7"):
            box.status(voter)
