# SPDX-License-Identifier: GPL-3.0-or-later
"""Erases the votes that `Elections.delete` has moved to `deleted`."""

from __future__ import annotations

from pathlib import Path

from evote.box.stores.schema_removal import drop_shared_stores
from evote.errors import EvoteError
from evote.phrases import Phrase
from evote.storage.files import is_folder, paths_in, remove_tree
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.problems import Problem
from evote.web.elections.backups import erase_backups
from evote.web.elections.databases import shares_stores
from evote.web.elections.host import EmbeddedHost
from evote.web.elections.settings import Settings, is_name


def unfinished_deletions(settings: Settings) -> list[Path]:
    """Return the folders that remain to be erased."""
    return [folder for folder in paths_in(settings.folder / "deleted") if is_name(folder.name)]


def finish_deletion(host: EmbeddedHost, folder: Path) -> None:
    """Erase such a folder, its backups and its own stores. The caller holds the name's lock `create`."""
    settings = host.settings
    if not settings.has(folder.name):  # a new vote may have taken the name
        host.known.remove(folder.name)
    erase_backups(settings, folder)
    if not shares_stores(settings, folder):
        drop_shared_stores(folder)
    remove_tree(folder)


class DeletionJob(Job):
    """Finishes the deletions that were interrupted."""

    name = "deletion"
    host: EmbeddedHost
    failure = Problem(
        "deletion", Phrase("The deleted vote is not wholly erased yet. The server keeps trying.")
    )

    def units(self) -> list[Path]:
        """Return their folders."""
        try:
            return unfinished_deletions(self.host.settings)
        except (EvoteError, OSError):  # `check` reports it, and the votes' jobs must go on
            return []

    def lock_path(self, folder: Path) -> Path:
        """Return the lock that `delete` holds."""
        return self.host.lock_path(folder, "create")

    def run(self, run: JobRun) -> float:
        """Erase one, unless the last holder of the lock has."""
        if is_folder(run.folder):
            finish_deletion(self.host, run.folder)
        return 0
