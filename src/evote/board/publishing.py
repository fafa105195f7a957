# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishing a board's waiting ballots, in an order that its database cannot link to their rows.

The database can pair each waiting row with a voter, by the transaction that wrote both. So it must never learn which
row became which entry of the log: rows are read and deleted only in the order of their names, and all of them.

Spec: BBD-3, BOX-9
"""

from __future__ import annotations

from bisect import insort
from collections.abc import Container, Iterable, Iterator, Mapping
from hashlib import sha256
from typing import Final, NamedTuple

from evote._core.protocol.record_building.log import publication_order
from evote._core.protocol.slot_key import SealedBallot
from evote._core.record.log_tiles import TILE_WIDTH
from evote.board.casting import WAITING
from evote.board.context import Context
from evote.board.copies import Stored, published_row
from evote.board.log import head_of, log_ballots, published_ballots
from evote.board.state import State
from evote.board.tables import damaged_row

_PASS_BYTES: Final = 256 << 20  # of ballots held at once: 15,000 for ten lists
_DELETED_AT_ONCE: Final = 1000  # casts wait for each transaction


class _Ordered(NamedTuple):
    """A ballot, which sorts by its leaf hash."""

    leaf: bytes
    stored: Stored


def publish_frozen(board: Context, state: State) -> State:
    """Append every ballot of the frozen batch to the log by leaf hash, then delete its rows. Safe to resume."""
    due = {name: time for name, time in _waiting_rows(board) if time <= state.frozen}
    if not due and state.published == state.frozen:  # a commit would make other processes start again
        return state

    # Somebody may have put back a row of an earlier batch. Its ballot must not enter the log twice.
    logged: Container[bytes] = ()
    if any(time <= state.published for time in due.values()):
        logged = _published_leaves(board, state)

    # Each pass reads all rows of the batch, and appends the ballots with the next lowest leaf hashes (BBD-3, BOX-9).
    has_more = bool(due)
    while has_more:
        unpublished = (
            ballot
            for ballot in _opened(board, due)
            if ballot.leaf > state.after and ballot.leaf not in logged
        )
        ordered, has_more = _lowest(unpublished)
        state = _append(board, state, ordered)

    # Rows are deleted only once all are in the log, and in the order of their names (BBD-3).
    names = list(due)
    for start in range(0, len(names), _DELETED_AT_ONCE):
        state = board.tables.commit(state, private=dict.fromkeys(names[start : start + _DELETED_AT_ONCE]))
    return board.tables.commit(state, after=b"", published=state.frozen)


def ballots_in_box(board: Context, state: State) -> int:
    """Count the ballots that are published or waiting, and check each row on the way."""
    waiting = {leaf for leaf, _ in _opened(board, dict(_waiting_rows(board)))}
    return len(waiting | _published_leaves(board, state))


def _published_leaves(board: Context, state: State) -> set[bytes]:
    return {_leaf_of(ballot) for ballot in published_ballots(board, state)}


def _leaf_of(ballot: bytes) -> bytes:
    return publication_order(sha256(ballot).digest())


def _waiting_rows(board: Context) -> Iterator[tuple[str, int]]:
    """Yield the name of each waiting ballot's row, in order, with its time of publication."""
    for name in board.tables.private.names(WAITING):
        due, _, _ = name.removeprefix(WAITING).partition("/")
        yield name, int(due)


def _opened(board: Context, rows: Mapping[str, int]) -> Iterator[_Ordered]:
    for name, due in rows.items():
        sealed = board.tables.private.get(name)
        if sealed is None:
            raise damaged_row(name)
        _, _, key = name.rpartition("/")
        # Opening needs neither `square` nor `slot`, and fails if the ballot was altered (BOX-4).
        square, ballot = board.slot_key.open(
            SealedBallot(key=bytes.fromhex(key), square=b"", slot=0, sealed=sealed)
        )
        yield _Ordered(_leaf_of(ballot), Stored(square, ballot, due))


def _lowest(ballots: Iterable[_Ordered]) -> tuple[list[_Ordered], bool]:
    """Return the ballots with the lowest leaf hashes that fit into memory, in order, and whether any were left out."""
    kept: list[_Ordered] = []
    size = 0
    ceiling = None  # the lowest leaf hash that was left out
    for ordered in ballots:
        if ceiling is None or ordered.leaf < ceiling:
            insort(kept, ordered)
            size += len(ordered.stored.ballot)
        # One ballot is always kept, so that every pass publishes something.
        while size > _PASS_BYTES and len(kept) > 1:
            ceiling, dropped = kept.pop()
            size -= len(dropped.ballot)
    return kept, ceiling is not None


def _append(board: Context, state: State, ordered: list[_Ordered]) -> State:
    """Append ballots to the log, with one transaction for each bundle."""
    # First, or a ballot that is copied from the log would lead to a query for its row `seen/…` (BBD-3).
    row = published_row(board, (stored for _, stored in ordered))
    if row:
        state = board.tables.commit(state, private=row)
    start = 0
    while start < len(ordered):
        room = TILE_WIDTH - head_of(board, state).size % TILE_WIDTH
        chunk = ordered[start : start + room]
        rows = log_ballots(board, state, [stored.ballot for _, stored in chunk])
        state = board.tables.commit(state, rows, after=chunk[-1].leaf)
        start += len(chunk)
    return state
