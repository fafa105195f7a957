# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of files that an election's server offers, with names that are safe to write below a folder.

Spec: EXC-4, RMT-20
"""

from __future__ import annotations

import json
import math
import os
import re
import shutil
from collections.abc import Collection
from pathlib import Path
from typing import Final, NamedTuple

from evote.errors import CouldNotCheck
from evote.office.remote_client.http_connection import unusable_answer
from evote.office.review.ballot_box_size import MAX_TOTAL_BYTES
from evote.phrases import printable
from evote.storage.election.record_folder import max_file_bytes
from evote.storage.election.unsealed_key_record_reader import CEREMONY_FILES
from evote.storage.file_location_type import Location
from evote.storage.files import is_leftover, storing

MAX_LISTING_BYTES: Final = 32 << 20
MAX_FILES: Final = 200_000
_GIB: Final = 1 << 30
_MAX_OFF_DISK: Final = 16 * _GIB
_PART: Final = r"/[A-Za-z0-9](?:[A-Za-z0-9._-]{0,198}[A-Za-z0-9_-])?"  # Windows drops a final dot
_NAME: Final = re.compile(
    rf"manifest\.json|ceremony/(?:{'|'.join(map(re.escape, CEREMONY_FILES))})"
    rf"|(?:record|acts|draws)(?:{_PART}){{1,8}}|inbox(?:{_PART}){{2}}"
)
_WINDOWS_DEVICE: Final = re.compile(r"/(?:con|prn|aux|nul|com[0-9]|lpt[0-9])(?:[./]|$)", re.IGNORECASE)
_MAX_NAME_LENGTH: Final = 240
_TAG: Final = re.compile(r"[!-~]{1,128}")


class ListedFile(NamedTuple):
    """A file on the server: its size in bytes, and a tag that changes with its content."""

    size: int
    tag: str


def is_exported_name(name: str) -> bool:
    """Tell whether a relative path is one that an export may hold, and that cannot leave the copy's folder."""
    return (
        len(name) <= _MAX_NAME_LENGTH
        and _NAME.fullmatch(name) is not None
        and not is_leftover(name)
        and not (os.name == "nt" and _WINDOWS_DEVICE.search(name))
    )


def _can_coexist(names: Collection[str]) -> bool:
    """Tell whether no name is another's folder, or the same as another on a disk that ignores case."""
    folded = {name.lower() for name in names}
    folders = {name[:end] for name in folded for end, character in enumerate(name) if character == "/"}
    return len(folded) == len(names) and folded.isdisjoint(folders)


def parse_listing(data: bytes) -> dict[str, ListedFile]:
    """Parse the untrusted answer to `GET files`.

    Raises:
        CouldNotCheck: It is malformed, names a file that no export holds, or exceeds a limit (RMT-20).
    """
    try:
        found = json.loads(data) if len(data) <= MAX_LISTING_BYTES else None
    except (ValueError, RecursionError):
        found = None
    if not isinstance(found, dict) or len(found) > MAX_FILES:
        raise unusable_answer("files")
    listing = {}
    for name, entry in found.items():
        match entry:
            case {"size": int(size), "tag": str(tag)} if (
                0 <= size <= max_file_bytes(name) and _TAG.fullmatch(tag) and is_exported_name(name)
            ):
                listing[name] = ListedFile(size, tag)
            case _:
                raise unusable_answer("files")
    if not _can_coexist(listing):
        raise unusable_answer("files")
    if (total := sum(file.size for file in listing.values())) > MAX_TOTAL_BYTES:
        raise CouldNotCheck(
            "The server offers {size} GiB, but at most {most} GiB are fetched. Ask the organiser for a copy on a disk, "
            "made with evote export.",
            size=math.ceil(total / _GIB),
            most=MAX_TOTAL_BYTES // _GIB,
            check="RMT-20",
        )
    return listing


def verify_room(copy: Location, size: int) -> None:
    """Refuse a download that would fill the trustee's disk or memory, before any of it is fetched (RMT-20)."""
    if size <= _GIB:
        return
    with storing(copy):
        room = max(0, shutil.disk_usage(copy).free - _GIB) if isinstance(copy, Path) else _MAX_OFF_DISK
    if size > room:
        raise CouldNotCheck(
            "The download takes {size} GiB, but {folder} has room for {room} GiB. Keep the copy on a larger disk.",
            size=math.ceil(size / _GIB),
            folder=printable(copy),
            room=room // _GIB,
            check="RMT-20",
        )
