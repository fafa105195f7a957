# SPDX-License-Identifier: GPL-3.0-or-later
"""The wait between a quorum's signatures on the minutes and the log's end, in which the others can still object.

Spec: BBD-15, RMT-18
"""

from __future__ import annotations

from typing import Final

from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW
from evote._core.record.amendments import CANCELLED
from evote._core.record.operations_audit_log import election_detail
from evote._core.record.signatures import SignedAct
from evote.board.context import Context
from evote.board.count import end_record
from evote.board.destruction import can_be_signed_again, destroyed_shares
from evote.board.erasable_keys import erased_rows
from evote.board.gaps import answer_lines, verify_not_held
from evote.board.links import linked_ids
from evote.board.operations import step_event_rows
from evote.board.paper import awaits_confirmation
from evote.board.server_key import SERVER_SHARE
from evote.board.state import State
from evote.errors import StateError

_LONGEST_WAIT: Final = 24 * 3600


def awaited_signers(board: Context, act: SignedAct) -> list[str]:
    """Return the trustees who have a link, have not signed the minutes, and still could."""
    able = linked_ids(board) - destroyed_shares(board) - set(act.signers)
    return [trustee.id for trustee in board.secret.election.keys.trustees if trustee.id in able]


def end_of_wait(state: State) -> int | None:
    """Return when the wait ends at the latest, if it has begun."""
    return None if state.quorum_at is None else state.quorum_at + _LONGEST_WAIT


def is_waiting(board: Context, state: State, act: SignedAct, now: int) -> bool:
    """Tell whether minutes that a quorum has signed are still open to the others."""
    if state.remarks_closed:
        return False
    end = end_of_wait(state)
    if end is not None and now >= end:
        return False
    return bool(awaited_signers(board, act))


def start_waiting(board: Context, state: State, now: int) -> bool:
    """Note when the wait began, also in place of a time from a clock that ran ahead; False if that is known."""
    if state.quorum_at is not None and state.quorum_at <= now + MAX_CLOCK_SKEW:
        return False
    board.tables.commit(state, quorum_at=now)
    return True


def late_answers(board: Context, state: State) -> list[str]:
    """Return the answers to gaps that proposed minutes lack, as long as those can be signed again (GAP-3)."""
    if state.stage != "minutes" or state.remarks_closed or not state.gaps:
        return []
    act = board.pending_minutes(state)
    missing = [line for line in answer_lines(board, state) if line not in act.remarks.splitlines()]
    return missing if missing and can_be_signed_again(board, act) else []


def end_log(board: Context, state: State) -> None:
    """Close the remarks, and end the log. Raises `StateError` until a quorum has signed the minutes."""
    if state.stage == "ended":
        return

    # A cancelled vote has no minutes (CAN-4).
    if state.stage == "cancelled":
        raise StateError(CANCELLED, check="CAN-4")

    # The minutes must say what the organiser answers (GAP-2).
    verify_not_held(state)

    # With paper votes, a server-held key waits for this before it signs the minutes (PAP-3).
    if awaits_confirmation(board, state):
        state = board.tables.commit(state, paper_final=True)
    if state.paper_final and not board.pending(state).signatures:
        return

    # The minutes are proposed, and a quorum has signed them (RMT-18).
    if state.stage != "minutes" or state.paper:
        raise _unsigned_minutes()
    act = board.pending(state)
    if not board.has_quorum(act) or late_answers(board, state):
        raise _unsigned_minutes()

    if not state.remarks_closed:
        # A commit of its own: the next signs a checkpoint over the act, which the database sees even if it fails.
        event = step_event_rows(board, "tally-finished", election_detail(state.election))
        state = board.tables.commit(
            state, private={**event, **erased_rows(SERVER_SHARE)}, remarks_closed=True
        )
    end_record(board, state, act)


def _unsigned_minutes() -> StateError:
    return StateError(
        "The log cannot end yet: a quorum has not signed the minutes as they now stand.", check="RMT-18"
    )
