# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that say whether an election's file may be closed without minutes, and how far it has been.

Spec: ARC-6
"""

from __future__ import annotations

from typing import Final

from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

DESTRUCTION_REQUESTED: Final = "private/destruction-requested"
VOTER_DATA_PURGED: Final = "private/voter-data-purged"
_PROVISIONAL_RESULT: Final = "published/provisional"
FILE_CLOSED: Final = Phrase(
    "The organiser has closed the file of this election; the server takes no further step."
)


def is_destruction_requested(directory: Location) -> bool:
    """Tell whether the organiser has asked the trustees to destroy their shares."""
    return is_file(directory / DESTRUCTION_REQUESTED)


def is_voter_data_purged(directory: Location) -> bool:
    """Tell whether an election's roll, attendance and databases were deleted, or their deletion has begun."""
    return is_file(directory / VOTER_DATA_PURGED)


def record_provisional_result(directory: Location, now: float) -> None:
    """Record that voters are shown a result whose minutes lack signatures. The time for appeals runs from then."""
    write_durably(directory / _PROVISIONAL_RESULT, b"%d" % now)


def provisional_result_time(directory: Location) -> int:
    """Return the time that `record_provisional_result` stored, or 0."""
    path = directory / _PROVISIONAL_RESULT
    stored = read_bounded(path, 20) if is_file(path) else b""
    return int(stored) if stored.isdigit() else 0
