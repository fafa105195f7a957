# SPDX-License-Identifier: GPL-3.0-or-later
"""The public append-only log of an election on disk: reading and writing.

What a reader does not need is loaded on first use: `LogWriter`, for one, needs a POSIX lock.

Spec: BRD
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.board.checkpoint import Checkpoint
from evote.board.entries import Entry, Kind
from evote.board.entries import LogPhase as Phase
from evote.board.reader import LogItem, LogReader, read_checkpoint
from evote.files import read_bounded, write_durably
from evote.lazy import lazy_names

if TYPE_CHECKING:
    from evote.board.cosigned import Cosigned
    from evote.board.cosigning import CosignResult
    from evote.board.lookup import FoundBallot, ReferenceVerdict
    from evote.board.writer import LogLine, LogWriter
    from evote.crypto.notes import NoteKey

__all__ = [
    "Checkpoint",
    "CosignResult",
    "Cosigned",
    "Entry",
    "FoundBallot",
    "Kind",
    "LogItem",
    "LogLine",
    "LogReader",
    "LogWriter",
    "NoteKey",
    "Phase",
    "ReferenceVerdict",
    "read_bounded",
    "read_checkpoint",
    "write_durably",
]
__getattr__ = lazy_names(
    __all__,
    "evote.crypto.notes",
    "evote.board.lookup",
    "evote.board.cosigned",
    "evote.board.cosigning",
    "evote.board.writer",
)
