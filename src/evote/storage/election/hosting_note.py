# SPDX-License-Identifier: GPL-3.0-or-later
"""The note in a commissioner's folder that its election is meant for a site's database, or has gone there.

Spec: BBD-24
"""

from __future__ import annotations

from typing import Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Bytes
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document, remove_file, write_durably


class HostingNote(Document):
    """Where an election is, or will be.

    Attributes:
        url: The address of its voters' page, without a final slash.
        source: A random mark, which the vote in the database has too. It is empty until the first attempt to host.
        is_hosted: Whether a database has had it.
    """

    type: Literal["evote/hosting-note"] = "evote/hosting-note"
    version: Literal[1] = 1
    url: str
    source: Bytes = b""
    is_hosted: bool = False


def _path(directory: Location) -> Location:
    return ElectionFolder(directory).private / "hosting.json"


def read_hosting_note(directory: Location) -> HostingNote | None:
    """Return a folder's note, if it has one."""
    return read_document(_path(directory), HostingNote) if is_file(_path(directory)) else None


def write_hosting_note(directory: Location, note: HostingNote) -> None:
    """Replace it."""
    write_durably(_path(directory), note.to_bytes(), mode=0o600)


def remove_hosting_note(directory: Location) -> None:
    """Remove it, if there is one."""
    remove_file(_path(directory))
