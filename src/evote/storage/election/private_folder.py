# SPDX-License-Identifier: GPL-3.0-or-later
"""The subfolder of an election that holds the office's secrets.

Spec: BOX-12, ANS-5
"""

from __future__ import annotations

import os
import re
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Final

from evote.errors import StateError
from evote.notices import notice
from evote.phrases import printable
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_folder
from evote.storage.private_folder_permissions import protect

MOUNTS: Final = Path("/proc/self/mounts")
_REMOTE: Final = re.compile(
    r"nfs4?|cifs|smb3|smbfs|9p|afs|ceph|lustre|davfs|vboxsf|fuse\.(sshfs|rclone|glusterfs|s3fs|gcsfuse|gvfsd-fuse)"
)


def private_folder(directory: Location) -> Location:
    """Return an election folder's `private` subfolder, which holds the office's secrets, restricted to its owner.

    Raises `StateError` if there is none, as for a record, a trustee's copy or a mistyped path (BOX-12).

    Spec: ANS-5
    """
    private = ElectionFolder(directory).private
    if not is_folder(private):
        raise StateError(
            "{directory} is not the office's election folder: it has no private/. Nothing was written.",
            directory=printable(directory),
            check="BOX-12",
        )
    protect(private)
    warn_if_remote(private)
    return private


def warn_if_remote(folder: Location) -> None:
    """Warn once if a folder is on a network file system (Linux only), where locks and SQLite are unreliable."""
    if isinstance(folder, Path):  # only a file system has mounts
        _warn_once(folder)


@lru_cache(64)
def _warn_once(folder: Path) -> None:
    kind = ""
    with suppress(OSError):  # no mount table on this system
        place, depth = folder.resolve(), 0
        for line in MOUNTS.read_bytes().splitlines():
            _, point, system = line.split(b" ")[:3]
            unescaped = re.sub(rb"\\([0-7]{3})", lambda found: bytes([int(found[1], 8)]), point)
            mounted = Path(os.fsdecode(unescaped))
            if len(mounted.parts) >= depth and place.is_relative_to(mounted):
                kind, depth = os.fsdecode(system), len(mounted.parts)
    if _REMOTE.fullmatch(kind):
        notice(
            "{folder} is on a network file system ({kind}), where ballots can be lost; move the election "
            "to a local disk.",
            folder=printable(folder),
            kind=kind,
        )
