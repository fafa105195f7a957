# SPDX-License-Identifier: GPL-3.0-or-later
"""Which names a record or an archive of any election can have, before its manifest is read.

Spec: REC-1, ARC-1, RCV-2
"""

from __future__ import annotations

import re
from typing import Final

from evote._core.record import paths
from evote._core.record.archive import ARCHIVE_README, CONTENTS
from evote._core.record.log_tiles import CHECKPOINT, is_tile_path

_SINGLE_FILES: Final = frozenset(
    {
        *paths.SET_UP_FILES,
        *(paths.SEAL, paths.CIRCLE, paths.OPEN, paths.CLOSE, paths.MINUTES, paths.END),
        *(paths.README, paths.CLOSING_CHECKPOINT, CHECKPOINT),
    }
)
_OF_DOCUMENTS: Final = "amendments|destroyed|events|lots|minutes|paper|results|seats|shares|sums"
_PART: Final = "/[A-Za-z0-9][A-Za-z0-9._-]*"
_FILE: Final = re.compile(rf"(?:{_OF_DOCUMENTS})(?:{_PART}){{1,2}}\.json|professions{_PART}")
_FOLDER: Final = re.compile(rf"(?:{_OF_DOCUMENTS}|ballots|checkpoints|professions|tile)(?:{_PART})*")
_BESIDE_THE_RECORD: Final = re.compile(
    rf"(?:documents|election|operations|sealed|statements|superseded)(?:{_PART})*"
)
_MAX_LENGTH: Final = 250  # of a path in an archive's contents


def could_be_in_record(name: str, *, is_folder: bool) -> bool:
    """Tell whether a record can have this untrusted path."""
    if len(name) > _MAX_LENGTH:
        return False
    if is_folder:
        return _FOLDER.fullmatch(name) is not None
    return name in _SINGLE_FILES or is_tile_path(name) or _FILE.fullmatch(name) is not None


def could_be_in_archive(name: str, *, is_folder: bool) -> bool:
    """Tell whether an archive can have this untrusted path."""
    if name.startswith("record/"):
        return could_be_in_record(name.removeprefix("record/"), is_folder=is_folder)
    if name in (("record",) if is_folder else (CONTENTS, ARCHIVE_README)):
        return True
    return len(name) <= _MAX_LENGTH and _BESIDE_THE_RECORD.fullmatch(name) is not None
