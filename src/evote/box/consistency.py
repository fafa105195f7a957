# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether log, register, box and keys belong together: nothing is signed over a restored backup.

Spec: BOX-4, BOX-15
"""

from __future__ import annotations

from collections.abc import Set as AbstractSet
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from evote.board import LogWriter
from evote.board.entries import LogPhase
from evote.box import locks
from evote.box.census import logged_ballots
from evote.box.phase import log_phase
from evote.box.premises import Premises
from evote.box.stores.high_water import restored, verify_not_fewer
from evote.box.stores.ports import CopiedStore, SnapshotStore
from evote.box.stores.urn import Urn
from evote.disk import is_file
from evote.errors import StateError
from evote.keys.ceremony import is_dealt_anew
from evote.manifest.draft import DRAFT_FILE, read_draft
from evote.manifest.plan import keeps_plan
from evote.phrases import Phrase
from evote.record.election import PublicElection
from evote.software import software


@dataclass(frozen=True, slots=True)
class Numbers:
    """What the stores held at one moment.

    Attributes:
        marks: Attendance marks.
        ballots: Sealed and published ballots.
        most: The greatest number of ballots that there was.
    """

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
    """Settle what a crash has left, and compare the stores before a process takes ballots.

    A publication or an integrity check can take minutes, and this process may be the only one that voters have. It
    does not wait for them: they compare the log with the box themselves, so it only looks whether ballots are gone.

    Raises:
        StateError: Something was restored or lost (BOX-4).

    Spec: BOX-4
    """
    for store in (premises.register, premises.urn.store):
        if isinstance(store, CopiedStore):
            store.wait_for_copy()  # a server is counted at the first transaction: not while casts wait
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
    """Check that log, register and box belong together: a restored one would let people vote twice.

    The caller holds `sequencing`. Ballots are looked at only if the log holds more of them than the box knows, as
    after a publication that was interrupted. Once the vote is closed, a slot key that survived is erased instead.

    Args:
        beside_casts: Whether casts go on; else the caller holds `alone`.

    Raises:
        StateError: The box lost a ballot or knows a longer log, or marks and ballots differ (BOX-4).

    Spec: BOX-4
    """
    phase, urn = log_phase(premises.private), premises.urn
    if phase in (LogPhase.CLOSED, LogPhase.ENDED) and not urn.store.state().slot_key:
        urn.keys.destroy()  # a crash, or a spare folder that was away, may have left one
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
                "the register holds {marks} marks, the box {ballots} ballots",
                marks=numbers.marks,
                ballots=ballots,
            )
        )
    verify_not_fewer(numbers.most, ballots)
    premises.high_water.note(ballots)  # a crash may have left one out


def verify_log_is_held(premises: Premises, stored: AbstractSet[bytes]) -> None:
    """Check that every ballot of the log is among those of the box; the caller holds `sequencing`.

    Args:
        stored: Digests of all ballots in the box.

    Raises:
        StateError: The box lost one (BOX-4).

    Spec: BOX-4
    """
    with premises.log() as log:
        if lost := sum(digest not in stored for digest in logged_ballots(log)):
            raise _lost(lost)


def _compare_newest(urn: Urn, log: LogWriter) -> tuple[int, int]:
    """Look for the ballots that the log holds beyond what the box knows of it.

    Returns:
        How many are not in the box, and how many lie there twice: sealed and published.
    """
    digests = set(logged_ballots(log, urn.store.state().log_size))
    if not digests:
        return 0, 0
    published, sealed = digests.intersection(urn.store.digests()), set(urn.find(digests))
    return len(digests - published - sealed), len(published & sealed)


def _lost(ballots: int) -> StateError:
    return restored(Phrase("the log holds {lost} ballots that the box does not", lost=ballots))


def verify_as_sealed(directory: Path, sealed: PublicElection) -> None:
    """Check that the editable files still match the seal, so that nobody opens an election they did not intend.

    Raises:
        StateError: `manifest.json`, the ceremony or the software was changed after sealing (ACT-2).

    Spec: ACT-2
    """
    if software() != sealed.software:
        raise StateError(
            "The software here is not the one that was sealed; install that one, or seal again with --reason.",
            check="ACT-2",
            subject="software",
        )
    if is_file(directory / DRAFT_FILE):
        draft = read_draft(directory)
        names = set(type(draft).model_fields) - {"type", "version", "counting"}
        same = all(getattr(draft, name) == getattr(sealed.manifest, name) for name in names)
        if not same or not keeps_plan(sealed.manifest, draft):
            raise StateError(
                "manifest.json was changed after sealing; restore it, or seal again with --reason.",
                check="ACT-2",
                subject=DRAFT_FILE,
            )
    if is_dealt_anew(directory, sealed.keys):
        raise StateError("A new key was dealt after sealing; rerun the drill and seal again.", check="ACT-2")
