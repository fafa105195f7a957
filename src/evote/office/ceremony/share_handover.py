# SPDX-License-Identifier: GPL-3.0-or-later
"""Delivering share files: to each trustee's USB drive, or to a common folder from which each takes their own."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final, cast

from evote._core.manifest.draft import Draft
from evote._core.record.key_share import KeyShareFile
from evote.errors import REFUSALS, CouldNotCheck, EvoteError, ParameterError, WrongFile
from evote.notices import notice
from evote.office.ceremony.replaced_keys import copy_notes
from evote.office.ceremony.share_files import create_share_file, destroy_share_file
from evote.office.ceremony.share_locations import notes_folder
from evote.phrases import printable
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.election.received_copy import is_copy
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.storage.file_location_type import Location, is_within
from evote.storage.files import (
    AnyLocation,
    exists,
    holds,
    is_file,
    make_folder,
    paths_in,
    read_bounded,
    read_document,
    remove_file,
    write_durably,
)

_FOLDER_LIST: Final = "shares-folders"
_MAX_LIST_BYTES: Final = 1 << 20
ShareWriter = Callable[[KeyShareFile], Location]
"""Stores one trustee's encrypted share file, and returns where."""


def record_common_folder(directory: Location, folder: Location) -> None:
    """Remember a folder that will receive all trustees' key share files, so as to warn while they stay together."""
    if not isinstance(folder, Path):  # only a path can be found again by a later process
        return
    names = sorted(map(os.fsencode, {*common_folders(directory), folder.absolute()}))
    try:
        write_durably(notes_folder(directory) / _FOLDER_LIST, b"\0".join(names))
    except EvoteError as error:
        if not is_copy(directory):
            raise
        # A copy's notes are kept in the user's home, which a dealer's machine may not let them write.
        notice("Could not note where the share files are, so no reminder will come: {reason}", reason=error)


def common_folders(directory: Location) -> list[Path]:
    """Return the folders into which all trustees' key share files were written together, for any key of an election."""
    path = notes_folder(directory) / _FOLDER_LIST
    names = read_bounded(path, _MAX_LIST_BYTES).split(b"\0") if is_file(path) else []
    return [Path(os.fsdecode(name)) for name in names if name]


def read_share_files(folder: AnyLocation) -> Iterator[tuple[AnyLocation, KeyShareFile]]:
    """Yield the path and contents of each key share file in a folder, skipping other files."""
    for path in paths_in(folder, "*.share", leftovers=True):
        with suppress(*REFUSALS):
            yield path, read_document(path, KeyShareFile)


def unclaimed_share_files(directory: Location) -> dict[Path, KeyShareFile]:
    """Return the current key's share files that trustees have not yet taken from the folder they were written to.

    Folders that this user cannot read are skipped.
    """
    found: dict[Path, KeyShareFile] = {}
    if not is_key_dealt(directory):
        return found
    for folder in common_folders(directory):
        try:
            keys = read_keys(directory).digest()
            found |= {path: file for path, file in read_share_files(folder) if file.header.keys == keys}
        except EvoteError as error:  # another user's folder must not stop the election
            notice("Could not check whether the share files are still in one folder: {reason}", reason=error)
    return found


def write_share(file: KeyShareFile, folder: AnyLocation) -> AnyLocation:
    """Write a trustee's key share file into a folder, check it by reading it back (KEY-9), and return its path.

    A share file of another key in that folder is kept.
    """
    verify_outside_record(folder)
    data = file.to_bytes()
    path = folder / f"{file.header.trustee}.share"
    if exists(path) and not holds(path, data):
        path = folder / f"{file.header.trustee}-{file.header.keys.hex()[:8]}.share"
    write_durably(path, data, mode=0o600)
    if not holds(path, data):
        raise CouldNotCheck(
            "{path} did not read back correctly; use another stick.", path=printable(path), check="KEY-9"
        )
    return cast("AnyLocation", path)


def hand_over(
    source: Location,
    file: KeyShareFile,
    folder: AnyLocation,
    on_written: Callable[[AnyLocation], object] = str,
) -> AnyLocation:
    """Move a key share file from the folder that holds everybody's to its trustee's own; return the new path.

    The original is overwritten only after `on_written` has been called with that path and has returned.

    Raises:
        ParameterError: The destination is the source folder or is inside it (KEY-9).
    """
    if is_within(folder, source.parent):
        raise ParameterError(
            "This is the common folder; choose one on the trustee's own stick.", check="KEY-9"
        )
    path = write_share(file, folder)
    copy_notes(source, path)
    on_written(path)
    destroy_share_file(source)
    return path


@contextmanager
def common_folder_writer(directory: Location, draft: Draft, folder: Location) -> Iterator[ShareWriter]:
    """Yield a function that writes all trustees' key share files into one folder.

    If the block fails before their key is saved as the election's, the files are removed again.

    Raises:
        WrongFile: The folder already holds a trustee's share file, which may be needed for another key (KEY-9).
        ParameterError: The folder is in a public record (REC-1).
    """
    verify_outside_record(folder)
    for _, member in draft.policy.members:
        if exists(path := folder / f"{member.id}.share"):
            raise WrongFile(
                "{path} exists and may be needed; choose an empty folder.", path=path, check="KEY-9"
            )
    if is_copy(directory) and is_within(folder, directory):
        notice(
            "The share files go into this copy of the election. Remove them before it is passed on: {folder}",
            folder=printable(folder),
        )
    written: dict[Location, bytes] = {}  # file -> digest of its key

    def write(file: KeyShareFile) -> Location:
        if not written:
            make_folder(folder)
            record_common_folder(directory, folder)
        create_share_file(path := folder / f"{file.header.trustee}.share", file)
        written[path] = file.header.keys
        return path

    try:
        yield write
    except BaseException:
        for path, key in written.items():
            if not is_key_dealt(directory) or read_keys(directory).digest() != key:
                remove_file(path)
        raise
