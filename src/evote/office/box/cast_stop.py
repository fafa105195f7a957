# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops casts that could never be counted: the stores are damaged, or the vote goes on elsewhere.

Spec: BAK-39
"""

from __future__ import annotations

from typing import Final

from evote.errors import StateError
from evote.office.box import locks
from evote.office.box.copied_stores import find_damage, named_slot_key
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.election.spare_folder import is_restored_elsewhere
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, remove_file, write_durably

STOP_FILE: Final = "casts-stopped"
"""In `private/`. No snapshot has it, since a restore reads the stores itself."""


def are_casts_stopped(private: Location) -> bool:
    """Tell whether the last reading of the stores has stopped the casts."""
    return is_file(private / STOP_FILE)


def verify_casts_not_stopped(private: Location) -> None:
    """Raise `StateError` if it has."""
    if are_casts_stopped(private):
        raise StateError(
            "Voting is interrupted: the ballot box is damaged, or the vote was restored on another machine.",
            check="BOX-4",
        )


def update_cast_stop(context: BoxContext) -> None:
    """Read the stores, and stop or allow casts. The caller holds the sequencer lock.

    An alert alone must not stop them, since a false one would cost voters their time to vote.
    """
    private, key = context.private, named_slot_key(context)
    if not is_restored_elsewhere(private):
        if not find_damage(context, key, during_casts=True):
            remove_file(private / STOP_FILE)
            return
        if not key:  # sound ballots look altered without it, and no cast succeeds anyway
            return
    if not are_casts_stopped(private):
        write_durably(private / STOP_FILE, b"", mode=0o600)


def update_cast_stop_in(directory: Location) -> None:
    """Do the same under that lock, even where `BallotBox.open` refuses the stores."""
    with BoxContext.open(directory) as context, locks.sequencer_lock(context.private):
        update_cast_stop(context)
