# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of an election when a server reports that the shared databases have lost commits.

Spec: SRV-37, SRV-38
"""

from __future__ import annotations

from pathlib import Path

from evote.board.file_closure_markers import is_voter_data_purged
from evote.board.record_folder import ElectionFolder
from evote.board.restore_marker import RESTORED_FILE, Restored, RestoreOutcome, read_restored, restriction
from evote.board.spare_folder import LogHead, read_log_head
from evote.box import AlertKind, locks, log_for_operator
from evote.box.election_phase import Phase, phase_of
from evote.box.rollback_detection import HighWaterMark
from evote.box.shared_box_resources import BoxContext
from evote.box.store_consistency import verify_stores
from evote.box.stores.ballot_sealing_key import SlotKeyFiles
from evote.crypto.merkle import tree_root
from evote.encoding import Part, Time
from evote.errors import REFUSALS
from evote.office.restore import restore_election
from evote.record.checkpoint import Checkpoint
from evote.record.log_tiles import TILE_BYTES, tile_nodes
from evote.storage.files import read_bounded, write_durably


class Loss(Part):
    """An election as a server's disk showed it when that server noticed a loss.

    Attributes:
        head: Its log.
        was_voting: Whether it took ballots, so that some may be gone.
        last_loss: The time in its `restored.json`, or 0.
    """

    head: LogHead
    was_voting: bool
    last_loss: Time


def last_loss(directory: Path) -> int:
    """Return the time of an election's last restore or loss, or 0."""
    restored = read_restored(directory)
    return restored.backup_time if restored else 0


def restrict_after_loss(directory: Path, loss: Loss, *, ballots: int, now: int) -> None:
    """Halt an election or make it read-only, if a loss calls for that. Safe to repeat; nobody may be casting.

    Args:
        directory: The election folder, on the active server.
        loss: What the reporting server knew.
        ballots: How many the box holds now.
        now: POSIX seconds.
    """
    folder, outcome = ElectionFolder(directory), _decide(directory, loss)
    if not outcome:
        return
    # A later time tells every server that the voters are being told, whatever the clocks say.
    time = max(now, loss.last_loss + 1, last_loss(directory) + 1)
    if outcome == "draft":
        restore_election(directory, [], backup_time=time)
        return
    HighWaterMark(folder.private).reset()
    if outcome == "read-only":
        SlotKeyFiles(folder.private).destroy()
    elif phase_of(directory) != Phase.TALLIED:
        _log_alert_and_replace_key(directory)
    amendments = len(folder.election().amendments)
    marker = Restored.make(
        outcome=outcome, backup_time=time, ballots=ballots, amendments=amendments, cause="database"
    )
    write_durably(folder.private / RESTORED_FILE, marker.to_bytes(), mode=0o600)


def _decide(directory: Path, loss: Loss) -> RestoreOutcome | None:
    """Apply the table of SRV-38; None if the election stays as it is."""
    phase = phase_of(directory)
    if phase == Phase.CANCELLED or is_voter_data_purged(directory) or restriction(directory) == "read-only":
        return None
    is_known = last_loss(directory) > loss.last_loss  # the other server reported it first
    if phase == Phase.DRAFT:
        return None if is_known else "draft"
    is_forked = _is_forked(directory, loss)
    if is_forked and phase != Phase.TALLIED:
        return "read-only"
    if is_known or not (loss.was_voting or is_forked) or restriction(directory) == "cancel-only":
        return None
    # No amendment can follow a result (AMD-4), so nothing could lift a halt.
    return "ended" if ElectionFolder(directory).record.names_in("results") else "halted"


def _is_forked(directory: Path, loss: Loss) -> bool:
    """Tell whether the log lacks entries that the reporting server had, and may have served."""
    folder, seen = ElectionFolder(directory), loss.head
    own = read_log_head(folder.private)
    if not own or own.log != seen.log:  # sealed again, which an election that had opened never is
        return loss.was_voting
    if seen.size > own.size:
        return True
    nodes = tile_nodes(own.size, lambda name: read_bounded(folder.record.path / name, TILE_BYTES))
    return tree_root(seen.size, nodes) != seen.root


def _log_alert_and_replace_key(directory: Path) -> None:
    """Stores that contradict each other must not prevent the halt; BOX-4 then stops the vote too."""
    try:
        with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
            context.record_operation("alert", detail=AlertKind.BALLOT_LOST.value)
            if context.phase in (Phase.OPEN, Phase.GRACE, Phase.CLOSING):
                with context.exclusive_lock():
                    verify_stores(context)
                    # A stopped server keeps the old key, which must not open the ballots cast from now on.
                    state = context.ballots.store.state()
                    head = Checkpoint(context.manifest.origin, state.log_size, state.log_root)
                    context.ballots.rotate_key(frozenset(), state.published_until, head)
    except REFUSALS as error:
        log_for_operator(f"{directory} is halted, and cannot go on as it is. {error}")
