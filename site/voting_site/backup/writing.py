# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes a backup of the running site.

Spec: BAK-15
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path

from django.conf import settings

from evote.errors import EvoteError, StateError
from evote.frontend.files import snapshot_election
from evote.office.election_snapshot import snapshot_files
from evote.standby import SharedFolder
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, is_file, is_folder, paths_in
from evote.web._hosting.backup.attempt import between_checks, is_plainly_damaged
from evote.web._hosting.backup.file import (
    SITE_FORMAT,
    BackupError,
    BackupWriter,
    begins_with,
    put_in_place,
    temporary_backup,
)
from evote.web._hosting.backup.key import key_fingerprint
from evote.web._hosting.backup.local_buffer import buffered_in
from voting_site.backup import site_rows
from voting_site.backup.destination import is_own_subfolder
from voting_site.backup.index import INDEX_FILE, ROWS_FILE, Index, IndexedElection
from voting_site.backup.key import backup_key
from voting_site.backup.layout import Layout
from voting_site.backup.replaced_site import replaced_elections, verify_site_not_replaced
from voting_site.configuration import Configuration


@dataclass(frozen=True)
class Backup:
    """A backup that was written.

    Attributes:
        file: Where. One with `problems` replaces no earlier backup, and is written beside it.
        time: When it began, in POSIX seconds.
        size: In bytes.
        pause: The longest time for which an election's casts were stopped, in seconds.
        problems: A sentence for each election that could not be copied.
        is_complete: Whether there is none, and no open vote is plainly damaged.
    """

    file: Path
    time: int
    size: int
    elections: int
    ballots: int
    pause: float
    problems: tuple[str, ...]
    is_complete: bool


def back_up(target: Path) -> Backup:
    """Write the site that Django is set up for into a file, which appears whole or not at all."""
    if (site := Configuration().folder) is None:
        raise BackupError(
            "Only a site with a folder of its own can be backed up: see evote-site setup --help."
        )
    if exists(target) and not begins_with(target, SITE_FORMAT):
        raise BackupError(f"{target} exists and is not a backup: name a new file.")
    if is_own_subfolder(site, target.parent):
        layout = Layout(site, subfolder=target.parent.resolve(), replaced=replaced_elections())
    else:
        _verify_apart_from_successor(target)
        layout = Layout(site)
    key = backup_key(site)
    temporary = target.with_name(f".backup-{key_fingerprint(key)[:16]}.tmp")
    with hold_lock(site / "writing-backup.lock"), temporary_backup(temporary, target) as file:
        with buffered_in(site, file) as buffer:
            copier = _Copier(layout, BackupWriter(buffer, key))
            index = copier.copy_site()
        size = file.tell()
        problems = [
            f"{one.original} is not in the backup. {one.problem}" for one in index.elections if one.problem
        ]
        if problems and exists(target):
            target = target.with_stem(f"{target.stem}-incomplete")
        put_in_place(file, target)
    ballots = sum(election.ballots for election in index.elections)
    return Backup(
        target,
        index.time,
        size,
        len(index.elections) - len(problems),
        ballots,
        copier.pause,
        tuple(problems),
        is_complete=not (problems or copier.has_damage),
    )


def _verify_apart_from_successor(target: Path) -> None:
    """Keep a replaced site's file from overwriting its successor's, or passing for the newest.

    It is allowed elsewhere, since it can rescue the ballots of a vote that the restore could not continue.
    """
    try:
        verify_site_not_replaced()
    except StateError as error:
        if _is_among_backups(target):
            raise BackupError(
                f"{error} To rescue its ballots, back it up into a new folder outside BACKUP_TO."
            ) from None


def _is_among_backups(target: Path) -> bool:
    if settings.BACKUP_TO and target.resolve().is_relative_to(Path(settings.BACKUP_TO).resolve()):
        return True
    return any(begins_with(path, SITE_FORMAT) for path in paths_in(target.parent, leftovers=True))


def _is_election(folder: Path) -> bool:
    found = ElectionFolder(folder)
    return found.is_office and (is_file(folder / DRAFT_FILE) or is_folder(found.record.path))


class _Copier:
    """Walks through a site's files, and takes a snapshot of each election that it meets."""

    def __init__(self, layout: Layout, writer: BackupWriter) -> None:
        self._layout, self._writer = layout, writer
        self._found: list[Path] = []
        self.pause, self.has_damage = 0.0, False

    def copy_site(self) -> Index:
        began, layout = int(time.time()), self._layout
        for root, name in layout.roots.items():
            if root in layout.replaced:
                continue
            if _is_election(root):
                self._found.append(root)
            else:
                if root != layout.site and is_folder(root):
                    self._writer.write(f"{name}/", b"")
                snapshot_files(root, "", self._into(str(name)), self._skips)
        # Copying an election may find another inside it.
        elections = [self._copy_election(folder) for folder in self._found]
        # Last, so that a vote that has just gone online does not lack its accounts.
        with closing(site_rows.dump_rows()) as lines:
            for line in lines:
                self._writer.write(ROWS_FILE, line)
        index = Index(
            time=began,
            site=str(layout.site),
            paths=layout.paths,
            outside=layout.outside,
            migrations=site_rows.last_migrations(),
            elections=elections,
            replaced=list(filter(None, map(layout.name_of, layout.replaced))),
            is_shared=bool(SharedFolder.find(layout.site)),
        )
        self._writer.write(INDEX_FILE, index.model_dump_json().encode())
        self._writer.finish()
        return index

    def _into(self, top: str) -> Callable[[str, bytes], None]:
        """Return a function that writes below a name, or to that name itself."""

        def write(name: str, data: bytes) -> None:
            self._writer.write(f"{top}/{name}".removeprefix("./") if name else top, data)

        return write

    def _skips(self, location: Location) -> bool:
        if self._layout.leaves_out(path := Path(str(location))):
            return True
        if is_election := _is_election(path):
            self._found.append(path)
        return is_election

    def _copy_election(self, folder: Path) -> IndexedElection:
        name = self._layout.name_of(folder)
        try:
            with between_checks(folder):
                taken = snapshot_election(folder, self._into(name), skip=self._skips)
        except EvoteError as error:  # one broken election must not leave the others without a backup
            return IndexedElection(name=name, original=str(folder), problem=str(error))
        self.has_damage |= is_plainly_damaged(folder, taken)
        self.pause = max(self.pause, taken.pause)
        return IndexedElection(name=name, original=str(folder), time=taken.time, ballots=taken.ballots)
