# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the share files of a deal that was killed before its key was saved, and removing them.

Spec: KEY-P7
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Final

from evote.board.unsealed_key_record_reader import ceremony_folder, is_key_dealt, read_keys
from evote.errors import EvoteError
from evote.notices import notice
from evote.office.ceremony.dealer_key_generation import superseded_keys
from evote.office.ceremony.share_handover import ShareWriter, common_folders, read_share_files
from evote.phrases import Phrase, printable
from evote.record.key_share import KeyShareFile
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, remove_file, write_durably

INTERRUPTED: Final = Phrase(
    "An earlier ceremony stopped before its key was saved, so a new key is made. The share files of that attempt "
    "are useless: keep only the new ones."
)
_FILE: Final = "shares-unsaved"
_MAX_BYTES: Final = 1 << 20


class UnsavedShares:
    """The note of the keys whose shares were being written, and where. Use it only under the dealing lock.

    Attributes:
        void_keys: The hexadecimal digests of the noted keys that never became the election's.
    """

    def __init__(self, directory: Location) -> None:
        self._directory, self._path = directory, ceremony_folder(directory) / _FILE
        self._owner = str(directory.resolve()) if isinstance(directory, Path) else ""
        data = read_bounded(self._path, _MAX_BYTES) if is_file(self._path) else b""
        owner, *fields = map(os.fsdecode, data.split(b"\0"))
        if (
            owner != self._owner
        ):  # a copy of the folder cannot know whether the original went on to save the key
            fields = []
        self.void_keys = set(fields[0].split()) - superseded_keys(directory) if fields else set()
        if self.void_keys and is_key_dealt(directory):
            self.void_keys.discard(read_keys(directory).digest().hex())
        self._folders = set(map(Path, fields[1:]))

    def remove_void_files(self) -> None:
        """Say that a deal was interrupted, if one was, and remove its share files where they can be reached."""
        if self.void_keys:
            notice("{text}", text=INTERRUPTED)
            for folder in sorted({*self._folders, *common_folders(self._directory)}):
                self._remove_from(folder)

    def write(self, writer: ShareWriter, file: KeyShareFile) -> Location:
        """Write a share file with `writer`, noting its key before and its folder after."""
        self._save(file)
        path = writer(file)
        if isinstance(path, Path):  # only a path can be found again by a later process
            self._folders.add(path.absolute().parent)
            self._save(file)
            if self.void_keys:  # this stick may have been unplugged until now
                self._remove_from(path.parent)
        return path

    def forget(self) -> None:
        """Remove the note, once a key is saved."""
        remove_file(self._path)

    def _save(self, file: KeyShareFile) -> None:
        keys = " ".join(sorted({*self.void_keys, file.header.keys.hex()}))
        fields = [self._owner, keys, *sorted(map(str, self._folders))]
        write_durably(self._path, b"\0".join(map(os.fsencode, fields)))

    def _remove_from(self, folder: Path) -> None:
        try:
            for path, file in read_share_files(folder):
                if file.header.keys.hex() in self.void_keys:
                    remove_file(path)
                    notice("Removed {path}, left by the interrupted ceremony.", path=printable(path))
        except EvoteError as error:  # a read-only stick must not stop the new deal
            notice(
                "Useless share files may remain in {folder}: {reason}", folder=printable(folder), reason=error
            )
