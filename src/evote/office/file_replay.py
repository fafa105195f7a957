# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a backup's acts, signatures, drawings and results up to the lost machine's, from their copy in the spare.

Spec: BAK-9
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from pathlib import Path

from evote._core.record.amendments import Amendment
from evote._core.record.log_entry import Entry, Kind
from evote.errors import REFUSALS
from evote.office.remote.stored_state import StoredState, set_state
from evote.storage.election import spare_copies
from evote.storage.election.record_folder import MAX_FILE_BYTES, ElectionFolder
from evote.storage.election.spare_folder import SPARE_MARK
from evote.storage.files import holds, is_file, read_bounded, remove_file, write_durably


class ReplayedFiles:
    """The files that steps change, as they will be after a replay: the spare's if they are later than the backup's.

    Attributes:
        number: That of the latest copy.
        are_usable: False if that copy is damaged, or has a step that needs a later backup.
    """

    def __init__(self, folder: ElectionFolder, sources: Sequence[Path]) -> None:
        self._folder = folder
        self._copy: Mapping[str, bytes] | None = None
        self.number, self.are_usable = spare_copies.own_files_number(folder.private), True
        for source in sources:
            if (
                is_file(source / SPARE_MARK)
                and (number := spare_copies.latest_files_number(source)) > self.number
            ):
                try:
                    self._copy = spare_copies.read_step_files(folder.private, source, number)
                    self.number, self.are_usable = number, not any(map(self._needs_backup, self._copy))
                except REFUSALS:
                    self.are_usable = False

    def _needs_backup(self, name: str) -> bool:
        if not self.adds(name):
            return False
        if name.startswith("record/amendments/"):  # these two replace or erase keys
            return Amendment.from_bytes(self._read(name)).change.what in ("reference-key", "cancel")
        return name == "record/open.json" and is_file(self._folder.accounts_loading)

    def has(self, name: str) -> bool:
        """Tell whether the election's folder will have this file."""
        return is_file(self._folder.path / name) if self._copy is None else name in self._copy

    def adds(self, name: str) -> bool:
        """Tell whether only the spare has this file."""
        return self.has(name) and not is_file(self._folder.path / name)

    def hold_all(self, entries: Iterable[Entry]) -> bool:
        """Tell whether the record will have every act, sum, share and result that these entries name."""
        names = spare_copies.step_files(self._folder.path) if self._copy is None else self._copy
        digests = {sha256(self._read(name)).digest() for name in names if name.startswith("record/")}
        return all(entry.kind in (Kind.BALLOT, Kind.EVENT) or entry.digest in digests for entry in entries)

    def _read(self, name: str) -> bytes:
        return (
            read_bounded(self._folder.path / name, MAX_FILE_BYTES) if self._copy is None else self._copy[name]
        )

    def write(self) -> None:
        """Replace the backup's files by the copy's. Safe to repeat."""
        if self._copy is None:
            return
        directory = self._folder.path
        for name in sorted(self._copy, key=lambda name: (len(name), name)):  # amendment 9 before amendment 10
            data = self._copy[name]
            if name == spare_copies.HOSTING_STATE:  # its other fields describe what is not replayed
                state = StoredState.from_bytes(data)
                set_state(directory, remarks=state.remarks, remarks_closed=state.remarks_closed)
                if self.has("record/open.json"):  # the backup's draft may have been taken back for a while
                    set_state(directory, submission=state.submission)
            elif not holds(directory / name, data):
                remove_file(self._folder.backup_path(directory / name))  # ANS-4 would put it back
                write_durably(directory / name, data, mode=0o600 if name.startswith("private/") else 0o644)
        for name in set(spare_copies.step_files(directory)) - self._copy.keys():
            remove_file(self._folder.backup_path(directory / name))
            remove_file(directory / name)
        spare_copies.set_own_files_number(self._folder.private, self.number)
