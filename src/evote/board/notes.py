# SPDX-License-Identifier: GPL-3.0-or-later
"""What a board remembers beside its state: the organiser's choices, and what its status could not cheaply work out.

Under `Elections`, a board takes over from its preparation the tokens, the stored share files, the choice of RMT-27, the
hold and the organiser's remarks. The remarks of a trustee can be added to, and never changed.

Spec: BBD-16
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Count, Field, LongRemark, Text, Time
from evote._core.manifest.lot_drawing_model import DrawingSubject
from evote.board.context import Context
from evote.board.state import State
from evote.board.tables import Rows, damaged_row
from evote.errors import EncodingError

_NOTES: Final = "notes"


class Notes(Document):
    """The private row `notes`. It changes only by a commit, so a step that has read an older one starts again.

    Attributes:
        submitted_at: When the organiser handed the election over; 0 for a board that was made from its secret alone.
        observers: The names of those who watched the key meeting.
        own_copy: Whether the trustees use their own copy of the page (RMT-27); None for the mode's default.
        hold: Whether the organiser keeps the vote from opening.
        remarks: The organiser's lines for the minutes, with their label.
        sealed_at, closed_at, ended_at: When the seal, the closing, and the minutes or a cancellation took effect.
        lapsed, lapsed_at: The kind of the last amendment that came too late, and when that was noticed.
        unopened: How many trustees had decrypted when their shares last failed to open a sum (SHR-6).
        ties: The lots that the count has called for.
    """

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/board-notes"] = "evote/board-notes"
    version: Literal[1] = 1
    submitted_at: Time = 0
    observers: Annotated[tuple[Text, ...], Field(max_length=8)] = ()
    stores_shares: bool = False
    own_copy: bool | None = None
    hold: bool = False
    remarks: LongRemark = ""
    sealed_at: Time = 0
    closed_at: Time = 0
    ended_at: Time = 0
    lapsed: str = ""
    lapsed_at: Time = 0
    unopened: Count = 0
    ties: Annotated[tuple[DrawingSubject, ...], Field(max_length=100_000)] = ()


def read_notes(board: Context) -> Notes:
    """Return the notes; the defaults if there are none."""
    data = board.tables.private.get(_NOTES)
    try:
        return Notes.make() if data is None else Notes.from_bytes(data)
    except EncodingError:
        raise damaged_row(_NOTES) from None


def notes_row(board: Context, **changes: object) -> Rows:
    """Return the private row that has these changes."""
    return {_NOTES: read_notes(board).replace(**changes).to_bytes()}


def commit_notes(board: Context, state: State, **changes: object) -> bool:
    """Change the notes, within `retrying`; False if they said so already."""
    notes = read_notes(board)
    changed = notes.replace(**changes)
    if changed == notes:
        return False
    board.tables.commit(state, private={_NOTES: changed.to_bytes()})
    return True
