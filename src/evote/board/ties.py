# SPDX-License-Identifier: GPL-3.0-or-later
"""What a count waits for once a quorum has decrypted. It is noted, since finding it out opens every sum.

Spec: BBD-16, SEA-6, SHR-6
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Literal

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, verify_drawing
from evote.board.context import Context
from evote.board.count import lots_row, open_ties, publish_result
from evote.board.notes import commit_notes, read_notes
from evote.board.state import State


def noted_ties(board: Context, state: State) -> tuple[DrawingSubject, ...]:
    """Return the ties that the count has found, and that no lots have decided yet."""
    if state.stage != "decrypt":
        return ()
    ties = read_notes(board).ties
    return tuple(tie for tie in ties if lots_row(board, tie.contest, tie) not in board.tables.private)


def keep_drawing(board: Context, state: State, tie: DrawingSubject, drawing: Drawing) -> None:
    """Verify and store the untrusted lots for one of `noted_ties`."""
    verify_drawing(drawing, tie)
    board.tables.commit(state, private={lots_row(board, tie.contest, tie): drawing.to_bytes()})


def needs_decryptions(board: Context, state: State) -> bool:
    """Tell whether the count lacks a quorum's shares, or has found that theirs do not open a sum."""
    if board.secret.election.keys.still_needed(state.decrypted):
        return True
    return read_notes(board).unopened == len(state.decrypted)


def follow_count(
    board: Context, state: State, now: int, given: Mapping[str, Drawing]
) -> Literal["trustees", "lots", "advanced"]:
    """Publish the result, or note and return what it awaits."""
    if not given and noted_ties(board, state):
        return "lots"
    awaited = publish_result(board, state, now, given)
    if awaited == "lots" and not noted_ties(board, state):
        commit_notes(board, state, ties=tuple(open_ties(board, state).values()))
    elif awaited == "trustees" and not needs_decryptions(board, state):
        commit_notes(board, state, unopened=len(state.decrypted))
    return awaited
