# SPDX-License-Identifier: GPL-3.0-or-later
"""`private/time-note.json`: the note by which a hosted real vote notices a gap. Other elections have none.

Spec: GAP-1, GAP-2
"""

from __future__ import annotations

from contextlib import AbstractContextManager, suppress
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Time
from evote._core.manifest.timetable import Timetable
from evote._core.protocol.gap_answers import Gap, Gaps, unanswered
from evote._core.protocol.gaps import Look, Note, find_gaps
from evote._core.protocol.stored_time_note import StoredTimeNote
from evote._core.record import paths
from evote.errors import EncodingError, WrongFile
from evote.storage.election.acts_awaiting_signatures import CLOSE, ActsFolder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_folder import is_spare_away
from evote.storage.file_location_type import Location
from evote.storage.files import hold_lock, is_file, read_document, write_durably

_NOTE: Final = "time-note.json"
WITHOUT_SPARE: Final = "continued-without-spare"
"""In `private/`, from the organiser's answer until the recovery folder is back."""


class TimeNote(Document):
    """The time of the scheduler's last pass, and the vote's gaps."""

    type: Literal["evote/time-note"] = "evote/time-note"
    version: Literal[2] = 2
    time: Time
    gaps: Gaps = ()

    def after_look(self, hours: Timetable, now: float, new_id: str) -> TimeNote:
        """Return the note as a pass at this time leaves it."""
        # A note from after the voting vouches for every ballot, however long the closing then takes.
        is_watched = self.time < hours.grace_ends or bool(unanswered(self.gaps))
        gaps = find_gaps(self.gaps, Note.make(time=self.time), Look(int(now), hours, is_watched), new_id)
        return self.replace(time=int(now), gaps=gaps)


def note_lock(directory: Location) -> AbstractContextManager[None]:
    """Lock the note. No step holds this lock, so a long one causes no gap."""
    return hold_lock(ElectionFolder(directory).private / "time-note.lock")


def has_note(directory: Location) -> bool:
    """Tell whether the rule on gaps applies to a vote."""
    return is_file(ElectionFolder(directory).private / _NOTE)


def read_note(directory: Location) -> TimeNote | None:
    """Return a vote's note, if it has one."""
    path = ElectionFolder(directory).private / _NOTE
    if not is_file(path):
        return None
    with suppress(EncodingError, WrongFile):  # the earlier layout is tried next
        return read_document(path, TimeNote)
    try:
        stored = read_document(path, StoredTimeNote)
    except (EncodingError, WrongFile):  # a damaged note vouches for no time, and the next pass replaces it
        return TimeNote.make(time=0)
    return TimeNote.make(time=stored.last_look, gaps=stored.gaps())


def write_note(directory: Location, note: TimeNote) -> None:
    """Replace the note. The caller holds its lock."""
    write_durably(ElectionFolder(directory).private / _NOTE, note.to_bytes(), mode=0o600)


def skip_to(directory: Location, now: float) -> None:
    """Move the note without an answer: the time is simulated, or a halt stands in for the gap."""
    if has_note(directory):
        with note_lock(directory):
            if note := read_note(directory):
                answered = tuple(gap for gap in note.gaps if gap not in unanswered(note.gaps))
                write_note(directory, note.replace(time=int(now), gaps=answered))


def is_box_final(directory: Location) -> bool:
    """Tell whether the vote is cancelled or its closing is proposed. No restore to such a state loses a ballot."""
    record = ElectionFolder(directory).record
    return record.has(paths.CLOSE) or ActsFolder(directory).has(CLOSE) or record.is_cancelled()


def gap_of(directory: Location, hours: Timetable, now: float) -> Gap | None:
    """Return the gap that holds a vote up, if any. One that no pass has stored yet has no id."""
    note = read_note(directory)
    found = unanswered(note.after_look(hours, now, "").gaps) if note else []
    return found[0] if found and not is_box_final(directory) else None


def awaits_spare(directory: Location) -> bool:
    """Tell whether a vote cannot see its recovery folder, and so cannot know that it was restored elsewhere."""
    private = ElectionFolder(directory).private
    if not has_note(directory) or not is_spare_away(private) or is_file(private / WITHOUT_SPARE):
        return False
    return ElectionFolder(directory).record.has(paths.OPEN) and not is_box_final(directory)


def is_held_up(directory: Location, hours: Timetable, now: float) -> bool:
    """Tell whether nothing may be published, closed or counted. Voting goes on."""
    return gap_of(directory, hours, now) is not None or awaits_spare(directory)
