# SPDX-License-Identifier: GPL-3.0-or-later
"""What a restore or a loss in the shared databases decided about an election, and what the election may do since.

Spec: BAK-6, BAK-7, SRV-38
"""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Time
from evote._core.record.amendments import (
    DATA_LOSS_REASON,
    RESTORE_REASON,
    Amendment,
    reports_data_loss,
    reports_restore,
)
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import StateError
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

RESTORED_FILE: Final = "restored.json"
RESTORED_SIZE_FILE: Final = "restored.size"
"""The size of the backup's log, which the restore lengthens. No snapshot has this file."""
RESTORE_PENDING_FILE: Final = "restore-pending"
"""Every snapshot has this file, and logs nothing until the restore table has been applied to it."""
RestoreOutcome = Literal["ended", "away", "draft", "read-only", "closed", "cancel-only", "not-open", "halted"]
"""The row of the restore table that applies to an election."""
RESTRICTIONS: Final = {
    "read-only": Phrase("This election cannot continue after a restore or a loss of data; it is read-only."),
    "cancel-only": Phrase(
        "This election was restored without its recovery folder; it can only be cancelled."
    ),
    "halted": Phrase(
        "Ballots may have been lost, so the vote is halted until the committee decides to continue it."
    ),
}
_WITHOUT_SPARE: Final = ("amended", "act-withdrawn", "abandoned")


class Restored(Document):
    """`private/restored.json`: an election's last restore, or the last loss in the shared databases.

    Attributes:
        outcome: What was decided.
        backup_time: When the backup was made, or the loss was acted on.
        ballots: How many the restored box held.
        amendments: How many were in force.
        cause: "database" for a loss; None for a restore.
    """

    type: Literal["evote/restored"] = "evote/restored"
    version: Literal[1] = 1
    outcome: RestoreOutcome
    backup_time: Time
    ballots: Count
    amendments: Count
    cause: Literal["database"] | None = None

    @property
    def reason(self) -> str:
        """The reason of the amendment that lifts a halt."""
        when = f"{datetime.fromtimestamp(self.backup_time, UTC):%Y-%m-%d %H:%M:%S} UTC"
        template = DATA_LOSS_REASON if self.cause else RESTORE_REASON
        return template.format(when=when, ballots=self.ballots)


def last_continuation(public: PublicElection) -> Amendment | None:
    """Return the last amendment that lifted a halt (BAK-7). Unlike `restored.json`, it outlasts a further restore."""
    for act in reversed(public.amendments):
        if reports_restore(act.change.what, act.reason) or reports_data_loss(act.change.what, act.reason):
            return act
    return None


def read_restored(directory: Location) -> Restored | None:
    """Return an election's last restore, if it was ever restored."""
    path = ElectionFolder(directory).private / RESTORED_FILE
    return read_document(path, Restored) if is_file(path) else None


def continuation(directory: Location, restored: Restored) -> Amendment | None:
    """Return the amendment in force by which the committee lifted this restore's halt."""
    later = ElectionFolder(directory).election().amendments[restored.amendments :]
    return next(
        (act for act in later if act.change.what == "reference-key" and act.reason == restored.reason), None
    )


def restriction(directory: Location) -> str:
    """Return what a restore still imposes on an election: `read-only`, `cancel-only`, `halted` or ""."""
    restored = read_restored(directory)
    if (
        not restored
        or restored.outcome not in RESTRICTIONS
        or ElectionFolder(directory).record.is_cancelled()
    ):
        return ""
    return "" if restored.outcome == "halted" and continuation(directory, restored) else restored.outcome


def verify_unrestricted(directory: Location, *tolerated: str, failure: type[StateError] = StateError) -> None:
    """Raise `failure` if a restore imposes anything but `tolerated` on an election."""
    if is_file(ElectionFolder(directory).private / RESTORE_PENDING_FILE):
        raise failure(Phrase("This election comes from a backup; finish restoring it first."), check="BAK-6")
    if (found := restriction(directory)) and found not in tolerated:
        raise failure(RESTRICTIONS[found], check="BAK-6", subject=found)


def verify_not_halted(directory: Location) -> None:
    """Raise `StateError` if the bureau has yet to decide on a loss, which can be noticed after the closing too."""
    if restriction(directory) == "halted":
        raise StateError(RESTRICTIONS["halted"], check="BAK-6", subject="halted")


def verify_may_record(directory: Location, operation: str) -> None:
    """Refuse routine events without the spare: the lost machine may have signed other entries in their place."""
    if operation not in _WITHOUT_SPARE:
        verify_unrestricted(directory, "halted")
