# SPDX-License-Identifier: GPL-3.0-or-later
"""What becomes of an election when a server reports that the shared databases have lost commits.

SRV-38: Before a server serves in a new term, it halts each reported vote that took ballots and has no result. It
makes the vote read-only instead if its log has lost entries or its waiting ballots have lost their key, or if a
witness knows a longer log. A vote that has a result is not halted, since nothing can be amended any more.

Spec: SRV-37, SRV-38
"""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Time
from evote._core.record.checkpoint import Checkpoint
from evote.errors import REFUSALS, StateError
from evote.office.box import locks
from evote.office.box.election_phase import Phase, phase_of
from evote.office.box.integrity_problem_types import AlertKind
from evote.office.box.rollback_detection import HighWaterMark
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.store_consistency import verify_stores
from evote.office.box.stores.ballot_sealing_key import SlotKeyFiles, slot_keys_in
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.office.log_replay import ReplayedLog
from evote.office.restore import restore_election
from evote.storage.election.file_closure_markers import is_voter_data_purged
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import (
    RESTORED_FILE,
    Restored,
    RestoreOutcome,
    read_restored,
    restriction,
)
from evote.storage.election.spare_folder import LogHead, read_log_head
from evote.storage.files import write_durably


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


def restrict_after_loss(directory: Path, losses: Sequence[Loss], *, ballots: int, now: int) -> None:
    """Halt an election or make it read-only, if a loss calls for that. Safe to repeat; nobody may be casting.

    Args:
        directory: The election folder, on the active server.
        losses: What each reporting server knew. They are judged together, since a halt signs an entry.
        ballots: How many the box holds now.
        now: POSIX seconds.
    """
    folder, amendments = ElectionFolder(directory), 0
    # A later time tells every server that the voters are being told, whatever the clocks say.
    time = max(now, *(loss.last_loss + 1 for loss in losses))
    outcome: RestoreOutcome | None = "read-only"  # until the log is known not to have forked
    try:
        time = max(time, last_loss(directory) + 1)
        outcome = _decide(directory, losses)
        if not outcome:
            return
        if outcome == "draft":
            outcome = "read-only"  # unless its keys, which may have signed a log, can be replaced
            restore_election(directory, [], backup_time=time)
            return
        amendments = len(folder.election().amendments)
        HighWaterMark(folder.private).reset()
        if outcome == "read-only":
            SlotKeyFiles(folder.private).destroy()
        elif phase_of(directory) != Phase.TALLIED:
            _log_alert_and_replace_key(directory)
    except (
        REFUSALS
    ) as error:  # damage must neither let this vote go on, nor keep the others from being served
        log_for_operator(f"{directory} cannot go on as it is after the loss. {error}")
    marker = Restored.make(
        outcome=outcome, backup_time=time, ballots=ballots, amendments=amendments, cause="database"
    )
    write_durably(folder.private / RESTORED_FILE, marker.to_bytes(), mode=0o600)


def is_beyond_loss(directory: Path) -> bool:
    """Tell whether an election can no longer be counted on this site, so that a loss changes nothing."""
    return (
        phase_of(directory) == Phase.CANCELLED
        or is_voter_data_purged(directory)
        or restriction(directory) in ("read-only", "cancel-only")
    )


def _decide(directory: Path, losses: Sequence[Loss]) -> RestoreOutcome | None:
    """Apply the table of SRV-38; None if the election stays as it is."""
    if is_beyond_loss(directory):
        return None
    phase, known = phase_of(directory), last_loss(directory)
    new = [loss for loss in losses if loss.last_loss >= known]  # the others were reported by both servers
    if phase == Phase.DRAFT:
        return "draft" if new else None
    if phase == Phase.TALLIED:
        return "ended" if any(loss.was_voting or _is_forked(directory, loss) for loss in new) else None
    if any(_is_forked(directory, loss) for loss in losses):
        return "read-only"
    if not any(loss.was_voting for loss in new):
        return None
    if _cannot_continue(directory):
        return "read-only"
    # No amendment can follow a result (AMD-4), so nothing could lift a halt.
    return "ended" if ElectionFolder(directory).record.names_in("results") else "halted"


def _is_forked(directory: Path, loss: Loss) -> bool:
    """Tell whether the log lacks entries that the reporting server had, and may have served."""
    folder, seen = ElectionFolder(directory), loss.head
    own = read_log_head(folder.private)
    if not own or own.log != seen.log:  # sealed again, which an election that had opened never is
        return loss.was_voting
    return not ReplayedLog(folder, sources=()).extends(seen.size, seen.root)


def _cannot_continue(directory: Path) -> bool:
    """Tell whether a witness knows a longer log, or ballots wait under a slot key that was erased since."""
    with BoxContext.open(directory) as context:
        try:
            context.verify_no_rollback()
        except StateError:
            return True
        return _lacks_slot_key(context) and any(context.ballots.store.sealed_heads())


def _lacks_slot_key(context: BoxContext) -> bool:
    mark = context.ballots.store.state().slot_key
    return bool(mark) and all(key.mark != mark for key in slot_keys_in(context.private).values())


def _log_alert_and_replace_key(directory: Path) -> None:
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        context.record_operation("alert", detail=AlertKind.BALLOT_LOST.value)
        if _lacks_slot_key(context):  # no ballot waits, so any key will do
            _replace_slot_key(context)
        if context.phase in (Phase.OPEN, Phase.GRACE, Phase.CLOSING):
            with context.exclusive_lock():
                verify_stores(context)
                # A stopped server keeps the old key, which must not open the ballots cast from now on.
                _replace_slot_key(context)


def _replace_slot_key(context: BoxContext) -> None:
    state = context.ballots.store.state()
    head = Checkpoint(context.manifest.origin, state.log_size, state.log_root)
    context.ballots.rotate_key(frozenset(), state.published_until, head)
