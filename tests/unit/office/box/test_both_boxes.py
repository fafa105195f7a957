# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting, publishing and closing, as `BallotBox` and `Board` both promise. BBD-7 lists where they differ."""

from __future__ import annotations

import itertools
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from threading import Barrier

import pytest

from evote._core.crypto.big_integer_arithmetic import random_bits
from evote._core.crypto.merkle import leaf_hash
from evote._core.proofs.ballot_validity import SelectionWitness
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Kind
from evote.errors import AlreadyVoted, InvalidBallot, NotEligible, NotOpen, UnknownContest
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import as_location
from evote.verify import audit_record
from support.both_boxes import EitherBox, OfficeBox, copy_of, open_board
from support.forgery import prove_another, refused, written
from support.small_election import CLOSES, FIRST, OPENS, SECOND

VOTES = [("ada-lovelace", "board"), ("bea", "council"), ("cyd", "council"), ("bea", "board")]


@pytest.fixture(scope="module")
def opened_board():
    return open_board()


@pytest.fixture(params=["BallotBox", "Board"])
def new_box(request, world_of, opened, opened_board) -> Callable[[], EitherBox]:
    """Return a function that gives a fresh copy of the open election."""
    if request.param == "Board":
        return lambda: copy_of(opened_board)
    return lambda: OfficeBox(world_of(opened))


@pytest.fixture
def box(new_box) -> EitherBox:
    return new_box()


def published(box: EitherBox) -> list[bytes]:
    """Return the leaf hashes of the log's ballots, in its order."""
    log = RecordFolder(as_location(box.files())).log(box.election)
    return [leaf_hash(entry.to_bytes()) for _, entry in log.entries() if entry.kind == Kind.BALLOT]


def test_valid_ballot_is_accepted_with_verifiable_receipt(box) -> None:
    ballot = box.encrypt("bea", "council")
    assert not box.has_voted("bea", "council")
    ballot.check_receipt(box.cast("bea", ballot.to_bytes()))
    assert (box.has_voted("bea", "council"), box.has_voted("bea", "board")) == (True, False)


def test_cast_retry_returns_same_receipt_and_second_ballot_is_rejected(box) -> None:
    ballot, other = (box.encrypt("ada-lovelace", "board").to_bytes() for _ in range(2))
    receipt = box.cast("ada-lovelace", ballot)
    for now in (OPENS + 120, FIRST + 1, box.last + 1):
        box = box.restarted()
        box.now = now
        assert box.cast("ada-lovelace", ballot) == receipt
        with refused(AlreadyVoted, "BOX-7"):
            box.cast("ada-lovelace", other)
        box.publish()


def test_ballot_that_is_sent_again_after_the_closing_gets_no_receipt(box) -> None:
    ballot = box.encrypt("ada-lovelace", "board").to_bytes()
    box.cast("ada-lovelace", ballot)
    box.now = box.last
    box.close()
    with refused(AlreadyVoted, "BOX-7"):
        box.cast("ada-lovelace", ballot)


def test_sending_a_ballot_again_does_not_tell_whose_it_is(box) -> None:
    ballot = box.encrypt("ada-lovelace", "board").to_bytes()
    receipt = box.cast("ada-lovelace", ballot)
    box.vote("bea", "board")
    for box.now in (OPENS + 120, FIRST):
        box.publish()
        assert box.cast("bea", ballot) == receipt


@pytest.mark.parametrize(("voter", "contest"), [("zoe", "board"), ("eve", "board")])
def test_ballot_parameters_request_by_ineligible_voter_raises_not_eligible(box, voter, contest) -> None:
    with pytest.raises(NotEligible) as caught:
        box.slot(voter, contest)
    assert caught.value.check == "BOX-7"


@pytest.mark.parametrize("voter", ["zoe", "eve", "bea\0", "\udfff"], ids=range(4))
def test_cast_by_ineligible_voter_raises_not_eligible(box, voter) -> None:
    with refused(NotEligible, "BOX-7"):
        box.cast(voter, box.encrypt("ada-lovelace", "board").to_bytes())


def _mutations(ballot: Ballot, key) -> dict[str, tuple[bytes, str]]:
    proof, (c, _) = ballot.proof, ballot.numbers(key)
    n2 = key.square

    def with_ciphertext(value: int) -> bytes:
        return ballot.replace(
            ciphertext=int(value).to_bytes(key.parameters.ciphertext_bytes, "big")
        ).to_bytes()

    return {
        "layout": (ballot.to_bytes() + b"\n", "ENC-1"),
        "no object": (b"{}", "ENC-5"),
        "size": (b"x" * (Ballot.max_bytes + 1), "ENC-6"),
        "election": (ballot.replace(election=bytes(32)).to_bytes(), "BAL-2"),
        "unit": (ballot.replace(unit="council-south").to_bytes(), "BAL-3"),
        "unknown unit": (ballot.replace(unit="nowhere").to_bytes(), "BAL-3"),
        "weight": (ballot.replace(weight=2).to_bytes(), "BAL-3"),
        "negative": (with_ciphertext(n2 - c), "SEL-3"),
        "re-randomised": (with_ciphertext(c * key.base % n2), "SEL-3"),
        "zero": (with_ciphertext(0), "SEL-2"),
        "width": (ballot.replace(ciphertext=ballot.ciphertext + b"\0").to_bytes(), "PAR-3"),
        "permuted": (ballot.replace(proof=proof.replace(z=proof.z[::-1])).to_bytes(), "SEL-4"),
        "options": (
            ballot.replace(proof=proof.replace(a=proof.a[:-1], e=proof.e[:-1], z=proof.z[:-1])).to_bytes(),
            "SEL-1",
        ),
    }


def test_tampered_ballots_are_rejected_and_not_stored(box) -> None:
    ballot = box.encrypt("ada-lovelace", "council")
    for data, check in _mutations(ballot.ballot, box.election.key).values():
        with refused(InvalidBallot, check):
            box.cast("ada-lovelace", data)
    assert not box.has_voted("ada-lovelace", "council")
    ballot.check_receipt(box.cast("ada-lovelace", ballot.to_bytes()))
    box.now = FIRST
    box.publish()
    assert published(box) == [ballot.leaf_hash]


def test_ballot_for_an_unknown_contest_raises_not_eligible(box) -> None:
    with refused(UnknownContest, "BOX-7"):
        box.cast("bea", box.encrypt("bea", "board").ballot.replace(contest="senate").to_bytes())


def test_ballot_of_another_weight_or_unit_is_rejected(box) -> None:
    for voter in ("bea", "dan"):
        with refused(InvalidBallot, "BAL-3"):
            box.cast("eve", box.encrypt(voter, "council").to_bytes())


def test_ballot_already_cast_by_another_voter_is_rejected_also_after_its_publication(box) -> None:
    """A4"""
    stolen = box.encrypt("ada-lovelace", "board").to_bytes()
    box.cast("bea", stolen)
    for box.now in (OPENS + 120, FIRST):
        box.publish()
        with refused(InvalidBallot, "BAL-4"):
            box.cast("ada-lovelace", stolen)
    assert not box.has_voted("ada-lovelace", "board")
    box.vote("ada-lovelace", "board")


def test_negated_ciphertext_with_valid_proof_is_rejected_as_duplicate(box) -> None:
    """A4: squared equations cannot tell c from -c, so the copy rule must."""
    election, key, nonce = box.election, box.election.key, random_bits(256)
    ciphertext, model = pow(key.base, nonce, key.square), box.encrypt("bea", "board").ballot
    ciphertext = ciphertext * (1 + key.n) % key.square  # a blank vote

    def ballot_with(number: int) -> bytes:
        statement = election.statement("board", "board", 1, number)
        return written(
            election, model, number, prove_another(statement, ciphertext, SelectionWitness((0,), (nonce,)))
        )

    box.cast("bea", ballot_with(ciphertext))
    with refused(InvalidBallot, "BAL-4"):
        box.cast("ada-lovelace", ballot_with(key.square - ciphertext))


@pytest.mark.parametrize(
    "data",
    [
        b"",
        b"null",
        b"{" * 100_000,
        b"[" * 500_000 + b"]" * 500_000,
        b'{"a":' * 50_000 + b"1" + b"}" * 50_000,
        b"\xff\xfe" * 100,
        b'{"weight":1e400}',
        b'{"weight":' + b"9" * 10_000 + b"}",
    ],
    ids=range(8),
)
def test_casting_non_ballot_data_is_rejected(box, data) -> None:
    """A38"""
    with refused(InvalidBallot, "ENC-5"):
        box.cast("bea", data)
    assert not box.has_voted("bea", "board")


def test_cast_after_the_hours_raises_not_open(box) -> None:
    ballot = box.encrypt("ada-lovelace", "board").to_bytes()
    for late in (1, 10**6):
        box.now = box.last + late
        with refused(NotOpen, "BOX-8"):
            box.cast("ada-lovelace", ballot)
    box.now = CLOSES
    with refused(NotOpen, "BOX-8"):
        box.vote("bea", "board")


@pytest.mark.on_disk
@pytest.mark.parametrize("different", [8, 1])
def test_one_voter_casting_from_many_threads_stores_one_ballot(box, different) -> None:
    """A36"""
    ballots = [box.encrypt("ada-lovelace", "board").to_bytes() for _ in range(different)]
    boxes, start = [box, box.restarted()], Barrier(8)

    def cast(number: int) -> str:
        start.wait()
        try:
            return boxes[number % 2].cast("ada-lovelace", ballots[number % different]).code
        except AlreadyVoted:
            return ""

    with ThreadPoolExecutor(8) as pool:
        codes = list(filter(None, pool.map(cast, range(8))))
    assert (len(codes), len(set(codes))) == (8 // different, 1)
    box.now = box.last
    assert sum(marks.voters for marks in box.close().marks) == len(published(box)) == 1


def test_publication_deadline_on_receipt_depends_on_ballot_arrival_time(box) -> None:
    times = [(OPENS, FIRST), (FIRST, FIRST), (FIRST + 1, SECOND), (SECOND, SECOND), (SECOND + 1, box.last)]
    for (box.now, due), vote in zip(times, [*VOTES, ("eve", "council")], strict=True):
        assert box.vote(*vote).reference.publish_by == due + 600


def test_ballot_cast_just_after_publication_gets_next_publication_deadline(box) -> None:
    box.now = FIRST
    box.publish()
    assert box.vote("bea", "board").reference.publish_by == SECOND + 600


def test_ballots_are_published_at_scheduled_times_sorted_by_hash(box) -> None:
    first = [box.vote(*vote) for vote in VOTES[:3]]
    box.publish()
    assert (published(box), box.look_up(first[0]).presence) == ([], "pending")
    box.now = FIRST + 1
    later = box.vote(*VOTES[3])
    box.publish()
    leaves = sorted(receipt.reference.leaf_hash for receipt in first)
    assert published(box) == leaves
    assert (box.look_up(first[0]).presence, box.look_up(later).presence) == ("found", "pending")
    box.now = SECOND
    box.publish()
    box.publish()
    assert published(box) == [*leaves, later.reference.leaf_hash]
    assert audit_record(box.files(), until="open").verified


def test_late_publication_publishes_all_overdue_ballots_at_once(box) -> None:
    receipts = [
        box.vote(*vote) for box.now, vote in zip((OPENS, OPENS, FIRST + 1, SECOND), VOTES, strict=True)
    ]
    box.now = SECOND + 5
    box.publish()
    assert published(box) == sorted(receipt.reference.leaf_hash for receipt in receipts)


def test_log_and_receipts_do_not_depend_on_order_or_time_of_arrival(new_box) -> None:
    """A17"""
    ballots, outcomes = {vote: new_box().encrypt(*vote).to_bytes() for vote in VOTES}, []
    for pause, order in enumerate(list(itertools.permutations(VOTES))[::11]):
        box, receipts = new_box(), {}
        for voter, contest in order:
            box.now += 300 * pause
            receipts[voter, contest] = box.cast(voter, ballots[voter, contest])
        box.now = FIRST
        box.publish()
        outcomes.append((box.files(), receipts))
    assert all(outcome == outcomes[0] for outcome in outcomes)


def test_closing_publishes_ballots_commits_to_marks_and_turnout_and_ends_casting(box) -> None:
    receipts = [box.vote(*vote) for vote in VOTES[:3]]
    late = box.encrypt("dan", "council").to_bytes()
    box.now = OPENS + 3 * 3600
    receipts.append(box.vote("eve", "council"))
    box.now = CLOSES + 1500
    act = box.close()
    assert [(one.unit, one.voters, one.weight) for one in act.marks] == [
        ("council-north", 2, 4),
        ("council-south", 1, 2),
        ("board", 1, 1),
    ]
    turnout = {one.contest: [(cell.start, cell.voters) for cell in one.cells] for one in act.turnout}
    assert turnout == {"council": [(OPENS, 2), (OPENS + 3600, 1)], "board": [(OPENS, 1)]}
    assert {one.cells[-1].end for one in act.turnout} == {CLOSES + 3600}
    assert audit_record(box.files(), until="closed").verified
    assert all(box.look_up(receipt).confirmed for receipt in receipts)
    box.now = CLOSES - 1  # a process whose clock is slow
    with refused(NotOpen, "BOX-8"):
        box.cast("dan", late)


def test_election_without_ballots_closes_and_verifies(box) -> None:
    box.now = box.last
    assert sum(one.voters for one in box.close().marks) == 0
    assert audit_record(box.files(), until="closed").verified
