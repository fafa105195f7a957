# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the files that a user asks for out of a public record, which would publish them and then fail verification.

Spec: REC-1
"""

from __future__ import annotations

import os
from pathlib import Path

from evote._core.record import paths
from evote._core.record.log_tiles import CHECKPOINT
from evote.errors import CouldNotCheck, ParameterError
from evote.phrases import printable
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file


def verify_outside_record(path: Location) -> None:
    """Raise `ParameterError` if a path on a disk lies in any election's record, even one that is not sealed yet."""
    if not isinstance(path, Path):
        return
    # Both spellings, since a link may lead into a record, and `record` may itself be a link.
    for place in (Path(os.path.abspath(path)), Path(os.path.realpath(path))):  # noqa: PTH100
        if any(map(_is_record, (place, *place.parents))):
            raise ParameterError(
                "{path} is in an election's public record; choose a place outside it.",
                path=printable(path),
                check="REC-1",
            )


def _is_record(folder: Path) -> bool:
    try:
        if folder == ElectionFolder(folder.parent).record.path and is_file(folder.parent / DRAFT_FILE):
            return True
        return is_file(folder / paths.SEAL) and is_file(folder / CHECKPOINT)
    except CouldNotCheck as error:
        # A folder above the working directory may be closed to this user, and a relative path still works.
        if isinstance(error.__context__, PermissionError):
            return False
        raise
