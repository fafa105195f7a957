# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening a file of the public record, for the web API.

Spec: WEB-5
"""

from __future__ import annotations

import io
from functools import partial
from typing import BinaryIO

from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import MAX_ENTRY_BUNDLE_BYTES, narrow_tile, widen_path
from evote.errors import NoRecord, ParameterError, TooEarly, WrongFile
from evote.office.box.service import BallotBox
from evote.phrases import printable
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import LocationLike
from evote.storage.files import open_plain
from evote.web.errors import NotFound
from evote.web.served_interfaces import ServedBox


def record_to_serve(box: BallotBox, location: LocationLike) -> RecordFolder:
    """Return the box's record or a copy of it, or raise `ParameterError`: otherwise voters would find the mistake."""
    record = RecordFolder(location)
    own = box._opened.record  # noqa: SLF001 - `public` cannot be read before the sealing
    if record.path == own.path:
        return record
    try:
        record.verify_is_record()
    except TooEarly:  # a box may be served before its election is sealed
        pass
    except NoRecord as error:
        raise ParameterError(error.phrase, argument="record", check="WEB-5") from None
    if _seal_of(record) != _seal_of(own):
        raise ParameterError(
            "{folder} is not the record of this ballot box; give {record}.",
            folder=printable(record.path),
            record=printable(own.path),
            argument="record",
            check="WEB-5",
        )
    return record


def _seal_of(record: RecordFolder) -> bytes:
    return record.bytes_of(paths.SEAL) if record.has(paths.SEAL) else b""


def open_record_file(record: RecordFolder, name: str) -> BinaryIO:
    """Open a file of the public record, rebuilding a superseded partial Merkle tile."""
    try:
        return open_plain(record.path / name)
    except WrongFile:
        data = record.while_still(partial(_earlier_tile, record, name)) if name.startswith("tile/") else b""
        if not data:
            raise NotFound from None
        return io.BytesIO(data)


def open_amendment(box: ServedBox, name: str) -> BinaryIO:
    """Open an amendment where the record is not served. Without them, no device could check a receipt (REF-6)."""
    for amendment in box.public.amendments:
        if name == paths.amendment_path(amendment.number):
            return io.BytesIO(amendment.to_bytes())
    raise NotFound


def _earlier_tile(record: RecordFolder, name: str) -> bytes:
    """Rebuild a partial tile (a file of Merkle hashes) that an earlier log checkpoint had; empty if there is none.

    C2SP tlog-tiles requires this.
    """
    wide = widen_path(name, Checkpoint.from_text(record.head().decode() + "\n").size)
    return b"" if wide == name else narrow_tile(record.bytes_of(wide, MAX_ENTRY_BUNDLE_BYTES), wide, name)
