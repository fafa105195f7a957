# SPDX-License-Identifier: GPL-3.0-or-later
"""Moving an election's folder to another machine, with one writer of the log at any time and no ballot lost.

Spec: BRD-17, BOX-22
"""

from __future__ import annotations

from contextlib import suppress
from typing import Final

from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import LogPhase
from evote._internal.clock import Clock
from evote.errors import BoardInconsistency, StateError
from evote.office.box import locks
from evote.office.box.election_phase import log_phase
from evote.office.box.service_keys import SECRETS_KEY, create_service_keys, secrets_key_path
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.store_consistency import BallotScan, verify_stores
from evote.office.spare_erasure import detach_spare
from evote.storage.election.handed_over_marker import HANDED_OVER_FILE
from evote.storage.election.log_writer_state import writer_lock
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.private_folder import private_folder
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.routine_events import RECEIVED
from evote.storage.election.spare_folder import SPARE_FILE, read_log_head, writable_spare
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

_MAX_KEY_BYTES: Final = 4096


def hand_over(directory: Location) -> None:
    """Mark a folder as handed over, once every running cast and append has finished. Safe to repeat."""
    private = private_folder(directory)
    with locks.all_locks(private, handed_over_too=True), writer_lock(private):
        write_durably(private / HANDED_OVER_FILE, b"Another machine writes this log.\n", mode=0o600)
        detach_spare(directory)  # it would keep the keys, and vouch for a backup whose log goes on elsewhere


def take_back(directory: Location) -> None:
    """Remove the mark that `hand_over` wrote."""
    remove_file(private_folder(directory) / HANDED_OVER_FILE)


def take_over(directory: Location, previous: Location | None, actor: str, clock: Clock) -> None:
    """Make a folder that arrived from another machine the election's working folder; see `Office.take_over`."""
    folder = ElectionFolder(directory)
    if folder.is_sealed:
        folder.record.log(folder.election()).verify_log()
    else:
        create_service_keys(folder.private, read_draft(directory).origin)
    if previous is not None:
        verify_continues(directory, previous)
        # Voters may hold identifiers derived there, and an earlier release changed that key at each resealing.
        if is_file(key := secrets_key_path(ElectionFolder(previous).private)):
            write_durably(folder.private / SECRETS_KEY, read_bounded(key, _MAX_KEY_BYTES), mode=0o600)
    spare, head = writable_spare(folder.private), read_log_head(folder.private)
    if not (spare and head and read_log_head(spare) == head):
        remove_file(folder.private / SPARE_FILE)  # the sender's
    take_back(directory)  # only now: a copy that is refused must stay unable to write a second history
    if folder.is_sealed and log_phase(folder.private) != LogPhase.ENDED:
        with BoxContext.open(directory, clock=clock) as context:
            check_and_log_reception(context, actor, RECEIVED)


def check_and_log_reception(context: BoxContext, actor: str, reason: str) -> None:
    """Compare log, register and box, replace the slot key of an open vote, and log the reception."""
    with locks.sequencer_lock(context.private), context.exclusive_lock():
        verify_stores(context)
        # The format has no operation for a reception; the comparison above is an integrity check.
        context.record_operation("integrity-checked", actor=actor, reason=reason)
        if log_phase(context.private) == LogPhase.VOTING and not context.election.cancellation:
            # The sender keeps the old key, which with a backup of the box would link voters to their ballots.
            state = context.ballots.store.state()
            head = Checkpoint(context.manifest.origin, state.log_size, state.log_root)
            context.ballots.rotate_key(frozenset(), state.published_until, head)


def verify_continues(directory: Location, previous: Location) -> None:
    """Raise `StateError` unless a folder holds the whole log and every ballot of an earlier copy of the election.

    Spec: BOX-22
    """
    before = ElectionFolder(previous)
    if not before.is_sealed:
        return
    if not _extends(ElectionFolder(directory), before):
        raise StateError(
            "Its public log does not continue the one that is here: it is older, or it has another history.",
            check="BOX-22",
            subject="log",
        )
    if before.record.has(paths.OPEN) and (lost := len(_ballots_of(previous) - _ballots_of(directory))):
        raise StateError(
            "It lacks ballots that were cast here: {number}.", number=lost, check="BOX-22", subject="ballots"
        )


def _extends(later: ElectionFolder, before: ElectionFolder) -> bool:
    """Tell whether the later folder's log, or the one that a resealing set aside, extends the earlier folder's."""
    election, record = before.election(), later.record
    if not later.is_sealed:
        return False
    if later.election().id != election.id:
        if before.record.has(paths.OPEN):  # an opened election is never resealed
            return False
        record = RecordFolder(later.path / f"record-{election.id.hex()[:8]}")
    earlier = before.record.log(election).checkpoint
    with suppress(BoardInconsistency):
        if record.has(paths.SEAL):
            record.log(election).verify_extends(earlier)
            return True
    return False


def _ballots_of(directory: Location) -> set[bytes]:
    """Return the digests of all ballots in a folder's box, those that await publication included."""
    with BoxContext.open(directory) as context:
        scan = BallotScan(context.ballots)
        scan.read_published()
        scan.read_sealed()
    return scan.published | scan.sealed
