# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a vote's backups: the scheduler's files, and the folders that earlier releases' guide had a host write."""

from __future__ import annotations

from pathlib import Path

from evote.errors import ParameterError, StateError
from evote.phrases import printable
from evote.storage.files import is_file, is_folder, read_bounded, storing
from evote.web._hosting.backup.file import DAMAGED, BackupError, folder_members, write_members
from evote.web._hosting.backup.vote_file import USED_KEYS, VOTE, list_backups, unpack_vote_backup
from evote.web.elections.database_urls import Urls, saved_urls
from evote.web.elections.settings import Settings


class VoteFiles:
    """The backups under one name.

    Attributes:
        scheduled: Those in `backup_to`, newest first.
        originals: The folder from which each unpacked file was made.
        databases: The URLs that the vote had in each unpacked backup.
    """

    def __init__(self, settings: Settings, name: str) -> None:
        self._key, self._name = settings.backup_key, name
        self.scheduled = list_backups(settings.backup_to, name) if settings.backup_to else []
        self.originals: dict[Path, Path] = {}
        self.databases: dict[Path, Urls] = {}

    def unpack(self, file: Path, into: Path) -> tuple[Path, int]:
        """Write a backup into an empty folder; return the vote's folder there, and its snapshot's time."""
        time = _copy_folder(file, into) if is_folder(file) else self._decrypt(file, into)
        self.databases[file] = saved_urls(into / VOTE)
        return into / VOTE, time

    def _decrypt(self, file: Path, into: Path) -> int:
        if not self._key:
            raise ParameterError(
                "{file} is not a folder, and a backup file needs backup_key.", file=printable(file)
            )
        index = unpack_vote_backup(file, self._key, into)
        if index.name != self._name:  # its receipts and links have that name
            raise StateError(
                "{file} is a backup of the vote {name}.",
                file=printable(file),
                name=printable(index.name),
                check="BAK-36",
            )
        self.originals[file] = Path(index.original)
        return index.time


def _copy_folder(backup: Path, into: Path) -> int:
    time = (
        read_bounded(backup / "time", 11).strip() if is_file(backup / "time") else b""
    )  # it was written last
    if not (time.isdigit() and is_folder(backup / VOTE / "private")):
        raise BackupError(DAMAGED)
    with storing(into):
        for part in (VOTE, USED_KEYS):
            write_members(folder_members(backup / part, f"{part}/"), into)
    return int(time)
