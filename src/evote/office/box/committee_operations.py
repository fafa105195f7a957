# SPDX-License-Identifier: GPL-3.0-or-later
"""What the committee does with a `BallotBox`: turnout, publication, checks, attendance, opening and closing.

Spec: BOX-9, BOX-11, BOX-13, ATT, ACT-2 to ACT-5
"""

from __future__ import annotations

from abc import ABC, abstractmethod

from evote._core.record.attendance import AttendanceProof
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, Opening
from evote.board.turnout import turnout_by_contest, turnout_by_hour
from evote.office.box import (
    attendance_and_turnout,
    scheduled_ballot_publishing,
    vote_opening_and_closing,
)
from evote.office.box.election_integrity_check import check_integrity
from evote.office.box.integrity_problem_types import IntegrityReport
from evote.office.box.shared_box_resources import BoxContext


class CommitteeOperations(ABC):
    """The methods of `BallotBox` for the committee and the operator."""

    @property
    @abstractmethod
    def _context(self) -> BoxContext:
        """The open stores."""

    @property
    @abstractmethod
    def public(self) -> PublicElection:
        """The sealed election."""

    def turnout(self) -> dict[str, int]:
        """Return how many voters have voted in each contest. Show this only to the committee until the vote is closed.

        Spec: BOX-11
        """
        return turnout_by_contest(self.public.manifest, self._context.register.marks())

    def turnout_by_hour(self) -> dict[str, dict[int, int]]:
        """Return each contest's turnout by hour, omitting hours with too few voters to preserve secrecy.

        An hour is given by its start in POSIX seconds. The minimum is fixed at sealing.

        Spec: BOX-11
        """
        return turnout_by_hour(self.public.manifest, self._context.register.marks())

    def publish(self, *, forced: bool = False) -> int:
        """Publish the ballots whose publication time has come, and return how many were added to the log.

        Args:
            forced: Publish everything now (mode TEST only).

        Raises:
            StateError: Forced outside mode TEST (BOX-9), or the log cannot be written (BRD-17, BRD-18).

        Spec: BOX-9
        """
        return scheduled_ballot_publishing.publish_due(self._context, forced=forced)

    def is_publication_overdue(self) -> bool:
        """Tell whether the open vote has missed a publication time by more than the sealed delay.

        The answer is the same whether or not ballots are waiting, so a monitor learns nothing of the turnout.

        Raises:
            CouldNotCheck: The ballot store cannot be read.

        Spec: BOX-9
        """
        return scheduled_ballot_publishing.overdue_slot(self._context) is not None

    def check_integrity(self, *, actor: str = "service", reason: str = "") -> IntegrityReport:
        """Cross-check register, ballot store, log, public record, software and witnesses, and report any alerts.

        `actor` and `reason` are published.

        Raises:
            StateError: Not sealed (ACT-1).
            CouldNotCheck: A store or a file cannot be read; nothing is logged.

        Spec: BOX-13
        """
        return check_integrity(self._context, actor=actor, reason=reason)

    def prove_attendance(self, voter: str, contest: str) -> AttendanceProof:
        """Return a proof that the act that closed the vote records a voter as having voted, or not.

        Give it only to that voter.

        Raises:
            UnknownContest: The election has no such contest (BOX-7).
            NotEligible: Not on the roll of this contest (BOX-7).
            StateError: The vote is not closed (ATT-11), or the register's roll is not the sealed one (ATT-3).
            VerificationError: The register was changed since the closing (ATT-6).

        Spec: ATT-4 to ATT-6, ATT-11
        """
        return attendance_and_turnout.prove_attendance(self._context, voter, contest)

    def export_attendance(self, *, actor: str, reason: str) -> bytes:
        """Return the whole roll as CSV, with who voted and when. It is secret; `actor` and `reason` are published.

        Raises:
            ParameterError: No reason (ATT-7).
            StateError: Not sealed (ACT-1), while the vote is open (ATT-11), or the register's roll is not the sealed
                one (ATT-3).

        Spec: ATT-7, ATT-11
        """
        return attendance_and_turnout.export_attendance(self._context, actor=actor, reason=reason)

    def open_vote(self, *, actor: str = "service", signed: bool = False) -> Opening:
        """Open the vote, and return the signed opening act, which is published as `open.json`.

        Safe to repeat after an interruption.

        The register's key certifies that the box and the attendance list are empty. In mode REAL the committee must
        sign too: the first call proposes the act, and a call made after a quorum has signed puts it into force.

        Args:
            actor: Who opens the vote; published in the log of operations.
            signed: Require the committee's signatures in mode TEST too.

        Raises:
            StateError: Not sealed (ACT-1); already open, not empty, or not the sealed roll (ACT-2); not signed (ACT-8).
            NotOpen: The act is signed, but the opening time has not come (ACT-2).

        Spec: ACT-2, ACT-8
        """
        return vote_opening_and_closing.open_vote(self._context, actor=actor, signed=signed)

    def propose_opening(self) -> Opening:
        """Propose the act that opens the vote for the committee to sign, and return it with its signatures so far.

        A pending proposal is kept if it is still valid. In mode REAL it states the sealed opening time, or the
        present if that has passed, and can be signed in advance. Raises `StateError` as `open_vote` does (ACT-1,
        ACT-2).

        Spec: ACT-2, ACT-8
        """
        return vote_opening_and_closing.propose_opening(self._context)

    def close_vote(self, *, actor: str = "service", signed: bool = False) -> Closing:
        """Close the vote, and return the signed closing act, which is published as `close.json`.

        Safe to repeat after an interruption.

        Checks that marks and ballots agree, publishes the remaining ballots, and commits to the attendance list. In
        mode REAL the committee must sign, as for `open_vote`. No ballot is accepted once the act is proposed or
        written.

        Args:
            actor: Who closes the vote; published in the log of operations.
            signed: Require the committee's signatures in mode TEST too.

        Raises:
            StateError: Connected voters have not finished (ACT-3), ballots and marks differ (ACT-4), or the roll is not
                the sealed one (ATT-3); no act is written. Also if signatures are missing (ACT-8).
            NotOpen: The vote was never opened, or in mode REAL the closing time has not come (ACT-3).

        Spec: ACT-3 to ACT-5, ACT-8
        """
        return vote_opening_and_closing.close_vote(self._context, actor=actor, signed=signed)

    def propose_closing(self) -> Closing:
        """Stop accepting ballots, and propose the act that closes the vote for the committee to sign.

        Returns the act with its signatures so far.

        A pending proposal is kept if it is still valid. Publishes, checks and raises as `close_vote` does, except
        that no signature is needed yet. Raises `StateError` if the vote is already closed (ACT-3).

        Spec: ACT-3, ACT-8
        """
        return vote_opening_and_closing.propose_closing(self._context)
