# SPDX-License-Identifier: GPL-3.0-or-later
"""The route `state` of the trustees' web API, on a board.

Spec: RMT-17, BBD-10
"""

from __future__ import annotations

from typing import Any

from evote.board.context import Context
from evote.board.gaps import answer_lines
from evote.board.state import State
from evote.board.stored_shares import share_row
from evote.languages import Language, translate
from evote.office.archive.hold import HOLD_ROW, REQUEST_ROW
from evote.office.remote.seat_state import describe_seat, describe_vote, with_revision
from evote.office.remote.snapshot import Participant
from evote.office.remote.status import STEP_FAILED
from evote.web._board.request_scheduler import board_time
from evote.web._board.status import BoardFacts


def describe_state(
    board: Context, state: State, you: Participant, language: Language, *, zone: str, has_failed: bool
) -> dict[str, Any]:
    """Return the route's JSON object. `has_failed` says that this process could not take a step."""
    now = board_time(board)
    status = BoardFacts(board, state, now).status()
    notes = [translate(language, STEP_FAILED)] if has_failed else []
    if state.stage not in ("minutes", "ended"):  # which then repeat them
        notes += answer_lines(board, state, language)
    is_running = status.stage in ("scheduled", "voting")
    found = board.tables.private.present([share_row(you.id), REQUEST_ROW, HOLD_ROW])
    described = describe_seat(status, you, board.secret.election.manifest.policy, language, notes) | {
        "zone": zone,
        "share_stored": share_row(you.id) in found,
        "destruction_requested": REQUEST_ROW in found,
        "legal_hold": HOLD_ROW in found,
        "vote": describe_vote(board.election_at(state), now) if is_running else None,
    }
    return with_revision(described, state.step, now)
