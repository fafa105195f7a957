# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting the stores and comparing log, register, box and keys, so that nothing is signed after a backup is restored.

Spec: BOX-4, BOX-13, BOX-15
"""

from __future__ import annotations

import hashlib
import json
from collections import Counter, defaultdict
from collections.abc import Iterator
from collections.abc import Set as AbstractSet
from contextlib import ExitStack
from dataclasses import dataclass

from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.small_unit_merging import keeps_plan
from evote._core.record.log_entry import Kind, LogPhase
from evote._core.record.sealed_election_data import PublicElection
from evote._internal.progress import with_progress
from evote._internal.translatable_count_phrases import ballots_in_words, marks_in_words
from evote.errors import StateError
from evote.office.box import locks
from evote.office.box.election_phase import log_phase
from evote.office.box.rollback_detection import rollback_error, verify_not_fewer
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.office.box.stores.interfaces import CopiedStore, SnapshotStore
from evote.phrases import Phrase, printable
from evote.software import software
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.manifest_draft_file import DRAFT_FILE, read_draft
from evote.storage.election.unsealed_key_record_reader import is_dealt_anew
from evote.storage.file_location_type import Location
from evote.storage.files import is_file


class BallotScan:
    """An incremental count of the stored ballots, by counting unit and weight.

    The caller holds the sequencer lock, so none is published meanwhile.

    Attributes:
        published: Digests of the published ballots.
        sealed: Digests of the others; after an interrupted publication a ballot can be in both sets.
    """

    def __init__(self, ballots: SealedBallots) -> None:
        self._ballots = ballots
        self._names: set[bytes] = set()
        self._found: defaultdict[str, Counter[int]] = defaultdict(Counter)
        self.published: set[bytes] = set()
        self.sealed: set[bytes] = set()

    @property
    def stored_twice(self) -> int:
        """How many ballots are stored twice, as unpublished and as published, after an interrupted publication."""
        return len(self.published & self.sealed)

    def of_unit(self, unit: str) -> Counter[int]:
        """Return how many ballots of each weight a counting unit has."""
        return self._found[unit]

    def read_published(self) -> int:
        """Add the published ballots to the count; return how many were altered, which are not counted."""
        altered = 0
        for digest, body in with_progress(
            Phrase("Reading the published ballots"), self._ballots.store.bodies()
        ):
            if hashlib.sha256(body).digest() == digest:
                self._count(body)
                self.published.add(digest)
            else:
                altered += 1
        return altered

    def read_sealed(self) -> None:
        """Add the unpublished ballots cast since the last call to the count.

        Raises `StateError` if one was altered (BOX-4).
        """
        for name, ballot in self._ballots.sealed(self._names):
            self._names.add(name)
            self.sealed.add(ballot.digest)
            if ballot.digest not in self.published:
                self._count(ballot.body)

    def _count(self, body: bytes) -> None:
        """Add a ballot to the count for its counting unit and weight."""
        ballot = json.loads(body)  # it was verified when it was cast, and is unaltered
        self._found[ballot["unit"]][ballot["weight"]] += 1


def logged_ballots(log: LogWriter, start: int = 0) -> Iterator[bytes]:
    """Yield the digest of each ballot in the log, from entry `start` onwards."""
    entries = with_progress(Phrase("Reading the log"), log.entries(start, log.size), log.size - start)
    return (entry.digest for entry in entries if entry.kind == Kind.BALLOT)


@dataclass(frozen=True, slots=True)
class StoreCounts:
    """Simultaneous counts of voters marked as having voted and of stored ballots, with the most ballots ever seen.

    The ballots are the unpublished (sealed) and the published ones.
    """

    marks: int
    ballots: int
    high_water: int


def count_stores(context: BoxContext) -> StoreCounts:
    """Count the voters marked as having voted and the stored ballots; the caller holds the exclusive lock."""
    high_water = context.high_water.read()
    return StoreCounts(context.register.confirmed(), context.ballots.store.count(), high_water)


def count_during_casts(context: BoxContext) -> StoreCounts:
    """Count the attendance marks and the stored ballots as of one moment, while the vote goes on.

    Casts continue with a database server, but wait with SQLite.
    """
    register, box = context.register, context.ballots.store
    with ExitStack() as held:
        with context.exclusive_lock():
            if not (isinstance(register, SnapshotStore) and isinstance(box, SnapshotStore)):
                return count_stores(context)
            high_water = context.high_water.read()
            marks, ballots = held.enter_context(register.snapshot()), held.enter_context(box.snapshot())
        return StoreCounts(marks(), ballots(), high_water)


def verify_at_start(context: BoxContext) -> None:
    """Recover from a crash, then compare voter register, ballot box and log; raise `StateError` if ballots were lost.

    This runs before any ballot is accepted.

    This does not wait for a running publication or integrity check, which can take minutes while no other process
    serves voters. They compare log and box themselves, so it then checks only for missing ballots.

    Spec: BOX-4
    """
    for store in (context.register, context.ballots.store):
        if isinstance(store, CopiedStore):
            store.wait_for_copy()  # trigger the server's first count before casts are blocked
    with locks.try_sequencer_lock(context.private) as has_lock:
        context.settle()
        if has_lock:
            verify_stores(context, during_casts=True)
        elif not context.record.is_cancelled():
            context.rollback_detector.verify_now()


def _counts_match_high_water(context: BoxContext) -> bool:
    """Tell whether SQLite's counts of attendance marks and ballots match the separate counter of stored ballots.

    Ballots cast during the count are allowed for.

    An exact count would block those casts. A database server can count exactly without blocking.
    """
    if context.register.role() and context.ballots.store.role():
        return False
    before = context.high_water.read()
    counts = context.register.confirmed(), context.ballots.store.count()
    with context.exclusive_lock():
        return before <= min(counts) <= max(counts) <= context.high_water.read()


def verify_stores(context: BoxContext, *, during_casts: bool = False) -> None:
    """Raise `StateError` unless the public log, the voter register and the ballot box agree.

    A restored backup would let people vote twice.

    The caller holds the sequencer lock, and the exclusive lock too unless `during_casts` is set. Ballots are read only
    if the log is ahead of the box, as after an interrupted publication. After closing, this only erases any slot key.

    Spec: BOX-4
    """
    phase, ballots = log_phase(context.private), context.ballots
    if context.record.is_cancelled() and context.election.cancellation:
        ballots.keys.destroy()  # also in a spare folder that only this process was told of
        return
    if phase in (LogPhase.CLOSED, LogPhase.ENDED) and not ballots.store.state().slot_key:
        ballots.keys.destroy()  # a crash or an unavailable spare folder may have left one
    if phase != LogPhase.VOTING:
        return
    if not ballots.store.state().slot_key:
        raise rollback_error("the box was never opened, but the log was")
    with context.log() as log:
        lost, twice = _compare_newest(ballots, log)
    if lost:
        raise _lost_ballots_error(lost)
    if during_casts and not twice and _counts_match_high_water(context):
        return
    numbers = count_during_casts(context) if during_casts else count_stores(context)
    stored = numbers.ballots - twice
    if numbers.marks != stored:
        marks, found = marks_in_words(numbers.marks), ballots_in_words(stored)
        raise rollback_error("the register holds {marks}, the box {ballots}", marks=marks, ballots=found)
    verify_not_fewer(numbers.high_water, stored)
    context.high_water.raise_to(stored)  # a crash may have left a ballot uncounted


def verify_logged_ballots_stored(context: BoxContext, stored: AbstractSet[bytes]) -> None:
    """Raise `StateError` unless every logged ballot's digest is in `stored`; hold the sequencer lock.

    Spec: BOX-4
    """
    with context.log() as log:
        if lost := sum(digest not in stored for digest in logged_ballots(log)):
            raise _lost_ballots_error(lost)


def _compare_newest(ballots: SealedBallots, log: LogWriter) -> tuple[int, int]:
    """Count the newly logged ballots that the box lacks, and those that it holds as both unpublished and published.

    Newly logged means since the last log checkpoint that the box recorded.
    """
    digests = set(logged_ballots(log, ballots.store.state().log_size))
    if not digests:
        return 0, 0
    published, sealed = digests.intersection(ballots.store.digests()), set(ballots.find(digests))
    return len(digests - published - sealed), len(published & sealed)


def _lost_ballots_error(ballots: int) -> StateError:
    return rollback_error("the log holds {ballots} that the box does not", ballots=ballots_in_words(ballots))


def _has_fields_of(manifest: Manifest, draft: Draft) -> bool:
    """Tell whether a sealed manifest equals a draft manifest in every field but the counting plan and the format."""
    names = set(Draft.model_fields) - {"type", "version", "counting"}
    return all(getattr(draft, name) == getattr(manifest, name) for name in names)


def verify_unchanged_since_sealing(directory: Location, sealed: PublicElection) -> None:
    """Raise `StateError` if the draft manifest, the election key or the software changed after sealing.

    This avoids opening the wrong election.

    Spec: ACT-2
    """
    if software() != sealed.software:
        raise StateError(
            "The software here is not the one that was sealed; install that one, seal again with --reason, or "
            "have the committee accept this one: evote amend software {directory} --reason TEXT",
            directory=printable(directory),
            check="ACT-2",
            subject="software",
        )
    if is_file(directory / DRAFT_FILE):
        draft = read_draft(directory)
        # Earlier releases sealed a draft without completing it (MAN-18).
        manifest = sealed.manifest
        same = _has_fields_of(manifest, draft) or _has_fields_of(
            manifest, complete_draft(draft, sealed=manifest)
        )
        if not same or not keeps_plan(manifest, draft):
            raise StateError(
                "manifest.json was changed after sealing; restore it, or seal again with --reason.",
                check="ACT-2",
                subject=DRAFT_FILE,
            )
    if is_dealt_anew(directory, sealed.keys):
        raise StateError("A new key was dealt after sealing; rerun the drill and seal again.", check="ACT-2")
