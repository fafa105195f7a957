# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting that an SQLite file was replaced or modified while in use.

Spec: BOX-2, BOX-4
"""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path

from evote.storage.files import is_file
from evote.storage.inherit_folder_owner import open_owned


class FileFingerprint:
    """An SQLite file's inode, size and time after the service's last write, saved to detect writes by others.

    They are kept in its lock file, and used under that lock.
    """

    def __init__(self, path: Path, lock: Path) -> None:
        self._path = path
        self._lock = lock

    def _read_metadata(self) -> bytes:
        found = self._path.stat()
        return f"{found.st_dev} {found.st_ino} {found.st_size} {found.st_mtime_ns}\n".encode()

    def is_current(self) -> bool:
        """Tell whether the SQLite file is unchanged since the voting service last wrote to it."""
        return self._lock.read_bytes() == self._read_metadata()

    def renew(self) -> None:
        """Save the SQLite file's current inode, size and time as its fingerprint.

        If the disk is full, the file counts as written by others.
        """
        with suppress(OSError):  # the next writer will recount
            self._lock.write_bytes(self._read_metadata())


def create_private_file(path: Path) -> None:
    """Create an owner-only file if it is missing.

    An existing file is not opened, because closing it would drop this process's SQLite locks.
    """
    if not is_file(path):
        os.close(open_owned(path))
