# SPDX-License-Identifier: GPL-3.0-or-later
"""The marker that the attendance list has left the service for a paper vote, which ends online voting for good.

Spec: PAP-2
"""

from __future__ import annotations

from typing import Final

from evote._core.record.signed_acts import Closing
from evote.storage.file_location_type import Location
from evote.storage.files import holds, is_file, write_durably

_FILE: Final = "paper-sheets"


def mark_sheets_fetched(private: Location, closing: Closing) -> None:
    """Note that sheets may have been printed for this closing. The caller holds the sequencer's lock."""
    write_durably(private / _FILE, closing.signed_bytes(), mode=0o600)


def are_sheets_fetched(private: Location, closing: Closing | None = None) -> bool:
    """Tell whether sheets may have been printed for this closing or, without one, for any."""
    return holds(private / _FILE, closing.signed_bytes()) if closing else is_file(private / _FILE)
