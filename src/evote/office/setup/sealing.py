# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealing an election: freezing its manifest and keys, starting its public log, and superseding an earlier seal.

Every step is safe to repeat after an interruption.

Spec: BOX-12, ACT-1, ACT-8
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from typing import Final, Literal, cast

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Digest, Text
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.drill_verification import verify_drill
from evote._core.protocol.manifest_and_seal_building import ServiceKeys, make_seal
from evote._core.record import paths
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import CircleRecord, Drill, KeyRecord
from evote._core.record.log_entry import Entry, Kind, LogPhase
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Seal
from evote._internal.clock import Clock, system_clock
from evote.errors import StateError, StorageError, storage_error
from evote.office.amendments import NEW_KEY_FILE
from evote.office.box import locks
from evote.office.box.election_phase import log_phase
from evote.office.box.roll_proofs import cache_missing_trees
from evote.office.box.service_keys import KEY_FILES, SECRETS_KEY, create_service_keys
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.database_locations import StoreLocations
from evote.office.ceremony.dealer_key_generation import read_circle, verify_same_trustees
from evote.office.setup.hosting import verify_stays_in_folder
from evote.office.setup.open_questions import verify_no_open_question
from evote.office.setup.validation import (
    StoredRoll,
    build_manifest,
    read_attachments,
    read_ceremony,
    verify_closing_time,
    verify_no_votes,
    verify_separate_database_users,
)
from evote.software import clear_software_cache
from evote.storage.election.acts_awaiting_signatures import SEAL, ActsFolder
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.log_writer_state import LOG_KEY, STATE_FILE
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.operations_journal import SERVICE, Journal, election_detail, publish_events
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import (
    exists,
    is_folder,
    make_folder,
    move,
    read_bounded,
    read_document,
    remove_empty_folder,
    remove_file,
    write_durably,
)

RESEALING_FILE: Final = "resealing.json"
PROPOSED_KEYS: Final = "proposed"
_MAX_KEY_BYTES: Final = 4096


class Resealing(Document):
    """A marker file, `private/resealing.json`, present while an election is being sealed again after a change.

    It stays until the new seal is logged.
    """

    type: Literal["evote/resealing"] = "evote/resealing"
    version: Literal[1] = 1
    election: Digest
    reason: Text


def pending_resealing(private: Location, record: RecordFolder) -> Resealing | None:
    """Return the marker left by an interrupted attempt to seal an election again, or None if there is none.

    If the new seal is already logged, the marker is removed and None is returned.
    """
    path = private / RESEALING_FILE
    if not exists(path):
        return None
    found = read_document(path, Resealing)
    if log_phase(private) != LogPhase.SEALED or not record.has(paths.SEAL):
        return found
    if record.read(paths.SEAL, Seal).supersedes != (found.election,):
        return found
    remove_file(path)
    return None


def set_aside_record(directory: Location, election: bytes) -> None:
    """Move the old public record, log state and signing keys aside when an election is sealed again.

    The folders that receive them are named after the old election id. A copy of the first log key stays, so that
    derived secrets, such as voters' identifiers, do not change.

    Spec: BOX-12
    """
    short = election.hex()[:8]
    private = ElectionFolder(directory).private
    moves = [(ElectionFolder(directory).record.path, directory / f"record-{short}")]
    kept = private / f"superseded-{short}"
    moves += [(private / name, kept / name) for name in (STATE_FILE, *KEY_FILES, NEW_KEY_FILE)]
    try:
        make_folder(kept, mode=0o700)
        # Once the old key is set aside, `log.key` is the new one.
        if not (exists(private / SECRETS_KEY) or exists(kept / LOG_KEY)) and exists(private / LOG_KEY):
            old_key = read_bounded(private / LOG_KEY, _MAX_KEY_BYTES)
            write_durably(private / SECRETS_KEY, old_key, mode=0o600)
        for source, target in moves:
            if exists(source) and not exists(target):
                move(source, target)
    except OSError as error:
        raise storage_error(error, "The old record cannot be set aside: {reason}.", check="BOX-12") from None


def _supersede_record(context: BoxContext, resealing: Resealing) -> None:
    """Move a resealed election's old record and signing keys aside, and install the new keys. Safe to repeat.

    Spec: BOX-12
    """
    set_aside_record(context.directory, resealing.election)
    proposed = context.private / PROPOSED_KEYS
    try:
        for name in KEY_FILES:
            if exists(proposed / name):
                move(proposed / name, context.private / name)
        if is_folder(proposed):
            remove_empty_folder(proposed)
    except OSError as error:
        raise storage_error(
            error, "The new service keys cannot be put in place: {reason}.", check="BOX-12"
        ) from None


@dataclass(frozen=True, slots=True)
class VerifiedSetup:
    """The verified documents that sealing an election will freeze: manifest, keys, test decryption, attachments.

    `professions` holds the attachments by path in the record.
    """

    manifest: Manifest
    keys: KeyRecord
    drill: Drill
    professions: dict[str, bytes]
    circle: CircleRecord | None

    @property
    def documents(self) -> dict[str, Document]:
        """The set-up documents whose digests go into the election's seal, by file name."""
        documents = (self.manifest, self.keys, self.drill)
        found = dict[str, Document](zip(paths.SET_UP_FILES, documents, strict=True))
        return found | ({paths.CIRCLE: self.circle} if self.circle else {})

    @property
    def digests(self) -> dict[str, bytes]:
        """The digests of the set-up documents that sealing freezes, by field name in `Seal`."""
        return {name.removesuffix(".json"): document.digest() for name, document in self.documents.items()}


def seal_election(
    directory: LocationLike,
    *,
    reason: str = "",
    places: StoreLocations | None = None,
    actor: str = SERVICE,
    signed: bool = False,
    clock: Clock = system_clock,
) -> PublicElection:
    """Seal an election: check its set-up and that the ballot box is empty, then freeze its manifest and keys.

    In REAL mode, or with `signed`, the seal is only proposed: call again once a lawful quorum has signed it. An
    unchanged proposal keeps its signatures.

    Args:
        directory: The election folder, with a roll, `ceremony/keys.json` and `ceremony/drill.json`.
        reason: Why an election is being resealed; published in the new seal.
        places: Overrides the store locations set in the folder.
        actor: Who seals it; published in the log of operations.
        signed: Require the committee's signatures in TEST mode too.
        clock: Dates the operation; a real election must close later.

    Returns:
        The sealed election, with its existing seal if nothing has changed.

    Raises:
        StateError: The vote was opened, a part is missing, the box or attendance list is not empty, or a resealing has
            no reason (ACT-1); or signatures are missing (ACT-8).
        ParameterError: The manifest breaks a rule (MAN), or an import's question is open (BOX-24).
        VerificationError: The keys or drill are invalid for this manifest (KEY, MOD, DKG-9, DRL).

    Spec: ACT-1, ACT-8, BOX-12
    """
    directory = as_location(directory)
    with BoxContext.open(directory, places, clock) as context:
        with locks.all_locks(context.private):
            verify_stays_in_folder(directory)
            verify_not_opened(context)
            election = _seal(context, reason, actor, signed=signed)
        with suppress(StorageError):  # only a cache: the roll's Merkle trees are also built on demand
            cache_missing_trees(context)
        return election


def verify_not_opened(context: BoxContext) -> None:
    """Raise `StateError` if the vote was opened, after which the election cannot be sealed again (ACT-1)."""
    if context.record.is_cancelled():
        raise StateError("This vote is cancelled. Hold a new election, with a new key.", check="CAN-4")
    opened = log_phase(context.private) not in (LogPhase.EMPTY, LogPhase.SEALED)
    if opened or context.record.has(paths.OPEN):
        raise StateError("The vote has been opened; the seal can no longer change.", check="ACT-1")


def verify_folder_setup(context: BoxContext) -> VerifiedSetup:
    """Build the manifest to seal, and verify the key, its test decryption, attachments, databases and closing time."""
    directory = context.directory
    clear_software_cache()
    draft = read_draft(directory)
    verify_no_open_question(directory, draft)
    manifest = build_manifest(StoredRoll(context, draft))
    keys = read_ceremony(directory, "keys.json", KeyRecord)
    drill = read_ceremony(directory, "drill.json", Drill)
    verify_same_trustees(directory, keys, manifest)
    verify_key_record(keys, manifest)
    verify_drill(keys, drill, trusting=True)
    professions = read_attachments(directory, manifest)
    verify_no_votes(context)
    verify_separate_database_users(context)
    verify_closing_time(context, manifest)
    return VerifiedSetup(manifest, keys, drill, professions, read_circle(directory, keys))


def _seal(context: BoxContext, reason: str, actor: str, *, signed: bool) -> PublicElection:
    """Seal the election: write its public record and start its log, superseding an earlier seal if needed.

    The caller holds the lock.
    """
    directory, private, record = context.directory, context.private, context.record
    prepared, folder = verify_folder_setup(context), ActsFolder(directory)
    resealing, key_folder = pending_resealing(private, record), private
    if resealing is not None:  # an earlier resealing was interrupted
        _supersede_record(context, resealing)
    elif log_phase(private) == LogPhase.SEALED:
        current = record.election()
        if _seal_matches(current.seal, prepared):
            _finish_interrupted_sealing(context)
            return current
        resealing = _resealing_marker(current, folder, reason)
        key_folder = private / PROPOSED_KEYS  # new keys, since a key must never sign two logs
    signers = create_service_keys(key_folder, prepared.manifest.origin)
    replaced, why = (resealing.election, resealing.reason) if resealing else (b"", "")
    seal = make_seal(prepared.digests, signers, supersedes=replaced, reason=why)
    if folder.needs_signatures(SEAL, prepared.manifest.mode, requested=signed):
        seal = _signed_by_bureau(context, folder, seal, prepared)
    if resealing is not None and key_folder != private:
        write_durably(private / RESEALING_FILE, resealing.to_bytes(), mode=0o600)
        _supersede_record(context, resealing)
    _write_setup(record, prepared)
    context.register.assign_units(prepared.manifest.counting.units)
    if resealing is not None:
        context.ballots.reset_state()
    _start_log(context, signers, record.write(paths.SEAL, seal), actor)
    remove_file(private / RESEALING_FILE)
    folder.clear(SEAL)
    return record.election()


def _finish_interrupted_sealing(context: BoxContext) -> None:
    """Finish the clean-up of an election's sealing that was interrupted after the seal had taken effect."""
    context.publish_operations()
    if not context.acts.has(SEAL) or context.acts.is_in_force(SEAL):
        context.acts.clear(SEAL)


def _resealing_marker(current: PublicElection, folder: ActsFolder, reason: str) -> Resealing:
    """Return the marker that says why an election is being sealed again: `reason`, or else the proposed seal's.

    Raises `StateError` if neither gives a reason.
    """
    if not reason and folder.has(SEAL):
        waiting = folder.read(SEAL, Seal)
        if waiting.supersedes == (current.id,):
            reason = waiting.reason
    if not reason:
        raise StateError(
            'Already sealed as {id}, but something has changed since; to seal again, add --reason "why".',
            id=current.id.hex()[:8],
            check="ACT-1",
        )
    return Resealing.make(election=current.id, reason=reason)


def _signed_by_bureau(context: BoxContext, folder: ActsFolder, seal: Seal, prepared: VerifiedSetup) -> Seal:
    """Propose the election's seal to the bureau, unless already proposed; return it once a quorum has signed it.

    Spec: ACT-8
    """
    if not folder.has(SEAL) or folder.read(SEAL, Seal).replace(signatures=()) != seal:
        if log_phase(context.private) == LogPhase.EMPTY:
            remove_file(context.record.path / paths.SEAL)  # never in force: a sealing was interrupted
        folder.propose(SEAL, seal, prepared.documents)
    return cast("Seal", folder.require(SEAL, prepared.keys))


def _write_setup(record: RecordFolder, prepared: VerifiedSetup) -> None:
    """Write the manifest, keys, test decryption and attachments to the public record; the seal follows separately."""
    for name in record.names_in("professions") if is_folder(record.path / "professions") else ():
        if name not in prepared.professions:  # left by an interrupted sealing
            remove_file(record.path / name)
    for name, data in prepared.professions.items():
        write_durably(record.path / name, data)
    write_durably(record.path / paths.README, paths.README_TEXT)
    for name, document in prepared.documents.items():
        record.write(name, document)
    if not prepared.circle:
        remove_file(record.path / paths.CIRCLE)  # of an interrupted sealing with another key


def _seal_matches(seal: Seal, prepared: VerifiedSetup) -> bool:
    """Tell whether an election's seal holds the digests of exactly these set-up documents."""
    return all(getattr(seal, name) == digest for name, digest in prepared.digests.items())


def _start_log(context: BoxContext, signers: ServiceKeys, seal: bytes, actor: str = SERVICE) -> None:
    """Create the public log: first the election's seal, then the operations recorded privately so far."""
    journal, document = Journal(context.private), Seal.from_bytes(seal)
    detail, reason = election_detail(document.digest()), document.reason
    journal.record("sealed", actor=actor, now=context.clock(), reason=reason, detail=detail, once=True)
    with LogWriter.create(context.record.path, context.private, signers.log) as log:
        log.append([(Entry.of(Kind.SEAL, seal), b"")], at=0)
        publish_events(context.record, journal, log)
