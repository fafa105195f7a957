# SPDX-License-Identifier: GPL-3.0-or-later
"""`Board`: the public class.

Spec: BBD
"""

from __future__ import annotations

from collections.abc import Container, Mapping
from datetime import datetime
from hashlib import sha256
from types import MappingProxyType
from typing import Literal, cast

from evote._core.encoding.times import posix_seconds
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.model import Election
from evote._core.protocol.casting_rules import verify_has_candidates
from evote._core.record.amendments import Amendment
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Receipt
from evote._core.record.remarks import publishable_remarks
from evote._core.record.sealed_election_data import PublicElection
from evote.board.amendments import propose_extension
from evote.board.answers import receive_answer
from evote.board.casting import cast_ballot, find_receipt, mark_name
from evote.board.context import Context
from evote.board.count import open_ties
from evote.board.gaps import answer_gap, verify_not_held
from evote.board.grace import connect_voter
from evote.board.last_signatures import end_log
from evote.board.links import issue_token
from evote.board.running import Running, needs_host_error
from evote.board.sealing import verify_can_propose
from evote.board.steps import Awaited, Pass, run_pass
from evote.board.tables import STATE, Tables
from evote.board.transactions import InMemory, Table, Transactions
from evote.errors import CouldNotCheck, EvoteError, ParameterError, verify_type
from evote.keys.sealed_election import SealedElection, dkg_record_of, place_of, roll_of, slot_key_of
from evote.phrases import Phrase, printable


class Board:
    """An election's bulletin board: it takes the ballots, and builds the record.

    This class keeps a test election in two dicts, opens no file and reads no clock. **For a real election, or for a
    database, use `SqlBoard`.** Threads can share it. Every `now` is a datetime with a time zone, or POSIX seconds.

    Args:
        secret: From `propose_seal`, or from `SealedElection.from_secret_bytes`.
        public: An empty dict at first. It gets the record, and the act to sign.
        private: Another one. It gets the state, who has voted, and the ballots that await publication.

    Raises:
        ParameterError: The election needs what only `Elections` offers (BBD-7), it is real or a table is
            no dict (BBD-2), or the tables are the same or swapped (BBD-1).
        StateError: The tables belong to another election (BRD-18).

    Spec: BBD
    """

    def __init__(
        self, secret: SealedElection, /, *, public: dict[str, bytes], private: dict[str, bytes]
    ) -> None:
        verify_secret(secret)
        is_in_dicts = type(public) is dict and type(private) is dict
        if secret.election.manifest.mode != "TEST" or not is_in_dicts:
            raise ParameterError(
                "Board holds only a test election, in two dicts. Use SqlBoard; "
                "SqlBoard.create(secret, url, public=…, private=…) copies the tables of a vote that has begun.",
                check="BBD-2",
            )
        verify_needs_no_host(secret.election.manifest, private)
        self._attach(secret, public, private, InMemory())

    def _attach(
        self,
        secret: SealedElection,
        public: Table,
        private: Table,
        transactions: Transactions,
        running: Running | None = None,
        keys: Table | None = None,
    ) -> None:
        tables = Tables(public, private, transactions, identity_of(secret), keys)
        if secret.election.manifest.attachments and tables.state().stage == "new":
            verify_can_propose(secret)
        self._context = Context(secret, slot_key_of(secret), tables, running)

    @property
    def election(self) -> PublicElection:
        """What ballots are encrypted for; announce its `id`. Raises `NotOpen` until the signed seal is in force.

        It has the extensions that are in force. If the database does not answer, it is the one that was last read.
        """
        try:
            return self._context.election
        except Exception as error:
            last = self._context.last_election
            if last is None:
                raise
            is_down = isinstance(error, CouldNotCheck) and error.check == "BBD-11"
            if isinstance(error, EvoteError) and not is_down:  # the tables have answered
                raise
            return last

    @property
    def public(self) -> Mapping[str, bytes]:
        """A live, read-only view of what trustees review. `dict(board.public.items())` copies it in one call."""
        return self._context.tables.public

    @property
    def record(self) -> Mapping[str, bytes]:
        """A live, read-only view of the record, for `verify_record` and `read_result`. Save a copy at the end."""
        return self._context.tables.record

    @property
    def ties(self) -> dict[str, DrawingSubject]:
        """While `advance` awaits "lots": what `drawn_by_hand` needs for each tie, by the name of its question."""
        return self._context.tables.retrying(lambda state: open_ties(self._context, state))

    @property
    def gaps(self) -> dict[str, str]:
        """While `advance` awaits "gap": what has happened, by the id that `continue_vote` takes."""
        return {gap.id: str(gap.describe()) for gap in self._context.tables.state().open_gaps}

    def slot(self, voter: str, contest: str, now: datetime | float | None = None) -> Slot:
        """Return what a voter's device needs to encrypt their ballot; for that voter alone.

        Send `dataclasses.asdict(slot)`, which the device reads with `Slot.from_answer`. A voter who asks in the
        last ten minutes, as `now` tells, may cast all their ballots until the grace period ends.

        Raises:
            NotEligible: The voter is not on this contest's roll (BOX-7).
            UnknownContest: The election has no such contest (BOX-7).
            NotOpen: The contest has no candidates (BOX-7).
        """
        secret = self._context.secret
        place_of(secret, voter, contest)
        verify_has_candidates(secret.election.manifest, contest)
        if now is not None:
            connect_voter(self._context, voter, posix_seconds("now", now))
        return secret.slot(voter, contest)

    def has_voted(self, voter: str, contest: str) -> bool:
        """Tell whether a voter's ballot is in the box; raise `NotEligible` if they are not on the roll (BOX-7)."""
        place_of(self._context.secret, voter, contest)
        return mark_name(self._context, voter, contest) in self._context.tables.private

    def cast(self, voter: str, data: bytes, now: datetime | float) -> Receipt:
        """Verify a ballot, store it, and return its signed receipt once the transaction has committed.

        After an error of the database, cast the same bytes again: they get the same receipt, until the closing is in
        the log.

        Args:
            voter: The id of the person whom you have authenticated.
            data: The ballot's bytes; untrusted.
            now: When its last byte came.

        Raises:
            InvalidBallot: It is malformed, not this voter's to cast, a copy, or its proof fails (ENC, BAL, SEL).
            NotEligible: The voter is not on the roll of the ballot's contest (BOX-7).
            AlreadyVoted: They have cast another ballot (BOX-7).
            NotOpen: The vote is not open (BOX-8).
        """
        arrival = self._context.running.arrival(posix_seconds("now", now))
        return cast_ballot(self._context, voter, data, arrival)

    def receipt(self, ballot: bytes) -> Receipt:
        """Return the receipt of a ballot in the box, to whoever holds its bytes. It needs no voter's id.

        Raises:
            StateError: The box does not hold this ballot, or the closing is in the log (BOX-6).
            NotOpen: The seal is not signed yet.
        """
        verify_type("ballot", ballot, bytes, bytearray, memoryview)
        return find_receipt(self._context, bytes(ballot))

    def issue_token(self, trustee: str) -> str:
        """Return a new secret token for a trustee, and revoke their former one. Only its hash is stored.

        Their link is the address of `create_trustee_app`, then `#` and the token. An unknown id raises
        `ParameterError` (RMT-19).
        """
        verify_type("trustee", trustee, str)
        return issue_token(self._context, trustee)

    def extend_vote(self, closes: datetime | float, now: datetime | float, *, reason: str) -> Amendment:
        """Ask the trustees to postpone the closing, in place of any extension that a quorum has not signed yet.

        A quorum must sign, **and `advance` must run, before the present closing time**. Otherwise the extension
        lapses. Ballots are taken meanwhile. The grace period keeps its length. `reason` is published.

        The old end of grace stays a time of publication. A voter's program in Python must read the amendments again
        before `check_receipt`, or it refuses the later deadline of an honest receipt.

        Raises:
            StateError: The vote is not open, its closing time has come (AMD-1), or a gap is unanswered.
            InvalidProposal: `closes` is not later than the present closing time (AMD-1).
            ParameterError: It is more than a year later.
        """
        board = self._context
        new = posix_seconds("closes", closes)
        seconds = posix_seconds("now", now)
        verify_type("reason", reason, str)
        act = None
        while act is None:
            # The opening may be due, a batch, or an extension that is signed.
            run_pass(board, Pass(seconds, "program"))
            verify_not_held(board.tables.state())
            act = board.tables.retrying(
                lambda state: propose_extension(board, state, new, board.running.time(seconds), reason)
            )
        return act

    def continue_vote(
        self, now: datetime | float, *, reason: str, restored: bool, gap: str | None = None
    ) -> None:
        """Answer one of `gaps`. After the last, the vote is published, closed and counted. It needs no trustee.

        Args:
            reason: What has happened, on one line. It goes into the minutes, with the times of the gap.
            restored: Whether earlier data was put back. Then tell the voters to check that they have voted.
            gap: Its id, which is needed if there are several.

        Raises:
            ParameterError: Its `argument` says which one is wrong.
            StateError: There is no gap, or the loss has undone a count, so that the vote cannot go on (GAP-3).
        """
        seconds = posix_seconds("now", now)
        board = self._context
        answer_gap(board, board.running.time(seconds), gap=gap, reason=reason, restored=restored)
        self.advance(seconds)

    def advance(
        self,
        now: datetime | float,
        *,
        drawings: Mapping[str, Drawing] = MappingProxyType({}),
        remarks: str = "",
    ) -> Literal["trustees", "opening", "voters", "gap", "lots", "ended"]:
        """Take every step that is due, and say what the election then awaits. Call it regularly; it is safe to repeat.

        It proposes the seal, the opening, the closing and the minutes to the trustees, publishes ballots at the
        sealed times, puts a signed extension into force, and counts. Minutes that a quorum has signed wait for
        every trustee who has a link, for 24 hours at most, or until `end_log`.
        Call it every minute during a real vote. After 15 minutes without a call, a leap of `now`, a restore or a
        failover, there is a gap: ballots are still taken, but nothing is published or counted until `continue_vote`.

        Args:
            drawings: The lots that decide `ties`, by the same names. No result is published before all are drawn.
            remarks: A text for the minutes, once the result is published. Every trustee then signs afresh.

        Returns:
            "trustees" to sign or decrypt; "opening" until the opening time; "voters" until the closing time;
            "gap" for `continue_vote`; "lots" for `drawings`; or "ended", also after a cancellation.

        Raises:
            StateError: The closing time came before the opening (ACT-2), the remarks come too early or too late
                (MIN-2), a drawing decides no tie (LOT-6), or rows were lost or altered (ACT-4, BOX-4,
                ANS-4, BRD-18).
            VerificationError: A drawing is invalid, or is for another tie (LOT).
            CouldNotCheck: Another process keeps changing the board (BRD-17).
        """
        seconds = posix_seconds("now", now)
        _verify_drawings(self._context.secret.election, drawings)
        verify_type("remarks", remarks, str)
        return self._advance(Pass(seconds, "program", drawings, publishable_remarks(remarks).strip()))

    def _advance(self, given: Pass) -> Awaited:
        return cast("Awaited", run_pass(self._context, given))  # nobody holds a lease on two dicts

    def end_log(self) -> None:
        """End the election without waiting for the trustees who have not signed the minutes. They can then add nothing.

        Raises:
            StateError: A quorum has not signed the minutes as they now stand (RMT-18).
        """
        self._context.tables.retrying(lambda state: end_log(self._context, state))

    def receive(self, answer: Mapping[str, bytes]) -> None:
        """Verify and store what `TrusteeDevice.answer` has returned. Then call `advance`.

        An answer that is refused, has come before, or is no longer needed, changes nothing. Authenticate the
        trustee yourself: a decision that comes with decryption shares is unsigned, and goes into the minutes.

        Raises:
            StateError: It is not the answer that the board now awaits, as when `advance` has moved on (ACT-8).
            VerificationError, EncodingError: A file is invalid (ACT-8, SHR, DEC, EXC-2, ENC).
        """
        verify_type("answer", answer, Mapping)
        files = dict(answer)
        for name, data in files.items():
            verify_type("answer", name, str)
            verify_type("answer", data, bytes)
        self._context.tables.retrying(lambda state: receive_answer(self._context, state, files))


def context_of(board: Board) -> Context:
    """Return a board's parts, for the library's web applications."""
    return board._context  # noqa: SLF001 - not for integrators


def verify_secret(secret: SealedElection) -> None:
    """Refuse now a secret that a board could not take to the end."""
    verify_type("secret", secret, SealedElection)
    roll_of(secret)
    if secret.election.keys.is_distributed and not dkg_record_of(secret):
        raise ParameterError(
            "This secret lacks the record of its key generation. Make it again, with this release of evote.",
            check="BBD-8",
        )


def verify_needs_no_host(election: Election, private: Container[str]) -> None:
    """Refuse to begin a `Board` or an `SqlBoard` with what only the members and jobs of `Elections` can serve."""
    features = (
        (election.policy.is_server_held, Phrase("a server-held key")),
        (election.paper, Phrase("paper votes")),
        (election.witnesses, Phrase("witnesses of the log")),
        (election.issuer, Phrase("voting codes")),
        (election.proxy_limit, Phrase("proxies")),
        (election.early_closing, Phrase("an early closing")),
    )
    used = [name for is_used, name in features if is_used]
    if used and STATE not in private:
        raise needs_host_error(*used)


def identity_of(secret: SealedElection) -> bytes:
    """Return the digest by which tables know their secret."""
    return sha256(secret.election.seal.signed_bytes() + slot_key_of(secret).mark).digest()


def _verify_drawings(election: PublicElection, drawings: Mapping[str, Drawing]) -> None:
    verify_type("drawings", drawings, Mapping)
    for name, drawing in drawings.items():
        verify_type("drawings", drawing, Drawing)
        if name not in election.manifest.questions:
            raise ParameterError(
                "There is no question {name}; use the names in `ties`.",
                name=printable(name),
                argument="drawings",
                check="SEA-6",
            )
