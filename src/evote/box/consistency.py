# SPDX-License-Identifier: GPL-3.0-or-later
"""Consistency checks of log, register, box and keys, so that nothing is signed after a backup is restored.

Spec: BOX-4, BOX-15
"""

from __future__ import annotations

from collections.abc import Set as AbstractSet
from contextlib import ExitStack
from dataclasses import dataclass

from evote.board import LogWriter
from evote.board.ceremony_folder import is_dealt_anew
from evote.board.draft_file import DRAFT_FILE, read_draft
from evote.box import locks
from evote.box.ballot_scan import logged_ballots
from evote.box.context import Premises
from evote.box.phase import log_phase
from evote.box.stores.high_water_mark import restored, verify_not_fewer
from evote.box.stores.interfaces import CopiedStore, SnapshotStore
from evote.box.stores.sealed_ballots import Urn
from evote.errors import StateError
from evote.manifest import Draft, Manifest
from evote.manifest.counting_plan import keeps_plan
from evote.manifest.draft_completion import complete_draft
from evote.phrases import Phrase, printable
from evote.plurals import ballots_in_words, marks_in_words
from evote.record.election import PublicElection
from evote.record.log_entry import LogPhase
from evote.software import software
from evote.storage.files import is_file
from evote.storage.location import Location


@dataclass(frozen=True, slots=True)
class Numbers:
    """Simultaneous counts of marks and ballots (sealed and published); `most` is the high-water mark."""

    marks: int
    ballots: int
    most: int


def count_stores(premises: Premises) -> Numbers:
    """Count what register and box hold; the caller holds `alone`."""
    most = premises.high_water.read()
    return Numbers(premises.register.confirmed(), premises.urn.store.count(), most)


def count_beside_casts(premises: Premises) -> Numbers:
    """Count both stores as of one moment. Casts continue with a database server, but wait with SQLite."""
    register, box = premises.register, premises.urn.store
    with ExitStack() as held:
        with premises.alone():
            if not (isinstance(register, SnapshotStore) and isinstance(box, SnapshotStore)):
                return count_stores(premises)
            most = premises.high_water.read()
            marks, ballots = held.enter_context(register.snapshot()), held.enter_context(box.snapshot())
        return Numbers(marks(), ballots(), most)


def verify_at_start(premises: Premises) -> None:
    """Recover from a crash and compare the stores before accepting ballots; raise `StateError` on a loss.

    This does not wait for a running publication or integrity check, which can take minutes while no other process
    serves voters. They compare log and box themselves, so it then checks only for missing ballots.

    Spec: BOX-4
    """
    for store in (premises.register, premises.urn.store):
        if isinstance(store, CopiedStore):
            store.wait_for_copy()  # trigger the server's first count before casts are blocked
    with locks.sequencing_soon(premises.private) as sequences:
        premises.settle()
        if sequences:
            verify_stores(premises, beside_casts=True)
        else:
            premises.restores.verify_now()


def _keep_pace(premises: Premises) -> bool:
    """Tell whether SQLite stores hold the expected numbers, allowing for ballots cast during the count.

    An exact count would block those casts. A database server can count exactly without blocking.
    """
    if premises.register.role() and premises.urn.store.role():
        return False
    before = premises.high_water.read()
    counts = premises.register.confirmed(), premises.urn.store.count()
    with premises.alone():
        return before <= min(counts) <= max(counts) <= premises.high_water.read()


def verify_stores(premises: Premises, *, beside_casts: bool = False) -> None:
    """Raise `StateError` unless log, register and box agree: a restored backup would let people vote twice.

    The caller holds `sequencing`, and `alone` too unless `beside_casts` is set. Ballots are read only if the log is
    ahead of the box, as after an interrupted publication. After closing, this erases any surviving slot key instead.

    Spec: BOX-4
    """
    phase, urn = log_phase(premises.private), premises.urn
    if phase in (LogPhase.CLOSED, LogPhase.ENDED) and not urn.store.state().slot_key:
        urn.keys.destroy()  # a crash or an unavailable spare folder may have left one
    if phase != LogPhase.VOTING:
        return
    if not urn.store.state().slot_key:
        raise restored(Phrase("the box was never opened, but the log was"))
    with premises.log() as log:
        lost, twice = _compare_newest(urn, log)
    if lost:
        raise _lost(lost)
    if beside_casts and not twice and _keep_pace(premises):
        return
    numbers = count_beside_casts(premises) if beside_casts else count_stores(premises)
    ballots = numbers.ballots - twice
    if numbers.marks != ballots:
        raise restored(
            Phrase(
                "the register holds {marks}, the box {ballots}",
                marks=marks_in_words(numbers.marks),
                ballots=ballots_in_words(ballots),
            )
        )
    verify_not_fewer(numbers.most, ballots)
    premises.high_water.note(ballots)  # a crash may have left a ballot uncounted


def verify_log_is_held(premises: Premises, stored: AbstractSet[bytes]) -> None:
    """Raise `StateError` unless every logged ballot's digest is in `stored`; the caller holds `sequencing`.

    Spec: BOX-4
    """
    with premises.log() as log:
        if lost := sum(digest not in stored for digest in logged_ballots(log)):
            raise _lost(lost)


def _compare_newest(urn: Urn, log: LogWriter) -> tuple[int, int]:
    """Count the ballots logged since the box's last checkpoint that are (missing, both sealed and published)."""
    digests = set(logged_ballots(log, urn.store.state().log_size))
    if not digests:
        return 0, 0
    published, sealed = digests.intersection(urn.store.digests()), set(urn.find(digests))
    return len(digests - published - sealed), len(published & sealed)


def _lost(ballots: int) -> StateError:
    return restored(
        Phrase("the log holds {ballots} that the box does not", ballots=ballots_in_words(ballots))
    )


def _has_fields_of(manifest: Manifest, draft: Draft) -> bool:
    names = set(Draft.model_fields) - {"type", "version", "counting"}
    return all(getattr(draft, name) == getattr(manifest, name) for name in names)


def verify_as_sealed(directory: Location, sealed: PublicElection) -> None:
    """Raise `StateError` if draft, key or software changed after sealing, to avoid opening the wrong election.

    Spec: ACT-2
    """
    if software() != sealed.software:
        raise StateError(
            "The software here is not the one that was sealed; install that one, seal again with --reason, or "
            "have the bureau accept this one: evote amend software {directory} --reason TEXT",
            directory=printable(directory),
            check="ACT-2",
            subject="software",
        )
    if is_file(directory / DRAFT_FILE):
        draft = read_draft(directory)
        # Earlier releases sealed a draft without completing it (MAN-18).
        same = _has_fields_of(sealed.manifest, draft) or _has_fields_of(
            sealed.manifest, complete_draft(draft)
        )
        if not same or not keeps_plan(sealed.manifest, draft):
            raise StateError(
                "manifest.json was changed after sealing; restore it, or seal again with --reason.",
                check="ACT-2",
                subject=DRAFT_FILE,
            )
    if is_dealt_anew(directory, sealed.keys):
        raise StateError("A new key was dealt after sealing; rerun the drill and seal again.", check="ACT-2")
