# SPDX-License-Identifier: GPL-3.0-or-later
"""The mark of an election folder that was handed over to another machine, and may no longer write its log.

Both machines have the log's key. If both appended, each would sign its own history, and an honest log would look
forked to every monitor and witness.

Spec: BRD-17
"""

from __future__ import annotations

import json
from typing import Final

from evote.errors import StateError
from evote.storage.election.restore_marker import verify_unrestricted
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded

HANDED_OVER_FILE: Final = "handed-over"
_DESK_NOTES: Final = "desk/notes.json"
_MAX_NOTES_BYTES: Final = 1 << 20


def is_handed_over(private: Location) -> bool:
    """Tell whether the election of this private folder was handed over to another machine."""
    return is_file(private / HANDED_OVER_FILE) or _is_away_in_desk_notes(private / _DESK_NOTES)


def _is_away_in_desk_notes(notes: Location) -> bool:
    """Read the only mark that the site's earlier releases left, so that commands respect it too."""
    try:
        found = json.loads(read_bounded(notes, _MAX_NOTES_BYTES)) if is_file(notes) else None
    except (ValueError, RecursionError):  # the desk reports it; a damaged note must not stop a vote
        return False
    return isinstance(found, dict) and found.get("away") is True


def verify_not_handed_over(private: Location) -> None:
    """Raise `StateError` if the election was handed over to another machine (BRD-17), or is read-only (BAK-6)."""
    verify_unrestricted(private.parent, "halted", "cancel-only")
    if is_handed_over(private):
        raise StateError(
            "This election was handed over to another machine, which alone writes its log now. Nothing was written.",
            check="BRD-17",
            subject=HANDED_OVER_FILE,
        )
