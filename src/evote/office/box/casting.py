# SPDX-License-Identifier: GPL-3.0-or-later
"""Casting a ballot: check it, store mark and ballot together, then sign the receipt.

BOX-16: A suspended contest takes no ballot. One that is already in the box still gets its receipt, and other contests
continue.

Spec: BOX-6, BOX-7, BOX-8, BAL
"""

from __future__ import annotations

import hashlib
from contextlib import suppress
from typing import Final

from evote._core.protocol.ballot_verification import invalid_ballot
from evote._core.protocol.casting_rules import (
    already_voted_error,
    copied_ballot_error,
    floor_to_minute,
    parse_cast,
    verify_has_candidates,
    verify_not_suspended,
    verify_place,
)
from evote._core.protocol.record_building.log import publication_slot
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.ballot_reference import Receipt, make_receipt
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote.board.proxies import verify_may_act
from evote.errors import (
    CouldNotCheck,
    EncodingError,
    NotOpen,
    ParameterError,
    StateError,
    StorageError,
    VerificationError,
)
from evote.office.box import locks
from evote.office.box.cast_stop import verify_casts_not_stopped
from evote.office.box.election_phase import Phase, is_past_grace
from evote.office.box.integrity_problem_types import AlertKind, make_alert
from evote.office.box.mark_signatures import verify_cast_signature
from evote.office.box.proof_verification_pool import verify_proof
from evote.office.box.proxies import read_proxies
from evote.office.box.proxy_connections import for_whoever_casts, note_connection
from evote.office.box.roll_proofs import slot_with_proof
from evote.office.box.service_keys import REFERENCE_KEY
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance, Entitlement
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.paper_sheets_marker import are_sheets_fetched
from evote.storage.election.restore_marker import verify_unrestricted
from evote.storage.election.spare_folder import verify_not_restored_elsewhere

_ATTEMPTS: Final = 3


class _Unsettled(Exception):
    """Raised when casting a ballot recorded nothing, and can be retried once other unfinished work is settled."""


def cast_ballot(
    context: BoxContext, voter: str, data: bytes, holder: str | None = None, signature: bytes = b""
) -> Receipt:
    """Verify a voter's encrypted ballot, store it, mark the voter as having voted, and return the receipt.

    See `BallotBox.cast`.

    Spec: BOX-6, BOX-7, BOX-8
    """
    # 1. Canonical bytes.
    ballot = parse_cast(data)
    verify_not_cancelled(context.election)
    verify_unrestricted(context.directory, failure=NotOpen)
    verify_casts_not_stopped(context.private)
    # 2. Eligibility. 3. One ballot each: a ballot sent again gets its receipt, until the vote is closed.
    verify_may_act(read_proxies(context.private), voter, ballot.contest, holder)
    right = _settled_entitlement(context, voter, ballot.contest)
    verify_has_candidates(context.manifest, ballot.contest)
    if right.state == Attendance.VOTED:
        return _existing_receipt(context, data)
    # 4. Voting hours.
    _verify_may_cast_now(context, voter, ballot.contest, right)
    # 5. Unit and weight, then the voter's signature. 6. The proof, verified without holding a lock.
    verify_place(context.election, ballot, right.slot)
    verify_cast_signature(context, voter, right.slot, signature)
    square = _verify_ballot(context, data)
    verify_not_restored_elsewhere(context.private)  # outside the lock, since it reads another disk
    # Store the mark and the ballot.
    for _ in range(_ATTEMPTS):
        with suppress(_Unsettled):
            slot = _store_mark_and_ballot(context, voter, right.slot, data, square, holder, signature)
            return make_receipt(context.election, context.signer(REFERENCE_KEY), ballot, slot)
        if _settle(context, voter, ballot.contest).state == Attendance.VOTED:
            return _existing_receipt(context, data)
    raise CouldNotCheck("The box is busy; cast the same ballot again.", check="BOX-6")


def connect_voter(context: BoxContext, voter: str, contest: str, holder: str | None = None) -> Slot:
    """Mark a voter as connected, and return the counting unit and weight for their ballot; see `BallotBox.slot`.

    Spec: BOX-8, BOX-16
    """
    verify_not_cancelled(context.election)
    verify_unrestricted(context.directory, failure=NotOpen)
    is_open = context.phase == Phase.OPEN
    if holder is None and is_open:  # even if refused below: the proxy may yet be revoked
        note_connection(context, voter, contest, in_person=True)
    verify_may_act(read_proxies(context.private), voter, contest, holder)
    right = context.entitlement(voter, contest)
    verify_has_candidates(context.manifest, contest)
    verify_not_suspended(context.election, contest)
    if right.state == Attendance.NONE and is_open:
        if holder is not None:
            note_connection(context, voter, contest, in_person=False)
        context.register.connect(voter, contest, floor_to_minute(context.clock()))
    return slot_with_proof(context, right.slot, voter)


def _settled_entitlement(context: BoxContext, voter: str, contest: str) -> Entitlement:
    """Return a voter's entitlement in a contest, after finishing or undoing any unfinished cast of their ballot."""
    right = context.entitlement(voter, contest)
    return _settle(context, voter, contest) if right.in_flight else right


def settled_state(context: BoxContext, voter: str, contest: str, right: Entitlement) -> Attendance:
    """Return a voter's attendance state in a contest; VOTED only once their ballot is known to be in the box."""
    if right.in_flight:
        with suppress(StorageError):  # unsettled, it reads as in progress and never as voted
            right = _settle(context, voter, contest)
    return (
        Attendance.IN_PROGRESS if right.in_flight else for_whoever_casts(context, voter, contest, right).state
    )


def _settle(context: BoxContext, voter: str, contest: str) -> Entitlement:
    """Wait for running ballot casts, finish or undo interrupted ones, and return the voter's entitlement."""
    with context.exclusive_lock():
        return context.entitlement(voter, contest)


def _store_mark_and_ballot(
    context: BoxContext,
    voter: str,
    place: Slot,
    data: bytes,
    square: bytes,
    holder: str | None,
    signature: bytes,
) -> int:
    """Durably mark a voter as having voted and store their ballot; return the time at which it will be published.

    Raises `_Unsettled` if nothing was recorded and the cast must be retried.

    Spec: BOX-6
    """
    register, ballots, contest = context.register, context.ballots, place.contest
    with locks.shared_lock(context.private):
        # Again, since the vote may have been closed, a proxy revoked or a letter replaced while the proof was verified.
        verify_may_act(read_proxies(context.private), voter, contest, holder)
        right = context.entitlement(voter, contest)
        _verify_may_cast_now(context, voter, contest, right)
        if right.slot.letter != place.letter:
            verify_cast_signature(context, voter, right.slot, signature)
        verify_not_handed_over(context.private)  # a ballot stored here would never be counted
        context.signer(REFERENCE_KEY)  # accept no ballot unless its receipt can be signed
        context.rollback_detector.verify_periodically()
        verify_casts_not_stopped(context.private)
        now, key = context.clock(), ballots.keys.find()
        if key is None:
            raise _Unsettled("the replacement of the slot key was interrupted")
        slot = publication_slot(context.election, now, ballots.store.state().closed_until)
        ballot = key.seal(data, square, slot)
        ticket = key.ticket(ballot.head)
        # The two stores share no transaction. After a crash, the ticket on the mark tells whether its ballot arrived.
        mark = voter, contest, ticket, floor_to_minute(now)
        if not (register.reserve_signed(*mark, signature) if signature else register.reserve(*mark)):
            raise _Unsettled("another cast holds this voter's mark")
        stored = ballots.put(key, ballot, data, square)
        if stored == "stored":
            register.confirm(voter, contest, ticket)
            with suppress(OSError):  # the ballot is accepted regardless
                context.high_water.add()
            return slot
        register.release(voter, contest, ticket)
    if stored == "stale":
        raise _Unsettled("the box expects another slot key")
    context.alert(make_alert(AlertKind.COPY_REFUSED, contest, "A ballot already in the box was cast again."))
    raise copied_ballot_error()


def _verify_voting_hours(context: BoxContext) -> Phase:
    """Return the phase, OPEN or GRACE; raise `NotOpen` outside voting hours.

    Spec: BOX-8
    """
    phase = context.phase
    if phase not in (Phase.OPEN, Phase.GRACE):
        verify_not_cancelled(context.election)
        waiting = phase in (Phase.DRAFT, Phase.SEALED)
        raise NotOpen("The vote is not open yet." if waiting else "The vote is closed.", check="BOX-8")
    hours, now = context.election.timetable, context.clock()
    if is_past_grace(hours, now):
        raise NotOpen("The vote is over.", check="BOX-8")
    if context.manifest.paper and are_sheets_fetched(context.private):
        raise NotOpen("The vote is closed.", check="PAP-2")
    if now < hours.opens and context.manifest.mode == "REAL":
        raise NotOpen("The vote is not open yet.", check="BOX-8")
    return phase


def _verify_may_cast_now(context: BoxContext, voter: str, contest: str, right: Entitlement) -> None:
    """Raise `NotOpen` unless this voter may cast a ballot now.

    Spec: BOX-8, BOX-16
    """
    if (
        _verify_voting_hours(context) == Phase.GRACE
        and for_whoever_casts(context, voter, contest, right).state == Attendance.NONE
    ):
        raise NotOpen(
            "The vote is over; only voters who were connected before the closing time may finish.",
            check="BOX-8",
        )
    verify_not_suspended(context.election, contest)


def _verify_ballot(context: BoxContext, data: bytes) -> bytes:
    """Check a ballot's proof; return the digest of its squared ciphertext, c^2, which identifies copies of it.

    Spec: SEL
    """
    try:
        return verify_proof(context.record, context.election, data, context.proofs)
    except (EncodingError, ParameterError, VerificationError) as error:
        raise invalid_ballot(error) from None


def _existing_receipt(context: BoxContext, data: bytes) -> Receipt:
    """Return the receipt of a stored ballot that was sent again; raise `AlreadyVoted` if it is not in the box."""
    try:
        return find_receipt(context, data)
    except StateError as error:
        if error.check != "BOX-6":  # the ballot may still be in the box
            raise
        raise already_voted_error() from None


def find_receipt(context: BoxContext, data: bytes) -> Receipt:
    """Return the receipt of a stored ballot, given its bytes; this works until the vote is closed.

    Raises:
        StateError: The box does not hold this ballot, or was rebuilt at closing (BOX-6);
            the slot key is missing (BOX-15).

    Spec: BOX-6
    """
    with locks.shared_lock(context.private):  # stops the slot key from being replaced meanwhile
        verify_not_cancelled(context.election)
        stored = context.ballots.get(hashlib.sha256(data).digest())
    if stored is None:
        raise StateError("This ballot is not in the box.", check="BOX-6")
    if stored.slot == 0:
        raise StateError("The vote is closed; look the ballot up in the published record.", check="BOX-6")
    return make_receipt(context.election, context.signer(REFERENCE_KEY), Ballot.from_bytes(data), stored.slot)
