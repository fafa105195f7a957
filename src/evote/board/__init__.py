# SPDX-License-Identifier: GPL-3.0-or-later
"""The bulletin board: an election's public append-only log, and the folders that hold its record.

Names that a reader of the log does not need are imported on first use.

Spec: BRD
"""

from typing import TYPE_CHECKING

from evote._internal.lazy_imports import lazy_exports
from evote.board.log_reader import LogItem, LogReader, read_checkpoint
from evote.record.checkpoint import Checkpoint
from evote.record.log_entry import Entry, Kind
from evote.record.log_entry import LogPhase as Phase
from evote.storage.files import read_bounded, write_durably

if TYPE_CHECKING:
    from evote.board.ballot_lookup import FoundBallot, ReferenceVerdict
    from evote.board.log_writer import LogLine, LogWriter
    from evote.board.manifest_draft_file import DRAFT_FILE
    from evote.board.record_folder import ElectionFolder
    from evote.board.witness.client import CosignResult
    from evote.board.witness.quorum import Cosigned
    from evote.crypto.signed_notes import NoteKey


__all__ = [
    "DRAFT_FILE", "Checkpoint", "CosignResult", "Cosigned", "ElectionFolder", "Entry", "FoundBallot", "Kind",
    "LogItem", "LogLine", "LogReader", "LogWriter", "NoteKey", "Phase", "ReferenceVerdict", "read_bounded",
    "read_checkpoint", "write_durably",
]  # fmt: skip
__getattr__ = lazy_exports(__name__)
