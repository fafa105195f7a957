# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup remembers that the trustees were asked, but not what they did afterwards. So a restore asks again.

Spec: BAK-42
"""

from __future__ import annotations

from typing import Final

from evote._core.record import paths
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import read_restored
from evote.storage.election.spare_folder import read_restore_id
from evote.storage.file_location_type import Location

ASKED_AGAIN: Final = Phrase(
    "The server was restored from a backup. If you did this before the restore, please do it again."
)


def request_key(folder: Location, key: str) -> str:
    """Return the key under which a request counts as sent until the next restore."""
    restored = read_restored(folder)
    restore_id = read_restore_id(ElectionFolder(folder).private).decode()
    if not (restored or restore_id):
        return key
    # A restore without the spare has no id, and a halt that was never lifted keeps its time.
    return f"{key} {restored.backup_time if restored else 0} {restore_id}"


def may_have_lost_work(folder: Location) -> bool:
    """Tell whether a restore fell into the opening or the count that is still under way."""
    restored = read_restored(folder)
    record = ElectionFolder(folder).record
    if not restored or restored.cause:
        return False
    if restored.outcome == "not-open":
        return not record.has(paths.OPEN)
    return restored.outcome == "closed" and not record.has(paths.END)
