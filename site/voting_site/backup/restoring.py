# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a working site of an unpacked backup: fills its databases, and applies the restore table to each election.

Spec: BAK-16, BAK-17
"""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from django.conf import settings
from django.core.management import call_command

from evote.frontend.files import is_file, is_folder, load_snapshot, remove_file, restore_election
from voting_site.backup import site_rows
from voting_site.backup.index import ROWS_FILE, Index, IndexedElection
from voting_site.backup.unpacking import change_settings
from voting_site.configuration import FILE
from voting_site.vote_removal import take_offline
from voting_site.votes import all_votes

TargetStores = Callable[[Path], tuple[str | None, str | None]]
"""Gives the register and the box of an election's folder, as `load_snapshot` takes them."""
_OUTCOMES: Final = {
    "ended": "ended. Nothing to do.",
    "away": "handed over to another machine. Nothing to do.",
    "draft": "a draft, with new service keys. The organiser submits it again.",
    "read-only": "read-only: its log went on after this backup, or its server-held key is gone. Try a later backup, "
    "with the spare folder. Failing that, count a copy of the record that has the closing, or vote again.",
    "closed": "closed, with every ballot. The count goes on.",
    "cancel-only": "can only be cancelled: the spare folder is missing, or lacks its slot key. If you find that "
    "folder, restore again with --spare.",
    "not-open": "not open yet. It opens as planned.",
    "halted": "halted. Ballots kept: {ballots}; any other cast since the backup is lost. The organiser and the "
    "committee decide whether to continue.",
}


@dataclass
class Restoration:
    """The steps of a restore that follow the unpacking, with Django set up for `site`. Each is safe to repeat."""

    site: Path
    index: Index
    spare: Path | None
    say: Callable[[str], None]
    _ballots: dict[str, int] = field(default_factory=dict)

    def load_databases(self, stores: TargetStores = lambda _folder: (None, None)) -> None:
        """Fill the site's database and every election's stores; keep those that have survived."""
        if is_file(rows := self.site / ROWS_FILE):
            if not site_rows.load_rows(rows, self.index.migrations):
                self.say("The site's database has survived, and is kept as it is.")
            os.sync()  # the site's SQLite does not wait for the disk
            remove_file(rows)
        call_command("migrate", verbosity=0, skip_checks=True)
        for vote in all_votes():
            if vote.rehearsal:  # its folder is in no backup
                take_offline(vote)
        for election in self.index.elections:
            if not election.problem:
                register, box = stores(folder := self.site / election.name)
                self._ballots[election.name] = load_snapshot(folder, register=register, box=box)

    def preview_elections(self) -> None:
        """Say what would become of each election."""
        for election in self.index.elections:
            self._restore(election, dry_run=True)

    def resume_elections(self) -> None:
        """Apply the restore table to each election, and say what became of it."""
        if self.spare and is_folder(self.spare) and not is_file(self.spare / FILE):
            settings.SPARE = self.spare.absolute()
            change_settings(self.site, {"SPARE": str(settings.SPARE)})
        for election in self.index.elections:
            self._restore(election, dry_run=False)

    def _restore(self, election: IndexedElection, *, dry_run: bool) -> None:
        if election.problem:
            self.say(f"{election.name}: not in this backup. {election.problem}")
            return
        spares = [self.spare, self.spare / election.name] if self.spare else []
        if self.spare and is_file(self.spare / FILE):  # the old site, whose election may have lain outside it
            spares.append(Path(election.original))
        outcome = restore_election(
            self.site / election.name, spares, backup_time=election.time, dry_run=dry_run
        )
        ballots = self._ballots[election.name]
        self.say(f"{election.name}: {_OUTCOMES[outcome].format(ballots=ballots)}")
        if ballots > election.ballots:
            self.say("  Its box has survived, with the ballots cast since the backup.")
