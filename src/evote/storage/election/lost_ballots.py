# SPDX-License-Identifier: GPL-3.0-or-later
"""The least number of ballots that an election's restores have lost.

A restore resets the spare's ballot counter, so the figure is noted both in the restored folder and in the spare.

BAK-41: A restore's figure of lost ballots omits those that were cast after the counter was last written. It is not
signed, and is no part of the record.

Spec: BAK-41
"""

from __future__ import annotations

import re
from contextlib import suppress
from typing import Final, NamedTuple

from evote.errors import REFUSALS
from evote.phrases import Phrase
from evote.storage.election.spare_folder import read_ballot_counter
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably

LOST_BALLOTS_FILE: Final = "lost-ballots"


class _Note(NamedTuple):
    """`counted` is the restore id in the spare's counter from which the figure was taken, if there was one."""

    lost: int = 0
    kept: int = 0
    counted: bytes | None = None


def _read(folder: Location) -> _Note:
    path = folder / LOST_BALLOTS_FILE
    with suppress(*REFUSALS):  # a damaged note knows nothing
        text = read_bounded(path, 4096) if is_file(path) else b""
        if found := re.fullmatch(rb"([0-9]{1,20}) ([0-9]{1,20})(?: ([0-9a-f]*))?", text):
            return _Note(int(found[1]), int(found[2]), found[3])
    return _Note()


def read_lost_ballots(folder: Location) -> int:
    """Return the figure in a private folder or a subfolder of the spare; 0 if no loss is known."""
    return _read(folder).lost


def describe_lost_ballots(private: Location) -> Phrase | None:
    """Return a sentence with that figure, if a loss is known."""
    if not (lost := read_lost_ballots(private)):
        return None
    return Phrase("Ballots lost in this and any earlier restore: at least {lost}.", lost=lost)


def ballots_ever_cast(spare: Location) -> int:
    """Return how many ballots a subfolder knows to have been cast, with those that earlier restores lost."""
    note = _read(spare)
    count, restore_id = read_ballot_counter(spare)
    # Until the restored folder writes the counter, it still includes the ballots that the note calls lost.
    since = 0 if restore_id == note.counted else count
    return note.lost + max(note.kept, since)


def note_lost_ballots(folder: Location, *, lost: int, kept: int) -> None:
    """Write the figure into a private folder or a subfolder of the spare."""
    if not (lost or is_file(folder / LOST_BALLOTS_FILE)):
        return
    count, restore_id = read_ballot_counter(folder)
    counted = b" " + restore_id if count else b""
    write_durably(folder / LOST_BALLOTS_FILE, b"%d %d%s" % (lost, kept, counted), mode=0o600)
