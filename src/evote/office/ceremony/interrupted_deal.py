# SPDX-License-Identifier: GPL-3.0-or-later
"""Noticing that a deal was killed after it had written share files, and before its key was saved.

The note may come on a USB drive, so it causes one sentence and nothing else.

Spec: KEY-P7, RCV-3
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from evote._core.record.keys import KeyRecord
from evote.office.ceremony.dealer_key_generation import superseded_keys
from evote.phrases import Phrase
from evote.storage.election.unsealed_key_record_reader import ceremony_folder, is_key_dealt, read_keys
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

INTERRUPTED: Final = Phrase(
    "An earlier ceremony stopped before its key was saved, so its shares are useless. Only the new ones count."
)
_FILE: Final = "shares-unsaved"
_MAX_BYTES: Final = 1 << 20


def was_deal_interrupted(directory: Location) -> bool:
    """Tell whether the folder's note names a key that never became the election's."""
    path = ceremony_folder(directory) / _FILE
    data = read_bounded(path, _MAX_BYTES) if is_file(path) else b""
    owner, keys, *_ = map(os.fsdecode, (*data.split(b"\0", 2), b""))
    if owner != _owner(directory):  # a copy of the folder cannot know whether the original saved the key
        return False
    unsaved = set(keys.split()) - superseded_keys(directory)
    if unsaved and is_key_dealt(directory):
        unsaved.discard(read_keys(directory).digest().hex())
    return bool(unsaved)


def note_unsaved_key(directory: Location, keys: KeyRecord) -> None:
    """Note a key before its share files are written; the caller holds the dealing lock."""
    fields = _owner(directory), keys.digest().hex()
    write_durably(ceremony_folder(directory) / _FILE, b"\0".join(map(os.fsencode, fields)))


def forget_unsaved_key(directory: Location) -> None:
    """Remove the note, once a key is saved."""
    remove_file(ceremony_folder(directory) / _FILE)


def _owner(directory: Location) -> str:
    return str(directory.resolve()) if isinstance(directory, Path) else ""
