# SPDX-License-Identifier: GPL-3.0-or-later
"""Where each trustee's share file was last written or opened on this machine, so that a session need not ask.

A location is only a hint: it holds no secret, and the file found there is checked like any other.
"""

from __future__ import annotations

import os
from collections.abc import Mapping
from hashlib import sha256
from pathlib import Path
from typing import Final

from evote._core.record.keys import KeyRecord
from evote.errors import EvoteError
from evote.notices import notice
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably
from evote.verify.parallel.cache import state_folder

_FILE: Final = "shares-locations"
_MAX_BYTES: Final = 1 << 20


def notes_folder(directory: Location) -> Location:
    """Return the folder for an election folder's notes of paths on this machine.

    Others can write to a copy, so its notes are kept in the user's state folder.

    Spec: RCV-3
    """
    if ElectionFolder(directory).is_office or not isinstance(directory, Path):
        return ceremony_folder(directory)
    return state_folder() / "copies" / sha256(os.fsencode(directory.resolve())).hexdigest()


def read_share_locations(directory: Path, keys: KeyRecord) -> dict[str, Path]:
    """Return the remembered share files of this key by trustee id; none if the note is unreadable or another key's."""
    path = notes_folder(directory) / _FILE
    try:
        data = read_bounded(path, _MAX_BYTES) if is_file(path) else b""
    except EvoteError:  # the session asks for the files instead
        return {}
    digest, *fields = (os.fsdecode(field) for field in data.split(b"\0"))
    if digest != keys.digest().hex():
        return {}
    return {trustee: Path(file) for trustee, file in zip(fields[::2], fields[1::2], strict=False)}


def remember_share_locations(directory: Path, keys: KeyRecord, files: Mapping[str, Path]) -> None:
    """Remember these share files by trustee id, and forget those of any other key; a failure is only a notice."""
    before = read_share_locations(directory, keys)
    after = before | {trustee: file.absolute() for trustee, file in files.items()}
    if after == before:
        return
    fields = [keys.digest().hex()]
    for trustee, file in after.items():
        fields += [trustee, str(file)]
    try:
        write_durably(notes_folder(directory) / _FILE, b"\0".join(map(os.fsencode, fields)))
    except EvoteError as error:  # the note is only a convenience, and a turn must not fail for it
        notice("Could not note where the share files are, so they will be asked for: {reason}", reason=error)
