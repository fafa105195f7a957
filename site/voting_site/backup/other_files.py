# SPDX-License-Identifier: GPL-3.0-or-later
"""Offers the library's `Rehearsal` the backups beside the one being restored, one election at a time.

Spec: BAK-17
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from pathlib import Path

import click

from evote.errors import StateError
from evote.frontend.files import remove_tree, write_durably
from evote.storage.files import open_plain, paths_in
from evote.web._hosting.backup.file import SUFFIX, folder_members, read_backup, write_members
from evote.web._hosting.backup.rehearsal import Rehearsal, newer_backup_error
from evote.web._hosting.backup.survivors import has_ended
from voting_site.backup.index import INDEX_FILE, IndexedElection
from voting_site.backup.old_site import OldSite
from voting_site.backup.unpacking import read_index


class OtherFiles:
    """The backups beside a file. They are tried in temporary folders below `scratch`."""

    def __init__(self, file: Path, key: bytes, scratch: Path | None) -> None:
        written = {}
        for one in (file, *paths_in(file.parent, f"*{SUFFIX}")):
            with suppress(FileNotFoundError):  # during a dry run, the site goes on deleting its older backups
                written[one] = one.stat().st_mtime
        others = sorted(written.keys() - {file}, key=written.__getitem__, reverse=True)
        self._newer = [one for one in others if written[one] > written.get(file, 0)]
        self._file, self._older, self._key, self._scratch = file, others[len(self._newer) :], key, scratch

    def verify_none_is_better(self, old: OldSite, election: IndexedElection) -> None:
        """Refuse to take an election under way from this file, if a newer one should be restored."""
        self._rehearsal(old, election).verify_none_is_better(old.site / election.name, self._newer)

    def replace_damaged(self, old: OldSite) -> None:
        """Take each election that is damaged in the unpacked site from the newest sound backup, and note that."""
        elections = [
            self._sound(old, one) if self._older and one.name != "." else one for one in old.index.elections
        ]
        index = old.index.model_copy(update={"elections": elections})
        write_durably(old.site / INDEX_FILE, index.model_dump_json().encode(), mode=0o600)

    def _sound(self, old: OldSite, election: IndexedElection) -> IndexedElection:
        if not election.problem and has_ended(old.site / election.name):
            return election
        try:
            with self._rehearsal(old, election).choosing([self._file, *self._older]) as trial:
                if trial.file == self._file:
                    return election
        except StateError:  # an older file does not open; the restore goes on to report the damage
            return election
        remove_tree(old.site / election.name)
        self._unpack(election.name, trial.file, old.site)
        click.echo(f"{election.name} is damaged in this backup, and is taken from {trial.file}.")
        return election.model_copy(update={"time": trial.time, "ballots": trial.ballots, "problem": ""})

    def _rehearsal(self, old: OldSite, election: IndexedElection) -> Rehearsal:
        return Rehearsal(partial(self._copy_or_unpack, old, election), old.survivors(election), self._scratch)

    def _copy_or_unpack(
        self, old: OldSite, election: IndexedElection, file: Path, into: Path
    ) -> tuple[Path, int]:
        name = election.name
        if file != self._file or election.problem:
            return self._unpack(name, file, into)
        # This file is unpacked already. To read it again would decrypt the whole site once for each election.
        write_members(folder_members(old.site / name, f"{name}/"), into)
        return into / name, election.time

    def _unpack(self, name: str, file: Path, into: Path) -> tuple[Path, int]:
        wanted = (INDEX_FILE, "" if name == "." else f"{name}/")
        with open_plain(file) as opened:
            write_members((one for one in read_backup(opened, self._key) if one[0].startswith(wanted)), into)
        listed = [one for one in read_index(into).elections if one.name == name]
        if (
            not listed
            and file in self._newer
            and not any(one.name.startswith("restored-") for one in self._newer)
        ):
            raise newer_backup_error(file)  # no restore has left the election out, so it was removed
        times = [one.time for one in listed if not one.problem]
        if not times:  # what a failed snapshot left may show a longer log, but must not be loaded
            remove_tree(into / name / "private")
        return into / name, max(times, default=0)
