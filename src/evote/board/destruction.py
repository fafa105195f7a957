# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees' statements that their key shares are destroyed, after which they cannot sign the minutes again.

Spec: BBD-10, KEY-12
"""

from __future__ import annotations

from typing import Final

from evote._core.record.key_share import ShareDestruction, verify_statement
from evote._core.record.signed_acts import MinutesAct
from evote.board.context import Context
from evote.board.endings import declared_abandonment
from evote.board.erasable_keys import erased_rows
from evote.board.operations import step_event_rows
from evote.board.state import State
from evote.board.stored_shares import share_row
from evote.board.tables import INBOX, inbox_row
from evote.errors import StateError, VerificationError

DESTROYED: Final = "destroyed.json"


def receive_destruction(board: Context, state: State, trustee: str, data: bytes) -> None:
    """Verify and store a trustee's untrusted statement. It erases their stored share file."""
    # No share may be destroyed while the count still needs it (KEY-12).
    if not (state.stage == "minutes" or state.is_over or declared_abandonment(board.tables.record, state)):
        raise StateError("The minutes are not proposed yet.", check="KEY-12")

    # The statement is this trustee's (EXC-2).
    election = board.election_at(state)
    statement = ShareDestruction.from_bytes(data)
    if statement.trustee != trustee:
        raise VerificationError("The file is not the one that its name says.", check="EXC-2", subject=trustee)

    # They have signed it, for this election (KEY-12).
    verify_statement(election.keys, election.id, statement, check="KEY-12")

    if has_destroyed(board, trustee):
        return
    # By a commit, so that remarks which come meanwhile are judged again.
    rows = {inbox_row(trustee, DESTROYED): data, **erased_rows(share_row(trustee))}
    board.tables.commit(state, private=step_event_rows(board, "share-destroyed", trustee, beside=rows))


def has_destroyed(board: Context, trustee: str) -> bool:
    """Tell whether a trustee has made that statement."""
    return inbox_row(trustee, DESTROYED) in board.tables.private


def destroyed_shares(board: Context) -> set[str]:
    """Return the ids of all who have."""
    return {row.split("/")[1] for row in board.tables.private.names(INBOX) if row.endswith(f"/{DESTROYED}")}


def can_be_signed_again(board: Context, act: MinutesAct, author: str = "") -> bool:
    """Tell whether the signatures can be made again, or else a quorum is left that does not need the author."""
    keys = board.secret.election.keys
    destroyed = destroyed_shares(board)
    if destroyed.isdisjoint(act.signers):
        return True
    others = [trustee.id for trustee in keys.trustees if trustee.id not in (*destroyed, author)]
    return not keys.still_needed(others)


def verify_can_be_signed_again(board: Context, act: MinutesAct, author: str = "") -> None:
    """Refuse to void the signatures otherwise."""
    if not can_be_signed_again(board, act, author):
        raise StateError(
            "The minutes are final. Write a late observation on the printed minutes or in an annex, and "
            "sign it by hand.",
            check="MIN-2",
        )
