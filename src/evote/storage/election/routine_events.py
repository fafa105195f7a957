# SPDX-License-Identifier: GPL-3.0-or-later
"""Which events a restore may replay, and their copies in the spare folder.

Spec: BAK-8
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import takewhile
from typing import Final

from evote._core.record import paths
from evote._core.record.operations_audit_log import Event
from evote.storage.election.spare_folder import writable_spare
from evote.storage.file_location_type import Location
from evote.storage.files import holds, write_durably

# The format has no operation for either, so both are logged as integrity checks with these reasons.
RESTORED: Final = "The election was restored from a backup."
RECEIVED: Final = "The election was received from another machine."
_STEPS: Final = (
    "opened",
    "published",
    "amended",
    "act-withdrawn",
    "closed",
    "attendance-exported",
    "tally-started",
    "tally-finished",
    "share-destroyed",
)


def is_routine(event: Event) -> bool:
    """Tell whether an event changes nothing that a backup holds, apart from the log itself."""
    if event.operation == "integrity-checked":
        return event.reason not in (RESTORED, RECEIVED)
    return event.operation in ("alert", "settled")


def is_replayable(event: Event) -> bool:
    """Tell whether the spare's copies can hold all that an event changes."""
    return is_routine(event) or event.operation in _STEPS


def copy_events(private: Location, journal: Sequence[Event]) -> None:
    """Copy the replayable events that end the journal to the spare folder. The caller holds the writer's lock.

    Those before any other event are of no use: no backup that lacks that event can continue.
    """
    if spare := writable_spare(private):
        for event in takewhile(is_replayable, reversed(journal)):
            if not holds(path := spare / paths.event_path(event.number), data := event.to_bytes()):
                write_durably(path, data, mode=0o600)
