# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises an election whose record was destroyed. What is left of it would pass for one that has not begun.

Spec: ARC-5
"""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Final

from evote._core.record import paths
from evote._core.record.archive import PURGE_FILE, Purge
from evote._core.record.log_tiles import CHECKPOINT
from evote.errors import StateError
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

BALLOTS_ITEM: Final = "ballots"


def verify_not_purged(folder: Location) -> None:
    """Raise `StateError` if the record in an election's folder, or in an unpacked archive, was destroyed (ARC-5)."""
    if not is_file(folder / PURGE_FILE):
        return
    record = ElectionFolder(folder).record
    if record.has(CHECKPOINT) or not record.has(paths.SEAL):  # anybody can put that file into a copy
        return
    for entry in read_document(folder / PURGE_FILE, Purge).done:
        if entry.item == BALLOTS_ITEM:
            raise StateError(
                "This election's ballots were destroyed on {day}; only its lists, seats and minutes remain.",
                day=datetime.fromtimestamp(entry.time, UTC).date(),
                check="ARC-5",
            )
