# SPDX-License-Identifier: GPL-3.0-or-later
"""The grace period on a board: a voter who was there shortly before the closing time may still finish.

A row has the minute of their last visit, and is named under an erasable key. It is written in the last ten minutes,
or at any time if the closing can be brought forward. The last batch and the closing wait until `grace_ends`.

Spec: BBD-14, BOX-8
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.slot_key import SlotKey
from evote.board.context import Context
from evote.board.erasable_keys import erased, key_for, read_key
from evote.board.state import State
from evote.board.tables import Rows

_CONNECTED: Final = "connected/"
_KEY: Final = "connected"
_VISIT_SECONDS: Final = 10 * 60


def connect_voter(board: Context, voter: str, given: int) -> bool:
    """Note an elector's visit, if the vote may close within ten minutes of the caller's time.

    Return whether that period is running, and they may still finish.
    """
    sealed = board.secret.election.timetable
    if sealed.grace_ends == sealed.closes:  # a change of hours keeps that length
        return False
    state = board.tables.state()
    if state.stage != "vote":
        return False
    now = board.running.arrival(given)
    hours = board.election_at(state).timetable
    if now >= hours.closes:
        return now < hours.grace_ends and is_connected(board, state, voter, hours.closes)
    if board.secret.election.manifest.early_closing or now >= hours.closes - _VISIT_SECONDS:
        minute = -(-now // 60) * 60
        if _last_visit(board, voter) < min(minute, hours.closes - _VISIT_SECONDS):
            _store_visit(board, voter, now, minute)
    return False


def _store_visit(board: Context, voter: str, now: int, minute: int) -> None:
    with board.tables.locked() as state:
        # Again under the lock, or the row could outlast the closing.
        if state.stage == "vote" and now < board.election_at(state).timetable.closes:
            key, key_row = key_for(board, _KEY)
            board.tables.write(private={**key_row, _row(key, voter): b"%d" % minute})


def _last_visit(board: Context, voter: str) -> int:
    key = read_key(board, _KEY)
    return int(board.tables.private.get(_row(key, voter), b"0")) if key else 0


def is_connected(board: Context, state: State, voter: str, closes: int) -> bool:
    """Tell whether an elector may vote after this closing time."""
    if _last_visit(board, voter) >= closes - _VISIT_SECONDS:
        return True
    stored = _CONNECTED + board.slot_key.voter_name(f"until {closes}", voter).hex()  # by release 0.7.0
    return bool(state.has_lasting_rows) and stored in board.tables.private


def forget_past_visits(board: Context, closes: int, now: int) -> None:
    """Delete the visits that can admit nobody any more, since they tell who came when."""

    def past() -> Rows:
        rows = board.tables.private.rows(_CONNECTED)
        return {
            name: None for name, minute in rows.items() if int(minute) < min(now, closes) - _VISIT_SECONDS
        }

    if board.secret.election.manifest.early_closing and past():
        with board.tables.locked():
            board.tables.write(private=past())


def deleted_connections(board: Context) -> Rows:
    """Return the deletion of all these rows, and of their key."""
    return {**dict.fromkeys(board.tables.private.names(_CONNECTED)), **erased(_KEY)}


def _row(key: SlotKey, voter: str) -> str:
    return _CONNECTED + key.voter_name("last visit", voter).hex()  # no contest's id has a space
