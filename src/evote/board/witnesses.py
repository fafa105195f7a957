# SPDX-License-Identifier: GPL-3.0-or-later
"""What the witnesses of a board's log hold up: the sums until their quorum, and the vote if one knows another log.

Spec: BBD-31, ACT-6, BRD-18
"""

from __future__ import annotations

from collections.abc import Collection

from evote._core.crypto.cosignatures import read_cosignatures
from evote._core.protocol.gap_answers import Gap, new_gap_id, unanswered
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote.board.context import Context
from evote.board.log import head_of
from evote.board.state import State


def awaits_witnesses(board: Context, state: State) -> bool:
    """Tell whether the checkpoint of a vote that is closed still lacks their quorum."""
    manifest = board.secret.election.manifest
    if not manifest.witnesses:
        return False
    note = board.tables.documents(state)[paths.CLOSING_CHECKPOINT]
    return len(read_cosignatures(note, manifest.witness_keys)) < manifest.witness_quorum


def note_other_history(board: Context, head: Checkpoint, witnesses: Collection[str], now: int) -> None:
    """Hold the vote, since these witnesses claim to have cosigned more than this checkpoint, or another history."""
    with board.tables.locked() as state:
        # They may have seen what another process has logged since. They are then asked again.
        if head_of(board, state) != head or state.is_over or state.is_cancel_only:
            return

        # Each witness holds a vote only once, or a faulty one could keep it from ending.
        new = set(witnesses).difference(*(gap.witnesses or () for gap in state.gaps))
        if not new:
            return

        replaced = [gap for gap in unanswered(state.gaps) if gap.witnesses]
        names = sorted(new.union(*(gap.witnesses or () for gap in replaced)))
        gap = Gap.make(id=new_gap_id(), kind="witness", since=now, until=now, witnesses=names)
        board.tables.take_step(state, gaps=(*(other for other in state.gaps if other not in replaced), gap))
        board.on_news()
