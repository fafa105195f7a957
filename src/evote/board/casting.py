# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting a ballot on a board: one transaction marks the voter and stores the encrypted ballot.

Spec: BBD-2, BOX-4, BOX-6 to BOX-8
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from evote._core.crypto.fixed_base_exponentiation import adaptive_power
from evote._core.protocol.ballot_verification import invalid_ballot, square_digest, verify_ballot_proof
from evote._core.protocol.casting_rules import (
    already_voted_error,
    copied_ballot_error,
    parse_cast,
    verify_has_candidates,
    verify_place,
)
from evote._core.protocol.record_building.log import publication_slot
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt, make_receipt
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote.board.context import Context
from evote.board.copies import WITH_COPIES, Stored, find_copy, find_copy_unlocked, seen_row
from evote.board.gaps import look_for_last_marks, mark_of, remember_mark
from evote.board.grace import is_connected
from evote.board.tables import State
from evote.errors import REFUSALS, InvalidBallot, NotOpen, StateError
from evote.keys.sealed_election import place_of

VOTED: Final = "voted/"
WAITING: Final = "waiting/"


def mark_name(board: Context, voter: str, contest: str) -> str:
    """Return the name of the row that says that a voter has voted.

    It is a keyed hash, so the table names no voter, and no collation can confuse two ids.
    """
    return VOTED + board.slot_key.voter_name(contest, voter).hex()


def cast_ballot(board: Context, voter: str, data: bytes, now: int) -> Receipt:
    """Make the checks of `BallotBox` in the same order, store the ballot, and then sign its receipt."""
    ballot = parse_cast(data)
    place = place_of(board.secret, voter, ballot.contest)
    verify_has_candidates(board.secret.election.manifest, ballot.contest)
    mark = mark_name(board, voter, ballot.contest)
    state = board.tables.state()
    due = None
    if mark in board.tables.private:
        with board.tables.locked() as state:
            due = _due_if_voted(board, state, mark, ballot, data)
    if due is None:
        _verify_open(board, state, voter, now)
        square = _verify_ballot(board.election_at(state), ballot, place)
        due = _store(board, voter, ballot, data, square, now)
    else:
        board.tables.confirm()
    return make_receipt(board.election_at(state), board.secret.service_keys.reference, ballot, due)


def find_receipt(board: Context, data: bytes) -> Receipt:
    """Return the receipt of the ballot with these untrusted bytes. It takes no lock, and reads no voter's mark."""
    election = board.election
    found = None
    with suppress(InvalidBallot):
        ballot = parse_cast(data)
        if square := _square_of(election, ballot):
            found = find_copy_unlocked(board, square, data)
    if found and found.is_same:
        board.tables.confirm()  # the cast that wrote these rows may still be waiting for a standby
        return make_receipt(election, board.secret.service_keys.reference, ballot, found.due)
    verify_not_cancelled(election)
    if board.tables.state().stage in ("closed", "decrypt", "minutes", "ended"):
        raise StateError("The vote is closed; look the ballot up in the published record.", check="BOX-6")
    raise StateError("This ballot is not in the box.", check="BOX-6")


def _square_of(election: PublicElection, ballot: Ballot) -> bytes:
    """Return the digest that identifies a ballot's copies; b"" if it cannot be read, and so is not in the box."""
    try:
        return square_digest(election, election.selection_item(ballot)[0].ciphertext)
    except REFUSALS:
        return b""


def _verify_open(board: Context, state: State, voter: str, now: int) -> None:
    election = board.election_at(state) if state.election else board.secret.election
    verify_not_cancelled(election)
    hours = election.timetable
    if state.frozen >= hours.grace_ends:
        raise NotOpen("The vote is closed.", check="BOX-8")
    if now >= hours.grace_ends or (now >= hours.closes and not is_connected(board, voter, hours.closes)):
        raise NotOpen("The vote is over.", check="BOX-8")
    if state.stage != "vote" or now < hours.opens:
        raise NotOpen("The vote is not open yet.", check="BOX-8")


def _verify_ballot(election: PublicElection, ballot: Ballot, place: Slot) -> bytes:
    """Verify a ballot without holding the lock; return the digest that identifies its copies."""
    verify_place(election, ballot, place)
    try:
        return verify_ballot_proof(election, ballot, adaptive_power(election.key))
    except REFUSALS as error:
        raise invalid_ballot(error) from None


def _store(board: Context, voter: str, ballot: Ballot, data: bytes, square: bytes, now: int) -> int:
    """Commit the mark and the ballot, and return the time at which the ballot will be published."""
    mark = mark_name(board, voter, ballot.contest)
    sealed = board.slot_key.seal(data, square, 0)
    tables = board.tables
    with tables.locked() as state:
        # Again, since this voter may have cast, or the vote closed, while the proof was verified.
        if (due := _due_if_voted(board, state, mark, ballot, data)) is not None:
            return due
        _verify_open(board, state, voter, now)
        if find_copy(board, square, data):
            raise copied_ballot_error()
        due = publication_slot(board.election_at(state), now, state.frozen)
        accounted_for = look_for_last_marks(board, state, now)  # before this mark takes their place
        rows = {mark: mark_of(now), f"{WAITING}{due}/{sealed.key.hex()}": sealed.sealed}
        tables.write(private={**rows, **seen_row(board, Stored(square, data, due))})
    remember_mark(board, mark, now, in_place_of=accounted_for)
    return due


def _due_if_voted(board: Context, state: State, mark: str, ballot: Ballot, data: bytes) -> int | None:
    """Return the time of publication of a ballot that a voter sends again; None if they have not voted.

    The caller holds the lock. Any ballot in the box gets its receipt, or whoever signs in as a voter could find theirs.
    Any other gets `AlreadyVoted`, and so does every ballot once the closing is logged.
    """
    if mark not in board.tables.private:
        return None
    if state.stage not in WITH_COPIES:
        # The ballot's row `seen/…` is deleted, but a query for it would still tell the database whose it was (BBD-4).
        raise already_voted_error()
    square = _square_of(board.election_at(state), ballot)
    found = find_copy(board, square, data) if square else None
    if not found or not found.is_same:
        raise already_voted_error()
    return found.due
