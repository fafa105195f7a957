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
from typing import Final

from evote._core.protocol.record_building.log import publication_order
from evote._core.protocol.slot_key import SealedBallot
from evote._core.record.log_tiles import TILE_WIDTH
from evote.board.casting import WAITING
from evote.board.context import Context
from evote.board.copies import Stored, published_row
from evote.board.log import head_of, log_ballots, published_ballots
from evote.board.tables import State, damaged_row

_PASS_BYTES: Final = 256 << 20  # of ballots held at once: 15,000 for ten lists
_DELETED_AT_ONCE: Final = 1000  # casts wait for each transaction
_Ordered = tuple[bytes, Stored]
"""A ballot's leaf hash, and the ballot."""


def publish_frozen(board: Context, state: State) -> State:
    """Append every ballot of the frozen batch to the log by leaf hash, then delete its rows. Safe to resume."""
    due = {name: time for name, time in _waiting_rows(board) if time <= state.frozen}
    if not due and state.published == state.frozen:  # a commit would make other processes start again
        return state
    logged: Container[bytes] = ()
    if any(time <= state.published for time in due.values()):  # somebody has put a row back
        logged = {publication_order(sha256(ballot).digest()) for ballot in published_ballots(board, state)}
    has_more = bool(due)
    while has_more:
        unpublished = (
            pair for pair in _opened(board, due) if pair[0] > state.after and pair[0] not in logged
        )
        ordered, has_more = _lowest(unpublished)
        state = _append(board, state, ordered)
    names = list(due)
    for start in range(0, len(names), _DELETED_AT_ONCE):
        state = board.tables.commit(state, private=dict.fromkeys(names[start : start + _DELETED_AT_ONCE]))
    return board.tables.commit(state, after=b"", published=state.frozen)


def ballots_in_box(board: Context, state: State) -> int:
    """Count the ballots that are published or waiting, and check each row on the way."""
    waiting = {leaf for leaf, _ in _opened(board, dict(_waiting_rows(board)))}
    return len(waiting | {publication_order(sha256(one).digest()) for one in published_ballots(board, state)})


def _waiting_rows(board: Context) -> Iterator[tuple[str, int]]:
    """Yield the name of each waiting ballot's row, in order, with its time of publication."""
    for name in board.tables.private.names(WAITING):
        yield name, int(name.split("/")[1])


def _opened(board: Context, rows: Mapping[str, int]) -> Iterator[_Ordered]:
    for name, due in rows.items():
        if (sealed := board.tables.private.get(name)) is None:
            raise damaged_row(name)
        square, ballot = board.slot_key.open(
            SealedBallot(bytes.fromhex(name.rpartition("/")[2]), b"", 0, sealed)
        )
        yield publication_order(sha256(ballot).digest()), Stored(square, ballot, due)


def _lowest(ballots: Iterable[_Ordered]) -> tuple[list[_Ordered], bool]:
    """Return the ballots with the lowest leaf hashes that fit into memory, in order, and whether any were left out."""
    kept: list[_Ordered] = []
    size = 0
    ceiling = None
    for leaf, stored in ballots:
        if ceiling is None or leaf < ceiling:
            insort(kept, (leaf, stored))
            size += len(stored.ballot)
        # One ballot is always kept, so that every pass publishes something.
        while size > _PASS_BYTES and len(kept) > 1:
            ceiling, dropped = kept.pop()
            size -= len(dropped.ballot)
    return kept, ceiling is not None


def _append(board: Context, state: State, ordered: list[_Ordered]) -> State:
    """Append ballots to the log, with one transaction for each bundle."""
    if row := published_row(board, (stored for _, stored in ordered)):
        state = board.tables.commit(state, private=row)
    start = 0
    while start < len(ordered):
        chunk = ordered[start : start + TILE_WIDTH - head_of(board, state).size % TILE_WIDTH]
        rows = log_ballots(board, state, [stored.ballot for _, stored in chunk])
        state = board.tables.commit(state, rows, after=chunk[-1][0])
        start += len(chunk)
    return state
