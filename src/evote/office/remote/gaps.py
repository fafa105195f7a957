# SPDX-License-Identifier: GPL-3.0-or-later
"""Gaps in a hosted election: each pass of the scheduler, the alert, and the organiser's answer.

Spec: GAP-1 to GAP-3
"""

from __future__ import annotations

import math
from typing import Final

from evote._core.manifest.timetable import Timetable
from evote._core.protocol.gap_answers import Gap, gap_named, new_gap_id, remarks_of, unanswered, with_answer
from evote._core.protocol.gaps import PASS_SECONDS, applies_to
from evote._core.record import paths
from evote._internal.clock import Clock
from evote.office.remote.snapshot import Snapshot
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_folder import is_spare_away
from evote.storage.election.time_note import (
    WITHOUT_SPARE,
    TimeNote,
    awaits_spare,
    gap_of,
    has_note,
    is_box_final,
    note_lock,
    read_note,
    write_note,
)
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, remove_file, write_durably

SPARE_AWAY: Final = Phrase(
    "The server cannot see the recovery folder, so it cannot tell whether this vote was restored on another machine. "
    "Voting goes on, but nothing is published or counted until that folder is back, or the organiser continues the "
    "vote. If another machine has taken over, switch this one off instead: two counts reveal votes."
)


def _is_watched(snapshot: Snapshot) -> bool:
    """A draft is not: whoever submits it knows that no ballot is in its box."""
    # A seal counts even while a key meeting suspends it.
    has_seal = snapshot.record.has(paths.SEAL) and snapshot.state.submission != "withdrawn"
    is_under_way = snapshot.is_opened or snapshot.is_submitted or has_seal
    return is_under_way and applies_to(snapshot.plan) and not is_box_final(snapshot.directory)


def note_pass(directory: Location, clock: Clock) -> None:
    """Apply the rule, and store the note."""
    private = ElectionFolder(directory).private
    if is_file(private / WITHOUT_SPARE) and not is_spare_away(private):
        remove_file(private / WITHOUT_SPARE)
    if _changed_note(Snapshot(directory, clock())):  # mostly not, and then no lock is taken
        with note_lock(directory):
            if note := _changed_note(Snapshot(directory, clock())):
                write_note(directory, note)


def _changed_note(snapshot: Snapshot) -> TimeNote | None:
    if not _is_watched(snapshot):
        return None
    hours = _hours(snapshot)
    if (note := read_note(snapshot.directory)) is None:
        # A clock that is past an unopened vote is suspect.
        is_suspect = not snapshot.is_opened and snapshot.now >= hours.closes
        return None if is_suspect else TimeNote.make(time=int(snapshot.now))
    moved = note.after_look(hours, snapshot.now, new_gap_id())
    # Every write wakes the vote's other jobs.
    is_due = abs(max(moved.time, hours.opens) - max(note.time, hours.opens)) >= PASS_SECONDS
    has_ended = note.time < hours.grace_ends <= moved.time
    is_idle = note.time >= hours.grace_ends and not unanswered(note.gaps)
    return moved if moved.gaps != note.gaps or has_ended or (is_due and not is_idle) else None


def _hours(snapshot: Snapshot) -> Timetable:
    return snapshot.election.timetable if snapshot.is_sealed else snapshot.draft.timetable


def note_submission(snapshot: Snapshot) -> None:
    """Start the note of a draft that is being submitted. Its hours may be new, so the note may go back."""
    if applies_to(snapshot.draft) and not present_gap(snapshot):
        with note_lock(snapshot.directory):
            note = read_note(snapshot.directory) or TimeNote.make(time=0)
            write_note(snapshot.directory, note.replace(time=int(snapshot.now)))


def next_pass(snapshot: Snapshot) -> float:
    """Return the time by which the scheduler must look again."""
    if not _is_watched(snapshot):
        return math.inf
    hours = _hours(snapshot)
    if not snapshot.is_opened and snapshot.now > hours.grace_ends and not present_gap(snapshot):
        return math.inf
    return max(snapshot.now + PASS_SECONDS, hours.opens)


def present_gap(snapshot: Snapshot) -> Gap | None:
    """Return the gap that awaits an answer, if any."""
    if has_note(snapshot.directory) and _is_watched(snapshot):
        return gap_of(snapshot.directory, _hours(snapshot), snapshot.now)
    return None


def is_held_up(snapshot: Snapshot) -> bool:
    """Tell whether nothing is published, closed or counted."""
    return present_gap(snapshot) is not None or awaits_spare(snapshot.directory)


def answer(snapshot: Snapshot, *, gap: str | None, reason: str, restored: bool | None) -> None:
    """Record the organiser's answer, so that the vote goes on."""
    directory, now = snapshot.directory, int(snapshot.now)
    with note_lock(directory):
        before = read_note(directory) or TimeNote.make(time=now)
        note = before.after_look(_hours(snapshot), now, new_gap_id())
        write_note(directory, note)
        if unanswered(note.gaps):
            gaps, found = note.gaps, gap_named(note.gaps, gap, before=before.gaps)
        else:  # only the recovery folder is missing
            found = Gap.make(id=new_gap_id(), kind="spare", since=now, until=now)
            gaps = (*note.gaps, found)
        write_note(directory, note.replace(gaps=with_answer(gaps, found, reason=reason, restored=restored)))
        if awaits_spare(directory):
            write_durably(ElectionFolder(directory).private / WITHOUT_SPARE, b"", mode=0o600)


def answer_lines(snapshot: Snapshot, language: str = "") -> list[str]:
    """Return the lines that the answers put into the minutes; by default in the language of the minutes."""
    note = read_note(snapshot.directory)
    return remarks_of(note.gaps, language or snapshot.plan.languages[0]) if note else []
