# SPDX-License-Identifier: GPL-3.0-or-later
"""What everybody may download of a board: its record, the record's archive, and the results. None needs the secret.

`public` is always the board's public table: a dict, an `SqlTable`, or a view of one.

Spec: DOC-3, ARC-4, BBD-12
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from io import SEEK_END
from typing import BinaryIO, Final

from evote.board.tables import RECORD
from evote.board.transactions import changed_row_error, open_in, sizes_in
from evote.errors import CouldNotCheck, EncodingError, VerificationError
from evote.office.archive.record_tar import open_tar
from evote.office.documents.render import lay_out_documents, notice_missing_pdf, typeset
from evote.office.endings import end_of_voting
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import StoragePath
from evote.verify.report import no_progress
from evote.web._board.row_storage import RowStorage

LAYOUTS: Final = "layouts/"
"""Among the results, the minutes that await the typesetter, so that another attempt need not verify the record."""


def folder_of(public: Mapping[str, bytes]) -> StoragePath:
    """Return a live view of the record and the proposed acts, laid out as in an election's folder."""
    return StoragePath(RowStorage(public))


def record_of(public: Mapping[str, bytes]) -> RecordFolder:
    """Return a live view of the record. It reads nothing yet, and `open_plain` streams its files."""
    return RecordFolder(StoragePath(RowStorage(public, RECORD)))


def render_results(public: Mapping[str, bytes]) -> dict[str, bytes] | None:
    """Verify the record row by row, and return the minutes and tables by file name; None if it is invalid.

    If the typesetter dies, a notice says that the PDF is missing, and its layout is returned under `LAYOUTS`.

    Raises:
        StateError: Nothing is sealed (ACT-1), or the count is not finished (DOC-4).
        CouldNotCheck: The database or the machine has failed.
    """
    try:
        files, layouts, verified = lay_out_documents(folder_of(public), 1, no_progress)
    except (EncodingError, VerificationError):  # it is too damaged to be laid out
        return None
    if not verified:
        return None
    try:
        for stem in list(layouts):
            files |= typeset(layouts[stem], stem)
            del layouts[stem]
    except CouldNotCheck as error:
        notice_missing_pdf(error.phrase)
    return files | {f"{LAYOUTS}{stem}.json": json.dumps(layout).encode() for stem, layout in layouts.items()}


def open_archive(public: Mapping[str, bytes]) -> BinaryIO:
    """Open `record.tar` of a vote that is over, as `Office.pack_record` writes it. It is seekable, and never stored.

    Reading raises `CouldNotCheck` if a row has gone, or has another length, since this call.
    """
    time = end_of_voting(folder_of(public))
    sizes = sizes_in(public, RECORD)  # a row's name is also its name in the archive
    return open_tar(sizes, time, lambda name: _open_unchanged(public, name, sizes[name]))


def _open_unchanged(public: Mapping[str, bytes], name: str, size: int) -> BinaryIO:
    try:
        file = open_in(public, name)
    except KeyError:
        raise changed_row_error(name) from None
    if file.seek(0, SEEK_END) != size:
        file.close()
        raise changed_row_error(name)
    return file
