# SPDX-License-Identifier: GPL-3.0-or-later
"""Copying the prepared folders from which tests start."""

from __future__ import annotations

import os
import tarfile
from pathlib import Path

DATA_ONLY = {"filter": "data"} if hasattr(tarfile, "data_filter") else {}
"""Options for unpacking a tar file. Python 3.11.2, which Debian 12 has, knows no filters."""


def copy_folder(source: Path | str, target: Path | str) -> Path:
    """Copy a folder into another, which may exist, with modes and times; return the target.

    `shutil.copytree` makes three times as many system calls.
    """
    Path(target).mkdir(parents=True, exist_ok=True)
    with os.scandir(source) as entries:
        for entry in entries:
            (copy_folder if entry.is_dir() else _copy_file)(entry.path, f"{target}/{entry.name}")
    _copy_status(Path(source).stat(), target)
    return Path(target)


def _copy_file(source: str, target: str) -> None:
    with open(source, "rb", buffering=0) as old, open(target, "wb", buffering=1 << 13) as new:  # noqa: PTH123
        status = os.fstat(old.fileno())
        new.write(old.read(status.st_size))
        new.flush()
        _copy_status(status, new.fileno())


def _copy_status(status: os.stat_result, target: Path | str | int) -> None:
    os.chmod(target, status.st_mode)  # noqa: PTH101
    os.utime(target, ns=(status.st_atime_ns, status.st_mtime_ns))
