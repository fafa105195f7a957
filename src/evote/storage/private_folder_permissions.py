# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeping an election's private folder closed to other users of the machine.

ANS-5: Files that root writes into another user's election folder are given to that user. If others can read
`private/`, a command that opens the box or counts restricts the permissions, and where the medium has none the
integrity check raises an alert.

Spec: ANS-5
"""

from __future__ import annotations

import os
import stat
from contextlib import suppress
from pathlib import Path
from typing import Final

from evote.errors import is_about_the_file
from evote.notices import notice
from evote.phrases import printable
from evote.storage.file_location_type import Location
from evote.storage.files import entries_of, is_link, paths_in, unreadable
from evote.storage.inherit_folder_owner import if_supported

_OTHERS: Final = 0o077


def is_exposed(private: Location) -> bool:
    """Tell whether a private folder, or a key in it, is open to other users of this machine."""
    if os.name != "posix" or not isinstance(private, Path):
        return False
    return any(map(_is_open_to_others, (private, *paths_in(private, "*.key"))))


def _is_open_to_others(path: Path) -> bool:
    try:
        return bool(path.stat().st_mode & _OTHERS)
    except OSError as error:
        if is_about_the_file(error):
            return False
        raise unreadable(path, error) from None


def _restrict(path: Path) -> None:
    """Remove other users' permissions on a file or folder, without opening it.

    Opening a database would drop this process's locks on it.
    """
    with if_supported(path), suppress(FileNotFoundError):
        found = path.lstat()
        if found.st_mode & _OTHERS and (stat.S_ISDIR(found.st_mode) or found.st_nlink == 1):
            with suppress(NotImplementedError):  # it has become a link
                path.chmod(stat.S_IMODE(found.st_mode) & ~_OTHERS, follow_symlinks=False)


def protect(private: Location) -> None:
    """If other users can access a folder of secrets, restrict it to its owner, and tell the user."""
    if not isinstance(private, Path) or not is_exposed(private):
        return
    if not is_link(private):  # a link in an untrusted folder may point anywhere
        for entry in entries_of(private):
            if entry.kind == "file":
                _restrict(entry.path)
        _restrict(private)
    if is_exposed(private):
        notice(
            "Others on this machine can read the secrets in {folder}, and that cannot be changed here; move "
            "the election to a disk that supports permissions.",
            folder=printable(private),
        )
    else:
        notice(
            "The secrets in {folder} were open to others on this machine; now only their owner can read them.",
            folder=printable(private),
        )
