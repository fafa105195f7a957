# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the tables of a board that is about to be copied into a database, and checking them against its secret.

Spec: BBD-11, BBD-1
"""

from __future__ import annotations

from collections.abc import Mapping
from hashlib import sha256
from typing import Final

from evote.board.context import Context
from evote.board.copies import WITH_COPIES, count_findable
from evote.board.publishing import ballots_in_box
from evote.board.sealing import verify_can_propose
from evote.board.tables import LOCK, RECORD, STATE, VOTED, Tables, damaged_row, different_ages
from evote.board.transactions import InMemory
from evote.errors import ParameterError, StateError, verify_type
from evote.keys.sealed_election import SealedElection, slot_key_of

_PROBE: Final = "probe/"  # release 0.6.0 tested a caller's transaction with such rows


def checked_rows(
    secret: SealedElection, identity: bytes, public: Mapping[str, bytes], private: Mapping[str, bytes]
) -> tuple[dict[str, bytes], dict[str, bytes]]:
    """Return the public and the private rows, without the lock; refuse them unless a board could go on with them."""
    public_rows = _read("public", public)
    private_rows = _read("private", private)
    tables = Tables(dict(public_rows), dict(private_rows), InMemory(), identity)
    if STATE not in tables.private:  # a wrong name of a table must not start the vote again
        raise ParameterError(
            "The private table holds no board. Give the tables that the election has used.",
            argument="private",
            check="BBD-1",
        )
    try:
        verify_whole(Context(secret, slot_key_of(secret), tables))
    finally:  # rows that were read during a write look damaged too
        if (public_rows, private_rows) != (_read("public", public), _read("private", private)):
            raise StateError(
                "These tables have changed while they were read. Stop every worker and job, and copy them again.",
                check="BRD-17",
            )
    return public_rows, private_rows


def _read(argument: str, table: Mapping[str, bytes]) -> dict[str, bytes]:
    verify_type(argument, table, Mapping)
    return {name: bytes(data) for name, data in table.items() if name != LOCK and not name.startswith(_PROBE)}


def verify_whole(board: Context) -> None:
    """Raise unless a board could go on with its rows. Nobody may be casting meanwhile."""
    # The two tables have the same checkpoint, which taking the lock checks (BRD-18).
    with board.tables.locked() as state:
        pass

    # A new board's secret has its attachments (BBD-1).
    if state.stage == "new":
        verify_can_propose(board.secret)

    # Each file of the record is as the board wrote it (ANS-4).
    for name, digest in board.tables.digests(state).items():
        if sha256(board.tables.file(name)).digest() != digest:
            raise damaged_row(RECORD + name)

    # So are the seal and the acts that await signatures: reading one compares it with the state.
    if state.election:
        board.election_at(state)
    if state.pending:
        board.pending(state)
    board.pending_amendment(state)

    # A cancellation deletes the waiting ballots, and leaves the marks (BBD-16).
    if state.stage == "cancelled":
        return

    # There are as many ballots as marks.
    marks = len(board.tables.private.names(VOTED))
    if ballots_in_box(board, state) != marks:
        raise different_ages()

    # Until the closing, a copy of each would be found (BAL-4).
    if state.stage in WITH_COPIES and count_findable(board) != marks:
        raise different_ages()
