# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting a ballot on a board: one transaction marks the voter and stores the encrypted ballot.

Spec: BBD-2, BOX-4, BOX-6 to BOX-8
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from evote._core.crypto.fixed_base_exponentiation import adaptive_power
from evote._core.protocol.ballot_verification import invalid_ballot, square_digest, verify_ballot_proof
from evote._core.protocol.casting_rules import (
    already_voted_error,
    copied_ballot_error,
    parse_cast,
    verify_has_candidates,
    verify_not_suspended,
    verify_place,
)
from evote._core.protocol.gap_answers import CANCEL_ONLY
from evote._core.protocol.record_building.log import publication_slot
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Receipt, make_receipt
from evote._core.record.sealed_election_data import PublicElection, verify_not_cancelled
from evote.board.batch_keys import batch_keys, begin_batch, with_lasting_key
from evote.board.context import Context
from evote.board.copies import WITH_COPIES, Found, Stored, find_copy, find_copy_unlocked, seen_row
from evote.board.gaps import look, note_row, remember
from evote.board.grace import is_connected
from evote.board.mark_signatures import signed_part
from evote.board.proxies import verify_may_act
from evote.board.reference_key import reference_signer
from evote.board.state import State
from evote.board.stored_proxies import proxies_at
from evote.board.tables import VOTED
from evote.board.turnout_counters import next_counters
from evote.errors import REFUSALS, InvalidBallot, NotOpen, StateError
from evote.keys.sealed_election import place_of

WAITING: Final = "waiting/"


def mark_name(board: Context, voter: str, contest: str) -> str:
    """Return the name of the row that says that a voter has voted.

    It is a keyed hash, so the table names no voter, and no collation can confuse two ids.
    """
    return VOTED + board.slot_key.voter_name(contest, voter).hex()


def cast_ballot(
    board: Context, voter: str, data: bytes, now: int, holder: str | None = None, signature: bytes = b""
) -> Receipt:
    """Check a cast by the numbered steps of BOX-6, store its ballot, and then sign its receipt.

    `holder` is who is authenticated in the voter's place, and claims to hold their proxy.
    """
    tables = board.tables

    # 1. Canonical bytes, within the size limit (ENC).
    ballot = parse_cast(data)

    # 2. The ballot is this person's to cast (PRX-3), and the voter is on the roll of its contest (BOX-7).
    def if_entitled(state: State) -> State:
        verify_may_act(proxies_at(board, state), voter, ballot.contest, holder)
        return state

    state = tables.reading(if_entitled)
    place = place_of(board.secret, voter, ballot.contest)
    verify_has_candidates(board.secret.election.manifest, ballot.contest)

    # 3. The voter has no mark (BOX-7). A ballot that is sent again gets the same receipt.
    mark = mark_name(board, voter, ballot.contest)
    if mark in tables.private:
        with tables.locked() as state:
            if_entitled(state)  # the mark may be that of a giver who has revoked their proxy since
            has_voted = mark in tables.private  # a failover may have lost it since
            if has_voted:
                due = _due_of_repeated_ballot(board, state, ballot, data)
        if has_voted:
            tables.confirm()  # the cast that wrote these rows may still be waiting for a standby (BBD-11)
            return _sign_receipt(board, board.election_at(state), ballot, due)

    # 4. Voting hours (BOX-8). The grace period is that of the person who casts.
    _verify_open(board, state, holder or voter, now)

    # 5. The election (BAL-2), and the voter's unit and weight (BAL-3). Then their signature (ELG-8).
    election = board.election_at(state)
    verify_not_suspended(election, ballot.contest)
    verify_place(election, ballot, place)
    signed_part(board, state, voter, place, signature)

    # 6. The proof (SEL). It is slow, so no lock is held.
    try:
        square = verify_ballot_proof(election, ballot, adaptive_power(election.key))
    except REFUSALS as error:
        raise invalid_ballot(error) from None

    # No receipt is signed before its commit is safe (BBD-2).
    election, due = _store(board, voter, ballot, data, square, now, holder, signature)
    return _sign_receipt(board, election, ballot, due)


def find_receipt(board: Context, data: bytes) -> Receipt:
    """Return the receipt of the ballot with these untrusted bytes. It takes no lock, and reads no voter's mark."""
    election = board.election
    try:
        ballot = parse_cast(data)
    except InvalidBallot:
        pass  # it is refused below, like any ballot that the box lacks
    else:
        found = _find_same(election, ballot, data, partial(find_copy_unlocked, board))
        if found:
            board.tables.confirm()  # the cast that wrote these rows may still be waiting for a standby (BBD-11)
            return _sign_receipt(board, election, ballot, found.due)

    # A cancellation and the closing delete the rows by which a ballot is found (BBD-16, BBD-3).
    verify_not_cancelled(election)
    if board.tables.state().stage in ("closed", "decrypt", "minutes", "ended"):
        raise StateError("The vote is closed; look the ballot up in the published record.", check="BOX-6")
    raise StateError("This ballot is not in the box.", check="BOX-6")


def _sign_receipt(board: Context, election: PublicElection, ballot: Ballot, due: int) -> Receipt:
    return make_receipt(election, reference_signer(board, election), ballot, due)


def _find_same(
    election: PublicElection, ballot: Ballot, data: bytes, find: Callable[[bytes, bytes], Found | None]
) -> Found | None:
    """Look in the box for a ballot with these very bytes."""
    try:
        square = square_digest(election, election.selection_item(ballot)[0].ciphertext)
    except REFUSALS:  # such a ballot was never accepted
        return None
    found = find(square, data)
    if found and found.is_same:
        return found
    return None


def _verify_open(board: Context, state: State, voter: str, now: int) -> None:
    """Raise `NotOpen` unless this voter may cast a ballot now (BOX-8)."""
    election = board.election_at(state) if state.election else board.secret.election
    hours = election.timetable

    # A cancellation is final (CAN-4).
    verify_not_cancelled(election)

    # It could never be counted (GAP-2).
    if state.is_cancel_only:
        raise NotOpen(CANCEL_ONLY, check="GAP-2")

    # Once the last batch is frozen, no batch would publish the ballot, whatever the caller's time (BBD-3).
    if state.frozen >= hours.grace_ends:
        raise NotOpen("The vote is closed.", check="BOX-8")

    # Never after the grace period.
    if now >= hours.grace_ends:
        raise NotOpen("The vote is over.", check="BOX-8")

    # During it, only from a voter who was connected (BBD-14).
    if now >= hours.closes and not is_connected(board, state, voter, hours.closes):
        raise NotOpen("The vote is over.", check="BOX-8")

    # Never before the act of opening, or before the opening time.
    if state.stage != "vote" or now < hours.opens:
        raise NotOpen("The vote is not open yet.", check="BOX-8")

    # The restore that repairs the box would lose this ballot (BAK-39).
    if state.is_interrupted:
        raise StateError("Voting is interrupted: the ballot box is damaged.", check="BOX-4")


def _store(
    board: Context,
    voter: str,
    ballot: Ballot,
    data: bytes,
    square: bytes,
    now: int,
    holder: str | None,
    signature: bytes,
) -> tuple[PublicElection, int]:
    """Commit the mark and the ballot; return the election as it is then, and when the ballot will be published."""
    mark = mark_name(board, voter, ballot.contest)
    tables = board.tables
    with tables.locked() as state:
        # Steps 2 to 4 again. While the proof was verified, a proxy may have been revoked, this ballot cast, or the
        # vote closed.
        verify_may_act(proxies_at(board, state), voter, ballot.contest, holder)
        election = board.election_at(state)
        if mark in tables.private:
            return election, _due_of_repeated_ballot(board, state, ballot, data)
        _verify_open(board, state, holder or voter, now)
        verify_not_suspended(election, ballot.contest)

        # No ballot is taken unless its receipt can be signed (BOX-14).
        reference_signer(board, election)

        # The letter may have been replaced, too (ELG-8).
        signed = signed_part(board, state, voter, place_of(board.secret, voter, ballot.contest), signature)

        # The box holds no copy of the ballot, waiting or published (BAL-4).
        keys = batch_keys(board)
        if find_copy(board, with_lasting_key(board, state, *keys.values()), square, data):
            raise copied_ballot_error()

        # The rule on gaps (GAP-1). A held vote is not frozen, but its note may already vouch for every ballot.
        looked = look(board, state, now)
        looked = looked.with_mark(mark, next_counters(board, looked.note, ballot.contest))
        if looked.is_complete:
            raise NotOpen("The vote is closed.", check="BOX-8")

        # The three rows of a cast (BBD-3), and the note.
        due = publication_slot(election, now, state.frozen)
        if not looked.state.is_cancel_only:
            key = keys.get(due) or begin_batch(board, due)
            sealed = key.seal(data, square, slot=0)  # a board keeps that time in the row's name
            tables.add(
                {
                    mark: b"%d" % looked.note.minute + signed,
                    f"{WAITING}{due}/{sealed.key.hex()}": sealed.sealed,
                    **seen_row(key, Stored(square, data, due)),
                }
            )
            tables.write(private=note_row(looked.note))
    if looked.state.is_cancel_only:  # only now, so that the gap which says so is committed
        raise NotOpen(CANCEL_ONLY, check="GAP-2")
    remember(board, looked)
    return election, due


def _due_of_repeated_ballot(board: Context, state: State, ballot: Ballot, data: bytes) -> int:
    """Return when a ballot from a voter who has a mark is published, or raise `AlreadyVoted`. Hold the lock."""
    # The closing has deleted the rows by which a ballot is found (BBD-3).
    if state.stage not in WITH_COPIES:
        raise already_voted_error()

    # Any ballot in the box gets its receipt, or whoever signs in as a voter could find theirs.
    keys = with_lasting_key(board, state, *batch_keys(board).values())
    found = _find_same(board.election_at(state), ballot, data, partial(find_copy, board, keys))
    if not found:
        raise already_voted_error()
    return found.due
