# SPDX-License-Identifier: GPL-3.0-or-later
"""The phase of an election, read from its folder alone, and the rules of the grace period."""

from __future__ import annotations

from collections.abc import Callable
from enum import StrEnum
from functools import lru_cache
from typing import Final

from evote._core.manifest.timetable import Timetable
from evote._core.record import paths
from evote._core.record.log_entry import LogPhase
from evote.errors import EncodingError, concerning
from evote.phrases import printable
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder
from evote.storage.election.log_writer_state import STATE_FILE, LogState
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, is_file, read_bounded


class Phase(StrEnum):
    """The stage an election has reached.

    GRACE runs from `closes` until the committee closes the vote, and ballots are accepted until `grace_ends` (both as
    amended). CLOSING runs from the proposal of the closing until it is signed; no ballot is accepted then.
    CANCELLED can follow any phase from SEALED to CLOSED, and is final.
    """

    DRAFT = "draft"
    SEALED = "sealed"
    OPEN = "open"
    GRACE = "grace"
    CLOSING = "closing"
    CLOSED = "closed"
    TALLIED = "tallied"
    CANCELLED = "cancelled"


_OF_THE_LOG: Final = {
    LogPhase.EMPTY: Phase.DRAFT,
    LogPhase.SEALED: Phase.SEALED,
    LogPhase.CLOSED: Phase.CLOSED,
    LogPhase.ENDED: Phase.TALLIED,
}


def log_phase(private: Location) -> LogPhase:
    """Return the election's phase according to the log writer's saved state; EMPTY if there is no log yet."""
    return _read_log_phase(private / STATE_FILE)


def _read_log_phase(path: Location) -> LogPhase:
    if not exists(path):
        return LogPhase.EMPTY
    return _parse_log_phase(read_bounded(path, LogState.max_bytes), str(path))


@lru_cache(maxsize=64)
def _parse_log_phase(data: bytes, path: str) -> LogPhase:
    with concerning(printable(path), EncodingError):
        return LogPhase(LogState.from_bytes(data).phase)


class PhaseReader:
    """Reads an election's phase afresh each time, from paths that are built once: every page asks for it."""

    def __init__(self, directory: Location) -> None:
        folder = ElectionFolder(directory)
        self._state, self._closing = folder.private / STATE_FILE, folder.record.path / paths.CLOSE
        self._proposed_closing = ActsFolder(directory).path(CLOSE)
        self._record, self._amendment = folder.record, folder.record.path / paths.amendment_path(1)

    def read(self) -> Phase:
        """Return the phase, as `phase_of` does."""
        phase = _read_log_phase(self._state)
        if is_file(self._amendment) and self._record.is_cancelled():
            return Phase.CANCELLED
        if phase != LogPhase.VOTING:
            return _OF_THE_LOG[phase]
        if is_file(self._closing):
            return Phase.CLOSED
        return Phase.CLOSING if is_file(self._proposed_closing) else Phase.OPEN


def phase_of(directory: Location) -> Phase:
    """Return an election's phase from its folder without reading a clock, so the grace period is reported as OPEN."""
    return PhaseReader(directory).read()


def voting_phase(hours: Timetable, now: float) -> Phase:
    """Return the phase of a vote that is open according to its folder: GRACE from the closing time on, else OPEN."""
    return Phase.GRACE if now >= hours.closes else Phase.OPEN


def is_past_grace(hours: Timetable, now: float) -> bool:
    """Tell whether the grace period is over, so that not even a connected voter may cast a ballot.

    Spec: BOX-8
    """
    return now > hours.grace_ends


def voters_finishing(hours: Timetable, now: float, connected: Callable[[], int]) -> int:
    """Return for how many voters the closing must wait: those who are `connected`, but only in the grace period.

    `connected`, such as `connected_voters`, is called only then.

    Spec: ACT-3
    """
    return connected() if hours.closes <= now < hours.grace_ends else 0
