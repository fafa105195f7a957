# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a working site of an unpacked backup: fills its databases, and applies the restore table to each election.

Spec: BAK-16, BAK-17
"""

from __future__ import annotations

import os
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from django.conf import settings
from django.core.management import call_command

from evote.errors import CouldNotCheck, EvoteError
from evote.frontend.files import is_file, is_folder, load_snapshot, paths_in, remove_file, restore_election
from voting_site.backup import site_rows
from voting_site.backup.file import SUFFIX, BackupError
from voting_site.backup.index import ROWS_FILE, Index, IndexedElection
from voting_site.backup.spare import leftover_key_warnings
from voting_site.backup.unpacking import change_settings
from voting_site.configuration import FILE
from voting_site.vote_removal import take_offline
from voting_site.votes import all_votes

TargetStores = Callable[[Path], tuple[str | None, str | None]]
"""Gives the register and the box of an election's folder, as `load_snapshot` takes them."""
_OUTCOMES: Final = {
    "ended": "ended. Nothing to do.",
    "away": "handed over to another machine. Nothing to do.",
    "draft": "a draft, with new service keys. The organiser submits it again. If it had been sealed since, look "
    "for a later backup.",
    "read-only": "read-only: its log went on after this backup, or its server-held key is gone. Try a later backup, "
    "with the spare folder. Failing that, count a copy of the record that has the closing, or vote again.",
    "closed": "closed, with every ballot. The count goes on.",
    "unconfirmed": "closed, but no spare folder shows whether the count went on after this backup. If it did, "
    "continuing would publish a second, different log. Restore with --spare if you can. Otherwise ask the trustees: "
    "if none has signed or decrypted since the backup, restore with --assume-latest. If one has, count their copy "
    "of the record instead.",
    "cancel-only": "can only be cancelled: the spare folder is missing or outdated, or lacks its slot key. "
    "If you find that folder, restore this same file again with --spare.",
    "not-open": "not open yet. It opens as planned.",
    "halted": "halted. Ballots kept: {ballots}; any other cast since the backup is lost. The organiser and the "
    "committee decide whether to continue.",
}
_IF_NOT_NEWEST: Final = {
    "read-only": "would be read-only",
    "cancel-only": "could only be cancelled",
    "halted": "could lose ballots",
    **dict.fromkeys(("closed", "unconfirmed"), "could lose a part of its count"),
}
_LEAVE_OUT: Final = (
    "A real restore goes on without an election once you move its folder out of the new site, and out of the "
    "setting ELECTIONS if it is there."
)


@dataclass
class Restoration:
    """The steps of a restore that follow the unpacking, with Django set up for `site`. Each is safe to repeat."""

    site: Path
    index: Index
    spare: Path | None
    say: Callable[[str], None]
    assume_latest: bool = False
    _ballots: dict[str, int] = field(default_factory=dict)

    def load_databases(self, stores: TargetStores = lambda _folder: (None, None)) -> None:
        """Fill the site's database and every election's stores; keep those that have survived."""
        self._verify_spare()
        if is_file(rows := self.site / ROWS_FILE):
            if not site_rows.load_rows(rows, self.index.migrations):
                self.say("The site's database has survived, and is kept as it is.")
            os.sync()  # the site's SQLite does not wait for the disk
            remove_file(rows)
        call_command("migrate", verbosity=0, skip_checks=True)
        for vote in all_votes():
            if vote.rehearsal:  # its folder is in no backup
                take_offline(vote)

        def load(election: IndexedElection) -> None:
            if self._has(election):
                register, box = stores(folder := self.site / election.name)
                self._ballots[election.name] = load_snapshot(folder, register=register, box=box)

        self._for_each(load)

    def verify_latest(self, file: Path) -> None:
        """Refuse to lose a vote or ballots, or to fork a log, for want of the spare or of the newest file."""
        newer = [
            one for one in paths_in(file.parent, f"*{SUFFIX}") if one.stat().st_mtime > file.stat().st_mtime
        ]
        # If an earlier restore left this file usable, it had no spare, and its own backups cannot continue.
        was_restored = any(one.name.startswith("restored-") for one in newer)
        lacks_spare = not self.spare and settings.SPARE and not is_folder(settings.SPARE)
        for election in filter(self._has, self.index.elections):
            outcome = ""
            with suppress(EvoteError):  # reported when it is restored
                outcome = self._outcome(election, dry_run=True)
            if lacks_spare and outcome in ("read-only", "cancel-only", "unconfirmed"):
                raise BackupError(
                    f"The spare folder {settings.SPARE} is missing, and {election.name} cannot continue without it. "
                    "Mount it, or name it with --spare, and repeat this command. If it is lost, create it empty."
                )
            if newer and (harm := _IF_NOT_NEWEST.get(outcome)) and not (outcome == "halted" and was_restored):
                newest = max(newer, key=lambda one: one.stat().st_mtime)
                raise BackupError(
                    f"{election.name} {harm}, and {newest} is newer: restore that into an empty "
                    "folder. If it cannot be used, move it elsewhere and repeat this command."
                )
            if outcome == "unconfirmed":
                raise BackupError(f"{election.name}: {_OUTCOMES[outcome]}\n{_LEAVE_OUT}")

    def preview_elections(self) -> None:
        """Say what would become of each election."""
        self._for_each(lambda election: self._restore(election, dry_run=True))

    def resume_elections(self) -> None:
        """Apply the restore table to each election, and say what became of it."""
        if self.spare and is_folder(self.spare) and not is_file(self.spare / FILE):
            settings.SPARE = self.spare.absolute()
            change_settings(self.site, {"SPARE": str(settings.SPARE)})
        self._for_each(lambda election: self._restore(election, dry_run=False))
        for warning in leftover_key_warnings():
            self.say(warning)
        old = self.spare if self.spare and is_file(self.spare / FILE) else "the old machine's disk"
        self.say(
            f"Never start the old site again. Once this one works, erase {old}, which holds secret keys."
        )

    def _verify_spare(self) -> None:
        """Refuse a mistyped folder, which would become SPARE and receive the keys."""
        spare = self.spare
        if not spare or spare.resolve() == settings.SPARE or is_file(spare / FILE):
            return
        if not any(spare.glob("*/evote-spare")):
            raise BackupError(
                f"{spare} is neither a spare folder nor a site's folder. Correct --spare or leave it out, and "
                "repeat the command."
            )

    def _has(self, election: IndexedElection) -> bool:
        return not election.problem and is_folder(self.site / election.name)

    def _for_each(self, step: Callable[[IndexedElection], None]) -> None:
        """Take a step for every election, then fail if any did: a half-restored election must not be served."""
        failures = []
        for election in self.index.elections:
            try:
                step(election)
            except EvoteError as error:
                failures.append(f"{election.name}: {error}")
        if failures:
            raise BackupError("\n".join([*failures, f"Correct this and repeat the command. {_LEAVE_OUT}"]))

    def _outcome(self, election: IndexedElection, *, dry_run: bool) -> str:
        spares = [self.spare, self.spare / election.name] if self.spare else []
        if self.spare and is_file(self.spare / FILE):  # the old site, whose election may have lain outside it
            spares.append(Path(election.original))
        folder = self.site / election.name
        try:
            return restore_election(
                folder, spares, backup_time=election.time, dry_run=dry_run, assume_latest=self.assume_latest
            )
        except CouldNotCheck as error:
            if dry_run and error.check == "BAK-4":
                return "unconfirmed"
            raise

    def _restore(self, election: IndexedElection, *, dry_run: bool) -> None:
        if election.problem:
            self.say(f"{election.name}: not in this backup. {election.problem}")
            return
        if not self._has(election):
            self.say(f"{election.name}: left out, since its folder was removed.")
            return
        outcome = self._outcome(election, dry_run=dry_run)
        ballots = self._ballots[election.name]
        self.say(f"{election.name}: {_OUTCOMES[outcome].format(ballots=ballots)}")
        if ballots > election.ballots:
            self.say("  Its box has survived, with the ballots cast since the backup.")
