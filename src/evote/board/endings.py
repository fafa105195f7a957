# SPDX-License-Identifier: GPL-3.0-or-later
"""Ending a board's vote without a result: a cancellation, and the organiser's declaration that it is abandoned.

No entry need follow either, so each takes all events into the log at once, even during a gap.

Spec: BBD-16, CAN-2, CAN-4, CAN-5
"""

from __future__ import annotations

from contextlib import suppress

from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import SERVICE, Event, amendment_detail, election_detail
from evote.board.batch_keys import erased_batch_keys
from evote.board.casting import WAITING
from evote.board.context import Context, act_path, amendment_name, paper_name
from evote.board.copies import deleted_rows
from evote.board.erasable_keys import erased_rows
from evote.board.grace import deleted_connections
from evote.board.log import log_documents
from evote.board.notes import notes_row, read_notes
from evote.board.operations import event_rows, step_event_rows, unlogged_events
from evote.board.publishing import publish_frozen
from evote.board.server_key import SERVER_SHARE
from evote.board.state import State
from evote.board.tables import INBOX, ReadOnlyView
from evote.errors import EncodingError


def _partial_decryptions(board: Context) -> list[str]:
    """Return the rows of trustees who have sent some of their decryption shares."""
    files = {f"{name}.json" for name in board.secret.election.sum_names}
    return [row for row in board.tables.private.names(INBOX) if row.split("/", 2)[2] in files]


def decrypting_trustees(board: Context, state: State) -> set[str]:
    """Return the ids of the trustees from whom any decryption share has come."""
    trustees = set(state.decrypted)
    if state.stage == "decrypt":
        trustees.update(row.split("/")[1] for row in _partial_decryptions(board))
    return trustees


def can_know_result(board: Context, state: State) -> bool:
    """Tell whether the count is published, or a quorum's decryption shares have arrived."""
    if state.is_counted or state.stage != "decrypt":
        return state.is_counted
    return not board.secret.election.keys.still_needed(decrypting_trustees(board, state))


def log_cancellation(board: Context, state: State, act: Amendment) -> None:
    """Log a signed cancellation, and drop the other proposals. It reads no ballot: their loss may be its reason."""
    event = step_event_rows(board, "amended", amendment_detail(act), reason=act.reason)
    events = unlogged_events(board, state, event)
    rows = log_documents(
        board, state, {Kind.EVENT: events, Kind.AMEND: {paths.amendment_path(act.number): act}}
    )
    cleared = dict.fromkeys(map(act_path, ("open", "close", paper_name(state), amendment_name(state))))
    board.tables.commit(
        state,
        {**rows, **cleared},
        {**event, **erased_rows(SERVER_SHARE), **erased_batch_keys(board)},
        stage="cancelled",
        pending=b"",
        amending=None,
        paper=None,
        amendments=act.number,
    )


def finish_ending(board: Context, state: State, now: int) -> bool:
    """Note when the vote has ended, and delete a cancelled one's ballots and shares; False if that is done.

    It is a commit of its own, since casts add rows until the cancellation is committed.
    """
    if read_notes(board).ended_at:
        return False
    rows = dict(notes_row(board, ended_at=now))
    if state.stage == "cancelled":
        private = board.tables.private
        rows.update(dict.fromkeys([*private.names(WAITING), *private.names("shares/")]))
        rows.update(dict.fromkeys(_partial_decryptions(board)))
        rows.update({**deleted_rows(board), **deleted_connections(board), **erased_batch_keys(board)})
    board.tables.commit(state, private=rows)
    return True


def log_abandonment(board: Context, state: State, now: int, reason: str) -> Event:
    """Log the organiser's declaration, and return it."""
    if state.stage == "vote":  # no entry may split a batch
        state = publish_frozen(board, state)
    rows = event_rows(
        board, "abandoned", now, actor=SERVICE, reason=reason, detail=election_detail(state.election)
    )
    events = unlogged_events(board, state, rows)
    *_, event = events.values()
    board.tables.commit(
        state, log_documents(board, state, {Kind.EVENT: events}), rows, abandonment=event.number
    )
    return event


def declared_abandonment(record: ReadOnlyView, state: State) -> Event | None:
    """Return the organiser's declaration about the seal in force, whatever has followed it. That needs no secret."""
    # Releases until 0.7.0 logged no other event, and noted no number.
    # A damaged event must stop no page, and the integrity check reports it.
    with suppress(KeyError, EncodingError):
        event = Event.from_bytes(record[paths.event_path(state.abandonment or 1)])
        if (event.operation, event.detail) == ("abandoned", election_detail(state.election)):
            return event
    return None


def read_abandonment(board: Context, state: State) -> Event | None:
    """Return that declaration, unless the vote has since been cancelled or decrypted."""
    event = declared_abandonment(board.tables.record, state)
    if event is None or state.stage == "cancelled" or can_know_result(board, state):
        return None
    return event
