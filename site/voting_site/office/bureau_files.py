# SPDX-License-Identifier: GPL-3.0-or-later
"""Packs what the bureau's commands need on its own computer."""

from __future__ import annotations

import io
from typing import Final
from zipfile import ZIP_DEFLATED, ZipFile

from evote import RecordFolder
from evote._core.record import paths
from evote.storage.files import file_names

_MAX_FILE_BYTES: Final = 64 << 20


def bureau_zip(record: RecordFolder, attendance: bytes = b"") -> bytes:
    """Return a ZIP file with a sealed election's acts in `record/`, and the bureau's list if it is given.

    It has no ballots, and the log only after the closing, since that may not be public before (WEB-5).
    """
    record.election()  # refuses one that is not sealed
    with ZipFile(packed := io.BytesIO(), "w", ZIP_DEFLATED) as archive:
        for name, data in record.while_still(lambda: _files(record)).items():
            archive.writestr(f"record/{name}", data)
        if attendance:
            archive.writestr("attendance.csv", attendance)
    return packed.getvalue()


def _files(record: RecordFolder) -> dict[str, bytes]:
    names, folders = [paths.SEAL, "manifest.json", "keys.json", paths.OPEN], ["amendments"]
    if record.has(paths.CLOSE):
        names += [paths.CLOSE, "checkpoints/close", "checkpoint"]
        folders.append("tile")
    names = list(filter(record.has, names))
    names += [f"{folder}/{name}" for folder in folders for name in file_names(record.path / folder)]
    return {name: record.bytes_of(name, _MAX_FILE_BYTES) for name in names}
