# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the backups that are newer than the one being restored, and the logs in them.

Spec: BAK-17
"""

from __future__ import annotations

from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Final

from evote.board import Checkpoint
from evote.errors import EvoteError
from evote.frontend.files import is_file, open_plain, paths_in, read_bounded
from evote.web._hosting.backup.file import SUFFIX, BackupError, read_backup

_CHECKPOINT: Final = "record/checkpoint"
_MAX_CHECKPOINT_BYTES: Final = 1 << 20
_IF_DAMAGED: Final = "If it is damaged, move it elsewhere and repeat this command."
LEAVE_OUT: Final = (
    "To restore the site without an election, move its folder out of the new site, and out of the setting ELECTIONS "
    "if it is there."
)


class NewerFiles:
    """The backups beside a file that were written after it."""

    def __init__(self, file: Path, key: bytes) -> None:
        written = {}
        for one in (file, *paths_in(file.parent, f"*{SUFFIX}")):
            with suppress(FileNotFoundError):  # during a dry run, the site goes on deleting its older backups
                written[one] = one.stat().st_mtime
        newer = (one for one in written if written[one] > written.get(file, 0))
        self._files, self._key = sorted(newer, key=written.__getitem__, reverse=True), key

    def verify_none_is_better(self, site: Path, election: str) -> None:
        """Refuse to take an election under way from the older file, which is unpacked in `site`."""
        if self._files and not any(one.name.startswith("restored-") for one in self._files):
            raise BackupError(
                f"{election} could lose ballots or log entries, and {self._files[0]} is newer: restore that into "
                f"an empty folder. {_IF_DAMAGED}"
            )
        # A restore that could not continue the election logged nothing, and then only the older file can.
        name = Path(election, _CHECKPOINT)
        own = read_bounded(site / name, _MAX_CHECKPOINT_BYTES) if is_file(site / name) else None
        for file, checkpoints in self._checkpoints.items():
            if _log_size(checkpoints.get(name), file) > _log_size(own, site / name):
                raise BackupError(
                    f"{file} is newer, and has a longer log of {election}: restore that into an empty folder. "
                    f"This file would publish a second, different log. {LEAVE_OUT}"
                )

    @cached_property
    def _checkpoints(self) -> dict[Path, dict[Path, bytes]]:
        return {file: self._read(file) for file in self._files}

    def _read(self, file: Path) -> dict[Path, bytes]:
        try:
            with open_plain(file) as opened:
                members = read_backup(opened, self._key)
                return {Path(name): data for name, data in members if name.endswith(_CHECKPOINT)}
        except BackupError:
            raise BackupError(f"{file} is newer, but this key does not open it. {_IF_DAMAGED}") from None


def _log_size(note: bytes | None, source: Path) -> int:
    """Return the size in a signed checkpoint, or 0 if there is no log. The backup key has authenticated it."""
    if note is None:
        return 0
    try:
        return Checkpoint.from_text(note.decode(errors="replace").partition("\n\n")[0] + "\n").size
    except EvoteError:
        raise BackupError(f"A checkpoint in {source} cannot be read. {_IF_DAMAGED}") from None
