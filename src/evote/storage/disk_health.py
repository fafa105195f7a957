# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests whether this machine's disks have room and can be written. That concerns no `Storage`."""

from __future__ import annotations

import errno
import os
import tempfile
from pathlib import Path
from typing import Final, NamedTuple

LOW_BYTES: Final = 500_000_000
LOW_FILES: Final = 1000
_TEST_BYTES: Final = 256 << 10  # a few free blocks are not enough for a cast
_NOT_THE_DISK: Final = (errno.ENOENT, errno.ENOTDIR, errno.EMFILE, errno.ENFILE, errno.ENOMEM)


class DiskHealth(NamedTuple):
    """Whether a disk is nearly full, and the error with which it refused a write."""

    is_low: bool
    failure: OSError | None


def measure_disk(folder: Path) -> DiskHealth:
    """Read a folder's free space, and write a file without a name there, which no crash leaves behind."""
    low = False
    try:
        low = is_low(folder)
        with tempfile.TemporaryFile(dir=folder) as file:
            file.write(os.urandom(_TEST_BYTES))  # zeros could be compressed
            file.flush()
            os.fsync(file.fileno())
    except OSError as error:  # the failure is what is measured
        if error.errno not in _NOT_THE_DISK:
            return DiskHealth(low, OSError(error.errno, error.strerror, str(folder)))
    return DiskHealth(low, None)


def is_low(folder: Path, least_bytes: int = 0) -> bool:
    """Tell whether a folder's disk is short of inodes, or has less than `least_bytes` left, by default `LOW_BYTES`."""
    disk = os.statvfs(folder)
    if disk.f_bavail * disk.f_frsize < (least_bytes or LOW_BYTES):
        return True
    return disk.f_files > 0 and disk.f_favail < LOW_FILES


def disk_of(folder: Path) -> int:
    """Return a number that the folders of one file system share; raises a plain `OSError`."""
    return folder.stat().st_dev
