# SPDX-License-Identifier: GPL-3.0-or-later
"""Gaps on a board: what each cast and pass reads for the rule and stores, and the organiser's answer.

Spec: GAP-1 to GAP-3
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from functools import partial
from typing import NamedTuple

from evote._core.protocol.casting_rules import floor_to_minute
from evote._core.protocol.gap_answers import (
    CANCEL_ONLY,
    Gap,
    gap_named,
    new_gap_id,
    remarks_of,
    unanswered_gap_error,
    with_answer,
)
from evote._core.protocol.gaps import (
    WAIT_SECONDS,
    Identity,
    Look,
    Memory,
    Note,
    Recalled,
    applies_to,
    end_of_key_wait,
    find_gaps,
    is_box_complete,
    may_have_counted,
)
from evote._core.record.amendments import HoursChange
from evote.board.context import Context
from evote.board.erasable_keys import encrypted_rows
from evote.board.mark_signatures import minute_part
from evote.board.server_key import SERVER_SHARE, read_server_share
from evote.board.state import State
from evote.board.stored_shares import read_share_file, share_row
from evote.board.tables import NOTE, STORED_TIME_NOTE, VOTED, Rows, read_stored_time_note, step_row
from evote.errors import EncodingError, ParameterError, StateError


class Looked(NamedTuple):
    """A look whose note is not stored yet.

    Attributes:
        state: With the gaps that it has found.
        checked: The memories that it has accounted for.
        is_complete: Whether the note that it has found vouches for every ballot.
    """

    state: State
    note: Note
    checked: frozenset[Memory]
    is_complete: bool

    def with_mark(self, name: str, turnout: bytes | None) -> Looked:
        """Return it as a cast at its time leaves it."""
        note, minute = self.note, floor_to_minute(self.note.time)
        return self._replace(
            note=note.replace(ballots=note.ballots + 1, mark=name, minute=minute, turnout=turnout)
        )


def note_row(note: Note) -> Rows:
    """Return the private row that holds a note."""
    return {NOTE: note.to_bytes()}


def look(board: Context, state: State, now: int, *, is_simulated: bool = False) -> Looked:
    """Apply the rule, and store any new gap. The caller holds the lock, stores the note, and then calls `remember`."""
    tables = board.tables
    tables.verify_url(state)
    checked = frozenset(board.memory)  # under the lock, so each was committed before what is read here
    found = _read_look(board, state, now, checked)
    note = read_note(board)
    if note is None:
        state, note = _first_note(board, state, found)
    if is_simulated:
        note = note.replace(time=now)

    # A vote that will never be counted has nothing left to lose.
    if not (state.stage == "cancelled" or state.is_cancel_only):
        gaps = find_gaps(state.gaps, note, found, new_gap_id())
        if gaps != state.gaps:
            state = tables.take_step(state, gaps=gaps)
            board.on_news()

    if board.serves_url and state.election and not state.url and applies_to(board.secret.election.manifest):
        state = tables.take_step(state, url=tables.url)

    # A mark that is gone has been reported. To remember it again would raise the same loss for ever.
    if (note.mark, note.minute) in [
        (one.memory.mark, one.memory.minute) for one in found.recalled if not one.has_mark
    ]:
        note = note.replace(mark="", minute=0)

    identity = found.identity
    moved = note.replace(
        time=now,
        timeline=identity.timeline or note.timeline,  # another process may be allowed to read it
        transaction=identity.transaction,
        is_synchronous=identity.is_synchronous,
    )
    return Looked(state, moved, checked, is_box_complete(note, found))


def remember(board: Context, looked: Looked) -> None:
    """Keep a note in memory once it is committed, in place of those that its look has accounted for."""
    state, note = looked.state, looked.note
    if state.is_cancel_only:  # the older memories must judge a better restore
        return
    memory = Memory(note.time, state.step, state.history, note.ballots, note.mark, note.minute, "")
    if state.stage == "cancelled":
        memory = memory._replace(ending="cancellation")
    elif state.is_decrypted:
        memory = memory._replace(ending="count")
    elif state.sheets:
        memory = memory._replace(ending="sheets")
    board.memory.add(memory)
    board.memory.difference_update(looked.checked - {memory})


def note_pass(board: Context, now: int, *, is_simulated: bool = False) -> State:
    """Look, store the note, and return the state. With `is_simulated`, the time since the last look is no gap."""
    with board.tables.locked() as state:
        looked = look(board, state, now, is_simulated=is_simulated)
        board.tables.write(private=note_row(looked.note))
    remember(board, looked)
    return looked.state


def _read_look(board: Context, state: State, now: int, memories: frozenset[Memory]) -> Look:
    election = board.election_at(state) if state.amendments else board.secret.election
    is_watched = applies_to(election.manifest) and not (state.is_decrypted or state.stage == "cancelled")
    changes = [act.change for act in election.amendments if isinstance(act.change, HoursChange)]
    ends = [election.manifest.timetable.grace_ends, *(change.grace_ends for change in changes)]
    counts_unaided = election.manifest.policy.is_server_held
    wait_ends = [end_of_key_wait(election, state.gaps), *(end + WAIT_SECONDS for end in ends[:-1])]
    return Look(
        now,
        election.timetable,
        is_watched,
        is_frozen=state.frozen >= election.timetable.grace_ends,
        counts_unaided=counts_unaided,
        wait_ends=wait_ends if counts_unaided and is_watched else (),
        former_ends=ends[:-1],
        may_close_early=bool(election.manifest.early_closing),
        identity=board.tables.identity(NOTE) if is_watched else Identity(),
        recalled=[_recall(board, state, memory) for memory in memories],
    )


def _recall(board: Context, state: State, memory: Memory) -> Recalled:
    private = board.tables.private
    has_step = memory.history in (b"", state.history) or private.get(step_row(memory.step)) == memory.history
    # By its minute too, since the voter may have voted again through another process.
    has_mark = not memory.mark or minute_part(private.get(memory.mark, b"")) == b"%d" % memory.minute
    return Recalled(memory, has_step, has_mark)


def read_note(board: Context) -> Note | None:
    """Return the last note, unless the board has none yet."""
    data = board.tables.private.get(NOTE)
    try:
        return None if data is None else Note.from_bytes(data)
    except EncodingError:  # it vouches for no time, and this look replaces it
        return Note.make(time=0, ballots=_count_marks(board))


def ballots_cast(board: Context) -> int:
    """Return how many ballots the box has taken."""
    note = read_note(board)
    return note.ballots if note else _count_marks(board)


def _count_marks(board: Context) -> int:
    return len(board.tables.private.names(VOTED))


def _first_note(board: Context, state: State, found: Look) -> tuple[State, Note]:
    """Begin the note. On a board of an earlier release, also take the step after which its workers refuse the board."""
    stored = read_stored_time_note(board.tables.private)
    note = Note.make(time=stored.last_look if stored else found.now, ballots=_count_marks(board))
    if state.stage == "new":
        return state, note
    gaps = tuple(
        gap.replace(is_final=gap.reason is None and may_have_counted(gap.since, gap.until, found))
        for gap in state.gaps
    )
    return board.tables.take_step(
        state, {STORED_TIME_NOTE: None, **_erasable_shares(board)}, gaps=gaps if stored else state.gaps
    ), note


def _erasable_shares(board: Context) -> Rows:
    """Return the rows that put the shares of an earlier release under erasable keys."""
    readers: dict[str, Callable[[], bytes | None]] = {SERVER_SHARE: partial(read_server_share, board)}
    for trustee in board.secret.election.keys.trustees:
        readers[share_row(trustee.id)] = partial(read_share_file, board, trustee.id)
    rows: dict[str, bytes | None] = {}
    for row, read in readers.items():
        with suppress(StateError):  # a share that is missing or damaged must stop no cast
            if data := read():
                rows |= encrypted_rows(board, row, data)
    return rows


def verify_not_held(state: State) -> None:
    """Raise `StateError` unless the vote may be extended, counted or ended (GAP-2)."""
    if state.is_cancel_only:
        raise StateError(CANCEL_ONLY, check="GAP-2")
    if state.is_held:
        raise unanswered_gap_error()


def answer_gap(board: Context, now: int, *, gap: str | None, reason: str, restored: bool | None) -> None:
    """Record the organiser's answer to one gap."""
    before = board.tables.state().gaps
    note_pass(board, now)
    with board.tables.locked() as state:
        if state.is_cancel_only:
            raise StateError(CANCEL_ONLY, check="GAP-3")
        found = gap_named(state.open_gaps, gap, before=before)
        board.tables.take_step(state, gaps=with_answer(state.gaps, found, reason=reason, restored=restored))


def move_to_url(board: Context, now: int, *, moved_from: str, reason: str) -> None:
    """Make this process's url the vote's, on the organiser's word that the former site has stopped."""
    tables = board.tables
    with tables.locked() as state:
        if not tables.is_copy(state):
            raise StateError("The vote has this url already, so there is nothing to move.", check="GAP-3")
        if not isinstance(moved_from, str) or moved_from.rstrip("/") != state.url:
            raise ParameterError(
                "The vote's site has been at {url}. Stop that site, and give its url as moved_from.",
                url=state.url,
                argument="moved_from",
                check="GAP-3",
            )
        move = Gap.make(id=new_gap_id(), kind="url", since=now, until=now, urls=(state.url, tables.url))
        gaps = with_answer((*state.gaps, move), move, reason=reason, restored=False)
        tables.take_step(state, gaps=gaps, url=tables.url)


def answer_lines(board: Context, state: State, language: str = "") -> list[str]:
    """Return the lines that the answers put into the minutes; by default in the language of the minutes."""
    return remarks_of(state.gaps, language or board.secret.election.manifest.languages[0])


def last_look(private: Mapping[str, bytes]) -> int | None:
    """Return the time of the last cast or pass, if it is known. That needs no secret."""
    with suppress(KeyError, EncodingError):  # the next look replaces it
        return Note.from_bytes(private[NOTE]).time
    return None


def last_loss(board: Context, state: State) -> str:
    """Return the id of the last gap in which ballots may have been lost, or ""."""
    opens = board.secret.election.timetable.opens
    losses = [gap.id for gap in state.gaps if gap.has_loss and max(gap.since, gap.until) >= opens]
    return losses[-1] if losses else ""


def skip_to(board: Context, now: int) -> None:
    """Move the note without a gap, since the time is simulated."""
    note_pass(board, now, is_simulated=True)
