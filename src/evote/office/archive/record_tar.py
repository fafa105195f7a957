# SPDX-License-Identifier: GPL-3.0-or-later
"""`record.tar` as a seekable file that is never stored, with the bytes that `pack_record` writes.

Spec: ARC-4
"""

from __future__ import annotations

import tarfile
from collections.abc import Callable, Mapping
from io import BytesIO
from typing import BinaryIO

from evote._internal.joined_file import join_parts
from evote.office.archive.writer import regular_files, tar_member
from evote.office.endings import end_of_voting
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import file_info, open_plain


def open_record_tar(directory: Location) -> BinaryIO:
    """Open `record.tar` of an election's folder."""
    files = {
        f"record/{name}": path for name, path in sorted(regular_files(ElectionFolder(directory).record.path))
    }
    sizes = {name: info.size for name, path in files.items() if (info := file_info(path))}
    return open_tar(sizes, end_of_voting(directory), lambda name: open_plain(files[name]))


def open_tar(sizes: Mapping[str, int], time: int, open_file: Callable[[str], BinaryIO]) -> BinaryIO:
    """Open a tar file of the files that have these names and sizes. Each is opened when it is read."""
    files = list(sizes.items())
    parts = []
    for size in sizes.values():
        parts += [tarfile.BLOCKSIZE, size, -size % tarfile.BLOCKSIZE]
    end = 2 * tarfile.BLOCKSIZE
    parts.append(end + -(sum(parts) + end) % tarfile.RECORDSIZE)

    def open_part(index: int) -> BinaryIO:
        number, part = divmod(index, 3)  # each file has a header, its contents, and padding
        if number == len(files) or part == 2:
            return BytesIO(bytes(parts[index]))
        name, size = files[number]
        if part == 0:
            return BytesIO(tar_member(name, size, time).tobuf(tarfile.USTAR_FORMAT))
        return open_file(name)

    return join_parts(parts, open_part)
