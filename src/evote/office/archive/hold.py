# SPDX-License-Identifier: GPL-3.0-or-later
"""The legal hold, during which no tool destroys an election's data or a trustee's key share.

Spec: ARC-5
"""

from __future__ import annotations

from typing import Final

from evote._core.record.archive import PURGE_FILE, Purge
from evote.errors import StateError
from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

KEEP_SHARES: Final = Phrase("The election is challenged, so nothing may be destroyed. Keep your share.")


def read_hold(folder: Location) -> str:
    """Return the reason for the hold on an election's folder, or "" if there is none."""
    path = folder / PURGE_FILE
    if not is_file(path):
        return ""
    return read_document(path, Purge).hold


def verify_no_hold(folder: Location) -> None:
    """Raise `StateError` if the folder is on hold (ARC-5)."""
    if reason := read_hold(folder):
        raise StateError("Nothing can be destroyed during a hold: {reason}", reason=reason, check="ARC-5")
