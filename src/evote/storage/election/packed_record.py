# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the record in a downloaded tar file.

Spec: RCV-2
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from evote._core.record import paths
from evote._core.record.archive import CONTENTS, Archive
from evote._core.record.log_tiles import CHECKPOINT
from evote.errors import CouldNotCheck, NoRecord, VerificationError
from evote.notices import notice
from evote.phrases import printable
from evote.storage.election.packing_mistakes import is_only_badly_packed
from evote.storage.file_location_type import Location, RecordSource, StoragePath, as_location, name_below
from evote.storage.files import exists, is_file, is_leftover, open_plain, read_document, storing, walk_files
from evote.storage.tar_headers import DamagedTar, is_tar
from evote.storage.tar_storage import TarStorage, refused_member

_HEADER_BYTES: Final = 512  # A tar header is one block of this size.
_RECORD: Final = "record"


def open_if_packed(source: RecordSource) -> Location:
    """Return a record's folder: the one inside `source` if that is a tar file on a disk, else `source` itself.

    Raises:
        NoRecord: It is a file, but no tar file with a record (ACT-1).
        VerificationError: Unpacking it could write something else than a record or an archive (RCV-2).
        CouldNotCheck: It is cut short, damaged or badly packed (RCV-2), or cannot be read.
    """
    path = as_location(source)
    if not isinstance(path, Path) or not is_file(path):
        return path
    try:
        return _open_packed(path)
    except VerificationError as error:
        if error.check != "RCV-2" or not is_only_badly_packed(path):
            raise
    raise CouldNotCheck(
        "{path} was packed with hidden files of macOS, or without the record's own folder. Ask its publisher to "
        "remove any such files, and to pack it again with: python -m tarfile -c record.tar record",
        path=printable(path),
        check="RCV-2",
    )


def _open_packed(path: Path) -> Location:
    storage = _open_tar(path)
    top = StoragePath(storage)
    if is_file(top / CONTENTS) and not exists(top / paths.SEAL):
        _verify_all_are_listed(top)
        notice(
            "{path} is an archive, of which only the record is read. For the rest, run: evote archive verify {path}",
            path=printable(path),
        )
        top = StoragePath(storage.below(_RECORD))
    if not any(exists(top / name) for name in (paths.SEAL, paths.KEYS, CHECKPOINT)):
        raise NoRecord("{path} holds no record in its top folder.", path=printable(path), check="ACT-1")
    for name in _file_names(top):
        if is_leftover(name):  # a verdict on a folder does not cover these, and says so
            raise refused_member(
                "The tar file holds {name}, which is no part of a record; get the file as it was published.",
                name,
            )
    return top


def _open_tar(path: Path) -> TarStorage:
    with open_plain(path) as file, storing(path):
        start = file.read(_HEADER_BYTES)
    if not is_tar(start):
        raise NoRecord(
            "{path} is neither a record's folder nor an uncompressed tar file. If it is compressed or zipped, "
            "unpack it into a new, empty folder; otherwise get it again.",
            path=printable(path),
            check="ACT-1",
        )
    try:
        return TarStorage.open(path)
    except DamagedTar:
        raise CouldNotCheck(
            "{path} is cut short or damaged; download or copy it again.", path=printable(path), check="RCV-2"
        ) from None


def _verify_all_are_listed(archive: StoragePath) -> None:
    listed = {CONTENTS, *(file.path for file in read_document(archive / CONTENTS, Archive).files)}
    for name in _file_names(archive):
        if name not in listed:
            raise refused_member("{name} is not in the contents list.", name)


def _file_names(folder: StoragePath) -> list[str]:
    return [name_below(folder, entry.path) for entry in walk_files(folder, leftovers=True)]
