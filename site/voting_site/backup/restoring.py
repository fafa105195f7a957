# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes a working site of an unpacked backup: fills its databases, and applies the restore table to each election.

Spec: BAK-16, BAK-17, BAK-29, BAK-30
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from django.conf import settings
from django.core.management import call_command

from evote.errors import EvoteError
from evote.frontend.files import load_snapshot, remove_file
from evote.storage.files import is_file, is_folder
from evote.web._hosting.backup.file import BackupError
from evote.web._hosting.backup.survivors import STOPPED, was_continued
from voting_site.backup import site_rows
from voting_site.backup.index import ROWS_FILE, Index, IndexedElection
from voting_site.backup.old_site import OldSite
from voting_site.backup.other_files import OtherFiles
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
    "sealed-since": "a draft, with new service keys, but it was sealed after this backup. Try a later backup. "
    "Failing that, the organiser submits it again, and any ballot is lost.",
    "read-only": "read-only: its log went on after this backup in a way that cannot be replayed, or a key is gone. "
    "If the recovery folder is missing or empty, find it and add --spare. Otherwise try a later backup. "
    'Failing that, see "Count a copy of the record" in docs/backup.md, or vote again.',
    "closed": "closed, with every ballot. The count goes on.",
    "closed-after-loss": "closed, without any ballots that were lost earlier. The count goes on.",
    "unconfirmed": "closed, but continuing could publish a second, different log. {doubt} Restore with --spare if "
    "you can. Otherwise ask the trustees and observers. If nobody has signed or decrypted since, and no copy of "
    "record/checkpoint has a higher number on its second line, add: --assume-latest {name}\n"
    'See "A count without its spare folder" in docs/backup.md.',
    "cancel-only": "can only be cancelled: the recovery folder is missing or outdated, or lacks its slot key. "
    "If you find that folder, restore this same file again with --spare.",
    "not-open": "not open yet. It opens as planned.",
    "halted": "halted. Ballots kept: {ballots}; any other cast since the backup is lost. The organiser and the "
    "committee decide whether to continue.",
}
_COUNTED: Final = ("halted", "closed", "cancel-only", "read-only")  # the others have no box, or no use for it
_LEAVE_OUT: Final = (
    "To restore the site without an election, move its folder out of the new site, and out of the setting ELECTIONS "
    "if it is there. To restore another file, name an empty folder."
)


@dataclass
class Restoration:
    """The steps of a restore that follow the unpacking, with Django set up for `site`. Each is safe to repeat.

    A dry run takes the same steps, and so fails where the restore would.
    """

    site: Path
    index: Index
    spare: Path | None
    say: Callable[[str], None]
    old: OldSite
    accept_loss: bool = False
    _stopped: list[str] = field(default_factory=list)
    _doubts: dict[str, str] = field(default_factory=dict)
    _ballots: dict[str, int] = field(default_factory=dict)

    def load_databases(self, stores: TargetStores = lambda _folder: (None, None)) -> None:
        """Fill the site's database and every election's stores; keep those that have survived."""
        self._verify_spare()
        if unknown := set(self.old.assume_latest) - {election.name for election in self.index.elections}:
            raise BackupError(f"--assume-latest: this backup has no election {min(unknown)}.")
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

    def verify_latest(self, others: OtherFiles) -> None:
        """Refuse to lose a vote or ballots, or to fork a log, for want of the spare or of the newest file."""
        outcomes: dict[IndexedElection, str] = {}

        def decide(election: IndexedElection) -> None:
            if self._has(election) and (outcome := self._outcome(election, dry_run=True)) not in (
                "ended",
                "away",
            ):
                outcomes[election] = outcome

        self._for_each(decide)
        self._verify_loss_is_accepted(map(self._dropped_ballots, outcomes))
        for election, outcome in outcomes.items():
            if (outcome in ("read-only", "cancel-only") or election.name in self._doubts) and not self.spare:
                self._verify_spare_is_lost(election)
            if outcome not in ("draft", "sealed-since"):
                try:
                    others.verify_none_is_better(self.old, election)
                except (EvoteError, OSError) as error:
                    raise BackupError(f"{election.name}: {error}\n{_LEAVE_OUT}") from None
            if outcome == "unconfirmed":
                raise BackupError(self._describe(election, outcome))
        # Now, since the old site must not be served once any other vote has continued here.
        stopped = [
            one.name
            for one in outcomes
            if outcomes[one] in STOPPED and self.old.survivors(one).could_continue()
        ]
        self._verify_loss_is_accepted(
            f"{name} cannot continue from this backup, but the old site has it."
            for name in (*stopped, *self.old.newer_elections())
        )

    def _verify_loss_is_accepted(self, losses: Iterable[str]) -> None:
        if not self.accept_loss and (found := [loss for loss in losses if loss]):
            advice = (
                'Serve the old folder instead: see "If the folder survives" in docs/backup.md. Then erase any '
                "unfinished restore, which holds secret keys. Only if the old folder cannot be served, repeat this "
                "command with --accept-loss."
            )
            raise BackupError("\n".join([*found, advice]))

    def _verify_spare_is_lost(self, election: IndexedElection) -> None:
        if settings.SPARE and not is_folder(settings.SPARE):
            raise BackupError(
                f"The recovery folder {settings.SPARE} is missing, and {election.name} cannot continue without it. "
                "Mount it, or name it with --spare, and repeat this command. If it is lost, create it empty; "
                "an open vote is then lost too."
            )

    def preview_elections(self, others: OtherFiles) -> None:
        """Say what would become of each election, and raise whatever a real restore would refuse with."""
        self._restore_all(dry_run=True)
        try:
            self.verify_latest(others)
        except BackupError as refusal:
            raise BackupError(f"The dry run failed. A real restore would refuse: {refusal}") from None

    def verify_votes_continue(self, verdict: str) -> None:
        """Fail, with this sentence first, if an election cannot go on. Call it after the preview or the restore."""
        if self._stopped:
            raise BackupError(
                f"{verdict} From this backup, these cannot continue: {', '.join(self._stopped)}."
            )

    def resume_elections(self) -> None:
        """Apply the restore table to each election, and say what became of it."""
        if self.spare and is_folder(self.spare) and not is_file(self.spare / FILE):
            settings.SPARE = self.spare.absolute()
            change_settings(self.site, {"SPARE": str(settings.SPARE)})
        self._restore_all(dry_run=False)
        for warning in (warnings := leftover_key_warnings()):
            self.say(warning)
        old = self.spare if self.spare and is_file(self.spare / FILE) else "the old machine's disk"
        self._advise_on_old_site(
            f"Once this one works, erase {old}, which holds secret keys.", has_unused_keys=bool(warnings)
        )

    def _advise_on_old_site(self, erasure: str, *, has_unused_keys: bool = False) -> None:
        """Advise erasing only if every vote continues. Unused keys may be those of a vote newer than the backup."""
        if self._stopped or has_unused_keys or not all(map(self._has, self.index.elections)):
            self.say(
                "Keep the old site's disk and the recovery folder: they may hold the only copy of a vote that can "
                "continue. Erase that disk once nothing more is needed from it. "
                "Never run the old site and this one together."
            )
        else:
            self.say(f"Never start the old site again. {erasure}")

    def _verify_spare(self) -> None:
        """Refuse a mistyped folder, which would become SPARE and receive the keys."""
        spare = self.spare
        if not spare or spare.resolve() == settings.SPARE or is_file(spare / FILE):
            return
        if not any(spare.glob("*/evote-spare")):
            raise BackupError(
                f"{spare} is neither a recovery folder nor a site's folder. Correct --spare or leave it out, and "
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
        survivors = self.old.survivors(election)
        outcome, doubt = survivors.apply_table(self.site / election.name, election.time, dry_run=dry_run)
        if doubt:
            self._doubts[election.name] = str(doubt)
        return outcome

    def _dropped_ballots(self, election: IndexedElection) -> str:
        name, survivors = election.name, self.old.survivors(election)
        loss = survivors.dropped_ballots(
            self.site / name, self._ballots[name], on_server=not self.old.keeps_databases
        )
        return f"{name}: {loss}" if loss else ""

    def _describe(self, election: IndexedElection, outcome: str) -> str:
        name = election.name
        facts = {"name": shlex.quote(name), "ballots": self._ballots[name], "doubt": self._doubts.get(name)}
        folder = self.site / name
        lost = (
            self.old.survivors(election).lost_ballots(folder, self._ballots[name])
            if outcome in _COUNTED
            else 0
        )
        if outcome == "closed" and (lost or was_continued(folder)):
            outcome = "closed-after-loss"
        text = f"{name}: {_OUTCOMES[outcome].format(**facts)}"
        if not lost:
            return text
        if self.old.is_rehearsal:  # it does not look into PostgreSQL
            return f"{text} Unless a database survives, ballots that would be lost: at least {lost}."
        return f"{text} Ballots lost in this and any earlier restore: at least {lost}."

    def _restore_all(self, *, dry_run: bool) -> None:
        self._for_each(lambda election: self._restore(election, dry_run=dry_run))
        for name in self.index.replaced:
            self.say(f"{name}: left out, since it was restored elsewhere before this backup.")
        for name in self.old.newer_elections():
            self.say(f"{name}: not in this backup. It was created afterwards.")
            self._stopped.append(name)

    def _restore(self, election: IndexedElection, *, dry_run: bool) -> None:
        if election.problem:
            self.say(f"{election.name}: not in this backup. {election.problem}")
            self._stopped.append(election.name)
            return
        if not self._has(election):
            self.say(f"{election.name}: left out, since its folder was removed.")
            return
        outcome = self._outcome(election, dry_run=dry_run)
        self.say(self._describe(election, outcome))
        if outcome == "unconfirmed" and not dry_run:  # the spare was still there for `verify_latest`
            raise BackupError(self._describe(election, outcome))
        if outcome in STOPPED:
            self._stopped.append(election.name)
        if self._ballots[election.name] > election.ballots:
            self.say("  Its box has survived, with the ballots cast since the backup.")
