# SPDX-License-Identifier: GPL-3.0-or-later
"""The grace period on a board: a voter who was there shortly before the closing time may still finish.

The voter's row is named by a hash of the voter and of `closes` under an erasable key, so an extension voids it. The
last batch and the closing wait until `grace_ends`.

Spec: BBD-14, BOX-8
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.slot_key import SlotKey
from evote.board.batch_keys import with_lasting_key
from evote.board.context import Context
from evote.board.erasable_keys import erased, key_for, read_key
from evote.board.state import State
from evote.board.tables import Rows

_CONNECTED: Final = "connected/"
_KEY: Final = "connected"
_LAST_SECONDS: Final = 10 * 60


def connect_voter(board: Context, voter: str, given: int) -> bool:
    """Admit an elector to the grace period, if the vote is in its last minutes at the caller's time.

    Return whether that period is running, and they may still finish.
    """
    sealed = board.secret.election.timetable
    if sealed.grace_ends == sealed.closes:  # an extension keeps that length
        return False
    state = board.tables.state()
    if state.stage != "vote":
        return False
    now = board.running.arrival(given)
    hours = board.election_at(state).timetable
    if now >= hours.closes:
        return now < hours.grace_ends and is_connected(board, state, voter, hours.closes)
    if _is_in_last_minutes(now, hours.closes) and not is_connected(board, state, voter, hours.closes):
        _store_connection(board, voter, now)
    return False


def _store_connection(board: Context, voter: str, now: int) -> None:
    with board.tables.locked() as state:
        # Again under the lock, or the row could outlast the closing.
        if state.stage != "vote":
            return
        closes = board.election_at(state).timetable.closes
        if _is_in_last_minutes(now, closes):
            key, key_row = key_for(board, _KEY)
            board.tables.write(private={**key_row, _row(key, voter, closes): b""})


def _is_in_last_minutes(now: int, closes: int) -> bool:
    return closes - _LAST_SECONDS <= now < closes


def is_connected(board: Context, state: State, voter: str, closes: int) -> bool:
    """Tell whether an elector may vote after this closing time."""
    keys = with_lasting_key(board, state, *filter(None, [read_key(board, _KEY)]))
    return any(_row(key, voter, closes) in board.tables.private for key in keys)


def deleted_connections(board: Context) -> Rows:
    """Return the deletion of all these rows, and of their key."""
    return {**dict.fromkeys(board.tables.private.names(_CONNECTED)), **erased(_KEY)}


def _row(key: SlotKey, voter: str, closes: int) -> str:
    """The closing time is in the name, so an extension voids the row. No contest's id has a space."""
    return _CONNECTED + key.voter_name(f"until {closes}", voter).hex()
