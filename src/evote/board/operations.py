# SPDX-License-Identifier: GPL-3.0-or-later
"""A board's log of operations. The private rows `events/N.json` are its journal, and the record gets copies of them.

Each event is part of a step, so two can never get one number, and a restore that loses one is a gap.

Spec: BBD-32, EVT
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.record_building.log import last_slot
from evote._core.record import paths
from evote._core.record.operations_audit_log import SERVICE, ChainHead, Event, Operation
from evote.board.context import Context
from evote.board.gaps import last_look
from evote.board.state import State
from evote.board.tables import NO_ROWS, ReadOnlyView, Rows, damaged_row
from evote.errors import EncodingError, StateError, VerificationError

_EVENTS: Final = f"{paths.EVENTS}/"
_FIRST: Final = paths.event_path(1)


def record_event(
    board: Context, kind: Operation, now: float, *, actor: str, reason: str = "", detail: str = ""
) -> None:
    """Record an event in a step of its own. It takes the lock; within another step, use `event_rows`.

    All three texts are published, so none may name or time a voter (EVT-2).

    Raises:
        StateError: The journal is damaged (ANS-4) or full (EVT-2), or the vote belongs to another site (GAP-1).
        EncodingError: A text is too long or holds a control character (ENC-5).
    """
    with board.tables.locked() as state:
        board.tables.verify_url(state)
        board.tables.take_step(state, event_rows(board, kind, now, actor=actor, reason=reason, detail=detail))


def event_rows(
    board: Context,
    kind: Operation,
    now: float,
    *,
    actor: str,
    reason: str = "",
    detail: str = "",
    beside: Rows = NO_ROWS,
) -> Rows:
    """Return private rows that record an event. Only `Tables.commit` or `Tables.take_step` may write them.

    Args:
        beside: The step's other private rows, which may hold earlier events. They are returned too.
    """
    events = read_events(board, beside)
    head = ChainHead(len(events), events[-1].digest(), events[-1].time) if events else ChainHead()
    event = head.next_event(kind, actor=actor, now=now, reason=reason, detail=detail)
    # A journal begins with the record's events: releases until 0.7.0 kept an abandonment there alone.
    written = (event,) if _FIRST in board.tables.private else (*events, event)
    return {**beside, **{paths.event_path(one.number): one.to_bytes() for one in written}}


def step_event_rows(
    board: Context,
    kind: Operation,
    detail: str,
    *,
    reason: str = "",
    beside: Rows = NO_ROWS,
    once: bool = False,
) -> Rows:
    """Return such rows for one of the board's own steps, at the board's time.

    There is no event if the journal is absent or full; nor with `once`, if it has this operation and detail.
    """
    private = board.tables.private
    if _FIRST not in private:
        return beside
    if once and any((one.operation, one.detail) == (kind, detail) for one in read_events(board, beside)):
        return beside
    now = board.running.time(last_look(private) or 0)
    try:
        return event_rows(board, kind, now, actor=SERVICE, reason=reason, detail=detail, beside=beside)
    except StateError as error:
        if error.check != "EVT-2":  # a full journal must not keep a vote from ending
            raise
        return beside


def read_events(board: Context, unwritten: Rows = NO_ROWS) -> list[Event]:
    """Return all events in order, also those that are not in the log yet; raise `StateError` if one is damaged."""
    return events_in(board.tables.record, board.tables.private, unwritten)


def events_in(record: ReadOnlyView, private: ReadOnlyView, unwritten: Rows = NO_ROWS) -> list[Event]:
    """Return them likewise from a board's tables. That needs no secret."""
    rows = private.rows(_EVENTS) or record.rows(_EVENTS)
    rows.update((name, data) for name, data in unwritten.items() if data and name.startswith(_EVENTS))
    head, events = ChainHead(), []
    for name in map(paths.event_path, range(1, len(rows) + 1)):
        try:
            events.append(Event.from_bytes(rows[name]))
            head = head.after(events[-1])
        except (KeyError, EncodingError, VerificationError):
            raise damaged_row(name) from None
    return events


def unlogged_events(board: Context, state: State, unwritten: Rows = NO_ROWS) -> dict[str, Event]:
    """Return the events that the log lacks, by path; raise `StateError` unless the journal has all others (EVT-3)."""
    events = {paths.event_path(event.number): event for event in read_events(board, unwritten)}
    for name, digest in board.tables.digests(state).items() if events else ():
        if name.startswith(_EVENTS) and (name not in events or events.pop(name).digest() != digest):
            raise damaged_row(name)
    return events


def due_events(board: Context, state: State) -> dict[str, Event]:
    """Return those of them that go before the log's next entry."""
    # None splits a batch. During a gap, the database may be one that is about to be replaced.
    if state.after or state.is_held:
        return {}
    events = unlogged_events(board, state)
    if not events or (state.is_opened and state.stage != "vote"):
        return events

    # An event's time shows a voter that their ballot is missing, so none precedes a batch that was due by then.
    # That holds before the opening too, when a wrong clock may have dated one.
    election = board.election_at(state) if state.election else board.secret.election
    return {
        name: event for name, event in events.items() if last_slot(election, event.time) <= state.published
    }
