# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a hosted election that its trustees may download, which are those of an export, and their tags.

Spec: RMT-17, EXC-4
"""

from __future__ import annotations

import re
from hashlib import sha256
from typing import BinaryIO, Final

from evote.errors import WrongFile
from evote.office.remote.refusal import absent
from evote.office.trustee_usb_file_exchange import EXPORTED_FOLDERS, exported_names
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.file_location_type import Location
from evote.storage.files import (
    FolderEntry,
    change_stamp,
    entries_of,
    file_info,
    is_leftover,
    is_link,
    open_plain,
    walk_files,
)

# Everything in these two folders is exported, so that a bundle of ballots is served without listing the record.
_RECORD_OR_ACT: Final = re.compile(r"(record|acts)(/[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}){1,8}")
_LOG_FOLDERS: Final = ("tile", "ballots", "events")  # the checkpoint, which is written last, stands for them


def list_files(directory: Location) -> dict[str, tuple[int, str]]:
    """Return the size and tag of every file that trustees may download, by name."""
    return {
        name: (info.size, sha256(change_stamp(directory / name).encode()).hexdigest()[:32])
        for name in sorted(exported_names(directory))
        if (info := file_info(directory / name, follow_links=False)) and info.kind == "file"
    }


def files_stamp(directory: Location) -> str:
    """Return a text that changes whenever `list_files` does. It is polled, so its cost must not grow with the log."""
    found = [
        path
        for top in EXPORTED_FOLDERS
        for entry in entries_of(directory / top, leftovers=True)
        if top != "record" or entry.name not in _LOG_FOLDERS
        for path in _files_in(entry)
    ]
    return "\n".join(f"{path} {change_stamp(path)}" for path in (directory / DRAFT_FILE, *found))


def _files_in(entry: FolderEntry[Location]) -> list[Location]:
    return [
        found.path
        for found in (walk_files(entry.path, leftovers=True) if entry.kind == "folder" else [entry])
    ]


def open_file(directory: Location, name: str) -> BinaryIO:
    """Open a file that trustees may download; `name` is untrusted."""
    is_plain = _RECORD_OR_ACT.fullmatch(name) and not is_leftover(name)
    if not is_plain and name not in exported_names(directory, towards=name):
        raise absent()
    path = directory
    for part in name.split("/"):
        if is_link(path := path / part):
            raise absent()
    try:
        return open_plain(path)
    except WrongFile:
        raise absent() from None
