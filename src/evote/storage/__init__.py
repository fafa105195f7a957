# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an election's files are kept: a folder, memory, or a storage of your own.

Spec: STO
"""

from evote.storage.file_location_type import Location, LocationLike, RecordSource, StoragePath
from evote.storage.file_lock import require_posix
from evote.storage.files import (
    copy_files,
    exists,
    file_names,
    hold_lock,
    is_file,
    is_folder,
    make_folder,
    move,
    open_plain,
    paths_in,
    read_bounded,
    read_files,
    remove_file,
    remove_tree,
    try_lock,
    write_durably,
)
from evote.storage.folder import FolderStorage
from evote.storage.interface import AcquireLock, FileInfo, FileKind, Storage
from evote.storage.memory import MemoryStorage

__all__ = [
    "AcquireLock", "FileInfo", "FileKind", "FolderStorage", "Location", "LocationLike", "MemoryStorage",
    "RecordSource", "Storage", "StoragePath", "copy_files", "exists", "file_names", "hold_lock", "is_file",
    "is_folder", "make_folder", "move", "open_plain", "paths_in", "read_bounded", "read_files", "remove_file",
    "remove_tree", "require_posix", "try_lock", "write_durably",
]  # fmt: skip
