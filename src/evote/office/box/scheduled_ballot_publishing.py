# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishing ballots to the log, only at the sealed times and in an order that reveals nothing.

Spec: BOX-9
"""

from __future__ import annotations

from collections.abc import Mapping
from collections.abc import Set as AbstractSet
from itertools import islice

from evote._core.crypto.merkle import HASH_BYTES
from evote._core.protocol.record_building.log import last_slot, publication_order
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.log_tiles import TILE_WIDTH
from evote._core.record.operations_audit_log import batch_detail
from evote._internal.progress import with_progress
from evote.errors import StateError
from evote.office.box import locks
from evote.office.box.election_phase import Phase
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.store_consistency import logged_ballots
from evote.office.box.stores.encrypted_ballot_store import short_gil_interval
from evote.phrases import Phrase
from evote.storage.election.handed_over_marker import is_handed_over
from evote.storage.election.restore_marker import restriction
from evote.storage.election.spare_folder import configured_spare


def overdue_slot(context: BoxContext) -> int | None:
    """Return the latest publication time that an open vote has missed by more than the sealed delay, or None.

    Spec: BOX-9
    """
    done = context.ballots.store.state().published_until
    if context.phase not in (Phase.OPEN, Phase.GRACE):
        return None
    slot = last_slot(context.election, context.clock() - context.manifest.publication.delay)
    return slot if slot > done and not context.is_held_up() else None


def publish_due(context: BoxContext, *, forced: bool = False) -> int:
    """Append the ballots whose publication time has come to the public log; return their number.

    See `BallotBox.publish`.

    Spec: BOX-9
    """
    if restriction(context.directory) not in ("", "halted"):
        return 0
    if not context.ballots.is_settled():
        context.settle()
    if not _is_due(context, forced=forced):
        context.ask_witnesses_again()
        return 0  # without taking a lock
    if forced and context.manifest.mode != "TEST":
        raise StateError("Only a test election can publish before the sealed time.", check="BOX-9")
    with locks.sequencer_lock(context.private), short_gil_interval():
        if not _is_due(context, forced=forced):
            return 0
        context.publish_operations()  # events that a crash left unpublished
        done = last_slot(context.election, context.clock())
        until = context.election.publication_times[-1] if forced else done
        with context.exclusive_lock():
            context.ballots.close_slots(done)
        due = context.ballots.due(until)
        if due and not forced:
            context.record_operation("published", detail=batch_detail(len(due), done), once=True)
        due = {**due, **_logged_but_waiting(context)}
        count, head = _append(context, due)
        if due and forced:
            detail = f"{len(due)} ballots, before the sealed time (mode TEST)."
            resumed = not count  # an interrupted publication is recorded only once (EVT-2)
            context.record_operation("published", detail=detail, once=resumed)
        _drop_sealed_copies(context, frozenset(due.values()), done, head)
    context.ask_witnesses()
    return count


def publish_before_event(context: BoxContext) -> None:
    """Publish the ballots that are due, since a later event in the log would make their receipts read "missing".

    With a recovery folder, the scheduler publishes between two backups. It is left to do so until the batch is late.

    Spec: REF-4
    """
    if not configured_spare(context.private) or overdue_slot(context) is not None:
        publish_due(context)


def _logged_but_waiting(context: BoxContext) -> dict[bytes, bytes]:
    """Return the names of such ballots by digest. An interrupted closing has logged some that are not due yet.

    If they went on waiting, the next publication would log them a second time.
    """
    store, key = context.ballots.store, context.ballots.keys.current()
    with context.log() as log:
        names = {digest: key.name(digest) for digest in logged_ballots(log, store.state().log_size)}
    return {digest: name for digest, name in names.items() if store.sealed([name])}


def _drop_sealed_copies(
    context: BoxContext, published: AbstractSet[bytes], done: int, head: Checkpoint
) -> None:
    """Remove the encrypted copies of ballots that are now published, and replace the key for unpublished ballots.

    Casts are blocked only while that slot key is replaced.

    Spec: BOX-9
    """
    ballots = context.ballots
    if published:
        context.settle()  # the casts of these ballots must be final first
        ballots.forget(published)
    ready = ballots.reseal(published)
    with context.exclusive_lock():
        ballots.rotate_key(published, done, head, ready)


def due_publication_time(context: BoxContext) -> int | None:
    """Return the time whose ballots `publish_due` would publish now, if any."""
    if restriction(context.directory) in ("", "halted") and _is_due(context, forced=False):
        return last_slot(context.election, context.clock())
    return None


def _is_due(context: BoxContext, *, forced: bool) -> bool:
    """Tell whether ballots must be published: the vote is open, and a publication is forced or its time has come."""
    if context.phase not in (Phase.OPEN, Phase.GRACE):
        return False
    slot = last_slot(context.election, context.clock())
    late = slot > context.ballots.store.state().published_until
    return forced or (late and not is_handed_over(context.private) and not context.is_held_up())


def publish_rest(context: BoxContext) -> None:
    """Publish every remaining ballot at closing; the caller holds the sequencer and exclusive locks.

    Spec: BOX-9
    """
    until = context.election.publication_times[-1]
    context.ballots.close_slots(until)
    due = context.ballots.due(until, pausing=False)
    _, head = _append(context, due, pausing=False)
    context.ballots.rotate_key(frozenset(due.values()), until, head)


def _append(
    context: BoxContext, due: Mapping[bytes, bytes], *, pausing: bool = True
) -> tuple[int, Checkpoint]:
    """Append due ballots to the log in leaf hash order, and store them as published. Safe to repeat after a crash.

    Returns the number appended and the new checkpoint. `pausing` leaves time for concurrent casts.

    Spec: BOX-9
    """
    ballots = context.ballots
    with context.log() as log:
        known = ballots.store.state().log_size  # later entries come from an interrupted publication
        logged = set(logged_ballots(log, known))
        new = (digest for digest in due if digest not in logged)
        pairs = (publication_order(digest) + digest for digest in new)
        ordered = ballots.sort_in_batches(pairs, pausing=pausing)
        counted = with_progress(Phrase("Adding the ballots to the log"), ordered, len(due))
        entries = (Entry(Kind.BALLOT, pair[HASH_BYTES:]) for pair in counted)
        before = log.size
        while chunk := list(islice(entries, TILE_WIDTH - log.size % TILE_WIDTH)):  # to the end of a tile
            with ballots.throttled(pausing=pausing):
                opened = ballots.open([due[entry.digest] for entry in chunk])
                log.append([(entry, ballot.body) for entry, ballot in zip(chunk, opened, strict=True)])
        head = log.checkpoint
    ballots.add(due, pausing=pausing)
    return head.size - before, head
