# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a hosted election that its trustees may download, which are those of an export, and their tags.

Spec: RMT-17, EXC-4
"""

from __future__ import annotations

import re
from hashlib import sha256
from typing import Final

from evote.board.manifest_draft_file import DRAFT_FILE
from evote.board.record_folder import MAX_FILE_BYTES
from evote.errors import WrongFile
from evote.office.remote.refusal import absent
from evote.office.trustee_usb_file_exchange import EXPORTED_FOLDERS, exported_names
from evote.storage.file_location_type import Location
from evote.storage.files import change_stamp, file_info, is_leftover, is_link, read_bounded, walk_files

# Everything in these two folders is exported, so that a bundle of ballots is served without listing the record.
_RECORD_OR_ACT: Final = re.compile(r"(record|acts)(/[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}){1,8}")


def list_files(directory: Location) -> dict[str, tuple[int, str]]:
    """Return the size and tag of every file that trustees may download, by name."""
    return {
        name: (info.size, sha256(change_stamp(directory / name).encode()).hexdigest()[:32])
        for name in sorted(exported_names(directory))
        if (info := file_info(directory / name, follow_links=False)) and info.kind == "file"
    }


def files_stamp(directory: Location) -> str:
    """Return a text that changes whenever `list_files` does; it parses nothing."""
    found = [entry.path for top in EXPORTED_FOLDERS for entry in walk_files(directory / top, leftovers=True)]
    return "\n".join(f"{path} {change_stamp(path)}" for path in (directory / DRAFT_FILE, *found))


def read_file(directory: Location, name: str) -> bytes:
    """Return the contents of a file that trustees may download; `name` is untrusted."""
    is_plain = _RECORD_OR_ACT.fullmatch(name) and not is_leftover(name)
    if not is_plain and name not in exported_names(directory):
        raise absent()
    path = directory
    for part in name.split("/"):
        if is_link(path := path / part):
            raise absent()
    try:
        return read_bounded(path, MAX_FILE_BYTES)
    except WrongFile:
        raise absent() from None
