# SPDX-License-Identifier: GPL-3.0-or-later
"""Warning of an election folder on a network file system, where neither locks nor SQLite can be relied on.

Spec: BOX-12
"""

from __future__ import annotations

import os
import re
from contextlib import suppress
from functools import lru_cache
from pathlib import Path
from typing import Final

from evote.notices import notice
from evote.phrases import printable
from evote.storage.location import Location

MOUNTS: Final = Path("/proc/self/mounts")
_REMOTE: Final = re.compile(
    r"nfs4?|cifs|smb3|smbfs|9p|afs|ceph|lustre|davfs|vboxsf|fuse\.(sshfs|rclone|glusterfs|s3fs|gcsfuse|gvfsd-fuse)"
)


def warn_if_remote(folder: Location) -> None:
    """Warn once if a folder is on a network file system (Linux only)."""
    if isinstance(folder, Path):  # only a file system has mounts
        _warn_once(folder)


@lru_cache(64)
def _warn_once(folder: Path) -> None:
    kind = ""
    with suppress(OSError):  # no mount table on this system
        place, depth = folder.resolve(), 0
        for line in MOUNTS.read_bytes().splitlines():
            _, point, system = line.split(b" ")[:3]
            mounted = Path(
                os.fsdecode(re.sub(rb"\\([0-7]{3})", lambda found: bytes([int(found[1], 8)]), point))
            )
            if len(mounted.parts) >= depth and place.is_relative_to(mounted):
                kind, depth = os.fsdecode(system), len(mounted.parts)
    if _REMOTE.fullmatch(kind):
        notice(
            "{folder} is on a network file system ({kind}), where ballots can be lost; move the election "
            "to a local disk.",
            folder=printable(folder),
            kind=kind,
        )
