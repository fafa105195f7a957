# SPDX-License-Identifier: GPL-3.0-or-later
"""The checks and refusals of a cast that every ballot box shares.

Spec: BOX-6, BOX-7, BAL-2 to BAL-4
"""

from __future__ import annotations

from typing import Final

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.ballot_verification import invalid_ballot
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.reseal_and_amendment_incidents import suspensions
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import REFUSALS, AlreadyVoted, InvalidBallot, NotOpen, ParameterError, StateError

_MINUTE: Final = 60


def parse_cast(data: bytes) -> Ballot:
    """Parse the untrusted bytes of a cast; raise `InvalidBallot` unless they are a ballot's canonical bytes."""
    if not isinstance(data, bytes):
        raise ParameterError("Pass the ballot as bytes: ballot.to_bytes().", check="BOX-6")
    try:
        return Ballot.from_bytes(data)
    except REFUSALS as error:
        raise invalid_ballot(error) from None


def verify_has_candidates(manifest: Manifest, contest: str) -> None:
    """Raise `NotOpen` if the contest has no candidates.

    Spec: BOX-7
    """
    if not manifest.contest(contest).has_candidates:
        raise NotOpen(
            "This contest has no candidates, so there is no vote in it.", check="BOX-7", subject=contest
        )


def verify_not_suspended(election: PublicElection, contest: str) -> None:
    """Raise `NotOpen` if the committee has suspended the contest.

    Spec: BOX-16
    """
    if election.is_suspended(contest):
        raise NotOpen(
            "The election committee has suspended this contest. Reason: {reason}",
            reason=suspensions(election, contest)[-1].reason,
            check="BOX-16",
            subject=contest,
        )


def verify_place(election: PublicElection, ballot: Ballot, slot: Slot) -> None:
    """Check a ballot's election (BAL-2), counting unit and weight (BAL-3)."""
    # BAL-2. This election.
    if ballot.election != election.id:
        raise InvalidBallot("The ballot belongs to another election.", check="BAL-2")
    # BAL-3. Only the box knows the voter, so no verifier can repeat this comparison.
    if (ballot.unit, ballot.weight) != (slot.unit, slot.weight):
        raise InvalidBallot("The ballot's unit or weight does not match the voter's.", check="BAL-3")


def already_voted_error() -> AlreadyVoted:
    """Return the error for a voter's second ballot (BOX-7)."""
    return AlreadyVoted("This voter's ballot for this contest is in the box; it is final.", check="BOX-7")


def copied_ballot_error() -> InvalidBallot:
    """Return the error for a copy of another ballot (BAL-4)."""
    return InvalidBallot(
        "The box holds a copy of this ballot; encrypt the choice afresh and cast that.", check="BAL-4"
    )


def floor_to_minute(now: float) -> int:
    """Round a time down to the minute, the precision at which the voter register stores times."""
    return int(now) // _MINUTE * _MINUTE


def not_voted_error(contest: str) -> StateError:
    """Return the error for a voter who asks for a proof of voting too early (ATT-12)."""
    return StateError("This voter has no attendance mark in this contest.", check="BOX-7", subject=contest)


def export_while_open_error() -> StateError:
    """Return the error for an attendance list that is asked for during the vote (ATT-11)."""
    return StateError("Attendance cannot be exported while the vote is open.", check="ATT-11")
