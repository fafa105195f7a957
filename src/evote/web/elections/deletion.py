# SPDX-License-Identifier: GPL-3.0-or-later
"""Erases the votes that `Elections.delete` has moved to `deleted`."""

from __future__ import annotations

from pathlib import Path

from evote.errors import EvoteError
from evote.office.box.stores.schema_removal import drop_shared_stores
from evote.office.spare_erasure import detach_spare
from evote.phrases import Phrase
from evote.storage.election.replaced_folder import is_replaced, mark_replaced
from evote.storage.election.spare_folder import REPLACED_FILE, SPARE_FILE
from evote.storage.files import is_folder, paths_in, remove_file, remove_tree
from evote.web._hosting.jobs.job import Job, JobRun
from evote.web._hosting.problems import Problem
from evote.web.elections.backups import VoteBackups, erase_backups
from evote.web.elections.databases import shares_stores
from evote.web.elections.host import EmbeddedHost
from evote.web.elections.settings import Settings
from evote.web.elections.site_settings import is_name


def unfinished_deletions(settings: Settings) -> list[Path]:
    """Return the folders that remain to be erased."""
    return [folder for folder in paths_in(settings.folder / "deleted") if is_name(folder.name)]


def prepare_deletion(settings: Settings, folder: Path) -> None:
    """Give up a vote's spare, and note whether its backups and stores are a successor's (BAK-40).

    Raises `CouldNotCheck`, before anything is changed, if that cannot be told.
    """
    private = folder / "private"
    if is_replaced(private):
        mark_replaced(private)
        remove_file(private / SPARE_FILE)
        return
    if backups := VoteBackups.of(settings, folder):
        backups.verify_may_erase()
    remove_file(private / REPLACED_FILE)  # the spare has contradicted it
    detach_spare(folder)


def finish_deletion(host: EmbeddedHost, folder: Path) -> None:
    """Erase such a folder, its backups and its own stores; a replaced one, only itself.

    The caller holds the name's lock `create`.
    """
    settings = host.settings
    if not settings.has(folder.name):  # a new vote may have taken the name
        host.known.remove(folder.name)
    if not is_replaced(folder / "private"):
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
        if is_folder(run.vote):
            finish_deletion(self.host, run.vote)
        return 0
