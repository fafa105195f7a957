# SPDX-License-Identifier: GPL-3.0-or-later
"""The resources shared by all operations of the ballot box: election folder, stores, keys and clock.

Spec: BOX-6, BOX-8
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from concurrent.futures import Executor
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, replace
from functools import cache, cached_property, partial
from pathlib import Path
from typing import Self, cast

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.model import Election
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.attendance import units_by_section
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import current_reference_key
from evote._core.record.log_entry import LogPhase
from evote._core.record.log_tiles import CHECKPOINT
from evote._core.record.operations_audit_log import Operation
from evote._core.record.roll import RegisteredVoter, Roll
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._internal.clock import Clock, system_clock
from evote.errors import (
    REFUSALS,
    BoardInconsistency,
    NotEligible,
    ParameterError,
    StateError,
    StorageError,
    UnknownContest,
)
from evote.office.box import locks
from evote.office.box.election_phase import Phase, PhaseReader, log_phase, voting_phase
from evote.office.box.integrity_problem_types import Alert, log_alert
from evote.office.box.log_repair import repair_last_bundles, repair_tiles
from evote.office.box.proof_verification_pool import with_restarts
from evote.office.box.rollback_detection import HighWaterMark, RollbackDetector, rollback_error
from evote.office.box.service_keys import REFERENCE_KEY, load_service_key
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles, mark_spare
from evote.office.box.stores.database_locations import StoreLocations
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.box.stores.interfaces import BoxStore, Entitlement, InFlight, RegisterStore
from evote.office.box.stores.purged_store import PurgedStore
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.file_repair import repair_acts
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.operations_journal import SERVICE, Journal, publish_events
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import restriction
from evote.storage.election.spare_folder import verify_spare_not_ahead
from evote.storage.election.time_note import has_note, is_held_up
from evote.storage.election.witness.client import (
    RETRY_SECONDS,
    CosignResult,
    cosign_published,
    verify_no_rollback,
)
from evote.storage.election.witness.quorum import count_cosignatures
from evote.storage.file_location_type import Location
from evote.storage.file_lock import require_posix

_WITNESS_START_SECONDS = 2.0


def _is_unstorable(voter: str) -> bool:
    """Tell whether a voter id has characters that a database cannot store, and so cannot be on any roll."""
    return any(character == "\0" or "\ud800" <= character <= "\udfff" for character in voter)


@dataclass
class BoxContext:
    """An election folder with its open voter register and ballot store, passed to all ballot box operations.

    Attributes:
        directory: The election folder.
        register: Who may vote, and who has voted.
        ballots: The ballot store with its slot key.
        clock: Returns POSIX seconds.
        proofs: Verifies ballot proofs; None to verify in the casting thread.
        alert: Called as soon as a problem is detected.
        private: The election's `private/` folder, which holds keys, locks and the state of the log.
        record: The election's public record.
        acts: The acts that are proposed and wait for the bureau's signatures.
        high_water: The counter of the most ballots that the box has held, which exposes a restored backup.
        cosigned: The witnesses' latest answers to this process.
        roll_salts: A cache of the roll's salt, by the root of each sealed tree that it was proved against.
    """

    directory: Location
    register: RegisterStore
    ballots: SealedBallots
    clock: Clock = system_clock
    proofs: Executor | None = None
    alert: Callable[[Alert], object] = log_alert

    def __post_init__(self) -> None:
        folder = ElectionFolder(self.directory)
        self.private, self.record = folder.private, folder.record
        self.acts = ActsFolder(self.directory)
        self.high_water = HighWaterMark(self.private)
        self.cosigned: CosignResult | None = None
        self.roll_salts: dict[bytes, bytes] = {}
        self._opened: PublicElection | None = None
        self._phase = PhaseReader(self.directory)
        self._asked_at = float("-inf")
        self.rollback_detector = RollbackDetector(self.private, self.register, self.ballots.store, self.alert)

    @classmethod
    def open(
        cls,
        directory: Location,
        places: StoreLocations | None = None,
        clock: Clock = system_clock,
        proofs: Executor | None = None,
        alert: Callable[[Alert], object] = log_alert,
    ) -> BoxContext:
        """Open an election folder's voter register and ballot store (BOX-2).

        `resolve_locations` checks `places` and fills in the defaults.
        """
        from evote.office.box.stores.connect import open_stores, resolve_locations  # loads SQLAlchemy

        require_posix(directory)
        private = private_folder(directory)
        repair_acts(directory)
        known = resolve_locations(private, places or StoreLocations())
        create = log_phase(private) == LogPhase.EMPTY
        HighWaterMark(private).recall_spare()  # now, or new ballots would make up for lost ones
        if known.spare and create:
            mark_spare(Path(known.spare))
        if is_voter_data_purged(directory):
            register, box = cast("tuple[RegisterStore, BoxStore]", (PurgedStore(), PurgedStore()))
        else:
            register, box = open_stores(private, known, create=create)
        keys = SlotKeyFiles(private, Path(known.spare) if known.spare else None)
        ballots = SealedBallots(box, keys, partial(locks.yield_to_casts, private))
        return cls(directory, register, ballots, clock, with_restarts(proofs), alert)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Close the voter register and the ballot store."""
        self.rollback_detector.join()  # a running count would reconnect
        self.register.close()
        self.ballots.store.close()

    @property
    def election(self) -> PublicElection:
        """The record's current seal, manifest, keys and amendments; raises `StateError` before sealing (ACT-1)."""
        if self._opened is not None:
            following = paths.amendment_path(len(self._opened.amendments) + 1)
            if not self.record.has(following):
                return self._opened
        election = self.record.election()
        verify_usable(election)
        if log_phase(self.private) not in (LogPhase.EMPTY, LogPhase.SEALED):
            self._opened = election  # it can no longer be resealed
        return election

    @property
    def manifest(self) -> Manifest:
        """The election's sealed manifest: its contests, trustees and rules."""
        return (self._opened or self.election).manifest  # no amendment changes it

    def verify_sealed(self) -> None:
        """Raise `StateError` unless the election is sealed (ACT-1)."""
        self.election  # noqa: B018 - reading it checks the seal

    def signer(self, file: str) -> NoteSigner:
        """Load the service's secret key for signing the log, ballot references or the register's statements.

        `file` is one of `KEY_FILES`. A key that is missing, foreign or superseded is refused (BOX-5).
        """
        election = self.election
        found = load_service_key(self.private, file, election.manifest.origin)
        if file == REFERENCE_KEY and found.note_key != current_reference_key(election):
            raise StateError(
                "reference.key is not the key that the committee has put in place; apply its act again.",
                check="BOX-5",
                subject=file,
            )
        return found

    @property
    def phase(self) -> Phase:
        """The current phase of the election."""
        phase = self._phase.read()
        return voting_phase(self.election.timetable, self.clock()) if phase == Phase.OPEN else phase

    @contextmanager
    def exclusive_lock(self) -> Iterator[None]:
        """Lock the ballot box and the voter register exclusively, after finishing or undoing any interrupted casts.

        Spec: BOX-6
        """
        while True:
            with locks.exclusive_lock(self.private), self.register.alone():
                # Without the slot key, no cast can be settled.
                if self.record.is_cancelled() or restriction(self.directory) not in ("", "halted"):
                    yield
                    return
                self.register.wait_for_others()
                self.ballots.store.wait_for_others()
                self.ballots.settle()
                waiting = self.register.in_flight()
                if not waiting:
                    yield
                    return
                if not self.ballots.store.state().slot_key:
                    raise StateError(
                        "The box has no slot key, but the register has unfinished casts.", check="BOX-15"
                    )
            try:
                self._settle_casts(waiting)
            except StateError as error:
                if error.check != "BOX-15":  # BOX-15: a publication settled them and replaced the key
                    raise

    def settle(self) -> None:
        """Wait for ballots that are being cast, and finish or undo whatever a crash or a full disk interrupted."""
        with self.exclusive_lock():
            pass

    def _settle_casts(self, waiting: Sequence[InFlight]) -> None:
        """Finish each interrupted cast whose ballot is in the box, and undo the others.

        `waiting` was read under the exclusive lock, so these casts are abandoned and can be settled without it.
        """
        with suppress(StateError, StorageError):  # a damaged journal must not stop the vote
            if not self.is_held_up():  # no later event could be dated before one from a wrong clock
                Journal(self.private).record("settled", actor="service", now=self.clock())
        self.rollback_detector.verify_now()  # against a restored box, valid marks would be undone
        stored = self.ballots.tickets()
        for unfinished in waiting:
            settle = self.register.confirm if unfinished.ticket in stored else self.register.release
            settle(unfinished.voter, unfinished.contest, unfinished.ticket)

    def roll(self, election: Election) -> Roll:
        """Return the electoral roll with counting units filled in; refuse an unknown contest or section (BOX-1)."""
        return roll_with_units(self.register.voters(), election)

    @cached_property
    def final_roll_salt(self) -> bytes:
        """The roll salt, read once. Use it only when the vote has opened, after which it cannot change."""
        return self.register.roll_salt()

    def ask_witnesses(self) -> CosignResult:
        """Ask the witnesses to cosign the published log. Do not hold the exclusive lock: they may be slow.

        Spec: WIT-7
        """
        self._asked_at = time.monotonic()
        self.cosigned = cosign_published(self.record, self.election, self.private)
        return self.cosigned

    def ask_witnesses_again(self) -> None:
        """Ask the witnesses again to cosign the log, at most once a minute, while the open vote lacks their quorum."""
        if not self.manifest.witnesses or self.phase not in (Phase.OPEN, Phase.GRACE):
            return
        if time.monotonic() - self._asked_at < RETRY_SECONDS:
            return
        if not count_cosignatures(self.record, self.manifest, CHECKPOINT).complete:
            self.ask_witnesses()

    def verify_no_rollback(self) -> None:
        """Raise `StateError` at start-up if a witness or the spare folder knows a longer log than this one.

        Spec: BRD-18
        """
        if restriction(self.directory) == "read-only":
            return
        verify_spare_not_ahead(self.private)
        if log_phase(self.private) in (LogPhase.VOTING, LogPhase.CLOSED):
            verify_no_rollback(self.record, self.election, self.private, seconds=_WITNESS_START_SECONDS)

    def record_operation(
        self,
        operation: Operation,
        *,
        actor: str = SERVICE,
        reason: str = "",
        detail: str = "",
        once: bool = False,
    ) -> None:
        """Record an operation in the election's journal, and publish all pending journal events in the log.

        `actor` and `reason` are public (`Journal.record`).

        Call it under the exclusive lock, after the last check that could refuse the operation and before its first
        irreversible step, so that a crash never leaves an operation unrecorded.

        Raises `StateError` if the journal is damaged, does not match the log (EVT-1) or is full (EVT-2).

        Spec: EVT-2, EVT-3
        """
        journal = Journal(self.private)
        journal.record(operation, actor=actor, now=self.clock(), reason=reason, detail=detail, once=once)
        # An event after a held batch's deadline would make honest receipts read "missing" (REF-4).
        if (
            operation in ("opened", "closed")
            or self.phase not in (Phase.OPEN, Phase.GRACE)
            or not self.is_held_up()
        ):
            self.publish_operations()

    def is_held_up(self) -> bool:
        """Tell whether a gap or a missing recovery folder keeps everything from being published (GAP-2)."""
        return has_note(self.directory) and is_held_up(self.directory, self.election.timetable, self.clock())

    def publish_operations(self) -> None:
        """Append the new events of the journal of operations to the public log, unless the log is empty or ended.

        Raises `StateError` for a damaged or foreign journal (EVT-1).

        Spec: EVT-3
        """
        if log_phase(self.private) not in (LogPhase.EMPTY, LogPhase.ENDED):
            with self.log() as log:
                publish_events(self.record, Journal(self.private), log)

    def log(self) -> LogWriter:
        """Open the public log for writing and repair its last files; refuse an outdated copy (BOX-4, BRD-18)."""
        with ExitStack() as opened:
            try:
                log = opened.enter_context(self._writer())
            except REFUSALS as error:
                if error.check == "BRD-17":  # another writer has the log
                    raise
                repair_tiles(self.record.path, self.signer(LOG_KEY))
                log = opened.enter_context(self._writer())
            with suppress(*REFUSALS):  # appending to a damaged bundle fails later
                repair_last_bundles(log, self.ballots)
            opened.pop_all()
        return log

    def _writer(self) -> LogWriter:
        """Open the log writer; raise `StateError` if the log does not extend the last checkpoint that the box saw.

        The writer would otherwise sign two histories (BOX-4).
        """
        state = self.ballots.store.state()
        if state.log_size and not self._log_extends(state.log_size, state.log_root):
            raise rollback_error("the box refers to a different log, of {size} entries", size=state.log_size)
        return LogWriter(self.record.path, self.private, self.signer(LOG_KEY))

    def _log_extends(self, size: int, root: bytes) -> bool:
        """Tell whether the published log had this Merkle root when it had `size` entries."""
        reader = self.record.log(self.election)
        try:
            return size <= reader.checkpoint.size and reader.root_at(size) == root
        except BoardInconsistency:
            return False

    def rights(self, voter: str) -> dict[str, Entitlement]:
        """Return a voter's right to vote and attendance in each contest, by contest id; empty for an unknown voter."""
        if not isinstance(cast("object", voter), str):
            raise ParameterError("Pass the voter id as a str, exactly as on the roll.", check="BOX-7")
        return {} if _is_unstorable(voter) else self.register.rights(voter)

    def voters_among(self, ids: Iterable[str]) -> list[RegisteredVoter]:
        """Return the voters who have these ids."""
        return list(self.register.voters_among(voter for voter in ids if not _is_unstorable(voter)))

    def entitlement(self, voter: str, contest: str) -> Entitlement:
        """Return a voter's right to vote in a contest, or raise `NotEligible` or `UnknownContest` (BOX-7)."""
        found = self.rights(voter).get(contest)
        if found is None:
            try:
                self.manifest.contest(contest)
            except ParameterError as error:
                raise UnknownContest(error.phrase, check="BOX-7", subject=contest) from None
            raise NotEligible(
                "This voter is not on the roll of {contest!r}.",
                contest=contest,
                check="BOX-7",
                subject=contest,
            )
        return found


def roll_with_units(voters: Iterable[RegisteredVoter], election: Election) -> Roll:
    """Return a roll with the counting unit filled in for each voter's contests; refuse an unknown section (BOX-1).

    After sealing, the register already has the units.
    """
    units = units_by_section(election)

    @cache  # most voters have the same few
    def with_unit(slot: Slot) -> Slot:
        if (unit := units.get((slot.contest, slot.section))) is None:
            raise outdated_roll_error(slot.contest, slot.section)
        return replace(slot, unit=unit)

    def with_units(voter: RegisteredVoter) -> RegisteredVoter:
        if all(slot.unit == units.get((slot.contest, slot.section)) for slot in voter.slots):
            return voter
        return RegisteredVoter(voter.id, voter.name, tuple(map(with_unit, voter.slots)))

    return Roll(tuple(map(with_units, voters)))


def outdated_roll_error(contest: str, section: str) -> ParameterError:
    """Return the error for a stored roll that names a section which the election lacks (BOX-1)."""
    return ParameterError(
        "The roll names section {section!r} of {contest!r}, which the election does not have; import the "
        "roll again.",
        section=section,
        contest=contest,
        check="BOX-1",
        subject=contest,
    )
