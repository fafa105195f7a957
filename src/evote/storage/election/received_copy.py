# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of an election folder: where it comes from, and what makes it unsafe to write to, or to export from.

Spec: RCV-3, RCV-4
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from evote.errors import WrongFile
from evote.phrases import printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import INBOX
from evote.storage.file_location_type import Location
from evote.storage.files import FolderEntry, entries_of, exists, file_info, is_file, walk_files
from evote.storage.shared_folder import SharedFolder, foreign_folder_error

COPIED: Final = (INBOX, DRAFT_FILE, "ceremony", "record", "draws", "acts")
"""What a copy holds; each needs only those before it."""
_WORKED_IN: Final = ("ceremony", "draws", "acts", "expected")
SYNC: Final = ".sync"
SYNC_INDEX: Final = "index.json"


def is_copy_from_server(directory: Location) -> bool:
    """Tell whether a folder was filled from a server, through any link."""
    return is_file(directory / SYNC / SYNC_INDEX)


def verify_safe_to_use(folder: Location) -> None:
    """Refuse an election folder through which a trustee's tool would reach other files, or a database.

    An office's own folder may be shared, and its record may lie elsewhere.

    Raises:
        WrongFile: It holds a link or a special file (EXC-1, EXC-4).
        StateError: It is a copy in a shared folder (RCV-4).
    """
    if not ElectionFolder(folder).is_office:
        verify_not_shared(folder)
    verify_plain(folder)


def verify_plain(folder: Location) -> None:
    """Raise `WrongFile` if an election folder has a link or a special file where tools write (EXC-1, EXC-4)."""
    is_office = ElectionFolder(folder).is_office
    verify_no_links(folder, [INBOX], check="EXC-1")
    verify_no_links(folder, _WORKED_IN if is_office else (*_WORKED_IN, "record"))
    if is_copy(folder):  # whatever else a tool may write into
        verify_no_links(
            folder, [entry.name for entry in entries_of(folder, leftovers=True) if entry.kind == "link"]
        )


def is_copy(folder: Location) -> bool:
    """Tell whether a folder holds an election, and is not the office's own."""
    has_election = exists(folder / DRAFT_FILE) or exists(folder / "record")
    return has_election and not ElectionFolder(folder).is_office


def verify_not_shared(folder: Location) -> None:
    """Raise `StateError` if what is written to a folder would be sent to a database (RCV-4)."""
    if shared := SharedFolder.find(folder):
        raise foreign_folder_error(shared.root)


def verify_no_links(folder: Location, tops: Iterable[str] = COPIED, *, check: str = "EXC-4") -> None:
    """Raise `WrongFile` if these entries of a folder are or hold anything but plain files and folders."""
    for top in tops:
        if (info := file_info(path := folder / top, follow_links=False)) is None:
            continue
        entries = (
            walk_files(path, leftovers=True) if info.kind == "folder" else [FolderEntry(path, top, info.kind)]
        )
        for entry in entries:
            if entry.kind != "file":
                raise WrongFile(
                    "{path} is a symbolic link or a special file; remove it, or use an empty folder.",
                    path=printable(entry.path),
                    check=check,
                    subject=printable(entry.path),
                )
