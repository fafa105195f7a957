# SPDX-License-Identifier: GPL-3.0-or-later
"""The phase of an election, read from its folder alone."""

from __future__ import annotations

from enum import StrEnum
from typing import Final

from evote.board.acts_awaiting_signatures import CLOSE, ActsFolder
from evote.board.log_writer_state import STATE_FILE, LogState
from evote.board.record_folder import ElectionFolder
from evote.record import paths
from evote.record.log_entry import LogPhase
from evote.storage.file_location_type import Location
from evote.storage.files import exists, read_document


class Phase(StrEnum):
    """The stage an election has reached.

    GRACE runs from `closes` until the bureau closes the vote, and ballots are accepted until `grace_ends` (both as
    amended). CLOSING runs from the proposal of the closing until it is signed; no ballot is accepted then.
    """

    DRAFT = "draft"
    SEALED = "sealed"
    OPEN = "open"
    GRACE = "grace"
    CLOSING = "closing"
    CLOSED = "closed"
    TALLIED = "tallied"


_OF_THE_LOG: Final = {
    LogPhase.EMPTY: Phase.DRAFT,
    LogPhase.SEALED: Phase.SEALED,
    LogPhase.CLOSED: Phase.CLOSED,
    LogPhase.ENDED: Phase.TALLIED,
}


def log_phase(private: Location) -> LogPhase:
    """Return the election's phase according to the log writer's saved state; EMPTY if there is no log yet."""
    path = private / STATE_FILE
    if not exists(path):
        return LogPhase.EMPTY
    return LogPhase(read_document(path, LogState).phase)


def phase_of(directory: Location) -> Phase:
    """Return an election's phase from its folder without reading a clock, so the grace period is reported as OPEN."""
    folder = ElectionFolder(directory)
    phase = log_phase(folder.private)
    if phase != LogPhase.VOTING:
        return _OF_THE_LOG[phase]
    if folder.record.has(paths.CLOSE):
        return Phase.CLOSED
    return Phase.CLOSING if ActsFolder(directory).has(CLOSE) else Phase.OPEN
