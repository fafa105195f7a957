# SPDX-License-Identifier: GPL-3.0-or-later
"""Replacing a seal before the vote opens. The old record is set aside, never overwritten.

Spec: BOX-12
"""

from __future__ import annotations

from typing import Final, Literal

from evote.board.log_state import STATE_FILE
from evote.board.record_folder import ElectionFolder, RecordFolder
from evote.box.phase import log_phase
from evote.box.service_keys import KEY_FILES
from evote.encoding import Digest, Document, Text
from evote.errors import storage_error
from evote.office.amendments import NEW_KEY_FILE
from evote.record import layout
from evote.record.acts import Seal
from evote.record.log_entry import LogPhase
from evote.storage.files import (
    exists,
    is_folder,
    make_folder,
    move,
    read_document,
    remove_empty_folder,
    remove_file,
)
from evote.storage.location import Location

RESEALING_FILE: Final = "resealing.json"
PROPOSED_KEYS: Final = "proposed"


class Resealing(Document):
    """`private/resealing.json`: marks a seal as being replaced until the new one is logged."""

    type: Literal["evote/resealing"] = "evote/resealing"
    version: Literal[1] = 1
    election: Digest
    reason: Text


def pending_resealing(private: Location, record: RecordFolder) -> Resealing | None:
    """Return the interrupted resealing, if any; remove its marker if the new seal is already logged."""
    path = private / RESEALING_FILE
    if not exists(path):
        return None
    found = read_document(path, Resealing)
    if log_phase(private) != LogPhase.SEALED or not record.has(layout.SEAL):
        return found
    if record.read(layout.SEAL, Seal).supersedes != (found.election,):
        return found
    remove_file(path)
    return None


def set_aside_record(directory: Location, election: bytes) -> None:
    """Move a superseded record, its log state and its signing keys to folders named after its election id.

    Spec: BOX-12
    """
    short = election.hex()[:8]
    private = ElectionFolder(directory).private
    moves = [(ElectionFolder(directory).record.path, directory / f"record-{short}")]
    kept = private / f"superseded-{short}"
    moves += [(private / name, kept / name) for name in (STATE_FILE, *KEY_FILES, NEW_KEY_FILE)]
    try:
        make_folder(kept, mode=0o700)
        for source, target in moves:
            if exists(source) and not exists(target):
                move(source, target)
    except OSError as error:
        raise storage_error(error, "The old record cannot be set aside: {reason}.", check="BOX-12") from None


def install_proposed_keys(private: Location) -> None:
    """Install the signing keys that a new seal names. Safe to repeat after an interruption.

    Spec: BOX-12
    """
    proposed = private / PROPOSED_KEYS
    try:
        for name in KEY_FILES:
            if exists(proposed / name):
                move(proposed / name, private / name)
        if is_folder(proposed):
            remove_empty_folder(proposed)
    except OSError as error:
        raise storage_error(
            error, "The new service keys cannot be put in place: {reason}.", check="BOX-12"
        ) from None
