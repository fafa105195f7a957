# SPDX-License-Identifier: GPL-3.0-or-later
"""The erasable key of each batch of waiting ballots. It encrypts and names their rows, until they are published.

The row `batch/TIME` has the mark of the key `batch/TIME`, so that a key which was lost is never made again: the
ballots under it could neither be counted, nor told from their copies.

Spec: BBD-25, BBD-3
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.slot_key import SlotKey
from evote.board.context import Context
from evote.board.erasable_keys import erased, key_for, missing_key_error, read_keys
from evote.board.state import State
from evote.board.tables import Rows

_BATCH: Final = "batch/"


def batch_keys(board: Context) -> dict[int, SlotKey]:
    """Return the keys of the waiting batches, by their time of publication; raise `StateError` if one is lost."""
    # In this order, or a batch's first cast between the two would look like a loss to a pass, which has no lock.
    marks = board.tables.private.rows(_BATCH)
    keys = read_keys(board, _BATCH)
    for name, mark in marks.items():
        if name not in keys or keys[name].mark != mark:
            raise missing_key_error(name)
    return {_time_of(name): keys[name] for name in marks}


def present_batch_keys(board: Context) -> dict[int, SlotKey]:
    """Return the keys that exist, for a reader to whom a publication could otherwise look like a loss."""
    return {_time_of(name): key for name, key in read_keys(board, _BATCH).items()}


def begin_batch(board: Context, due: int) -> SlotKey:
    """Store the key of a batch that has no ballot yet, and return it. The caller holds the lock."""
    name = f"{_BATCH}{due}"
    key, key_row = key_for(board, name)
    board.tables.add({**key_row, name: key.mark})
    return key


def with_lasting_key(board: Context, state: State, *keys: SlotKey) -> list[SlotKey]:
    """Add the key under which an earlier release has stored ballots, if it has run this vote."""
    return [*keys, board.slot_key] if state.has_lasting_rows else [*keys]


def erased_batch_keys(board: Context, until: int | None = None) -> Rows:
    """Return the deletion of the keys of all batches, or of those that are due by a time."""
    names = {*board.tables.keys.names(_BATCH), *board.tables.private.names(_BATCH)}
    spent = sorted(name for name in names if until is None or _time_of(name) <= until)
    return {**dict.fromkeys(spent), **erased(*spent)}


def _time_of(name: str) -> int:
    return int(name.removeprefix(_BATCH))
