# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising a tar file that is refused only for the way in which an honest person has packed it.

Such a file is never read, since unpacking it would write more than the record. But that is no verdict on the election.

Spec: RCV-2
"""

from __future__ import annotations

import tarfile
from collections.abc import Iterable
from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote._core.record.archive import CONTENTS
from evote._core.record.possible_names import could_be_in_archive, could_be_in_record
from evote.storage.files import open_plain, storing
from evote.storage.tar_headers import DamagedTar, Member, read_members
from evote.storage.tar_storage import MAX_ENTRIES, is_plain_path

_MAX_SPARE: Final = 1000  # macOS adds about one file for each member


def is_only_badly_packed(path: Path) -> bool:
    """Tell whether a tar file's only faults are the files of macOS, or the lack of a top folder."""
    try:
        with open_plain(path) as file, storing(path):
            return _is_only_badly_packed(read_members(file))
    except DamagedTar:
        return False


def _is_only_badly_packed(members: Iterable[Member]) -> bool:
    found: dict[str, bool] = {}  # whether each name is a folder's
    hidden: set[str] = set()
    for member in members:
        is_folder = member.type == tarfile.DIRTYPE
        name = member.name.removeprefix("./")
        if is_folder:
            name = name.removesuffix("/")
            if name in ("", "."):
                continue
        is_plain = member.type in (tarfile.REGTYPE, tarfile.AREGTYPE, tarfile.DIRTYPE) and is_plain_path(name)
        if not is_plain or "\\" in name or name in found or name in hidden:
            return False
        last = name.rpartition("/")[2]
        if not is_folder and (last.startswith("._") or last == ".DS_Store"):
            hidden.add(name)
        elif _is_stray(name, is_folder=is_folder):
            return False
        else:
            found[name] = is_folder
        if len(found) > MAX_ENTRIES or len(hidden) > 2 * len(found) + _MAX_SPARE:
            return False
    for name in (*found, *hidden):  # a folder need not be a member itself
        parent = name.rpartition("/")[0]
        if parent and not found.setdefault(parent, True):
            return False
    if _is_record_or_archive(found):  # without a top folder
        return True
    tops = {name.partition("/")[0] for name in found}
    below = {name.partition("/")[2]: is_folder for name, is_folder in found.items() if "/" in name}
    return bool(hidden) and len(tops) == 1 and _is_record_or_archive(below)


def _is_stray(name: str, *, is_folder: bool) -> bool:
    """Tell whether a name fits neither with nor without a top folder, so that reading can stop."""
    below = name.partition("/")[2]
    if is_folder and not below:
        return False
    tests = (could_be_in_record, could_be_in_archive)
    return not any(test(path, is_folder=is_folder) for test in tests for path in (name, below))


def _is_record_or_archive(names: dict[str, bool]) -> bool:
    if paths.SEAL in names:
        return all(could_be_in_record(name, is_folder=is_folder) for name, is_folder in names.items())
    return CONTENTS in names and all(
        could_be_in_archive(name, is_folder=is_folder) for name, is_folder in names.items()
    )
