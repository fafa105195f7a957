# SPDX-License-Identifier: GPL-3.0-or-later
"""The two files in `private/` that say how far an election's file has been closed.

Spec: ARC-6
"""

from __future__ import annotations

from typing import Final

from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file

DESTRUCTION_REQUESTED: Final = "private/destruction-requested"
VOTER_DATA_PURGED: Final = "private/voter-data-purged"
FILE_CLOSED: Final = Phrase(
    "The organiser has closed the file of this election; the server takes no further step."
)


def is_destruction_requested(directory: Location) -> bool:
    """Tell whether the organiser has asked the trustees to destroy their shares."""
    return is_file(directory / DESTRUCTION_REQUESTED)


def is_voter_data_purged(directory: Location) -> bool:
    """Tell whether an election's roll, attendance and databases were deleted, or their deletion has begun."""
    return is_file(directory / VOTER_DATA_PURGED)
