# SPDX-License-Identifier: GPL-3.0-or-later
"""Publishing a board's waiting ballots, in an order that its database cannot link to their rows.

The database can pair each waiting row with a voter, by the transaction that wrote both. So it must never learn which
row became which entry of the log: rows are read and deleted only in the order of their names, and all of them.

Spec: BBD-3, BOX-9
"""

from __future__ import annotations

from bisect import insort
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from hashlib import sha256
from typing import Final, NamedTuple

from evote._core.protocol.record_building.log import publication_order
from evote._core.protocol.slot_key import SealedBallot, SlotKey
from evote._core.record.log_tiles import TILE_WIDTH
from evote._core.record.operations_audit_log import batch_detail
from evote.board.batch_keys import batch_keys, erased_batch_keys, with_lasting_key
from evote.board.casting import WAITING
from evote.board.context import Context
from evote.board.copies import Stored, count_published, published_row, seen_rows_until
from evote.board.gaps import ballots_cast
from evote.board.log import head_of, log_ballots, published_ballots
from evote.board.operations import step_event_rows
from evote.board.state import State
from evote.board.tables import NO_ROWS, damaged_row
from evote.errors import StateError

_PASS_BYTES: Final = 256 << 20  # of ballots held at once: 15,000 for ten lists
_DELETED_AT_ONCE: Final = 1000  # casts wait for each transaction


class _Ordered(NamedTuple):
    """A ballot, which sorts by its leaf hash."""

    leaf: bytes
    stored: Stored


def publish_frozen(board: Context, state: State) -> State:
    """Append every ballot of the frozen batch to the log by leaf hash, then delete its rows and key. It can resume."""
    due = {name: time for name, time in waiting_rows(board) if time <= state.frozen}
    if not due and state.published == state.frozen:  # a commit would make other processes start again
        return state

    # Somebody may have put back a row of an earlier batch. Its ballot must not enter the log twice.
    logged: Container[bytes] = ()
    if any(time <= state.published for time in due.values()):
        logged = _published_leaves(board, state)
    # A key is erased only once its whole batch is in the log, so a row without one needs no reading.
    keys = batch_keys(board)
    unread = {
        name: time
        for name, time in due.items()
        if time > state.published or time in keys or state.has_lasting_rows
    }

    # Each pass reads all rows of the batch, and appends the ballots with the next lowest leaf hashes (BBD-3, BOX-9).
    has_more = bool(unread)
    while has_more:
        unpublished = (
            ballot
            for ballot in _opened(board, state, unread)
            if ballot.leaf > state.after and ballot.leaf not in logged
        )
        ordered, has_more = _lowest(unpublished)
        state = _append(board, state, ordered, len(unread))

    # Rows are deleted only once all are in the log, and in the order of their names (BBD-3).
    # While a ballot is missing, its key stays, in case a good copy of its row is found (BBD-25).
    is_whole = _lacks_no_ballot(board)
    names = [*(seen_rows_until(board, state.frozen) if is_whole else ()), *due]
    for start in range(0, len(names), _DELETED_AT_ONCE):
        state = board.tables.commit(state, private=dict.fromkeys(names[start : start + _DELETED_AT_ONCE]))
    spent = erased_batch_keys(board, state.frozen) if is_whole else NO_ROWS
    return board.tables.commit(state, private=spent, after=b"", published=state.frozen)


def _lacks_no_ballot(board: Context) -> bool:
    """Tell whether every ballot that was cast is published, or waits in a later batch."""
    with board.tables.locked() as state:  # or a cast could hide a loss
        waiting = sum(time > state.frozen for _, time in waiting_rows(board))
        return count_published(board) + waiting >= ballots_cast(board)


def ballots_in_box(board: Context, state: State, waiting: Mapping[str, int]) -> Iterator[bytes]:
    """Yield once each ballot that is published or in these waiting rows, and check each row on the way."""
    published = set()
    for ballot in published_ballots(board, state):
        published.add(_leaf_of(ballot))
        yield ballot
    yield from (stored.ballot for leaf, stored in _opened(board, state, waiting) if leaf not in published)


def _published_leaves(board: Context, state: State) -> set[bytes]:
    return {_leaf_of(ballot) for ballot in published_ballots(board, state)}


def _leaf_of(ballot: bytes) -> bytes:
    return publication_order(sha256(ballot).digest())


def waiting_rows(board: Context) -> Iterator[tuple[str, int]]:
    """Yield the name of each waiting ballot's row, in order, with its time of publication."""
    for name in board.tables.private.names(WAITING):
        due, _, _ = name.removeprefix(WAITING).partition("/")
        yield name, int(due)


def _opened(board: Context, state: State, rows: Mapping[str, int]) -> Iterator[_Ordered]:
    batches = batch_keys(board)
    for name, due in rows.items():
        keys = with_lasting_key(board, state, *([batches[due]] if due in batches else []))
        sealed = board.tables.private.get(name)
        if sealed is None or not keys:
            raise damaged_row(name)
        square, ballot = _open(keys, bytes.fromhex(name.rpartition("/")[2]), sealed)
        yield _Ordered(_leaf_of(ballot), Stored(square, ballot, due))


def _open(keys: Sequence[SlotKey], name: bytes, sealed: bytes) -> tuple[bytes, bytes]:
    # Opening needs neither `square` nor `slot`, and fails if the ballot was altered (BOX-4).
    ballot = SealedBallot(key=name, square=b"", slot=0, sealed=sealed)
    for key in keys[:-1]:
        with suppress(StateError):  # it may be under the next
            return key.open(ballot)
    return keys[-1].open(ballot)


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


def _append(board: Context, state: State, ordered: list[_Ordered], batch_size: int) -> State:
    """Append ballots of a batch to the log, with one transaction for each bundle."""
    # First, or a ballot that is copied from the log would lead to a query for its row `seen/…` (BBD-3).
    row = published_row(board, (stored for _, stored in ordered))
    if row:
        state = board.tables.commit(state, private=row)
    start = 0
    while start < len(ordered):
        room = TILE_WIDTH - head_of(board, state).size % TILE_WIDTH
        chunk = ordered[start : start + room]
        rows = log_ballots(board, state, [stored.ballot for _, stored in chunk])
        event = (
            NO_ROWS
            if state.after
            else step_event_rows(board, "published", batch_detail(batch_size, state.frozen))
        )
        state = board.tables.commit(state, rows, event, after=chunk[-1].leaf)
        start += len(chunk)
    return state
