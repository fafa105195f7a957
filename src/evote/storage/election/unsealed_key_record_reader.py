# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading `ceremony/`, where an election folder keeps its public key record until the seal.

Spec: KEY-8
"""

from __future__ import annotations

from pathlib import Path
from typing import Final, overload

from evote._core.record import paths
from evote._core.record.keys import KeyRecord
from evote.errors import StateError
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import is_file, read_document

KEYS_FILE: Final = "keys.json"
DRILL_FILE: Final = "drill.json"
SUPERSEDED: Final = "superseded"
SENT_FILE: Final = "sent.json"
CIRCLE_FILES: Final = (paths.CIRCLE, SENT_FILE)
CEREMONY_FILES: Final = (KEYS_FILE, *CIRCLE_FILES, DRILL_FILE, SUPERSEDED)
"""The files of `ceremony/`. Anything else found there, such as a share file, is never copied."""


@overload
def ceremony_folder(directory: Path | str) -> Path: ...
@overload
def ceremony_folder(directory: LocationLike) -> Location: ...
def ceremony_folder(directory: LocationLike) -> Location:
    """Return the folder in which the key ceremony leaves `keys.json` and `drill.json` until they are sealed."""
    return as_location(directory) / "ceremony"


def read_keys(directory: Location) -> KeyRecord:
    """Read the election's public key record as the key ceremony left it, unverified.

    Raises `StateError` if no key has been generated yet (KEY-8).
    """
    path = ceremony_folder(directory) / KEYS_FILE
    if not is_file(path):
        raise StateError(
            "No key has been dealt yet; run: evote ceremony {folder}", folder=directory, check="KEY-8"
        )
    return read_document(path, KeyRecord)


def is_key_dealt(directory: Location) -> bool:
    """Tell whether the key ceremony has left a public key record in an election folder."""
    return is_file(ceremony_folder(directory) / KEYS_FILE)


def is_dealt_anew(directory: Location, sealed: KeyRecord) -> bool:
    """Tell whether the key ceremony has produced an election key other than the one that was sealed."""
    return is_key_dealt(directory) and read_keys(directory) != sealed
