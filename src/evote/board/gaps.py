# SPDX-License-Identifier: GPL-3.0-or-later
"""Gaps on a board: the row of its note, each pass, marks that are lost, and the organiser's answer.

Spec: GAP-1 to GAP-3, GAP-5
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from evote._core.manifest.timetable import Timetable
from evote._core.protocol.casting_rules import floor_to_minute
from evote._core.protocol.gaps import Gap, TimeNote, applies_to, first_note, nothing_to_continue_error
from evote.board.context import Context
from evote.board.running import ARRIVAL_SECONDS
from evote.board.tables import Rows, State, damaged_row
from evote.errors import EncodingError

_NOTE: Final = "time-note"
# Among the last marks. No row has this name, so it is lost whenever ballots are at stake.
_COUNTED: Final = "counted"


def _read_note(board: Context) -> TimeNote | None:
    data = board.tables.private.get(_NOTE)
    try:
        return None if data is None else TimeNote.from_bytes(data)
    except EncodingError:
        raise damaged_row(_NOTE) from None


def note_row(note: TimeNote) -> Rows:
    """Return the private row that holds a note."""
    return {_NOTE: note.to_bytes()}


def _hours_at_stake(board: Context, state: State) -> Timetable | None:
    """Return the hours of a real vote whose last batch is not frozen. No restore to a later state loses a ballot."""
    if not applies_to(board.secret.election.manifest):
        return None
    if not state.is_opened:
        election = board.election_at(state) if state.amendments else board.secret.election
        return election.timetable
    if state.stage != "vote":
        return None
    hours = board.election_at(state).timetable
    if state.frozen >= hours.grace_ends:
        return None
    return hours


def present_gap(board: Context, state: State, now: int) -> Gap | None:
    """Return the gap that awaits an answer, if any."""
    hours = _hours_at_stake(board, state)
    if hours is None:
        return None
    note = _read_note(board)
    if note is None:
        return None
    return note.gap(hours, now)


def _time_to_note(hours: Timetable, now: int) -> int:
    """Stay within the voting while ballots may be in a queue. A restore to a later note would lose them unseen."""
    may_be_queued = hours.grace_ends <= now < hours.grace_ends + ARRIVAL_SECONDS
    return hours.grace_ends - 1 if may_be_queued else now


def note_pass(board: Context, now: int) -> None:
    """Compare the note with the clock, and move it unless there is a gap."""
    if not applies_to(board.secret.election.manifest):
        return
    with board.tables.locked() as state:
        # Should the vote be found open again, a second count would reveal the lost votes (GAP-5).
        if state.stage in ("decrypt", "minutes", "ended"):
            board.last_marks[_COUNTED] = now
        hours = _hours_at_stake(board, state)
        if hours is None:
            return
        look_for_last_marks(board, state, now)
        note = _read_note(board)
        if not (note and note.gap(hours, now)):
            now = _time_to_note(hours, now)
        if note:
            moved: TimeNote | None = note.after_pass(hours, now)
        else:
            moved = first_note(hours, now, is_opened=state.stage == "vote")
        if moved and moved != note:
            board.tables.write(private=note_row(moved))


def mark_of(time: int) -> bytes:
    """Return what the mark of a vote that is cast at this time holds."""
    return b"%d" % floor_to_minute(time)


def remember_mark(board: Context, name: str, time: int, *, in_place_of: Iterable[str]) -> None:
    """Keep in memory a mark that has been committed. Only a process's memory outlasts a database's loss."""
    if applies_to(board.secret.election.manifest):
        for earlier in in_place_of:
            board.last_marks.pop(earlier, None)
        board.last_marks[name] = time


def look_for_last_marks(board: Context, state: State, now: int) -> list[str]:
    """Store a gap if a mark of this process's is gone; return those that need no more watching. Hold the lock."""
    marks = dict(board.last_marks)
    # By its minute too, since the voter may have voted again through another process.
    lost = {name: time for name, time in marks.items() if board.tables.private.get(name) != mark_of(time)}
    if lost:
        lost = _note_loss(board, state, lost, now)
    return [name for name in marks if name not in lost]


def _note_loss(board: Context, state: State, lost: dict[str, int], now: int) -> dict[str, int]:
    """Store the gap that lost marks cause (GAP-5), and return those that must still be watched."""
    hours = _hours_at_stake(board, state)
    if hours is None:
        return lost
    note = _read_note(board) or TimeNote.make(time=now)
    unadmitted = {name: time for name, time in lost.items() if not note.admits_loss_at(time)}
    if not unadmitted:
        return {}
    new = note.after_loss(hours, min(unadmitted.values()), now)
    if new != note:
        board.tables.write(private=note_row(new))
        board.tables.outdate(state)  # another process may be about to freeze the last batch
    return unadmitted


def answer_gap(board: Context, now: int, *, reason: str, restored: bool | None) -> None:
    """Record the organiser's answer, so that the vote goes on."""
    with board.tables.locked() as state:
        note = _read_note(board)
        hours = _hours_at_stake(board, state)
        gap = present_gap(board, state, now)
        if note is None or hours is None or gap is None:
            raise nothing_to_continue_error()
        answered = note.answered(gap, _time_to_note(hours, now), reason=reason, restored=restored)
        board.tables.write(private=note_row(answered))


def answer_lines(board: Context, language: str = "") -> list[str]:
    """Return the lines that the answers put into the minutes; by default in the language of the minutes."""
    manifest = board.secret.election.manifest
    if not applies_to(manifest):
        return []
    note = _read_note(board)
    if note is None:
        return []
    return [answer.remark(language or manifest.languages[0]) for answer in note.answers]


def last_loss(board: Context) -> str:
    """Return a name for the last time at which ballots may have been lost, or "". Its answer does not change it."""
    if not applies_to(board.secret.election.manifest):
        return ""
    note = _read_note(board)
    if note is None:
        return ""
    starts = [answer.since for answer in note.answers if answer.restored]
    if note.lost is not None:
        starts.append(note.lost)
    return f"{len(starts)}-{starts[-1]}" if starts else ""


def skip_to(board: Context, now: int) -> None:
    """Move the note without an answer, since the time is simulated."""
    with board.tables.locked():
        if note := _read_note(board):
            board.tables.write(private=note_row(note.replace(time=max(now, note.time), noticed=None)))
