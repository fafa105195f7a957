# SPDX-License-Identifier: GPL-3.0-or-later
"""`BallotBox`, the voting service that an integrator embeds, with what it does for voters.

It inherits the committee's methods from `committee_operations.py`.

Spec: BOX
"""

from __future__ import annotations

from collections.abc import Callable
from concurrent.futures import Executor, ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Self

from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import Receipt, Reference
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.clock import Clock, system_clock
from evote.board.proxies import Proxy, proxies_of
from evote.errors import EvoteError, StateError, verify_type
from evote.office.box import (
    attendance_and_turnout,
    casting,
    locks,
)
from evote.office.box.attendance_and_turnout import VoterStatus
from evote.office.box.committee_operations import CommitteeOperations
from evote.office.box.election_phase import Phase
from evote.office.box.integrity_problem_types import Alert, log_alert
from evote.office.box.proxies import read_proxies, revoke_proxy
from evote.office.box.reference_lookup import check_reference
from evote.office.box.roll_proofs import cache_missing_trees
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.signed_in_voters import connect_signed_in
from evote.office.box.store_consistency import verify_at_start
from evote.office.box.stores.database_locations import StoreLocations
from evote.office.box.stores.encrypted_ballot_store import short_gil_interval
from evote.storage.election.ballot_lookup import FoundBallot, find_code_in
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.election.restore_marker import restriction
from evote.storage.election.verified_log_cache import LogCache
from evote.storage.election.witness.client import CosignResult
from evote.storage.file_location_type import LocationLike, as_location

if TYPE_CHECKING:
    from sqlalchemy import Engine


class BallotBox(CommitteeOperations):
    """The voting service of one election: its voter register, ballot box and public log.

    Several threads and processes on one machine can use it at once. Its methods block: in a coroutine, use
    `cast_async`, and `asyncio.to_thread` for the others. You authenticate voters, and pass their ids as on the roll.
    """

    def __init__(self, context: BoxContext) -> None:
        self._opened = context
        self._is_closed = False
        self._known_log = LogCache()
        self._cast_threads = ThreadPoolExecutor(8, "evote-cast")  # starts none until `cast_async` is used

    @property
    def _context(self) -> BoxContext:
        if self._is_closed:  # the databases would silently reconnect, and never be closed again
            raise StateError("This BallotBox was closed; open another with BallotBox.open.", check="BOX-12")
        return self._opened

    @classmethod
    def open(
        cls,
        folder: LocationLike,
        *,
        register: str | Engine = "",
        box: str | Engine = "",
        spare: Path | str = "",
        proofs: Executor | None = None,
        on_alert: Callable[[Alert], object] = log_alert,
        clock: Clock = system_clock,
    ) -> Self:
        """Open the ballot box of an election folder; casts that a crash interrupted are finished or undone.

        Args:
            folder: The folder or storage with `record/` and `private/`.
            register: Database URL (`sqlite:///path`, `postgresql+psycopg://role@host/database`), or SQLAlchemy engine
                for this database alone; by default as in `private/stores.json`, else
                `private/register.db`. A `MemoryStorage` has databases in memory; any other storage has no default.
            box: The same for the ballots; by default `private/box.db`.
            spare: Folder on another disk for a second copy of the slot key.
            proofs: Executor of processes that verify proofs; by default the thread that casts.
            on_alert: Called in the casting thread as soon as a problem is detected (BOX-13); must not raise.
                By default its kind is logged.
            clock: Returns the time in POSIX seconds.

        Raises:
            StateError: This is not an election folder (BOX-12).
            ParameterError: A database URL is not supported, or is needed and missing (BOX-2).
            StorageError: A file cannot be opened.
        """
        context = BoxContext.open(
            as_location(folder), StoreLocations(register, box, str(spare)), clock, proofs, on_alert
        )
        if is_voter_data_purged(context.directory):  # only the record is left to read (ARC-6)
            return cls(context)
        try:
            context.verify_no_rollback()
            verify_at_start(context)
            with suppress(EvoteError):  # the error is raised again when the trees are needed
                cache_missing_trees(context)
        except BaseException:
            context.close()
            raise
        return cls(context)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Wait for running calls of `cast_async`, then close the databases. To end the vote, use `close_vote`.

        Afterwards `public`, `phase` and `cosigned` can still be read; everything else raises `StateError`.
        """
        self._is_closed = True
        self._cast_threads.shutdown()
        self._opened.close()

    # Public information

    @property
    def public(self) -> PublicElection:
        """The election's seal, manifest and public keys, which a voter's device needs to encrypt a ballot.

        Raises:
            StateError: The election is not sealed (ACT-1).
        """
        return self._opened.election

    @property
    def phase(self) -> Phase:
        """The current phase of the election."""
        return self._opened.phase

    @property
    def is_interrupted(self) -> bool:
        """Whether a restore from a backup keeps the box from taking ballots (BAK-6)."""
        return bool(restriction(self._opened.directory))

    @property
    def cosigned(self) -> CosignResult | None:
        """The witnesses' answers when this object last asked them to cosign the log; None if it never has.

        Spec: WIT-7
        """
        return self._opened.cosigned

    # Voters

    def slot(self, voter: str, contest: str, *, holder: str | None = None) -> Slot:
        """Return the counting unit and weight of a voter's ballot, with proof of their entry on the sealed roll.

        While the vote is open, this also marks the voter as connected, which lets them finish in the grace period.

        Args:
            voter: Authenticated by the caller.
            contest: Contest id.
            holder: Who is authenticated instead, and holds the voter's proxy.

        Raises:
            UnknownContest: The election has no such contest (BOX-7).
            NotEligible: Not on the roll of this contest (BOX-7).
            NotOpen: The committee has suspended this contest (BOX-16), or it has no candidates (BOX-7).
            StateError: The voter's entry differs from the sealed roll (ATT-3).

        Spec: BOX-8, BOX-16, WGT-4
        """
        return casting.connect_voter(self._context, voter, contest, holder)

    def connect(self, voter: str, *, signed_in_at: float) -> None:
        """Let a voter who is signed in at the closing time cast all their ballots and proxies in the grace period.

        `slot` does this for one ballot. The closing then waits for them, so call it only shortly before the closing
        time, or after it. It does nothing for a voter who signed in later, or where no ballot can be cast.

        Args:
            voter: Authenticated by the caller.
            signed_in_at: When their present session began, in POSIX seconds by the server's clock.

        Spec: BOX-8, PRX-3
        """
        connect_signed_in(self._context, voter, signed_in_at)

    def cast(
        self, voter: str, ballot: bytes, *, holder: str | None = None, signature: bytes = b""
    ) -> Receipt:
        """Record a voter's ballot and attendance together, or neither. A cast ballot is final.

        Args:
            voter: Authenticated by the caller.
            ballot: The ballot's bytes; untrusted.
            holder: Who is authenticated instead, and holds the voter's proxy.
            signature: With voting codes, from the voter's `Credential.sign_mark`; untrusted. Never log it.

        Returns:
            The receipt. Casting the same ballot again returns the same receipt.

        Raises:
            InvalidBallot: `check` is the rule; nothing was recorded.
            NotOpen: Outside voting hours, or first connected in the grace period (BOX-8); suspended (BOX-16);
                no candidates (BOX-7).
            NotEligible: Not on the roll of the ballot's contest (BOX-7), or it is somebody else's to cast (PRX-3);
                or the signature is missing or wrong (ELG-8).
            AlreadyVoted: Another ballot of this voter is in the box (BOX-7).
            StorageError: The ballot may or may not be recorded; it is safe to cast the same one again.

        Spec: BOX-6, BOX-7, BOX-8
        """
        with locks.cast_in_progress(self._context.private):
            return casting.cast_ballot(self._context, voter, ballot, holder, signature)

    async def cast_async(
        self, voter: str, ballot: bytes, *, holder: str | None = None, signature: bytes = b""
    ) -> Receipt:
        """Run `cast` in one of this object's eight threads, without blocking the asyncio event loop.

        Arguments, result and errors are those of `cast`. If the task is cancelled, a cast that has not started is
        dropped, and a running one finishes before `CancelledError` is raised. From then on the ballot is either
        recorded or not, and `receipt` tells which.

        Spec: BOX-6
        """
        from evote.office.box.async_calls import run_to_completion  # loads asyncio

        _ = self._context  # a closed box raises `StateError`, before its thread pool can refuse
        return await run_to_completion(
            self._cast_threads, lambda: self.cast(voter, ballot, holder=holder, signature=signature)
        )

    def receipt(self, ballot: bytes) -> Receipt:
        """Return the receipt of a cast ballot, given its bytes. Available until the vote is closed.

        Raises:
            StateError: The box does not hold it, or was rebuilt at closing (BOX-6).

        Spec: BOX-6
        """
        verify_type("ballot", ballot, bytes, bytearray, memoryview)
        return casting.find_receipt(self._context, ballot)

    def status(self, voter: str) -> dict[str, VoterStatus]:
        """Return a voter's status in each contest in which they may vote; one without candidates is left out.

        "voted" means that the ballot is in the box; an interrupted cast that cannot be settled is "in progress".

        Raises:
            NotEligible: On no roll (BOX-7).
        """
        return attendance_and_turnout.voter_status(self._context, voter)

    def without_candidates(self, voter: str) -> tuple[str, ...]:
        """Return the ids of the contests that have this voter on their roll, but no candidates and so no vote.

        Spec: BOX-7
        """
        return attendance_and_turnout.contests_without_candidates(self._context, voter)

    def proxies(self, voter: str) -> tuple[Proxy, ...]:
        """Return the proxy that a voter has given, or those that they hold; `Proxy.covers` tells for which contests."""
        return proxies_of(read_proxies(self._context.private), voter)

    def revoke_proxy(self, giver: str) -> None:
        """Let an authenticated voter take back their proxy, for the ballots that its holder has not cast.

        Unlike `Office.revoke_proxy` it is not logged, since the log tells nothing of when voters act.

        Raises:
            ParameterError: They have given none (PRX-3).
            StateError: The vote is closed (PRX-3), or has voting codes (ELG-12).
        """
        revoke_proxy(self._context, giver)

    def attendance_note(self, voter: str, contest: str) -> bytes:
        """Return a note, signed by the voter register, stating that a voter has voted.

        It reveals nothing about the ballot.

        Raises:
            UnknownContest: The election has no such contest (BOX-7).
            NotEligible: Not on the roll of this contest (BOX-7).
            StateError: They have not voted (BOX-7).

        Spec: ATT-12
        """
        return attendance_and_turnout.sign_attendance_note(self._context, voter, contest)

    # Looking up ballots

    def check_reference(self, text: str | Reference) -> ReferenceVerdict:
        """Verify the signature of a voter's ballot reference, and look for its ballot in the published log.

        If it is not published yet, `waiting` in the verdict says whether the box holds it.

        Args:
            text: As pasted, or a receipt's `reference`; untrusted.

        Spec: REF-4, CKP-1
        """
        verify_type("text", text, str, Reference)
        return check_reference(self._context, str(text), self._known_log)

    def find(self, code: str) -> tuple[FoundBallot, ...]:
        """Return every published ballot that has this short tracking code.

        A code is only a label and proves nothing.

        Raises:
            ParameterError: Not a code (REF-5).

        Spec: REF-5
        """
        record = self._context.record
        return record.while_still(lambda: find_code_in(record, self.public, code, self._known_log))

    def follow_log(self) -> None:
        """Read newly published log entries into a cache, so that `check_reference` stays fast."""
        with suppress(EvoteError), short_gil_interval():  # `check_reference` reports the error
            self._known_log.acts(self._context.record.log(self.public))
