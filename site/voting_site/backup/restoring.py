# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a working site of an unpacked backup: fills its databases, and applies the restore table to each election.

Spec: BAK-16, BAK-17
"""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from django.core.management import call_command

from evote.frontend.files import is_file, load_snapshot, remove_file
from voting_site.backup import site_rows
from voting_site.backup.index import ROWS_FILE, Index
from voting_site.vote_removal import take_offline
from voting_site.votes import all_votes

TargetStores = Callable[[Path], tuple[str | None, str | None]]
"""Gives the register and the box of an election's folder, as `load_snapshot` takes them."""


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
