# SPDX-License-Identifier: GPL-3.0-or-later
"""Tracking share files written to a common folder until each is handed to its trustee."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final, cast

from evote.board.ceremony_folder import ceremony_folder, is_key_dealt, read_keys
from evote.clock import Clock, system_clock
from evote.errors import REFUSALS, CouldNotCheck, EvoteError, ParameterError, WrongFile
from evote.manifest import Draft
from evote.notices import notice
from evote.office.ceremony.dealing import SealedDeal, save_deal
from evote.office.ceremony.share_files import create_share_file, destroy_share_file
from evote.phrases import printable
from evote.record.keys import KeyShareFile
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
from evote.storage.location import Location, is_within

_NOTE: Final = "shares-folders"
_MOST_BYTES: Final = 1 << 20


def record_common_folder(directory: Location, folder: Location) -> None:
    """Remember a folder into which all share files are about to be written."""
    if not isinstance(folder, Path):  # only a path can be found again by a later process
        return
    folders = {*common_folders(directory), folder.absolute()}
    write_durably(ceremony_folder(directory) / _NOTE, b"\0".join(sorted(map(os.fsencode, folders))))


def common_folders(directory: Location) -> list[Path]:
    """Return the folders into which all share files of some deal were written."""
    path = ceremony_folder(directory) / _NOTE
    names = read_bounded(path, _MOST_BYTES).split(b"\0") if is_file(path) else []
    return [Path(os.fsdecode(name)) for name in names if name]


def read_share_files(folder: AnyLocation) -> Iterator[tuple[AnyLocation, KeyShareFile]]:
    """Read the share files in a folder, skipping other files."""
    for path in paths_in(folder, "*.share", leftovers=True):
        with suppress(*REFUSALS):
            yield path, read_document(path, KeyShareFile)


def unclaimed_share_files(directory: Location) -> dict[Path, KeyShareFile]:
    """Return the current key's share files that are still in a common folder this user can read."""
    found: dict[Path, KeyShareFile] = {}
    for folder in common_folders(directory) if is_key_dealt(directory) else ():
        try:
            keys = read_keys(directory).digest()
            found |= {path: file for path, file in read_share_files(folder) if file.header.keys == keys}
        except EvoteError as error:  # another user's folder must not stop the election
            notice("Could not check whether the share files are still in one folder: {reason}", reason=error)
    return found


def write_share(file: KeyShareFile, folder: AnyLocation) -> AnyLocation:
    """Write a share file and read it back (KEY-9), without overwriting one from another deal."""
    data, path = file.to_bytes(), folder / f"{file.header.trustee}.share"
    if exists(path) and not holds(path, data):
        path = folder / f"{file.header.trustee}-{file.header.keys.hex()[:8]}.share"
    write_durably(path, data, mode=0o600)
    if not holds(path, data):
        raise CouldNotCheck(
            "{path} did not read back correctly; use another stick.", path=printable(path), check="KEY-9"
        )
    return cast("AnyLocation", path)


def hand_over(
    source: Location, file: KeyShareFile, folder: AnyLocation, take: Callable[[AnyLocation], object] = str
) -> AnyLocation:
    """Move a share file to its trustee's folder; once `take` has returned, overwrite the one that is left behind.

    Raises:
        ParameterError: The destination is the source folder or is inside it (KEY-9).
    """
    if is_within(folder, source.parent):
        raise ParameterError(
            "This is the common folder; choose one on the trustee's own stick.", check="KEY-9"
        )
    path = write_share(file, folder)
    take(path)
    destroy_share_file(source)
    return path


def hand_out_together(
    directory: Location, dealt: SealedDeal, shares: Location, actor: str, *, clock: Clock = system_clock
) -> None:
    """Write all share files, then save the deal. If it is not saved, the files are removed."""
    make_folder(shares)
    record_common_folder(directory, shares)
    written = []
    try:
        for trustee, file in dealt.files.items():
            create_share_file(shares / f"{trustee}.share", file)
            written.append(shares / f"{trustee}.share")
        save_deal(directory, dealt.record, actor=actor, clock=clock)
    except BaseException:
        if not is_key_dealt(directory) or read_keys(directory) != dealt.record:
            for path in written:
                remove_file(path)
        raise


def verify_no_share_files(draft: Draft, shares: Location) -> None:
    """Refuse a folder that holds share files: those of another key would be lost."""
    for _, member in draft.policy.members:
        if exists(path := shares / f"{member.id}.share"):
            raise WrongFile(
                "{path} exists and may be needed; choose an empty folder.", path=path, check="KEY-9"
            )
